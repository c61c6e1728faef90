package io.meshpay.site.accounts.payout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.bank.ManualPayouts;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.SiteFixture;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class CashPayoutsTest extends SiteFixture {
  private BookedWithdrawal settle(long number) throws LedgerException {
    return bookWithdrawal(KEYS.stallAccount(BAR), number, "USD", 5_00, "bar");
  }

  private boolean pay(@Nullable BookedWithdrawal withdrawal, String key) throws Exception {
    PayoutPeriod period = new PayoutPeriod(1, 0, 0, 0, 5_00, false, withdrawal);
    return ledger()
        .transactions()
        .atomically(() ->
            new CashPayouts(custody(), ledger())
                .pay(custody().state().stall(BAR), period, key, ORGANISER));
  }

  private void assertNotPayable(String state, @Nullable BookedWithdrawal withdrawal)
      throws Exception {
    String message =
        String.valueOf(assertFails(SiteRefusal.class, () -> pay(withdrawal, key())).getMessage());
    assertTrue(message.startsWith("do not hand out cash: this payout is " + state), message);
  }

  @Test
  void oneRequestIsGrantedThePayout() throws Exception {
    BookedWithdrawal withdrawal = settle(0);
    String key = key();

    assertTrue(pay(withdrawal, key));
    assertFalse(pay(withdrawal, key));
    assertNotPayable("paid", withdrawal);
    assertEquals(-5_00, accountBalance(Channel.SAFE.account()));
  }

  @Test
  void aPayoutThatMayBeMadeElsewhereIsRefused() throws Exception {
    BookedWithdrawal held = settle(0);
    ledger().withdrawals().holdUnpaid();
    BookedWithdrawal ordered = settle(1);
    ledger().payouts().order(ordered, "order", ORGANISER);

    assertNotPayable("held", held);
    assertNotPayable("in a bank order", ordered);
    assertNotPayable("not in the ledger", null);
  }

  @Test
  void aRestoredLedgerLearnsWhichPayoutsWereMade() throws Exception {
    assertTrue(pay(settle(0), key()));
    loseLedger();
    BookedWithdrawal paid = settle(0);
    BookedWithdrawal unpaid = settle(1);
    start();

    assertNotPayable("paid", paid);
    assertEquals(List.of(unpaid), ledger().withdrawals().payable(9));
    assertEquals(-5_00, accountBalance(Channel.SAFE.account()));
  }

  @Test
  void aPayoutIsLostIfTheRestoredLedgerHasOrderedItsTransfer() throws Exception {
    assertTrue(pay(settle(0), key()));
    assertTrue(pay(settle(1), key()));
    loseLedger();
    settle(0);
    ledger().payouts().order(settle(1), "order", ORGANISER);
    ledger().payouts().order(settle(2), "order", ORGANISER);
    for (Payout each : ledger().payouts().openIn("order")) {
      assertTrue(ledger().payouts().confirm(each, "paid"));
    }
    start();

    assertEquals(
        List.of(ManualPayouts.cashActionKey(BAR, settle(1))),
        new CashPayouts(custody(), ledger()).lost().stream().map(SiteAction::key).toList());
  }
}
