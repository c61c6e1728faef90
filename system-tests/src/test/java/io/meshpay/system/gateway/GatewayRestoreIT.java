package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerBackup;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.node.file.LastBackup;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests recovery from lost and restored gateway ledgers. Each test has its own gateways and
 * accounts.
 */
final class GatewayRestoreIT {
  @TempDir private static Path folder;
  @AutoClose private static TestSite site;

  @BeforeAll
  static void start() throws Exception {
    site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(9)
            .gateways(13)
            .start(TestSite::authorities);
  }

  private static JsonNode gateway(int number, int exitCode, String command, Object... options) {
    return site.gateway(number).json(exitCode, "gateway " + command, options);
  }

  private static JsonNode credit(
      int gateway, int exitCode, int account, String id, String... more) {
    return gateway(
        gateway,
        exitCode,
        "credit",
        more,
        "--to",
        site.address(account),
        "--amount=10",
        "--id",
        id);
  }

  private static void assertRefused(String code, JsonNode result) {
    assertEquals(code, result.path("code").asString(), result.toString());
  }

  private static void assertGain(int account, int units) throws Exception {
    try (MeshPay wallet = site.open(account)) {
      assertEquals(10_000 + units, wallet.balance("USD").intValueExact());
    }
  }

  @Test
  void aRestoredLedgerCreditsNothingTwice() throws Exception {
    Path backup = folder.resolve("monday.backup");
    Path ledger = site.gateway(6).file("gateway.books");
    credit(6, 0, 1, "monday");
    assertFalse(Files.exists(site.gateway(6).file(LastBackup.FILE)));
    gateway(6, 0, "backup", "--to", backup);
    assertTrue(Files.exists(site.gateway(6).file(LastBackup.FILE)));
    credit(6, 0, 1, "tuesday");
    byte[] key = Files.readAllBytes(site.files().gatewayWallet(6));
    gateway(6, 2, "backup", "--to", site.files().gatewayWallet(6));
    gateway(6, 1, "restore", "--from", site.files().gatewayWallet(6));
    assertArrayEquals(key, Files.readAllBytes(site.files().gatewayWallet(6)));
    gateway(6, 0, "status");

    Files.copy(backup, ledger, StandardCopyOption.REPLACE_EXISTING);
    assertRefused("LEDGER_BEHIND", credit(6, 1, 1, "tuesday"));
    Files.delete(site.gateway(6).file("gateway.ledger-marker"));
    assertRefused("LEDGER_BEHIND", credit(6, 1, 1, "tuesday"));
    JsonNode status = gateway(6, 1, "status");
    assertEquals(1, status.path("unknownPayments").asInt());
    assertEquals("0.00", status.path("tokens").path(0).path("owed").asString());

    assertEquals(1, gateway(6, 0, "restore", "--from", backup).path("recoveredPayments").asInt());
    assertEquals("shared", gateway(6, 0, "credit-ids").path("status").asString());
    assertEquals(1, credit(6, 0, 1, "wednesday").path("paidOut").asInt());
    assertEquals(1, credit(6, 0, 1, "tuesday").path("creditedBefore").asInt());
    assertGain(1, 30);
    gateway(6, 0, "status");
  }

  @Test
  void aLedgerOfAnotherCommitteeOrGatewayIsRefusedBeforeAnythingChanges() throws Exception {
    Path rehearsal = folder.resolve("rehearsal.backup");
    Path unnamed = folder.resolve("unnamed.backup");
    try (PrimaryLedger ledger = LedgerDatabase.openFile(rehearsal, () -> 0)) {
      ledger.book(List.of(new Credit("test", site.address(8), "USD", 500, "")));
      LedgerBackup.ofFile(rehearsal, unnamed);
      new RecoveryRepository(ledger).register(site.address(1));
    }
    Path neighbour = folder.resolve("neighbour.backup");
    credit(11, 0, 8, "neighbour");
    gateway(11, 0, "backup", "--to", neighbour);
    assertRefused("LEDGER_FOREIGN", credit(10, 1, 8, "own", "--books=" + rehearsal));
    assertRefused("LEDGER_FOREIGN", gateway(10, 1, "run", "--port=0", "--books=" + rehearsal));
    credit(10, 0, 8, "own");

    for (Path foreign : List.of(rehearsal, unnamed, neighbour)) {
      assertRefused("LEDGER_FOREIGN", gateway(10, 1, "restore", "--from", foreign));
      assertRefused("LEDGER_FOREIGN", gateway(10, 1, "restore", "--books=" + foreign));
    }
    assertEquals(1, credit(10, 0, 8, "own").path("creditedBefore").asInt());
    assertGain(8, 20);

    gateway(10, 0, "restore", "--from", neighbour, "--shared-with=gateway-11");
    assertEquals(1, credit(10, 0, 8, "neighbour").path("creditedBefore").asInt());
  }

