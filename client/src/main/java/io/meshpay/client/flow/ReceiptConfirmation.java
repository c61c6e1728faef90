package io.meshpay.client.flow;

import io.meshpay.protocol.message.Settlement;
import java.util.List;

/** The outcome of asking the committee to accept a specific gateway receipt for a withdrawal. */
public sealed interface ReceiptConfirmation {
  /**
   * A quorum has acknowledged this receipt and holds it. At most one SETTLED receipt of a
   * withdrawal ever gets this result, so it is the condition for a payout.
   */
  record Acknowledged() implements ReceiptConfirmation {}

  /**
   * Authorities have accepted another receipt for the withdrawal, so this one must not be paid out.
   *
   * @param prevailing the receipt that they apply: one that {@linkplain Settlement#contradicts
   *     contradicts} this one; the same gateway's receipt signed at another time; or this one, if
   *     it has superseded a receipt that they acknowledged before
   */
  record Contradicted(Settlement prevailing) implements ReceiptConfirmation {}

  /** Too few authorities responded before the deadline, or too many have pruned the receipt. */
  record Unknown(List<AuthorityAnswer> answers) implements ReceiptConfirmation {
    public Unknown {
      answers = List.copyOf(answers);
    }
  }
}
