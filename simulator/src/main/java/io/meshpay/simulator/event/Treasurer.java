package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Settles the stalls and pays withdrawals, in the console and with the code of {@code gateway
 * withdrawals} and {@code gateway credit}. There is one, who does one thing at a time.
 */
final class Treasurer {
  private static final String NAME = "treasurer";

  private final EventWorld world;
  private final SplittableRandom random;
  private final ModelBank bank;

  Treasurer(EventWorld world) {
    this.world = world;
    random = world.random(NAME);
    bank = world.bank;
  }

  /** Does something while the visitors are at the event. */
  void work() {
    switch (random.nextInt(7)) {
      case 0, 1 -> settle(EventWorld.any(world.stalls, random).id);
      case 2 -> orderTransfers();
      case 3 -> importStatements();
      case 4 -> EventWorld.any(world.stalls, random).changeIban(NAME);
      case 5 -> payAnyByHand();
      default -> EventWorld.any(world.cashiers, random).takeBreak();
    }
    if (SeededRandom.oneIn(4, random)) {
      moveToBank();
    }
    if (world.strikes(Fault.LEDGER_RESTORE, 4, random)) {
      holdPayouts();
    }
  }

  /** Settles all stalls, and pays whatever is due. */
  void payEverybody() {
    settle(null);
    if (world.strikes(Fault.LEDGER_RESTORE, 2, random)) {
      holdPayouts();
    }
    if (SeededRandom.oneIn(6, random)) {
      payAnyByHand();
    }
    if (SeededRandom.oneIn(4, random)) {
      var _ = world.site.query(Call.console(NAME, "payouts")).required();
    }
    for (Due each : due()) {
      BookedWithdrawal booked = each.withdrawal();
      if (booked.state() == BookedWithdrawal.State.HELD) {
        endHold("hold-release", booked);
      } else if (each.isCash()) {
        payFromSafe(booked);
      }
    }
    orderTransfers();
    importStatements();
  }

  private Reply change(String operation, @Nullable Object... fields) {
    Call call = Call.console(NAME, operation, fields);
    call.body().put("key", world.site.key());
    return world.site.change(call);
  }

  private void moveToBank() {
    Channel source = random.nextBoolean() ? Channel.SAFE : Channel.TERMINAL;
    boolean isReversed = SeededRandom.oneIn(4, random);
    long units = 1 + random.nextLong(100_00);
    var _ =
        change(
                "move-to-bank",
                "source",
                source.name().toLowerCase(Locale.ROOT),
                "units",
                units,
                "reversed",
                isReversed)
            .required();
    world.count.add(source.account(), isReversed ? units : -units);
    world.count.add(Channel.BANK.account(), isReversed ? -units : units);
  }

  private void settle(@Nullable String stallId) {
    for (JsonNode result : change("settle", "stall", stallId).required().required("stalls")) {
      Stall stall =
          world.stalls.stream()
              .filter(each -> each.id.equals(result.required("stall").asString()))
              .findAny()
              .orElseThrow();
      JsonNode period = result.path("settled");
      if (result.path("problemCode").asString("").equals("REFUND_DUE")) {
        payIn(stall);
      } else if (period.isObject()
          && (stall.party.iban.isEmpty() || SeededRandom.oneIn(8, random))) {
        Runnable pay = () -> payCash(stall, period);
        world.threads.runAll(SeededRandom.oneIn(4, random) ? List.of(pay, pay) : List.of(pay));
      }
    }
  }

  /** The till has paid out money that was due for a refund, so the stall pays the difference in. */
  private void payIn(Stall stall) {
    if (world.mesh.orders().stream().noneMatch(each -> each.payer().equals(stall.account))) {
      throw Invariant.PAID_IN_FULL.violation(stall.id + " is asked for money, but has spent none");
    }
    long units = stall.surplusUnits;
    if (units > 0) {
      stall.grossUnits += units;
      world.gateway.credit(stall.party, stall.account, units, Channel.OTHER);
    }
  }

  private void payCash(Stall stall, JsonNode period) {
    Reply reply =
        change("pay-cash", "stall", stall.id, "period", period.required("period").asInt());
    if (reply.isDone()) {
      handOut(stall.party, units(reply.body(), "payoutUnits"), false);
    }
  }