  @Test
  void aCopyOfAnActiveGatewaysLedgerPaysNothing() throws Exception {
    Path original = site.gateway(12).file("gateway.books");
    Path copy = folder.resolve("active.books");
    credit(12, 0, 9, "paid");
    try (PrimaryLedger ledger = LedgerDatabase.openFile(original, () -> 0)) {
      ledger.book(List.of(new Credit("unpaid", site.address(9), "USD", 500, "")));
    }
    gateway(12, 0, "backup", "--to", copy);

    CommandRun withCopy = site.gateway(13).run("gateway resume", "--books=" + copy);
    gateway(12, 0, "resume");

    assertGain(9, 15);
    assertTrue(withCopy.err().contains("a copy of the ledger of gateway-12"), withCopy.toString());
    Files.delete(site.gateway(13).file("gateway.ledger-marker"));
    assertEquals(1, credit(13, 0, 9, "shared", "--books=" + original).path("paidOut").asInt());
  }

  @Test
  void repeatedListPaysNoSubtotalThatWasLeftOut() throws Exception {
    String rows = "id,name,amount\n1,Anna,10\n2,Ben,15\n%s4,Cleo,7\n";
    Path list = Files.writeString(folder.resolve("crew.csv"), rows.formatted(""));
    List<String> options = List.of("--file=" + list, "--new-wallets=" + folder.resolve("crew"));
    assertEquals(3, gateway(9, 0, "credit", options).path("paidOut").asInt());

    Files.writeString(list, rows.formatted("3,Kitchen,25\n"));
    JsonNode repeat = gateway(9, 1, "credit", options);
    assertRefused("SAME_PEOPLE", repeat);
    assertTrue(repeat.path("message").asString().contains("Delete line 4 if it is a total"));

    Files.writeString(list, rows.formatted("") + "5,Dora,22\n6,Emil,1\n");
    assertEquals(2, gateway(9, 0, "credit", options).path("paidOut").asInt(), "the list has grown");
  }

