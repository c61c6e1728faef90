package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.KeptWithdrawal;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.accounts.aid.AidCard;
import io.meshpay.site.accounts.key.CardCode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A visitor with a phone and a card, who does one thing at a time. */
final class Visitor {
  private static final String CASH = "cash:";

  /** Starts the recipient of a withdrawal that confirms a correction. */
  static final String CORRECTION = CASH + "0".repeat(12);

  final Party party;
  final Phone phone;
  private final EventWorld world;
  private final SplittableRandom random;
  private final SigningKey wallet;
  private final boolean getsAid;

  /** The number of its first crew card, or 0. The crew tries all that other visitors do. */
  private final int crewNumber;

  private final List<Stall.Sale> purchases = new ArrayList<>();
  private final List<CardCode> cards = new ArrayList<>();
  private CardCode card;
  private String pin = "";
  private boolean hasUsedCard;
  private boolean hasUsedPhone;

  /** Whether it pays by card at the moment. */
  private boolean usesCard;

  private int aidPeriods;

  Visitor(EventWorld world, int number) {
    this.world = world;
    party = new Party(world, "visitor-" + number, false);
    random = world.random(party.name);
    wallet = world.genesis.wallets().get(number);
    phone = new Phone(world, wallet);
    getsAid = SeededRandom.oneIn(8, random);
    crewNumber = !getsAid && SeededRandom.oneIn(8, random) ? number : 0;
    usesCard = getsAid || isCrew() || random.nextBoolean();
    if (isCrew()) {
      card = world.leftovers.crewCard(crewNumber);
    } else {
      card = getsAid ? AidCard.of(world.keys, party.name, party.name).code() : world.blankCard();
    }
    cards.add(card);
    party.accounts.addAll(List.of(phone.account, card.account()));
    party.iban = world.bank.newIban();
  }

  /** Gets money, and then does some things with it. */
  void spendDay(int stepsMax) {
    getMoney();
    for (int i = random.nextInt(stepsMax + 1); i > 0; i--) {
      world.threads.sleep(random.nextLong(50_000));
      switch (random.nextInt(12)) {
        case 0 -> getMoney();
        case 1, 2 -> getMoneyBack();
        case 3 -> cashOut(usesCard, /* isAll= */ false);
        case 4, 5 -> changeCard();
        default -> buy(EventWorld.any(world.stalls, random));
      }
    }
  }

  private boolean isCrew() {
    return crewNumber > 0;
  }

  private Cashier anyCashier() {
    return EventWorld.any(world.cashiers, random);
  }

  private void getMoney() {
    hasUsedCard |= usesCard;
    hasUsedPhone |= !usesCard;
    long units = 10_00L * (2 + random.nextInt(4));
    if (getsAid && usesCard && random.nextBoolean()) {
      getAid(units);
    } else if (isCrew() && !world.strikes(Fault.MISTAKES, 4, random)) {
      world.leftovers.fund(party, crewNumber, units);
    } else if (usesCard || !SeededRandom.oneIn(4, random)) {
      Cashier cashier = anyCashier();
      cashier.serve(() -> topUp(cashier, units));
    } else if (random.nextBoolean()) {
      world.bank.receive(party, phone.account, units);
    } else {
      world.gateway.creditByBothRoutes(
          party, phone.account, units, random.nextBoolean() ? Channel.TERMINAL : Channel.VOUCHER);
    }
  }

  private void getAid(long units) {
    Call request =
        Call.console(
            "organiser",
            "aid",
            "period",
            "2027-01-p" + ++aidPeriods,
            "pay",
            true,
            "lines",
            List.of(SiteClient.object("id", party.name, "name", party.name, "units", units)));
    for (int i = random.nextInt(2); i >= 0; i--) {
      if (!world
          .site
          .query(request)
          .body()
          .at("/lines/0/status")
          .asString("")
          .endsWith("CREDITED")) {
        return;
      }
    }
    party.creditUnits += units;
    world.count.add(Channel.AID.account(), units);
    world.count.report("in/aid", units);
  }

