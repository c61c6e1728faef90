package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.ACCOUNT;
import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PayoutMatcherTest extends BankFixture {
  private String transfer;

  @BeforeEach
  void orderPayout() throws Exception {
    transfer = order();
  }

  private String paid(int day) {
    return debit(day, 25, "D" + day, naming(transfer));
  }

  private String returned(int day) {
    return credit(day, 25, "R" + day, naming(transfer, RETURN));
  }

  private Reconciliation reconcile(String... entries) throws Exception {
    return new TestBankImporter(ledger).read(file(53, entries));
  }

  /** Asserts all that the import of a statement tells the treasurer. */
  private void assertTold(String pattern, String... entries) throws Exception {
    Reconciliation result = reconcile(entries);
    String told = String.join("", result.credits().problems()) + String.join("", result.notes());
    assertTrue(told.matches(pattern), told);
  }

  private void recordPayment(Channel channel, String reference) throws Exception {
    assertTrue(ledger.payouts().record(1, new Payout.Payer(channel, "olga", reference)));
  }

  private void loseOrder() throws Exception {
    ledger.transactions().update("DELETE FROM payout");
  }

  @Test
  void aDebitAndItsReturnAreReported() throws Exception {
    assertEquals(1, reconcile(paid(10)).paid().size());
    Reconciliation result = reconcile(returned(11));

    assertEquals(1, result.returned().size());
    assertEquals(List.of(), result.notes());
  }

  @Test
  void aDebitIsBookedBeforeTheReturnOfItsDay() throws Exception {
    reconcile(returned(10), paid(10));

    assertEquals(List.of("D10", "R10"), ledger.payouts().bankReferences(1));
  }

  @Test
  void anotherCurrencyOrAnUnknownWithdrawalWaits() throws Exception {
    reconcile(inBeans(paid(10)));
    read(
        onOtherAccount(
            file(
                53,
                debit(
                    20,
                    25,
                    "U",
                    naming(
                        transfer.replace(
                            PayoutEndToEndId.hashIn(transfer),
                            "0".repeat(PayoutEndToEndId.hashIn(transfer).length())))))));

    assertWaiting(WaitReason.OTHER_AMOUNT, WaitReason.UNKNOWN_PAYOUT);
    assertBank(Status.WAITING, 0);
  }

  @Test
  void onlyTheOrdersAccountOrAnUnnamedOnePays() throws Exception {
    read(file(53, paid(10)).replace(ACCOUNT, "AT611904300234573201"));
    assertBank(Status.WAITING, 0);
    read(file(53, paid(20)).replaceFirst("<Acct>.*</Acct>", ""));
    assertBank(Status.WAITING, -25);
  }

  @Test
  void withoutItsOrderAnyAccountButTheRecipientsPays() throws Exception {
    loseOrder();
    read(onOtherAccount(file(53, paid(10))));
    assertBank(Status.WAITING, 0);
    reconcile(paid(20));
    assertBank(Status.WAITING, -25);
  }

  @Test
  void aDebitThatMayRepeatAnotherWaits() throws Exception {
    read(file(54, paid(10)), file(53, paid(11).replace("D11", "D10")));

    assertWaiting(WaitReason.POSSIBLE_REPEAT);
    assertBank(Status.WAITING, -25);
  }

  @Test
  void aDebitAndAReturnThatTheBankHasRenumberedWait() throws Exception {
    read(statement(10, 25, 10, 0, paid(10)), statement(11, 0, 11, 25, returned(11)));
    List<Object> before = state();
    read(statement(9, 25, 12, 25, paid(10).replace("D10", "X"), returned(11).replace("R11", "Y")));
    assertWaiting(WaitReason.POSSIBLE_REPEAT, WaitReason.POSSIBLE_REPEAT);
    assertEquals(before, state());

    book("X", Choice.RECORDED, "", 0, true);
    book("Y", Choice.RECORDED, "", 0, true);
    assertBank(Status.AGREES, 0);
  }

  @Test
  void aStatementWithBothDebitsProvesTheSecond() throws Exception {
    String second = paid(10).replace("D10", "X");
    read(file(53, paid(10)), file(53, second));
    assertBank(Status.WAITING, -25);
    assertTold(".*paid twice.*", paid(10), second);
    assertBank(Status.UNKNOWN, -50);
  }

  @ParameterizedTest
  @CsvSource({"PAYOUT, false, POSSIBLE_REPEAT", "PAYOUT, true,", "NOT_OURS, false,"})
  void aDebitWaitsWhileItsPossibleCopyIsLinked(
      Choice choice, boolean isUndone, @Nullable WaitReason reason) throws Exception {
    read(file(54, debit(10, 25, "X")));
    book("X", choice, choice.namesTransfer() ? transfer : "", 0, false);
    if (isUndone) {
      undo("X");
    }
    reconcile(paid(11));

    assertEquals(reason, bookings().list().entries().getLast().reason());
    assertEquals(-25, dollars(Channel.BANK.account()));
  }

  @Test
  void anEntryThatAPersonHasBookedNeverPaysByItself() throws Exception {
    read(file(54, debit(10, 25, "D10")));
    book("D10", Choice.NOT_OURS);
    undo("D10");
    reconcile(paid(10));

    assertWaiting(WaitReason.UNDONE);
    assertBank(Status.WAITING, 0);
  }

  @Test
  void aStoredLineThatWasNotBookedWaitsForItsFile() throws Exception {
    reconcile(returned(10));
    ledger.transactions().update("DELETE FROM payout_entry");

    assertWaiting(WaitReason.INTERRUPTED);
  }

  @Test
  void aSecondDebitIsReportedOnlyWithADebit() throws Exception {
    assertTold(".*paid twice .references: D10, D11, D12.*", paid(10), paid(11), paid(12));
    assertTold("", credit(13, 5, "T", transaction(ANNA)));
  }

  @Test
  void aDebitOfAReplacedTransferIsReported() throws Exception {
    mark(transfer, true);
    order();

    assertTold(".*was replaced by one in order.*", paid(10));
    assertTold("", returned(11));
  }

  @Test
  void aTransferByHandIsQuestioned() throws Exception {
    recordPayment(Channel.BANK, "");

    assertTold("[^;]*paid twice .references: D10.[^.]*", paid(10));
    assertTold(".*stays paid.*without a reference.*", returned(11));
  }

  @Test
  void aReturnDoesNotQuestionCash() throws Exception {
    recordPayment(Channel.SAFE, "");

    assertTold("", returned(11));
  }

  @Test
  void anAssumedDebitAndItsReturnAreReported() throws Exception {
    loseOrder();
    recordPayment(Channel.BANK, "hand");

    assertTold(".*already marked as paid with reference hand.*", paid(10));
    assertTold(".*is on hold.*", returned(11));
  }

  @Test
  void aRecordMayNameTheEndToEndId() throws Exception {
    recordPayment(Channel.BANK, transfer);

    assertTold("", paid(10));
  }

  @Test
  void aDebitOfAVoidedWithdrawalIsReportedOnce() throws Exception {
    ledger.withdrawals().contradicted(1);
    ledger
        .withdrawals()
        .resolve(1, new WithdrawalRecord(ANNA, 0, "USD", 2_500, "", true, BEN, "", ""));

    assertTold(".*which is voided; recall the payment if it is not owed", paid(10));
  }

  @ParameterizedTest
  @CsvSource({"CHARGE, 25, 1", "CHARGE, 26, 1", "PAYOUT, 25, 0"})
  void aLaterFileThatContradictsABookingIsReportedOnce(Choice choice, int dollars, int warnings)
      throws Exception {
    read(file(54, debit(10, dollars, "D")));
    book("D", choice, choice.namesTransfer() ? transfer : "", 0, false);

    assertEquals(warnings, reconcile(debit(10, dollars, "D", naming(transfer))).warnings().size());
    assertTold("", credit(13, 5, "T", transaction(ANNA)));
  }

  @Test
  void aBookingStandsIfTheTreasurerSawTheReferenceOrTheAccountIsAnothers() throws Exception {
    String named = debit(10, 26, "D", naming(transfer));
    read(file(53, named), onOtherAccount(file(54, debit(20, 25, "D20"))));
    book("D", Choice.CHARGE, "", 0, true);
    book("D20", Choice.NOT_OURS, "", 0, true);

    assertEquals(
        List.of(),
        new TestBankImporter(ledger)
            .read(file(53, named), onOtherAccount(file(53, paid(20))))
            .warnings());
  }

  @Test
  void aQuotedReferenceThatAnEarlierVersionStoredAsAReturnWaits() throws Exception {
    String quoted = credit(10, 25, "Q", naming(transfer));
    reconcile(quoted);
    ledger
        .transactions()
        .update(
            "UPDATE bank_line SET kind = 'PAYOUT', subject = ?", PayoutEndToEndId.hashIn(transfer));
    reconcile(quoted);

    assertWaiting(WaitReason.UNPROVEN_RETURN);
    assertFalse(isOwed());
  }

  @Test
  void aStoredLineKeepsItsKind() throws Exception {
    reconcile(paid(10));
    ledger.transactions().update("DELETE FROM payout_entry");
    ledger.transactions().update("UPDATE bank_line SET kind = 'DEBIT', subject = ''");
    reconcile(paid(10));

    assertEquals(List.of(), ledger.payouts().bankReferences(1));
  }

  @Test
  void aReturnIsBookedBeforeTheUpgradeIsFinalized() throws Exception {
    ledger
        .transactions()
        .update("DELETE FROM flyway_schema_history WHERE CAST(version AS INTEGER) > 20");
    reconcile(returned(10));

    assertTrue(isOwed());
  }

  @Test
  void aStoredLineTakesItsNumberFromALaterCopy() throws Exception {
    reconcile(paid(10));
    ledger.transactions().update("DELETE FROM payout_entry");
    ledger.transactions().update("UPDATE bank_line SET end_to_end_id = ''");
    read(file(54, paid(10)));

    assertEquals(List.of(1), ledger.payouts().of(1).stream().map(Payout::debits).toList());
  }

  @Test
  void aDebitDoesNotTakeTheReferenceOfAnother() throws Exception {
    loseOrder();
    recordPayment(Channel.BANK, "X");

    assertTold(".*already marked as paid.*", paid(10), paid(10).replace("D10", "X"));
  }

  @Test
  void aRecipientNeedsNoIban() throws Exception {
    long id =
        ledger
            .withdrawals()
            .recordOutcome(new WithdrawalRecord(BEN, 0, "USD", 2_500, "Ben", false, BEN, "c", "r"))
            .id();
    ledger.withdrawals().markAcknowledged(id);
    transfer = PayoutEndToEndId.of(requireNonNull(ledger.withdrawals().find(id)));

    assertEquals(1, reconcile(paid(10)).paid().size());
  }

  @Test
  void theReturnOfAMarkedTransferIsNoNews() throws Exception {
    mark(transfer, true);

    assertTold("", returned(10));
  }
}
