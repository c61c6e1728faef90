package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.accounts.sales.index.SaleId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A stall and its till, which may serve several visitors at once. */
final class Stall {
  private static final String PIN = "4711";
  private static final long DEPOSIT_UNITS = 2_00;

  private static final long TEA_UNITS = 3_00;

  /**
   * What a sale has beside its goods: the cups of its teas, at most one cup back, a tip, and cash
   * for the rest.
   */
  private record Basket(long takenUnits, long returnedUnits, long tipUnits, long otherUnits) {
    static final Basket NONE = new Basket(0, 0, 0, 0);

    /** Returns the site's part of a payment. A partial refund comes off its deposit last. */
    long depositUnits(long paidUnits, long keptUnits) {
      long depositlessUnits = paidUnits + returnedUnits + otherUnits - takenUnits;
      long refundedUnits = Math.clamp(paidUnits - keptUnits - depositlessUnits, 0, takenUnits);
      return keptUnits == 0 && paidUnits > 0 ? 0 : takenUnits - refundedUnits - returnedUnits;
    }
  }

  /** A sale that the till has shown as paid. */
  static final class Sale {
    final Stall stall;
    private final TransferOrder payment;
    private long unrefundedUnits;
    private int refunds;

    /** The sale as it would be without the teas that refunds have named. */
    private Basket basket;

    private long paidUnits;

    private Sale(Stall stall, TransferOrder payment, Basket basket) {
      this.basket = basket;
      this.stall = stall;
      this.payment = payment;
      paidUnits = payment.amount();
      unrefundedUnits = paidUnits;
    }

    private long depositUnits() {
      return basket.depositUnits(paidUnits, unrefundedUnits);
    }

    private void removeTea() {
      paidUnits -= TEA_UNITS + DEPOSIT_UNITS;
      basket =
          new Basket(
              basket.takenUnits() - DEPOSIT_UNITS,
              basket.returnedUnits(),
              basket.tipUnits(),
              basket.otherUnits());
    }

    private long cashDepositUnits() {
      return Math.max(0, depositUnits() - unrefundedUnits);
    }
  }

  final Party party;
  final String id;
  final PublicKey account;
  final int feeBasisPoints;

  /** All that it has earned without deposits, including those that it has refunded. */
  long grossUnits;

  /** The payments that the gateway must refund by itself. */
  long surplusUnits;

  long tipUnits;

  /** The deposits that it holds only in cash, after refunding most of a sale's cashless part. */
  long cashDepositUnits;

  private final Map<UUID, Basket> baskets = new HashMap<>();
  final List<Call> sentReports = new ArrayList<>();
  private final List<Runnable> unsentBaskets = new ArrayList<>();
  private boolean hasReportedAll;
  private boolean isReturnLimitLow;
  private int mistypedCardPins;
  private final EventWorld world;
  private final SplittableRandom random;
  private final String login;
  private String terminal = "";

  Stall(EventWorld world, String id) {
    this.world = world;
    this.id = id;
    random = world.random(id);
    login = world.site.key();
    account = world.keys.stallAccount(id);
    feeBasisPoints = random.nextInt(3) * 250;
    party = new Party(world, id, true);
    party.accounts.add(account);
    party.iban = SeededRandom.oneIn(3, random) ? "" : world.bank.newIban();
    if (world.strikes(Fault.SECOND_ACCOUNT, 2, random)) {
      party.iban = world.bank.second.iban;
    }
  }

  SitePlan.PlannedStall planned() {
    isReturnLimitLow = SeededRandom.oneIn(4, random);
    return new SitePlan.PlannedStall(
        id,
        new StallSettings(
            id,
            feeBasisPoints,
            id,
            party.iban,
            random.nextBoolean() ? 5_00 : 100_00,
            isReturnLimitLow ? 3_00 : 500_00,
            ""),
        List.of(new SitePlan.Product("Tea", TEA_UNITS, DEPOSIT_UNITS)),
        List.of(new SitePlan.PlannedTerminal("Till", CustodialKeys.loginHash(login), PIN)));
  }

