package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialStall;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteAction;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import java.io.IOException;
import java.util.Optional;

/**
 * Ends a stall's period: transfers the fee, and withdraws the rest. It keeps no progress of its
 * own. Each attempt locks the account, reads its {@link StallStatement}, and pays what that still
 * shows as due, so attempts can be interrupted, repeated and concurrent.
 */
record StallSettler(Custody site, WithdrawalRepository withdrawals, AutomaticRefunds refunds) {

  /** Reads a stall's statement. This needs a quorum. */
  StallStatement statement(String stallId) throws SiteRefusal, LedgerException, IOException {
    return site.accounts().withStall(stallId, account -> read(stallId, account));
  }

  private StallStatement read(String stallId, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    return StallStatement.read(
        site.state().stall(stallId), account, site.feeAccount(), withdrawals);
  }

  /**
   * Settles the open period, or the one that an earlier request with this key has begun.
   *
   * @return that period; empty if there was nothing to pay out
   */
  Optional<PayoutPeriod> settle(String stallId, String key, String caller)
      throws SiteRefusal, LedgerException, IOException {
    String actionKey = "settle:" + key + ":" + stallId;
    return site.accounts()
        .withStall(stallId, account -> settle(stallId, account, actionKey, caller));
  }

  private Optional<PayoutPeriod> settle(
      String stallId, CustodialAccount account, String actionKey, String caller)
      throws SiteRefusal, LedgerException, IOException {
    refunds.beforeSettling(stallId, account);
    StallStatement before = read(stallId, account);
    PayoutPeriod period = before.next();
    SiteAction earlier = site.actions().find(actionKey);
    if (earlier != null && !earlier.details().equals(label(period))) {
      return before.settled().stream()
          .filter(each -> label(each).equals(earlier.details()))
          .findFirst();
    }
    if (before.balanceUnits() == 0) {
      return Optional.empty();
    }
    CustodialStall stall = before.stall();
    if (stall.status() == CustodialStall.Status.RECOVERED) {
      throw new SiteRefusal(
          "STALL_RECOVERED",
          "a restore found this stall without its fee and payee; enter them in the console first");
    }
    // The entry comes first, because the gateway finishes an interrupted order by itself.
    site.actions()
        .record(actionKey, caller, "settle", stallId, period.payoutUnits(), label(period));

    // The position tells this attempt from an earlier one that was voided.
    String request = "payout:%d:%d".formatted(period.number(), account.sent().size());
    if (before.unpaidFeeUnits() > 0) {
      var _ = account.transfer(request + ":fee", site.feeAccount(), before.unpaidFeeUnits());
    }
    if (period.payoutUnits() == 0) {
      return Optional.empty();
    }
    // No cash desk pays this recipient, which is not of the form "cash:HASH".
    String recipient =
        stall.settings().paysCash()
            ? "cash from the safe for stall " + stallId
            : BankFiles.payee(stall.settings());
    var _ = account.withdraw(request, period.payoutUnits(), recipient);
    PayoutPeriod settled = read(stallId, account).settledPeriod(period.number());
    if (settled == null) {
      throw new IOException(
          "the payout was voided, and the stall has the money again; settle once more, which"
              + " charges no second fee");
    }
    return Optional.of(settled);
  }

  /** Returns the details of a period's entries in the action log. */
  static String label(PayoutPeriod period) {
    return "#" + period.number();
  }
}
