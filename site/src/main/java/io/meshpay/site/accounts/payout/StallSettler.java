package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.SETTLE;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.StallPeriods;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.refund.AutomaticRefunds;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallTotals;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.accounts.till.TillReports;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Ends a stall's period. The decision commits with its idempotency key, and {@link StallPeriods}
 * then transfers the fee and withdraws the rest, even if nobody repeats the request.
 */
record StallSettler(Custody site, AutomaticRefunds refunds, CupDeposits deposits) {
  /**
   * The stored outcome of a request.
   *
   * @param period 0 if there was nothing to settle
   */
  record Decided(int period) {}

  /** Reads a stall's statement. This needs a quorum. */
  StallStatement statement(String stallId) throws SiteRefusal, LedgerException, IOException {
    return site.accounts()
        .withStall(
            stallId,
            account -> {
              catchUp(stallId, account);
              return read(stallId, account, /* isSettling= */ false);
            });
  }

  /** The totals come from the account, but deposits and tips from the index, which may lag. */
  private void catchUp(String stallId, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    StallTotals indexed = new SalesIndex(site.ledger().ledger()).totals(stallId);
    if (indexed.ordersSent() != account.nextSequenceNumber()
        || indexed.balanceUnits() != account.balanceUnits()) {
      var _ = deposits.sales().catchUp(site.state().stall(stallId).forSales());
    }
  }

  private StallStatement read(String stallId, CustodialAccount account, boolean isSettling)
      throws SiteRefusal, LedgerException, IOException {
    return StallStatement.read(deposits, site.state().stall(stallId), account, isSettling);
  }

  /**
   * Settles the open period, or the one that an earlier request with this key has begun.
   *
   * @param awaitsTills whether a till that owes its report prevents it
   * @return that period; empty if there was nothing to pay out
   */
  Optional<PayoutPeriod> settle(String stallId, String key, String caller, boolean awaitsTills)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Key request = Requests.Key.of(SETTLE.key(key, stallId), caller, "settle");
    return site.accounts()
        .withStall(
            stallId,
            account -> {
              if (awaitsTills) {
                requireReports(stallId, account, request);
              }
              return settle(stallId, account, request);
            });
  }

  /**
   * A basket that arrives after the last payout finds no money to take its deposit from. This comes
   * before the deposits are moved, so that they include every basket that a report vouches for.
   */
  private void requireReports(String stallId, CustodialAccount account, Requests.Key key)
      throws SiteRefusal, LedgerException, IOException {
    List<String> awaited = new TillReports(site).awaited(site.state().stall(stallId));
    if (awaited.isEmpty() || site.actions().find(key.key()) != null) {
      return;
    }
    StallStatement now = read(stallId, account, /* isSettling= */ false);
    var _ =
        site.requests()
            .decide(
                key,
                Decided.class,
                () -> {
                  if (now.balanceUnits() == 0 && now.next().payoutUnits() == 0) {
                    return new Decided(0);
                  }
                  throw new SiteRefusal(
                      "TILLS_AWAITED",
                      "these tills have not reported all their sales, so deposits and tips may be missing: %s. Open each on its own device, and settle again"
                          .formatted(String.join("; ", awaited)));
                });
  }

  private Optional<PayoutPeriod> settle(String stallId, CustodialAccount account, Requests.Key key)
      throws SiteRefusal, LedgerException, IOException {
    refunds.beforeSettling(stallId, account);
    StallStatement before = read(stallId, account, /* isSettling= */ true);
    Requests.Outcome<Decided> outcome =
        site.ledger().requests().decide(key, Decided.class, () -> decideOnce(before, account, key));
    int number = outcome.reply().period();
    if (number != before.next().number()) {
      return Optional.ofNullable(before.settledPeriod(number));
    }
    // The payout of the first request was voided.
    if (outcome.isRepeat()
        && site.actions().atomically(() -> decide(before, account, key)).period() == 0) {
      return Optional.empty();
    }
    site.periods().finish(account);
    PayoutPeriod settled = read(stallId, account, /* isSettling= */ false).settledPeriod(number);
    if (settled == null && before.next().payoutUnits() > 0) {
      throw new IOException(
          "the payout was voided, and the stall has the money again; settle once more, which"
              + " charges no second fee");
    }
    return Optional.ofNullable(settled);
  }

  /** Only the action log knows the requests of version 1.0.0, and those that a restore has lost. */
  private Decided decideOnce(StallStatement before, CustodialAccount account, Requests.Key key)
      throws SiteRefusal, LedgerException {
    SiteAction earlier = site.actions().find(key.key());
    if (earlier == null || earlier.hasDetails(before.next().number())) {
      return decide(before, account, key);
    }
    return new Decided(
        before.settled().stream()
            .filter(each -> earlier.hasDetails(each.number()))
            .mapToInt(PayoutPeriod::number)
            .findFirst()
            .orElse(0));
  }

  private Decided decide(StallStatement before, CustodialAccount account, Requests.Key key)
      throws SiteRefusal, LedgerException {
    before
        .shares()
        .record(site.actions(), key.caller(), before.stall().id(), before.next().number());
    if (before.balanceUnits() == 0) {
      return new Decided(0);
    }
    CustodialStall stall = before.stall();
    if (stall.status() == CustodialStall.Status.RECOVERED) {
      throw new SiteRefusal(
          "STALL_RECOVERED",
          "a restore found this stall without its fee and payee; enter them in the console first");
    }
    PayoutPeriod period = before.next();
    site.periods()
        .decide(
            account,
            period.number(),
            period.refundUnits(),
            period.feeUnits(),
            period.payoutUnits(),
            stall.payee().recipient());
    site.actions()
        .record(key.key(), key.caller(), SETTLE, stall.id(), period.payoutUnits(), period.number());
    return new Decided(period.number());
  }
}
