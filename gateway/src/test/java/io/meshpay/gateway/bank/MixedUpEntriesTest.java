package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import org.junit.jupiter.api.Test;

/** Transfers and deposits of equal amounts, which the balance cannot tell apart. */
final class MixedUpEntriesTest extends BankFixture {
  private String payByHand(long withdrawalId) throws Exception {
    assertTrue(ledger.payouts().reserve(withdrawalId, new Payout.Payer(Channel.BANK, "olga", "")));
    return bookings().transfers().getFirst().id();
  }

  private String payBenByHand() throws Exception {
    WithdrawalRecord withdrawal =
        new WithdrawalRecord(BEN, 0, "USD", 2_500, "Ben", false, BEN, "other", "r");
    long id = ledger.withdrawals().recordOutcome(withdrawal).id();
    ledger.withdrawals().markAcknowledged(id);
    return payByHand(id);
  }

  private String failedTransfer() throws Exception {
    String transfer = order();
    mark(transfer, true);
    return transfer;
  }

  @Test
  void aReturnIsNotBookedToAnotherRecipient() throws Exception {
    String annas = failedTransfer();
    String bens = payBenByHand();
    read(file(53, credit(12, 22, "R", naming(annas, RETURN)), credit(12, 25, "B")));

    assertRefused("BOOKING_MISMATCH", () -> book("R", Choice.FAILED_PAYOUT, bens, 3, true));
    book("B", Choice.FAILED_PAYOUT, bens, 0, false);
    book("R", Choice.FAILED_PAYOUT, payByHand(1), 3, true);
    assertWaiting();
  }

  @Test
  void theReturnOfAMarkedTransferDoesNotFailItsSuccessor() throws Exception {
    String first = failedTransfer();
    String second = order();
    read(
        file(
            53,
            credit(12, 22, "N", naming(first, RETURN)),
            credit(12, 25, "R"),
            credit(13, 25, "S"),
            debit(12, 25, "D")));
    book("D", Choice.PAYOUT, second, 0, false);

    assertRefused("BOOKING_MISMATCH", () -> book("N", Choice.FAILED_PAYOUT, second, 3, true));
    assertRefused("NEEDS_CONFIRMATION", () -> book("R", Choice.FAILED_PAYOUT, second, 0, false));
    book("R", Choice.FAILED_PAYOUT, first, 0, false);
    assertFalse(isOwed());
    book("S", Choice.FAILED_PAYOUT, second, 0, false);
    assertTrue(isOwed());
  }

  @Test
  void aSeemingOverpaymentPointsToTheWaitingReturn() throws Exception {
    String first = failedTransfer();
    order();
    String file =
        file(53, debit(10, 25, "D", naming(first)), credit(12, 22, "R", naming(first, RETURN)));

    assertTrue(new TestBankImporter(ledger).problems(file).contains("book its return"));
    markExecuted();
    assertTrue(new TestBankImporter(ledger).problems(file).contains("book its return"));
    book("R", Choice.FAILED_PAYOUT, first, 3, false);
    assertEquals(0, dollars(Posting.OVERPAYMENTS));
  }

  @Test
  void aDepositThatIsBookedAsRecordedDoesNotHideAnEqualPayment() throws Exception {
    recordDeposit(Channel.SAFE, 50);
    recordDeposit(Channel.SAFE, 30);
    read(file(53, credit(10, 50, "S"), credit(11, 50, "V"), credit(11, 30, "T")));

    book("S", Choice.RECORDED);

    assertWaiting(WaitReason.UNKNOWN_CREDIT);
  }

  @Test
  void anEntryThatNamesAnotherAccountNeedsAConfirmation() throws Exception {
    String annas = order();
    String bens = payBenByHand();
    String stranger = from("CH9300762011623852957");
    read(
        file(
            53,
            credit(10, 25, "A", transaction("", from(OTHER), RETURN)),
            credit(11, 25, "S", transaction("", stranger, RETURN)),
            debit(12, 25, "D", transaction("", stranger.replace("Dbtr", "Cdtr"))),
            credit(13, 22, "N", naming(annas, stranger, RETURN))));

    assertRefused("NEEDS_CONFIRMATION", () -> book("A", Choice.FAILED_PAYOUT, bens, 0, false));
    assertRefused("NEEDS_CONFIRMATION", () -> book("S", Choice.FAILED_PAYOUT, annas, 0, false));
    assertRefused("NEEDS_CONFIRMATION", () -> book("D", Choice.PAYOUT, annas, 0, false));
    book("S", Choice.FAILED_PAYOUT, bens, 0, true);
    book("A", Choice.FAILED_PAYOUT, annas, 0, false);
    undo("A");
    book("N", Choice.FAILED_PAYOUT, annas, 3, false);
  }
}
