package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.ACCOUNT;
import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.amount;
import static io.meshpay.gateway.bank.CamtFixtures.bankReference;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.endToEndId;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.reversed;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.gateway.list.ShortHash;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life cycle of payments across bank files. */
@Tag("slow")
final class ReconciliationTest {
  private static final String ANNA = TestBankImporter.address(1);
  private static final String BEN = TestBankImporter.address(2);
  private static final String FOR_ANNA = transaction(ANNA);
  private static final long AUGUST_20 = Instant.parse("2026-08-20T12:00:00Z").toEpochMilli();

  private final TestBankImporter importer;
  private final WithdrawalRepository withdrawals;

  ReconciliationTest(@TempDir Path folder) throws Exception {
    importer =
        new TestBankImporter(
            LedgerTemplate.openFile(folder.resolve("gateway.books"), () -> AUGUST_20));
    withdrawals = importer.ledger().withdrawals();
  }

  @AfterEach
  void close() {
    importer.ledger().close();
  }

  private void assertClean(String... files) throws Exception {
    assertEquals("", importer.problems(files));
  }

  private String assertProblem(String file, String... parts) throws Exception {
    String problems = importer.problems(file);
    for (String part : parts) {
      assertTrue(problems.contains(part), problems);
    }
    return problems;
  }

  private void book(String key, String address, int dollars) throws Exception {
    importer.ledger().book(List.of(new Credit(key, address, "USD", dollars * 100L, "")));
  }

  private void creditAsAdvised(String problem, String address, int dollars) throws Exception {
    book("desk: " + problem.substring(problem.lastIndexOf(' ') + 1), address, dollars);
  }

  @Test
  void reusedReferencesNeitherHideNorRepeatPayments() throws Exception {
    String tuesday = credit(11, 30, "0001", transaction(BEN));
    assertClean(file(53, credit(10, 20, "0001", FOR_ANNA), tuesday));
    assertEquals(1, importer.read(file(53, tuesday)).creditedBefore());
    assertClean(file(53, tuesday, credit(12, 20, "0001", FOR_ANNA)));
    assertEquals(40, importer.credited(ANNA));
    assertEquals(30, importer.credited(BEN));
  }

  @Test
  void eachKeyOfAnEarlierVersionMatchesOnePayment() throws Exception {
    book("bank: " + ACCOUNT + " 0001", ANNA, 20);
    book("bank: " + ACCOUNT + " 0001 #2", BEN, 30);
    book("bank: " + ACCOUNT + " 2026-08-10 " + ShortHash.of("5\nCRDT\n\n" + BEN, 32), BEN, 5);
    String monday = file(53, credit(10, 20, "0001", FOR_ANNA), credit(10, 5, "", transaction(BEN)));
    assertEquals(2, importer.read(monday).creditedBefore());
    assertClean(file(53, credit(11, 30, "0001", transaction(BEN))));
    assertClean(file(53, credit(12, 20, "0001", FOR_ANNA)));
    assertClean(monday);
    assertEquals(40, importer.credited(ANNA));
    assertEquals(35, importer.credited(BEN));
  }

  @Test
  void aPaymentThatAnEarlierVersionMayHaveCreditedWaitsForItsStatement() throws Exception {
    book("bank: " + ACCOUNT + " 0001", ANNA, 20);
    assertProblem(file(54, credit(10, 20, "", FOR_ANNA)), "an earlier version");
    assertProblem(file(53, credit(28, 20, "0001", FOR_ANNA)), "an earlier version");
    assertEquals(20, importer.credited(ANNA));
    assertClean(file(53, credit(10, 20, "0001", FOR_ANNA)));
    assertEquals(40, importer.credited(ANNA));
  }

  @Test
  void aManualCreditSettlesAPaymentWithoutAnAddress() throws Exception {
    String monday = file(53, credit(10, 15, "H1", transaction("festival")));
    book("desk: H1", ANNA, 15);
    assertClean(monday);
    String tuesday = file(53, credit(11, 15, "H1", transaction("festival")));
    creditAsAdvised(assertProblem(tuesday, "names no address"), BEN, 15);
    assertClean(monday, tuesday);
    assertClean(file(54, credit(11, 15, "H1", transaction(BEN))));
    creditAsAdvised(assertProblem(file(53, credit(12, 15, "H2"))), ANNA, 15);
    assertProblem(file(54, credit(12, 15, "", transaction(BEN))), "credited manually");
    assertEquals(15, importer.credited(BEN));
  }

