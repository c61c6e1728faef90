package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.endToEndId;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankBooking.Decision;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.node.file.FormatLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SplitEntryTest extends BankFixture {
  private void undoPart(String reference, int number) throws Exception {
    bookings().undo(bookings().list(), partId(reference, number), null, "otto");
  }

  @Test
  void oneCreditIsTwoTopUpsAndOtherMoney() throws Exception {
    String statement = statement(10, 0, 10, 130, credit(10, 130, "T"));
    read(statement);
    split("T", "50+50+30");
    assertWaiting(WaitReason.UNKNOWN_CREDIT, WaitReason.UNKNOWN_CREDIT, WaitReason.UNKNOWN_CREDIT);
    bookPart("T", 1, Choice.TOP_UP, ANNA, false);
    bookPart("T", 2, Choice.TOP_UP, ANNA, false);
    assertBank(Status.WAITING, 100);
    bookPart("T", 3, Choice.NOT_OURS, "", false);
    read(statement);
    assertBank(Status.AGREES, 100);
    assertEquals(100, credited(ANNA));
    assertRefused("ENTRY_CHANGED", () -> book("T", Choice.TOP_UP, BEN, 0, true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "130",
        "100+29.99",
        "100+30.01",
        "130+0",
        "140+-10",
        "100+30+x",
        "92233720368547758.07+92233720368547758.07+130.02"
      })
  void thePartsMustAddUp(String amounts) throws Exception {
    read(file(53, credit(10, 130, "T")));
    assertRefused("BOOKING_MISMATCH", () -> split("T", amounts));
  }

  @Test
  void aSplitStaysWhileAPartIsBooked() throws Exception {
    read(file(53, debit(10, 9, "D")));
    split("D", "4+5");
    assertRefused("BOOKING_MISMATCH", () -> bookPart("D", 2, Choice.SPLIT, "2+3", false));
    bookPart("D", 1, Choice.CHARGE, "", false);
    assertRefused("BOOKING_MISMATCH", () -> undo("D"));
    undoPart("D", 1);
    Set<String> former = Set.of(partId("D", 2));
    undo("D");
    assertRefused(
        "ENTRY_CHANGED", () -> book(former, new Decision(Choice.CHARGE, "", 0, "olga"), true));
    assertWaiting(WaitReason.UNKNOWN_DEBIT);
    assertEquals(0, dollars(Posting.BANK_CHARGES));
  }

  @Test
  void anotherSplitOfIssuedMoneyNeedsAConfirmation() throws Exception {
    read(file(53, credit(10, 130, "T")));
    split("T", "100+30");
    bookPart("T", 1, Choice.TOP_UP, ANNA, false);
    undoPart("T", 1);
    undo("T");
    assertRefused("NEEDS_CONFIRMATION", () -> book("T", Choice.TOP_UP, ANNA, 0, false));
    split("T", "90+40");
    assertRefused("NEEDS_CONFIRMATION", () -> bookPart("T", 1, Choice.TOP_UP, ANNA, false));
    undo("T");
    split("T", "10+20+100");
    bookPart("T", 3, Choice.TOP_UP, ANNA, false);
    assertEquals(List.of(100L, 0L), List.of(credited(ANNA), dollars(Posting.OVERPAYMENTS)));
    undoPart("T", 3);
    undo("T");
    book("T", Choice.TOP_UP, BEN, 0, true);
    assertEquals(130, credited(BEN));
  }

  @Test
  void aPartIsLinkedToARecordedDeposit() throws Exception {
    recordDeposit(Channel.SAFE, 100);
    read(statement(10, 0, 10, 130, credit(10, 130, "S")));
    split("S", "100+30");
    bookPart("S", 1, Choice.SAFE_DEPOSIT, "", false);
    bookPart("S", 2, Choice.NOT_OURS, "", false);
    assertBank(Status.AGREES, 100);
    assertEquals(List.of(), bookings().list().openDeposits());
  }

  @Test
  void oneDebitPaysTwoTransfersAndItsDetailsPayNothingAgain() throws Exception {
    String first = order(0);
    String second = order(1);
    read(statement(10, 50, 10, 0, debit(10, 50, "D")));
    split("D", "25+25");
    bookPart("D", 1, Choice.PAYOUT, first, false);
    assertRefused("BOOKING_MISMATCH", () -> bookPart("D", 2, Choice.PAYOUT, first, true));
    bookPart("D", 2, Choice.PAYOUT, second, false);
    assertBank(Status.AGREES, -50);
    String amount = CamtFixtures.amount(25);
    read(file(54, debit(10, 50, "D", naming(first, amount), naming(second, amount))));
    assertWaiting(WaitReason.POSSIBLE_REPEAT, WaitReason.POSSIBLE_REPEAT);
    assertEquals(-50, dollars(Channel.BANK.account()));
  }

  @Test
  void theDetailsOfASplitCreditAreNotCredited() throws Exception {
    read(file(53, credit(10, 30, "B")));
    split("B", "10+20");
    bookPart("B", 1, Choice.TOP_UP, ANNA, false);
    read(file(54, batch("B")));
    assertEquals(List.of(10L, 0L), List.of(credited(ANNA), credited(BEN)));
    assertRefused("NEEDS_CONFIRMATION", () -> bookPart("B", 2, Choice.TOP_UP, BEN, false));
  }

  @Test
  void aPartOfAReturnIsNotBookedAwayUnasked() throws Exception {
    read(file(53, credit(10, 22, "R", naming(order(), RETURN))));
    split("R", "20+2");
    assertRefused("NEEDS_CONFIRMATION", () -> bookPart("R", 1, Choice.NOT_OURS, "", false));
  }

  @Test
  void splittingWaitsUntilTheUpgradeIsFinalized(@TempDir Path folder) throws Exception {
    ledger.close();
    ledger = LedgerDatabase.openFile(folder.resolve("old"), () -> NOW, null, FormatLevel.V1_2);
    read(file(53, credit(10, 130, "T")));
    assertRefused("NOT_FINALIZED", () -> split("T", "100+30"));
    book("T", Choice.NOT_OURS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<Btch><PmtInfId>%s-USD</PmtInfId></Btch>",
        "<TxDtls><Refs><MsgId>%s</MsgId></Refs></TxDtls>",
        "<TxDtls><Refs><EndToEndId>%s</EndToEndId></Refs></TxDtls>",
        "<TxDtls><AddtlTxInf>SEPA %s</AddtlTxInf></TxDtls>"
      })
  void aDebitThatNamesOnlyOurOrderShowsIt(String details) throws Exception {
    order();
    String order = new BankOrderRepository(ledger).newest(1).getFirst().id();
    read(statement(10, 25, 10, 0, debit(10, 25, "D", details.replace("%s", order))));
    assertEquals(order, bookings().list().waiting().getFirst().order());
    assertRefused("NEEDS_CONFIRMATION", () -> book("D", Choice.NOT_OURS));
    markExecuted();
    book("D", Choice.RECORDED);
    assertBank(Status.AGREES, -25);

    read(file(54, credit(11, 25, "R", details.replace("%s", order))));
    assertEquals(order, bookings().list().waiting().getFirst().order());
    assertRefused("NEEDS_CONFIRMATION", () -> book("R", Choice.NOT_OURS));
    assertRefused("NEEDS_CONFIRMATION", () -> book("R", Choice.RECORDED));
    assertWaiting(details.contains("Btch") ? WaitReason.BATCH : WaitReason.UNPROVEN_RETURN);
  }

  @Test
  void theReversalOfACreditedTopUpIsNotBookedAwayUnasked() throws Exception {
    read(file(54, credit(10, 20, "T", transaction(ANNA))));
    read(file(54, debit(11, 20, "X", transaction(ANNA, RETURN))));
    assertWaiting(WaitReason.REVERSAL);
    assertRefused("NEEDS_CONFIRMATION", () -> book("X", Choice.NOT_OURS));
    book("X", Choice.OVERPAYMENT);
    assertEquals(20, dollars(Posting.OVERPAYMENTS));
  }

  @Test
  void aTicketsReversalNeedsItsOwnBookingOnlyIfATicketWasCredited() throws Exception {
    read(
        file(
            53,
            credit(10, 20, "A", transaction("Ticket", endToEndId("1"))),
            credit(10, 20, "B", transaction("Ticket", endToEndId("2"))),
            debit(11, 20, "X", transaction("Ticket", endToEndId("1"), RETURN))));
    book("X", Choice.NOT_OURS);
    undo("X");

    book("A", Choice.TOP_UP, ANNA, 0, true);
    assertRefused("NEEDS_CONFIRMATION", () -> book("X", Choice.NOT_OURS));
  }

  @Test
  void aSplitHasAtMostAHundredPartsAndIsLogged() throws Exception {
    read(file(53, credit(10, 130, "T")));
    assertRefused("BOOKING_MISMATCH", () -> split("T", "1+".repeat(100) + "30"));

    split("T", "1+".repeat(99) + "31");
    assertEquals(100, bookings().list().waiting().size());
    assertEquals(1, new ActionTable(ledger.transactions()).all("", ActionKind.BOOK_ENTRIES).size());
  }

  @Test
  void aTopUpWithAnAddressIsNotSplit() throws Exception {
    read(
        file(
            54,
            credit(10, 20, "T", transaction(ANNA, endToEndId("1"))),
            debit(11, 18, "X", transaction(ANNA, endToEndId("1"), RETURN))));
    assertRefused("BOOKING_MISMATCH", () -> split("T", "18+2"));
  }

  @Test
  void aDebitThatNamesOneTransferPaysAnotherOnlyWithAConfirmation() throws Exception {
    String first = order(0);
    String second = order(1);
    String order = new BankOrderRepository(ledger).newest(1).getFirst().id();
    read(file(53, debit(10, 50, "D", transaction(order, endToEndId(first)))));
    assertFalse(bookings().list().mayHideDebits());
    assertRefused("NEEDS_CONFIRMATION", () -> book("D", Choice.RECORDED));

    split("D", "25+25");
    assertRefused("NEEDS_CONFIRMATION", () -> bookPart("D", 2, Choice.PAYOUT, second, false));
    bookPart("D", 2, Choice.PAYOUT, second, true);
    assertEquals(-25, dollars(Channel.BANK.account()));
  }

  @Test
  void partsHaveTheRiskOfTheirEntry() throws Exception {
    order();
    read(onOtherAccount(file(53, credit(10, 30, "T"))));
    split("T", "10+20");
    assertWaiting(WaitReason.OTHER_ACCOUNT, WaitReason.OTHER_ACCOUNT);
  }

  @Test
  void aDepositIsNotLinkedWhileAWaitingPartMayBeIt() throws Exception {
    read(file(53, credit(10, 100, "S"), credit(10, 130, "T")));
    split("T", "100+30");
    recordDeposit(Channel.SAFE, 100);
    assertEquals(1, bookings().list().openDeposits().size());

    bookPart("T", 1, Choice.NOT_OURS, "", false);
    assertEquals(List.of(), bookings().list().openDeposits());
  }

  @Test
  void aMistypedAddressIsBookedAwayOnlyOnPurpose() throws Exception {
    String typo = transaction(ANNA.substring(0, ANNA.length() - 1));
    read(file(53, credit(10, 25, "A", typo), credit(10, 26, "B", typo), credit(10, 27, "C")));
    assertRefused("NEEDS_CONFIRMATION", () -> book("A", Choice.NOT_OURS));

    book("A", Choice.NOT_OURS, "", 0, true);
    book("B", Choice.TOP_UP, ANNA, 0, false);
    book("C", Choice.NOT_OURS);
    assertEquals(
        List.of(true, false, false),
        bookings().list().entries().stream().map(StatementEntry::isOverruled).toList());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTicketsReversalNeedsItsOwnBookingIfAnEqualPaymentWasCreditedOtherwise(boolean hasAddress)
      throws Exception {
    read(
        file(
            53,
            credit(10, 20, "A", transaction("Ticket", endToEndId("1"))),
            credit(10, 20, "B", transaction("Ticket", endToEndId("2"))),
            debit(11, 20, "X", transaction("Ticket", endToEndId("1"), RETURN))));
    if (hasAddress) {
      read(file(54, credit(10, 20, "B", transaction(ANNA, endToEndId("2")))));
    } else {
      ledger.book(List.of(new Credit(CreditIndex.MANUAL + "B", ANNA, "USD", 20_00, "")));
    }
    assertRefused("NEEDS_CONFIRMATION", () -> book("X", Choice.NOT_OURS));
  }
}
