package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.event.EventPeople.Visitor;
import io.meshpay.system.event.ExpectedBooks.StallBook;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.TestSite;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Compares the reports of {@link TwoDayEventIT}, line by line, with what the test has counted
 * itself.
 */
record EventReports(TestSite site, EventPeople people, ExpectedBooks books, Path directory) {
  static final long MISSING_CENTS = 200;
  static final long UNCHARGED_CENTS = 500;
  static final long DEPOSITED_CENTS = 12_345;
  static final long CHARGE_CENTS = 150;

  private long safeCents() {
    return books.cashIn
        - books.cashToVisitors
        - books.cashFromSafe
        - books.cashToStalls
        - MISSING_CENTS
        - DEPOSITED_CENTS;
  }

  private long bankCents() {
    return DEPOSITED_CENTS
        + books.terminalIn
        - UNCHARGED_CENTS
        - CHARGE_CENTS
        - books.bankToVisitors
        - books.bankToStalls;
  }

  /** Returns the rows of a report's sections that are not zero. */
  private static Map<String, Long> rows(JsonNode sections) {
    Map<String, Long> rows = new TreeMap<>();
    for (JsonNode section : sections) {
      section
          .path("rows")
          .valueStream()
          .filter(row -> cents(row, "units") != 0)
          .forEach(row -> assertNull(rows.put(row.path("id").asString(), cents(row, "units"))));
    }
    return rows;
  }

  void assertStatements(List<StallBook> stalls) throws Exception {
    for (StallBook stall : stalls) {
      JsonNode statement = statement(stall);
      JsonNode periods = statement.path("periods");
      assertEquals(stall.periods, periods.valueStream().map(EventReports::figures).toList());
      periods.forEach(each -> assertEquals("paid", each.path("status").asString(), stall.id));
      assertEquals(0, cents(statement, "balanceUnits"));
    }
  }

  void assertFinalReport(List<Visitor> visitors) throws Exception {
    for (Visitor visitor : visitors) {
      people.openWallet(visitor).close();
    }
    long ownCents = Math.max(0, -safeCents());
    people.console(
        "count-safe",
        Map.of(
            "key",
            people.newKey(),
            "units",
            "" + (safeCents() + ownCents),
            "ownUnits",
            "" + ownCents));
    Path csv = directory.resolve("report.csv");
    JsonNode report = siteCommand(0, "report", "--csv", csv.toString());
    Map<String, Long> reported = rows(report.path("sections"));
    long leftCents = visitors.stream().mapToLong(each -> each.cents).sum();
    assertEquals(
        Map.ofEntries(
            Map.entry("cash", books.cashIn),
            Map.entry("terminal", books.terminalIn),
            Map.entry("crew", books.crewFunded),
            Map.entry("visitorsCash", books.cashToVisitors + books.cashFromSafe),
            Map.entry("visitorsBank", books.bankToVisitors),
            Map.entry("stallsCash", books.cashToStalls),
            Map.entry("stallsBank", books.bankToStalls),
            Map.entry("crewLeftovers", books.crewTakenBack),
            Map.entry("fees", books.fees),
            Map.entry("deposits", books.deposits),
            Map.entry("donations", books.donations),
            Map.entry("unclaimed", leftCents),
            Map.entry("visitors", leftCents),
            Map.entry("booked", -leftCents)),
        reported);
    assertEquals("[]", report.path("notes").toString());
    assertEquals(
        Map.of(
            "drawers",
            -MISSING_CENTS,
            "terminal",
            -UNCHARGED_CENTS,
            "terminalCharges",
            -CHARGE_CENTS,
            "other",
            books.crewFunded - books.crewTakenBack,
            "safe",
            safeCents(),
            "bank",
            bankCents()),
        rows(report.path("closing")));
    assertEquals("AGREES", report.at("/bank/status").asString());
    assertEquals("balanced", report.path("moneyStatus").asString());
    assertTrue(Files.readString(csv).contains("stalls\"," + BigDecimal.valueOf(books.fees, 2)));
    String text = CommandRun.of("site", "report", "--dir=" + site.file("")).out();
    assertTrue(
        text.matches(
            "(?s).*Came in +"
                + BigDecimal.valueOf(books.cashIn + books.terminalIn + books.crewFunded, 2)
                + ".*"),
        text);
    System.out.println(text);
    assertJournal(leftCents);
  }

