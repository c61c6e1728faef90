package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.REFUND;
import static io.meshpay.gateway.ledger.ActionKind.REFUND_ITEMS;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.LedgerSchema;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.RefundLimit;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.sales.IndexState;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.NamedItems;
import io.meshpay.site.accounts.sales.index.RefundedItems;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.contract.TillRequest.Line;
import io.meshpay.site.contract.TillRequest.Refund;
import io.meshpay.site.contract.TillRequest.RefundableItems;
import io.meshpay.site.contract.TillRequest.RefundableLines;
import io.meshpay.site.contract.TillRequest.Refunded;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operation {@code till/refund}. Its idempotency key is the payment and the refund's number, of
 * which the order id consists, so a repeat is recognized on the mesh even after a restore.
 */
record TillRefunds(Custody site, CupDeposits deposits) {
  Refunded refund(String login, Refund request) throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    NamedItems named = namedBy(request);
    List<Object> fields =
        new ArrayList<>(
            List.of(
                "refund",
                request.payer(),
                request.sequenceNumber(),
                request.number(),
                request.units()));
    fields.addAll(named.lines());
    Requests.Key attempt = till.attempt(request.attempt(), fields.toArray());
    return site.requests()
        .unlessRefused(
            attempt,
            () ->
                site.accounts()
                    .withStall(
                        till.stall().id(),
                        account -> refund(account, login, request, named, attempt)));
  }

  private static NamedItems namedBy(Refund request) {
    List<Line> lines = request.lines();
    if (lines == null || lines.isEmpty()) {
      return NamedItems.NONE;
    }
    if (SaleItem.totalUnits(ReportedBasket.itemsOf(lines)) != request.units()) {
      throw new IllegalArgumentException("units must be the sum of the lines, with their deposits");
    }
    return new NamedItems(lines);
  }

  RefundableLines refundableItems(String login, RefundableItems request)
      throws SiteRefusal, LedgerException, IOException {
    CustodialStall stall = site.till(login).stall();
    RefundedItems sale =
        canNameItems() ? findSale(stall, request.orderId(), request.units()) : null;
    return new RefundableLines(
        sale == null || sale.keptUnits() <= 0 || sale.keptUnits() > request.units()
            ? List.of()
            : sale.unnamed().lines());
  }

  /** Release 1.1.0 would take such a refund off the wrong items. */
  private boolean canNameItems() throws LedgerException {
    return LedgerSchema.levelOf(site.ledger().ledger()).allows(FormatLevel.V1_2);
  }

  private @Nullable RefundedItems findSale(CustodialStall stall, UUID orderId, long paidUnits)
      throws LedgerException, IOException {
    if (deposits.sales().catchUp(stall.forSales()) == IndexState.INCOMPLETE
        && deposits.sales().differenceUnits(stall.forSales()) == 0) {
      throw new IOException("cannot read the stall's sales yet; check the network and try again");
    }
    return new BasketIndex(site.ledger().transactions()).find(stall.id(), orderId, paidUnits);
  }

  private Refunded refund(
      CustodialAccount account,
      String login,
      Refund request,
      NamedItems named,
      Requests.@Nullable Key attempt)
      throws SiteRefusal, LedgerException, IOException {
    Certificate payment =
        site.payments()
            .find(account.address(), request.payer(), request.sequenceNumber(), request.orderId());
    // The till may have been revoked, or the limit lowered, while the request waited.
    Till till = site.till(login);
    RefundLimit limit = site.refundLimit();
    long units = request.units();
    UUID orderId = RefundId.of(payment.order(), request.number());
    Order earlier = account.find(orderId);
    if (earlier == null) {
      if (request.pin().isEmpty() && !named.lines().isEmpty()) {
        // This is a till's report and not a guess, so it must not lock the PIN.
        throw new SiteRefusal("WRONG_PIN", "a new refund needs the PIN; no money has moved");
      }
      site.requests()
          .checkProof(
              attempt,
              site.keys().proofHasher(request.pin()),
              () -> site.checkPin(till, request.pin()));
      Order paid = payment.order();
      long unrefundedUnits = requireUnrefunded(account, paid, units);
      CustodialStall stall = till.stall();
      limit.requireWithin(stall, account, units);
      long reservedUnits =
          named.lines().isEmpty()
              ? deposits.reserveForRefund(stall, account, paid, units, unrefundedUnits - units)
              : deposits.release(
                  stall, account, units, requireSold(stall, paid, unrefundedUnits, named));
      requireFunds(account, units, reservedUnits);
      record(till, orderId, named);
      var _ = account.refund(orderId, till.caller(), payment, units);
    } else if (earlier.amount() != units) {
      throw new SiteRefusal(
          "OTHER_REFUND",
          "refund %d of this payment was for %s; use the next number for another refund"
              .formatted(request.number(), account.amount(earlier.amount())));
    } else if (!named.lines().isEmpty()) {
      site.ledger().transactions().run(() -> restoreItems(till, payment.order(), orderId, named));
    }
    return new Refunded(units, earlier != null, limit.remainingUnits(till.stall()));
  }

  /** Returns the deposits that a refund of these products gives back. */
  private long requireSold(
      CustodialStall stall, Order payment, long unrefundedUnits, NamedItems named)
      throws SiteRefusal, LedgerException, IOException {
    if (!canNameItems()) {
      throw new SiteRefusal(
          "NOT_FINALIZED",
          "a refund by item needs a finalized upgrade; refund an amount, or run \"meshpay site finalize\"");
    }
    RefundedItems sale = findSale(stall, payment.orderId(), payment.amount());
    RefundedItems after = sale == null ? null : sale.after(named);
    // While a sale is paid twice, nothing says which payment has bought its products.
    if (sale != null && sale.keptUnits() == unrefundedUnits && after != null) {
      return SaleItem.depositUnits(sale.kept()) - SaleItem.depositUnits(after.kept());
    }
    throw new SiteRefusal(
        "NOT_IN_SALE",
        "these items are not in the payment's basket, or are refunded already; list its items again, or refund an amount");
  }

  /** A refund by amount needs an entry only to override that of an attempt that has failed. */
  private void record(Till till, UUID orderId, NamedItems named)
      throws SiteRefusal, LedgerException {
    List<NamedItems> entries = NamedItems.entries(site.ledger().transactions(), orderId);
    if (!named.equals(entries.isEmpty() ? NamedItems.NONE : entries.getLast())) {
      site.actions().refresh().requireRestoreConfirmed();
      String key = REFUND_ITEMS.key(orderId, entries.size());
      site.actions()
          .record(key, till.caller(), REFUND_ITEMS, till.stall().id(), 0, SiteJson.write(named));
    }
  }

  /**
   * Records the items of a refund that only the mesh has remembered. Any other refund stays as it
   * was made, because a repeat needs no PIN.
   */
  private void restoreItems(Till till, Order payment, UUID orderId, NamedItems named)
      throws LedgerException {
    TransactionRunner ledger = site.ledger().transactions();
    SiteAction logged = site.actions().find(REFUND.key(orderId));
    boolean isRecovered =
        logged == null || (logged.kind() == REFUND && logged.caller().equals(SiteAction.GATEWAY));
    if (isRecovered
        && site.state().restores() > 0
        && canNameItems()
        && NamedItems.entries(ledger, orderId).isEmpty()) {
      String stall = till.stall().id();
      site.actions()
          .record(
              REFUND_ITEMS.key(orderId, 0),
              till.caller(),
              REFUND_ITEMS,
              stall,
              0,
              SiteJson.write(named));
      new BasketIndex(ledger).onItemsNamed(stall, payment.orderId(), orderId);
    }
  }

  private static void requireFunds(CustodialAccount account, long units, long reservedUnits)
      throws SiteRefusal, LedgerException {
    long refundable = Math.max(0, account.refundableUnits() - reservedUnits);
    if (units > refundable) {
      throw new SiteRefusal(
          "INSUFFICIENT_BALANCE",
          "the stall has only %s left in its account. Pay this after its next sales, or in cash"
              .formatted(account.amount(refundable)));
    }
  }

  /** Returns what is left of the payment. */
  private static long requireUnrefunded(CustodialAccount account, Order payment, long units)
      throws SiteRefusal, LedgerException {
    long unrefunded =
        payment.amount() - account.refundsOf(payment).stream().mapToLong(Order::amount).sum();
    if (units > unrefunded) {
      throw new SiteRefusal(
          "MORE_THAN_PAID",
          "only %s of this payment can still be refunded"
              .formatted(account.amount(Math.max(0, unrefunded))));
    }
    return unrefunded;
  }
}
