package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.EmbeddedAuthorities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests recovery from lost and restored gateway ledgers. Each test has its own gateways and
 * accounts.
 */
final class GatewayRestoreIT {
  @TempDir private static Path folder;
  private static CommitteeFixture files;
  private static EmbeddedAuthorities authorities;

  @BeforeAll
  static void start() throws Exception {
    files = CommitteeFixture.create(folder.resolve("committee"), 6, 7);
    authorities = EmbeddedAuthorities.start(files.members());
  }

  @AfterAll
  static void stop() {
    authorities.close();
  }

  private static JsonNode gateway(int number, int exitCode, String command, Object... options) {
    List<String> words = new ArrayList<>(List.of("gateway", command, "--json"));
    words.add("--config=" + files.files().gatewayConfig(number));
    List.of(options).forEach(each -> words.add(each.toString()));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(exitCode, run.exitCode(), run.out() + run.err());
    return JsonMapper.shared().readTree(run.out());
  }

  private static JsonNode credit(
      int gateway, int exitCode, int account, String id, String... more) {
    List<String> words = new ArrayList<>(List.of(more));
    words.addAll(List.of("--to", address(wallet(account)), "--amount=10", "--id", id));
    return gateway(gateway, exitCode, "credit", words.toArray());
  }

  private static void assertRefused(String code, JsonNode result) {
    assertEquals(code, result.path("code").asString(), result.toString());
  }

  private static Path wallet(int account) {
    return files.files().wallet(account, 6);
  }

  private static String address(Path wallet) {
    return CommandRun.of("wallet", "address", "--wallet", wallet.toString()).out().strip();
  }

  private static Path besideWallet(int gateway, String name) {
    return files.files().gatewayWallet(gateway).resolveSibling(name);
  }

  private static void assertGain(int account, int units) throws Exception {
    try (MeshPay wallet = MeshPay.open(wallet(account), files.files().committee())) {
      assertEquals(10_000 + units, wallet.balance("USD").intValueExact());
    }
  }

  @Test
  void aRestoredLedgerCreditsNothingTwice() throws Exception {
    Path backup = folder.resolve("monday.backup");
    Path ledger = besideWallet(6, "gateway.books");
    credit(6, 0, 1, "monday");
    gateway(6, 0, "backup", "--to", backup);
    credit(6, 0, 1, "tuesday");
    byte[] key = Files.readAllBytes(files.files().gatewayWallet(6));
    gateway(6, 2, "backup", "--to", files.files().gatewayWallet(6));
    gateway(6, 1, "restore", "--from", files.files().gatewayWallet(6));
    assertArrayEquals(key, Files.readAllBytes(files.files().gatewayWallet(6)));
    gateway(6, 0, "status");

    Files.copy(backup, ledger, StandardCopyOption.REPLACE_EXISTING);
    assertRefused("LEDGER_BEHIND", credit(6, 1, 1, "tuesday"));
    Files.delete(besideWallet(6, "gateway.ledger-marker"));
    assertRefused("LEDGER_BEHIND", credit(6, 1, 1, "tuesday"));
    JsonNode status = gateway(6, 1, "status");
    assertEquals(1, status.path("unknownPayments").asInt());
    assertEquals("0.00", status.path("tokens").path(0).path("owed").asString());

    assertEquals(1, gateway(6, 0, "restore", "--from", backup).path("recoveredPayments").asInt());
    assertEquals(1, credit(6, 0, 1, "wednesday").path("paidOut").asInt());
    assertEquals(1, credit(6, 0, 1, "tuesday").path("creditedBefore").asInt());
    assertGain(1, 30);
    gateway(6, 0, "status");
  }

  @Test
  void lostLedgerIsRebuiltIncludingPaymentsOfEarlierVersions() throws Exception {
    try (MeshPay earlier =
        MeshPay.open(files.files().gatewayWallet(2), files.files().committee())) {
      earlier.pay(0, address(wallet(2)), "10 USD");
    }
    assertRefused("LEDGER_MISSING", credit(2, 1, 2, "old"));
    assertRefused("LEDGER_MISSING", gateway(2, 1, "withdrawals"));
    assertFalse(Files.exists(besideWallet(2, "gateway.books")));
    JsonNode restored = gateway(2, 0, "restore");
    assertEquals("amount", restored.path("unmatched").path(0).path("matchedBy").asString());
    assertEquals(1, credit(2, 0, 2, "old").path("creditedBefore").asInt());
    credit(2, 0, 2, "new");
    assertGain(2, 20);
  }

