package io.meshpay.state.epoch;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.state.rules.AccountState;
import io.meshpay.state.rules.CanonicalOrder;
import io.meshpay.state.rules.EndedWithdrawal;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decides what a coordinator's amendments change in a state; see {@link EpochState#amended}. */
final class AmendmentRules {
  private AmendmentRules() {}

  /** Returns the ended withdrawals that are replaced or added, by account and sequence number. */
  static NavigableMap<Settlement, EndedWithdrawal> changes(
      EpochState state, List<Amendment> amendments) {
    NavigableMap<Settlement, EndedWithdrawal> changed = new TreeMap<>(CanonicalOrder.RECEIPTS);
    for (Amendment amendment : amendments) {
      Settlement receipt = amendment.receipt();
      EndedWithdrawal own =
          changed.getOrDefault(receipt, state.ended(receipt.account(), receipt.sequenceNumber()));
      EndedWithdrawal result = own == null ? restore(state, amendment) : amend(own, amendment);
      if (result != null && !result.equals(own) && receipt.gateway() < Committee.GATEWAYS_MAX) {
        changed.put(receipt, result);
      }
    }
    return changed;
  }

  /**
   * Returns the entry for a withdrawal that has ended here without a stored receipt, or null. This
   * happens if a version that stored no receipts ended it, and that journal segment was deleted.
   */
  private static @Nullable EndedWithdrawal restore(EpochState state, Amendment amendment) {
    long number = amendment.receipt().sequenceNumber();
    AccountState payer = state.account(amendment.receipt().account());
    if (payer == null || amendment.token() < 1 || amendment.amount() < 1 || number < 0) {
      return null;
    }
    AccountState.OpenWithdrawal open = payer.withdrawal();
    boolean hasEnded = number < (open == null ? payer.nextSequenceNumber() : open.sequenceNumber());
    return hasEnded
        ? new EndedWithdrawal(
            amendment.receipt().withRequestId(0),
            amendment.token(),
            amendment.amount(),
            amendment.contested())
        : null;
  }

  private static EndedWithdrawal amend(EndedWithdrawal own, Amendment amendment) {
    Settlement receipt = amendment.receipt().withRequestId(0);
    if (receipt.contradicts(own.receipt())
        || !receipt.orderDigest().equals(own.receipt().orderDigest())) {
      return own;
    }
    // Two different SETTLED receipts of one gateway may represent two payouts.
    boolean isSettledTwice = receipt.outcome() == Outcome.SETTLED && !receipt.equals(own.receipt());
    return new EndedWithdrawal(
        receipt,
        own.token(),
        own.amount(),
        own.contested() || amendment.contested() || isSettledTwice);
  }
}
