package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerClock;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.sales.BusinessDays;

/**
 * Computes how much a stall may still refund, or pay out as deposits, in the current business day
 * of steady time.
 */
record RefundLimit(BusinessDays days, LedgerClock clock, Outbox outbox) {
  long remainingUnits(CustodialStall stall) throws LedgerException {
    long usedUnits =
        outbox.unitsSince(
            CustodialKeys.STALL_PREFIX + stall.id(),
            Outbox.Kind.REFUND,
            days.startMillis(clock.steadyMillis()));
    return Math.max(0, stall.settings().refundLimitUnits() - usedUnits);
  }

  /** Refuses a refund or a payout of deposits that exceeds the limit or the stall's balance. */
  void requireAffordable(CustodialStall stall, CustodialAccount account, long units)
      throws SiteRefusal, LedgerException {
    long remaining = remainingUnits(stall);
    if (units > remaining) {
      throw new SiteRefusal(
          "REFUND_LIMIT",
          "this stall may refund only %s more today; the organiser can raise its limit"
              .formatted(account.amount(remaining)));
    }
    long refundable = account.refundableUnits();
    if (units > refundable) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE",
          "the stall has only %s left in its account. Pay this after its next sales, or in cash"
              .formatted(account.amount(refundable)));
    }
  }
}
