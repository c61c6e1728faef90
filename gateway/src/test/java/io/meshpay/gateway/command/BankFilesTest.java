package io.meshpay.gateway.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.CamtFixtures;
import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.bank.TestBankImporter;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the gateway commands that import bank statements and write bank payment orders. */
final class BankFilesTest {
  private static final PublicKey GATEWAY = TestCommittee.key(50).publicKey();
  private static final String IBAN = "DE02 1203 0000 0000 2020 51";
  private static final String ANNA = Address.format(TestCommittee.key(1).publicKey());

  @TempDir private Path directory;

  @BeforeEach
  void setUp() throws Exception {
    Files.writeString(
        directory.resolve("committee.json"),
        CommitteeJson.write(TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY).committee()));
  }

  private PrimaryLedger ledger() throws Exception {
    return LedgerTemplate.openFile(directory.resolve("gateway.books"), System::currentTimeMillis);
  }

  private BookedWithdrawal withdraw(long number, long amount, String to) throws Exception {
    try (PrimaryLedger ledger = ledger()) {
      BookedWithdrawal ended =
          ledger
              .withdrawals()
              .recordOutcome(
                  new WithdrawalRecord(
                      "mp1anna",
                      number,
                      "USD",
                      amount,
                      to,
                      false,
                      Address.format(GATEWAY),
                      "of " + number,
                      "receipt"));
      ledger.withdrawals().markAcknowledged(ended.id());
      return ledger.withdrawals().after(ended.id() - 1, 1).getFirst();
    }
  }

  private JsonNode run(int exitCode, String command, Object... more) {
    List<String> words = new ArrayList<>(List.of(command, "--json"));
    words.add("--wallet=" + directory.resolve("gateway.wallet"));
    words.add("--committee=" + directory.resolve("committee.json"));
    for (Object each : more) {
      words.add(each.toString());
    }
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    assertEquals(
        exitCode,
        new CommandLine(new GatewayCommand())
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(words.toArray(String[]::new)),
        () -> out + "" + err);
    return JsonMapper.shared().readTree(out.toString());
  }

  private JsonNode order(int exitCode, String file, String... more) {
    List<Object> words =
        new ArrayList<>(
            List.of(
                "--pain001",
                directory.resolve(file),
                "--debtor-name",
                "Market",
                "--debtor-iban",
                IBAN));
    words.addAll(List.of(more));
    return run(exitCode, "withdrawals", words.toArray());
  }

  private Path statement(String entries) throws Exception {
    Path file = directory.resolve("a list, by its name.csv");
    Files.writeString(
        file,
        "<Document><BkToCstmrStmt><Stmt><Acct><Id><IBAN>DE1</IBAN></Id></Acct>"
            + entries
            + "</Stmt></BkToCstmrStmt></Document>");
    return file;
  }

  private static String entry(String kind, String amount, String name, String text) {
    return """
    <Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>%s</CdtDbtInd><Sts><Cd>BOOK</Cd></Sts>
    <AcctSvcrRef>B%s</AcctSvcrRef><NtryDtls><TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs>
    <RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>\
    """
        .formatted(amount, kind, amount, name, text);
  }

  @Test
  void eachWithdrawalIsInOnlyOneOrder() throws Exception {
    BookedWithdrawal first = withdraw(0, 2_000, IBAN + ", Zo\u00eb");
    BookedWithdrawal cash = withdraw(1, 500, "cash desk");
    JsonNode written = order(0, "one.xml");
    String order = written.path("order").asString();
    assertTrue(Files.readString(directory.resolve("one.xml")).contains(PayoutEndToEndId.of(first)));
    assertEquals(order, written.path("payable").path(0).path("order").asString());
    assertFalse(written.path("payable").path(1).path("byBank").asBoolean(), cash.toString());

    assertEquals("", order(0, "two.xml").path("order").asString());
    assertFalse(Files.exists(directory.resolve("two.xml")));
    BookedWithdrawal second = withdraw(2, 100, IBAN);
    order(0, "three.xml");
    String third = Files.readString(directory.resolve("three.xml"));
    assertTrue(
        third.contains(PayoutEndToEndId.of(second)) && !third.contains(PayoutEndToEndId.of(first)));

    order(0, "four.xml", "--again", order);
    String fourth = Files.readString(directory.resolve("four.xml"));
    assertTrue(
        fourth.contains("withdrawal " + first.id() + "<")
            && !fourth.contains("withdrawal " + second.id() + "<"));
    assertFalse(fourth.contains(PayoutEndToEndId.of(first)), "each transfer has its own id");
  }

  @Test
  void failedOrderReservesNoWithdrawal() throws Exception {
    withdraw(0, 2_000, IBAN);
    Files.writeString(directory.resolve("there.xml"), "not sent yet");
    order(2, "there.xml");
    order(2, "no-such-folder/one.xml");
    order(2, "one.xml", "--debtor-iban", "DE03120300000000202051");
    order(2, "one.xml", "--again", "MP-1-1");
    run(2, "withdrawals", "--again", "MP-1-1");
    assertEquals("not sent yet", Files.readString(directory.resolve("there.xml")));
    try (PrimaryLedger ledger = ledger()) {
      assertEquals("", ledger.withdrawals().payable(1).getFirst().reference());
    }
  }

  @Test
  void statementReportsTopUpsAndPayouts() throws Exception {
    BookedWithdrawal paid = withdraw(0, 2_000, IBAN);
    BookedWithdrawal other = withdraw(1, 500, IBAN);
    Path file =
        statement(
            entry("CRDT", "12.50", "x", ANNA)
                + entry("DBIT", "20.00", PayoutEndToEndId.of(paid), "")
                + entry("DBIT", "4.99", PayoutEndToEndId.of(other), "")
                + entry("CRDT", "7.00", "NOTPROVIDED", "for Ben")
                + entry("CRDT", "5.00", PayoutEndToEndId.of(other), ANNA)
                    .replace("<Sts>", "<RvslInd>true</RvslInd><Sts>"));
    JsonNode trial = run(1, "credit", "--file", file, "--dry-run");
    assertEquals("12.50", trial.path("amount").asString());
    assertEquals(1, trial.path("paidWithdrawals").size());
    assertEquals("1", trial.path("paidWithdrawals").path(0).asString());
    assertEquals(
        List.of(
            "entry 3: 4.99 USD, reference B4.99: it names a payout of another amount",
            "entry 4: 7.00 USD, reference B7.00: it names no address (mp1...). If it is a top-up,"
                + " credit it with --to, --amount and --id ID"),
        trial
            .path("problems")
            .valueStream()
            .map(each -> each.asString().replaceFirst("undated/\\S+$", "ID"))
            .toList());
    assertEquals("2", trial.path("returnedWithdrawals").path(0).asString());
    try (PrimaryLedger ledger = ledger()) {
      assertEquals(List.of(), ledger.after(0, 10));
      assertEquals(List.of(paid, other), ledger.withdrawals().payable(10));
    }
    run(2, "credit", "--file", file, "--dry-run", "--batch", "again");
  }

  @Test
  void booksAndUndoesAFailedPayout() throws Exception {
    String id = PayoutEndToEndId.of(withdraw(0, 2_000, IBAN));
    try (PrimaryLedger ledger = ledger()) {
      new TestBankImporter(ledger)
          .read(
              Files.readString(
                  statement(entry("DBIT", "20.00", id, "") + entry("CRDT", "17.00", "", ""))));
    }
    String entry = run(1, "bank").at("/entries/0/entry").asString();
    run(2, "bank", "--book", entry, "--as=gift");
    run(1, "bank", "--book", entry, "--as=failed-payout", "--transfer", id);
    run(0, "bank", "--book", entry, "--as=failed-payout", "--transfer", id, "--charge=3");
    assertEquals("FAILED", run(0, "bank", "--all").at("/transfers/0/state").asString());
    try (PrimaryLedger ledger = ledger()) {
      TestBankImporter importer = new TestBankImporter(ledger);
      String proven =
          Files.readString(
              statement(
                  CamtFixtures.reversed(entry("CRDT", "17.00", id.replace("MP-1-", "MP-9-"), ""))));
      assertTrue(importer.problems(proven).contains("it was booked otherwise"));
    }
    for (String step : List.of("--undo=" + entry, "--failed=" + id, "--not-failed=" + id)) {
      assertEquals(
          step.startsWith("--failed") ? "FAILED" : "DONE",
          run(0, "bank", "--all", step).at("/transfers/0/state").asString());
    }
  }

  @Test
  void splitsAnEntry() throws Exception {
    try (PrimaryLedger ledger = ledger()) {
      new TestBankImporter(ledger)
          .read(Files.readString(statement(entry("DBIT", "20.00", "", ""))));
    }
    String entry = run(1, "bank").at("/entries/0/entry").asString();
    run(1, "bank", "--book", entry, "--as=split", "--parts=12,50+7,50");
    JsonNode part =
        run(0, "bank", "--book", entry, "--as=split", "--parts=12.50+7.5").at("/entries/1");
    assertEquals("-7.5", part.path("amount").asString());
    assertEquals(entry, part.path("partOf").asString());
    run(0, "bank", "--book", part.path("entry").asString(), "--as=charge");
    run(1, "bank", "--undo", entry);
  }

  @Test
  void aReturnAndItsTransferNameTheRecipientOfThatTime() throws Exception {
    BookedWithdrawal withdrawal = withdraw(0, 2_000, IBAN);
    order(0, "one.xml");
    run(0, "bank", "--failed", PayoutEndToEndId.of(withdrawal));
    String parties =
        "<RltdPties><Dbtr><Nm>Market</Nm></Dbtr><DbtrAcct><Id><IBAN>DE1</IBAN></Id></DbtrAcct><Cdtr><Nm>Anna</Nm></Cdtr></RltdPties>";
    try (PrimaryLedger ledger = ledger()) {
      ledger.payouts().order(withdrawal.withRecipient("corrected"), "second", "olga");
      new TestBankImporter(ledger)
          .read(
              Files.readString(
                  statement(
                      CamtFixtures.credit(
                          12,
                          20,
                          "R",
                          CamtFixtures.transaction("", parties, CamtFixtures.RETURN)))));
    }
    JsonNode listed = run(1, "bank", "--all");
    assertEquals("Anna", listed.at("/entries/0/party").asString());
    assertEquals(IBAN, listed.at("/transfers/1/to").asString());
  }

  @Test
  void importsZippedStatements() throws Exception {
    byte[] day = Files.readAllBytes(statement(entry("CRDT", "12.50", "x", ANNA)));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (String name : List.of("monday.xml", "tuesday.xml")) {
        out.putNextEntry(new ZipEntry(name));
        out.write(day);
      }
      for (String name : List.of("week/.DS_Store", "week/._monday.xml", "Thumbs.db")) {
        out.putNextEntry(new ZipEntry(name));
        out.write(new byte[] {0, 0, 0, 1});
      }
    }
    Path file = Files.write(directory.resolve("week.zip"), bytes.toByteArray());
    JsonNode trial = run(0, "credit", "--file", file, "--dry-run");
    assertEquals(1, trial.path("credits").asInt());
    assertEquals(1, trial.path("creditedBefore").asInt(), "Tuesday's has Monday's again");
  }

  @Test
  void csvExportEscapesFormulasAndSeparators() throws Exception {
    withdraw(0, 2_000, "=HYPERLINK(\"http://example.org\"), \"Zo\u00eb\"");
    withdraw(1, 500, IBAN);
    withdraw(2, 100, "cash;desk");
    Path sheet = directory.resolve("payable.csv");
    run(0, "withdrawals", "--csv", sheet);
    List<String> lines = List.of(Files.readString(sheet).split("\r\n"));
    assertEquals("\ufeffnumber,amount,token,to,iban,address,ended_at,order", lines.getFirst());
    assertTrue(
        lines
            .get(1)
            .startsWith(
                "1,20.00,USD,\"'=HYPERLINK(\"\"http://example.org\"\"), \"\"Zo\u00eb\"\"\",,mp1anna,"),
        lines.get(1));
    assertTrue(lines.get(2).startsWith("2,5.00,USD," + IBAN + ",DE02120300000000202051,"));
    assertTrue(lines.get(3).contains(",\"cash;desk\","), lines.get(3));
  }
}
