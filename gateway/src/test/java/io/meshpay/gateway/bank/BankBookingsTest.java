package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.ACCOUNT;
import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What waits, what the treasurer's decisions post, and whether the bank then agrees. */
final class BankBookingsTest extends BankFixture {
  @Test
  void neitherAQuotedReferenceNorAnotherAccountFakesAReturn() throws Exception {
    String transfer = order();
    read(
        statement(
            10,
            0,
            11,
            0,
            debit(10, 25, "D", naming(transfer)),
            credit(11, 25, "Q", naming(transfer))));
    read(
        statement(
                10,
                7,
                12,
                99,
                credit(10, 25, "A", naming(transfer)),
                debit(11, 25, "B", naming(transfer)),
                credit(12, 25, "C", naming(transfer, RETURN)))
            .replace(ACCOUNT, OTHER));
    assertFalse(isOwed());
    assertWaiting(
        WaitReason.UNPROVEN_RETURN,
        WaitReason.OTHER_ACCOUNT,
        WaitReason.OTHER_ACCOUNT,
        WaitReason.OTHER_ACCOUNT);
    assertRefused("NEEDS_CONFIRMATION", () -> book("A", Choice.FAILED_PAYOUT, transfer, 0, false));
    for (String each : List.of("Q", "A", "B", "C")) {
      book(each, Choice.NOT_OURS, "", 0, true);
    }
    assertBank(Status.AGREES, -25);
  }

  @Test
  void aReturnLessAChargeIsBookedOnce() throws Exception {
    String transfer = order();
    String back = credit(12, 22, "R", naming(transfer, RETURN));
    read(file(54, back));
    assertWaiting(WaitReason.OTHER_AMOUNT);
    assertRefused("BOOKING_MISMATCH", () -> book("R", Choice.FAILED_PAYOUT, transfer, 2, false));
    book("R", Choice.FAILED_PAYOUT, transfer, 3, false);
    undo("R");
    assertEquals(Payout.State.OPEN, bookings().transfers().getFirst().state());
    book("R", Choice.FAILED_PAYOUT, transfer, 3, false);
    assertRefused("ENTRY_CHANGED", () -> book("R", Choice.CHARGE));
    assertRefused("ENTRY_CHANGED", () -> bookings().undo(bookings().list(), id("R"), 1L, "otto"));
    read(statement(10, 100, 12, 97, debit(10, 25, "D", naming(transfer)), back));
    assertTrue(isOwed());
    assertBank(Status.AGREES, -3);
    read(file(53, credit(13, 25, "S")));
    assertRefused("BOOKING_MISMATCH", () -> book("S", Choice.FAILED_PAYOUT, transfer, 0, false));
  }

  @Test
  void undoingAReturnAfterANewOrderBlocksThatOrder() throws Exception {
    String transfer = order();
    markExecuted();
    read(file(53, credit(12, 25, "R", transaction("", RETURN))));
    assertWaiting(WaitReason.UNKNOWN_RETURN);
    book("R", Choice.FAILED_PAYOUT, transfer, 0, false);
    String second = order();
    undo("R");
    assertFalse(orders().maySend(new BankOrderRepository(ledger).newest(1).getFirst()));
    read(file(53, debit(10, 25, "D", naming(transfer))));
    assertEquals(25, dollars(Posting.OVERPAYMENTS));
    mark(second, true);
    assertFalse(isOwed());
    assertBank(Status.WAITING, -25);
    assertEquals(0, dollars(Posting.OVERPAYMENTS));
  }

  @Test
  void aStatementRefutesOrConfirmsAMark() throws Exception {
    String transfer = order();
    markExecuted();
    assertRefused("TRANSFER_CHANGED", () -> mark(transfer, false));
    mark(transfer, true);
    assertTrue(isOwed());
    assertRefused("TRANSFER_CHANGED", () -> mark(transfer, true));
    String paid = statement(10, 0, 10, -25, debit(10, 25, "D", naming(transfer)));
    read(paid);
    assertFalse(isOwed());
    mark(transfer, true);
    read(paid);
    assertBank(Status.DIFFERS, 0);
    String second = order();
    read(
        statement(
            11, -25, 13, -26, credit(12, 25, "R", naming(transfer, RETURN)), debit(13, 26, "E")));
    book("E", Choice.PAYOUT, second, 1, false);
    assertRefused("TRANSFER_CHANGED", () -> mark(transfer, false));
    assertFalse(isOwed());
    assertBank(Status.AGREES, -26);
  }

