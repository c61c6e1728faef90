package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.withdrawal.PayoutDetailsLog;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests {@code gateway withdrawals} on a ledger with a pending (1), a held (2) and a contradicted
 * (3) withdrawal.
 */
@Tag("slow")
final class GatewayWithdrawalsTest {
  private static final PublicKey GATEWAY = TestCommittee.key(50).publicKey();
  private static final String IBAN = "DE02120300000000202051";

  @TempDir private Path folder;

  @BeforeEach
  void book() throws Exception {
    Files.writeString(
        folder.resolve("committee.json"),
        CommitteeJson.write(TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY).committee()));
    try (PrimaryLedger ledger = LedgerTemplate.openFile(folder.resolve("gateway.books"), () -> 1)) {
      WithdrawalRepository books = ledger.withdrawals();
      // The command would deliver a pending receipt, and these tests have no authorities.
      var _ =
          books.adopt(
              new WithdrawalRecord(
                  "mp1anna",
                  0,
                  "USD",
                  500,
                  IBAN + " Anna",
                  true,
                  Address.format(GATEWAY),
                  "c0",
                  "r"));
      var _ = books.adopt(withdrawal(1));
      long id = books.recordOutcome(withdrawal(2)).id();
      books.markAcknowledged(id);
      assertTrue(books.contradicted(id));
    }
  }

  private static WithdrawalRecord withdrawal(long number) {
    return new WithdrawalRecord(
        "mp1anna",
        number,
        "USD",
        500,
        IBAN + " Anna",
        false,
        Address.format(GATEWAY),
        "c" + number,
        "r");
  }

  private JsonNode run(int exitCode, String... more) {
    List<String> words = new ArrayList<>(List.of("withdrawals", "--json"));
    words.add("--wallet=" + folder.resolve("gateway.wallet"));
    words.add("--committee=" + folder.resolve("committee.json"));
    words.addAll(List.of(more));
    StringWriter out = new StringWriter();
    CommandLine command = new CommandLine(new GatewayCommand());
    command.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(new StringWriter()));
    assertEquals(exitCode, command.execute(words.toArray(String[]::new)), out.toString());
    return JsonMapper.shared().readTree(out.toString());
  }

  private JsonNode order(int exitCode, String file) {
    return run(
        exitCode,
        "--pain001=" + folder.resolve(file),
        "--debtor-name=Market",
        "--debtor-iban=DE89370400440532013000");
  }

  @Test
  void blockedWithdrawalsAreNeitherOrderedNorExported() throws Exception {
    JsonNode listed = order(0, "order.xml");
    assertTrue(listed.path("payable").isEmpty());
    assertEquals(
        List.of("held", "contradicted"), listed.path("notPayable").findValuesAsString("status"));
    assertFalse(Files.exists(folder.resolve("order.xml")));
    var _ = run(0, "--csv=" + folder.resolve("sheet.csv"));
    assertEquals(1, Files.readAllLines(folder.resolve("sheet.csv")).size());
  }

  @Test
  void aDeskWithdrawalIsNotExportedAndOnlyItsFirstPayoutIsRecorded() throws Exception {
    Path file = folder.resolve("gateway.books");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
      for (long number = 3; number < 5; number++) {
        WithdrawalRecord cash =
            new WithdrawalRecord(
                "mp1anna",
                number,
                "USD",
                500,
                "cash:00",
                false,
                Address.format(GATEWAY),
                "c" + number,
                "r");
        ledger.withdrawals().markAcknowledged(ledger.withdrawals().recordOutcome(cash).id());
      }
    }
    JsonNode listed = run(0, "--csv=" + folder.resolve("sheet.csv"));
    assertEquals(List.of("true", "true"), listed.path("payable").findValuesAsString("atDesk"));
    assertEquals(1, Files.readAllLines(folder.resolve("sheet.csv")).size());

    var _ = run(0, "--paid", "4");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
      assertFalse(ledger.payouts().reserve(4, new Payout.Payer(Channel.DESK, "treasurer", "desk")));
      assertTrue(ledger.payouts().reserve(5, new Payout.Payer(Channel.DESK, "treasurer", "desk")));
    }
    assertEquals("NOT_PAYABLE", run(1, "--paid", "5").path("code").asString());
  }

  /** Fault L3. */
  @Test
  void cashIsHandedOutOnlyAfterAReservationAndBothKindsOfEntryAreLogged() throws Exception {
    Path file = folder.resolve("gateway.books");
    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
      var _ = ledger.withdrawals().adopt(withdrawal(3).withRecipient("cash:00"));
      ledger
          .withdrawals()
          .markAcknowledged(
              ledger.withdrawals().recordOutcome(withdrawal(4).withRecipient("cash:00")).id());
    }
    JsonNode before = run(0);
    assertEquals("NOT_PAYABLE", run(1, "--pay", "4").path("code").asString());
    assertEquals("NOT_PAYABLE", run(1, "--paid", "4").path("code").asString());
    var _ = run(2, "--pay", "5", "--csv", folder.resolve("missing/sheet.csv").toString());
    assertEquals(before, run(0));

    assertTrue(
        run(0, "--paid", "4", "--reference", "anna")
            .path("done")
            .asString()
            .startsWith("Recorded withdrawal 4"));
    assertTrue(
        run(0, "--pay", "5")
            .path("done")
            .asString()
            .endsWith("Now pay 5.00 USD in cash to cash:00."));
    assertEquals("NOT_PAYABLE", run(1, "--pay", "5").path("code").asString());

    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
      assertEquals(
          List.of("payout-recorded", "payout-reserved"),
          ledger
              .transactions()
              .query("SELECT action FROM site_action ORDER BY id", row -> row.getString(1)));
      assertEquals(-1_000, ledger.journal().balances("USD").get(Channel.SAFE.account()));
    }
  }

  /** Fault L2. */
  @Test
  void anOrderPaysAStallsCurrentPayeeAndIsStoredForTheConsole() throws Exception {
    Path file = folder.resolve("gateway.books");
    String corrected = "DE02500105170137075030";
    var _ = run(0, "--release", "2");
    for (boolean isSuspended : List.of(true, false)) {
      try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
        new Payees(ledger.transactions())
            .set("mp1anna", new Payees.Payee("tea", Channel.BANK, "Tea " + corrected, isSuspended));
      }
      JsonNode listed = run(0);
      assertEquals(isSuspended, listed.path("payable").isEmpty());
      assertEquals(
          isSuspended,
          listed.path("notPayable").findValuesAsString("status").contains("suspended"));
      assertEquals(isSuspended, order(0, "order.xml").path("order").asString().isEmpty());
    }
    try (PrimaryLedger ledger = LedgerTemplate.openFile(file, () -> 1)) {
      BankOrderRepository orders = new BankOrderRepository(ledger);
      String document = orders.document(orders.newest(9).getFirst());
      assertEquals(document, Files.readString(folder.resolve("order.xml")));
      assertTrue(document.contains(corrected) && !document.contains(IBAN), document);
    }
  }

  @Test
  void refusedDecisionsChangeNothing() {
    JsonNode before = run(0);
    for (String number : List.of("1", "3", "9")) {
      assertEquals("NOT_PAYABLE", run(1, "--paid", number).path("code").asString());
      assertEquals("NOT_HELD", run(1, "--release", number).path("code").asString());
    }
    assertEquals("NOT_CONTRADICTED", run(1, "--resolve", "2").path("code").asString());
    assertEquals(before, run(0));
  }

  @Test
  void aReversedWithdrawalIsNotReleased() throws Exception {
    try (PrimaryLedger ledger = openLedger()) {
      WithdrawalRecord held = ledger.withdrawals().after(1, 1).getFirst().withdrawal();
      var _ = ledger.book(List.of(held.reversal()), Channel.TERMINAL);
    }
    JsonNode before = run(0);

    assertEquals("PAID_AT_DESK", run(1, "--release", "2").path("code").asString());
    assertEquals(before, run(0));
  }

  @Test
  void aReleasedWithdrawalIsNotOrderedAgainFromABackup() throws Exception {
    assertEquals(
        List.of("2"), run(0, "--release", "2").path("payable").findValuesAsString("number"));
    Path backup = Files.copy(folder.resolve("gateway.books"), folder.resolve("backup"));
    assertFalse(order(0, "first.xml").path("order").asString().isEmpty());
    Files.copy(backup, folder.resolve("gateway.books"), StandardCopyOption.REPLACE_EXISTING);
    assertEquals("LEDGER_BEHIND", order(1, "second.xml").path("code").asString());
    assertFalse(Files.exists(folder.resolve("second.xml")));
  }

  @Test
  void whatRootWritesGoesToTheOwnerOfTheDirectory() throws Exception {
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
    UserPrincipal service =
        folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
    Files.setOwner(folder, service);
    Path older =
        Files.setLastModifiedTime(folder.resolve("committee.json"), FileTime.fromMillis(0));
    Path sheet = Files.createDirectory(folder.resolve("lists")).resolve("payable.csv");
    var _ = run(0, "--release", "2", "--csv", sheet.toString());
    assertEquals(service, Files.getOwner(folder.resolve("gateway.ledger-marker")));
    assertEquals(service, Files.getOwner(sheet));
    assertEquals("root", Files.getOwner(older).getName());
  }

  private String adoptWithoutDetails(PayoutDetails details) throws Exception {
    try (PrimaryLedger ledger = openLedger()) {
      var _ = ledger.withdrawals().adopt(withdrawal(3).withRecipient(details.commitment()));
    }
    return lastRecipient(run(0));
  }

  private PrimaryLedger openLedger() throws Exception {
    return LedgerTemplate.openFile(folder.resolve("gateway.books"), () -> 1);
  }

  private static String lastRecipient(JsonNode listed) {
    return listed.path("notPayable").path(2).path("to").asString();
  }

  @Test
  void payerSuppliesLostDetailsWithTheirCode() throws Exception {
    PayoutDetails details = new PayoutDetails("ab".repeat(16), IBAN + ", Erika");
    assertEquals(details.commitment(), adoptWithoutDetails(details));
    JsonNode refused = run(1, "--details", details.code(), IBAN + ", Mallory");
    assertEquals("DETAILS_MISMATCH", refused.path("code").asString());
    assertEquals(details.commitment(), lastRecipient(run(0)));
    assertEquals(
        details.text(), lastRecipient(run(0, "--details", "ABAB ".repeat(8), details.text())));
  }

  @Test
  void restoreReadsDetailsFromTheLogDespiteDamagedLines() throws Exception {
    PayoutDetails details = new PayoutDetails("ab".repeat(16), IBAN + ", Zoë 100%");
    var _ = adoptWithoutDetails(details);
    byte[] garbage = new byte[20_000];
    Seed.random().nextBytes(garbage);
    Files.write(folder.resolve("gateway.payout-details"), garbage);
    PayoutDetailsLog log = PayoutDetailsLog.beside(folder.resolve("gateway.wallet"));
    log.append(details);
    try (PrimaryLedger ledger = openLedger()) {
      log.restoreTo(ledger.withdrawals());
    }
    assertEquals(details.text(), lastRecipient(run(0)));
  }
}
