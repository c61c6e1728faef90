package io.meshpay.gateway.bank;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.InMemoryLedger;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PayoutRedirectsTest {
  private static final Payout.Payer BY_HAND = new Payout.Payer(Channel.BANK, "olga", "");

  @AutoClose private final InMemoryLedger database = new InMemoryLedger(() -> 0);
  private final PrimaryLedger ledger = database.open();
  private final Payouts payouts = ledger.payouts();
  private final PayoutRedirects redirects = new PayoutRedirects(ledger);
  private BookedWithdrawal withdrawal;

  @BeforeEach
  void settle() throws Exception {
    withdrawal =
        ledger
            .withdrawals()
            .recordOutcome(
                new WithdrawalRecord("anna", 0, "USD", 5, "first account", false, "g", "c", "r"));
    ledger.withdrawals().markAcknowledged(withdrawal.id());
  }

  private void sendBack(long number) throws LedgerException {
    payouts.book(withdrawal.id(), new BankEntry(true, number, "R", List.of("R"), LocalDate.EPOCH));
  }

  private Payout live() throws LedgerException {
    return requireNonNull(payouts.live(withdrawal.id()));
  }

  private void log(String key, ActionKind action, String details) throws LedgerException {
    new ActionTable(ledger.transactions())
        .append(new ActionTable.Action(key, "anna", action, "", 0, details), 0);
  }

  @Test
  void onlyASiteOffersThem() throws Exception {
    assertFalse(redirects.areOffered());
    log("open-site", ActionKind.OPEN_SITE, "");
    assertTrue(redirects.areOffered());
  }

  @Test
  void theHighestReturnedNumberWaitsUntilARedirectNamesIt() throws Exception {
    assertNull(redirects.failedAttempt(withdrawal));
    sendBack(5);
    log("redirect-payout:anna:0:5", ActionKind.REDIRECT_PAYOUT, "second account");
    assertNull(redirects.failedAttempt(withdrawal));
    sendBack(7);
    sendBack(6);

    assertEquals("7", redirects.failedAttempt(withdrawal));
    assertEquals("second account", redirects.recipient(withdrawal));
    assertNull(redirects.failedAttempt(withdrawal.withRecipient("cash:ab")));
  }

  @Test
  void anotherActionWithARedirectsKeyIsNoRedirect() throws Exception {
    sendBack(5);
    log("redirect-payout:anna:0:5", ActionKind.OPEN_SITE, "no account");

    assertEquals("5", redirects.failedAttempt(withdrawal));
    assertNull(redirects.recipient(withdrawal));
  }

  @Test
  void aReplacedTransferNeedsNoNewAccount() throws Exception {
    sendBack(1);
    payouts.order(withdrawal, "order", "olga");
    payouts.fail(live());
    assertNull(redirects.failedAttempt(withdrawal));

    // Version 1.0 gave all transfers one number.
    ledger.transactions().update("UPDATE payout SET number = 1");
    assertNull(redirects.failedAttempt(withdrawal));
  }

  @Test
  void aTransferByHandCountsOnceItHasFailed() throws Exception {
    sendBack(5);
    payouts.reserve(withdrawal.id(), BY_HAND);
    assertNull(redirects.failedAttempt(withdrawal));
    payouts.markFailed(live());

    assertEquals("manual-2", redirects.failedAttempt(withdrawal));
  }

  @Test
  void aRecordThatStoodForTheOrderedTransferDoesNotHideItsReturn() throws Exception {
    payouts.order(withdrawal, "order", "olga");
    payouts.record(withdrawal.id(), new Payout.Payer(Channel.BANK, "olga", "R"));
    sendBack(1);

    assertEquals("1", redirects.failedAttempt(withdrawal));
  }

  @Test
  void theListOfWhatIsDueFollowsFailuresAndRedirects() throws Exception {
    BankOrders orders = new BankOrders(ledger, _ -> BankFixture.USD, () -> 0, ZoneOffset.UTC);
    log("open-site", ActionKind.OPEN_SITE, "");
    sendBack(5);
    assertTrue(requireNonNull(orders.due().getFirst().obstacle()).contains("came back"));

    log("redirect-payout:anna:0:5", ActionKind.REDIRECT_PAYOUT, "second account");
    assertEquals("second account", orders.due().getFirst().withdrawal().withdrawal().recipient());
  }
}
