package io.meshpay.site.accounts.refund;

import static io.meshpay.gateway.ledger.ActionKind.AUTO_REFUND;
import static io.meshpay.gateway.ledger.SiteAction.GATEWAY;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.site.accounts.action.SiteState;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.sales.IndexState;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.sales.index.RefundQueue;
import io.meshpay.site.accounts.sales.index.SaleId;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.contract.SaleRequest.CancelSale;
import java.io.IOException;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Returns the payments for cancelled sales, and all but one of the payments for any other sale.
 *
 * <pre>
 * open -the till cancels it, and no payment was executed-> cancelled: every payment is refunded
 * open -a payment is executed-> paid: every further payment of its amount is refunded
 * </pre>
 *
 * <ul>
 *   <li>A paid sale is never cancelled, so a till cannot undo a sale without its PIN and its limit.
 *   <li>A refund pays what the stall's own orders have not refunded yet, so neither a kill, a
 *       restore nor a till's refund can make the stall return more than the payment.
 *   <li>A duplicate is refunded only while the stall keeps money of an earlier payment. One payment
 *       therefore remains even if a restore records them in another order.
 *   <li>Nothing is paid until the index adds up to what a quorum has signed, because one authority
 *       can list a certificate that was forged with retired keys.
 * </ul>
 */
public final class AutomaticRefunds {
  /** The pause between two rounds of a running gateway. */
  public static final long ROUND_MILLIS = 1_000;

  /** A round holds the stall's account, for which its tills wait. */
  private static final int REFUNDS_PER_ROUND_MAX = 20;

  private static final int ROUNDS_BEFORE_SETTLING_MAX = 10;

  private final Custody site;
  private final SalesSubsystem sales;
  private final CupDeposits deposits;
  private final RefundQueue queue;

  public AutomaticRefunds(CupDeposits deposits) {
    this.deposits = deposits;
    site = deposits.site();
    sales = deposits.sales();
    queue = new RefundQueue(site.ledger().transactions());
  }

  public void register(SiteOperations operations) {
    operations.serve(CancelSale.class, this::cancel);
  }

  private Request.Done cancel(String login, CancelSale request)
      throws SiteRefusal, LedgerException, IOException {
    SiteState.Till till = site.till(login);
    String stallId = till.stall().id();
    // A till with a new login would take a refusal to mean that the sale's payment stays.
    if (queue.isCancelled(stallId, request.orderId())) {
      return new Request.Done();
    }
    if (!SaleId.isFrom(request.orderId(), till.terminal().id(), request.units())) {
      throw new SiteRefusal(
          "NOT_OWN_SALE",
          "only the till that has opened a sale can cancel it; refund any payment with the PIN");
    }

    if (sales.catchUp(till.stall().forSales()) == IndexState.INCOMPLETE) {
      throw new IOException(
          "cannot tell yet whether the sale is paid; check the network and try again");
    }
    if (!queue.cancel(stallId, till.terminal().id(), request.orderId())) {
      throw new SiteRefusal(
          "SALE_PAID", "the sale was paid before its cancellation arrived; refund it with the PIN");
    }
    return new Request.Done();
  }

  /** Pays the refunds that are due. A stall that fails does not hold up the others. */
  public void runRound() throws LedgerException, IOException {
    IOException failure = null;
    for (String stallId : queue.stalls()) {
      try {
        site.state().requireRestoreConfirmed();
        CustodialStall stall = site.state().stall(stallId);
        var _ = site.accounts().withStall(stallId, account -> payDue(stall, account));
      } catch (SiteRefusal | IOException e) {
        failure = new IOException("stall " + stallId + ": " + e.getMessage(), e);
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Leaves only the stall's own money in the balance of an open account: it refunds every surplus
   * payment, and settles the deposits.
   */
  public void beforeSettling(String stallId, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    CustodialStall stall = site.state().stall(stallId);
    for (int round = 0; round < ROUNDS_BEFORE_SETTLING_MAX; round++) {
      if (payDue(stall, account) || isDisputed(stall)) {
        if (stall.status() != CustodialStall.Status.RECOVERED) {
          deposits.settle(stall, account);
        }
        // Moving deposits reads the balance again, which may then contain a new surplus payment.
        if (queue.of(stallId, 1).isEmpty() || isDisputed(stall)) {
          return;
        }
      }
    }
    throw new IOException("the stall's automatic refunds are not finished yet; settle it again");
  }

  /** An index that never agrees is an alarm in the console, and must not lock the stall's money. */
  private boolean isDisputed(CustodialStall stall) {
    return sales.differenceUnits(stall.forSales()) != 0;
  }

  /** Returns true if the index is complete and nothing was due. */
  private boolean payDue(CustodialStall stall, CustodialAccount account)
      throws SiteRefusal, LedgerException, IOException {
    // The comparison with a quorum covers only what was recorded before it.
    List<RefundQueue.Entry> due = queue.of(stall.id(), REFUNDS_PER_ROUND_MAX);
    IndexState index = sales.catchUp(stall.forSales());
    if (due.isEmpty()) {
      return index != IndexState.INCOMPLETE && queue.of(stall.id(), 1).isEmpty();
    }
    if (index == IndexState.EXACT) {
      // A due payment may have arrived after the account was opened.
      account.synchronize();
      for (RefundQueue.Entry entry : due) {
        if (entry.reason() == RefundQueue.Reason.CANCELLED || keepsEarlier(stall, account, entry)) {
          refund(stall, account, entry);
        }
        queue.remove(entry);
      }
    }
    return false;
  }

  private boolean keepsEarlier(
      CustodialStall stall, CustodialAccount account, RefundQueue.Entry entry)
      throws LedgerException {
    for (TransferOrder earlier : queue.before(stall.id(), entry)) {
      if (sum(account.refundsOf(earlier)) < entry.units()) {
        return true;
      }
    }
    return false;
  }

  private void refund(CustodialStall stall, CustodialAccount account, RefundQueue.Entry entry)
      throws SiteRefusal, LedgerException, IOException {
    List<Order> earlier = account.refundsOf(entry.payment());
    long units = entry.units() - sum(earlier);
    // Tills count upwards, so they do not take this number while the entry in the log waits for it.
    Set<Integer> used = earlier.stream().map(RefundId::number).collect(Collectors.toSet());
    OptionalInt number =
        IntStream.rangeClosed(1, RefundId.NUMBER_MAX).filter(each -> !used.contains(each)).max();
    if (units <= 0 || number.isEmpty()) {
      return;
    }
    long reservedUnits = deposits.reserveForRefund(stall, account, entry.payment(), units, 0);
    if (units > account.balanceUnits() - reservedUnits) {
      throw new SiteRefusal(
          "REFUND_DUE",
          "the stall must refund %s %s, which is more than its balance; if this lasts, pay it the difference"
              .formatted(site.token().format(units), site.token().symbol()));
    }
    UUID orderId = RefundId.of(entry.payment(), number.getAsInt());
    String paymentNumber = entry.payment().orderId().toString().substring(0, 8);
    // The entry comes first, because the gateway finishes an interrupted order by itself.
    site.actions()
        .record(AUTO_REFUND.key(orderId), GATEWAY, AUTO_REFUND, stall.id(), units, paymentNumber);
    var _ = account.transfer(orderId, GATEWAY, entry.payment().sender(), units);
  }

  private static long sum(List<Order> refunds) {
    return refunds.stream().mapToLong(Order::amount).sum();
  }
}