  private void handOut(Party party, long units, boolean isCorrection) {
    world.count.add(Channel.SAFE.account(), -units);
    party.receiveCash(units, isCorrection);
  }

  private BankOrders writer(PrimaryLedger ledger) {
    return new BankOrders(
        ledger, world.mesh.committee()::tokenBySymbol, world::wallMillis, ZoneOffset.UTC);
  }

  private List<Due> due() {
    return world.gateway.command(ledger -> writer(ledger).due());
  }

  private Party payerOf(BookedWithdrawal booked) {
    PublicKey account = Address.parse(booked.withdrawal().account());
    return world.parties().stream()
        .filter(each -> each.accounts.contains(account))
        .findAny()
        .orElseThrow();
  }

  /** Runs {@code --pay} or {@code --paid} for a withdrawal of a list that may be out of date. */
  private void payAnyByHand() {
    List<Due> due = due();
    if (due.isEmpty()) {
      return;
    }
    Due chosen = EventWorld.any(due, random);
    world.threads.sleep(random.nextLong(100_000));
    if (chosen.isOrderable() && !chosen.isCash() && random.nextBoolean()) {
      payerOf(chosen.withdrawal()).receiveTransfer(chosen.withdrawal().withdrawal().amount());
      recordPaid(chosen.withdrawal(), Channel.BANK);
    } else {
      payFromSafe(chosen.withdrawal());
    }
  }

  private void payFromSafe(BookedWithdrawal booked) {
    String secret = world.pickups.get(booked.withdrawal().recipient());
    if (secret != null) {
      world.site.requireRefused(payRequest(booked, world.site.key()));
    }
    boolean isGranted =
        (secret != null && random.nextBoolean())
            ? world.site.change(payRequest(booked, secret)).isDone()
            : world.gateway.command(
                ledger ->
                    new ManualPayouts(ledger, world::wallMillis)
                        .reserve(booked.id(), new Payer(Channel.SAFE, NAME, "")));
    world.log(
        NAME, "%s pay withdrawal %d from the safe", isGranted ? "may" : "may not", booked.id());
    if (isGranted) {
      handOut(
          payerOf(booked),
          booked.withdrawal().amount(),
          booked.withdrawal().recipient().startsWith(Visitor.CORRECTION));
    }
  }

  private Call payRequest(BookedWithdrawal booked, String secret) {
    Call call = holdRequest("pay-withdrawal", booked);
    call.body().put("method", "cash").put("proof", secret);
    return call;
  }

  private void recordPaid(BookedWithdrawal booked, Channel channel) {
    Payer payer = new Payer(channel, NAME, "by hand " + booked.id());
    ManualPayouts.Recording result =
        world.gateway.command(
            ledger -> new ManualPayouts(ledger, world::wallMillis).record(booked.id(), payer));
    world.log(NAME, "has paid withdrawal %d by hand: %s", booked.id(), result);
    if (result != ManualPayouts.Recording.RECORDED) {
      throw Invariant.BOOKS_BALANCE.violation(
          "the payment of withdrawal " + booked.id() + " is " + result);
    }
  }

  /**
   * Puts the unpaid withdrawals on hold, as a restore does. Some have been paid without the
   * ledger's knowledge, and a colleague who does not know that tries to pay them.
   */
  private void holdPayouts() {
    int held = world.gateway.command(ledger -> ledger.withdrawals().holdUnpaid());
    world.log(NAME, "finds %d withdrawals on hold", held);
    for (Due each : due()) {
      BookedWithdrawal booked = each.withdrawal();
      if (booked.state() != BookedWithdrawal.State.HELD) {
        continue;
      }
      if (!booked.reference().isEmpty() || random.nextBoolean()) {
        endHold("hold-release", booked);
        world.site.requireRefused(holdRequest("hold-paid", booked));
        continue;
      }
      if (each.isCash()) {
        handOut(
            payerOf(booked),
            booked.withdrawal().amount(),
            booked.withdrawal().recipient().startsWith(Visitor.CORRECTION));
      } else {
        payerOf(booked).receiveTransfer(booked.withdrawal().amount());
      }
      payFromSafe(booked);
      if (each.isCash() && each.payee() == null) {
        recordPaid(booked, Channel.SAFE);
      } else {
        endHold("hold-paid", booked);
      }
    }
  }

