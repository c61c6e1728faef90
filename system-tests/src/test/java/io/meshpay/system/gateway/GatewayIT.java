package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests gateways against a real committee: one credits a list at a cash desk, and one settles
 * withdrawals. {@code -Dmeshpay.withdrawals=NUMBER} sets how many withdrawals are timed, with every
 * server as a process, and {@code -Dmeshpay.books=URL} puts the ledger in PostgreSQL.
 */
final class GatewayIT {
  private static final int RUNNING = 1;
  private static final int DESK = 2;
  private static final int WITHDRAWALS = Integer.getInteger("meshpay.withdrawals", 3);

  @TempDir private static Path folder;
  @AutoClose private static TestSite site;

  @BeforeAll
  static void start() throws Exception {
    site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(2)
            .gateways(2)
            .asProcesses(System.getProperty("meshpay.withdrawals") != null)
            .start(TestSite::authorities);
  }

  private JsonNode desk(int exitCode, String command, String... more) {
    return gateway(DESK, exitCode, command, more);
  }

  private JsonNode gateway(int number, int exitCode, String command, String... more) {
    CommitteeLayout files = site.files();
    return Commands.json(
        exitCode,
        "gateway " + command,
        "--wallet",
        files.gatewayWallet(number),
        "--committee",
        files.committee(),
        more);
  }

  private String[] list(String text) throws IOException {
    Path list = folder.resolve("visitors.csv");
    Files.write(list, text.getBytes(Charset.forName("windows-1252")));
    String wallets = folder.resolve("visitors").toString();
    return new String[] {
      "--file", list.toString(), "--encoding", "windows-1252", "--new-wallets", wallets
    };
  }

  @Test
  void creditsEachListEntryExactlyOnce() throws Exception {
    String[] list = list("Besucher;Betrag\nZo\u00e9;12,50\nBen;5\nEve;x\n");

    JsonNode first = desk(1, "credit", list);
    assertEquals("17.50", first.path("amount").asString());
    assertEquals(2, first.path("paidOut").asInt());
    assertEquals("line 4: \"x\" is not a valid amount", first.path("problems").path(0).asString());

    JsonNode again = desk(0, "credit", list("Besucher;Betrag\nZo\u00e9;12,50\nBen;5\nEve;1\n"));
    assertEquals("1.00", again.path("amount").asString());
    assertEquals(2, again.path("creditedBefore").asInt());
    assertEquals(0, desk(0, "resume").path("paidOut").asInt());

    JsonNode status = desk(0, "status").path("tokens").path(0);
    assertEquals("18.50", status.path("circulating").asString());
    assertEquals("18.50", status.path("paidOut").asString());
    assertEquals("0.00", status.path("owed").asString());

    JsonNode balance = site.runWallet(0, visitor("zo\u00e9"), "balance");
    assertEquals("12.50", balance.at("/balances/0/amount").asString());

    String stall = site.address(1);
    assertDailyReportBalances(stall);

    // Paying directly from the gateway's wallet issues money that the ledger does not record.
    Path gateway = site.files().gatewayWallet(DESK);
    site.runWallet(0, gateway, "pay", "--to", stall, "--amount", "3");
    JsonNode wrong = desk(1, "status");
    assertEquals("wrong", wrong.path("status").asString());
    assertEquals("13.00", wrong.path("tokens").path(0).path("circulating").asString());
    String problem = desk(1, "report").path("problems").path(0).asString();
    assertTrue(problem.contains("this gateway has 3.00 more in circulation"), problem);
  }

  private Path visitor(String name) throws IOException {
    try (var wallets = Files.list(folder.resolve("visitors"))) {
      return wallets
          .filter(file -> file.toString().matches(".*" + name + "[^/]*wallet"))
          .findFirst()
          .orElseThrow();
    }
  }

  /** The first visitor spends 4.00 at a stall and is refunded 8.50 at the desk. */
  private void assertDailyReportBalances(String stall) throws IOException {
    String desk = TestSite.address(site.files().gatewayWallet(DESK));
    Path zoe = visitor("zo\u00e9");
    site.runWallet(0, zoe, "pay", "--to", stall, "--amount", "4");
    site.runWallet(0, zoe, "pay", "--to", desk, "--amount", "8.50");
    Path stalls = folder.resolve("stalls.csv");
    Files.writeString(stalls, "Name;Adresse\n=Grill;" + stall + "\n");
    Path table = folder.resolve("day.csv");
    // An authority's history index lags its journal.
    JsonNode day =
        Poll.until(
            () -> desk(0, "report", "--payees=" + stalls, "--csv=" + table).at("/tokens/0"),
            token -> token.at("/payees/0/payments").asInt(0) > 0);
    assertEquals("0.00", day.path("opening").asString());
    assertEquals("18.50", day.path("paidOut").asString());
    assertEquals("8.50", day.path("returned").asString());
    assertEquals("10.00", day.path("closing").asString());
    assertEquals("4.00", day.path("payees").path(0).path("amount").asString());
    String text = Files.readString(table);
    assertTrue(text.contains(",payments,'=Grill," + stall + ",1,4.00\r\n"), text);
    JsonNode refused = desk(2, "report", "--payees", "" + stalls, "--csv", "" + stalls);
    assertEquals("USAGE", refused.path("code").asString());
  }

  private JsonNode withdraw(int exitCode, Object... more) {
    return site.runWallet(exitCode, 2, "withdraw", more);
  }

  @Test
  void interruptedWithdrawalIsSettledOnce() throws Exception {
    List<String> wanted = List.of("--to", "DE02 1203 0000 0000 2020 51", "--amount", "5");
    JsonNode locked = UnansweredWithdrawal.lock(() -> withdraw(3, wanted, "--timeout=1"));
    assertEquals(
        "WITHDRAWAL_UNDER_WAY",
        withdraw(1, "--to", "DE03", "--amount", "5").path("code").asString());

    String ledger = System.getProperty("meshpay.books");
    String[] options =
        ledger == null
            ? new String[0]
            : new String[] {"--books", ledger, "--books-user", "postgres"};
    site.gateway(RUNNING).start(List.of(options));
    JsonNode made = withdraw(0, wanted);
    assertEquals("paid_out", made.path("status").asString());
    assertEquals(locked.path("orderDigest"), made.path("orderDigest"));

    // Reconcile now, because the gateway checks the authorities only later by itself.
    JsonNode status = gateway(RUNNING, 0, "reconcile", options).path("tokens").path(0);
    assertEquals("5.00", status.path("withdrawn").asString());
    assertEquals("0.00", status.path("difference").asString());
    JsonNode payable = gateway(RUNNING, 0, "withdrawals", options);
    assertEquals(1, payable.path("payable").size(), payable.toString());
    measureWithdrawalLatency();
  }

  /** Measures, with one client, the time from the call until a quorum has the gateway's receipt. */
  private static void measureWithdrawalLatency() throws Exception {
    Histogram micros = new Histogram(3);
    try (MeshPay wallet = site.open(2)) {
      for (int i = 0; i < WITHDRAWALS; i++) {
        long begun = System.nanoTime();
        wallet.withdraw("cash", "0.01 USD");
        micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - begun));
      }
    }
    System.out.printf(
        "%d withdrawals: p50 %.1f ms, p99 %.1f ms, max %.1f ms%n",
        micros.getTotalCount(),
        micros.getValueAtPercentile(50) / 1e3,
        micros.getValueAtPercentile(99) / 1e3,
        micros.getMaxValue() / 1e3);
  }
}
