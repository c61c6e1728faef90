package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.StallPeriods;
import io.meshpay.site.accounts.custody.StallSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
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
 */
record StallStatement(
    CustodialStall stall, List<PayoutPeriod> settled, PayoutPeriod next, long balanceUnits) {

  /**
   * @param isThorough see {@link StallPeriods#settled}
   */
  static StallStatement read(
      Custody site, CustodialStall stall, CustodialAccount account, boolean isThorough)
      throws IOException, LedgerException {
    List<StallPeriods.Period> periods = site.periods().settled(account, isThorough);
    List<PayoutPeriod> settled = new ArrayList<>();
    for (StallPeriods.Period each : periods) {
      BookedWithdrawal booked =
          site.ledger().ledger().withdrawals().find(stall.address(), each.payoutNumber());
      settled.add(
          new PayoutPeriod(
              each.number(),
              each.refundUnits(),
              each.feeUnits(),
              each.payoutUnits(),
              false,
              booked));
    }
    StallPeriods.Period open = site.periods().open(account, periods);
    long netUnits = Math.addExact(account.balanceUnits(), open.feeUnits());
    long feeUnits = Math.max(open.feeUnits(), fee(netUnits, stall.settings().feeBasisPoints()));
    PayoutPeriod next =
        new PayoutPeriod(
            open.number(), open.refundUnits(), feeUnits, netUnits - feeUnits, true, null);
    return new StallStatement(stall, settled, next, account.balanceUnits());
  }

  /** Returns the fee on sales less refunds, rounded down. It cannot overflow. */
  static long fee(long netUnits, int basisPoints) {
    int whole = StallSettings.FEE_BASIS_POINTS_MAX;
    return netUnits / whole * basisPoints + netUnits % whole * basisPoints / whole;
  }

  /** Returns the part of the open period's fee that is still in the stall's account. */
  long unpaidFeeUnits() {
    return balanceUnits - next.payoutUnits();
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
    return settledUnits(PayoutPeriod::feeUnits) + next.feeUnits() - unpaidFeeUnits();
  }

  long payoutUnits() {
    return settledUnits(PayoutPeriod::payoutUnits);
  }
}