  @Test
  void paymentReversedInSameFileIsNotCredited() throws Exception {
    String code = "<BkTxCd><Domn><Fmly><SubFmlyCd>RPCR</SubFmlyCd></Fmly></Domn></BkTxCd>";
    assertClean(
        file(
            53,
            credit(10, 20, "A", FOR_ANNA),
            reversed(debit(10, 20, "B", FOR_ANNA)),
            credit(10, 20, "C", FOR_ANNA),
            credit(10, 21, "D", FOR_ANNA),
            debit(11, 21, "E", transaction(ANNA, RETURN)),
            credit(10, 22, "F", FOR_ANNA),
            reversed(debit(10, 22, "F")),
            credit(10, 23, "G", transaction(ANNA, endToEndId("mine"))),
            debit(12, 23, "H", transaction("", endToEndId("mine"), code))));
    assertProblem(file(53, credit(13, 9, "I", transaction(ANNA, RETURN))), "returns or reverses");
    assertEquals(20, importer.credited(ANNA));
  }

  @Test
  void aReversalCountsWhetherItIsReadBeforeOrAfterItsOriginal() throws Exception {
    assertProblem(file(54, reversed(debit(11, 20, "B", FOR_ANNA))), "has reversed");
    assertClean(file(53, credit(10, 20, "A", FOR_ANNA)));
    assertClean(file(53, reversed(debit(11, 20, "B", FOR_ANNA))));
    assertEquals(0, importer.credited(ANNA));
    assertClean(file(53, credit(12, 20, "C", FOR_ANNA)));
    assertProblem(file(53, debit(13, 20, "D", transaction(ANNA, RETURN))), "still with " + ANNA);
    assertEquals(20, importer.credited(ANNA));
  }

  @Test
  void anAmbiguousOrPartialReversalWithholdsTheCredits() throws Exception {
    String file =
        file(
            53,
            credit(10, 20, "A", FOR_ANNA),
            credit(10, 20, "B", transaction(BEN)),
            reversed(debit(10, 20, "C")),
            credit(10, 50, "D", transaction(ANNA, endToEndId("mine"))),
            debit(11, 47, "E", transaction("", endToEndId("mine"), RETURN)));
    assertProblem(file, "may have reversed it", "with a different amount");
    assertEquals(0, importer.credited(ANNA) + importer.credited(BEN));
  }

  @Test
  void aBatchTotalNeverGoesToOneTransaction() throws Exception {
    String batch = "<Btch><TtlAmt Ccy=\"USD\">500</TtlAmt></Btch>";
    for (String details :
        List.of(
            batch + transaction(ANNA, amount(20)),
            batch + FOR_ANNA,
            transaction(ANNA, amount(20)))) {
      assertProblem(file(53, credit(10, 500, "A", details)), "500.00 USD", "camt.054");
    }
    assertEquals(0, importer.credited(ANNA));
    String shared =
        credit(11, 50, "B", transaction(ANNA, amount(20)), transaction("rent", amount(30)))
            .replace("</Ntry>", "<AddtlNtryInf>" + ANNA + "</AddtlNtryInf></Ntry>");
    assertProblem(file(53, shared), "entry 1.2: 30.00 USD");
    assertClean(file(53, credit(12, 9, "fee deducted", transaction(BEN, amount(10)))));
    assertEquals(20, importer.credited(ANNA));
    assertEquals(9, importer.credited(BEN));
  }

  @Test
  void aNotificationDetailsABatchOfTheStatement() throws Exception {
    String statement = file(53, credit(10, 50, "A", "<Btch><NbOfTxs>2</NbOfTxs></Btch>"));
    assertProblem(statement, "read the camt.054");
    assertClean(
        file(54, credit(10, 50, "A", transaction(ANNA, amount(20)), transaction(BEN, amount(30)))));
    assertClean(statement);
    assertEquals(20, importer.credited(ANNA));
    assertEquals(30, importer.credited(BEN));
  }

