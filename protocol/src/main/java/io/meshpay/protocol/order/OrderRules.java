package io.meshpay.protocol.order;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The stateless validity rules for an order, which do not depend on the payer's account.
 * Authorities apply them when voting and executing, and so does every certificate verifier. The
 * payer's signature is checked separately.
 */
public final class OrderRules {
  private OrderRules() {}

  /**
   * Returns the reason why an honest authority would not vote for an order, or null if the order
   * itself is valid. The sequence number is not checked here, because the caller compares it with
   * the payer's next one, which is never negative.
   *
   * @param isTokenKnown whether the committee defines the order's token
   */
  public static @Nullable ErrorCode refusalOfVote(boolean isTokenKnown, long amount) {
    if (!isTokenKnown) {
      return ErrorCode.UNKNOWN_TOKEN;
    }
    return amount < 1 ? ErrorCode.INVALID_AMOUNT : null;
  }

  /**
   * Returns the reason to reject an order even though a quorum voted for it, or null if it is
   * valid. Such a certificate requires more Byzantine authorities than the committee tolerates.
   *
   * @param isTokenKnown whether the committee defines the order's token
   */
  public static @Nullable ErrorCode refusalOfCertificate(
      boolean isTokenKnown, long amount, long sequenceNumber) {
    ErrorCode refusal = refusalOfVote(isTokenKnown, amount);
    return refusal == null && sequenceNumber < 0 ? ErrorCode.SEQUENCE_ALREADY_USED : refusal;
  }

  /** Returns the reason to reject a certified order in this committee, or null if it is valid. */
  public static @Nullable ErrorCode refusalOfCertificate(Committee committee, Order order) {
    if (order instanceof ThawOrder thaw) {
      return refusalOfThaw(committee, thaw);
    }
    return refusalOfCertificate(
        committee.token(order.token()) != null, order.amount(), order.sequenceNumber());
  }

  private static @Nullable ErrorCode refusalOfThaw(Committee committee, ThawOrder thaw) {
    if (!committee.requiresEpochs()) {
      return ErrorCode.UNSUPPORTED;
    }
    for (TransferOrder listed : thaw.orders()) {
      ErrorCode refusal = refusalOfCertificate(committee, listed);
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }
}
