package io.meshpay.system.event;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.file.StagedDirectory;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.LoopbackFirewall;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.system.harness.WitnessProcesses;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * A site's log with broken paths, lost copies and a large ledger. It prints its times, and needs
 * root.
 */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class LedgerLogIT {
  private static final int SALES = Integer.getInteger("meshpay.sales", 1_000_000);
  private static final long PAUSE_MILLIS_MAX = 10_000;

  /** Longer than the period in which a gateway tries the direct path again. */
  private static final long CUT_MILLIS = 8_000;

  /** The options of a witness's unit and of the launcher. */
  private static final List<String> SMALL_HEAP =
      List.of(
          "-Xmx96m", "-XX:+ExitOnOutOfMemoryError", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private static final List<String> MACHINES = List.of("north", "east", "south", "west");
  private static final String EVENT =
      """
      version = 1
      [event]
      name = "Festival"
      currency = "EUR"
      country = "DE"
      timeZone = "UTC"
      balanceCap = 150
      [organiser]
      name = "Association"
      logins = ["olga"]
      [[cashier]]
      name = "anna"
      limit = 500
      [[stall]]
      name = "tea"
      feePercent = 0
      iban = "cash"
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final Map<String, LogWitness> witnesses = new HashMap<>();
  private TestSite site;
  private WitnessGroup group;
  private WitnessClient log;

  @BeforeEach
  void buildSite() throws IOException {
    site = TestSite.event(directory, EVENT, MACHINES.toArray(String[]::new));
    group = requireNonNull(WitnessGroup.read(directory.resolve("north")));
    log = new WitnessClient(group);
  }

  @AfterEach
  void stopSite() throws IOException {
    site.close();
    stopWitnesses(List.copyOf(witnesses.keySet()));
  }

  @Test
  void cardsPayDespiteAnyBrokenPathAndTwoLostCopies() throws Exception {
    site.gateway().runBehindFirewall(0);
    site.start();
    startWitnesses(MACHINES);
    CardCode card = topUpCard();
    var _ = pay(card);
    for (String verdict : List.of("drop", "reject")) {
      for (int number = 1; number <= MACHINES.size(); number++) {
        long pauseMillis = 0;
        try (var _ = new LoopbackFirewall(0, site.authority(number).endpoint().port(), verdict)) {
          for (long start = System.nanoTime(); millisSince(start) < CUT_MILLIS; Thread.sleep(500)) {
            pauseMillis = Math.max(pauseMillis, pay(card));
          }
          Poll.until(() -> site.gateway().metric("meshpay_gateway_ledger_copies") == 3);
        }
        report(verdict + " to " + MACHINES.get(number - 1) + ", slowest payment", pauseMillis);
        assertTrue(pauseMillis <= PAUSE_MILLIS_MAX);
        Poll.until(() -> site.gateway().metric("meshpay_gateway_ledger_copies") == 4);
      }
    }

    List<String> lost = MACHINES.subList(0, 2);
    stopWitnesses(lost);
    for (String each : lost) {
      StagedDirectory.deleteTree(directory.resolve(each).resolve(LogWitness.DIRECTORY));
    }
    long start = System.nanoTime();
    startWitnesses(lost);
    var _ = pay(card);
    report("from two copies to four, and a payment", millisSince(start));
    replaceDesk();
    assertEquals("log", site.gateway().json(0, "gateway restore").path("source").asString());
  }

  @Test
  void restoreFindsWhatASpareHasPaidWithoutTheLog() throws Exception {
    site.start();
    startWitnesses(MACHINES);
    CardCode card = topUpCard();

    startSpareWithoutLog();
    call(
        "/desk/cash-out",
        "cashier/anna",
        Map.of(
            "key",
            SiteApi.newKey(),
            "address",
            Address.format(card.account()),
            "serial",
            card.serial(),
            "card",
            card.digits(),
            "secret",
            "",
            "units",
            "1000",
            "sequenceNumber",
            "0"));
    assertEquals(1, restoreWithLog().path("recoveredWithdrawals").asInt());

    startSpareWithoutLog();
    var _ = topUpCard();
    assertEquals(1, restoreWithLog().path("recoveredPayments").asInt());
    startAndConfirmRestore();
    var _ = pay(topUpCard());
  }

  @Test
  void interruptedRestoreStillKnowsThatTheLogWasBehind() throws Exception {
    site.start();
    startWitnesses(MACHINES);
    startSpareWithoutLog();
    var _ = topUpCard();
    site.gateway().stop();
    startWitnesses(MACHINES);

    // The restore reads this file after it has adopted the top-up.
    Path unreadable = Files.createDirectory(site.gateway().file("gateway.payout-details"));
    site.gateway().expect(ExitCode.USAGE, "gateway restore");
    Files.delete(unreadable);

    JsonNode repeated = site.gateway().json(0, "gateway restore");
    assertEquals(0, repeated.path("recoveredPayments").asInt());
    assertFalse(repeated.has("source"));
    assertEquals("log", site.gateway().json(0, "gateway restore").path("source").asString());
  }

  private void startSpareWithoutLog() throws Exception {
    replaceDesk();
    stopWitnesses(MACHINES);
    site.gateway().expect(ExitCode.NO_QUORUM, "gateway restore");
    assertFalse(Files.exists(ledger()));
    // The operator gives the log up as lost, and later puts it back.
    renameCopies(LogWitness.DIRECTORY, "moved-away");
    site.gateway().expect(0, "gateway restore");
    startAndConfirmRestore();
    renameCopies("moved-away", LogWitness.DIRECTORY);
  }

  private void renameCopies(String from, String to) throws IOException {
    for (String each : MACHINES) {
      Files.move(directory.resolve(each).resolve(from), directory.resolve(each).resolve(to));
    }
  }

  private void startAndConfirmRestore() throws Exception {
    site.start();
    call("/console/confirm-restore", "organiser/olga", Map.of());
  }

  private JsonNode restoreWithLog() throws IOException {
    site.gateway().stop();
    startWitnesses(MACHINES);
    JsonNode restored = site.gateway().json(0, "gateway restore");
    assertFalse(restored.has("source"));
    return restored;
  }

  /** The gateway, the witnesses and the restore exit if they need more than a witness's heap. */
  @Test
  void spareRecoversALargeLedgerInASmallHeap() throws Exception {
    site.start(site.authorities());
    site.gateway().start().stop();
    insertSales();
    List<String> before = sumSales();
    try (WitnessProcesses processes = new WitnessProcesses(directory, MACHINES.subList(0, 3))) {
      long start = System.nanoTime();
      site.gateway().asProcess(SMALL_HEAP.toArray(String[]::new)).launch();
      awaitCopies(processes, 3);
      report("the start of the processes, and a snapshot", millisSince(start));
      start = System.nanoTime();
      processes.start(MACHINES.getLast());
      awaitCopies(processes, 4);
      report("the fourth witness's start and its copy", millisSince(start));

      site.gateway().kill();
      replaceDesk();
      restoreInSmallHeap();

      assertEquals(before, sumSales());
      System.out.printf(
          "%d sales: ledger %d MB, log %d MB%n",
          SALES,
          Files.size(ledger()) / 1_000_000,
          log.submit(new LogCommand.Read()).bytes() / 1_000_000);
      for (String each : MACHINES) {
        assertTrue(processes.handle(each).isAlive(), each);
        Files.readAllLines(Path.of("/proc/" + processes.handle(each).pid() + "/status")).stream()
            .filter(line -> line.startsWith("VmHWM"))
            .forEach(line -> System.out.println(each + " " + line));
      }
    }
  }

  private void restoreInSmallHeap() throws Exception {
    Path output = directory.resolve("logs/restore.log");
    long start = System.nanoTime();
    Process restore =
        new ProcessBuilder(
                Launcher.java(
                    SMALL_HEAP,
                    Commands.words("gateway restore", "--config", site.gateway().config())))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    Duration cpu = Duration.ZERO;
    while (!restore.waitFor(200, TimeUnit.MILLISECONDS)) {
      cpu = restore.info().totalCpuDuration().orElse(cpu);
    }
    report("the restore, with " + cpu.toSeconds() + " s of CPU time", millisSince(start));
    assertTrue(Files.readString(output).contains(LogWriter.TAKEN_OVER), Files.readString(output));
  }

  /** This can take longer than {@link Poll} waits. */
  private void awaitCopies(WitnessProcesses processes, int count) throws InterruptedException {
    while (LedgerCopies.of(log.copies(), 1).current() < count) {
      assertTrue(site.gateway().isAlive());
      MACHINES
          .subList(0, count)
          .forEach(each -> assertTrue(processes.handle(each).isAlive(), each));
      Thread.sleep(1_000);
    }
  }

  private Path ledger() {
    return site.gateway().file("gateway.books");
  }

  /** The ids and the signed orders are random, so they compress and index as badly as real ones. */
  private void insertSales() throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + ledger())) {
      Sql.update(connection, "PRAGMA cache_size = -400000");
      var _ = Sql.query(connection, "PRAGMA journal_mode = OFF", _ -> true);
      Sql.update(
          connection,
          """
          INSERT INTO stall_payment (stall, payment_id, kind, units, number, transfer, at_millis, business_day, hour_millis, order_id)
          WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
          SELECT 'stall-' || (i % 50), hex(randomblob(32)), 'SALE', 1 + i % 997, i % 20, hex(randomblob(112)),
            1780272000000 + 50 * i, '2026-06-01', 1780272000000 + i / 72000 * 3600000, hex(randomblob(18)) FROM n\
          """,
          SALES);
    }
  }

  private List<String> sumSales() throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + ledger())) {
      return Sql.query(
          connection,
          "SELECT json_array(COUNT(*), SUM(units), SUM(id * unicode(transfer))) FROM stall_payment",
          row -> row.getString(1));
    }
  }

  private void startWitnesses(List<String> machines) throws IOException {
    for (String each : machines) {
      witnesses.put(
          each, new LogWitness(directory.resolve(each), group, requireNonNull(group.member(each))));
    }
    Poll.until(() -> LedgerCopies.of(log.copies(), 1).problem(), String::isEmpty);
  }

  private void stopWitnesses(List<String> machines) throws IOException {
    for (String each : machines) {
      requireNonNull(witnesses.remove(each)).close();
    }
  }

  private void replaceDesk() throws IOException {
    site.stop(List.of(site.gateway(), site.web()));
    StagedDirectory.deleteTree(directory.resolve("desk"));
    Bundle.read(directory.resolve("bundles/desk.zip")).unpack(directory.resolve("desk"));
  }

  /** Repeats a request while its outcome is unknown, as the pages do. */
  private JsonNode call(String path, String login, Map<String, ?> body) throws Exception {
    SiteApi api = site.web().api();
    return Poll.until(
            () -> api.send(path, site.login(login, "code"), body).join(),
            each -> !Set.of(0, 429, 503).contains(each.status()))
        .ok()
        .json();
  }

  private CardCode topUpCard() throws Exception {
    CardCode card = CardCode.random(CustodialKeys.read(site.file("gateway-1/site.secret")));
    Map<String, ?> topUp =
        Map.of(
            "key",
            SiteApi.newKey(),
            "address",
            Address.format(card.account()),
            "serial",
            card.serial(),
            "card",
            card.digits(),
            "units",
            "1000");
    Poll.until(() -> call("/desk/top-up", "cashier/anna", topUp).path("arrived").asBoolean());
    return card;
  }

  /** Returns the milliseconds that a sale has taken. */
  private long pay(CardCode card) throws Exception {
    long start = System.nanoTime();
    Map<String, ?> sale =
        Map.of(
            "card",
            card.digits(),
            "orderId",
            UUID.randomUUID(),
            "units",
            "1",
            "attempt",
            SiteApi.newKey());
    assertEquals("paid", call("/till/card-pay", "till/tea/1", sale).path("status").asString());
    return millisSince(start);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  private static void report(String what, long millis) {
    System.out.printf(
        "%s: %d ms, at a load average of %.1f%n",
        what, millis, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
  }
}
