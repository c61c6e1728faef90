package io.meshpay.simulator.world;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SalesIndex;
import io.meshpay.site.accounts.sales.index.StallPayment;
import io.meshpay.site.accounts.sales.index.StallTotals;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Records every certified transfer as a sale in one ledger's sales index, which must count it once
 * despite kills, restores and other gateways. The transfers come from the checker, so the reading
 * of the authorities' histories is not simulated.
 */
final class SimulatedStall {
  private static final String STALL = "stall";
  private static final String SOURCE = "checker";
  private static final int DAYS = 2;

  private final SimulatedWorld world;

  /** Only grows, so that a cursor keeps its meaning. */
  private final List<TransferOrder> history = new ArrayList<>();

  SimulatedStall(SimulatedWorld world) {
    this.world = world;
  }

  /** Records the new sales. A till reports a basket before or after its payment, or again. */
  void work(PrimaryLedger primary, SplittableRandom random) throws LedgerException {
    extendHistory();
    if (!history.isEmpty() && random.nextBoolean()) {
      TransferOrder sale = history.get(random.nextInt(history.size()));
      reportBasket(primary, sale, SeededRandom.oneIn(4, random));
    }
    recordNewSales(new SalesIndex(primary));
  }

  /** A basket with a wrong total must not be counted. */
  private static void reportBasket(PrimaryLedger primary, TransferOrder sale, boolean isWrong)
      throws LedgerException {
    SaleItem item =
        isWrong
            ? SaleItem.amount(SaleItem.Kind.KEYPAD, Long.MAX_VALUE)
            : SaleItem.of(SaleItem.Kind.PRODUCT, "tea", sale.amount(), 1);
    new BasketIndex(primary.transactions()).report(STALL, "till", sale.orderId(), List.of(item));
  }

  private void extendHistory() {
    for (Certificate certificate : world.checker().certificates()) {
      if (certificate.order() instanceof TransferOrder sale && !history.contains(sale)) {
        history.add(sale);
      }
    }
  }

  private void recordNewSales(SalesIndex index) throws LedgerException {
    long cursor = index.checkpoint(STALL, 0).cursors().getOrDefault(SOURCE, 0L);
    List<StallPayment> sales = history.stream().skip(cursor).map(SimulatedStall::sale).toList();
    if (!sales.isEmpty()) {
      var _ = index.record(sales);
      index.save(STALL, new SalesIndex.Checkpoint(0, Map.of(SOURCE, cursor + sales.size())));
    }
  }

  private static StallPayment sale(TransferOrder order) {
    LocalDate day = LocalDate.ofEpochDay(Math.floorMod(order.amount(), DAYS));
    return new StallPayment(
        STALL,
        order.digest().toHex(),
        StallPayment.Kind.SALE,
        order.amount(),
        order.sequenceNumber(),
        order,
        new StallPayment.Dated(0, day, 0));
  }

  /**
   * Records the remaining sales and baskets without faults, and compares each form of the totals.
   */
  void check(PrimaryLedger primary) throws LedgerException {
    SalesIndex index = new SalesIndex(primary);
    extendHistory();
    recordNewSales(index);
    for (TransferOrder sale : history) {
      reportBasket(primary, sale, false);
    }
    long units = history.stream().mapToLong(TransferOrder::amount).sum();
    List<SalesIndex.Entry> rows = index.after(0, null, Integer.MAX_VALUE);
    StallTotals totals = index.totals(STALL);
    List<SaleItem> items = new BasketIndex(primary.transactions()).of(STALL, null);
    require("rows", rows.stream().mapToLong(each -> each.payment().units()).sum(), units);
    require("sales", totals.sales(), history.size());
    require("takings", totals.netUnits(), units);
    require("items", SaleItem.totalUnits(items), units);
    // Of several sales with one order id, only one has the basket.
    require(
        "products",
        items.stream()
            .filter(each -> each.kind() == SaleItem.Kind.PRODUCT)
            .mapToLong(SaleItem::quantity)
            .sum(),
        history.stream().map(TransferOrder::orderId).distinct().count());
  }

  private static void require(String what, long indexed, long certified) {
    if (indexed != certified) {
      throw Invariant.LEDGER_ADDS_UP.violation(
          "the %s in the sales index add up to %d instead of %d"
              .formatted(what, indexed, certified));
    }
  }
}
