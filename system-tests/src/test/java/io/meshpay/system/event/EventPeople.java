package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.RelayPhone;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/**
 * What visitors, cashiers, stall keepers and the organiser do, with the requests that their pages
 * send to the web node. Whatever succeeds is entered in the {@link ExpectedBooks}.
 */
final class EventPeople {
  /** A visitor's wallet, and how far their phone's clock is off. */
  static final class Visitor {
    final SigningKey key = SigningKey.generate();
    final String address = Address.format(key.publicKey());
    final Duration clockError;
    long cents;
    long nextNumber;

    Visitor(Duration clockError) {
      this.clockError = clockError;
    }
  }

  record Sale(Visitor visitor, StallBook stall, Order order) {}

  /** A till's login code and PIN. */
  record TillLogin(String code, String pin) {}

  private static final List<?> ONE_BEER =
      List.of(Map.of("name", "Beer", "priceUnits", "400", "depositUnits", "200", "quantity", 1));

  private final TestSite site;
  private final SiteApi api;
  private final ExpectedBooks books;
  private final RandomGenerator random;
  private final Map<String, PublicKey> stickers = new HashMap<>();
  private final List<Map.Entry<String, Map<String, ?>>> baskets = new ArrayList<>();

  /** The business day under which sales must appear. */
  String day = "";

  EventPeople(TestSite site, ExpectedBooks books, RandomGenerator random) throws Exception {
    this.site = site;
    api = site.web().api();
    this.books = books;
    this.random = random;
    for (JsonNode each : console("stalls", Map.of()).path("stalls")) {
      stickers.put(each.path("id").asString(), Address.parse(each.path("address").asString()));
    }
  }

  String newKey() {
    return "%016x%016x".formatted(random.nextLong(), random.nextLong());
  }

  String organiserLogin() {
    return site.login("organiser/organiser-1", "code");
  }

  JsonNode console(String operation, Map<String, ?> request) throws Exception {
    return api.call("/console/" + operation, organiserLogin(), request);
  }

  private JsonNode desk(String cashier, String operation, Map<String, ?> request) throws Exception {
    return api.call("/desk/" + operation, site.login("cashier/" + cashier, "code"), request);
  }

  void topUp(String cashier, Visitor visitor, long cents) throws Exception {
    topUp(cashier, visitor.address, cents);
    visitor.cents += cents;
  }

  void topUp(String cashier, String address, long cents) throws Exception {
    Map<String, ?> request = Map.of("key", newKey(), "address", address, "units", "" + cents);
    Poll.until(() -> desk(cashier, "top-up", request).path("arrived").asBoolean(false));
    books.topUp(cashier, cents);
  }

  void topUpOnTerminal(String cashier, Visitor visitor, long cents) throws Exception {
    Map<String, ?> request =
        Map.of(
            "key", newKey(), "address", visitor.address, "units", "" + cents, "onTerminal", true);
    Poll.until(() -> desk(cashier, "top-up", request).path("arrived").asBoolean(false));
    visitor.cents += cents;
    books.topUpOnTerminal(cashier, cents);
  }

  Sale buy(Visitor visitor, StallBook stall, long cents) throws Exception {
    PublicKey payee = Objects.requireNonNull(stickers.get(stall.id));
    long phoneMicros = micros(site.now().plus(visitor.clockError));
    try (RelayPhone phone = openWallet(visitor)) {
      Order order = phone.pay(visitor.key, visitor.nextNumber++, payee, cents, phoneMicros).order();
      visitor.cents -= cents;
      books.sale(day, stall, cents);
      return new Sale(visitor, stall, order);
    }
  }

  /**
   * Buys a beer for 4.00 in a cup for 2.00, with a tip of 0.50.
   *
   * @param cupsBack the cups that are set off
   * @param otherCents what the visitor pays in cash, because the wallet has no more
   */
  Sale buyBeer(TillLogin till, Visitor visitor, StallBook stall, int cupsBack, long otherCents)
      throws Exception {
    Sale sale = buy(visitor, stall, 650 - 200L * cupsBack - otherCents);
    Map<String, Object> basket = new HashMap<>(cups(sale.order().orderId().toString(), cupsBack));
    basket.putAll(Map.of("lines", ONE_BEER, "tipUnits", "50", "otherUnits", "" + otherCents));
    baskets.add(Map.entry(stall.id, basket));
    api.call("/till/basket", till.code(), basket);
    books.deposit(stall, 200 - 200L * cupsBack);
    stall.tips += 50;
    return sale;
  }

  /** Tills report their baskets again when a restore is confirmed. */
  void repeatBaskets(Map<String, TillLogin> tills) {
    baskets.forEach(each ->
        api.call(
            "/till/basket",
            Objects.requireNonNull(tills.get(each.getKey())).code(),
            each.getValue()));
    tills.values().forEach(this::confirmReports);
  }

  void confirmReports(TillLogin till) {
    JsonNode session = api.call("/till/login", till.code(), Map.of());
    Map.of("reportDue", "restore", "salesEnd", "salesEnd")
        .forEach((due, field) -> {
          if (session.path(due).isString()) {
            api.call("/till/reported", till.code(), Map.of(field, session.path(due).asString()));
          }
        });
  }

