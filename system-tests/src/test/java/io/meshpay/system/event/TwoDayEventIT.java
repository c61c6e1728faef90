package io.meshpay.system.event;

import static io.meshpay.system.event.EventReports.DEPOSITED_CENTS;
import static io.meshpay.system.event.EventReports.MISSING_CENTS;
import static io.meshpay.system.event.EventReports.UNCHARGED_CENTS;
import static io.meshpay.system.event.EventReports.cents;
import static io.meshpay.system.event.EventReports.figures;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.system.event.EventPeople.Sale;
import io.meshpay.system.event.EventPeople.TillLogin;
import io.meshpay.system.event.EventPeople.Visitor;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A festival of two days, on which much goes wrong, closes to the cent. With {@code
 * -Dmeshpay.long=true} it has 10 stalls and 500 visitors, the gateway is killed more often, and
 * every authority is a process.
 */
final class TwoDayEventIT {
  private static final int STALLS = LongRun.pick(4, 10);
  private static final int VISITORS = LongRun.pick(16, 500);
  private static final int KILLS_WHILE_SETTLING = LongRun.pick(1, 3);

  private static final List<String> CASHIERS = List.of("cashier-1", "cashier-2");
  private static final List<Integer> FEES_BASIS_POINTS = List.of(250, 500, 0, 1_275, 333);
  private static final List<Duration> CLOCK_ERRORS =
      Stream.of(0, 0, 0, 0, -5, 26, -24 * 400, 24 * 3_650).map(Duration::ofHours).toList();
  private static final long FLOAT_CENTS = 20_000;
  private static final long CREW_CENTS = 1_500;
  private static final long MEAL_CENTS = 850;
  private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
  private static final String FRIDAY = "2026-07-17";
  private static final String SATURDAY = "2026-07-18";
  private static final String SUNDAY = "2026-07-19";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final Random random = Seed.random();
  private final ExpectedBooks books = new ExpectedBooks();
  private final EventBank bank = new EventBank();
  private final List<Visitor> visitors = new ArrayList<>();
  private final Map<String, TillLogin> tills = new TreeMap<>();

  /** Every third stall is paid in cash, beginning with the first. */
  private final List<StallBook> stalls =
      IntStream.range(0, STALLS)
          .mapToObj(i ->
              new StallBook(
                  "stall-" + i,
                  FEES_BASIS_POINTS.get(i % FEES_BASIS_POINTS.size()),
                  i % 3 == 0 ? "" : EventBank.iban(100 + i)))
          .toList();

  private final StallBook cupReturn = new StallBook("cups", 500, "");

