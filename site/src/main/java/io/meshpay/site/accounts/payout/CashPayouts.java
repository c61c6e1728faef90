package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.PAY_CASH;

import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Grants the payouts that stalls get in cash from the safe. Each is in the action log, which has a
 * copy outside the ledger, and so outlives a restore.
 */
record CashPayouts(Custody site, PrimaryLedger ledger) {
  private static final int NAME_CHARACTERS_MAX = 200;
  private static final int PERIODS_MAX = 100_000;

  static Payer payer(String key, String caller) {
    String name =
        SavedText.visible(caller.substring(0, Math.min(caller.length(), NAME_CHARACTERS_MAX)));
    return new Payer(Channel.SAFE, name, "safe:" + key + " by " + name);
  }

  /**
   * Grants a payout, unless it is paid, on hold or in a bank order. Call it in a transaction.
   *
   * @return false if version 1.0 has granted it to this request
   */
  boolean pay(CustodialStall stall, PayoutPeriod period, String key, String caller)
      throws SiteRefusal, LedgerException {
    BookedWithdrawal payout = period.withdrawal();
    if (payout == null) {
      throw notPayable("not in the ledger; run \"sudo meshpay site restore\"");
    }
    Payer payer = payer(key, caller);
    if (ledger.payouts().reserve(payout.id(), payer)) {
      String actionKey = ManualPayouts.cashActionKey(stall.id(), payout);
      site.actions()
          .record(actionKey, caller, PAY_CASH, stall.id(), period.payoutUnits(), period.number());
      return true;
    }
    BookedWithdrawal now = Objects.requireNonNull(ledger.withdrawals().find(payout.id()));
    if (!now.reference().equals(payer.reference())) {
      throw notPayable(now.isPayable() ? "in a bank order" : now.state().text());
    }
    return false;
  }

  private static SiteRefusal notPayable(String state) {
    return new SiteRefusal("NOT_PAYABLE", "do not hand out cash: this payout is " + state);
  }

  /**
   * Returns the payouts that {@link #recover} cannot record, because a transfer stands for them.
   */
  List<SiteAction> lost() throws LedgerException {
    List<SiteAction> lost = new ArrayList<>();
    for (CustodialStall stall : site.stalls()) {
      for (BookedWithdrawal each :
          ledger.withdrawals().ofAccount(stall.address(), 0, PERIODS_MAX)) {
        SiteAction paid = site.actions().find(ManualPayouts.cashActionKey(stall.id(), each));
        if (paid != null
            && ledger.payouts().of(each.id()).stream()
                .allMatch(attempt -> attempt.payer().channel() == Channel.BANK)) {
          lost.add(paid);
        }
      }
    }
    return lost;
  }

  /** Records the payouts that the action log shows and a restored ledger has forgotten. */
  void recover() throws LedgerException {
    for (CustodialStall stall : site.stalls()) {
      for (BookedWithdrawal each :
          ledger.withdrawals().ofAccount(stall.address(), 0, PERIODS_MAX)) {
        SiteAction paid =
            each.isUnpaid()
                ? site.actions().find(ManualPayouts.cashActionKey(stall.id(), each))
                : null;
        if (paid != null) {
          var _ = ledger.payouts().record(each.id(), payer("restored", paid.caller()));
        }
      }
    }
  }
}
