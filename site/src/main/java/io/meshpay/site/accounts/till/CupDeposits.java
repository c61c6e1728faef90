package io.meshpay.site.accounts.till;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.sales.IndexState;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallShares;
import java.io.IOException;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves cup deposits between a stall and the site, to which they belong. A sale leaves its deposit
 * in the stall's account, so {@link StallShares} tracks who owes whom.
 *
 * <ul>
 *   <li>A stall pays cups back only from the deposits that it holds, and never from its takings.
 *       The site advances what is missing, as a credit of the gateway.
 *   <li>Before a stall is settled, it hands its deposits over to the fee account, or is reimbursed.
 *   <li>An amount is decided only from an index that adds up to what a quorum has signed.
 *   <li>An advance is numbered by those that the index has, so one that is in flight is not booked
 *       again. An unused one is handed back like a deposit.
 * </ul>
 *
 * <p>Each method takes the account of a stall that the caller has opened.
 */
public record CupDeposits(Custody site, SalesSubsystem sales, Runnable onCreditBooked) {
  /** A web node waits 8 seconds for the whole request. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final long PAUSE_MILLIS = 40;

  private static final LocalDate NEVER = LocalDate.of(9999, 12, 31);

  /** Deposits that were settled stay so, even if a restore has lost their baskets. */
  public StallShares shares(CustodialStall stall) throws LedgerException {
    Long endMillis = site.state().returns().endMillis();
    LocalDate lastDay = endMillis == null ? NEVER : site.plan().businessDays().dayOf(endMillis);
    StallShares shares = StallShares.read(site.ledger().transactions(), stall.id(), lastDay);
    SettledShares settled = SettledShares.read(site.actions(), stall.id()).lastEntry().getValue();
    return shares.baskets() < settled.baskets()
        ? shares.withBaskets(settled.basketUnits(), settled.baskets())
        : shares;
  }

  /**
   * Returns what a settlement would move to the site now; negative if it would reimburse the stall.
   */
  public long dueUnits(CustodialStall stall, CustodialAccount account, StallShares shares)
      throws LedgerException {
    return Math.min(owedUnits(stall, shares), account.refundableUnits());
  }

  /** Returns what settling every stall would move to the site, according to the index. */
  public long dueFromAllUnits() throws LedgerException {
    SalesIndex index = new SalesIndex(site.ledger().ledger());
    long units = 0;
    for (CustodialStall each : site.state().stalls()) {
      long owedUnits = owedUnits(each, shares(each));
      units +=
          owedUnits <= 0 ? owedUnits : Math.min(owedUnits, index.totals(each.id()).balanceUnits());
    }
    return units;
  }

  /** Lowering a limit does not take back what was returned under it. */
  private long owedUnits(CustodialStall stall, StallShares shares) {
    return shares.dueUnits(site.state().returns().highestLimits().getOrDefault(stall.id(), 0L));
  }

  /** Returns once the stall holds enough deposits for a payout. */
  void cover(CustodialStall stall, CustodialAccount account, long units)
      throws SiteRefusal, LedgerException, IOException {
    if (!adjust(stall, account, units, /* handsOver= */ false)
        && units > account.refundableUnits()) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE",
          "the stall's sales differ from its balance, so the site advances nothing; tell the organiser");
    }
  }

  /**
   * Provides the deposit that a refund gives back, and returns the other deposits in the account,
   * which it must not spend. Nothing is advanced if the stall cannot afford the rest.
   *
   * @param keptUnits what the stall keeps of the payment after this refund
   */
  public long reserveForRefund(
      CustodialStall stall, CustodialAccount account, Order payment, long units, long keptUnits)
      throws SiteRefusal, LedgerException, IOException {
    if (site.state().returns().everListed().isEmpty()) {
      return 0;
    }
    var _ = sales.catchUp(stall.forSales());
    long depositUnits =
        StallShares.depositUnits(site.ledger().transactions(), stall.id(), payment.digest());
    // A full refund also undoes a set-off, for which the stall may have been reimbursed.
    long undoneUnits = keptUnits == 0 ? depositUnits : Math.max(0, depositUnits - keptUnits);
    return release(stall, account, units, undoneUnits);
  }

  /**
   * Like {@link #reserveForRefund}, for a refund that gives back {@code undoneUnits} of deposits.
   */
  long release(CustodialStall stall, CustodialAccount account, long units, long undoneUnits)
      throws SiteRefusal, LedgerException, IOException {
    StallShares shares = shares(stall);
    long owedUnits = owedUnits(stall, shares);
    long releasedUnits =
        owedUnits
            - owedUnits(
                stall, shares.withBaskets(shares.basketUnits() - undoneUnits, shares.baskets()));
    account.synchronize(); // The index may have sales that the balance still lacks.
    if (owedUnits < releasedUnits && account.balanceUnits() - owedUnits + releasedUnits >= units) {
      var _ = adjust(stall, account, releasedUnits, /* handsOver= */ false);
    }
    return Math.max(0, owedUnits - releasedUnits);
  }

  /** Returns once the stall holds no deposits, and is owed none. */
  public void settle(CustodialStall stall, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    var _ = adjust(stall, account, 0, /* handsOver= */ true);
  }

  /**
   * Returns false if the index never agrees, which is an alarm and must not lock the stall's money.
   */
  private boolean adjust(
      CustodialStall stall, CustodialAccount account, long wantedUnits, boolean handsOver)
      throws SiteRefusal, LedgerException, IOException {
    StallAccount followed = stall.forSales();
    long endNanos = site.ledger().clock().nanos() + WAIT_NANOS;
    while (true) {
      // The index is read last, so that it has every payment that is in the balance.
      IndexState index = sales.catchUp(followed);
      if (sales.differenceUnits(followed) != 0) {
        return false;
      }
      StallShares shares = shares(stall);
      long surplusUnits = dueUnits(stall, account, shares) - wantedUnits;
      if (index != IndexState.INCOMPLETE && (handsOver ? surplusUnits == 0 : surplusUnits >= 0)) {
        return true;
      }
      if (site.ledger().clock().nanos() - endNanos >= 0) {
        throw new IOException("the stall's deposits are still being moved; try again");
      }
      boolean isExact =
          index == IndexState.EXACT
              && new SalesIndex(site.ledger().ledger()).totals(stall.id()).balanceUnits()
                  == account.balanceUnits();
      if (isExact && surplusUnits > 0) {
        var _ =
            account.transfer(
                CupDepositId.ofHandover(stall.id(), account.nextSequenceNumber()),
                SiteAction.GATEWAY,
                site.feeAccount(),
                surplusUnits);
      } else {
        if (isExact) {
          advance(stall, shares.advances() + 1, -surplusUnits);
        }
        site.ledger().pause(PAUSE_MILLIS);
        account.synchronize();
      }
    }
  }

  private void advance(CustodialStall stall, long number, long units)
      throws SiteRefusal, LedgerException {
    site.actions().refresh().requireRestoreConfirmed();
    Credit credit =
        new Credit(
            CupDepositId.advanceKey(stall.id(), number),
            stall.address(),
            site.token().symbol(),
            units,
            "");
    var _ = site.ledger().ledger().book(List.of(credit), Channel.CUPS);
    onCreditBooked.run();
  }
}