  @AutoClose private TestSite site;
  private CustodialKeys keys;
  private EventPeople people;
  private EventReports reports;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void closesToTheCent() throws Exception {
    // Friday afternoon: the gates open, and the first backup is taken.
    people.day = FRIDAY;
    openDrawers(CASHIERS);
    visitorsArrive(VISITORS / 2);
    visitorsBuy();
    Path backup = directory.resolve("friday.books");
    site.gateway().json(0, "gateway backup", "--to", backup);

    // Friday night: a till is stolen, and an authority loses its power. The bars stay open.
    aTillIsStolen(stalls.get(1));
    site.authority(2).kill();
    if (!LongRun.IS_ON) {
      site.authority(2).embed(); // It is not killed again.
    }
    turnClockTo(SATURDAY + "T01:30");
    visitorsBuy();
    cupsGoRound();
    theCrewEats();
    takeBackFromCrew(2, 2, CREW_CENTS);
    assertSalesByDay();
    visitorsLeave(VISITORS / 8);
    visitorsDonate();
    countDrawers(MISSING_CENTS, UNCHARGED_CENTS);
    moveToBank("safe", DEPOSITED_CENTS);

    // Two stalls leave with their money, one in cash and one by bank.
    settleOne(stalls.get(0));
    settleOne(stalls.get(1));
    payCash(stalls.get(0));
    JsonNode fridayOrder = people.console("bank-file", Map.of("key", people.newKey()));
    bank.execute(fridayOrder.at("/file/text").asString());

    // Saturday: the ledger is lost. Its backup lacks the theft, the night and all payouts.
    site.gateway().kill();
    site.web().kill();
    restoreLedger(backup);
    turnClockTo(SATURDAY + "T12:00");
    people.day = SATURDAY;
    assertStolenTillIsRefused(stalls.get(1));
    openDrawers(CASHIERS.subList(0, 1));
    visitorsArrive(VISITORS / 2);
    visitorsBuy();
    turnClockTo(SUNDAY + "T00:45");
    visitorsBuy();
    cupsGoRound();
    theCrewEats();
    assertSalesByDay();

    // Closing: most visitors take their money back, and settling is interrupted.
    visitorsLeave(VISITORS / 2);
    visitorsDonate();
    countDrawers(0, 0);
    recordFloat(CASHIERS.getLast(), Map.of("shift", "2"));
    people.console("end-sales", Map.of());
    assertEquals("", returnCups(cupReturn, 1));
    people.console("end-returns", Map.of());
    assertEquals("RETURNS_ENDED", returnCups(cupReturn, 1));
    assertSalesByDay();
    takeBackFromCrew(1, 2, 3 * CREW_CENTS - 2 * MEAL_CENTS);
    JsonNode early =
        people.console("settle", Map.of("key", people.newKey(), "stall", stalls.get(2).id));
    assertEquals("TILLS_AWAITED", early.at("/stalls/0/problemCode").asString());
    tills.values().forEach(people::confirmReports);
    people.confirmReports(printedTill(cupReturn));
    settleAllThroughKills();
    settleAndUploadBankFile();

    // A phone that was offline delivers a last payment, which makes another period.
    people.buy(visitors.getFirst(), stalls.get(2), 199);
    books.settle(stalls.get(2));
    settleAndUploadBankFile();
    for (StallBook stall : stalls) {
      if (stall.iban.isEmpty()) {
        payCash(stall);
      }
    }

    // The bank returns a transfer, and the terminal's provider pays out. The treasurer uses only
    // the console.
    bank.receive(DEPOSITED_CENTS);
    bank.returnLastTransfer();
    assertEquals(1, uploadBankStatement().path("returned").size());
    bank.execute(
        people.console("bank-file", Map.of("key", people.newKey())).at("/file/text").asString());
    assertEquals(1, uploadBankStatement().path("paid").asInt());
    assertEquals(0, uploadBankStatement().path("paid").asInt());
    moveToBank("terminal", books.terminalIn - UNCHARGED_CENTS);
    theProviderKeepsACharge();

    // After the deadline, the treasurer books what is left. One visitor claims theirs even later.
    assertEquals("BEFORE_DEADLINE", bookUnclaimed());
    turnClockTo("2026-07-20T09:00");
    assertEquals("", bookUnclaimed());
    aLateClaimsTransferFails();
    assertEquals("", bookUnclaimed());

    assertEquals(books.owedByIban, bank.paidByIban);
    reports.assertStatements(stalls);
    assertEquals(List.of(0L, 1_000L, -1_000L, 0L, 0L), figures(reports.statement(cupReturn)));
    reports.assertFinalReport(visitors);
    reports.assertSafe(FRIDAY);
  }

  @BeforeEach
  void buildAndStartSite() throws Exception {
    StringBuilder toml =
        new StringBuilder(
            """
            version = 1
            [event]
            name = "Summer Festival"
            currency = "EUR"
            country = "DE"
            timeZone = "%s"
            businessDayStart = "06:00"
            balanceCap = 150
            feeOnTips = false
            [organiser]
            name = "Festival Association"
            iban = "%s"
            logins = ["organiser-1"]
            cardTerminal = true
            [refunds]
            deadline = 2026-07-19
            """
                .formatted(ZONE, EventBank.ORGANISER_IBAN));
    CASHIERS.forEach(each -> toml.append("[[cashier]]\nname = '" + each + "'\nlimit = 50000\n"));
    for (StallBook each : stalls) {
      toml.append(
          "[[stall]]\nname = '%s'\nfeePercent = %s\niban = '%s'\nrefundLimit = 500\nproducts = [{name = 'Beer', price = 4, deposit = 2}]\n"
              .formatted(
                  each.id,
                  BigDecimal.valueOf(each.feeBasisPoints, 2),
                  each.iban.isEmpty() ? "cash" : each.iban));
    }
    toml.append("[[stall]]\nname = 'cups'\nfeePercent = 5\niban = 'cash'\nreturnLimit = 100\n");
    site = TestSite.event(directory, toml.toString(), "north", "east", "south", "west");
    (LongRun.IS_ON ? site.servers() : List.of(site.authority(2), site.gateway(), site.web()))
        .forEach(Server::asProcess);
    stalls.forEach(each -> tills.put(each.id, printedTill(each)));
    site.setClock(localTime(FRIDAY + "T16:00"));
    site.start();
    keys = CustodialKeys.read(directory.resolve("keys/site.secret"));
    people = new EventPeople(site, books, random);
    reports = new EventReports(site, people, books, directory);
  }