  /** Learns the till's id from the console, because a login costs three real signatures. */
  void begin(JsonNode stalls) {
    for (JsonNode each : stalls) {
      if (each.required("id").asString().equals(id)) {
        terminal = each.requiredAt("/terminals/0/id").asString();
      }
    }
  }

  private Call call(String operation, @Nullable Object... fields) {
    return Call.of(id, login, "/till/" + operation, fields);
  }

  UUID open(long units) {
    return SaleId.of(
        terminal,
        units,
        random.nextInt(),
        (int) TimeUnit.MILLISECONDS.toSeconds(world.trueMillis()));
  }

  /** Reports the items of some sales, before their code is shown. */
  void itemise(UUID sale, long units) {
    if (random.nextBoolean()) {
      return;
    }
    long returnedUnits = !isReturnLimitLow && SeededRandom.oneIn(3, random) ? DEPOSIT_UNITS : 0;
    long otherUnits = SeededRandom.oneIn(5, random) ? 1_50 : 0;
    long tipUnits = random.nextInt(2) * 40L;
    long teas =
        Math.min(
            random.nextInt(4),
            (units + returnedUnits + otherUnits - tipUnits) / (TEA_UNITS + DEPOSIT_UNITS));
    Basket basket = new Basket(teas * DEPOSIT_UNITS, returnedUnits, tipUnits, otherUnits);
    baskets.put(sale, basket);
    report(sale, units, basket);
  }

  /** Itemises a sale of teas while the till cannot reach the gateway, and is then put away. */
  void itemiseOffline(UUID sale, long units) {
    Basket basket = new Basket(units / (TEA_UNITS + DEPOSIT_UNITS) * DEPOSIT_UNITS, 0, 0, 0);
    baskets.put(sale, basket);
    unsentBaskets.add(() -> report(sale, units, basket));
  }

  boolean isPutAway() {
    return !unsentBaskets.isEmpty();
  }

  /** Sends what is left and says so, as an open till does once sales have ended. */
  void reportAll() {
    if (!hasReportedAll) {
      String salesEnd = world.site.query(call("login")).required().required("salesEnd").asString();
      unsentBaskets.forEach(Runnable::run);
      unsentBaskets.clear();
      var _ = world.site.query(call("reported", "salesEnd", salesEnd)).required();
      hasReportedAll = true;
    }
  }

  private void report(UUID sale, long units, Basket basket) {
    int teas = (int) (basket.takenUnits() / DEPOSIT_UNITS);
    long keypadUnits =
        units
            + basket.returnedUnits()
            + basket.otherUnits()
            - basket.tipUnits()
            - teas * (TEA_UNITS + DEPOSIT_UNITS);
    Call request =
        call(
            "basket",
            "orderId",
            sale,
            "lines",
            teas > 0 ? teaLines(teas) : List.of(),
            "returns",
            basket.returnedUnits() > 0 ? List.of(oneCup()) : List.of(),
            "keypadUnits",
            keypadUnits,
            "tipUnits",
            basket.tipUnits(),
            "otherUnits",
            basket.otherUnits());
    var _ = world.site.change(request).required();
    sentReports.add(request);
  }

  /** Repeats what the till has kept, as it does after a restore. */
  void reportAgain() {
    JsonNode session = world.site.query(call("login")).required();
    sentReports.forEach(each -> world.site.query(each).required());
    String restore = session.required("reportDue").asString();
    String salesEnd = session.path("salesEnd").asString(null);
    var _ = world.site.query(call("reported", "restore", restore, "salesEnd", salesEnd)).required();
  }

  private static List<JsonNode> teaLines(int quantity) {
    return List.of(
        SiteClient.object(
            "name",
            "Tea",
            "priceUnits",
            TEA_UNITS,
            "depositUnits",
            DEPOSIT_UNITS,
            "quantity",
            quantity));
  }

  private static JsonNode oneCup() {
    return SiteClient.object("depositUnits", DEPOSIT_UNITS, "quantity", 1);
  }

