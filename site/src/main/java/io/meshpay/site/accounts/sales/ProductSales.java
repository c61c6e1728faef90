package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import io.meshpay.site.accounts.sales.index.BasketIndex;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import io.meshpay.site.contract.SalesRequest;
import io.meshpay.site.contract.SalesRequest.ItemTotals;
import io.meshpay.site.contract.SalesRequest.ProductReport;
import io.meshpay.site.contract.SalesRequest.SoldProduct;
import io.meshpay.site.contract.SalesRequest.StallItems;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The console's {@code products}: the takings of one stall or of all, by what was sold. */
public record ProductSales(SalesSite site, BasketIndex baskets) {
  /** The products with the highest takings are listed, and the export has all. */
  private static final int LISTED_MAX = 300;

  ProductReport report(SalesRequest.Products request) throws LedgerException {
    Map<String, List<SaleItem>> byStall =
        baskets.sums(request.stall(), SalesRequest.selectedDay(request.day()));
    List<SaleItem> all = byStall.values().stream().flatMap(List::stream).toList();
    List<StallItems> stalls = new ArrayList<>();
    for (StallAccount stall : site.stalls().list()) {
      List<SaleItem> items = byStall.get(stall.id());
      if (items != null) {
        stalls.add(new StallItems(stall.id(), stall.name(), totals(items)));
      }
    }
    return new ProductReport(
        totals(all),
        bestProducts(all).stream()
            .map(each ->
                new SoldProduct(each.name(), each.priceUnits(), each.quantity(), each.units()))
            .toList(),
        stalls);
  }

  /** Adds up the products that several stalls sell under one name at one price. */
  private static List<SaleItem> bestProducts(List<SaleItem> items) {
    Map<Map.Entry<String, Long>, SaleItem> products = new HashMap<>();
    for (SaleItem each : items) {
      if (each.kind() == Kind.PRODUCT) {
        products.merge(
            Map.entry(each.name(), each.priceUnits()),
            each,
            (a, b) ->
                new SaleItem(
                    a.kind(),
                    a.name(),
                    a.priceUnits(),
                    a.quantity() + b.quantity(),
                    a.units() + b.units()));
      }
    }
    return products.values().stream()
        .sorted(
            Comparator.comparingLong(SaleItem::units)
                .reversed()
                .thenComparing(SaleItem::name)
                .thenComparingLong(SaleItem::priceUnits))
        .limit(LISTED_MAX)
        .toList();
  }

  public static ItemTotals totals(List<SaleItem> items) {
    return new ItemTotals(
        SaleItem.unitsOf(items, Kind.PRODUCT),
        SaleItem.unitsOf(items, Kind.KEYPAD),
        SaleItem.unitsOf(items, Kind.UNITEMISED),
        SaleItem.unitsOf(items, Kind.DEPOSIT),
        SaleItem.unitsOf(items, Kind.TIP),
        SaleItem.unitsOf(items, Kind.RETURNED_DEPOSIT),
        SaleItem.unitsOf(items, Kind.OTHER_MEANS),
        SaleItem.unitsOf(items, Kind.REFUND),
        SaleItem.totalUnits(items));
  }
}
