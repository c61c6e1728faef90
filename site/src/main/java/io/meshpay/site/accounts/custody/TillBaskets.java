package io.meshpay.site.accounts.custody;

import io.meshpay.client.session.Wording;
import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.DepositReturnId;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.SiteState.Till;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operations {@code till/basket}, which itemises a sale, and {@code till/return}, which pays
 * out a basket whose returned deposits exceed its price. A payout's order id is derived from the
 * sale id, so a repeat is recognized on the mesh even after a restore.
 */
final class TillBaskets {
  private final Custody site;
  private final TillLogins logins;
  private final BasketIndex baskets;
  private final Committee committee;
  private final PriceLists prices;

  TillBaskets(Custody site, TillLogins logins, BasketIndex baskets, Committee committee) {
    this.site = site;
    this.logins = logins;
    this.baskets = baskets;
    this.committee = committee;
    prices = new PriceLists(site.actions());
  }

  void register(SiteOperations operations) {
    operations.till("basket", this::report).till("return", this::payOut);
  }

  private ObjectNode report(SiteRequest request) throws SiteRefusal, LedgerException {
    Till till = logins.authenticate(request.caller());
    ReportedBasket basket = ReportedBasket.of(request);
    if (basket.totalUnits() <= 0) {
      throw new IllegalArgumentException("the basket's total must be greater than zero");
    }
    record(till, basket.saleId(), basket);
    return CustodyJson.object();
  }

  private void record(Till till, UUID orderId, ReportedBasket basket)
      throws SiteRefusal, LedgerException {
    basket.requireListed(prices.everListed(till.stall().id()));
    baskets.report(till.stall().id(), till.terminal().id(), orderId, basket.items());
  }

  private ObjectNode payOut(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    String stallId = logins.authenticate(request.caller()).stall().id();
    UUID orderId = DepositReturnId.of(stallId, ReportedBasket.saleId(request));
    return site.accounts().withStall(stallId, account -> payOut(account, orderId, request));
  }

  private ObjectNode payOut(CustodialAccount account, UUID orderId, SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    // The till may have been revoked, or the limit lowered, while the request waited.
    Till till = logins.authenticate(request.caller());
    Order earlier = account.find(orderId);
    boolean isQuery = request.body().size() == 1;
    if (earlier == null) {
      if (isQuery || baskets.isEmpty(till.stall().id(), orderId)) {
        // The cashier will enter the return again, so a request that is still under way must fail.
        baskets.report(till.stall().id(), till.terminal().id(), orderId, List.of());
        throw new SiteRefusal("NOT_PAID", "nothing was paid out for this sale; start a new one");
      }
      return response(till, pay(account, till, orderId, request), /* isRepeat= */ false);
    }
    if (!isQuery && ReportedBasket.of(request).totalUnits() != -earlier.amount()) {
      throw new SiteRefusal(
          "OTHER_RETURN",
          "%s has already been paid out for this sale; start a new one"
              .formatted(amount(earlier.amount())));
    }
    return response(till, earlier, /* isRepeat= */ true);
  }

  private Order pay(CustodialAccount account, Till till, UUID orderId, SiteRequest request)
      throws SiteRefusal, LedgerException, IOException {
    ReportedBasket basket = ReportedBasket.of(request);
    long units = -basket.totalUnits();
    if (units <= 0) {
      throw new IllegalArgumentException("the returned deposits must exceed the basket's price");
    }
    PublicKey recipient = recipient(request);
    logins.checkPin(till, request.text("pin"));
    // An organiser must be able to withdraw a deposit, so earlier revisions do not count here.
    basket.requireDepositsIn(prices.current(till.stall().id()).products());
    site.refundLimit().requireAffordable(till.stall(), account, units, this::amount);
    // The basket comes first, because the gateway finishes an interrupted order by itself.
    record(till, orderId, basket);
    return account.transfer(orderId, till.caller(), recipient, units);
  }

  private PublicKey recipient(SiteRequest request) throws SiteRefusal, LedgerException {
    if (request.has("card") == request.has("address")) {
      throw new IllegalArgumentException("give either address or card");
    }
    if (request.has("card")) {
      return site.cards().payee(request.text("card"));
    }
    PublicKey address;
    try {
      address = Address.parse(request.text("address"));
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("invalid address: " + e.getMessage(), e);
    }
    // A payment to one of these would be counted as a fee, a sale or money handed back.
    if (address.equals(site.feeAccount())
        || committee.issuers().contains(address)
        || site.stalls().stream().anyMatch(each -> each.account().equals(address))) {
      throw new SiteRefusal(
          "NOT_A_VISITOR", "this address is a stall's or the organiser's; scan the visitor's code");
    }
    return address;
  }

  private ObjectNode response(Till till, Order payout, boolean isRepeat) throws LedgerException {
    return CustodyJson.object()
        .put("units", Long.toString(payout.amount()))
        .put("address", Address.format(((TransferOrder) payout).recipient()))
        .put("paymentOrderId", payout.orderId().toString())
        .put("repeated", isRepeat)
        .put(
            "refundRemainingUnits", Long.toString(site.refundLimit().remainingUnits(till.stall())));
  }

  private String amount(long units) {
    return Wording.amount(committee, site.token().id(), units);
  }
}
