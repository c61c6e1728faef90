package io.meshpay.site.accounts.sales;

import io.meshpay.gateway.ledger.BasketIndex;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SaleItem;
import io.meshpay.gateway.ledger.SaleItem.Kind;
import io.meshpay.gateway.site.SiteRequest;
import io.meshpay.site.accounts.sales.SalesSite.StallAccount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The console's {@code products}: the takings of one stall or of all, by what was sold. */
public final class ProductSales {
  /** The products with the highest takings are listed, and the export has all. */
  private static final int LISTED_MAX = 300;

  private final SalesSite site;
  private final BasketIndex baskets;

  ProductSales(SalesSite site, BasketIndex baskets) {
    this.site = site;
    this.baskets = baskets;
  }

  ObjectNode report(SiteRequest request) throws LedgerException {
    Map<String, List<SaleItem>> byStall =
        baskets.sums(
            request.has("stall") ? request.text("stall") : null, SalesOperations.day(request));
    List<SaleItem> all = byStall.values().stream().flatMap(List::stream).toList();
    ObjectNode json = JsonNodeFactory.instance.objectNode().set("total", totals(all));
    ArrayNode products = json.putArray("products");
    for (SaleItem each : bestProducts(all)) {
      products
          .addObject()
          .put("name", each.name())
          .put("priceUnits", Long.toString(each.priceUnits()))
          .put("quantity", each.quantity())
          .put("units", Long.toString(each.units()));
    }
    ArrayNode stalls = json.putArray("stalls");
    for (StallAccount stall : site.stalls().list()) {
      List<SaleItem> items = byStall.get(stall.id());
      if (items != null) {
        stalls.add(totals(items).put("id", stall.id()).put("name", stall.name()));
      }
    }
    return json;
  }

  /** Adds up the products that several stalls sell under one name at one price. */
  private static List<SaleItem> bestProducts(List<SaleItem> items) {
    Map<Map.Entry<String, Long>, SaleItem> products = new HashMap<>();
    for (SaleItem each : items) {
      if (each.kind() == Kind.PRODUCT) {
        products.merge(
            Map.entry(each.name(), each.priceUnits()),
            each,
            (a, b) -> SaleItem.of(a.kind(), a.name(), a.priceUnits(), a.quantity() + b.quantity()));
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

  /** Returns the signed sum of each kind of item, and their total as {@code netUnits}. */
  public static ObjectNode totals(List<SaleItem> items) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    for (Kind kind : Kind.values()) {
      long units = SaleItem.totalUnits(items.stream().filter(each -> each.kind() == kind).toList());
      json.put(field(kind), Long.toString(units));
    }
    return json.put("netUnits", Long.toString(SaleItem.totalUnits(items)));
  }

  private static String field(Kind kind) {
    return switch (kind) {
      case PRODUCT -> "productUnits";
      case KEYPAD -> "keypadUnits";
      case UNITEMISED -> "unitemisedUnits";
      case DEPOSIT -> "depositUnits";
      case TIP -> "tipUnits";
      case RETURNED_DEPOSIT -> "returnedUnits";
      case REFUND -> "refundUnits";
    };
  }
}
