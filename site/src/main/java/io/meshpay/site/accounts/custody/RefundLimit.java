package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.sales.BusinessDays;
import io.meshpay.site.accounts.sales.index.StallShares;

/** Computes how much a stall may still give back in the current business day of steady time. */
public record RefundLimit(BusinessDays days, SiteLedger ledger, Outbox outbox) {
  public long remainingUnits(CustodialStall stall) throws LedgerException {
    return Math.max(0, stall.settings().refundLimitUnits() - paidToday(stall, Outbox.Kind.REFUND));
  }

  /** A cup that is exchanged for another does not count against the return limit. */
  public long remainingReturnUnits(CustodialStall stall) throws LedgerException {
    long setOffUnits =
        StallShares.setOffUnits(
            ledger.transactions(), stall.id(), days.dayOf(ledger.clock().wallMillis()));
    return Math.max(
        0,
        stall.settings().returnLimitUnits()
            - paidToday(stall, Outbox.Kind.DEPOSIT_RETURN)
            - setOffUnits);
  }

  private long paidToday(CustodialStall stall, Outbox.Kind kind) throws LedgerException {
    return outbox.unitsSince(
        CustodialKeys.STALL_PREFIX + stall.id(),
        kind,
        days.startMillis(ledger.clock().steadyMillis()));
  }

  /** Refuses a refund that exceeds the limit. */
  public void requireWithin(CustodialStall stall, CustodialAccount account, long units)
      throws SiteRefusal, LedgerException {
    long remaining = remainingUnits(stall);
    if (units > remaining) {
      throw new SiteRefusal(
          "REFUND_LIMIT",
          "this stall may refund only %s more today; the organiser can raise its limit"
              .formatted(account.amount(remaining)));
    }
  }
}
