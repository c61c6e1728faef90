package io.meshpay.simulator.event;

import static io.meshpay.simulator.event.SiteClient.units;

import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankOrders.Due;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.event.Claim.Fate;
import io.meshpay.simulator.event.Claim.Transfer;
import io.meshpay.simulator.event.SiteClient.Call;
import io.meshpay.simulator.event.SiteClient.Reply;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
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
  static final String NAME = "treasurer";

  private final EventWorld world;
  private final SplittableRandom random;
  private final ModelBank bank;
  private final Bookkeeping bookkeeping;

  Treasurer(EventWorld world) {
    this.world = world;
    random = world.random(NAME);
    bank = world.bank;
    bookkeeping = new Bookkeeping(world);
  }

  /** Does something while the visitors are at the event. */
  void work() {
    switch (random.nextInt(7)) {
      case 0, 1 -> settle(EventWorld.any(world.stalls, random).id);
      case 2 -> orderTransfers();
      case 3 -> importStatements();
      case 4 -> changeIban(EventWorld.any(world.stalls, random));
      case 5 -> payAnyByHand();
      default -> EventWorld.any(world.cashiers, random).takeBreak();
    }
    if (SeededRandom.oneIn(4, random)) {
      moveToBank();
    }
    bank.doOtherBusiness();
    if (world.strikes(Fault.LEDGER_RESTORE, 4, random)) {
      holdPayouts();
    }
  }

  /** Settles all stalls, and pays whatever is due. */
  void payEverybody() {
    settle(null);
    if (SeededRandom.oneIn(12, random)) {
      changeIban(EventWorld.any(world.stalls, random));
    }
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

  /** Pays what has failed or become due since. */
  void followUp() {
    if (world.strikes(Fault.LEDGER_RESTORE, 4, random)) {
      holdPayouts();
    }
    if (SeededRandom.oneIn(4, random)) {
      due().stream()
          .filter(each -> !each.isCash() && each.payee() == null)
          .map(Due::withdrawal)
          .forEach(this::payReturned);
    }
    orderTransfers();
    importStatements();
  }

  private Reply change(String operation, @Nullable Object... fields) {
    return world.site.changeInConsole(NAME, operation, fields);
  }

  /** A bank deposit is recorded now, or booked when its statement comes. */
  private void moveToBank() {
    Channel source = random.nextBoolean() ? Channel.SAFE : Channel.TERMINAL;
    // A round amount may equal a top-up or a payout.
    long size =
        random.nextBoolean() ? 10_00L * (2 + random.nextInt(4)) : 1 + random.nextLong(100_00);
    long units = size * (SeededRandom.oneIn(4, random) ? -1 : 1);
    if (world.strikes(Fault.MISTAKES, 4, random)) {
      recordDeposit(source, 10 * units);
      recordDeposit(source, -10 * units);
    }
    if (!SeededRandom.oneIn(3, random)) {
      recordDeposit(source, units);
    }
    bank.deposit(source, units);
  }

  private void recordDeposit(Channel source, long units) {
    String name = source.name().toLowerCase(Locale.ROOT);
    var _ =
        change("move-to-bank", "source", name, "units", Math.abs(units), "reversed", units < 0)
            .required();
  }

  /** Tries to pay by bank before the new IBAN is confirmed. */
  private void changeIban(Stall stall) {
    stall.changeIban(
        NAME,
        () -> {
          if (random.nextBoolean()) {
            orderTransfers();
          } else {
            due().stream()
                .map(Due::withdrawal)
                .filter(each -> payerOf(each).isSuspended)
                .forEach(this::reserveTransfer);
          }
        });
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
      } else if (result.path("problemCode").asString("").equals("TILLS_AWAITED")) {
        if (!stall.isPutAway()) {
          throw Invariant.PAID_IN_FULL.violation(stall.id + " waits for a till that has reported");
        }
        stall.reportAll();
        settle(stall.id);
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

  /** Collects the deposits that a stall's account cannot cover because it took them in cash. */
  void collectDeposits() {
    for (Stall each : world.stalls) {
      long units = Math.min(-each.party.owedUnits(), each.cashDepositUnits);
      if (units > 0) {
        each.cashDepositUnits -= units;
        each.grossUnits += units;
        world.gateway.credit(each.party, each.account, units, Channel.OTHER);
      }
    }
  }

  private void payCash(Stall stall, JsonNode period) {
    Reply reply =
        change("pay-cash", "stall", stall.id, "period", period.required("period").asInt());
    if (reply.isDone()) {
      handOut(stall.party, units(reply.body(), "payoutUnits"), false);
    }
  }

  private void handOut(BookedWithdrawal booked) {
    claimOf(booked).payInCash();
    handOut(
        payerOf(booked),
        booked.withdrawal().amount(),
        booked.withdrawal().recipient().startsWith(Visitor.CORRECTION));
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
    return world.ownerOf(Address.parse(booked.withdrawal().account()));
  }

  private Claim claimOf(BookedWithdrawal booked) {
    return world.claim(booked.withdrawal().account(), booked.withdrawal().number());
  }

  /** Runs {@code --pay} or {@code --paid} for a withdrawal of a list that may be out of date. */
  private void payAnyByHand() {
    List<Due> due = due();
    if (due.isEmpty()) {
      return;
    }
    Due chosen = EventWorld.any(due, random);
    world.threads.sleep(random.nextLong(100_000));
    BookedWithdrawal booked = chosen.withdrawal();
    if (chosen.isCash() || SeededRandom.oneIn(3, random)) {
      payFromSafe(booked);
    } else if (chosen.isOrderable() && random.nextBoolean()) {
      transferByHand(booked, () -> recordPaid(booked, Channel.BANK));
    } else {
      reserveTransfer(booked);
    }
  }

  private void reserveTransfer(BookedWithdrawal booked) {
    if (reserve(booked, Channel.BANK)) {
      transferByHand(booked);
    }
  }

  private boolean reserve(BookedWithdrawal booked, Channel channel) {
    Payer payer = new Payer(channel, NAME, "");
    return world.gateway.command(
        ledger -> new ManualPayouts(ledger, world::wallMillis).reserve(booked.id(), payer));
  }

  /** Pays a visitor who has written to the organiser instead of entering another account. */
  private void payReturned(BookedWithdrawal booked) {
    Call call = holdRequest("pay-withdrawal", booked);
    call.body().put("method", "bank");
    if (world.site.change(call).isDone()) {
      transferByHand(booked);
    }
  }

  private void transferByHand(BookedWithdrawal booked) {
    transferByHand(booked, () -> {});
  }

  /** Looks up the console's name for the transfer once it is recorded. */
  private void transferByHand(BookedWithdrawal booked, Runnable recording) {
    Transfer made = bank.payByHand(payerOf(booked), claimOf(booked), booked.withdrawal().amount());
    recording.run();
    made.id =
        world
            .site
            .query(Call.console(NAME, "transfers"))
            .required()
            .required("transfers")
            .valueStream()
            .filter(each -> units(each, "withdrawal") == booked.id())
            .filter(each -> each.required("state").asString().equalsIgnoreCase("done"))
            .map(each -> each.required("transfer").asString())
            .findAny()
            .orElseThrow(() ->
                Invariant.REPLY_STAYS_TRUE.violation(
                    "the transfer for withdrawal " + booked.id() + " is not listed"));
  }

  private void payFromSafe(BookedWithdrawal booked) {
    String secret = world.pickups.get(booked.withdrawal().recipient());
    if (secret != null) {
      world.site.requireRefused(payRequest(booked, world.site.key()));
    }
    boolean isGranted =
        (secret != null && random.nextBoolean())
            ? world.site.change(payRequest(booked, secret)).isDone()
            : reserve(booked, Channel.SAFE);
    world.log(
        NAME, "%s pay withdrawal %d from the safe", isGranted ? "may" : "may not", booked.id());
    if (isGranted) {
      handOut(booked);
    }
  }

  private Call payRequest(BookedWithdrawal booked, String secret) {
    Call call = holdRequest("pay-withdrawal", booked);
    call.body().put("method", "cash").put("proof", secret);
    return call;
  }

  private void recordPaid(BookedWithdrawal booked, Channel channel) {
    Payer payer = new Payer(channel, NAME, "by hand " + world.site.key());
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
        handOut(booked);
        recordHeld(each);
      } else {
        transferByHand(booked, () -> recordHeld(each));
      }
    }
  }

  /** After a restore, a paid withdrawal goes on hold too if its transfer fails. */
  void releaseHolds() {
    for (Due each : due()) {
      if (each.withdrawal().state() == BookedWithdrawal.State.HELD) {
        endHold("hold-release", each.withdrawal());
      }
    }
  }

  /** Tries a bank file and both ways to pay by hand. */
  void requireNothingPayable() {
    if (change("bank-file").required().has("file")
        || due().stream()
            .map(Due::withdrawal)
            .anyMatch(each -> reserve(each, Channel.SAFE) || reserve(each, Channel.BANK))) {
      throw Invariant.NO_OVERPAYMENT.violation("a withdrawal is paid in the gap without a release");
    }
  }

  /** Pays an account's held withdrawals from a sequence number on, and returns their sum. */
  long releaseAndPay(PublicKey account, long firstNumber) {
    long units = 0;
    for (Due each : due()) {
      BookedWithdrawal booked = each.withdrawal();
      if (booked.withdrawal().account().equals(Address.format(account))
          && booked.withdrawal().number() >= firstNumber) {
        endHold("hold-release", booked);
        units += reserve(booked, Channel.SAFE) ? booked.withdrawal().amount() : 0;
      }
    }
    return units;
  }

  private void recordHeld(Due held) {
    payFromSafe(held.withdrawal());
    if (held.isCash() && held.payee() == null) {
      recordPaid(held.withdrawal(), Channel.SAFE);
    } else {
      endHold("hold-paid", held.withdrawal());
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
  private void orderTransfers() {
    if (random.nextBoolean()) {
      send(change("bank-file").required());
      return;
    }
    Debtor debtor = new Debtor("Organiser", world.gateway.plan.organiserIban(), null);
    String key = world.site.key();
    world
        .gateway
        .command(ledger -> Optional.ofNullable(writer(ledger).create(key, NAME, debtor)))
        .ifPresent(written ->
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
    List<Transfer> transfers = bank.execute(file);
    List<String> rejected =
        transfers.stream().filter(each -> each.fate == Fate.REJECTED).map(each -> each.id).toList();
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
        EventWorld.any(world.stalls, random).changeIban(NAME, () -> {});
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
    if (SeededRandom.oneIn(3, random)
        || transfers.stream().anyMatch(each -> each.fate == Fate.REJECTED_LATE)) {
      var _ = world.site.change(Call.console(NAME, "bank-paid", "order", order)).required();
    }
  }

  /** Books what the bank has reported, and asks the stalls whose accounts are closed for others. */
  void importStatements() {
    bookkeeping.catchUp();
    for (Stall each : world.stalls) {
      if (bank.isClosed(each.party.iban) && !world.strikes(Fault.MISTAKES, 2, random)) {
        each.changeIban(NAME, () -> {});
      }
    }
  }
}
