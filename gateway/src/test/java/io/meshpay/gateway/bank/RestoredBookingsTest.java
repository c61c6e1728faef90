package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.endToEndId;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.MeshPayment;
import io.meshpay.gateway.ledger.RecoveryRepository;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore loses bookings. Importing the files and booking again must pay nothing twice. */
final class RestoredBookingsTest extends BankFixture {
  private byte[] backup = database.backup();

  /** Does what {@code gateway restore} does if the mesh has paid every credit. */
  private void restore() throws Exception {
    List<MeshPayment> paid = new ArrayList<>();
    for (BookedCredit each : ledger.after(0, 99)) {
      Credit credit = each.credit();
      paid.add(
          new MeshPayment(
              BEN,
              each.id(),
              CreditOrderId.of(credit.requestId()),
              credit.account(),
              "USD",
              credit.amount(),
              NOW,
              "r"));
    }
    database.restore(backup);
    new RecoveryRepository(ledger).adopt(paid);
    ledger.withdrawals().holdUnpaid();
  }

  private static String forAnna(int day, String reference) {
    return credit(day, 20, reference, transaction(ANNA));
  }

  private void assertCredited(long anna, long ben) throws Exception {
    assertEquals(List.of(anna, ben), List.of(credited(ANNA), credited(BEN)));
    assertEquals(List.of(), new RecoveryRepository(ledger).unmatched());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 11})
  void aLaterFileWithAnotherAddressCreditsNothing(int day) throws Exception {
    String notification = file(54, credit(10, 20, "T"));
    read(notification);
    book("T", Choice.TOP_UP, BEN, 0, false);
    restore();
    read(notification, file(53, forAnna(day, "T")));
    book("T", Choice.TOP_UP, BEN, 0, true);
    assertCredited(0, 20);
  }

  private String splitTopUpAndRestore() throws Exception {
    String notification = file(54, credit(10, 20, "T"));
    read(notification);
    split("T", "15+5");
    bookPart("T", 2, Choice.TOP_UP, BEN, false);
    restore();
    return notification;
  }

  @Test
  void theSameSplitInAnotherOrderIssuesNothingAgain() throws Exception {
    read(splitTopUpAndRestore());
    split("T", "5.00+15");
    assertRefused("BOOKING_MISMATCH", () -> bookPart("T", 1, Choice.TOP_UP, ANNA, true));
    bookPart("T", 2, Choice.TOP_UP, ANNA, false);
    bookPart("T", 1, Choice.TOP_UP, BEN, false);
    assertCredited(15, 5);
  }

  @Test
  void aLostPartIsNotCreditedAgainUnasked() throws Exception {
    String notification = splitTopUpAndRestore();
    read(notification);
    assertRefused("NEEDS_CONFIRMATION", () -> book("T", Choice.TOP_UP, ANNA, 0, false));
    read(file(53, forAnna(10, "T")));
    assertEquals(0, credited(ANNA));
  }

  @Test
  void aPartOfALostTopUpNeedsAConfirmation() throws Exception {
    String notification = file(54, credit(10, 20, "T"));
    read(notification);
    book("T", Choice.TOP_UP, BEN, 0, false);
    restore();
    read(notification);
    split("T", "15+5");
    assertRefused("NEEDS_CONFIRMATION", () -> bookPart("T", 1, Choice.TOP_UP, BEN, false));
  }

  @Test
  void equalPaymentsMayBeImportedInAnotherOrder() throws Exception {
    read(file(54, forAnna(10, "1")), file(54, forAnna(10, "2")), file(54, forAnna(10, "3")));
    book("3", Choice.TOP_UP, ANNA, 0, true);
    restore();
    read(file(54, forAnna(10, "1")), file(54, forAnna(10, "3")), file(54, forAnna(10, "2")));
    book("3", Choice.TOP_UP, ANNA, 0, true);
    assertCredited(40, 0);
    read(statement(10, 0, 10, 60, forAnna(10, "1"), forAnna(10, "2"), forAnna(10, "3")));
    assertBank(Status.AGREES, 60);
  }

  @Test
  void aDoubtThatHasEndedCreditsNothing() throws Exception {
    read(file(54, forAnna(10, "1")), file(54, forAnna(10, "2")));
    book("2", Choice.TOP_UP, BEN, 0, true);
    restore();
    read(file(53, forAnna(10, "1"), forAnna(10, "2")));
    assertRefused("BOOKING_MISMATCH", () -> book("2", Choice.TOP_UP, ANNA, 0, true));
    book("2", Choice.TOP_UP, BEN, 0, true);
    assertCredited(20, 20);
  }

  @Test
  void theBookedOneOfTwoEqualPaymentsWaitsAgain() throws Exception {
    String notification = file(54, credit(10, 20, "1", naming("A")));
    String other = credit(10, 20, "2", transaction(ANNA, endToEndId("B")));
    read(notification);
    book("1", Choice.TOP_UP, ANNA, 0, false);
    read(file(53, other, forAnna(10, "1")));
    assertCredited(40, 0);
    restore();
    read(file(53, forAnna(10, "1"), other), notification);
    book("1", Choice.TOP_UP, ANNA, 0, true);
    assertWaiting();
    assertCredited(40, 0);
  }

  @Test
  void aPossibleCopyIsCreditedOnlyAfterTheBookedEntry() throws Exception {
    read(file(54, credit(10, 20, "N")), file(53, credit(11, 20, "S")));
    backup = database.backup();
    book("N", Choice.TOP_UP, ANNA, 0, true);
    restore();
    assertRefused("BOOKING_MISMATCH", () -> book("S", Choice.TOP_UP, ANNA, 0, true));
    book("N", Choice.RECORDED);
    assertRefused("BOOKING_MISMATCH", () -> book("S", Choice.TOP_UP, ANNA, 0, true));
    undo("N");
    book("N", Choice.TOP_UP, ANNA, 0, true);
    book("S", Choice.TOP_UP, BEN, 0, true);
    assertCredited(20, 20);
  }

  private void creditAnnaAndThenBen() throws Exception {
    read(statement(10, 0, 10, 20, credit(10, 20, "T")));
    book("T", Choice.TOP_UP, ANNA, 0, false);
    undo("T");
    book("T", Choice.TOP_UP, BEN, 0, true);
  }

  @Test
  void aCorrectedAddressIsCreditedOnce() throws Exception {
    creditAnnaAndThenBen();
    restore();
    creditAnnaAndThenBen();
    assertCredited(20, 20);
    assertBank(Status.AGREES, 20);
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void aRepeatedFailureDoesNotOrderAThirdTransfer(boolean isPaidInBackup, boolean isMarked)
      throws Exception {
    String first = order();
    if (isPaidInBackup) {
      markExecuted();
    }
    backup = database.backup();
    String returned =
        statement(10, 0, 11, 0, debit(10, 25, "D", naming(first)), credit(11, 25, "R"));
    read(returned);
    book("R", Choice.FAILED_PAYOUT, first, 0, false);
    String second = order();
    restore();
    read(returned);
    if (isMarked) {
      mark(first, true);
      assertFalse(isOwed());
    }
    book("R", Choice.FAILED_PAYOUT, first, 0, false);
    assertEquals(BookedWithdrawal.State.HELD, orders().due().getFirst().withdrawal().state());
    assertFalse(isOwed());
    read(statement(12, 0, 12, -25, debit(12, 25, "E", naming(second))));
    assertEquals(List.of(), orders().due());
    assertBank(Status.AGREES, -25);
  }
}
