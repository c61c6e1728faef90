package io.meshpay.client.flow;

import io.meshpay.protocol.message.Settlement;
import java.util.List;

/** What the committee knows about the end of a withdrawal. */
public sealed interface ReceiptLookup {
  /**
   * The withdrawal has ended.
   *
   * @param receipt signed by a gateway; of several, the one that takes precedence
   */
  record Found(Settlement receipt) implements ReceiptLookup {}

  /** A quorum has no receipt, so no receipt had been acknowledged by a quorum before the query. */
  record NotEnded() implements ReceiptLookup {}

  /** Too few authorities answered in time. The withdrawal may or may not have ended. */
  record Unknown(List<AuthorityAnswer> answers) implements ReceiptLookup {
    public Unknown {
      answers = List.copyOf(answers);
    }
  }
}