  @Test
  void aLinkedDebitIsNotCountedAgainFromAFileWithItsReference() throws Exception {
    String transfer = order();
    read(file(53, debit(10, 25, "D")));
    book("D", Choice.PAYOUT, transfer, 0, false);
    read(file(54, debit(10, 25, "D", naming(transfer))));
    assertBank(Status.UNKNOWN, -25);
  }

  @Test
  void anUndoneTopUpIsAnOverpaymentAndIsNotIssuedAgain() throws Exception {
    read(statement(10, 0, 10, 20, credit(10, 20, "T")));
    book("T", Choice.TOP_UP, ANNA, 0, false);
    undo("T");
    read(file(54, credit(10, 20, "T", transaction(BEN))));
    assertBank(Status.WAITING, 0);
    book("T", Choice.TOP_UP, ANNA, 0, true);
    assertEquals(
        List.of(20L, 0L, 0L),
        List.of(credited(ANNA), credited(BEN), dollars(Posting.OVERPAYMENTS)));
    undo("T");
    assertRefused("NEEDS_CONFIRMATION", () -> book("T", Choice.TOP_UP, BEN, 0, false));
    book("T", Choice.TOP_UP, BEN, 0, true);
    assertEquals(20, dollars(Posting.OVERPAYMENTS));
    assertBank(Status.AGREES, 20);
    read(file(53, credit(11, 20, "P"), credit(11, 1, "Q")));
    book("P", Choice.OVERPAYMENT);
    assertRefused("BOOKING_MISMATCH", () -> book("Q", Choice.OVERPAYMENT));
  }

  @Test
  void aTopUpThatARestoreRecoveredIsNotIssuedAgain() throws Exception {
    read(statement(10, 0, 10, 20, credit(10, 20, "T")));
    String key = bookings().list().waiting().getFirst().creditKeys.getFirst();
    new RecoveryRepository(ledger)
        .adopt(
            List.of(new MeshPayment(BEN, 0, CreditOrderId.of(key), ANNA, "USD", 2_000, NOW, "r")));
    assertRefused("BOOKING_MISMATCH", () -> book("T", Choice.TOP_UP, BEN, 0, true));
    book("T", Choice.TOP_UP, ANNA, 0, false);
    assertEquals(20, credited(ANNA));
    assertBank(Status.AGREES, 20);
  }