  /** Sells something that a returned cup pays exactly. */
  void exchangeCup(Party visitor) {
    if (!isReturnLimitLow) {
      report(new UUID(random.nextLong(), random.nextLong()), 0, new Basket(0, DEPOSIT_UNITS, 0, 0));
      grossUnits += DEPOSIT_UNITS;
      take(visitor, 0, -DEPOSIT_UNITS);
    }
  }

  /** Scans a card, and tries a payment without a PIN that must be refused. */
  void failToCharge(UUID sale, long units, CardCode card) {
    var _ = world.site.query(call("card", "card", card.digits()));
    world.site.requireRefused(
        call("card-pay", "card", card.digits(), "orderId", sale, "units", units));
  }

  private Call cardPayment(UUID sale, long units, CardCode card, String pin, String attempt) {
    return call(
        "card-pay",
        "card",
        card.digits(),
        "orderId",
        sale,
        "units",
        units,
        "pin",
        pin.isEmpty() ? null : pin,
        "attempt",
        attempt);
  }

  /** Gives a sale up when the card needs its PIN, and returns the request, which must never pay. */
  Call abandonAtPin(CardCode card) {
    Call request = cardPayment(open(1_00), 1_00, card, "", world.site.key());
    world.site.requireRefused(request);
    return request;
  }

  /** Charges a card, and returns its payment; null if it has not paid. */
  @Nullable TransferOrder charge(UUID sale, long units, CardCode card, String pin) {
    String attempt = world.site.key();
    LimitChecker.Use use = world.limits.begin(card.serial(), units);
    if (!pin.isEmpty() && random.nextBoolean()) {
      // Further mistakes could lock the card.
      boolean isMistyped = world.strikes(Fault.MISTAKES, 2, random) && mistypedCardPins++ == 0;
      world.site.requireRefused(cardPayment(sale, units, card, isMistyped ? "0000" : "", attempt));
    }
    Reply reply =
        world.site.change(
            cardPayment(sale, units, card, pin, attempt),
            call("card-sale", "orderId", sale, "attempt", attempt));
    world.limits.endCardPayment(card.serial(), use, reply);
    if (reply.refusal().equals("PIN_REQUIRED") || reply.refusal().equals("WRONG_PIN")) {
      throw Invariant.PAID_IN_FULL.violation(
          id + " gets " + reply.refusal() + " for the right PIN");
    }
    if (!reply.isDone()) {
      return null;
    }
    if (CardCode.isCrew(card.serial()) && baskets.getOrDefault(sale, Basket.NONE).tipUnits() > 0) {
      throw Invariant.NO_OVERPAYMENT.violation(id + " gets a tip from the crew's " + card);
    }
    Order order =
        SimulatorMessages.certificate(
                HexFormat.of().parseHex(reply.body().required("certificate").asString()))
            .order();
    if (order instanceof TransferOrder paid
        && paid.recipient().equals(account)
        && paid.amount() == units
        && paid.orderId().equals(sale)) {
      return paid;
    }
    throw Invariant.REPLY_STAYS_TRUE.violation(
        id + " gets the certificate of another payment: " + order);
  }

  Sale showPaid(Party visitor, TransferOrder payment) {
    long units = payment.amount();
    world.log(id, "shows %d as paid by %s", units, visitor.name);
    Basket basket = baskets.getOrDefault(payment.orderId(), Basket.NONE);
    long depositUnits = basket.depositUnits(units, units);
    grossUnits += units - depositUnits;
    tipUnits += basket.tipUnits();
    take(visitor, units, depositUnits);
    return new Sale(this, payment, basket);
  }

  private void take(Party visitor, long units, long depositUnits) {
    party.creditUnits += units - depositUnits;
    world.count.report("fees/deposits", depositUnits);
    visitor.creditUnits -= units;
  }

  /** Returns false if the gateway says that the sale was paid first. */
  boolean cancel(UUID sale, long units) {
    return world.site.change(call("cancel-sale", "orderId", sale, "units", units)).isDone();
  }