  private void endHold(String operation, BookedWithdrawal booked) {
    var _ = world.site.change(holdRequest(operation, booked)).required();
  }

  private Call holdRequest(String operation, BookedWithdrawal booked) {
    return Call.console(
        NAME,
        operation,
        "key",
        world.site.key(),
        "account",
        booked.withdrawal().account(),
        "number",
        Math.toIntExact(booked.withdrawal().number()));
  }

  /** Writes a bank file in the console or with {@code --pain001}, and sends it. */
  void orderTransfers() {
    if (random.nextBoolean()) {
      send(change("bank-file").required());
      return;
    }
    Debtor debtor = new Debtor("Organiser", world.gateway.plan.organiserIban(), null);
    String key = world.site.key();
    world
        .gateway
        .command(ledger -> Optional.ofNullable(writer(ledger).create(key, NAME, debtor)))
        .ifPresent(
            written ->
                send(
                    written.order().id(),
                    new String(written.transfer().write(), StandardCharsets.UTF_8)));
  }

  private void send(JsonNode written) {
    if (written.has("file")) {
      send(
          written.requiredAt("/order/order").asString(),
          written.requiredAt("/file/text").asString());
    }
  }

  /** Replaces what the bank rejects, and may mark the rest as paid without a statement. */
  private void send(String order, String file) {
    world.log(NAME, "sends a bank file");
    List<String> rejected = bank.execute(file);
    if (!rejected.isEmpty()) {
      JsonNode open =
          world
              .site
              .query(Call.console(NAME, "bank-transfers", "order", order))
              .required()
              .required("transfers");
      List<String> chosen =
          open.valueStream()
              .filter(each -> rejected.contains(each.required("endToEndId").asString()))
              .map(each -> each.required("withdrawal").asString())
              .toList();
      if (random.nextBoolean()) {
        EventWorld.any(world.stalls, random).changeIban(NAME);
      }
      send(
          change(
                  "bank-file",
                  "again",
                  order,
                  "withdrawals",
                  chosen.size() == open.size() ? null : chosen)
              .required());
    }
    if (SeededRandom.oneIn(3, random)) {
      var _ = world.site.change(Call.console(NAME, "bank-paid", "order", order)).required();
    }
  }

  /** Imports the new statements, unless they are late. Old ones may come again, in any order. */
  void importStatements() {
    List<byte[]> files = new ArrayList<>();
    for (byte[] each : bank.statements) {
      boolean isNew = bank.unread.contains(each);
      if (isNew != world.strikes(Fault.LATE_STATEMENTS, 3, random)) {
        files.add(
            world.strikes(Fault.LATE_STATEMENTS, 1, random)
                ? random.nextInt(files.size() + 1)
                : files.size(),
            each);
      }
    }
    if (random.nextBoolean()) {
      files.forEach(each -> importFiles(List.of(each)));
    } else if (!files.isEmpty()) {
      importFiles(files);
    }
  }

  private void importFiles(List<byte[]> files) {
    world.log(
        NAME,
        "imports the statements %s",
        files.stream().map(each -> bank.statements.indexOf(each) + 1).toList());
    if (files.size() == 1 && random.nextBoolean()) {
      String file = Base64.getEncoder().encodeToString(files.getFirst());
      var _ = world.site.query(Call.console(NAME, "import-statement", "file", file)).required();
      bank.unread.removeAll(files);
      return;
    }
    BankStatement statement = BankStatement.read(files, null, world.mesh.committee());
    boolean isDryRunFirst = SeededRandom.oneIn(8, random);
    world.gateway.bookCredits(
        ledger -> {
          if (isDryRunFirst) {
            var _ = statement.reconcile(ledger, true);
          }
          return statement.reconcile(ledger, false).keyedCredits();
        },
        Channel.BANK);
    bank.unread.removeAll(files);
  }
}
