package io.meshpay.site.accounts.till;

import static io.meshpay.gateway.ledger.ActionKind.AUTO_REFUND;
import static io.meshpay.gateway.ledger.ActionKind.REFUND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.site.accounts.FakeMesh;
import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.accounts.sales.index.NamedItems;
import io.meshpay.site.accounts.sales.index.SaleId;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.SaleRequest;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import io.meshpay.site.contract.TillRequest.Refund;
import io.meshpay.site.contract.TillRequest.Refunded;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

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
    call(BAR, new TillRequest.CardPay(CARD.digits(), sale(units), units, null, null, null));
  }

  private Refund refund(int number, long units) {
    return new Refund(CARD.account(), 0, null, units, number, PIN, key(), null);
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
    assertRefused("WRONG_PIN", BAR, new Refund(CARD.account(), 0, null, 1, 1, "4321", null, null));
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

  private void changeTeaDeposit(long beforeUnits, long afterUnits) throws Exception {
    call(
        ORGANISER,
        new StallRequest.EditProduct(
            null,
            BAR,
            new StallRequest.Product("Tea", 3_00, beforeUnits),
            new StallRequest.Product("Tea", 3_00, afterUnits),
            null));
  }

  private List<Long> depositsAtTheGrill() throws Exception {
    return call(GRILL, new TillRequest.Login()).deposits().stream()
        .map(TillRequest.Deposit::units)
        .toList();
  }

  private TillRequest.Return cupBack(long units) {
    List<TillRequest.ReturnedDeposit> cup = List.of(new TillRequest.ReturnedDeposit(units, 1));
    return new TillRequest.Return(
        UUID.randomUUID(), List.of(), cup, 0L, 0L, null, WALLET, null, null);
  }

  @Test
  void anEarlierDepositIsPaidBackOnlyWhileItsCupsAreOut() throws Exception {
    listTea();
    sellTea();
    sellTea();
    indexSales();
    changeTeaDeposit(2_00, 10_00);
    changeTeaDeposit(10_00, 1_00);
    assertEquals(List.of(1_00L, 2_00L), depositsAtTheGrill());
    assertRefused("UNKNOWN_DEPOSIT", BAR, cupBack(10_00));

    call(BAR, refund(1, 5_00));
    indexSales();
    assertEquals(2_00, call(BAR, cupBack(2_00)).units());
    indexSales();
    assertEquals(List.of(1_00L), depositsAtTheGrill());
    assertRefused("UNKNOWN_DEPOSIT", BAR, cupBack(2_00));
  }

  @Test
  void aRefundCannotSpendTheCupDepositOfAnotherSale() throws Exception {
    listTea();
    sell(5_00);
    call(ORGANISER, new PayoutRequest.Settle(key(), BAR, null));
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

  private static List<TillRequest.Line> teas(int quantity) {
    return List.of(new TillRequest.Line("Tea", 3_00, 2_00, quantity));
  }

  private TillRequest.Basket sellTeas(int quantity, int cupsBack) throws Exception {
    listTea();
    long units = quantity * 5_00L - cupsBack * 2_00L;
    TillRequest.Basket basket =
        new TillRequest.Basket(
            sale(units),
            teas(quantity),
            cupsBack == 0 ? List.of() : List.of(new TillRequest.ReturnedDeposit(2_00, cupsBack)),
            0,
            0,
            null);
    call(BAR, basket);
    sell(units);
    return basket;
  }

  private Refund refund(int number, long units, List<TillRequest.Line> lines) {
    return new Refund(CARD.account(), 0, null, units, number, PIN, key(), lines);
  }

  /** Reads the statement at once, without waiting for the sales index. */
  private void assertShares(long stallUnits, long depositUnits) throws Exception {
    JsonNode statement =
        post(ORGANISER, "/console/statement", SiteJson.write(new PayoutRequest.Statement(BAR)));
    assertEquals(stallUnits, statement.requiredAt("/next/payoutUnits").asLong());
    assertEquals(depositUnits, statement.requiredAt("/next/depositsUnits").asLong());
    SalesRequest.ItemTotals items = call(ORGANISER, new SalesRequest.Products(null, BAR)).total();
    assertEquals(stallUnits, items.productUnits());
    assertEquals(depositUnits, items.depositUnits() + items.returnedUnits());
  }

  @Test
  void aNamedDrinkCostsTheStallItsPriceAndTheSiteItsDeposit() throws Exception {
    UUID sale = sellTeas(3, 0).orderId();

    call(BAR, refund(1, 5_00, teas(1)));
    assertTrue(call(BAR, refund(1, 5_00, teas(1))).repeated());

    assertShares(6_00, 4_00);
    assertEquals(teas(2), call(BAR, new TillRequest.RefundableItems(sale, 15_00)).lines());
    assertEquals(List.of(), call(GRILL, new TillRequest.RefundableItems(sale, 15_00)).lines());
    post(ORGANISER, "/console/final-report", "{}");
    assertEquals(4_00, call(ORGANISER, new SalesRequest.Money()).stallDepositsUnits());
  }

  @Test
  void aRepeatWithoutThePinRestoresTheItemsThatWereLostWithTheMachine() throws Exception {
    UUID sale = sellTeas(3, 0).orderId();
    byte[] backup = backUp();
    call(BAR, refund(1, 5_00, teas(1)));
    restore(backup);
    assertShares(4_00, 6_00);

    assertTrue(call(BAR, refund(1, 5_00)).repeated());
    Refund report = new Refund(CARD.account(), 0, null, 5_00, 1, "", null, teas(1));
    assertTrue(call(BAR, report).repeated());
    assertTrue(call(BAR, report).repeated());
    assertShares(6_00, 4_00);
    assertEquals(teas(2), call(BAR, new TillRequest.RefundableItems(sale, 15_00)).lines());
    for (int i = 0; i < 6; i++) {
      assertRefused(
          "WRONG_PIN", BAR, new Refund(CARD.account(), 0, null, 5_00, 2, "", null, teas(1)));
    }
    assertEquals(1, call(BAR, refund(2, 1)).units());
  }

  @Test
  void aRepeatCannotTurnARefundByAmountIntoOneByItem() throws Exception {
    sellTeas(3, 0);
    call(BAR, refund(1, 5_00));
    restore(backUp());

    assertTrue(call(BAR, refund(1, 5_00, teas(1))).repeated());
    assertShares(4_00, 6_00);
  }

  @Test
  void refundsByAmountComeOffTheGoodsThatNoRefundHasNamed() throws Exception {
    sellTeas(3, 0);

    call(BAR, refund(1, 5_00));
    assertShares(4_00, 6_00);
    call(BAR, refund(2, 5_00, teas(1)));
    assertShares(1_00, 4_00);
  }

  @Test
  void aNamedDrinkThatUsesUpThePaymentLeavesTheRestOfTheSale() throws Exception {
    sellTeas(3, 5);
    for (int i = 0; i < 3; i++) {
      sellTea();
    }

    call(BAR, refund(1, 5_00, teas(1)));

    assertShares(5 * 3_00, 0);
  }

  @Test
  void aRefundNamesOnlyWhatIsLeftOfItsSale() throws Exception {
    listTea();
    call(BAR, new TillRequest.Basket(sale(15_00), teas(1), List.of(), 10_00, 0, null));
    sell(15_00);

    assertRefused("NOT_IN_SALE", BAR, refund(1, 10_00, teas(2)));
    assertRefused(
        "NOT_IN_SALE", BAR, refund(1, 5_00, List.of(new TillRequest.Line("Tea", 1_00, 4_00, 1))));
    assertFails(IllegalArgumentException.class, () -> call(BAR, refund(1, 3_00, teas(1))));
    call(BAR, refund(1, 5_00, teas(1)));
    assertRefused("NOT_IN_SALE", BAR, refund(2, 5_00, teas(1)));
  }

  @Test
  void aSaleListsItsItemsUntilItIsRefundedInFull() throws Exception {
    UUID sale = sellTeas(3, 1).orderId();
    assertEquals(teas(3), call(BAR, new TillRequest.RefundableItems(sale, 13_00)).lines());
    call(BAR, refund(1, 10_00));
    nowMillis += TimeUnit.DAYS.toMillis(1);
    call(BAR, refund(2, 3_00));

    assertEquals(List.of(), call(BAR, new TillRequest.RefundableItems(sale, 13_00)).lines());
  }

  @Test
  void aSaleWithoutABasketIsRefundedOnlyByAmountAndWithoutAnEntry() throws Exception {
    listTea();
    sell(5_00);

    assertRefused("NOT_IN_SALE", BAR, refund(1, 5_00, teas(1)));
    assertEquals(5_00, call(BAR, refund(1, 5_00, List.of())).units());
    assertEquals(0, itemEntries());
  }

  @Test
  void noItemsAreRecordedBeforeARestoreIsConfirmed() throws Exception {
    sellTeas(3, 0);
    custody().actions().suspectRollback();

    assertRefused("RESTORE_UNCONFIRMED", BAR, refund(1, 5_00, teas(1)));
    assertEquals(0, itemEntries());
  }

  /** Signs the wallet's first order, to the stall of the first sale. */
  private TransferOrder walletOrder(UUID sale, long units) {
    TransferOrder first = (TransferOrder) mesh.orders().getFirst();
    return TransferOrder.sign(
        TestCommittee.key(20),
        FakeMesh.COMMITTEE.context(),
        sale,
        first.recipient(),
        first.token(),
        units,
        0,
        TimeUnit.MILLISECONDS.toMicros(nowMillis));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void aCancelledSaleThatIsPaidWhileTheStallIsSettledIsNotPaidOut(int queriesBefore)
      throws Exception {
    listTea();
    sellTea();
    TransferOrder late = walletOrder(sale(7_00), 7_00);
    call(BAR, new SaleRequest.CancelSale(late.orderId(), 7_00));
    for (int i = 0; i < queriesBefore; i++) {
      mesh.duringNextQuery(() -> null);
    }
    mesh.duringNextQuery(Executors.callable(() -> mesh.payFromWallet(late)));

    for (int i = 0; i < 3; i++) {
      call(ORGANISER, new PayoutRequest.Settle(key(), BAR, null));
    }

    assertEquals(7_00, mesh.balance(WALLET));
  }

  @Test
  void aSaleThatIsPaidTwiceHasNoRefundableItems() throws Exception {
    UUID sale = sellTeas(1, 0).orderId();
    mesh.payFromWallet(walletOrder(sale, 5_00));

    assertEquals(List.of(), call(BAR, new TillRequest.RefundableItems(sale, 5_00)).lines());
    assertRefused("NOT_IN_SALE", BAR, refund(1, 5_00, teas(1)));
  }

  @Test
  void itemsWaitForTheSalesIndexUnlessItDiffersForGood() throws Exception {
    TillRequest.RefundableItems items =
        new TillRequest.RefundableItems(sellTeas(1, 0).orderId(), 5_00);
    mesh.add(((TransferOrder) mesh.orders().getFirst()).recipient(), 1);
    assertFails(IOException.class, () -> call(BAR, items));
    for (int round = 0; round < 30; round++) {
      nowMillis += TimeUnit.MINUTES.toMillis(1);
      indexSales();
    }

    assertEquals(teas(1), call(BAR, items).lines());
  }

  private long itemEntries() throws Exception {
    return ledger()
        .transactions()
        .number("SELECT COUNT(*) FROM site_action WHERE action = 'refund-items'");
  }

  @Test
  void theItemsOfAFailedAttemptDoNotApplyToTheNextRefund() throws Exception {
    sellTeas(3, 0);
    onLedgerCheck =
        () -> {
          throw new IOException("the ledger is not verified yet");
        };
    assertFails(IOException.class, () -> call(BAR, refund(1, 5_00, teas(1))));
    onLedgerCheck = () -> {};

    call(BAR, refund(1, 5_00));

    assertShares(4_00, 6_00);
  }

  @Test
  void namedItemsOutliveTheLedger() throws Exception {
    TillRequest.Basket basket = sellTeas(3, 0);
    call(BAR, refund(1, 5_00, teas(1)));

    loseLedger();
    indexSales();
    call(BAR, basket);

    assertShares(6_00, 4_00);
  }

  @Test
  void itemsNeedAFinalizedUpgrade() throws Exception {
    UUID sale = sellTeas(3, 0).orderId();
    ledger()
        .transactions()
        .update("DELETE FROM flyway_schema_history WHERE CAST(version AS INTEGER) > 20");

    assertEquals(List.of(), call(BAR, new TillRequest.RefundableItems(sale, 15_00)).lines());
    assertRefused("NOT_FINALIZED", BAR, refund(1, 5_00, teas(1)));
    assertEquals(5_00, call(BAR, refund(1, 5_00)).units());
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

  @Test
  void anEmptyPinIsAGuessUnlessItReportsItems() throws Exception {
    sellTeas(3, 0);
    Refund report = new Refund(CARD.account(), 0, null, 5_00, 1, "", null, teas(1));
    Refund guess = new Refund(CARD.account(), 0, null, 5_00, 1, "", null, null);

    assertNotEquals(
        assertRefused("WRONG_PIN", BAR, report), assertRefused("WRONG_PIN", BAR, guess));
  }

  @ParameterizedTest
  @ValueSource(strings = {"automatic", "not finalized"})
  void aRepeatAddsNoItemsToOtherRecoveredRefunds(String refund) throws Exception {
    sellTeas(3, 0);
    byte[] backup = backUp();
    call(BAR, refund(1, 5_00, teas(1)));
    UUID orderId = mesh.orders().getLast().orderId();
    restore(backup);
    if (refund.equals("automatic")) {
      custody()
          .actions()
          .record(AUTO_REFUND.key(orderId), SiteAction.GATEWAY, AUTO_REFUND, BAR, 5_00, "1");
    } else {
      startUnfinalized();
    }

    assertTrue(call(BAR, refund(1, 5_00, teas(1))).repeated());
    assertEquals(List.of(), NamedItems.entries(ledger().transactions(), orderId));
  }

  @Test
  void withoutARestoreARefundOfUnknownOriginStaysAsItWas() throws Exception {
    sellTeas(3, 0);
    UUID orderId = RefundId.of(mesh.orders().getLast(), 1);
    custody().actions().record(REFUND.key(orderId), SiteAction.GATEWAY, REFUND, BAR, 5_00, false);
    call(BAR, refund(1, 5_00));

    assertTrue(call(BAR, refund(1, 5_00, teas(1))).repeated());
    assertEquals(List.of(), NamedItems.entries(ledger().transactions(), orderId));
  }
}
