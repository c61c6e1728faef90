package io.meshpay.site.accounts.card;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.custody.CardCode;
import io.meshpay.site.accounts.custody.CardLimits;
import io.meshpay.site.accounts.custody.CustodialAccount;
import io.meshpay.site.accounts.custody.CustodialCard;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteState.Till;
import io.meshpay.site.accounts.sales.BusinessDays;
import java.io.IOException;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The card operations of tills. A sale is <i>unpaid</i> until a card's order is <i>signed</i>, and
 * <i>paid</i> once that order has a certificate. A till's attempt is <i>open</i> until the till
 * asks for its outcome, and <i>ended</i> afterwards.
 *
 * <ul>
 *   <li>A sale's id is the id of the order that pays it, so a repeat is recognized on the mesh even
 *       after a restore.
 *   <li>Requests for one sale take turns, and a second card is refused once the first has paid.
 *   <li>An ended attempt signs nothing, so the answer "none" stays true for it.
 *   <li>No limit, block or PIN refuses a payment before the card's account is in sync and is known
 *       not to have paid the sale.
 * </ul>
 */
record CardPayments(
    Custody site, CardFunds funds, EndedAttempts attempts, LongSupplier clockMillis) {
  ObjectNode pay(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    PublicKey stall = site.till(request.caller()).stall().account();
    String serial = site.cards().verify(request.text("card")).serial();
    UUID sale = request.orderId("orderId");
    long units = request.positiveUnits("units");
    String pin = request.textOrEmpty("pin");
    String attempt = attempt(request);
    return site.accounts()
        .withSale(
            sale,
            signers -> {
              Set<String> others = new LinkedHashSet<>(signers);
              others.remove(serial);
              boolean isPaidByOther = findPayment(others, sale, stall).isPresent();
              return funds.withCard(
                  serial,
                  account -> {
                    Order earlier = account.find(sale);
                    if (earlier != null) {
                      requireSame(earlier, stall, units);
                      return paid(serial, account, earlier, true);
                    }
                    attempts.requireOpen(attempt);
                    if (isPaidByOther) {
                      throw new SiteRefusal("SALE_PAID", "another card has paid this sale");
                    }
                    // The till may have been revoked while the request waited.
                    Till till = site.till(request.caller());
                    authorize(till, serial, pin, account, units);
                    Order order = account.transfer(sale, till.caller(), stall, units);
                    return paid(serial, account, order, false);
                  });
            });
  }

  private static String attempt(SiteRequest request) {
    return request.has("attempt") ? request.key("attempt") : "";
  }

  private static void requireSame(Order earlier, PublicKey stall, long units) throws SiteRefusal {
    if (!isTo(earlier, stall) || earlier.amount() != units) {
      throw new SiteRefusal(
          "SALE_REUSED", "this card has paid another sale with the same id; start a new sale");
    }
  }

  private void authorize(Till till, String serial, String pin, CustodialAccount account, long units)
      throws SiteRefusal, LedgerException {
    if (site.state().hasSalesEnded()) {
      throw new SiteRefusal("SALES_ENDED", "sales have ended; the desk pays out cards");
    }
    CustodialCard card = site.cards().usable(serial);
    CardLimits limits = site.plan().cardLimits();
    if (units > limits.saleUnits()) {
      throw new SiteRefusal(
          "SALE_LIMIT", "a card pays at most " + funds.amount(limits.saleUnits()) + " at once");
    }
    funds.requireBalance(account, units);
    long remaining = Math.max(0, limits.dayUnits() - spentToday(account));
    if (units > remaining) {
      throw new SiteRefusal(
          "DAY_LIMIT", "this card may pay only " + funds.amount(remaining) + " more today");
    }
    // Last, so that nobody types a PIN for a payment that is then refused.
    site.cards().checkPin(card, till.caller(), pin);
  }

  /** The gateway has dated these orders itself, and the mesh keeps them through any restore. */
  private long spentToday(CustodialAccount account) {
    BusinessDays days = site.plan().businessDays();
    LocalDate today = days.dayOf(clockMillis.getAsLong());
    long units = 0;
    for (Order each : account.sent()) {
      if (each instanceof TransferOrder transfer
          && days.dayOf(TimeUnit.MICROSECONDS.toMillis(each.timestampMicros())).equals(today)
          && funds.stallOf(transfer.recipient()) != null) {
        units += each.amount();
      }
    }
    return units;
  }

  /** Reports whether a card has paid a sale. It finishes a signed order, but never signs one. */
  ObjectNode sale(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    PublicKey stall = site.till(request.caller()).stall().account();
    UUID sale = request.orderId("orderId");
    String attempt = attempt(request);
    Set<String> serials = new LinkedHashSet<>();
    if (request.has("serial")) {
      serials.add(CardCode.of(site.keys(), request.text("serial")).serial());
    }
    return site.accounts()
        .withSale(
            sale,
            signers -> {
              attempts.end(attempt);
              serials.addAll(signers);
              return findPayment(serials, sale, stall)
                  .orElseGet(() -> JsonNodeFactory.instance.objectNode().put("status", "none"));
            });
  }

  private Optional<ObjectNode> findPayment(Set<String> serials, UUID sale, PublicKey stall)
      throws SiteRefusal, LedgerException, IOException {
    for (String serial : serials) {
      Optional<ObjectNode> payment =
          site.accounts()
              .withCard(
                  serial,
                  account ->
                      Optional.ofNullable(account.find(sale))
                          .filter(order -> isTo(order, stall))
                          .map(order -> paid(serial, account, order, true)));
      if (payment.isPresent()) {
        return payment;
      }
    }
    return Optional.empty();
  }

  private static boolean isTo(Order order, PublicKey stall) {
    return order instanceof TransferOrder transfer && transfer.recipient().equals(stall);
  }

  private static ObjectNode paid(
      String serial, CustodialAccount account, Order order, boolean isRepeat) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("status", "paid")
        .put("certificate", HexFormat.of().formatHex(account.certificate(order).toBytes()))
        .put("serial", serial)
        .put("balanceUnits", Long.toString(account.balanceUnits()))
        .put("repeated", isRepeat);
  }

  /** Describes a scanned card, with the addresses from which it may have paid. */
  ObjectNode card(SiteRequest request) throws SiteRefusal, LedgerException, IOException {
    var _ = site.till(request.caller());
    CustodialCard card = site.cards().scanned(request.text("card"));
    CardLimits limits = site.plan().cardLimits();
    ObjectNode json =
        CardFunds.describe(card)
            .put("balanceUnits", Long.toString(funds.read(card).units()))
            .put("saleLimitUnits", Long.toString(limits.saleUnits()))
            .put("dayLimitUnits", Long.toString(limits.dayUnits()));
    ArrayNode addresses = json.putArray("addresses");
    addresses.add(Address.format(site.cards().account(card.serial())));
    for (CustodialCard old : site.cards().predecessors(card)) {
      addresses.add(Address.format(site.cards().account(old.serial())));
    }
    return json;
  }
}
