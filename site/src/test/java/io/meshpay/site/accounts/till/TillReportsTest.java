package io.meshpay.site.accounts.till;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.site.accounts.SiteFixture;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.Settle;
import io.meshpay.site.contract.PayoutRequest.StallResult;
import io.meshpay.site.contract.StallRequest;
import io.meshpay.site.contract.TillRequest;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bar has sold a tea with a deposit of 2.00, and its till has not sent the basket. */
final class TillReportsTest extends SiteFixture {
  private static final UUID SALE = new UUID(1, 1);

  @BeforeEach
  void sellTea() throws Exception {
    StallRequest.Product tea = new StallRequest.Product("Tea", 3_00, 2_00);
    call(ORGANISER, new StallRequest.EditProduct(null, BAR, null, tea, null));
    mesh.add(CARD.account(), 5_00);
    call(BAR, new TillRequest.CardPay(CARD.digits(), SALE, 5_00, null, null, null));
  }

  private void endSales(boolean hasEnded) throws Exception {
    call(ORGANISER, new StallRequest.EndSales(key(), hasEnded));
  }

  private @Nullable String salesEnd() throws Exception {
    return call(BAR, new TillRequest.Login()).salesEnd();
  }

  private StallResult settle(Settle request) throws Exception {
    return call(ORGANISER, request).stalls().getFirst();
  }

  private void assertWaits(Settle request) throws Exception {
    int orders = mesh.orders().size();
    StallResult result = settle(request);
    assertEquals("TILLS_AWAITED", result.problemCode());
    assertTrue(requireNonNull(result.problem()).contains("bar, Till"), result.problem());
    assertEquals(orders, mesh.orders().size());
  }

  private void assertSettles(long payoutUnits, @Nullable Boolean withoutReports) throws Exception {
    call(ORGANISER, new Settle(key(), BAR, withoutReports));
    assertEquals(payoutUnits, mesh.orders().getLast().amount());
  }

  @Test
  void theLastSettlementWaitsForTheTill() throws Exception {
    endSales(true);
    Settle early = new Settle(key(), BAR, null);
    assertWaits(early);
    assertEquals(
        List.of("bar, Till"),
        call(ORGANISER, new PayoutRequest.Statement(BAR)).figures().awaitedTills());
    assertNull(settle(new Settle(key(), GRILL, null)).problemCode(), "it has nothing to pay out");

    List<TillRequest.Line> tea = List.of(new TillRequest.Line("Tea", 3_00, 2_00, 1));
    call(BAR, new TillRequest.Basket(SALE, tea, List.of(), 0, 0, null));
    call(BAR, new TillRequest.Reported(null, salesEnd()));

    assertNull(salesEnd());
    assertEquals("TILLS_AWAITED", settle(early).problemCode(), "a key has one outcome");
    assertSettles(3_00, null);
  }

  @Test
  void aReportCountsForOneEndOfSales() throws Exception {
    endSales(true);
    TillRequest.Reported first = new TillRequest.Reported(null, salesEnd());
    call(BAR, first);
    endSales(false);
    endSales(true);
    call(BAR, first);

    assertWaits(new Settle(key(), BAR, null));
    assertSettles(5_00, true);
  }

  @Test
  void aRestoreMayHaveLostTheEndOfSales() throws Exception {
    restore(backUp());

    assertWaits(new Settle(key(), BAR, null));
    call(ORGANISER, new StallRequest.RevokeTerminal(null, terminalOf(BAR)));
    assertSettles(5_00, null);
  }

  @Test
  void nothingWaitsWhileSalesAreOpen() throws Exception {
    assertNull(salesEnd());
    assertSettles(5_00, null);
  }

  private static TillRequest.Basket freeBasket(int number) {
    List<TillRequest.ReturnedDeposit> cup = List.of(new TillRequest.ReturnedDeposit(2_00, 1));
    return new TillRequest.Basket(new UUID(2, number), List.of(), cup, 2_00, 0, null);
  }

  @Test
  void basketsThatCostNothingCannotFillTheLedger() throws Exception {
    call(BAR, freeBasket(0));
    for (int i = 1; i < 1_000; i++) {
      custody().ledger().quota().take("bar, Till");
    }

    assertFails(IOException.class, () -> call(BAR, freeBasket(1)));
    call(BAR, freeBasket(0));
    call(GRILL, freeBasket(2));
  }
}
