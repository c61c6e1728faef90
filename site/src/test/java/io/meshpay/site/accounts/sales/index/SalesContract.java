package io.meshpay.site.accounts.sales.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.site.accounts.sales.index.StallPayment.Kind;
import io.meshpay.testing.TestCommittee;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Contract tests for the sales index, which must be equal on every database. */
interface SalesContract {
  LocalDate SALES_DAY = LocalDate.of(2027, 7, 16);

  PrimaryLedger ledger();

  private static StallPayment payment(String id, Kind kind, long units) {
    return new StallPayment(
        "bar", id, kind, units, 0, null, new StallPayment.Dated(7, SALES_DAY, 5));
  }

  @Test
  default void aStallsPaymentIsRecordedAndSummedOnce() throws Exception {
    SalesIndex index = new SalesIndex(ledger());
    List<StallPayment> payments =
        List.of(
            payment("a", Kind.SALE, 300), payment("b", Kind.SALE, 40), payment("c", Kind.FEE, 5));
    assertEquals(1, index.record(payments.subList(0, 1)));
    assertEquals(2, index.record(payments));
    assertEquals(0, index.record(payments));

    StallTotals totals = new StallTotals(2, 340, 0, 0, 5, 0, 1, 0);
    SalesIndex.Breakdown sums = index.breakdown(SALES_DAY);
    assertEquals(Map.of(SALES_DAY, totals), sums.days());
    assertEquals(Map.of("bar", totals), sums.stalls());
    assertEquals(Map.of(5L, totals), sums.hours());
    assertEquals(totals, index.totals("bar"));
    assertEquals(
        payments, index.after(0, SALES_DAY, 9).stream().map(SalesIndex.Entry::payment).toList());

    assertEquals(new SalesIndex.Checkpoint(9, Map.of()), index.checkpoint("bar", 9));
    index.save("bar", new SalesIndex.Checkpoint(3, Map.of("a", 1L, "b", 2L)));
    index.save("bar", new SalesIndex.Checkpoint(4, Map.of("a", 6L)));
    assertEquals(new SalesIndex.Checkpoint(4, Map.of("a", 6L)), index.checkpoint("bar", 9));
  }

  private static StallPayment transfer(String id, Kind kind, long units, UUID orderId) {
    SigningKey payer = SigningKey.generate();
    TransferOrder order =
        TransferOrder.sign(
            payer, TestCommittee.of(1).context(), orderId, payer.publicKey(), 1, units, 0, 0);
    return new StallPayment(
        "bar", id, kind, units, 0, order, new StallPayment.Dated(7, SALES_DAY, 5));
  }

  @Test
  default void aBasketReplacesOnePaymentOfItsTotalInEitherOrder() throws Exception {
    SalesIndex index = new SalesIndex(ledger());
    BasketIndex baskets = new BasketIndex(ledger().transactions());
    SaleItem beer = SaleItem.of(SaleItem.Kind.PRODUCT, "Beer", 400, 1);
    SaleItem dearer = SaleItem.of(SaleItem.Kind.PRODUCT, "Beer", 450, 1);
    SaleItem tip = SaleItem.amount(SaleItem.Kind.TIP, 50);
    SaleItem cups = SaleItem.of(SaleItem.Kind.RETURNED_DEPOSIT, "", 200, 3);
    List<UUID> ids = Stream.generate(UUID::randomUUID).limit(6).toList();

    baskets.report("bar", "till", ids.get(0), List.of(beer, tip));
    baskets.report("bar", "till", ids.get(2), List.of(beer));
    baskets.report("bar", "till", ids.get(3), List.of(beer, cups));
    baskets.report("bar", "till", ids.get(5), List.of(beer));
    baskets.report("other", "till", ids.get(2), List.of(tip));
    index.record(
        List.of(
            transfer("paid", Kind.SALE, 450, ids.get(0)),
            transfer("paid twice", Kind.SALE, 450, ids.get(0)),
            transfer("reported later", Kind.SALE, 450, ids.get(1)),
            transfer("another amount", Kind.SALE, 50, ids.get(2)),
            transfer("paid out", Kind.DEPOSIT_RETURN, 200, ids.get(3)),
            transfer("basket lost", Kind.DEPOSIT_RETURN, 400, ids.get(4)),
            transfer("no sale", Kind.REFUND, 400, ids.get(5)),
            payment("fee", Kind.FEE, 5)));
    for (int repeat = 0; repeat < 2; repeat++) {
      baskets.report("bar", "till", ids.get(1), List.of(dearer));
      baskets.report("bar", "till", ids.get(0), List.of(dearer));
    }

    List<SaleItem> sums = baskets.of("bar", SALES_DAY);
    assertEquals(
        Set.of(
            SaleItem.of(SaleItem.Kind.PRODUCT, "Beer", 400, 2),
            dearer,
            tip,
            cups,
            new SaleItem(SaleItem.Kind.RETURNED_DEPOSIT, "", 0, 0, -400),
            new SaleItem(SaleItem.Kind.UNITEMISED, "", 0, 2, 500),
            SaleItem.amount(SaleItem.Kind.REFUND, -400)),
        Set.copyOf(sums));
    assertEquals(index.totals("bar").netUnits(), SaleItem.totalUnits(sums));
    assertEquals(Map.of("bar", sums), baskets.sums(null, null));
    assertEquals(Map.of(), baskets.sums(null, SALES_DAY.plusDays(1)));
  }