  private static Instant localTime(String text) {
    return LocalDateTime.parse(text).atZone(ZONE).toInstant();
  }

  /** Lets the gateway see all sales so far, and returns when it has the new time. */
  private void turnClockTo(String text) throws Exception {
    assertSalesByDay();
    Instant time = localTime(text);
    site.setClock(time);
    Poll.until(() ->
        reports.statement(stalls.getFirst()).path("atMillis").asLong() >= time.toEpochMilli());
  }

  private TillLogin printedTill(StallBook stall) {
    String name = "till/" + stall.id + "/1";
    return new TillLogin(site.login(name, "code"), site.login(name, "pin"));
  }

  private <T> T anyOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Both cashiers get a float, but the organiser may forget to record one. */
  private void openDrawers(List<String> recorded) throws Exception {
    CASHIERS.forEach(each -> books.drawers.put(each, FLOAT_CENTS));
    for (String cashier : recorded) {
      recordFloat(cashier, Map.of());
    }
  }

  private void recordFloat(String cashier, Map<String, ?> more) throws Exception {
    Map<String, Object> request = new HashMap<>(more);
    request.putAll(
        Map.of(
            "key",
            people.newKey(),
            "cashier",
            cashier,
            "direction",
            "float",
            "units",
            "" + FLOAT_CENTS));
    assertEquals(0, people.console("move-cash", request).path("differenceUnits").asLong(0));
  }

  /** Counts both drawers. The first cashier lacks some cash, and has charged a card too little. */
  private void countDrawers(long missingCents, long unchargedCents) throws Exception {
    for (JsonNode drawer : people.console("drawers", Map.of()).path("drawers")) {
      String cashier = drawer.path("cashier").asString();
      long missing = cashier.equals(CASHIERS.getFirst()) ? missingCents : 0;
      long uncharged = cashier.equals(CASHIERS.getFirst()) ? unchargedCents : 0;
      long counted = Objects.requireNonNull(books.drawers.remove(cashier)) - missing;
      long charged = Objects.requireNonNull(books.terminals.remove(cashier)) - uncharged;
      JsonNode shift =
          people.console(
              "count-drawer",
              Map.of(
                  "key",
                  people.newKey(),
                  "cashier",
                  cashier,
                  "shift",
                  drawer.at("/open/shift").asString(),
                  "countedUnits",
                  "" + counted,
                  "terminalUnits",
                  "" + charged));
      long unrecorded = FLOAT_CENTS - cents(shift, "floatUnits");
      assertEquals(unrecorded - missing, cents(shift, "differenceUnits"), shift.toString());
      assertEquals(-uncharged, cents(shift.path("terminal"), "differenceUnits"));
    }
    assertEquals(Map.of(), books.drawers);
  }