  /** The cashier may type too much, and then corrects that. */
  private void topUp(Cashier cashier, long cashUnits) {
    long excessUnits = world.strikes(Fault.MISTAKES, 4, random) ? 20_00 : 0;
    String key = world.site.key();
    PublicKey account = usesCard ? card.account() : phone.account;
    if (SeededRandom.oneIn(6, random)) {
      var _ =
          world.site.query(cashier.call("visitor", "address", account, "secret", "")).required();
    }
    LimitChecker.Use topUp =
        cashier.topUp(
            party,
            cashier.call(
                "top-up",
                "key",
                key,
                "address",
                account,
                "units",
                cashUnits + excessUnits,
                "serial",
                usesCard ? card.serial() : null,
                "card",
                usesCard ? card.digits() : null,
                "policy",
                SiteClient.object("balanceCap", getsAid ? "80.00" : null)));
    if (topUp != null && isCrew()) {
      throw Invariant.PAID_IN_FULL.violation(party.name + " loses a top-up to a crew card");
    }
    if (topUp == null || excessUnits == 0) {
      return;
    }
    long number;
    if (usesCard) {
      number = units(lookUpCard(cashier), "sequenceNumber");
    } else if (phone.balanceUnits() >= excessUnits) {
      number =
          phone.withdraw(
              CORRECTION + sha256(key.getBytes(StandardCharsets.UTF_8), 10), excessUnits);
    } else {
      return; // The visitor pays the difference instead.
    }
    topUp.correct(excessUnits);
    Call correction =
        cashier.call(
            "correct",
            "key",
            world.site.key(),
            "topUp",
            key,
            "address",
            account,
            "units",
            excessUnits,
            "sequenceNumber",
            number);
    cashier.payOut(party, usesCard ? withProof(correction) : correction);
  }

  private static String sha256(byte[] bytes, int hashBytes) {
    return HexFormat.of().formatHex(Digest.newSha256().digest(bytes), 0, hashBytes);
  }

  /** Waits for a quorum, without which the reply has no balance. */
  private JsonNode lookUpCard(Cashier cashier) {
    while (true) {
      JsonNode facts = world.site.query(cashier.call("card", "card", card.digits())).required();
      if (facts.has("balanceUnits")) {
        return facts;
      }
      world.site.backOff();
    }
  }

  private Call withProof(Call call) {
    call.body()
        .setAll(
            SiteClient.object(
                "serial", card.serial(), "card", card.digits(), "pin", pin.isEmpty() ? null : pin));
    return call;
  }

  private void buy(Stall stall) {
    long units = 50L * (1 + random.nextInt(42));
    if (!usesCard && phone.balanceUnits() < 2 * units) {
      return;
    }
    UUID sale = stall.open(units);
    stall.itemise(sale, units);
    if (world.strikes(Fault.MISTAKES, 4, random)) {
      payCancelledSale(stall, sale, units);
      return;
    }
    if (usesCard && !pin.isEmpty()) {
      stall.failToCharge(sale, units, card);
    }
    TransferOrder payment = pay(stall, sale, units);
    if (payment == null) {
      return;
    }
    Stall.Sale paid = stall.showPaid(party, payment);
    if (usesCard && world.strikes(Fault.MISTAKES, 2, random)) {
      stall.failToCharge(sale, units, otherCard());
    }

    if (hasUsedPhone && world.strikes(Fault.MISTAKES, 4, random) && phone.balanceUnits() >= units) {
      world.log(party.name, "pays the same sale again");
      stall.surplusUnits += phone.pay(sale, stall.account, units).amount();
      wakeGatewaySometimes();
    } else {
      purchases.add(paid);
    }
  }

  /** Buys the day's last teas, at a till that is put away before it has sent their basket. */
  void buyLastTeas(Stall stall) {
    long units = 10_00;
    if (usesCard || phone.balanceUnits() >= 2 * units) {
      UUID sale = stall.open(units);
      stall.itemiseOffline(sale, units);
      TransferOrder payment = pay(stall, sale, units);
      if (payment != null) {
        var _ = stall.showPaid(party, payment);
      }
    }
  }

  /**
   * Prefers a card that could pay, so that only the sale's state can be the reason to refuse it.
   */
  private CardCode otherCard() {
    return world.visitors.stream()
        .filter(each -> !each.equals(this) && each.usesCard)
        .map(each -> each.card)
        .findFirst()
        .orElseGet(world::blankCard);
  }

  private @Nullable TransferOrder pay(Stall stall, UUID sale, long units) {
    return usesCard ? stall.charge(sale, units, card, pin) : phone.pay(sale, stall.account, units);
  }

  /** The seller cancels a sale while its payment is under way, or before it is. */
  private void payCancelledSale(Stall stall, UUID sale, long units) {
    CompletableFuture<Boolean> isCancelled = new CompletableFuture<>();
    var _ = world.threads.start(() -> isCancelled.complete(stall.cancel(sale, units)));
    world.threads.await(
        isCancelled, random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(20_000));
    TransferOrder payment = pay(stall, sale, units);
    world.threads.await(isCancelled);
    if (payment != null && isCancelled.resultNow()) {
      stall.surplusUnits += units;
      wakeGatewaySometimes();
    } else if (payment != null) {
      purchases.add(stall.showPaid(party, payment));
    } else if (!isCancelled.resultNow()) {
      throw Invariant.REPLY_STAYS_TRUE.violation(
          stall.id + " cannot cancel a sale that nobody has paid");
    }
  }

