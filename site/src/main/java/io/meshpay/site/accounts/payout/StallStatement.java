package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.StallPeriods;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.accounts.sales.index.StallShares;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.accounts.till.SettledShares;
import io.meshpay.site.accounts.till.TillReports;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A stall's settled periods, and its open one according to the balance that a quorum has signed. No
 * amount depends on a clock.
 *
 * <p>If a payout is voided after its fee, the period is open again, and that fee counts towards
 * what it owes.
 *
 * @param settled the ended periods, oldest first
 * @param next the open period, with the fee and payout that it would have if it ended now
 * @param paidFeeUnits the part of the open period's fee that has been transferred
 * @param shares all deposits that have moved between the stall and the site, and all its tips
 * @param unsettledUnits the deposits that settling would not move, because the stall lacks them;
 *     negative for returns beyond its limit
 * @param awaitedTills those whose reports may still change these figures
 */
record StallStatement(
    CustodialStall stall,
    List<PayoutPeriod> settled,
    PayoutPeriod next,
    long balanceUnits,
    long paidFeeUnits,
    SettledShares shares,
    long unsettledUnits,
    List<String> awaitedTills) {
  /**
   * @param isSettling whether the deposits have just been settled, so that any that are due now
   *     belong to the next period. It also makes {@link StallPeriods#settled} thorough
   */
  static StallStatement read(
      CupDeposits deposits, CustodialStall stall, CustodialAccount account, boolean isSettling)
      throws IOException, LedgerException {
    Custody site = deposits.site();
    List<StallPeriods.Period> periods = site.periods().settled(account, isSettling);
    Map<Integer, SettledShares> recorded = SettledShares.read(site.actions(), stall.id());
    List<PayoutPeriod> settled = new ArrayList<>();
    SettledShares before = SettledShares.NONE;
    for (StallPeriods.Period each : periods) {
      BookedWithdrawal booked =
          site.ledger().ledger().withdrawals().find(stall.address(), each.payoutNumber());
      SettledShares after = recorded.getOrDefault(each.number(), before);
      settled.add(
          new PayoutPeriod(
              each.number(),
              each.refundUnits(),
              after.settledUnits() - before.settledUnits(),
              each.feeUnits(),
              each.payoutUnits(),
              false,
              booked));
      before = after;
    }
    StallPeriods.Period open = site.periods().open(account, periods);
    StallShares shares = deposits.shares(stall);
    long dueUnits = isSettling ? 0 : deposits.dueUnits(stall, account, shares);
    long netUnits = Math.addExact(account.balanceUnits() - dueUnits, open.feeUnits());
    long exemptUnits =
        site.plan().feeOnTips()
            ? 0
            : Math.clamp(shares.tipUnits() - before.tipUnits(), 0, netUnits);
    long feeUnits =
        Math.max(open.feeUnits(), fee(netUnits - exemptUnits, stall.settings().feeBasisPoints()));
    long depositUnits = shares.settledUnits() - before.settledUnits() + dueUnits;
    PayoutPeriod next =
        new PayoutPeriod(
            open.number(),
            open.refundUnits(),
            depositUnits,
            feeUnits,
            netUnits - feeUnits,
            true,
            null);
    return new StallStatement(
        stall,
        settled,
        next,
        account.balanceUnits(),
        open.feeUnits(),
        SettledShares.of(shares),
        shares.dueUnits(Long.MAX_VALUE) - dueUnits,
        new TillReports(site).awaited(stall));
  }

  /** Returns the fee on an amount, rounded down. It cannot overflow. */
  static long fee(long netUnits, int basisPoints) {
    int whole = StallSettings.FEE_BASIS_POINTS_MAX;
    return netUnits / whole * basisPoints + netUnits % whole * basisPoints / whole;
  }

  @Nullable PayoutPeriod settledPeriod(long number) {
    return settled.stream().filter(each -> each.number() == number).findFirst().orElse(null);
  }

  long settledUnits(ToLongFunction<PayoutPeriod> figure) {
    return settled.stream().mapToLong(figure).sum();
  }

  long saleUnits() {
    return settledUnits(PayoutPeriod::saleUnits) + next.saleUnits();
  }

  long refundUnits() {
    return settledUnits(PayoutPeriod::refundUnits) + next.refundUnits();
  }

  /** Returns the fees that have been transferred. */
  long feeUnits() {
    return settledUnits(PayoutPeriod::feeUnits) + paidFeeUnits;
  }

  long payoutUnits() {
    return settledUnits(PayoutPeriod::payoutUnits);
  }
}