  Response returnCups(TillLogin till, Visitor visitor, StallBook stall, int count) {
    Map<String, Object> request = new HashMap<>(cups(newKey(), count));
    request.put("address", visitor.address);
    Response response = api.attempt("/till/return", till.code(), request);
    if (response.status() == 200) {
      visitor.cents += 200L * count;
      books.refund(day, stall, 200L * count);
      books.deposit(stall, -200L * count);
    }
    return response;
  }

  private static Map<String, ?> cups(String orderId, int count) {
    List<?> returns =
        count == 0 ? List.of() : List.of(Map.of("depositUnits", "200", "quantity", count));
    return Map.of(
        "orderId",
        orderId,
        "lines",
        List.of(),
        "returns",
        returns,
        "keypadUnits",
        "0",
        "tipUnits",
        "0");
  }

  void buy(CardCode card, StallBook stall, long cents) throws Exception {
    api.call(
        "/till/card-pay",
        site.login("till/" + stall.id + "/1", "code"),
        Map.of("card", card.digits(), "orderId", newKey(), "units", "" + cents));
    books.sale(day, stall, cents);
  }

  void moveToPhone(CardCode card, Visitor visitor) throws Exception {
    Map<String, ?> request =
        Map.of(
            "key",
            newKey(),
            "card",
            card.digits(),
            "stubCode",
            card.stubCode(),
            "address",
            visitor.address);
    visitor.cents += api.call("/card/move", "", request).path("units").asLong();
  }

  /** Refunds the beer of a sale with its cup. The stall keeps the tip. */
  void refundBeer(TillLogin till, Sale sale) {
    assertEquals("", refund(till, sale, 600, Map.of("lines", ONE_BEER)).code());
    books.deposit(sale.stall(), -200);
  }

  Response refund(TillLogin till, Sale sale, long cents) {
    return refund(till, sale, cents, Map.of());
  }

  private Response refund(TillLogin till, Sale sale, long cents, Map<String, ?> more) {
    Map<String, Object> request = new HashMap<>(more);
    request.putAll(
        Map.of(
            "payer",
            sale.visitor().address,
            "sequenceNumber",
            "" + sale.order().sequenceNumber(),
            "units",
            "" + cents,
            "number",
            1,
            "pin",
            till.pin()));
    Response response = api.attempt("/till/refund", till.code(), request);
    if (response.status() == 200) {
      sale.visitor().cents += cents;
      books.refund(day, sale.stall(), cents);
    }
    return response;
  }

  /** The pickup code is described in docs/reference/site-api.md. */
  void cashOut(String cashier, Visitor visitor) throws Exception {
    String secret = newKey();

    String number = "" + visitor.nextNumber;
    long cents = withdrawAll(visitor, SiteApi.cashRecipient(secret));
    Map<String, ?> pickup = Map.of("address", visitor.address, "secret", secret);
    Poll.until(() ->
        desk(cashier, "visitor", pickup)
            .at("/withdrawals/0/status")
            .asString("")
            .equals("payable"));
    Map<String, Object> request = new HashMap<>(pickup);
    request.putAll(Map.of("key", newKey(), "units", "" + cents, "sequenceNumber", number));
    desk(cashier, "cash-out", request);
    books.cashOut(cashier, cents);
  }

  void withdrawToBank(Visitor visitor, String iban) throws Exception {
    books.withdrawToBank(iban, withdrawAll(visitor, "A visitor " + iban));
  }

  void donate(Visitor visitor) throws Exception {
    books.donations += withdrawAll(visitor, "cash:" + "646f6e6174696f6e".repeat(2));
  }

  /** Sends a request from a card's own page, with its stub. */
  Response askAsHolder(CardCode card, String operation, Map<String, ?> more) {
    Map<String, Object> request = new HashMap<>(more);
    request.putAll(
        Map.of(
            "key",
            newKey(),
            "attempt",
            newKey(),
            "card",
            card.digits(),
            "stubCode",
            card.stubCode()));
    return api.attempt("/card/" + operation, "", request);
  }

  /** Asks a cashier to move 1.00 to or from a card. */
  Response askAtDesk(String cashier, String operation, CardCode card) throws Exception {
    JsonNode facts = desk(cashier, "card", Map.of("card", card.digits()));
    Map<String, Object> request =
        new HashMap<>(Map.of("key", newKey(), "card", card.digits(), "units", "100", "secret", ""));
    List.of("address", "serial", "sequenceNumber")
        .forEach(each -> request.put(each, facts.path(each).asString()));
    return api.attempt("/desk/" + operation, site.login("cashier/" + cashier, "code"), request);
  }

  void awaitBalance(CardCode card, long cents) throws Exception {
    Poll.until(() ->
        desk("cashier-1", "card", Map.of("card", card.digits()))
            .path("balanceUnits")
            .asString("")
            .equals("" + cents));
  }

  long withdrawAll(Visitor visitor, String recipient) throws Exception {
    long cents = visitor.cents;
    try (RelayPhone phone = openWallet(visitor)) {
      long nowMicros = micros(site.now());
      assertEquals(
          "SETTLED",
          phone
              .withdrawPrivately(visitor.key, visitor.nextNumber++, cents, recipient, nowMicros)
              .outcome()
              .name());
    }
    visitor.cents = 0;
    return cents;
  }

  /** Connects a visitor's phone, and waits until a quorum shows the balance that they expect. */
  RelayPhone openWallet(Visitor visitor) throws Exception {
    RelayPhone phone = site.phone();
    phone.awaitBalance(visitor.key, visitor.cents);
    return phone;
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }
}
