package io.meshpay.gateway.ledger;

import static io.meshpay.gateway.ledger.BankEntryResult.ASSUMED;
import static io.meshpay.gateway.ledger.BankEntryResult.KNOWN;
import static io.meshpay.gateway.ledger.BankEntryResult.NOT_OWED;
import static io.meshpay.gateway.ledger.BankEntryResult.OWED_AGAIN;
import static io.meshpay.gateway.ledger.BankEntryResult.PAID;
import static io.meshpay.gateway.ledger.BankEntryResult.RECORDED;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.Payout.Payer;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The life of one withdrawal, whose first transfer has its id as the number. */
final class PayoutsTest {
  private static final long ID = 1;
  private static final long UNITS = 7_00;
  private static final LocalDate DAY = LocalDate.of(2026, 3, 2);
  private static final Payer CASH = new Payer(Channel.SAFE, "olga", "cash");
  private static final Payer BY_HAND = new Payer(Channel.BANK, "olga", "hand");

  private long nowMillis;
  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> nowMillis);
  private final PrimaryLedger ledger = database.open();
  private final WithdrawalRepository withdrawals = ledger.withdrawals();
  private final Payouts payouts = ledger.payouts();

  @BeforeEach
  void settle() throws Exception {
    withdrawals.markAcknowledged(withdrawals.recordOutcome(outcome(false)).id());
  }

  private static WithdrawalRecord outcome(boolean isVoided) {
    return new WithdrawalRecord("anna", 0, "USD", UNITS, "first account", isVoided, "g", "c", "r");
  }

  private void voidWithdrawal() throws LedgerException {
    withdrawals.contradicted(ID);
    withdrawals.resolve(ID, outcome(true));
  }

  private BookedWithdrawal withdrawal() throws LedgerException {
    return requireNonNull(withdrawals.find(ID));
  }

  private Payout live() throws LedgerException {
    return requireNonNull(payouts.live(ID));
  }

  private Payout order() throws LedgerException {
    assertEquals(payouts.order(withdrawal(), "order", "olga"), live().number());
    return live();
  }

  /** Version 1.0 gave all attempts of a withdrawal one number. */
  private void numberAsVersion1() throws LedgerException {
    ledger.transactions().update("UPDATE payout SET number = withdrawal_id, is_ambiguous = 1");
  }

  private static BankEntry entry(boolean isReturn, long number, String reference, LocalDate day) {
    return new BankEntry(isReturn, number, reference, List.of(reference), day);
  }

  private BankEntryResult debit(long number, String reference) throws LedgerException {
    return payouts.book(ID, entry(false, number, reference, DAY));
  }

  private BankEntryResult sendBack(long number, String reference) throws LedgerException {
    return payouts.book(ID, entry(true, number, reference, DAY));
  }

  /**
   * Asserts the states, and that the journal agrees with them.
   *
   * @param states that of the withdrawal, and those of its attempts
   */
  private void assertState(String states, int overpayments) throws LedgerException {
    Map<String, Long> balances = ledger.journal().balances("USD");
    assertEquals(
        states, withdrawal().state() + " " + payouts.of(ID).stream().map(Payout::state).toList());
    assertEquals(withdrawal().isUnpaid() ? -UNITS : 0, balances.get(Posting.PAYOUTS_DUE));
    assertEquals(overpayments * UNITS, balances.getOrDefault(Posting.OVERPAYMENTS, 0L));
    for (Payout each : payouts.of(ID)) {
      assertEquals(each.state() == Payout.State.DONE, each.doneMillis() != null);
    }
  }

  /** Returns the result of a call that must commit no change. */
  private <T> T unchanged(Callable<T> call) throws Exception {
    long before = database.version();
    T result = call.call();
    assertEquals(before, database.version());
    return result;
  }

  private void assertNotFree() throws Exception {
    assertFalse(unchanged(() -> payouts.reserve(ID, CASH)));
    unchanged(() -> assertThrows(IllegalStateException.class, this::order));
  }

  @Test
  void oneCallerIsGrantedThePayment() throws Exception {
    nowMillis = 5;
    assertTrue(payouts.reserve(ID, CASH));

    assertNotFree();
    assertFalse(unchanged(() -> payouts.record(ID, BY_HAND)));
    assertState("PAID [DONE]", 0);
    assertEquals(5, withdrawal().paidMillis());
    assertEquals("cash", withdrawal().reference());
    assertEquals(
        Map.of(Posting.Kind.PAYOUT, -UNITS), ledger.journal().movements(CASH.source(), "USD"));
  }

  private void setPayee(boolean isSuspended) throws LedgerException {
    new Payees(ledger.transactions())
        .set("anna", new Payees.Payee("bar", Channel.BANK, "second account", isSuspended));
  }

  @Test
  void aSuspendedPayeeGetsCashButNoTransfer() throws Exception {
    setPayee(true);

    assertFalse(unchanged(() -> payouts.reserve(ID, BY_HAND)));
    assertTrue(payouts.reserve(ID, CASH));
  }

  @Test
  void aTransferGoesToTheCurrentPayee() throws Exception {
    setPayee(false);

    assertTrue(payouts.reserve(ID, BY_HAND));
    assertEquals("second account", withdrawal().withdrawal().recipient());
  }

  @Test
  void aHoldGrantsNothingButAPaymentCanBeRecorded() throws Exception {
    withdrawals.holdUnpaid();

    assertNotFree();
    assertTrue(payouts.record(ID, CASH));
    assertState("PAID [DONE]", 0);
  }

  @Test
  void anOpenTransferExcludesOtherPaymentsAndIsConfirmedOnce() throws Exception {
    assertEquals(ID, payouts.order(withdrawal().withRecipient("second account"), "order", "olga"));
    Payout transfer = live();
    assertNotFree();
    assertState("PAYABLE [OPEN]", 0);
    assertEquals(List.of(transfer), payouts.openIn("order"));
    assertEquals("order", withdrawal().reference());
    assertEquals("second account", payouts.payee(transfer));
    assertEquals("second account", withdrawal().withdrawal().recipient());

    assertTrue(payouts.confirm(transfer, "confirmed"));
    assertFalse(unchanged(() -> payouts.confirm(transfer, "again")));
    assertState("PAID [DONE]", 0);
    nowMillis++;
    assertEquals(RECORDED, debit(ID, "D1"));
    assertEquals("confirmed", withdrawal().reference());
    assertEquals(0, withdrawal().paidMillis());
  }

  @Test
  void aReplacedTransferIsNeitherConfirmedNorFailedAgain() throws Exception {
    Payout first = order();
    assertTrue(payouts.fail(first));
    assertEquals("", withdrawal().reference());
    order();

    assertFalse(unchanged(() -> payouts.confirm(first, "")));
    assertFalse(unchanged(() -> payouts.fail(first)));
    assertState("PAYABLE [FAILED, OPEN]", 0);
  }

  @Test
  void aTransferOnHoldCannotFailAndAContradictedOneCannotBeConfirmed() throws Exception {
    Payout transfer = order();
    withdrawals.holdUnpaid();
    assertFalse(unchanged(() -> payouts.fail(transfer)));
    withdrawals.contradicted(ID);
    assertFalse(unchanged(() -> payouts.confirm(transfer, "")));
  }

  @Test
  void noTransferTakesANumberThatALostOneMayHaveHad() throws Exception {
    withdrawals.holdUnpaid();
    withdrawals.release(ID);
    for (long millis : List.of(0L, 50_000L, 0L)) {
      nowMillis = millis;
      payouts.fail(order());
    }

    assertEquals(List.of(2L, 50L, 51L), payouts.of(ID).stream().map(Payout::number).toList());
  }

  @Test
  void aReassignedPayoutKeepsItsTimeAndOnlyATransferIsNoCorrection() throws Exception {
    withdrawals.addDetails("first account", "cash:000000000000ab");
    payouts.reserve(ID, BY_HAND);
    nowMillis++;
    payouts.reassign(ID, CASH);

    assertState("PAID [FAILED, DONE]", 0);
    assertEquals(0, withdrawal().paidMillis());
    assertEquals(
        Map.of(Posting.Kind.PAYOUT, 0L), ledger.journal().movements(BY_HAND.source(), "USD"));
    assertEquals(
        Map.of(Posting.Kind.CORRECTION, -UNITS), ledger.journal().movements(CASH.source(), "USD"));
  }

  @Test
  void eachDebitAndReturnCountsOnce() throws Exception {
    order();
    assertEquals(PAID, debit(ID, "1"));
    assertEquals(KNOWN, unchanged(() -> debit(ID, "1")));
    assertEquals("1", withdrawal().reference());
    assertEquals(RECORDED, debit(ID, "2"));
    assertState("PAID [DONE]", 1);

    assertEquals(RECORDED, sendBack(ID, "1"));
    assertEquals(KNOWN, unchanged(() -> sendBack(ID, "1")));
    assertState("PAID [DONE]", 0);
    assertEquals(OWED_AGAIN, sendBack(ID, "3"));
    assertState("PAYABLE [FAILED]", 0);
    assertEquals(List.of("1", "2", "1", "3"), payouts.bankReferences(ID));
  }

  @Test
  void aReturnMayBeReadBeforeItsDebit() throws Exception {
    order();
    assertEquals(OWED_AGAIN, sendBack(ID, "R1"));
    assertEquals("", payouts.of(ID).getFirst().payer().reference());
    assertEquals(PAID, debit(order().number(), "D"));

    assertEquals(RECORDED, debit(ID, "D"));
    assertState("PAID [FAILED, DONE]", 0);
  }

  @Test
  void theDebitOfAReplacedTransferIsAnOverpaymentUntilTheOtherFails() throws Exception {
    payouts.fail(order());
    Payout second = order();
    assertEquals(RECORDED, debit(ID, "D1"));
    assertState("PAYABLE [FAILED, OPEN]", 1);

    assertEquals(RECORDED, sendBack(second.number(), "R2"));
    assertState("PAID [DONE, FAILED]", 0);
  }

  @Test
  void theReturnOfAFailedTransferChangesNothing() throws Exception {
    payouts.fail(order());

    assertEquals(RECORDED, sendBack(ID, "R1"));
    assertEquals(RECORDED, debit(ID, "D1"));
    assertState("PAYABLE [FAILED]", 0);
  }

  @Test
  void statementsBringBackTheTransfersThatARestoreHasLost() throws Exception {
    assertEquals(OWED_AGAIN, sendBack(5, "R"));
    assertEquals(PAID, debit(6, "D"));
    assertEquals(RECORDED, debit(6, "E"));
    assertEquals(RECORDED, debit(7, "D"));

    assertState("PAID [FAILED, DONE, FAILED]", 2);
  }

  @Test
  void anOpenTransferIsNotPaidByTheDebitOfAnother() throws Exception {
    order();

    assertEquals(RECORDED, debit(5, "D"));
    assertState("PAYABLE [OPEN, FAILED]", 1);
  }

  @Test
  void aVoidedWithdrawalIsNeverPaidOrOwed() throws Exception {
    order();
    voidWithdrawal();

    assertEquals(NOT_OWED, debit(ID, "D1"));
    assertState("VOIDED [DONE]", 1);
    assertEquals(RECORDED, sendBack(ID, "R1"));
    assertState("VOIDED [FAILED]", 0);
  }

  @Test
  void noDebitIsTakenForAPaymentInCash() throws Exception {
    order();
    assertTrue(payouts.record(ID, CASH));
    assertEquals(RECORDED, debit(ID, "D1"));
    assertEquals(RECORDED, debit(0, "D2"));
    numberAsVersion1();
    assertEquals(RECORDED, debit(5, "D3"));

    assertState("PAID [FAILED, DONE, FAILED, FAILED]", 3);
  }

  @Test
  void aDebitWithItsReferenceIsTheTransferThatWasMadeByHand() throws Exception {
    payouts.reserve(ID, BY_HAND);
    assertEquals(RECORDED, debit(5, "hand"));
    assertState("PAID [DONE]", 0);

    assertEquals(OWED_AGAIN, sendBack(5, "R"));
    assertState("PAYABLE [FAILED]", 0);
  }

  @Test
  void anotherDebitIsOnlyAssumedToBeItSoAReturnNeedsAPerson() throws Exception {
    payouts.reserve(ID, BY_HAND);
    assertEquals(ASSUMED, debit(5, "D"));
    assertEquals(OWED_AGAIN, sendBack(6, "R"));

    assertEquals(KNOWN, unchanged(() -> sendBack(6, "R")));
    assertEquals(5, payouts.of(ID).getFirst().number());
    assertState("HELD [FAILED]", 0);
  }

  @Test
  void anAssumedTransferTakesNoEntryOfAKnownOne() throws Exception {
    order();
    payouts.record(ID, BY_HAND);
    assertEquals(ASSUMED, debit(5, "D"));

    assertEquals(RECORDED, debit(ID, "D"));
    assertEquals(List.of(1, 1), payouts.of(ID).stream().map(Payout::debits).toList());
  }

  @ParameterizedTest
  @CsvSource({"hand, 'PAID [DONE, FAILED]', 0", "other, 'PAID [FAILED, DONE]', 1"})
  void aRecordedPaymentWasTheOrderedTransferOnlyIfTheReferencesAgree(
      String reference, String states, int overpayments) throws Exception {
    order();
    payouts.record(ID, BY_HAND);

    assertEquals(RECORDED, debit(ID, reference));
    assertState(states, overpayments);
  }

  @ParameterizedTest
  @ValueSource(longs = {ID, 5})
  void aPaymentOfVersion1KeepsItsTimeAndStaysAmbiguous(long number) throws Exception {
    payouts.reserve(ID, BY_HAND);
    numberAsVersion1();
    nowMillis++;

    assertEquals(RECORDED, debit(number, "hand"));
    assertEquals(0, withdrawal().paidMillis());
    assertEquals(number, live().number());
    assertTrue(live().isAmbiguous());
  }

  private void orderAgainAsVersion1() throws LedgerException {
    order();
    sendBack(ID, "R1");
    order();
    numberAsVersion1();
  }

  @Test
  void aReturnOfVersion1ExplainsOneDebitThatIsNotLater() throws Exception {
    orderAgainAsVersion1();

    assertEquals(RECORDED, debit(ID, "D1"));
    assertState("PAYABLE [FAILED, OPEN]", 0);
    assertEquals(PAID, debit(ID, "D2"));
  }

  @Test
  void aReturnOfVersion1ExplainsNoLaterDebitAndNoOtherReturn() throws Exception {
    orderAgainAsVersion1();

    assertEquals(PAID, payouts.book(ID, entry(false, ID, "D2", DAY.plusDays(1))));
    assertEquals(OWED_AGAIN, sendBack(ID, "R2"));
    assertState("HELD [FAILED, FAILED]", 0);
  }

  private Payout first() throws LedgerException {
    return payouts.transfers().getFirst();
  }

  private boolean link(boolean isReturn) throws LedgerException {
    return payouts.link(first(), entry(isReturn, 0, "L", DAY));
  }

  @Test
  void aMarkCanBeTakenBackButNotRepeated() throws Exception {
    order();
    assertFalse(unchanged(() -> payouts.markPaid(first())));
    for (int round = 0; round < 2; round++) {
      assertTrue(payouts.markFailed(first()));
      assertFalse(unchanged(() -> payouts.markFailed(first())));
      assertState("PAYABLE [FAILED]", 0);
      assertEquals(0, first().debits());
      assertTrue(payouts.markPaid(first()));
      assertState("PAID [DONE]", 0);
    }
    debit(ID, "D");
    assertState("PAID [DONE]", 0);
  }

  @Test
  void aDebitRefutesAMarkAndAReturnMakesItFinal() throws Exception {
    payouts.markFailed(order());
    assertEquals(PAID, debit(ID, "D"));
    assertTrue(payouts.markFailed(first()));
    assertTrue(payouts.markPaid(first()));
    assertState("PAID [DONE]", 0);
    sendBack(ID, "R");

    assertFalse(unchanged(() -> payouts.markPaid(first())));
  }

  @Test
  void aReplacedTransferThatWasPaidAfterAllIsOneOverpayment() throws Exception {
    payouts.fail(order());
    order();

    assertTrue(payouts.markPaid(first()));
    assertFalse(unchanged(() -> payouts.markPaid(first())));
    assertState("PAYABLE [FAILED, OPEN]", 1);

    assertTrue(payouts.markFailed(first()));
    assertEquals(0, first().debits());
    assertTrue(payouts.markPaid(first()));
    debit(ID, "D");
    assertState("PAYABLE [FAILED, OPEN]", 1);
  }

  @Test
  void noEntryIsLinkedBesideTheBanksOwn() throws Exception {
    order();
    debit(ID, "D");
    assertFalse(unchanged(() -> link(false)));
    sendBack(ID, "R");
    assertFalse(unchanged(() -> link(true)));
  }

  @Test
  void aPersonSuppliesAtMostOneReturnOfATransferThatWasDebitedTwice() throws Exception {
    order();
    debit(ID, "D1");
    debit(ID, "D2");
    assertFalse(unchanged(() -> payouts.markFailed(first())));
    assertTrue(link(true));

    assertFalse(unchanged(() -> link(true)));
    assertFalse(unchanged(() -> payouts.markFailed(first())));
    assertState("PAID [DONE]", 0);
    assertFalse(first().isReturned());
  }

  @Test
  void aLinkedReturnLeavesAMarkAndALinkedDebitRefutesIt() throws Exception {
    payouts.markFailed(order());
    assertTrue(link(true));
    payouts.unlink(first(), true, Payout.State.FAILED);
    assertTrue(first().isReturned());

    assertTrue(link(false));
    assertState("PAID [DONE]", 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUndoneLinkRestoresTheTransfer(boolean isReturn) throws Exception {
    order();
    sendBack(5, "of another transfer");
    assertTrue(link(isReturn));
    payouts.unlink(first(), isReturn, Payout.State.OPEN);

    assertState("PAYABLE [OPEN, FAILED]", 0);
  }

  @Test
  void anUndoneDebitLeavesTheTimeOfAConfirmedTransfer() throws Exception {
    payouts.confirm(order(), "");
    link(false);
    nowMillis++;
    payouts.unlink(first(), false, Payout.State.DONE);

    assertEquals(0, withdrawal().paidMillis());
  }

  @ParameterizedTest
  @CsvSource({"OPEN, false, 1", "OPEN, true, 1", "FAILED, false, 0"})
  void anUndoneReturnBesideALaterTransferIsAnOverpaymentIfItWasLive(
      Payout.State before, boolean isDebited, int overpayments) throws Exception {
    order();
    if (isDebited) {
      debit(ID, "D");
    }
    link(true);
    order();
    payouts.unlink(first(), true, before);

    assertState("PAYABLE [FAILED, OPEN]", overpayments);
  }

  @Test
  void anEntryIsBookedUnderItsNumberUnlessThatIsAmbiguous() throws Exception {
    order();
    debit(ID, "D");
    assertTrue(payouts.bookedEntries().test(entry(false, ID, "D", DAY)));
    assertFalse(payouts.bookedEntries().test(entry(false, 5, "D", DAY)));
    numberAsVersion1();
    assertTrue(payouts.bookedEntries().test(entry(false, 5, "D", DAY)));
  }

  private static WithdrawalRecord donation(boolean isVoided) {
    String recipient = KeptWithdrawal.DONATION.recipient();
    return new WithdrawalRecord("ben", 0, "USD", UNITS, recipient, isVoided, "g", "c2", "r");
  }

  private List<Payout.State> resolveDonation(long id, boolean isVoided) throws LedgerException {
    assertTrue(withdrawals.contradicted(id));
    assertTrue(withdrawals.resolve(id, donation(isVoided)));
    return payouts.of(id).stream().map(Payout::state).toList();
  }

  @Test
  void aDonationIsKeptExactlyWhileItIsSettled() throws Exception {
    long id = withdrawals.recordOutcome(donation(false)).id();
    assertEquals(-UNITS, ledger.journal().balance(Posting.DONATIONS, "USD"));
    assertEquals(List.of(Payout.State.DONE), resolveDonation(id, false));

    assertEquals(List.of(Payout.State.FAILED), resolveDonation(id, true));
    assertEquals(List.of(Payout.State.FAILED), resolveDonation(id, true));
    assertEquals(0, ledger.journal().balance(Posting.DONATIONS, "USD"));
  }

  @Test
  void voidingADonationLeavesAPayoutThatAnEarlierVersionHasMade() throws Exception {
    long id = withdrawals.recordOutcome(donation(false)).id();
    payouts.reassign(id, CASH);

    assertEquals(Payout.State.DONE, resolveDonation(id, true).getLast());
  }
}