  @Test
  void recoversCreditsOfAnotherGatewayOnSharedLedger() throws Exception {
    Path backup = folder.resolve("shared.backup");
    String shared = "--books=" + folder.resolve("shared.books");
    credit(3, 0, 3, "first", shared);
    gateway(3, 0, "backup", shared, "--to", backup);
    credit(4, 0, 3, "second", shared);
    gateway(3, 0, "resume", shared);
    gateway(3, 0, "restore", shared, "--from", backup);
    assertEquals(1, credit(3, 0, 3, "second", shared).path("creditedBefore").asInt());
    assertRefused("LEDGER_BEHIND", credit(4, 1, 3, "second", shared));
    gateway(4, 0, "restore", shared);
    assertEquals(1, credit(4, 0, 3, "second", shared).path("creditedBefore").asInt());
    assertGain(3, 20);
  }

  @Test
  void aRenamedListIsRecognizedAfterARestore() throws Exception {
    String list = "name,address,amount\nAnna,%s,5\n".formatted(address(wallet(4)));
    gateway(7, 0, "credit", "--file", Files.writeString(folder.resolve("list.csv"), list));
    Files.delete(besideWallet(7, "gateway.books"));
    gateway(7, 0, "restore");
    Path copy = Files.writeString(folder.resolve("copy.csv"), list);
    assertRefused("SAME_PEOPLE", gateway(7, 1, "credit", "--file", copy));
    JsonNode repeated = gateway(7, 0, "credit", "--file", copy, "--batch=list.csv");
    assertEquals(1, repeated.path("creditedBefore").asInt());
    assertGain(4, 5);
  }

  @Test
  void deskCommandsReadTheConfigurationBesideTheWallet() throws Exception {
    Path config = files.files().gatewayConfig(5);
    Files.writeString(config, Files.readString(config).replace("gateway.books", "other.books"));
    CommandRun run =
        CommandRun.of("gateway", "status", "--wallet=" + files.files().gatewayWallet(5));
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.err().contains("has no ledger yet"), run.err());
    assertTrue(Files.exists(besideWallet(5, "other.books")));
    assertFalse(Files.exists(besideWallet(5, "gateway.books")));

    gateway(5, 1, "credit", "--to", address(files.files().gatewayWallet(5)), "--amount=1");
    assertEquals("0.00", gateway(5, 0, "status").path("tokens").path(0).path("paidOut").asString());
  }

  @Test
  void runningGatewayPaysDeskCreditsAndHoldsLostWithdrawals() throws Exception {
    Path backup = folder.resolve("running.backup");
    try (var _ = files.startGateway(folder.resolve("logs"))) {
      assertEquals(1, credit(1, 0, 6, "desk").path("paidOut").asInt());
      assertGain(6, 10);
      assertRefused("WALLET_BUSY", gateway(1, 1, "restore"));
      try (MeshPay visitor = MeshPay.open(wallet(6), files.files().committee());
          MeshPay stall = MeshPay.open(wallet(5), files.files().committee())) {
        visitor.withdraw("cash", "1 USD");
        gateway(1, 0, "backup", "--to", backup);
        visitor.pay(stall.address(), "2 USD");
        stall.withdraw("cash", "2 USD");
      }
    }
    // A refund that is not yet recorded is not a discrepancy, but a withdrawal missing from the
    // ledger is.
    try (MeshPay visitor = MeshPay.open(wallet(6), files.files().committee())) {
      visitor.pay(address(files.files().gatewayWallet(1)), "4 USD");
    }
    gateway(1, 0, "status");
    Path copy = Files.copy(backup, folder.resolve("copy.books"));
    Path marker = besideWallet(1, "gateway.ledger-marker");
    Path aside = Files.move(marker, folder.resolve("marker"));
    CommandRun status =
        CommandRun.of(
            "gateway", "status", "--config=" + files.files().gatewayConfig(1), "--books=" + copy);
    assertEquals(1, status.exitCode(), status.out());
    assertTrue(status.out().contains("lacks withdrawals of 2.00"), status.out());
    Files.move(aside, marker, StandardCopyOption.REPLACE_EXISTING);

    // The whole directory is rolled back, so only the authorities show that the ledger is behind.
    credit(1, 0, 6, "after the backup");
    Files.copy(backup, besideWallet(1, "gateway.books"), StandardCopyOption.REPLACE_EXISTING);
    Files.deleteIfExists(besideWallet(1, "gateway.books-wal"));
    Files.delete(besideWallet(1, "gateway.ledger-marker"));
    Path sheet = folder.resolve("payable.csv");
    assertRefused("LEDGER_BEHIND", gateway(1, 1, "withdrawals", "--csv", sheet));
    assertFalse(Files.exists(sheet));

    JsonNode restored = gateway(1, 0, "restore", "--from", backup);
    assertEquals(1, restored.path("heldWithdrawals").asInt(), restored.toString());
    assertEquals(1, restored.path("recoveredWithdrawals").asInt(), restored.toString());
    assertEquals(0, restored.path("missingWithdrawals").size());
    assertEquals(0, gateway(1, 0, "withdrawals").path("payable").size());
    assertEquals(
        "3.00", gateway(1, 0, "status").path("tokens").path(0).path("withdrawn").asString());
  }
}