  @Test
  void aDoubtfulTopUpIsCreditedOnceWhenTheDoubtEnds() throws Exception {
    String[] entries =
        Stream.of("1", "2", "3", "4")
            .map(each -> credit(10, 20, each, transaction(ANNA)))
            .toArray(String[]::new);
    read(file(54, entries[0]), file(54, entries[1]), file(54, entries[2]));
    assertWaiting(WaitReason.POSSIBLE_REPEAT, WaitReason.POSSIBLE_REPEAT);
    book("3", Choice.TOP_UP, ANNA, 0, true);
    book("2", Choice.NOT_OURS);
    read(statement(10, 0, 10, 80, entries));
    assertEquals(60, credited(ANNA));
    assertBank(Status.AGREES, 60);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTopUpThatIsPassedOnBetweenOwnAccountsIsCreditedOnce(boolean isInOrder) throws Exception {
    List<String> files =
        List.of(
            file(53, credit(10, 20, "A", transaction(ANNA))).replace(ACCOUNT, OTHER),
            file(53, credit(11, 20, "B", transaction(ANNA, from(OTHER)))));
    for (String each : isInOrder ? files : files.reversed()) {
      read(each);
    }
    assertEquals(20, credited(ANNA));
    assertWaiting(WaitReason.OWN_TRANSFER);
  }

  @Test
  void recordedDepositsAreLinkedAndOthersArePosted() throws Exception {
    for (int each : List.of(50, 30, -30)) {
      recordDeposit(Channel.SAFE, each);
    }
    recordDeposit(Channel.TERMINAL, 100);
    read(
        statement(
            10,
            0,
            12,
            224,
            credit(10, 50, "V", transaction("", from(OTHER))),
            credit(10, 50, "S"),
            credit(11, 30, "N"),
            credit(11, 98, "T"),
            debit(12, 4, "F")));
    assertRefused("ENTRY_CHANGED", () -> book("S", Choice.SAFE_DEPOSIT));
    assertRefused("NEEDS_CONFIRMATION", () -> book("T", Choice.TERMINAL_DEPOSIT));
    assertRefused("BOOKING_MISMATCH", () -> book("F", Choice.TOP_UP, ANNA, 0, true));
    book("T", Choice.TERMINAL_DEPOSIT, "", 2, false);
    book("N", Choice.SAFE_DEPOSIT);
    book("F", Choice.CHARGE);
    book("V", Choice.NOT_OURS);
    assertBank(Status.AGREES, 174);
    assertEquals(List.of(), bookings().list().openDeposits());
    assertEquals(
        List.of(2L, 4L), List.of(dollars(Posting.TERMINAL_CHARGES), dollars(Posting.BANK_CHARGES)));
    for (String each : List.of("T", "N", "F")) {
      undo(each);
    }
    assertBank(Status.WAITING, 150);
    read(file(53, credit(13, 50, "X")));
    assertEquals(5, bookings().list().waiting().size(), "either entry may be the deposit");
  }

  @Test
  void cardTakingsAreLinkedUnaskedOnlyFromTheKnownProvider() throws Exception {
    recordDeposit(Channel.TERMINAL, 40);
    recordDeposit(Channel.TERMINAL, 60);
    read(
        file(
            53,
            credit(10, 40, "A", transaction("", from(OTHER))),
            credit(11, 60, "B", transaction("", from(OTHER)))));
    assertWaiting(WaitReason.UNKNOWN_CREDIT, WaitReason.UNKNOWN_CREDIT);
    book("A", Choice.TERMINAL_DEPOSIT);
    assertBank(Status.UNKNOWN, 100);
  }

  @Test
  void aGapMakesTheBalanceUnknownAndAnOverlapDoesNot() throws Exception {
    String last = credit(14, 4, "C", transaction(ANNA));
    assertBank(Status.UNKNOWN, 0);
    read(
        statement(14, -2, 14, 2, last),
        statement(10, -5, 10, -4, credit(10, 1, "A", transaction(ANNA))));
    assertBank(Status.INCOMPLETE, 5);
    read(statement(12, -4, 14, 2, credit(12, 2, "B", transaction(ANNA)), last));
    assertBank(Status.AGREES, 7);
    read(statement(14, -2, 14, 2, credit(14, 4, "renumbered", transaction(ANNA))));
    book("renumbered", Choice.RECORDED);
    assertBank(Status.AGREES, 7);
  }

  @Tag("slow")
  @Test
  void linesFromBeforeTheUpgradeAreNotPaidAgain(@TempDir Path folder) throws Exception {
    ledger.close();
    ledger = LedgerDatabase.openFile(folder.resolve("old"), () -> NOW, null, FormatLevel.V1_1);
    String transfer = order();
    String file =
        statement(
            10,
            0,
            12,
            13,
            debit(10, 2, "F"),
            debit(10, 25, "D", naming(transfer)),
            credit(11, 15, "T"),
            credit(12, 25, "R", naming(transfer)));
    read(file);
    assertFalse(isOwed());
    assertEquals(
        List.of(1, 2, 3),
        new BankLineRepository(ledger).all().stream().map(BankLine::ordinal).toList());
    assertRefused("NOT_FINALIZED", () -> book("T", Choice.NOT_OURS));
    mark(transfer, true);
    assertTrue(isOwed());
    mark(transfer, false);
    // Release 1.1.0 has credited one line by hand, and stored the other as a return before a crash.
    ledger.book(
        List.of(
            new Credit(
                bookings().list().waiting().getFirst().creditKeys.getFirst(),
                ANNA,
                "USD",
                1_500,
                "")));
    ledger
        .transactions()
        .update(
            "UPDATE bank_line SET kind = 'PAYOUT', subject = ? WHERE ordinal = 3",
            PayoutEndToEndId.hashIn(transfer));
    ledger.close();
    assertTrue(LedgerDatabase.finalizeFile(folder.resolve("old")));
    ledger = LedgerDatabase.openFile(folder.resolve("old"), () -> NOW);

    read(file);

    assertFalse(isOwed());
    assertWaiting(WaitReason.EARLIER_VERSION, WaitReason.UNKNOWN_DEBIT);
    assertRefused("NEEDS_CONFIRMATION", () -> book("R", Choice.FAILED_PAYOUT, transfer, 0, false));
    book("R", Choice.NOT_OURS, "", 0, true);
    book("F", Choice.CHARGE);
    assertBank(Status.AGREES, -27);
  }

  private void assertMismatch(String reason, Executable change) throws Exception {
    assertRefused("BOOKING_MISMATCH", change);
    String message = String.valueOf(assertThrows(SiteRefusal.class, change).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private void bookBoth(Choice choice, String subject) throws Exception {
    book(Set.of(id("A"), id("B")), new BankBooking.Decision(choice, subject, 0, "olga"), true);
  }

  @Test
  void anEntryThatNamesAPayoutIsBookedAwayOnlyByItselfAndWithAConfirmation() throws Exception {
    String transfer = order();
    read(file(53, debit(10, 24, "A", naming(transfer)), debit(10, 9, "B")));

    for (Choice choice : List.of(Choice.NOT_OURS, Choice.CHARGE, Choice.RECORDED)) {
      assertRefused("NEEDS_CONFIRMATION", () -> book("A", choice));
      assertMismatch("by itself", () -> bookBoth(choice, ""));
    }
    book("B", Choice.NOT_OURS);
    book("A", Choice.NOT_OURS, "", 0, true);
    assertWaiting();
  }

  @Test
  void aDecisionMustFitItsChoice() throws Exception {
    read(file(53, credit(10, 5, "A"), credit(10, 6, "B"), debit(10, 5, "D")));

    assertMismatch("give an address", () -> book("A", Choice.TOP_UP));
    assertMismatch("give an address", () -> book("A", Choice.CHARGE, ANNA, 0, false));
    assertMismatch("has a charge", () -> book("A", Choice.TOP_UP, ANNA, 1, false));
    assertMismatch("too large", () -> book("D", Choice.SAFE_DEPOSIT, "", 6, false));
    assertMismatch(
        "a gateway",
        () ->
            book("A", Choice.TOP_UP, TestBankImporter.address(TestBankImporter.GATEWAY), 0, false));
    assertMismatch("one by one", () -> bookBoth(Choice.TOP_UP, ANNA));
    assertMismatch("one by one", () -> bookBoth(Choice.SAFE_DEPOSIT, ""));
    assertRefused("ENTRY_CHANGED", () -> undo("A"));
    bookBoth(Choice.NOT_OURS, "");
    bookings().undo(bookings().list(), id("B"), 2L, "otto");
    assertWaiting(WaitReason.UNKNOWN_CREDIT, WaitReason.UNKNOWN_DEBIT);
  }

  @Test
  void anEntryMustFitItsTransfer() throws Exception {
    String transfer = order();
    read(file(53, credit(10, 25, "C"), inBeans(debit(10, 2_500, "B"))));

    assertMismatch("it is a credit", () -> book("C", Choice.PAYOUT, transfer, 0, false));
    assertMismatch("its amount must", () -> book("B", Choice.PAYOUT, transfer, 0, false));
    assertRefused("UNKNOWN_PAYOUT", () -> mark(transfer + "0", true));
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_OURS", "RECORDED"})
  void aForeignCurrencyIsNeverPosted(Choice choice) throws Exception {
    read(file(53, debit(10, 5, "F").replace("USD", "CHF")));

    assertMismatch("tokens", () -> book("F", Choice.CHARGE));
    book("F", choice);
    assertWaiting();
  }

  @Test
  void undoingBothEntriesOfAnExecutedTransferLeavesItPaid() throws Exception {
    String transfer = order();
    read(file(53, credit(10, 25, "R"), debit(10, 25, "D"), debit(10, 1, "F")));
    book("F", Choice.CHARGE);
    book("D", Choice.PAYOUT, transfer, 0, false);
    undo("D");
    markExecuted();
    book("R", Choice.FAILED_PAYOUT, transfer, 0, false);
    book("D", Choice.PAYOUT, transfer, 0, false);
    undo("R");
    undo("D");

    assertEquals(Payout.State.DONE, bookings().transfers().getFirst().state());
  }

  @Test
  void everyDecisionIsLoggedWithItsGrossAmount() throws Exception {
    String transfer = order();
    read(file(53, credit(10, 22, "R")));
    book("R", Choice.FAILED_PAYOUT, transfer, 3, false);
    undo("R");
    mark(transfer, true);
    mark(transfer, false);

    assertEquals(
        List.of("book-entries", "undo-booking", "transfer-failed", "transfer-paid"),
        ledger
            .transactions()
            .query(
                "SELECT action FROM site_action WHERE units = 2500 AND action NOT LIKE 'bank%' ORDER BY id",
                row -> row.getString(1)));
  }

  @Test
  void aTransferByHandHasANameAndAnOverpaidOneIsDone() throws Exception {
    String transfer = order();
    ledger.payouts().record(1, new Payout.Payer(Channel.BANK, "olga", ""));
    mark(transfer, false);

    assertEquals(
        List.of(transfer.replace("MP-1-", "MP-0-") + "-2 DONE", transfer + " DONE"),
        bookings().transfers().stream().map(each -> each.id() + " " + each.state()).toList());
  }

  @Test
  void onlyARepaymentIsLimitedByWhatWasOverpaid() throws Exception {
    read(file(53, debit(10, 5, "D"), credit(10, 5, "R"), debit(10, 1, "E"), credit(10, 2, "T")));
    book("D", Choice.OVERPAYMENT);
    book("R", Choice.OVERPAYMENT);
    undo("D");
    book("E", Choice.OVERPAYMENT);
    book("T", Choice.NOT_OURS);

    assertEquals(-4, dollars(Posting.OVERPAYMENTS));
  }

  @Test
  void onlyARecoveredTopUpOfTheSameAddressAndAmountNeedsAConfirmation() throws Exception {
    read(file(53, credit(10, 20, "A"), credit(10, 20, "B"), credit(10, 21, "C")));
    new RecoveryRepository(ledger)
        .adopt(
            List.of(
                new MeshPayment(BEN, 0, CreditOrderId.of("lost"), ANNA, "USD", 2_000, NOW, "r")));

    assertRefused("NEEDS_CONFIRMATION", () -> book("A", Choice.TOP_UP, ANNA, 0, false));
    book("B", Choice.TOP_UP, BEN, 0, false);
    book("C", Choice.TOP_UP, ANNA, 0, false);
    book("A", Choice.TOP_UP, ANNA, 0, true);
    assertEquals(61, credited(ANNA));
  }

  @Test
  void aSecondAddressNeedsAConfirmation() throws Exception {
    read(file(53, credit(10, 20, "T")));
    book("T", Choice.NOT_OURS);
    undo("T");
    book("T", Choice.TOP_UP, ANNA, 0, false);
    undo("T");

    assertRefused("NEEDS_CONFIRMATION", () -> book("T", Choice.TOP_UP, BEN, 0, false));
  }

  @Test
  void aDepositIsComparedOnlyWithThoseOfItsSourceAndCurrency() throws Exception {
    recordDeposit(Channel.TERMINAL, 50);
    read(file(53, credit(10, 50, "S"), inBeans(credit(10, 5_000, "B")), credit(10, 8, "T")));
    book("S", Choice.SAFE_DEPOSIT);
    book("B", Choice.TERMINAL_DEPOSIT);
    book("T", Choice.TERMINAL_DEPOSIT, "", 2, true);

    assertEquals(
        List.of(-50L, -60L),
        List.of(dollars(Channel.SAFE.account()), dollars(Channel.TERMINAL.account())));
    assertEquals(5_000, ledger.journal().balances("BEANS").get(Channel.BANK.account()));
    assertEquals(1, bookings().list().openDeposits().size());
  }

  @Test
  void nothingIsBookedBeforeTheUpgradeIsFinalized() throws Exception {
    read(file(53, credit(10, 20, "T")));
    ledger
        .transactions()
        .update("DELETE FROM flyway_schema_history WHERE CAST(version AS INTEGER) > 20");

    assertWaiting(WaitReason.UNKNOWN_CREDIT);
    assertRefused("NOT_FINALIZED", () -> book("T", Choice.NOT_OURS));
  }

  @Test
  void theReturnOfAMarkedTransferDoesNotFailItsSuccessorUnasked() throws Exception {
    String first = order();
    mark(first, true);
    String second = order();
    read(
        file(
            53,
            credit(10, 22, "N", naming(first, RETURN)),
            credit(11, 25, "U"),
            credit(12, 21, "S", naming(second, RETURN))));

    assertMismatch("belongs to transfer", () -> book("N", Choice.FAILED_PAYOUT, second, 3, true));
    assertRefused("NEEDS_CONFIRMATION", () -> book("U", Choice.FAILED_PAYOUT, second, 0, false));
    book("U", Choice.FAILED_PAYOUT, second, 0, true);
    undo("U");
    book("U", Choice.FAILED_PAYOUT, first, 0, false);
    undo("U");
    book("S", Choice.FAILED_PAYOUT, second, 4, false);
    assertTrue(isOwed());
  }

  @Test
  void aTransferByHandMayQuoteOnlyItsOwnWithdrawal() throws Exception {
    String ordered = order();
    mark(ordered, true);
    ledger
        .withdrawals()
        .markAcknowledged(
            ledger
                .withdrawals()
                .recordOutcome(
                    new WithdrawalRecord(BEN, 0, "USD", 2_500, "Ben", false, BEN, "c", "r"))
                .id());
    for (long id : List.of(1L, 2L)) {
      ledger.payouts().reserve(id, new Payout.Payer(Channel.BANK, "olga", ""));
    }
    List<BankBookings.Transfer> newest = bookings().transfers();
    read(file(53, debit(10, 26, "D", naming(ordered)), credit(11, 25, "R")));

    assertMismatch(
        "belongs to transfer", () -> book("D", Choice.PAYOUT, newest.get(0).id(), 1, false));
    book("D", Choice.PAYOUT, newest.get(1).id(), 1, false);
    book("R", Choice.FAILED_PAYOUT, newest.get(0).id(), 0, false);
  }

  /** Release 1.1.0 would add the bank's debit to it after a rollback. */
  @Test
  void noMarkStoresADebitBeforeTheUpgradeIsFinalized() throws Exception {
    ledger
        .transactions()
        .update("DELETE FROM flyway_schema_history WHERE CAST(version AS INTEGER) > 20");
    String first = order();
    mark(first, true);
    mark(first, false);
    assertFalse(isOwed());
    assertEquals(0, bookings().transfers().getFirst().attempt().debits());
    assertRefused("TRANSFER_CHANGED", () -> mark(first, false));

    mark(first, true);
    order();
    assertRefused("NOT_FINALIZED", () -> mark(first, false));
    assertRefused("TRANSFER_CHANGED", () -> mark(first, true));
    read(file(53, debit(10, 25, "D", naming(first))));
    mark(first, true);
    mark(first, false);
    assertEquals(25, dollars(Posting.OVERPAYMENTS));
  }

  @Test
  void anOrderTakesTheOldestPaymentsBehindThoseThatNoBankCanPay() throws Exception {
    for (int number = 0; number < 500; number++) {
      String recipient = number < 250 ? "cash" : "Anna " + OTHER;
      var withdrawal =
          new WithdrawalRecord(ANNA, number, "USD", 100, recipient, false, BEN, "c" + number, "r");
      ledger.withdrawals().markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal).id());
    }
    assertEquals(orders().next(orders().due()).subList(0, 2), orders().next(2));

    order(500);
    markExecuted();
    assertEquals(250, orders().due().size());
    assertEquals(-275, dollars(Channel.BANK.account()));
  }
}
