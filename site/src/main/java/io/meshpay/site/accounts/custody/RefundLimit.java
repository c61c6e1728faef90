package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.sales.BusinessDays;
import java.time.LocalDate;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Computes how much a stall may still refund, or pay out as deposits, in the current business day.
 */
record RefundLimit(BusinessDays days, ActionLog actions) {
  /** No business day is longer, even with a clock change. */
  private static final long DAY_MILLIS_MAX = TimeUnit.DAYS.toMillis(2);

  long remainingUnits(CustodialStall stall) throws LedgerException {
    long nowMillis = actions.nowMillis();
    LocalDate today = days.dayOf(nowMillis);
    long remaining = stall.settings().refundLimitUnits();
    for (SiteAction refund :
        actions.of(
            stall.id(),
            SiteAction.REFUND,
            nowMillis - DAY_MILLIS_MAX,
            nowMillis + DAY_MILLIS_MAX)) {
      if (days.dayOf(refund.atMillis()).equals(today)) {
        remaining = Math.max(0, remaining - refund.units());
      }
    }
    return remaining;
  }

  /**
   * Refuses a refund or a payout of deposits that exceeds the limit or the stall's balance.
   *
   * @param amount formats an amount for the message
   */
  void requireAffordable(
      CustodialStall stall, CustodialAccount account, long units, LongFunction<String> amount)
      throws SiteRefusal, LedgerException {
    long remaining = remainingUnits(stall);
    if (units > remaining) {
      throw new SiteRefusal(
          "REFUND_LIMIT",
          "this stall may refund only %s more today; the organiser can raise its limit"
              .formatted(amount.apply(remaining)));
    }
    if (units > account.balanceUnits()) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE",
          "the stall has only %s left in its account. Pay this after its next sales, or in cash"
              .formatted(amount.apply(account.balanceUnits())));
    }
  }
}