  /** Otherwise the treasurer may settle before the gateway has noticed the payment. */
  private void wakeGatewaySometimes() {
    if (random.nextBoolean()) {
      world.gateway.wake();
    }
  }

  private void getMoneyBack() {
    if (SeededRandom.oneIn(8, random)) {
      EventWorld.any(world.stalls, random).exchangeCup(party);
    } else if (purchases.isEmpty() || SeededRandom.oneIn(3, random)) {
      returnCup();
    } else {
      Stall.Sale sale = EventWorld.any(purchases, random);
      sale.stall.refund(party, sale);
    }
  }

  private void returnCup() {
    EventWorld.any(world.stalls, random)
        .returnDeposit(
            party, usesCard ? "card" : "address", usesCard ? card.digits() : phone.account);
  }

  private void changeCard() {
    if (usesCard) {
      Cashier cashier = anyCashier();
      cashier.serve(() -> changeCard(cashier));
    } else {
      getMoneyBack();
    }
  }

  private void changeCard(Cashier cashier) {
    switch (random.nextInt(5)) {
      case 0 -> {
        String next = pin.isEmpty() ? "1234" : "";
        pin = changeCard(cashier, "CARD_PIN", "newPin", next) ? next : pin;
        if (!pin.isEmpty()) {
          usePin(cashier);
        }
      }
      case 1 -> {
        if (changeCard(cashier, "CARD_BLOCK", "stubCode", card.stubCode())) {
          requireUnusable(card);
          while (!changeCard(cashier, "CARD_UNBLOCK", "stubCode", card.stubCode())) {
            world.site.backOff();
          }
        }
      }
      case 2 -> {
        CardCode next =
            isCrew() != world.strikes(Fault.MISTAKES, 4, random)
                ? world.leftovers.spareCard()
                : world.blankCard();
        cards.add(next);
        party.accounts.add(next.account());
        if (changeCard(cashier, "CARD_REPLACE", "newCard", next.digits())) {
          requireUnusable(card);
          card = next;
          pin = lookUpCard(cashier).required("hasPin").asBoolean() ? pin : "";
        }
      }
      case 3 -> usePhoneIf(changeCard(cashier, "CARD_MOVE", "address", phone.account));
      default -> usePhoneIf(askAsHolder("card-move", "address", phone.account).isDone());
    }
  }

  /** Pays with the PIN, or forgets it and has it removed while a till's request is delayed. */
  private void usePin(Cashier cashier) {
    Stall stall = EventWorld.any(world.stalls, random);
    if (SeededRandom.oneIn(3, random)) {
      Call delayed = stall.abandonAtPin(card);
      pin = changeCard(cashier, "CARD_PIN", "newPin", "") ? "" : pin;
      world.site.requireRefused(delayed);
    } else {
      buy(stall);
    }
  }

  /** Uses the desk's page, or the operations of {@code meshpay site card}. */
  private boolean changeCard(Cashier cashier, String kind, String field, Object value) {
    if (!kind.equals("CARD_REPLACE") && SeededRandom.oneIn(3, random)) {
      boolean isRecipient = getsAid && random.nextBoolean();
      Call search =
          Call.of(
              "operator",
              "operator",
              "/desk/card",
              isRecipient ? "recipient" : "serial",
              isRecipient ? party.name : card.serial());
      String path = "/desk/" + kind.toLowerCase(Locale.ROOT).replace('_', '-');
      return world.site.query(search).isDone()
          && world
              .site
              .change(
                  Call.of(
                      "operator",
                      "operator",
                      path,
                      "key",
                      world.site.key(),
                      "serial",
                      card.serial(),
                      field.equals("newPin") ? "pin" : field,
                      value))
              .isDone();
    }

    return world
        .site
        .change(
            withProof(
                cashier.call("change-card", "key", world.site.key(), "kind", kind, field, value)))
        .isDone();
  }

  private void usePhoneIf(boolean hasMoved) {
    usesCard = !hasMoved;
    hasUsedPhone |= hasMoved;
  }

  private void requireUnusable(CardCode lost) {
    Stall stall = EventWorld.any(world.stalls, random);
    if (stall.charge(stall.open(1_00), 1_00, lost, pin) != null) {
      throw Invariant.REPLY_STAYS_TRUE.violation("the blocked or replaced " + lost + " pays");
    }
  }

  /** See {@link WithdrawalPage#visit}. */
  void followWithdrawals(boolean isAllBooked) {
    new WithdrawalPage(world, party.name, wallet, card, pin, random).visit(isAllBooked);
  }

