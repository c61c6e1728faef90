package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.PayoutEndToEndId;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.site.accounts.SiteFixture;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HeldTransferTest extends SiteFixture {
  @Test
  void theReturnOfAnEarlierTransferLeavesAPaymentDuringAHoldInForce() throws Exception {
    BookedWithdrawal booked =
        bookWithdrawal(KEYS.stallAccount("no-stall"), 0, "USD", 5_00, "DE89370400440532013000 Ann");
    Payouts payouts = ledger().payouts();
    long transfer = payouts.order(booked, "order", ORGANISER);
    assertTrue(payouts.markFailed(payouts.of(booked.id()).getFirst()));
    assertEquals(1, ledger().withdrawals().holdUnpaid());
    WithdrawalHolds holds = new WithdrawalHolds(custody(), BankFiles.of(custody()).writer());
    String account = booked.withdrawal().account();
    var _ =
        ledger()
            .transactions()
            .atomically(
                () -> holds.end(key(), ORGANISER, account, 0, WithdrawalHolds.Finding.PAID));

    List<String> references = List.of(PayoutEndToEndId.of(booked));
    for (boolean isReturn : List.of(false, true)) {
      var _ =
          payouts.book(
              booked.id(),
              new BankEntry(isReturn, transfer, key(), references, LocalDate.of(2027, 7, 20)));
    }

    assertEquals(List.of(), ledger().withdrawals().unpaid(9));
    assertEquals(-5_00, accountBalance(Channel.BANK.account()));
  }
}
