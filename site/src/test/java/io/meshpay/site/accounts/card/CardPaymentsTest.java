package io.meshpay.site.accounts.card;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.Order;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.desk.CashRecipients;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.contract.DeskCardRequest;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.CardOutcome;
import io.meshpay.site.contract.TillRequest.CardPay;
import io.meshpay.site.contract.TillRequest.CardSale;
import io.meshpay.site.contract.TillRequest.SaleStatus;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class CardPaymentsTest extends SiteFixture {
  private static final UUID SALE = new UUID(1, 1);
  private static final UUID NEXT_SALE = new UUID(1, 2);

  @BeforeEach
  void fundCards() {
    mesh.add(CARD.account(), 100_00);
    mesh.add(OTHER_CARD.account(), 5_00);
  }

  private CardPay pay(CardCode card, UUID sale, long units) {
    return new CardPay(card.digits(), sale, units, null, null, key());
  }

  private static CardOutcome repeatOf(CardOutcome first) {
    return new CardOutcome(
        SaleStatus.PAID, first.certificate(), first.serial(), first.balanceUnits(), true);
  }

  @Test
  void aRepeatPaysNothingAndNoLaterRuleRefusesIt() throws Exception {
    CardOutcome first = call(BAR, pay(CARD, SALE, 20_00));
    call(ORGANISER, new DeskCardRequest.CardBlock(key(), CARD.serial()));
    call(ORGANISER, new StallRequest.EndSales(null, true));

    assertEquals(
        new CardOutcome(SaleStatus.PAID, first.certificate(), CARD.serial(), 80_00L, false), first);
    assertEquals(repeatOf(first), call(BAR, pay(CARD, SALE, 20_00)));
    assertEquals(20_00, mesh.balance(KEYS.stallAccount(BAR)));
  }

  @Test
  void aSecondCardCannotPayAPaidSale() throws Exception {
    call(BAR, pay(CARD, SALE, 3_00));

    assertRefused("SALE_PAID", BAR, pay(OTHER_CARD, SALE, 3_00));
  }

  @Test
  void aSecondCardCannotPayASaleWhoseOrderIsOnlySigned() throws Exception {
    mesh.isVoting = false;
    assertThrows(IOException.class, () -> call(BAR, pay(CARD, SALE, 3_00)));
    assertFails(IOException.class, () -> call(BAR, pay(OTHER_CARD, SALE, 3_00)));
    mesh.isVoting = true;

    assertEquals(
        "SALE_PAID",
        assertThrows(SiteRefusal.class, () -> call(BAR, pay(OTHER_CARD, SALE, 3_00))).code());
    assertEquals(List.of(CARD.account()), mesh.orders().stream().map(Order::payer).toList());
  }

  @Test
  void aPaymentCountsOnlyForItsStallAndAmount() throws Exception {
    call(BAR, pay(CARD, SALE, 3_00));

    assertRefused("SALE_REUSED", BAR, pay(CARD, SALE, 3_01));
    assertRefused("SALE_REUSED", GRILL, pay(CARD, SALE, 3_00));
    assertEquals(SaleStatus.NONE, call(GRILL, new CardSale(SALE, null, null)).status());
    call(GRILL, pay(OTHER_CARD, SALE, 3_00));
    assertEquals(3_00, mesh.balance(KEYS.stallAccount(GRILL)));
  }

  @Test
  void aWithdrawalPaysNoSale() throws Exception {
    call(
        ORGANISER,
        new DeskCardRequest.CardWithdraw(CARD.serial(), 0, 3_00, CashRecipients.CARD_RECIPIENT));

    assertRefused("SALE_REUSED", BAR, pay(CARD, mesh.orders().getFirst().orderId(), 3_00));
  }

  @Test
  void limitsHoldToTheCent() throws Exception {
    assertRefused("SALE_LIMIT", BAR, pay(CARD, SALE, 20_01));
    call(BAR, pay(CARD, SALE, 20_00));
    assertRefused("DAY_LIMIT", GRILL, pay(CARD, NEXT_SALE, 10_01));
    call(GRILL, pay(CARD, NEXT_SALE, 10_00));
    nowMillis += TimeUnit.DAYS.toMillis(1);

    assertEquals(50_00, call(BAR, pay(CARD, new UUID(1, 3), 20_00)).balanceUnits());
  }

  @Test
  void aRefusedAttemptStaysRefusedAfterATopUp() throws Exception {
    CardPay refused = pay(OTHER_CARD, SALE, 5_01);
    assertEquals("the card has only 5.00 USD", assertRefused("INSUFFICIENT_BALANCE", BAR, refused));
    mesh.add(OTHER_CARD.account(), 1);

    assertRefused("INSUFFICIENT_BALANCE", BAR, refused);
    assertEquals(0, call(BAR, pay(OTHER_CARD, SALE, 5_01)).balanceUnits());
  }

  @Test
  void aBlockAndTheEndOfSalesStopPayments() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardBlock(key(), CARD.serial()));
    assertRefused("CARD_BLOCKED", BAR, pay(CARD, SALE, 1));
    call(ORGANISER, new StallRequest.EndSales(null, true));
    assertRefused("SALES_ENDED", BAR, pay(OTHER_CARD, SALE, 1));
  }

  @Test
  void aRevocationStopsAWaitingPayment() throws Exception {
    mesh.duringNextQuery(
        () -> call(ORGANISER, new StallRequest.RevokeTerminal(null, terminalOf(BAR))));

    assertRefused("UNAUTHORIZED", BAR, pay(CARD, SALE, 1));
    assertRefused("UNAUTHORIZED", BAR, new TillRequest.Card(CARD.digits()));
  }

  @Test
  void anAttemptStaysOpenUntilItsPinIsRight() throws Exception {
    call(ORGANISER, new DeskCardRequest.CardPin(key(), CARD.serial(), PIN));
    String attempt = key();

    assertRefused("PIN_REQUIRED", BAR, new CardPay(CARD.digits(), SALE, 1, null, null, attempt));
    assertRefused("WRONG_PIN", BAR, new CardPay(CARD.digits(), SALE, 1, null, "4321", attempt));
    assertEquals(
        99_99, call(BAR, new CardPay(CARD.digits(), SALE, 1, null, PIN, attempt)).balanceUnits());
  }

  @Test
  void theFirstPaymentRegistersTheCard() throws Exception {
    call(BAR, pay(CARD, SALE, 1));

    assertRefused("UNKNOWN_CARD", BAR, pay(CARD.withNonce("99999999"), NEXT_SALE, 1));
  }

  @Test
  void anAttemptThatWasReportedAsUnpaidNeverPays() throws Exception {
    CardPay late = pay(CARD, SALE, 1);
    assertEquals(
        SaleStatus.NONE, call(BAR, new CardSale(SALE, CARD.serial(), late.attempt())).status());
    start();

    assertRefused("ATTEMPT_ENDED", BAR, late);
  }

  @Test
  void aTillFindsItsPaymentEvenIfTheLedgerHasLostIt() throws Exception {
    CardOutcome paid = repeatOf(call(BAR, pay(CARD, SALE, 1)));
    assertEquals(paid, call(BAR, new CardSale(SALE, null, null)));
    loseLedger();

    assertEquals(paid, call(BAR, new CardSale(SALE, CARD.serial(), null)));
  }

  @Test
  void noRefusalLeavesBeforeTheLogHasWhatItRestsOn() throws Exception {
    call(BAR, pay(CARD, SALE, 1));
    isLogDown = true;

    assertFails(
        LedgerException.class, () -> call(BAR, pay(CARD.withNonce("99999999"), NEXT_SALE, 1)));
  }

  @Test
  void aTillSeesTheAddressesOfACardAndOfItsPredecessor() throws Exception {
    CardCode blank = CardCode.of(KEYS, "100000000003");
    call(ORGANISER, new DeskCardRequest.CardReplace(CARD.serial(), blank.digits()));

    assertEquals(
        new TillRequest.CardDetails(
            blank.serial(),
            TillRequest.CardState.ACTIVE,
            false,
            100_00,
            20_00,
            30_00,
            List.of(blank.account(), CARD.account())),
        call(BAR, new TillRequest.Card(blank.digits())));
  }
}