  /** Withdraws everything from the card and the phone. */
  void leave() {
    followWithdrawals(/* isAllBooked= */ false);
    if (SeededRandom.oneIn(4, random)) {
      returnCup();
    }
    if (hasUsedCard && SeededRandom.oneIn(4, random)) {
      var _ = askAsHolder("card-payout", "recipient", party.iban + ", " + party.name);
    } else if (hasUsedCard && SeededRandom.oneIn(6, random)) {
      SiteClient.Reply reply = askAsHolder("card-donate");
      if (reply.isDone()) {
        countDonation(units(reply.body(), "units"));
      }
    }
    if (hasUsedCard && world.strikes(Fault.MISTAKES, 4, random)) {
      Stall stall = EventWorld.any(world.stalls, random);
      stall.failToCharge(stall.open(1_00), 1_00, card);
      world.site.requireRefused(
          anyCashier()
              .call("top-up", "key", world.site.key(), "address", phone.account, "units", 10_00L));
    }

    if (hasUsedCard) {
      cashOut(/* isCard= */ true, /* isAll= */ true);
    }
    if (hasUsedPhone) {
      cashOut(/* isCard= */ false, /* isAll= */ true);
    }
  }

  /** Asks for all money that a restored mesh shows, whichever card has it. No cashier may pay. */
  void askInGap() {
    Cashier cashier = anyCashier();
    for (CardCode each : cards) {
      card = each;
      if (Phone.signedUnits(world.phones.calls(FlowSettings.DEFAULT), card.account()) > 0) {
        pin = lookUpCard(cashier).required("hasPin").asBoolean() ? "1234" : "";
        var _ = changeCard(cashier, "CARD_UNBLOCK", "stubCode", card.stubCode());
        cashOutCard(cashier, /* isAll= */ true);
      }
    }
    cashOut(/* isCard= */ false, /* isAll= */ true);
  }

  private void countDonation(long units) {
    party.leaveToOrganiser(units, Posting.DONATIONS, "fees/donations");
  }

  /** Sends a request from the card's own page. */
  private SiteClient.Reply askAsHolder(String operation, @Nullable Object... fields) {
    Call call = Call.of(party.name, "", "/till/" + operation, fields);
    call.body()
        .put("attempt", world.site.key())
        .put("key", world.site.key())
        .put("card", card.digits())
        .put("stubCode", card.stubCode())
        .put("pin", pin.isEmpty() ? null : pin);
    return world.site.change(call);
  }

  private void cashOut(boolean isCard, boolean isAll) {
    if (isCard) {
      Cashier cashier = anyCashier();
      cashier.serve(() -> cashOutCard(cashier, isAll));
      if (isCrew()) {
        world.leftovers.takeBack(party, crewNumber);
      }
      return;
    }
    long units = phone.balanceUnits() / (isAll ? 1 : 2);
    if (units > 0 && !world.isGapOpen && SeededRandom.oneIn(8, random)) {
      var _ = phone.withdraw(KeptWithdrawal.DONATION.recipient(), units);
      countDonation(units);
    } else if (units > 0 && SeededRandom.oneIn(3, random)) {
      var _ = phone.withdraw(party.name + " " + party.iban, units);
    } else if (units > 0) {
      String secret = world.site.key();
      String recipient = CASH + sha256(HexFormat.of().parseHex(secret), 16);
      world.pickups.put(recipient, secret);
      long number = phone.withdraw(recipient, units);
      world.threads.sleep(random.nextLong(50_000));
      collect(cashier ->
          cashier.call(
              "cash-out",
              "key",
              world.site.key(),
              "address",
              phone.account,
              "units",
              units,
              "sequenceNumber",
              number,
              "secret",
              secret));
    }
  }

  /** An interrupted cash-out is paid first. */
  private void cashOutCard(Cashier reader, boolean isAll) {
    JsonNode facts = lookUpCard(reader);
    for (JsonNode each : facts.required("withdrawals")) {
      cashOutCard(units(each, "sequenceNumber"), units(each, "units"));
    }
    long units = units(facts, "balanceUnits") / (isAll ? 1 : 2);
    if (units > 0) {
      cashOutCard(units(facts, "sequenceNumber"), units);
    }
  }

  private void cashOutCard(long number, long units) {
    collect(cashier ->
        withProof(
            cashier.call(
                "cash-out",
                "key",
                world.site.key(),
                "address",
                card.account(),
                "units",
                units,
                "sequenceNumber",
                number,
                "secret",
                "")));
  }

  /** Asks for cash, sometimes at two desks at once. */
  private void collect(Function<Cashier, Call> request) {
    Runnable visit =
        () -> {
          Cashier cashier = anyCashier();
          cashier.serve(() -> cashier.payOut(party, request.apply(cashier)));
        };
    if (SeededRandom.oneIn(5, random)) {
      world.threads.runAll(List.of(visit, visit));
    } else {
      visit.run();
    }
  }
}
