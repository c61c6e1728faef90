package io.meshpay.site.accounts.till;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.sales.index.SaleId;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.Refund;
import io.meshpay.site.contract.TillRequest.Refunded;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TillRefundsTest extends SiteFixture {
  private UUID sale(long units) throws SiteRefusal {
    return SaleId.of(
        terminalOf(BAR),
        units,
        mesh.orders().size(),
        (int) TimeUnit.MILLISECONDS.toSeconds(nowMillis));
  }

  private void sell(long units) throws Exception {
    mesh.add(CARD.account(), units);
    call(BAR, new TillRequest.CardPay(CARD.digits(), sale(units), units, null, null));
  }

  private Refund refund(int number, long units) {
    return new Refund(CARD.account(), 0, null, units, number, PIN, key());
  }

  @Test
  void aNumberRefundsOneAmountOnce() throws Exception {
    sell(5_00);

    assertEquals(new Refunded(3_00, false, 7_00), call(BAR, refund(1, 3_00)));
    assertEquals(new Refunded(3_00, true, 7_00), call(BAR, refund(1, 3_00)));
    assertRefused("OTHER_REFUND", BAR, refund(1, 1_00));
    assertEquals(3_00, mesh.balance(CARD.account()));
  }

  @Test
  void refundsTogetherCannotExceedTheirPayment() throws Exception {
    sell(5_00);
    sell(9_00);
    call(BAR, refund(1, 3_00));

    assertRefused("MORE_THAN_PAID", BAR, refund(2, 2_01));
    assertEquals(2_00, call(BAR, refund(2, 2_00)).units());
  }

  @Test
  void theLimitHoldsForADayAndARefusalForGood() throws Exception {
    sell(20_00);
    call(BAR, refund(1, 10_00));
    Refund refused = refund(2, 1);
    assertRefused("REFUND_LIMIT", BAR, refused);
    nowMillis += TimeUnit.DAYS.toMillis(1);

    assertRefused("REFUND_LIMIT", BAR, refused);
    assertEquals(new Refunded(10_00, false, 0), call(BAR, refund(2, 10_00)));
  }

  @Test
  void onlyATillOfThePaidStallRefundsAndOnlyWithItsPin() throws Exception {
    sell(5_00);

    assertRefused("UNKNOWN_PAYMENT", GRILL, refund(1, 1));
    assertRefused("WRONG_PIN", BAR, new Refund(CARD.account(), 0, null, 1, 1, "4321", null));
    mesh.duringNextQuery(
        () -> call(ORGANISER, new StallRequest.RevokeTerminal(null, terminalOf(BAR))));
    assertRefused("UNAUTHORIZED", BAR, refund(1, 1));
  }

  private void listTea() throws Exception {
    call(
        ORGANISER,
        new StallRequest.EditProduct(
            null, BAR, null, new StallRequest.Product("Tea", 3_00, 2_00), null));
  }

  private void sellTea() throws Exception {
    call(
        BAR,
        new TillRequest.Basket(
            sale(5_00),
            List.of(new TillRequest.Line("Tea", 3_00, 2_00, 1)),
            List.of(),
            0,
            0,
            null));
    sell(5_00);
  }

  @Test
  void aRefundCannotSpendTheCupDepositOfAnotherSale() throws Exception {
    listTea();
    sell(5_00);
    call(ORGANISER, new PayoutRequest.Settle(key(), BAR));
    sellTea();

    assertRefused("INSUFFICIENT_BALANCE", BAR, refund(1, 3_01));
    assertEquals(3_00, call(BAR, refund(1, 3_00)).units());
  }

  @Test
  void aFullRefundIncludesItsOwnCupDeposit() throws Exception {
    listTea();
    sellTea();
    call(BAR, refund(1, 5_00));

    assertEquals(5_00, mesh.balance(CARD.account()));
  }

  @Test
  void cupsThatArePaidOutOrSetOffShareTheReturnLimit() throws Exception {
    listTea();
    sellTea();
    sellTea();
    indexSales();
    nowMillis += TimeUnit.DAYS.toMillis(1);
    List<TillRequest.ReturnedDeposit> cup = List.of(new TillRequest.ReturnedDeposit(2_00, 1));
    call(BAR, new TillRequest.Basket(sale(1_00), List.of(), cup, 3_00, 0, null));
    sell(1_00);
    call(BAR, new TillRequest.Return(sale(2_00), List.of(), cup, 0L, 0L, null, WALLET, null, null));

    assertEquals(6_00, call(BAR, new TillRequest.Login()).returnRemainingUnits());
  }
}
