package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import org.jspecify.annotations.Nullable;

/**
 * Everything that happened to a stall's account between two settled withdrawals.
 *
 * @param number counts from 1
 * @param depositUnits the cup deposits that go to the site; negative if it reimburses the stall
 * @param withdrawal the ledger's entry of the withdrawal that ended it; null if the period is open,
 *     or if the ledger has lost the entry
 */
record PayoutPeriod(
    int number,
    long refundUnits,
    long depositUnits,
    long feeUnits,
    long payoutUnits,
    boolean isOpen,
    @Nullable BookedWithdrawal withdrawal) {

  /** A period leaves the account empty, so all that it received has gone one of four ways. */
  long saleUnits() {
    return refundUnits + depositUnits + feeUnits + payoutUnits;
  }
}
