package io.meshpay.gateway.bank;

import static io.meshpay.gateway.bank.CamtFixtures.RETURN;
import static io.meshpay.gateway.bank.CamtFixtures.credit;
import static io.meshpay.gateway.bank.CamtFixtures.debit;
import static io.meshpay.gateway.bank.CamtFixtures.file;
import static io.meshpay.gateway.bank.CamtFixtures.transaction;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.bank.BankBalance.Status;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.PrimaryLedger;
import java.util.List;

/**
 * Takes an empty ledger in any database through every kind of booking, a mark and their undoing.
 */
public final class TreasurerScenario extends BankFixture {
  public TreasurerScenario(PrimaryLedger ledger) {
    database.close();
    this.ledger = ledger;
  }

  public void run() throws Exception {
    String first = order();
    mark(first, true);
    mark(first, false);
    recordDeposit(Channel.SAFE, 50);
    String statement =
        statement(
            10,
            0,
            12,
            118,
            debit(10, 25, "debit", naming(first)),
            credit(11, 22, "return", naming(first, RETURN)),
            debit(12, 26, "payout"),
            credit(10, 10, "addressed", transaction(ANNA)),
            credit(10, 20, "top-up"),
            credit(10, 50, "linked"),
            credit(10, 30, "safe"),
            credit(10, 39, "terminal"),
            debit(10, 4, "charge"),
            debit(10, 5, "overpayment"),
            credit(10, 7, "private"));
    read(statement, file(54, credit(9, 7, "copy")));
    assertBank(Status.WAITING, 35);
    // The refusal comes after the posting, and must roll it back.
    assertRefused("BOOKING_MISMATCH", () -> book("private", Choice.OVERPAYMENT));
    book("return", Choice.FAILED_PAYOUT, first, 3, false);
    String second = order();
    bookRest(second);
    assertRefused("ENTRY_CHANGED", () -> book("charge", Choice.CHARGE));
    for (String each :
        List.of(
            "payout", "top-up", "safe", "terminal", "charge", "overpayment", "private", "copy")) {
      undo(each);
    }
    read(statement);
    assertBank(Status.WAITING, 57);
    bookRest(second);
    assertEquals(List.of(10L, 20L), List.of(credited(ANNA), credited(BEN)));
    assertFalse(isOwed());
    importInSteps();
  }

  private void importInSteps() throws Exception {
    int waiting = 3 * StatementImporter.STEP_LINES;
    BankLineRepository repository = new BankLineRepository(ledger);
    repository.setUnfinished(new BankLineRepository.UnfinishedImport("other files", 0, 1));
    read(file(53, credit(20, 9, "ticket").repeat(waiting)));
    split("ticket", "4+5");
    assertEquals(waiting + 1, bookings().list().waiting().size());
  }

  private void bookRest(String transfer) throws Exception {
    book("payout", Choice.PAYOUT, transfer, 1, false);
    book("top-up", Choice.TOP_UP, BEN, 0, false);
    book("safe", Choice.SAFE_DEPOSIT);
    book("terminal", Choice.TERMINAL_DEPOSIT, "", 1, false);
    book("charge", Choice.CHARGE);
    book("overpayment", Choice.OVERPAYMENT);
    book("private", Choice.NOT_OURS);
    book("copy", Choice.RECORDED);
    assertBank(Status.AGREES, 111);
  }
}