  private void visitorsArrive(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Visitor visitor = new Visitor(CLOCK_ERRORS.get(i % CLOCK_ERRORS.size()));
      visitors.add(visitor);
      long cents = 500L * random.nextInt(20, 28);
      if (i % 5 == 2) {
        people.topUpOnTerminal(CASHIERS.get(i % 2), visitor, cents);
      } else {
        people.topUp(CASHIERS.get(i % 2), visitor, cents);
      }
    }
  }

  /** Everyone buys something, and every stall sells. Some get all or part of it refunded. */
  private void visitorsBuy() throws Exception {
    for (int i = 0; i < visitors.size(); i++) {
      StallBook stall = i < STALLS ? stalls.get(i) : anyOf(stalls);
      long price = random.nextInt(150, 1_200);
      Sale sale = people.buy(visitors.get(i), stall, price);
      if (i % 5 == 4) {
        long refund = random.nextBoolean() ? price : price / 3;
        TillLogin till = Objects.requireNonNull(tills.get(stall.id));
        assertEquals("", people.refund(till, sale, refund).code());
      }
    }
  }

  /**
   * Every bar sells beer, some of it partly for cash or by mistake, and cups come back anywhere.
   */
  private void cupsGoRound() throws Exception {
    for (int i = 0; i < 3 * STALLS; i++) {
      StallBook stall = stalls.get(i % STALLS);
      TillLogin till = Objects.requireNonNull(tills.get(stall.id));
      Sale sale =
          people.buyBeer(
              till, visitors.get(i % visitors.size()), stall, i == 1 ? 3 : 0, i % 5 == 2 ? 475 : 0);
      if (i == 0) {
        assertEquals("", people.refund(till, sale, 650).code());
        books.deposit(stall, -200);
        stall.tips -= 50;
      } else if (i == 3) {
        people.refundBeer(till, sale);
      }
    }
    assertEquals("", returnCups(stalls.get(0), 3));
    assertEquals("", returnCups(cupReturn, 2));
    assertEquals("REFUND_LIMIT", returnCups(cupReturn, 51));
  }

  private String returnCups(StallBook stall, int count) {
    return people
        .returnCups(tills.getOrDefault(stall.id, printedTill(stall)), anyOf(visitors), stall, count)
        .code();
  }

  /** They take their balance in cash or by bank. The others keep theirs. */
  private void visitorsLeave(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      Visitor visitor = visitors.remove(random.nextInt(visitors.size()));
      if (i % 2 == 0) {
        people.cashOut(CASHIERS.get(i / 2 % 2), visitor);
      } else {
        people.withdrawToBank(visitor, EventBank.iban(1_000 + random.nextInt(1_000_000)));
      }
    }
  }

  /** One gives what is left on a phone, and one what is left on a card. */
  private void visitorsDonate() throws Exception {
    people.donate(visitors.removeLast());
    CardCode card = CardCode.random(keys);
    people.topUp(CASHIERS.getFirst(), Address.format(card.account()), 130);
    assertEquals("", people.askAsHolder(card, "donate", Map.of()).code());
    books.donations += 130;
  }

  /** Two crew cards get the day's allowance. The first buys a meal, and tries to cash the rest. */
  private void theCrewEats() throws Exception {
    Map<String, ?> request =
        Map.of("key", people.newKey(), "first", 1, "last", 2, "units", "" + CREW_CENTS);
    people.console("fund-crew", request);
    people.console("fund-crew", request);
    books.crewFunded += 2 * CREW_CENTS;
    people.awaitBalance(CardCode.crew(keys, 2), CREW_CENTS);

    CardCode card = CardCode.crew(keys, 1);
    people.buy(card, stalls.get(2), MEAL_CENTS);
    for (String each : List.of("top-up", "cash-out")) {
      assertEquals("CARD_REFUSED", people.askAtDesk(CASHIERS.getFirst(), each, card).code());
    }
    Stream.of(
            people.askAsHolder(card, "move", Map.of("address", visitors.getFirst().address)),
            people.askAsHolder(card, "payout", Map.of("recipient", "Crew " + EventBank.iban(7))))
        .forEach(each -> assertEquals("CREW_CARD", each.code()));
  }

  private void takeBackFromCrew(int first, int last, long leftCents) throws Exception {
    Map<String, ?> request = Map.of("key", people.newKey(), "first", first, "last", last);
    assertEquals(leftCents, cents(people.console("empty-crew", request), "units"));
    books.crewTakenBack += leftCents;
  }

  private String bookUnclaimed() throws Exception {
    long cents = visitors.stream().mapToLong(each -> each.cents).sum();
    Map<String, ?> request = Map.of("key", people.newKey(), "units", "" + cents);
    return site.web()
        .api()
        .attempt("/console/book-unclaimed", people.organiserLogin(), request)
        .code();
  }

  /** The bank rejects it after the file was marked as executed, so the visitor gets cash. */
  private void aLateClaimsTransferFails() throws Exception {
    Visitor late = visitors.removeLast();
    long number = late.nextNumber;
    books.cashFromSafe += people.withdrawAll(late, "A visitor " + EventBank.iban(8));
    Poll.until(() -> people.console("payouts", Map.of()).at("/forBank/payments").asInt() == 1);
    JsonNode file = people.console("bank-file", Map.of("key", people.newKey()));
    Map<String, ?> order = Map.of("order", file.at("/order/order").asString());
    String transfer =
        people.console("bank-transfers", order).at("/transfers/0/endToEndId").asString();
    people.console("bank-paid", order);
    people.console(
        "mark-transfer", Map.of("key", people.newKey(), "transfer", transfer, "failed", true));
    people.console(
        "pay-withdrawal",
        Map.of(
            "key", people.newKey(), "account", late.address, "number", number, "method", "cash"));
  }

  /** The thief lacks the PIN. The organiser revokes the till, and the stall gets another. */
  private void aTillIsStolen(StallBook stall) throws Exception {
    TillLogin stolen = printedTill(stall);
    String guess = stolen.pin().equals("123456") ? "654321" : "123456";
    Sale sale = people.buy(visitors.getFirst(), stall, 900);
    assertEquals("WRONG_PIN", people.refund(new TillLogin(stolen.code(), guess), sale, 900).code());

    String terminal =
        site.web().api().call("/till/login", stolen.code(), Map.of()).at("/terminal/id").asString();
    people.console("revoke-terminal", Map.of("terminalId", terminal));
    assertStolenTillIsRefused(stall);
    JsonNode added =
        people.console("add-terminal", Map.of("key", people.newKey(), "stallId", stall.id));
    tills.put(
        stall.id, new TillLogin(added.path("login").asString(), added.path("pin").asString()));
  }

  private void assertStolenTillIsRefused(StallBook stall) throws Exception {
    Sale sale = people.buy(visitors.getFirst(), stall, 100);
    assertEquals("UNAUTHORIZED", people.refund(printedTill(stall), sale, 100).code());
  }

  /** Follows docs/operate/gateway-recovery.md. Nothing that was paid may become payable again. */
  private void restoreLedger(Path backup) throws Exception {
    for (String suffix : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(site.gateway().file("gateway.books" + suffix));
    }
    site.gateway().json(0, "gateway restore", "--from", backup);
    site.start();
    assertEquals("RESTORE_UNCONFIRMED", reports.siteCommand(1, "settle").path("code").asString());
    people.console("confirm-restore", Map.of());
    people.repeatBaskets(tills);
    people.confirmReports(printedTill(cupReturn));
    assertEquals("[]", people.console("replay-desk", Map.of()).path("problems").toString());

    assertFalse(people.console("bank-file", Map.of("key", people.newKey())).has("file"));
    assertEquals("paid", reports.statement(stalls.get(0)).at("/periods/0/status").asString());
    assertEquals("held", reports.statement(stalls.get(1)).at("/periods/0/status").asString());
    importBankStatement();
  }

  private void settleOne(StallBook stall) throws Exception {
    Map<String, ?> request = Map.of("key", people.newKey(), "stall", stall.id);
    JsonNode result =
        Poll.until(
            () -> people.console("settle", request), each -> each.path("complete").asBoolean());
    books.settle(stall);
    assertEquals(stall.periods.getLast(), figures(result.at("/stalls/0/settled")));
    awaitReceipts();
  }

  /** A withdrawal is payable only when a quorum has acknowledged its receipt. */
  private void awaitReceipts() throws Exception {
    Poll.until(() ->
        !people.console("payouts", Map.of()).findValuesAsString("status").contains("pending"));
  }

  /** Two runs start at once, and the gateway is killed as soon as they begin another stall. */
  private void settleAllThroughKills() throws Exception {
    JsonNode preview = reports.siteCommand(0, "settle", "--dry-run").path("stalls");
    for (int i = 0; i < STALLS; i++) {
      books.settle(stalls.get(i));
      assertEquals(stalls.get(i).periods.getLast(), figures(preview.path(i).path("settled")));
    }
    for (int kill = 0; kill < KILLS_WHILE_SETTLING; kill++) {
      long begun = settlementsBegun();
      List<CompletableFuture<?>> runs = List.of(settleInBackground(), settleInBackground());
      Await.until(
          () -> settlementsBegun() > begun || runs.stream().allMatch(CompletableFuture::isDone));
      site.gateway().kill();
      runs.forEach(CompletableFuture::join);
      site.start();
    }
    Map<String, ?> request = Map.of("key", people.newKey());
    Poll.until(() -> people.console("settle", request).path("complete").asBoolean());
    awaitReceipts();
  }

  private CompletableFuture<?> settleInBackground() throws Exception {
    Map<String, ?> request = Map.of("key", people.newKey());
    return site.web().api().send("/console/settle", people.organiserLogin(), request);
  }

  private long settlementsBegun() throws Exception {
    return people
        .console("actions", Map.of("before", ""))
        .path("actions")
        .valueStream()
        .filter(each -> each.path("action").asString().equals("settle"))
        .count();
  }

  /** The first copy of the file gets lost on the way to the bank. */
  private void settleAndUploadBankFile() throws Exception {
    Path lost = directory.resolve(people.newKey() + ".xml");
    Path again = directory.resolve(people.newKey() + ".xml");
    String order =
        reports.siteCommand(0, "settle", "--out", lost.toString()).at("/order/order").asString();
    reports.siteCommand(0, "settle", "--order", order, "--out", again.toString());
    assertEquals(Files.readString(lost), Files.readString(again));
    bank.execute(Files.readString(again));
  }

  /** Pays the latest period. A second request for it is refused. */
  private void payCash(StallBook stall) throws Exception {
    int period = stall.periods.size();
    people.console("pay-cash", Map.of("key", people.newKey(), "stall", stall.id, "period", period));
    Map<String, ?> second = Map.of("key", people.newKey(), "stall", stall.id, "period", period);
    assertEquals(
        "NOT_PAYABLE",
        site.web().api().attempt("/console/pay-cash", people.organiserLogin(), second).code());
  }

  private void importBankStatement() throws Exception {
    Path file = Files.writeString(directory.resolve("statement.xml"), bank.statement());
    site.gateway().json(0, "gateway credit", "--file", file);
  }

  private JsonNode uploadBankStatement() throws Exception {
    String file =
        Base64.getEncoder().encodeToString(bank.statement().getBytes(StandardCharsets.UTF_8));
    JsonNode result = people.console("import-statement", Map.of("file", file));
    assertEquals("[]", result.path("problems").toString());
    return result;
  }

  private void theProviderKeepsACharge() throws Exception {
    assertEquals("DIFFERS", reports.siteCommand(1, "report").at("/bank/status").asString());
    bank.receive(books.terminalIn - UNCHARGED_CENTS - EventReports.CHARGE_CENTS);
    byte[] file = bank.statement().getBytes(StandardCharsets.UTF_8);
    people.console("import-statement", Map.of("file", Base64.getEncoder().encodeToString(file)));
    assertEquals("unbalanced", reports.siteCommand(1, "report").path("moneyStatus").asString());
    String entry = people.console("bank-entries", Map.of()).at("/waiting/0/entry").asString();
    Map<String, ?> request =
        Map.of(
            "key",
            people.newKey(),
            "entries",
            List.of(entry),
            "as",
            "terminal-deposit",
            "chargeUnits",
            "" + EventReports.CHARGE_CENTS);
    people.console("book-entries", request);
    people.console("book-entries", request);
  }

  private void moveToBank(String source, long cents) throws Exception {
    Map<String, ?> request = Map.of("key", people.newKey(), "source", source, "units", "" + cents);
    people.console("move-to-bank", request);
    people.console("move-to-bank", request);
  }

  private void assertSalesByDay() throws Exception {
    Map<String, Long> shown = new TreeMap<>();
    long total = books.netByDay.values().stream().mapToLong(each -> each).sum();
    Poll.until(() -> {
      JsonNode sales = people.console("sales", Map.of("day", "all"));
      shown.clear();
      sales
          .path("days")
          .valueStream()
          .filter(each -> cents(each, "netUnits") != 0)
          .forEach(each -> shown.put(each.path("day").asString(), cents(each, "netUnits")));
      return cents(sales.path("total"), "netUnits") == total;
    });
    assertEquals(books.netByDay, shown);
  }
}