  /** Refunds a tea, a part of a sale, or all of it. The seller may ask for too much. */
  void refund(Party visitor, Sale sale) {
    TransferOrder payment = sale.payment;
    boolean namesTea =
        sale.basket.takenUnits() > 0
            ? !SeededRandom.oneIn(3, random)
            : world.strikes(Fault.MISTAKES, 8, random);
    long typedUnits =
        random.nextBoolean() ? payment.amount() : 1 + random.nextLong(payment.amount());
    long units = namesTea ? TEA_UNITS + DEPOSIT_UNITS : typedUnits;
    Call request =
        call(
            "refund",
            "payer",
            payment.payer(),
            "sequenceNumber",
            payment.sequenceNumber(),
            "orderId",
            payment.orderId(),
            "units",
            units,
            "pin",
            pin(),
            "attempt",
            world.site.key(),
            "number",
            ++sale.refunds,
            "lines",
            namesTea ? teaLines(1) : null);
    Reply reply = world.site.change(request);
    if (reply.isDone()) {
      long depositUnits = sale.depositUnits();
      cashDepositUnits -= sale.cashDepositUnits();
      sale.unrefundedUnits -= units;
      if (namesTea) {
        if (sale.basket.takenUnits() == 0) {
          throw Invariant.NO_OVERPAYMENT.violation(id + " has refunded a tea that it has not sold");
        }
        sale.removeTea();
        Call report = call("refund");
        report.body().setAll(request.body());
        report.body().put("pin", "").remove("attempt");
        sentReports.add(report);
      }
      take(visitor, -units, sale.depositUnits() - depositUnits);
      cashDepositUnits += sale.cashDepositUnits();
    }
    if (sale.unrefundedUnits < 0) {
      throw Invariant.NO_OVERPAYMENT.violation(
          id + " has refunded more than " + visitor.name + " has paid");
    }
  }

  /** Pays out the deposit of a cup, to the {@code card} or {@code address} that the field names. */
  void returnDeposit(Party visitor, String field, Object recipient) {
    UUID sale = new UUID(random.nextLong(), random.nextLong());
    Call request =
        call(
            "return",
            "orderId",
            sale,
            "lines",
            List.of(),
            "returns",
            List.of(oneCup()),
            "keypadUnits",
            0L,
            "tipUnits",
            0L,
            "attempt",
            world.site.key(),
            field,
            recipient);
    if (world.haveReturnsEnded) {
      world.site.requireRefused(request);
    } else if (world.site.change(request, call("return", "orderId", sale)).isDone()) {
      take(visitor, -DEPOSIT_UNITS, -DEPOSIT_UNITS);
    }
  }

  private String pin() {
    return world.strikes(Fault.MISTAKES, 8, random) ? "0000" : PIN;
  }

  /** Gives the stall another bank account, which a second person confirms. */
  void changeIban(String treasurer, Runnable whileUnconfirmed) {
    if (party.isSuspended) {
      return;
    }
    if (world.strikes(Fault.MISTAKES, 3, random)) {
      String mistyped = world.bank.newIban();
      var _ = enterIban(treasurer, mistyped);
      world.site.requireRefused(confirmation(treasurer, mistyped));
      var _ = enterIban(treasurer, party.iban);
      world.site.requireRefused(confirmation("organiser", mistyped));
    }
    String iban = world.bank.newIban();
    JsonNode edited = enterIban(treasurer, iban);
    Call confirmation =
        random.nextBoolean()
            ? call(
                "confirm-payee", "key", world.site.key(), "payeeName", id, "iban", iban, "pin", PIN)
            : confirmation("organiser", iban);
    if (edited.has("pendingPayee")) {
      party.isSuspended = true;
      whileUnconfirmed.run();
      var _ = world.site.change(confirmation).required();
      party.isSuspended = false;
    }
    party.iban = iban;
  }

  private JsonNode enterIban(String treasurer, String iban) {
    return world
        .site
        .change(
            Call.console(
                treasurer, "edit-stall", "key", world.site.key(), "stallId", id, "iban", iban))
        .required();
  }

  private Call confirmation(String organiser, String iban) {
    return Call.console(
        organiser,
        "confirm-payee",
        "key",
        world.site.key(),
        "stallId",
        id,
        "payeeName",
        id,
        "iban",
        iban);
  }
}