  @Test
  void aPaymentIsCreditedOnceAcrossFormats() throws Exception {
    assertClean(file(52, credit(10, 20, "", FOR_ANNA).replace("BOOK", "PDNG")));
    assertEquals(0, importer.credited(ANNA));
    assertClean(file(54, credit(10, 20, "", transaction(ANNA, bankReference("A")))));
    assertClean(file(52, credit(10, 20, "A", FOR_ANNA)));
    assertClean(file(53, credit(10, 20, "other", FOR_ANNA)));
    assertEquals(20, importer.credited(ANNA));
    assertClean(
        file(53, credit(10, 20, "other", FOR_ANNA)).replace(ACCOUNT, "CH9300762011623852957"));
    assertEquals(40, importer.credited(ANNA), "another account has its own payments");
  }

  @Test
  void theStatementDecidesWhatNotificationsCannot() throws Exception {
    String entry = credit(10, 20, "", FOR_ANNA);
    assertClean(file(54, entry));
    assertClean(file(54, entry));
    String second = file(54, entry).replace("<MsgId>1", "<MsgId>2");
    String problem = assertProblem(second, "Read the camt.053");
    assertEquals(20, importer.credited(ANNA));
    creditAsAdvised(problem, ANNA, 20);
    assertClean(file(53, entry, entry, entry));
    assertClean(second);
    assertEquals(60, importer.credited(ANNA));
  }

  @Test
  void aBookingDayOrAccountThatDiffersBetweenFormatsIsNotNewMoney() throws Exception {
    assertClean(file(54, credit(8, 20, "A", FOR_ANNA)));
    assertProblem(file(53, credit(10, 20, "A", FOR_ANNA)), "another format");
    assertProblem(
        file(52, credit(8, 20, "A", FOR_ANNA)).replace(ACCOUNT, "0532013000"), "another format");
    assertEquals(20, importer.credited(ANNA));
  }

  @Test
  void aCreditThatARestoreRecoveredIsNotPaidUnderAnotherDay() throws Exception {
    String notification = file(54, credit(8, 20, "A", FOR_ANNA));
    String statement = file(53, credit(10, 20, "A", FOR_ANNA));
    String key =
        "bank: " + importer.reconcile(true, notification).credits().lines().getFirst().id();
    RecoveryRepository recovery = new RecoveryRepository(importer.ledger());
    recovery.adopt(
        List.of(
            new MeshPayment(BEN, 0, CreditOrderId.of(key), ANNA, "USD", 2_000, AUGUST_20, "r")));
    assertProblem(statement, "a restore recovered");
    assertClean(notification);
    assertProblem(statement, "another format");
    assertEquals(List.of(), recovery.unmatched());
    assertEquals(20, importer.credited(ANNA));
  }

  private BookedWithdrawal withdraw() throws Exception {
    BookedWithdrawal ended =
        withdrawals.recordOutcome(
            new WithdrawalRecord(ANNA, 0, "USD", 2_500, "IBAN", false, BEN, "signed", "r"));
    withdrawals.markAcknowledged(ended.id());
    return ended;
  }

  @Test
  void aReturnedPayoutIsOwedAgainOnce() throws Exception {
    BookedWithdrawal withdrawal = withdraw();
    String name = endToEndId(PayoutEndToEndId.of(withdrawal));
    String paid = debit(10, 25, "A", transaction("", name));
    String returned = credit(12, 25, "B", transaction("", name, RETURN));
    assertEquals(1, importer.read(file(53, paid)).paid().size());
    assertProblem(file(53, credit(11, 1, "C", transaction("", name))), "does not call it a return");
    assertEquals(List.of(), withdrawals.payable(9));
    assertEquals(1, importer.read(file(54, returned)).returned().size());
    long second = importer.ledger().payouts().order(withdrawal, "second order", "treasurer");
    assertClean(file(53, paid, returned.replace("08-12", "08-13")), file(52, returned));
    assertEquals("second order", withdrawals.payable(9).getFirst().reference());
    assertClean(
        file(
            53,
            debit(
                14,
                25,
                "A",
                transaction(
                    "", endToEndId(PayoutEndToEndId.of(withdrawal.withdrawal(), second))))));
    assertEquals(List.of(), withdrawals.payable(9));
  }

