package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteAction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records the payouts that stalls get in cash from the safe. Each is in the ledger and in the
 * action log before the cash is handed out. The log has a copy outside the ledger, and so outlives
 * a restore.
 */
record CashPayouts(Custody site, WithdrawalRepository withdrawals) {
  /** {@code CashFlow} counts the payouts with such a reference as cash from the safe. */
  private static final String PREFIX = "safe:";

  private static final String BY = " by ";
  private static final int NAME_CHARACTERS_MAX = 200;
  private static final int PERIODS_MAX = 100_000;

  /** Returns who paid a payout with this reference; null if it was not paid from the safe. */
  static @Nullable String payerIn(String reference) {
    if (!reference.startsWith(PREFIX)) {
      return null;
    }
    int by = reference.indexOf(BY);
    return by < 0 ? "" : reference.substring(by + BY.length());
  }

  static String reference(String key, String caller) {
    String name = SavedText.visible(caller);
    return PREFIX + key + BY + name.substring(0, Math.min(name.length(), NAME_CHARACTERS_MAX));
  }

  /** Unlike the ledger's id, the sequence number is the same after a restore. */
  private static String actionKey(String stallId, BookedWithdrawal payout) {
    return "pay-cash:" + stallId + ":" + payout.withdrawal().number();
  }

  /**
   * Records a payout, unless it is paid, on hold or in a bank order.
   *
   * @return the ledger's entry afterwards
   */
  BookedWithdrawal pay(CustodialStall stall, PayoutPeriod period, String key, String caller)
      throws SiteRefusal, LedgerException {
    BookedWithdrawal payout = period.withdrawal();
    if (payout == null) {
      throw notPayable("not in the ledger; run \"sudo meshpay site restore\"");
    }
    String reference = reference(key, caller);
    var _ = withdrawals.claimPayout(payout.id(), reference);
    // Read after the update, because a concurrent copy of this request may have won.
    BookedWithdrawal now =
        Objects.requireNonNull(withdrawals.find(stall.address(), payout.withdrawal().number()));
    if (!now.reference().equals(reference)) {
      throw notPayable(now.isPayable() ? "in a bank order" : now.state().text());
    }
    site.actions()
        .record(
            actionKey(stall.id(), payout),
            caller,
            "pay-cash",
            stall.id(),
            period.payoutUnits(),
            StallSettler.label(period));
    return now;
  }

  private static SiteRefusal notPayable(String state) {
    return new SiteRefusal("NOT_PAYABLE", "do not hand out cash: this payout is " + state);
  }

  /** Marks the payouts as paid that the action log shows and a restored ledger has forgotten. */
  void recover() throws LedgerException {
    for (CustodialStall stall : site.stalls()) {
      for (BookedWithdrawal each : withdrawals.ofAccount(stall.address(), 0, PERIODS_MAX)) {
        SiteAction paid = each.isUnpaid() ? site.actions().find(actionKey(stall.id(), each)) : null;
        if (paid != null) {
          var _ = withdrawals.paid(each.id(), reference("restored", paid.caller()));
        }
      }
    }
  }
}
