package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.amount;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.reversed;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WaitingListTest extends BankFixture {
  private static final String PAYER = "AT611904300234573201";

  private int creditedBefore(String file) throws Exception {
    return new TestBankImporter(ledger).read(file).creditedBefore();
  }

  private static String reversal(int dollars) {
    return reversed(debit(11, dollars, "R", naming("E")));
  }

  @Test
  void eachKindOfEntryHasItsReason() throws Exception {
    read(
        file(
            53,
            credit(10, 1, "A"),
            debit(10, 2, "B"),
            reversed(debit(10, 3, "C")),
            credit(10, 4, "D", transaction(""), transaction("")),
            credit(10, 5, "E", transaction("", from(OTHER)))));
    read(onOtherAccount(file(53, debit(10, 5, "F"))));
    book("F", Choice.NOT_OURS);

    assertEquals(
        Set.of(
            WaitReason.UNKNOWN_CREDIT,
            WaitReason.UNKNOWN_DEBIT,
            WaitReason.REVERSAL,
            WaitReason.BATCH,
            WaitReason.OWN_TRANSFER),
        bookings().list().waiting().stream()
            .map(StatementEntry::reason)
            .collect(Collectors.toSet()));
  }

  @Test
  void anAccountIsAnothersOnlyIfBothAreKnown() throws Exception {
    assertFalse(bookings().list().isOtherAccount(""));
    assertFalse(
        new BankBookings(ledger, TestBankImporter.COMMITTEE, "", () -> NOW)
            .list()
            .isOtherAccount(OTHER));
  }

  @Test
  void aLineFromBeforeTheUpgradeIsRisky() throws Exception {
    String version = "UPDATE flyway_schema_history SET version = -version WHERE ABS(version) > 20";
    ledger.transactions().update(version);
    read(file(53, credit(10, 20, "T")));
    ledger.transactions().update(version);

    assertWaiting(WaitReason.EARLIER_VERSION);
  }

  @Test
  void aCreditThatWasPaidByHandDoesNotWait() throws Exception {
    String statement =
        file(53, credit(10, 1, "A"), credit(10, 2, "B"), credit(10, 3, "C"), debit(10, 4, "D"));
    read(statement);
    book("A", Choice.TOP_UP, ANNA, 0, false);
    ledger.book(
        List.of(
            new Credit("desk: B", ANNA, "USD", 2_00, ""),
            new Credit("desk: D", ANNA, "USD", 4_00, "")));
    assertEquals(2, creditedBefore(statement));
    read(file(54, credit(10, 1, "A", transaction(ANNA))));
    undo("A");

    assertWaiting(WaitReason.UNDONE, WaitReason.UNKNOWN_CREDIT, WaitReason.UNKNOWN_DEBIT);
  }

  @Test
  void aReversalCancelsItsCredit() throws Exception {
    read(file(53, credit(10, 20, "A", naming("E")), reversal(20)));

    assertWaiting();
  }

  @Test
  void aReversalOfAnotherAmountCancelsNothing() throws Exception {
    read(file(53, credit(10, 20, "A", naming("E")), reversal(19)));

    assertWaiting(WaitReason.POSSIBLY_REVERSED, WaitReason.REVERSAL);
  }

  @Test
  void aReversalWithoutAReferenceCancelsNothing() throws Exception {
    read(file(53, credit(10, 20, "A"), reversal(20)));

    assertWaiting(WaitReason.POSSIBLY_REVERSED, WaitReason.REVERSAL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"booked", "by hand", "by address"})
  void theReversalOfAPaidCreditWaits(String how) throws Exception {
    read(file(53, credit(10, 20, "A", naming("E"))));
    switch (how) {
      case "booked" -> book("A", Choice.TOP_UP, ANNA, 0, false);
      case "by hand" -> ledger.book(List.of(new Credit("desk: A", ANNA, "USD", 20_00, "")));
      default -> read(file(54, credit(10, 20, "A", transaction(ANNA))));
    }
    read(file(53, reversal(20)));

    assertEquals(20, credited(ANNA));
    assertWaiting(WaitReason.REVERSAL);
  }

  @Test
  void aTotalWaitsUntilAnotherFormatListsItsPayments() throws Exception {
    read(file(53, credit(10, 30, "B")), file(52, credit(10, 30, "B")));
    assertWaiting(WaitReason.UNKNOWN_CREDIT);
    read(file(54, batch("B")));
    assertWaiting();
  }

  @Test
  void aTotalWithoutTheReferenceOfItsPaymentsMayRepeatThem() throws Exception {
    read(file(53, credit(10, 30, "")), file(54, batch("B")));

    assertWaiting(WaitReason.POSSIBLE_REPEAT);
  }

  @ParameterizedTest
  @CsvSource({"booked, POSSIBLE_REPEAT", "by hand, POSSIBLE_REPEAT", "unpaid, UNKNOWN_CREDIT"})
  void aListedPaymentMayRepeatItsTotalOnlyIfThatWasDecided(String how, WaitReason reason)
      throws Exception {
    read(file(53, credit(10, 30, "B")));
    switch (how) {
      case "booked" -> book("B", Choice.SAFE_DEPOSIT);
      case "by hand" ->
          ledger.book(
              List.of(
                  new Credit(
                      bookings().list().waiting().getFirst().creditKeys.getFirst(),
                      ANNA,
                      "USD",
                      30_00,
                      "")));
      default -> {}
    }
    String listed = credit(10, 30, "B", transaction("", amount(10)), transaction("", amount(20)));
    read(file(54, listed), file(52, listed));

    assertWaiting(reason, reason);
  }

  static Stream<String> otherThanADeposit() {
    return Stream.of(
        file(53, credit(27, 50, "late")),
        file(53, credit(10, 50, "return", transaction("", RETURN))),
        file(53, inBeans(credit(10, 5_000, "beans"))),
        onOtherAccount(file(53, credit(10, 50, "elsewhere"))));
  }

  @ParameterizedTest
  @MethodSource("otherThanADeposit")
  void anEntryThatMayBeSomethingElseIsNotTakenForADeposit(String file) throws Exception {
    recordDeposit(Channel.SAFE, 50);
    read(file);

    assertEquals(1, bookings().list().waiting().size());
    assertEquals(1, bookings().list().openDeposits().size());
  }

  @Test
  void aDepositIsLinkedInEitherDirectionUpToTwoWeeksLater() throws Exception {
    recordDeposit(Channel.SAFE, 50);
    recordDeposit(Channel.SAFE, -20);
    read(
        file(
            53,
            credit(26, 50, "A"),
            debit(10, 20, "undated").replaceFirst("<BookgDt>.*</BookgDt>", "")));

    assertWaiting();
  }

  @Test
  void aDepositIsNotLinkedToAnUndoneEntryOrUndoneByAnotherSource() throws Exception {
    read(file(53, credit(10, 50, "A")));
    book("A", Choice.SAFE_DEPOSIT);
    recordDeposit(Channel.SAFE, 50);
    recordDeposit(Channel.TERMINAL, -50);
    assertEquals(2, bookings().list().openDeposits().size());
    undo("A");

    assertWaiting(WaitReason.UNKNOWN_CREDIT);
  }

  @ParameterizedTest
  @CsvSource({
    "TERMINAL_DEPOSIT, SAFE, " + PAYER,
    "NOT_OURS, TERMINAL, " + PAYER,
    "TERMINAL_DEPOSIT, TERMINAL, " + OTHER
  })
  void onlyTheTerminalsProviderPaysItsTakings(Choice earlier, Channel source, String payer)
      throws Exception {
    read(
        file(
            53,
            credit(10, 1, "A", transaction("", from(payer))),
            credit(10, 50, "B", transaction("", from(payer)))));
    read(onOtherAccount(file(53, debit(10, 5, "F"))));
    book("F", Choice.NOT_OURS);
    book("A", earlier);
    recordDeposit(source, 50);

    assertEquals(1, bookings().list().waiting().size());
  }

  @Test
  void aTopUpThatOneFileShowsWithoutItsAddressCountsOnce() throws Exception {
    String[] files = {
      file(53, credit(10, 1, "A")), file(54, credit(10, 1, "A", transaction(ANNA)))
    };
    read(files);

    assertEquals(1, new TestBankImporter(ledger).read(files).creditedBefore());
  }

  @Test
  void aTotalThatNamesAPayoutWaitsEvenIfItIsListed() throws Exception {
    read(
        file(53, debit(10, 30, "B", naming(order()))),
        file(54, debit(10, 30, "B", transaction("", amount(10)), transaction("", amount(20)))));

    assertEquals(3, bookings().list().waiting().size());
  }

  @Test
  void anotherAccountHidesNoMoreUrgentReason() throws Exception {
    new TestBankImporter(ledger)
        .reconcile(
            false,
            onOtherAccount(
                file(
                    53, credit(10, 20, "A"), credit(10, 1, "T", transaction(ANNA)), reversal(20))));

    assertWaiting(WaitReason.POSSIBLY_REVERSED, WaitReason.INTERRUPTED, WaitReason.OTHER_ACCOUNT);
  }

  @Test
  void anotherPayerIsNotTheKnownProvider() throws Exception {
    read(
        file(
            53,
            credit(10, 1, "A", transaction("", from(PAYER))),
            credit(10, 50, "B", transaction("", from(OTHER)))));
    book("A", Choice.TERMINAL_DEPOSIT);
    recordDeposit(Channel.TERMINAL, 50);

    assertWaiting(WaitReason.UNKNOWN_CREDIT);
  }

  @Test
  void aManualCreditToAnotherAddressDoesNotSettleATopUp() throws Exception {
    ledger.book(List.of(new Credit("desk: A", BEN, "USD", 1_00, "")));
    new TestBankImporter(ledger)
        .reconcile(
            false, file(53, credit(10, 1, "A")), file(54, credit(10, 1, "A", transaction(ANNA))));

    assertEquals(1, bookings().list().waiting().size());
  }

  @ParameterizedTest
  @CsvSource({"50, 1", "49, 0"})
  void anEqualEntryThatIsBookedAsRecordedMayBeTheDeposit(int dollars, int waiting)
      throws Exception {
    read(file(53, credit(10, dollars, "A"), credit(11, 50, "B")));
    book("A", Choice.RECORDED);
    recordDeposit(Channel.SAFE, 50);

    assertEquals(waiting, bookings().list().waiting().size());
  }
}