  @Test
  void lostLedgerIsRebuiltIncludingPaymentsOfEarlierVersions() throws Exception {
    try (MeshPay earlier = site.open(site.files().gatewayWallet(2))) {
      earlier.pay(0, site.address(2), "10 USD");
    }
    assertRefused("LEDGER_MISSING", credit(2, 1, 2, "old"));
    assertRefused("LEDGER_MISSING", gateway(2, 1, "withdrawals"));
    assertFalse(Files.exists(site.gateway(2).file("gateway.books")));
    JsonNode restored = gateway(2, 0, "restore");
    assertEquals("shared", gateway(2, 0, "credit-ids").path("status").asString());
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
  void theSignedBalanceClosesACreditWhoseCertificateIsLost() throws Exception {
    Path backup = folder.resolve("before.backup");
    Path file = site.gateway(8).file("gateway.books");
    String address = TestSite.address(site.files().gatewayWallet(8));
    credit(8, 0, 7, "first");
    gateway(8, 0, "backup", "--to", backup);
    credit(8, 0, 7, "lost");
    // This is the ledger of a gateway that was killed while it paid, after "restore --accept-gaps".
    Files.copy(backup, file, StandardCopyOption.REPLACE_EXISTING);
    Files.delete(site.gateway(8).file("gateway.ledger-marker"));
    try (PrimaryLedger ledger = LedgerDatabase.openFile(file, () -> 0)) {
      Credit first = ledger.after(0, 1).getFirst().credit();
      ledger.book(List.of(new Credit("desk: lost", first.account(), "USD", first.amount(), "")));
      assertTrue(ledger.assign(2, address, 1));
      new RecoveryRepository(ledger).recordOtherOrder(address, 1);
    }

    assertEquals("2", gateway(8, 1, "status").at("/lostCredits/0").asString());
    assertRefused("NOT_LOST", gateway(8, 1, "close-credit", "1"));
    assertRefused("CONTRADICTED", gateway(8, 1, "close-credit", "2", "--not-received"));
    assertEquals("paid_out", gateway(8, 0, "close-credit", "2").path("status").asString());

    assertEquals(0, gateway(8, 0, "status").path("lostCredits").size());
    assertEquals(0, gateway(8, 0, "resume").path("paidOut").asInt());
    assertGain(7, 20);
  }

  @Test
  void aRenamedListIsRecognizedAfterARestore() throws Exception {
    String list = "name,address,amount\nAnna,%s,5\n".formatted(site.address(4));
    gateway(7, 0, "credit", "--file", Files.writeString(folder.resolve("list.csv"), list));
    Files.delete(site.gateway(7).file("gateway.books"));
    gateway(7, 0, "restore");
    Path copy = Files.writeString(folder.resolve("copy.csv"), list);
    assertRefused("SAME_PEOPLE", gateway(7, 1, "credit", "--file", copy));
    JsonNode repeated = gateway(7, 0, "credit", "--file", copy, "--batch=list.csv");
    assertEquals(1, repeated.path("creditedBefore").asInt());
    assertGain(4, 5);
  }

  @Test
  void deskCommandsReadTheConfigurationBesideTheWallet() throws Exception {
    Path config = site.files().gatewayConfig(5);
    Files.writeString(config, Files.readString(config).replace("gateway.books", "other.books"));
    CommandRun run =
        Commands.expect(0, "gateway status", "--wallet", site.files().gatewayWallet(5));
    assertTrue(run.err().contains("has no ledger yet"), run.err());
    assertTrue(Files.exists(site.gateway(5).file("other.books")));
    assertFalse(Files.exists(site.gateway(5).file("gateway.books")));

    gateway(5, 1, "credit", "--to", TestSite.address(site.files().gatewayWallet(5)), "--amount=1");
    assertEquals("0.00", gateway(5, 0, "status").path("tokens").path(0).path("paidOut").asString());
  }

  @Test
  void runningGatewayPaysDeskCreditsAndHoldsLostWithdrawals() throws Exception {
    Path backup = folder.resolve("running.backup");
    try (var _ = site.gateway().start()) {
      assertEquals(1, credit(1, 0, 6, "desk").path("paidOut").asInt());
      assertGain(6, 10);
      assertRefused("WALLET_BUSY", gateway(1, 1, "restore"));
      try (MeshPay visitor = site.open(6);
          MeshPay stall = site.open(5)) {
        visitor.withdraw("cash", "1 USD");
        gateway(1, 0, "backup", "--to", backup);
        visitor.pay(stall.address(), "2 USD");
        stall.withdraw("cash", "2 USD");
      }
    }
    // A refund that is not yet recorded is not a discrepancy, but a withdrawal missing from the
    // ledger is.
    try (MeshPay visitor = site.open(6)) {
      visitor.pay(TestSite.address(site.files().gatewayWallet(1)), "4 USD");
    }
    gateway(1, 0, "status");
    Path copy = Files.copy(backup, folder.resolve("copy.books"));
    Path marker = site.gateway(1).file("gateway.ledger-marker");
    Path aside = Files.move(marker, folder.resolve("marker"));
    CommandRun status = site.gateway().expect(1, "gateway status", "--books=" + copy);
    assertTrue(status.out().contains("lacks withdrawals of 2.00"), status.out());
    Files.move(aside, marker, StandardCopyOption.REPLACE_EXISTING);

    // The whole directory is rolled back, so only the authorities show that the ledger is behind.
    credit(1, 0, 6, "after the backup");
    Files.copy(backup, site.gateway(1).file("gateway.books"), StandardCopyOption.REPLACE_EXISTING);
    Files.deleteIfExists(site.gateway(1).file("gateway.books-wal"));
    Files.delete(site.gateway(1).file("gateway.ledger-marker"));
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
