package io.meshpay.site.accounts.till;

import io.meshpay.gateway.ledger.CupDepositId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.action.PriceLists;
import io.meshpay.site.accounts.action.ReturnRules;
import io.meshpay.site.accounts.action.SiteState.Till;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.contract.TillRequest;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operations {@code till/basket}, which itemises a sale, and {@code till/return}, which pays
 * out a basket whose returned deposits exceed its price. A payout's order id is derived from the
 * sale id, so a repeat is recognized on the mesh even after a restore.
 */
record TillBaskets(Custody site, PriceLists prices, CupDeposits deposits) {
  Request.Done report(String login, TillRequest.Basket request)
      throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    ReportedBasket basket = ReportedBasket.of(request);
    boolean isOffset = basket.totalUnits() == 0 && !request.returns().isEmpty();
    if (basket.totalUnits() <= 0 && !isOffset) {
      throw new IllegalArgumentException("the basket's total must be greater than zero");
    }
    requireListed(till, basket);
    if (isOffset) {
      StallPayment.Dated now = site.plan().businessDays().date(site.ledger().clock().wallMillis());
      StallPayment offset = StallPayment.offset(till.stall().id(), basket.saleId(), now);
      SalesIndex index = new SalesIndex(site.ledger().ledger());
      if (!index.has(offset)) {
        site.ledger().quota().take(till.caller());
        var _ = index.record(List.of(offset));
      }
    }
    record(till, basket.saleId(), basket);
    return new Request.Done();
  }

  /**
   * Returns the deposits that every stall takes back now, smallest first. One that is no longer
   * listed counts only while its cups are out, so that an organiser can withdraw a mistyped one.
   */
  static SortedSet<Long> returnable(Custody site, ReturnRules rules) throws LedgerException {
    SortedSet<Long> deposits = new TreeSet<>();
    if (!rules.hasEnded()) {
      deposits.addAll(rules.listedNow());
      if (!deposits.containsAll(rules.everListed())) {
        deposits.addAll(new BasketIndex(site.ledger().transactions()).outstandingDeposits());
      }
    }
    return deposits;
  }

  private void requireListed(Till till, ReportedBasket basket) throws SiteRefusal, LedgerException {
    basket.requireListed(prices.everListed(till.stall().id()));
    basket.requireDepositsIn(site.state().returns().everListed());
  }

  private void record(Till till, UUID orderId, ReportedBasket basket) throws LedgerException {
    new BasketIndex(site.ledger().transactions())
        .report(till.stall().id(), till.terminal().id(), orderId, basket.items());
  }

  TillRequest.Returned returnDeposits(String login, TillRequest.Return request)
      throws SiteRefusal, LedgerException, IOException {
    Till till = site.till(login);
    String stallId = till.stall().id();
    UUID orderId = CupDepositId.of(stallId, request.orderId());
    TillRequest.Basket reported = request.basket();
    ReportedBasket basket = reported == null ? null : ReportedBasket.of(reported);
    return site.requests()
        .unlessRefused(
            basket == null ? null : till.attempt(request.attempt(), "return", request.orderId()),
            () ->
                site.accounts()
                    .withStall(
                        stallId,
                        account -> returnDeposits(account, login, orderId, request, basket)));
  }

  private TillRequest.Returned returnDeposits(
      CustodialAccount account,
      String login,
      UUID orderId,
      TillRequest.Return request,
      @Nullable ReportedBasket basket)
      throws SiteRefusal, LedgerException, IOException {
    // The till may have been revoked, or the limit lowered, while the request waited.
    Till till = site.till(login);
    Order earlier = account.find(orderId);
    if (earlier == null) {
      Requests requests = site.requests();
      Requests.Key sale = Requests.Key.of("return:" + orderId, till.caller());
      if (basket == null || requests.has(sale.key())) {
        // The cashier will enter the return again, so a request that is still under way must fail.
        SiteRefusal notPaid =
            new SiteRefusal("NOT_PAID", "nothing was paid out for this sale; start a new one");
        requests.refuse(sale, notPaid);
        throw notPaid;
      }
      return response(till, pay(account, till, orderId, request, basket), /* isRepeat= */ false);
    }
    if (basket != null && basket.totalUnits() != -earlier.amount()) {
      throw new SiteRefusal(
          "OTHER_RETURN",
          "%s has already been paid out for this sale; start a new one"
              .formatted(account.amount(earlier.amount())));
    }
    return response(till, earlier, /* isRepeat= */ true);
  }

  private Order pay(
      CustodialAccount account,
      Till till,
      UUID orderId,
      TillRequest.Return request,
      ReportedBasket basket)
      throws SiteRefusal, LedgerException, IOException {
    long units = -basket.totalUnits();
    if (units <= 0) {
      throw new IllegalArgumentException("the returned deposits must exceed the basket's price");
    }
    PublicKey recipient = recipient(request.address(), request.card());
    ReturnRules rules = site.actions().refresh().returns();
    if (rules.hasEnded()) {
      throw new SiteRefusal("RETURNS_ENDED", "the organiser has ended the return of deposits");
    }
    basket.requireDepositsIn(returnable(site, rules));
    requireListed(till, basket);
    long remainingUnits = site.refundLimit().remainingReturnUnits(till.stall());
    if (-SaleItem.depositUnits(basket.items()) > remainingUnits) {
      // The tills of 1.0.0 know this code.
      throw new SiteRefusal(
          "REFUND_LIMIT",
          "this stall may give back deposits of only %s more today; the organiser can raise its return limit"
              .formatted(account.amount(remainingUnits)));
    }
    deposits.cover(till.stall(), account, units);
    // The basket comes first, because the gateway finishes an interrupted order by itself.
    record(till, orderId, basket);
    return account.transfer(orderId, till.caller(), recipient, units);
  }

  private PublicKey recipient(@Nullable PublicKey address, @Nullable String card)
      throws SiteRefusal, LedgerException {
    if (address == null && card != null) {
      return site.cards().payee(card);
    }
    if (address == null || card != null) {
      throw new IllegalArgumentException("give either address or card");
    }
    // A payment to one of these would be counted as a fee, a sale or money handed back.
    if (!site.isVisitor(address)) {
      throw new SiteRefusal(
          "NOT_A_VISITOR", "this address is a stall's or the organiser's; scan the visitor's code");
    }
    return address;
  }

  private TillRequest.Returned response(Till till, Order payout, boolean isRepeat)
      throws LedgerException {
    return new TillRequest.Returned(
        payout.amount(),
        ((TransferOrder) payout).recipient(),
        payout.orderId(),
        isRepeat,
        site.refundLimit().remainingUnits(till.stall()));
  }
}