  /** An accounting program accepts the exported journal, and its balances are the test's own. */
  private void assertJournal(long leftCents) throws Exception {
    JsonNode export = people.console("export", Map.of("kind", "hledger"));
    assertTrue(export.path("next").isNull());
    Path journal =
        Files.writeString(
            directory.resolve(export.path("fileName").asString()), export.path("text").asString());
    var _ = hledger(journal, "check");
    Map<String, Long> balances = new TreeMap<>();
    for (String line : hledger(journal, "balance", "--depth=2", "--flat", "--no-total")) {
      String[] words = line.strip().split(" +");
      balances.put(words[2], new BigDecimal(words[0]).movePointRight(2).longValueExact());
    }
    assertEquals(
        Map.of(
            "assets:cash",
            safeCents(),
            "assets:bank",
            bankCents(),
            "expenses:cash-differences",
            MISSING_CENTS,
            "expenses:card-terminal-differences",
            UNCHARGED_CENTS,
            "expenses:card-terminal-charges",
            CHARGE_CENTS,
            "income:cup-deposits",
            -books.deposits,
            "income:fees",
            -books.fees,
            "assets:crew",
            books.crewFunded - books.crewTakenBack,
            "income:donations",
            -books.donations,
            "income:unclaimed",
            -leftCents),
        balances);
    assertEquals(
        export.path("text").asString().lines().filter(each -> each.startsWith("20")).count() + 1,
        people
            .console("export", Map.of("kind", "journal"))
            .path("text")
            .asString()
            .lines()
            .count());
  }

  private static List<String> hledger(Path journal, String... arguments) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(
                Stream.concat(Stream.of("hledger", "-f", journal.toString()), Stream.of(arguments))
                    .toList())
            .redirectErrorStream(true);
    command.environment().put("LC_ALL", "C.UTF-8");
    Process process = command.start();
    List<String> lines = process.inputReader().lines().toList();
    assertEquals(0, process.waitFor(), lines::toString);
    return lines;
  }

  void assertSafe(String firstDay) throws Exception {
    JsonNode drawers = people.console("drawers", Map.of());
    assertEquals(
        books.cashIn - books.cashToVisitors - MISSING_CENTS, cents(drawers, "inSafeUnits"));
    assertEquals(safeCents(), cents(drawers, "leftInSafeUnits"));
    assertEquals(0, cents(drawers, "inDrawersUnits"));
    List<String> shifts =
        people
            .console("export", Map.of("kind", "drawers"))
            .path("text")
            .asString()
            .lines()
            .toList();
    assertEquals(5, shifts.size());
    assertTrue(
        shifts.get(1).matches(firstDay + ",.*\"cashier-1\",1,200.00,.*,-2.00,.*,-5.00"),
        shifts.get(1));
  }

  JsonNode statement(StallBook stall) throws Exception {
    return people.console("statement", Map.of("stall", stall.id));
  }

  static List<Long> figures(JsonNode period) {
    return Stream.of("salesUnits", "refundsUnits", "depositsUnits", "feeUnits", "payoutUnits")
        .map(field -> cents(period, field))
        .toList();
  }

  static long cents(JsonNode object, String field) {
    assertTrue(object.has(field), () -> "no " + field + " in " + object);
    return Long.parseLong(object.path(field).asString());
  }

  JsonNode siteCommand(int exitCode, String... words) {
    return Commands.json(exitCode, "site", words, "--dir", site.file(""));
  }
}
