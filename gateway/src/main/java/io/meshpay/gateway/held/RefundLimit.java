package io.meshpay.gateway.held;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.sales.BusinessDays;
import java.time.LocalDate;
import java.util.concurrent.TimeUnit;

/** Computes how much a stall may still refund in the current business day. */
record RefundLimit(BusinessDays days, ActionLog actions) {
  /** No business day is longer, even with a clock change. */
  private static final long DAY_MILLIS_MAX = TimeUnit.DAYS.toMillis(2);

  long remainingUnits(HeldStall stall) throws LedgerException {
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
}
