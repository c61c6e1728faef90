package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.amount;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import java.time.LocalDate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BankBalanceTest extends BankFixture {
  private static String topUp(int day, int dollars) {
    return credit(day, dollars, "T" + day, transaction(ANNA));
  }

  private BankBalance balance() throws Exception {
    return BankBalance.of(bookings().list(), ledger.journal(), USD);
  }

  @Test
  void accountsAreAddedUpUnlessOneHasAGap() throws Exception {
    read(
        statement(10, 1, 10, 3, topUp(10, 2), inBeans(credit(10, 9, "B", transaction(BEN)))),
        onOtherAccount(statement(20, 10, 20, 15, topUp(20, 5))));
    assertEquals(
        new BankBalance.Totals(LocalDate.of(2026, 8, 20), 11_00, 18_00, 0), balance().statements());
    assertEquals("the bank statements agree with the ledger's 7.00 USD", balance().text(USD));
    assertFalse(balance().isProblem());
    read(statement(12, 4, 12, 4));

    assertEquals(new BankBalance(Status.INCOMPLETE, 0, 7_00, null), balance());
    assertTrue(balance().isProblem());
  }

  private static String without(String code, String statement) {
    return statement.replaceFirst("<Bal><Tp><CdOrPrtry><Cd>" + code + ".*?</Bal>", "");
  }

  @Test
  void oneBookedBalanceInEachStatementShowsAGap() throws Exception {
    read(without("OPBD", statement(10, 1, 10, 3, topUp(10, 2))));
    read(without("CLBD", statement(11, 3, 11, 7, topUp(11, 4))));
    assertEquals(
        new BankBalance.Totals(LocalDate.of(2026, 8, 11), 1_00, 7_00, 0), balance().statements());

    read(without("OPBD", statement(13, 5, 13, 5)));
    assertBank(Status.INCOMPLETE, 6);
  }

  @Test
  void anIntradayBalanceCountsUntilAStatementClosesItsDay() throws Exception {
    String intraday = statement(11, 0, 11, 9, topUp(11, 4)).replace("CLBD", "ITBD");
    read(statement(10, 1, 10, 3, topUp(10, 2)));
    read(intraday.replace("BkToCstmrStmt", "BkToCstmrAcctRpt").replace("Stmt>", "Rpt>"));
    assertBank(Status.INCOMPLETE, 6);

    read(statement(11, 3, 11, 7, topUp(11, 4)));
    assertBank(Status.AGREES, 6);
  }

  @Test
  void aGapBeforeTheFirstEntryCountsToo() throws Exception {
    read(statement(8, 0, 8, 0), statement(10, 1, 10, 3, topUp(10, 2)));

    assertBank(Status.INCOMPLETE, 2);
  }

  @Test
  void anAccountThatWasImportedByMistakeDoesNotCount() throws Exception {
    assertFalse(balance().isProblem());
    read(onOtherAccount(statement(10, 0, 10, 5, credit(10, 5, "X"))));
    assertNull(balance().statements());
    book("X", Choice.NOT_OURS);
    read(statement(10, 1, 10, 1));

    assertEquals(
        new BankBalance.Totals(LocalDate.of(2026, 8, 10), 1_00, 1_00, 0), balance().statements());
  }

  @Test
  void anEntryThatNoStatementHasYetDoesNotCount() throws Exception {
    read(statement(10, 0, 10, 2, topUp(10, 2)), file(54, credit(11, 2, "X")));
    book("X", Choice.NOT_OURS);

    assertBank(Status.AGREES, 2);
  }

  @Test
  void onlyACreditOfThisTokenUnderAnotherChannelIsNotExpectedAtTheBank() throws Exception {
    read(
        statement(
            10, 0, 10, 7, credit(10, 2, "A"), credit(10, 5, "B"), inBeans(credit(10, 9, "C"))));
    List<String> keys =
        bookings().list().waiting().stream().map(each -> each.creditKeys.getFirst()).toList();
    ledger.book(List.of(new Credit(keys.get(0), ANNA, "USD", 2_00, "")), Channel.BANK);
    ledger.book(
        List.of(
            new Credit(keys.get(1), ANNA, "USD", 5_00, ""),
            new Credit(keys.get(2), ANNA, "BEANS", 9, "")),
        Channel.OTHER);

    assertBank(Status.AGREES, 2);
  }

  @Test
  void aTotalWhosePaymentsAreListedLaterIsOursAfterAll() throws Exception {
    read(statement(10, 0, 10, 30, credit(10, 30, "B")));
    book("B", Choice.NOT_OURS);
    read(file(54, batch("B")));

    assertEquals(0, requireNonNull(balance().statements()).otherUnits());
  }

  @Test
  void aListedPaymentOfAStatedTotalCanBeNotOurs() throws Exception {
    read(
        file(54, credit(10, 30, "B", transaction(ANNA, amount(10)), transaction("", amount(20)))),
        statement(10, 0, 10, 30, credit(10, 30, "B")));
    book(
        Set.of(bookings().list().waiting().getFirst().id()),
        new BankBooking.Decision(Choice.NOT_OURS, "", 0, "olga"),
        false);

    assertBank(Status.AGREES, 10);
  }

  @Test
  void onlyAStatedCopyThatIsBookedAsRecordedExplainsADifference() throws Exception {
    read(statement(10, 0, 10, 0, topUp(10, 2)), file(54, credit(11, 2, "N")));
    book("N", Choice.RECORDED);
    assertBank(Status.INCOMPLETE, 2);
  }

  @Test
  void aRecordedEntryWithoutACopyExplainsNoDifference() throws Exception {
    read(statement(10, 0, 10, 0, credit(10, 2, "A")));
    book("A", Choice.RECORDED);

    assertBank(Status.INCOMPLETE, 0);
  }

  @ParameterizedTest
  @CsvSource({"NOT_OURS, 3, INCOMPLETE", "RECORDED, 5, DIFFERS"})
  void theBalancesShowWhetherTwoEqualEntriesAreOne(Choice choice, int closing, Status status)
      throws Exception {
    read(
        statement(10, 1, 10, 3, topUp(10, 2)),
            statement(10, closing - 2, 10, closing, credit(10, 2, "X", transaction(ANNA))),
        statement(9, 1, 9, 1), statement(11, closing, 11, closing));
    book("X", choice);

    assertBank(status, 2);
  }

  @Test
  void aListedPaymentOfATotalThatNoStatementHasDoesNotCount() throws Exception {
    read(
        statement(9, 0, 9, 0),
        file(54, credit(10, 30, "B", transaction(ANNA, amount(10)), transaction("", amount(20)))),
        file(52, credit(10, 30, "B")));
    book(
        Set.of(bookings().list().waiting().getFirst().id()),
        new BankBooking.Decision(Choice.NOT_OURS, "", 0, "olga"),
        false);

    assertEquals(0, requireNonNull(balance().statements()).otherUnits());
  }

  /** Each day has two statements, and the interim balances differ by as much as the outer ones. */
  @ParameterizedTest
  @CsvSource({"3, 9", "0, 9", "9, 9", "3, 0", "0, 7", "7, 7"})
  void anInterimBalanceIsNotTheClosingOne(int overnight, int closing) throws Exception {
    int[] balances = {0, 1, overnight, closing + 1, closing};
    for (int i = 0; i < 4; i++) {
      int day = 10 + i / 2;
      int change = balances[i + 1] - balances[i];
      read(
          statement(
              day,
              balances[i],
              day,
              balances[i + 1],
              change > 0 ? credit(day, change, "E" + i) : debit(day, -change, "E" + i)));
    }

    assertEquals(closing * 100L, requireNonNull(balance().statements()).closingUnits());
  }

  /** The wrong statements of two days have a payment of 5.00 that never came. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void correctStatementsReplaceWrongOnes(boolean areDaily) throws Exception {
    read(
        statement(9, 0, 9, 1, topUp(9, 1)),
        statement(10, 1, 10, 8, topUp(10, 2), credit(10, 5, "X")),
        statement(11, 8, 11, 11, topUp(11, 3)),
        statement(12, 6, 12, 6));
    book("X", Choice.NOT_OURS);
    assertBank(Status.INCOMPLETE, 6);
    if (areDaily) {
      read(statement(10, 1, 10, 3, topUp(10, 2)), statement(11, 3, 11, 6, topUp(11, 3)));
    } else {
      read(statement(8, 0, 13, 6, topUp(9, 1), topUp(10, 2), topUp(11, 3)));
    }
    assertBank(Status.AGREES, 6);
    assertEquals(6_00, requireNonNull(balance().statements()).closingUnits());
  }

  @Test
  void aTopUpOfAWrongStatementIsMissingUntilItIsPaidIn() throws Exception {
    read(statement(10, 0, 10, 2, topUp(10, 2)), statement(9, 0, 11, 0));
    assertBank(Status.DIFFERS, 2);
    read(statement(12, 0, 12, 2, credit(12, 2, "P")));
    book("P", Choice.RECORDED);
    assertBank(Status.AGREES, 2);
  }

  @Test
  void aGapIsNoCorrectionEvenIfItRestoresTheBalance() throws Exception {
    read(statement(9, 0, 9, 0), statement(10, 0, 10, 2, topUp(10, 2)), statement(10, 0, 12, 0));
    assertBank(Status.INCOMPLETE, 2);
  }

  @Test
  void aStatementOfTheFirstDayIsNeverLeftOut() throws Exception {
    String shared = credit(10, 1, "S", transaction(BEN));
    read(statement(10, 0, 10, 2, topUp(10, 1), shared), statement(10, 3, 11, 4, shared));
    assertBank(Status.INCOMPLETE, 2);
  }

  @Test
  void anOverlapIsNoCorrection() throws Exception {
    read(
        statement(8, 0, 8, 0),
        statement(9, 0, 11, 5, topUp(9, 2), topUp(11, 3)),
        statement(11, 2, 12, 5, topUp(11, 3)));
    assertBank(Status.AGREES, 5);
  }

  @Test
  void theLatestStatementSupersedesAnIntradayReportThatGroupsItsEntriesDifferently()
      throws Exception {
    String intraday = statement(11, 0, 11, 5, credit(11, 5, "I")).replace("CLBD", "ITBD");
    read(intraday.replace("BkToCstmrStmt", "BkToCstmrAcctRpt").replace("Stmt>", "Rpt>"));
    for (int day = 4; day <= 10; day++) {
      read(statement(day, 0, day, 0));
    }
    read(statement(11, 0, 11, 9, credit(11, 9, "S")));
    book("I", Choice.RECORDED);
    book("S", Choice.NOT_OURS);

    assertBank(Status.AGREES, 0);
  }
}