  private static StallPayment refund(StallPayment sale, int number, long units) {
    return transfer(
        sale.id() + " refund " + number,
        Kind.REFUND,
        units,
        RefundId.of(Objects.requireNonNull(sale.transfer()), number));
  }

  /** Fault V4. */
  @Test
  default void everyBreakdownFollowsRefunds() throws Exception {
    SalesIndex index = new SalesIndex(ledger());
    BasketIndex baskets = new BasketIndex(ledger().transactions());
    SaleItem cups = SaleItem.of(SaleItem.Kind.DEPOSIT, "", 200, 2);
    SaleItem tip = SaleItem.amount(SaleItem.Kind.TIP, 50);
    UUID id = UUID.randomUUID();
    StallPayment sale = transfer("sale", Kind.SALE, 1_250, id);
    StallPayment duplicate = transfer("duplicate", Kind.SALE, 1_250, id);

    index.record(List.of(sale, duplicate, refund(sale, 1, 1_250), refund(duplicate, 1, 400)));
    baskets.report(
        "bar", "till", id, List.of(SaleItem.of(SaleItem.Kind.PRODUCT, "Beer", 400, 2), cups, tip));
    assertTrue(
        baskets
            .of("bar", null)
            .containsAll(List.of(SaleItem.of(SaleItem.Kind.PRODUCT, "Beer", 400, 1), cups, tip)));
    assertEquals(
        new StallShares(400, 1, 1, 50, 0, 0, 0),
        StallShares.read(ledger().transactions(), "bar", SALES_DAY));

    index.record(List.of(refund(duplicate, 2, 650)));
    List<SaleItem> left = baskets.of("bar", null);
    assertEquals(
        List.of(0L, 200L, 200L),
        List.of(
            SaleItem.unitsOf(left, SaleItem.Kind.PRODUCT, SaleItem.Kind.TIP),
            SaleItem.depositUnits(left),
            SaleItem.totalUnits(left)));

    index.record(List.of(refund(duplicate, 255, 200)));
    assertEquals(
        Set.of(SaleItem.Kind.UNITEMISED, SaleItem.Kind.REFUND),
        baskets.of("bar", null).stream().map(SaleItem::kind).collect(Collectors.toSet()));
    assertEquals(0, StallShares.read(ledger().transactions(), "bar", SALES_DAY).dueUnits(0));
  }

  @Test
  default void theSiteReimbursesBasketsOnlyUpToTheReturnLimit() throws Exception {
    UUID id = UUID.randomUUID();
    new SalesIndex(ledger())
        .record(
            List.of(
                StallPayment.offset("bar", id, new StallPayment.Dated(7, SALES_DAY, 5)),
                payment("out", Kind.DEPOSIT_RETURN, 200),
                payment("in", Kind.DEPOSIT_ADVANCE, 300)));
    new BasketIndex(ledger().transactions())
        .report(
            "bar",
            "till",
            id,
            List.of(
                SaleItem.amount(SaleItem.Kind.KEYPAD, 9_000),
                SaleItem.of(SaleItem.Kind.RETURNED_DEPOSIT, "", 200, 45)));

    StallShares shares = StallShares.read(ledger().transactions(), "bar", SALES_DAY);
    assertEquals(new StallShares(-9_000, 1, 1, 0, 200, -300, 1), shares);
    assertEquals(
        List.of(-8_900L, -900L), List.of(shares.dueUnits(Long.MAX_VALUE), shares.dueUnits(1_000)));
    // A wrong clock can date every sale after the end of returns, so one day's limit still applies.
    assertEquals(
        -900,
        StallShares.read(ledger().transactions(), "bar", SALES_DAY.minusDays(1)).dueUnits(1_000));
    assertEquals(9_000, StallShares.setOffUnits(ledger().transactions(), "bar", SALES_DAY));
  }

  @Test
  default void aTillKeepsOnlyItsNewestUnpaidBaskets() throws Exception {
    TransactionRunner transactions = ledger().transactions();
    BasketIndex baskets = new BasketIndex(transactions);
    List<SaleItem> tip = List.of(SaleItem.amount(SaleItem.Kind.TIP, 50));
    List<UUID> ids = Stream.generate(UUID::randomUUID).limit(3).toList();
    baskets.report("bar", "good", ids.get(0), tip);
    baskets.report("bar", "faulty", ids.get(1), tip);
    transactions.update(
        """
        WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
        INSERT INTO basket (stall, order_id, terminal, items) SELECT 'bar', i, 'faulty', '' FROM n\
        """,
        BasketIndex.UNPAID_PER_TILL_MAX);
    baskets.report("bar", "faulty", ids.get(2), tip);
    new SalesIndex(ledger())
        .record(ids.stream().map(id -> transfer(id.toString(), Kind.SALE, 50, id)).toList());
    assertEquals(
        List.of(
            new SaleItem(SaleItem.Kind.TIP, "", 0, 2, 100),
            SaleItem.amount(SaleItem.Kind.UNITEMISED, 50)),
        baskets.of("bar", null));
  }
}
