package io.meshpay.gateway.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.list.CreditLine;
import io.meshpay.gateway.list.CreditList;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BankStatementTest {
  private static final Committee COMMITTEE = TestCommittee.of(1, 1, 1, 1).committee();
  private static final String ANNA = Address.format(TestCommittee.key(1).publicKey());
  private static final String BEN = Address.format(TestCommittee.key(2).publicKey());

  /** It stays empty, because every reading is a dry run. */
  private static @Nullable PrimaryLedger ledger;

  @BeforeAll
  static void open(@TempDir Path folder) throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("gateway.books"), () -> 0);
  }

  @AfterAll
  static void close() {
    Objects.requireNonNull(ledger).close();
  }

  private static String document(int version, String... statements) {
    return """
    <?xml version="1.0" encoding="UTF-8"?>
    <Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.%02d"><BkToCstmrStmt>
    <GrpHdr><MsgId>1</MsgId></GrpHdr>%s</BkToCstmrStmt></Document>\
    """
        .formatted(version, String.join("", statements));
  }

  private static String statement(String... entries) {
    return "<Stmt><Id>7</Id><Acct><Id><IBAN>DE89370400440532013000</IBAN></Id></Acct>"
        + String.join("", entries)
        + "</Stmt>";
  }

  private static String entry(String amount, String reference, String text, String... more) {
    return """
    <Ntry><NtryRef>1</NtryRef><Amt Ccy="USD">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>
    <BookgDt><Dt>2026-12-21</Dt></BookgDt><AcctSvcrRef>%s</AcctSvcrRef>
    <NtryDtls><TxDtls>%s<RltdPties><Dbtr><Nm>Anna</Nm></Dbtr></RltdPties>
    <RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>\
    """
        .formatted(amount, reference, String.join("", more), text);
  }

  private static CreditList read(String document) throws Exception {
    return readIn(document, "UTF-8", null);
  }

  private static List<String> ids(CreditList read) {
    assertEquals(List.of(), read.problems());
    return read.lines().stream().map(CreditLine::id).toList();
  }

  private static String problem(String entry) throws Exception {
    CreditList read = read(document(2, statement(entry)));
    assertEquals(List.of(), read.lines());
    assertEquals(1, read.problems().size());
    return read.problems().getFirst();
  }

  @Test
  void creditsAddressInRemittanceText() throws Exception {
    CreditList read = read(document(2, statement(entry("12.50", "4711", "For me " + ANNA))));
    // Ledgers and the mesh store the id, so it must never change.
    assertEquals(
        List.of(
            new CreditLine(
                "entry 1",
                "2026-12-21/cbb922b8c18e35e9a2b545a9/1",
                "Anna",
                "",
                ANNA,
                "USD",
                1_250)),
        read.lines());
  }

  @Test
  void parsesNewerCamtVersions() throws Exception {
    String old = entry("12.5", "4711", ANNA);
    String later =
        old.replace("<Sts>BOOK</Sts>", "<Sts><Cd>BOOK</Cd></Sts>")
            .replace("<Dbtr><Nm>Anna</Nm></Dbtr>", "<Dbtr><Pty><Nm>Anna</Nm></Pty></Dbtr>");
    assertEquals(read(document(2, statement(old))), read(document(13, statement(later))));
  }

  @Test
  void versionOneHasNoEntryDetailsElement() throws Exception {
    String later = document(2, statement(entry("12.5", "4711", ANNA)));
    String first =
        later.replaceAll("</?NtryDtls>", "").replace("BkToCstmrStmt", "BkToCstmrStmtV01");
    assertEquals(read(later), read(first));
  }

  @Test
  void findsWrappedOrUpperCaseAddress() throws Exception {
    String broken = ANNA.substring(0, 20) + " \n" + ANNA.substring(20, 40) + "</Ustrd><Ustrd>";
    for (String text :
        List.of(
            broken + ANNA.substring(40) + " thanks",
            "SVWZ+" + ANNA.toUpperCase(Locale.ROOT),
            "mp1 is mine: " + ANNA + ANNA)) {
      assertEquals(1, ids(read(document(2, statement(entry("1", "4711", text))))).size(), text);
    }
  }

  @Test
  void reportsUncreditableEntryWithPayerAmountAndReference() throws Exception {
    assertEquals(
        "entry 1: 20.00 USD from Anna on 2026-12-21, reference 4711: it names no address (mp1...)."
            + " If it is a top-up, credit it with --to, --amount and --id ID",
        problem(entry("20.00", "4711", "for the party")).replaceFirst("\\S+$", "ID"));
    assertTrue(
        problem(entry("20", "1", ANNA.replace("q", "p"))).contains("its address is invalid"));
    assertTrue(problem(entry("20", "1", ANNA + " " + BEN)).contains("it names several addresses"));
    assertTrue(
        problem(entry("20", "1", ANNA).replace("USD", "SEK"))
            .contains("the committee has no token SEK"));
    assertTrue(problem(entry("20.001", "1", ANNA)).contains("has more decimals than USD"));
    assertEquals("entry 1: \"-20\" is not a valid amount", problem(entry("-20", "1", ANNA)));
  }

  @Test
  void onlyBookedCreditsCount() throws Exception {
    String credit = entry("20", "1", ANNA);
    for (String other :
        List.of(credit.replace("BOOK", "PDNG"), credit.replace("CRDT", "DBIT"), statement())) {
      assertEquals(List.of(), ids(read(document(2, statement(other)))));
    }
    assertTrue(
        problem(credit.replace("<Sts>", "<RvslInd>true</RvslInd><Sts>"))
            .contains("it returns or reverses a debit"));
    assertTrue(
        problem(credit.replace("CRDT</CdtDbtInd>", "DBIT</CdtDbtInd><RvslInd>true</RvslInd>"))
            .endsWith("If it was credited, the money is still with " + ANNA));
  }

  @Test
  void paymentIdIsStableAcrossStatementsWithoutBankReference() throws Exception {
    String first = entry("20", "NOTPROVIDED", ANNA, "<Refs><EndToEndId>rent</EndToEndId></Refs>");
    String second = first.replace("2026-12-21", "2026-12-22");
    List<String> days = ids(read(document(2, statement(first, first), statement(first, second))));
    assertEquals(3, days.size(), "the statements overlap");
    assertEquals(days.get(0).replaceFirst("1$", "2"), days.get(1), "two equal payments on one day");
    assertTrue(days.get(2).startsWith("2026-12-22/"), "the same payment on the next day");
    String renumbered = first.replace("<NtryRef>1<", "<NtryRef>8<");
    assertEquals(
        days.subList(0, 1),
        ids(read(document(2, statement(renumbered)).replace("<Id>7<", "<Id>8<"))));
  }

  private static String batch(String booked, String second) {
    String details =
        "<TxDtls><Refs><AcctSvcrRef>%s</AcctSvcrRef></Refs>%s"
            + "<RmtInf><Ustrd>%s</Ustrd></RmtInf></TxDtls>";
    return """
    <Ntry><Amt Ccy="USD">%s</Amt><CdtDbtInd>CRDT</CdtDbtInd><Sts>BOOK</Sts>
    <AcctSvcrRef>all</AcctSvcrRef><NtryDtls>%s%s</NtryDtls></Ntry>\
    """
        .formatted(
            booked,
            details.formatted("a", "<Amt Ccy=\"USD\">5.00</Amt>", ANNA),
            details.formatted("", second, BEN));
  }

  @Test
  void creditsEachPaymentOfABatchEntry() throws Exception {
    String second = "<AmtDtls><TxAmt><Amt Ccy=\"USD\">2.50</Amt></TxAmt></AmtDtls>";
    CreditList read = read(document(2, statement(batch("7.50", second))));
    assertEquals(List.of(ANNA, BEN), read.lines().stream().map(CreditLine::address).toList());
    assertEquals(List.of(500L, 250L), read.lines().stream().map(CreditLine::amount).toList());
    assertTrue(
        problem(batch("7.00", second)).contains("its payments total 7.50, but 7.00 was booked"));
    assertTrue(problem(batch("7.50", "")).contains("some of its payments have no amount"));
    String alone = entry("7.50", "1", ANNA);
    String counted = "<NtryDtls><Btch><NbOfTxs>3</NbOfTxs></Btch>";
    assertTrue(problem(alone.replace("<NtryDtls>", counted)).contains("3 payments were booked"));
    String salaries = alone.replace("<NtryDtls>", counted).replace("CRDT", "DBIT");
    assertEquals(List.of(), ids(read(document(2, statement(salaries)))));
  }

  @Test
  void rejectsOtherMessageTypes() {
    String document = document(2, statement()).replace("BkToCstmrStmt", "CstmrCdtTrfInitn");
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> read(document));
    assertTrue(String.valueOf(refused.getMessage()).contains("not a bank statement"));
  }

  /** By default, the JDK's parser allows only 100,000 entity references per document. */
  @Test
  void acceptsManyPredefinedEntities() throws Exception {
    String paid = entry("1", "1", ANNA + "&amp;".repeat(60_000));
    assertEquals(2, ids(read(document(2, statement(paid, paid)))).size());
  }

  @Test
  void rejectsAnAmountOfAMillionDigits() {
    String document = document(2, statement(entry("1", "1", ANNA)));
    String huge = document.replace("</Amt>", "0".repeat(1_000_000) + "</Amt>");
    String refusal = assertThrows(IllegalArgumentException.class, () -> read(huge)).toString();
    assertTrue(refusal.contains("<Amt> is longer than"), refusal);
  }

  /** Entities in a document type can refer to files or expand without limit. */
  @Test
  void rejectsDocumentType() {
    String type = "<!DOCTYPE Document [<!ENTITY x SYSTEM \"file:/etc/hostname\">]>";
    for (String document :
        List.of(
            document(2, statement(entry("1", "1", ANNA))).replace("<Document", type + "<Document"),
            document(2, statement(entry("1", "1", "&x;")))
                .replace("<Document", type + "<Document"))) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> read(document));
      assertTrue(String.valueOf(refused.getMessage()).contains("DOCTYPE"), refused.getMessage());
    }
  }

  @Test
  void resultIsIndependentOfFileEncoding() throws Exception {
    String document = document(2, statement(entry("1", "1", ANNA).replace("Anna", "Zo\u00eb")));
    CreditList plain = read(document);
    assertEquals("Zo\u00eb", plain.lines().getFirst().name());
    assertEquals(plain, read("\ufeff" + document));
    assertEquals(plain, read("\r\n\r\n" + document.replace("\n", "\r\n")));
    assertEquals(plain, readIn(document, "UTF-16", null));
    assertEquals(plain, readIn(document.replace("UTF-8", "windows-1252"), "windows-1252", null));
    assertEquals(plain, readIn("\n" + document.replace("UTF-8", "Cp1252"), "windows-1252", null));
    assertEquals(plain, read(document.replace("UTF-8", "utf8")));
    Charset windows = Charset.forName("windows-1252");
    assertEquals(plain, readIn(document, "windows-1252", windows), "as --encoding says");
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> readIn(document, "windows-1252", null));
    assertTrue(String.valueOf(refused.getMessage()).contains("--encoding"), refused.getMessage());
  }

  private static CreditList readIn(String document, String encoding, @Nullable Charset named)
      throws Exception {
    return BankStatement.read(
            List.of(document.getBytes(Charset.forName(encoding))),
            EncodingChoice.option(named),
            COMMITTEE)
        .reconcile(Objects.requireNonNull(ledger), true)
        .credits();
  }

  @Test
  void fuzzedStatementIsParsedOrRejected() throws Exception {
    SplittableRandom random = Seed.splittable();
    String whole = document(8, statement(entry("1", "1", ANNA), batch("5", "")));
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      int from = random.nextInt(whole.length());
      int to = Math.min(whole.length(), from + random.nextInt(40));
      int other = random.nextInt(whole.length() - 40);
      String changed =
          whole.substring(0, from)
              + whole.substring(other, other + random.nextInt(40))
              + whole.substring(to);
      try {
        read(changed).lines().forEach(each -> assertTrue(each.amount() > 0));
      } catch (IllegalArgumentException refused) {
        assertTrue(!String.valueOf(refused.getMessage()).isEmpty());
      }
    }
  }
}