  @Test
  void reportsDoublePayoutWithBothReferences() throws Exception {
    String payout = transaction("", endToEndId(PayoutEndToEndId.of(withdraw())));
    String twice = file(53, debit(10, 25, "D1", payout), debit(11, 25, "D2", payout));
    List<String> preview = importer.reconcile(true, twice).credits().problems();
    assertEquals(List.of(), new BankLineRepository(importer.ledger()).all());
    assertEquals(1, withdrawals.payable(9).size());
    assertEquals(preview, List.of(assertProblem(twice, "paid twice", "D1", "D2")));
    assertProblem(twice, "paid twice", "D1", "D2");
    assertClean(twice, file(53, reversed(credit(12, 25, "R", payout))));
    assertEquals(List.of(), withdrawals.payable(9));
  }

  @Test
  void theStatementOfTheNotifiedDayRevealsASecondPayout() throws Exception {
    String payout = transaction("", endToEndId(PayoutEndToEndId.of(withdraw())));
    assertClean(file(54, debit(10, 25, "", payout)));
    assertClean(file(53, debit(11, 25, "D2", payout)));
    assertProblem(file(53, debit(10, 25, "D1", payout)), "paid twice");
  }

  @Test
  void aPayoutAfterAManualPaymentIsReported() throws Exception {
    BookedWithdrawal withdrawal = withdraw();
    assertTrue(
        importer
            .ledger()
            .payouts()
            .record(withdrawal.id(), new Payout.Payer(Channel.SAFE, "treasurer", "cash 7")));
    String payout = transaction("", endToEndId(PayoutEndToEndId.of(withdrawal)));
    assertProblem(file(53, debit(10, 25, "D1", payout)), "D1", "cash 7");
  }

  @Test
  void aReturnBesideAManualTransferIsNoted() throws Exception {
    BookedWithdrawal withdrawal = withdraw();
    Payouts payouts = importer.ledger().payouts();
    String name =
        endToEndId(
            PayoutEndToEndId.of(
                withdrawal.withdrawal(), payouts.order(withdrawal, "order", "treasurer")));
    assertTrue(
        payouts.record(withdrawal.id(), new Payout.Payer(Channel.BANK, "treasurer", "page 7")));
    List<String> notes =
        importer.read(file(53, credit(12, 25, "B", transaction("", name, RETURN)))).notes();
    assertTrue(
        notes.getFirst().contains("stays paid") && notes.getFirst().contains("page 7"),
        notes::toString);
    assertEquals(List.of(), withdrawals.payable(9));
  }

  @Test
  void matchesEndToEndIdsOfEarlierVersionsAndRebuiltLedgers() throws Exception {
    BookedWithdrawal withdrawal = withdraw();
    String earlier = endToEndId("MP-1-" + ShortHash.of("signed", 12));
    assertEquals(
        1, importer.read(file(53, debit(10, 25, "A", transaction("", earlier)))).paid().size());
    WithdrawalRecord otherVotes =
        new WithdrawalRecord(ANNA, 0, "USD", 2_500, "IBAN", false, BEN, "other", "r");
    String lost = endToEndId(PayoutEndToEndId.of(new BookedWithdrawal(1, otherVotes, 0, null, "")));
    Reconciliation result =
        importer.read(file(53, credit(11, 25, "B", transaction("", lost, RETURN))));
    assertEquals(withdrawal.id(), result.returned().getFirst().id());
  }

  @Test
  void aPaymentThatTheBankRenumbersIsCreditedOnce() throws Exception {
    assertClean(file(53, credit(10, 20, "0001", FOR_ANNA)));
    String renumbered = file(53, credit(10, 20, "0777", FOR_ANNA));
    String problem = assertProblem(renumbered, "differs only in the bank's reference");
    assertEquals(20, importer.credited(ANNA));

    creditAsAdvised(problem, ANNA, 20);
    assertClean(renumbered);
    assertEquals(40, importer.credited(ANNA));
  }

  @Test
  void aStatementThatListsBothProvesTwoEqualPayments() throws Exception {
    String first = credit(10, 20, "0001", FOR_ANNA);
    String second = credit(10, 20, "0002", FOR_ANNA);
    assertClean(file(54, first));
    assertProblem(file(54, second), "import a camt.053 that lists both");
    assertClean(file(53, first, second));
    assertEquals(40, importer.credited(ANNA));
  }
}
