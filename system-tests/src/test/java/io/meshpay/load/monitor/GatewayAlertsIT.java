package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.withdrawal.WithdrawalEntryMapper;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.PostgresProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Proves the critical alerts of gateways and their runbook. Each test has its own gateway. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class GatewayAlertsIT {
  @TempDir private static Path folder;
  @AutoClose private static TestSite site;
  @AutoClose private static TestPrometheus prometheus;

  @BeforeAll
  static void start() throws Exception {
    site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(4)
            .gateways(4)
            .start(TestSite::authorities);
    prometheus =
        TestPrometheus.startWithShortWindows(
            TestPrometheus.directory(folder.resolve("prometheus"), site));
  }

  @AfterEach
  void reset() throws Exception {
    site.stop(site.servers().stream().filter(each -> each.name().startsWith("gateway")).toList());
    site.start(site.authorities());
  }

  @Test
  void contradictingReceipts(
      @Proves("MeshPayWithdrawalContradicted") AlertProof atGateway,
      @Proves("MeshPayContradictingReceipts") AlertProof atAuthorities)
      throws Exception {
    Server gateway = site.gateway(1).start();
    for (int i = 0; i < 2; i++) {
      site.runWallet(0, 1, "withdraw", "--to=Erika", "--amount=5");
    }
    atGateway.awaitInactive(prometheus, site);
    atAuthorities.awaitInactive(prometheus, site);

    voidBehindTheLedger(1);
    atGateway.awaitFiring("gateway='gateway-1'");
    atAuthorities.awaitFiring("authority=~'authority-[1-4]', conflicts='1'");

    JsonNode listed = gateway.json(0, "gateway withdrawals");
    assertEquals("contradicted", listed.at("/notPayable/0/status").asString(), listed::toString);
    gateway.expect(0, "gateway withdrawals", "--resolve=1");
    atGateway.awaitEnd();

    // The runbook silences this alert by its label "conflicts", which must not hide the next one.
    atAuthorities.assertStillFiring();
    voidBehindTheLedger(2);
    atAuthorities.awaitEnd();
    prometheus.await("ALERTS{alertname='%s', conflicts='2'}".formatted(atAuthorities));
  }

  /**
   * Does what a copy of the first gateway with a second ledger could do to a settled withdrawal.
   */
  private static void voidBehindTheLedger(long number) throws Exception {
    BookedWithdrawal settled;
    try (PrimaryLedger ledger = LedgerDatabase.openFile(ledger(1), System::currentTimeMillis)) {
      settled = Objects.requireNonNull(ledger.withdrawals().find(number));
    }
    Settlement voided =
        Settlement.sign(
            TestSite.key(site.files().gatewayWallet(1)),
            site.committee().signingContext(),
            0,
            Outcome.VOIDED,
            WithdrawalEntryMapper.certificate(settled),
            System.currentTimeMillis() * 1_000);
    site.authorities().forEach(each -> each.ask(voided));
  }

  @Test
  void creditWithoutAQuorum(
      @Proves("MeshPayGatewayNoQuorum") AlertProof noQuorum,
      @Proves("MeshPayGatewayNotPayingOut") AlertProof notPaying)
      throws Exception {
    site.gateway(2).start();
    credit(2, "first");
    noQuorum.awaitInactive(prometheus, site);
    notPaying.awaitInactive(prometheus, site);

    site.stop(site.machines(3, 4));
    long bookedMillis = Instant.now().minus(Duration.ofMinutes(10)).toEpochMilli();
    try (PrimaryLedger ledger = LedgerDatabase.openFile(ledger(2), () -> bookedMillis)) {
      var _ = ledger.book(List.of(new Credit("waiting", site.address(2), "USD", 1_000, "")));
    }
    noQuorum.awaitFiring("gateway='gateway-2'");
    notPaying.awaitFiring("");

    Commands.expect(
        ExitCode.NO_QUORUM,
        "committee status",
        "--committee",
        site.files().committee(),
        "--timeout=3");
    site.authority(3).start();
    noQuorum.awaitEnd();
    notPaying.awaitEnd();
    assertGain(2, 20);
  }

  @Test
  void databaseStops(@Proves("MeshPayGatewayBooksAway") AlertProof alert) throws Exception {
    try (PostgresProcess database = PostgresProcess.start(TestSite.freePort())) {
      List<String> ledger =
          List.of("--books=" + database.newDatabase(), "--books-user=" + PostgresProcess.USER);
      try (Server gateway = site.gateway(3).start(ledger)) {
        alert.awaitInactive(prometheus, site);

        database.stop();
        alert.awaitFiring("gateway='gateway-3'");
        assertTrue(gateway.status().path("reason").asString().contains("database"));

        database.restart();
        alert.awaitEnd();
        credit(3, "afterwards", ledger);
        assertGain(3, 10);
      }
    }
  }

  @Test
  void ledgerIsRolledBack(@Proves("MeshPayGatewayLedgerBehind") AlertProof alert) throws Exception {
    Server gateway = site.gateway(4).start();
    Path backup = folder.resolve("monday.backup");
    credit(4, "monday");
    gateway.expect(0, "gateway backup", "--to", backup);
    credit(4, "tuesday");
    alert.awaitInactive(prometheus, site);

    gateway.stop();
    Files.copy(backup, ledger(4), StandardCopyOption.REPLACE_EXISTING);
    Files.deleteIfExists(gateway.file("gateway.books-wal"));
    String refusal = gateway.launch("--json").awaitExit().out();
    assertTrue(refusal.contains("LEDGER_BEHIND"), refusal);
    // A machine that returns from an image has no newer marker, so only the mesh shows the loss.
    Files.delete(gateway.file("gateway.ledger-marker"));
    gateway.launch();
    alert.awaitFiring("gateway='gateway-4'");

    gateway.stop();
    alert.assertStillFiring();
    gateway.expect(0, "gateway restore", "--from", backup);
    credit(4, "tuesday");
    gateway.expect(0, "gateway status");
    gateway.expect(0, "gateway backup", "--to", folder.resolve("restored.backup"));
    gateway.start();
    alert.awaitEnd();
    assertGain(4, 20);
  }

  private static Path ledger(int gateway) {
    return site.gateway(gateway).file("gateway.books");
  }

  /** Credits 10.00 to the wallet that has the gateway's number. */
  private static void credit(int number, String id, Object... options) {
    site.gateway(number)
        .expect(
            0, "gateway credit", "--to", site.address(number), "--amount=10", "--id", id, options);
  }

  private static void assertGain(int wallet, int units) throws Exception {
    try (MeshPay opened = site.open(wallet)) {
      assertEquals(10_000 + units, opened.balance("USD").intValueExact());
    }
  }
}
