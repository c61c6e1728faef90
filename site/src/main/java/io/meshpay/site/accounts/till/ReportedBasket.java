package io.meshpay.site.accounts.till;

import io.meshpay.gateway.site.SiteJson;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.accounts.sales.index.SaleItem;
import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import io.meshpay.site.contract.TillRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The basket in a till's request.
 *
 * @param products the entries of the price list that it names
 */
public record ReportedBasket(UUID saleId, List<Product> products, List<SaleItem> items) {
  private static final int LINES_MAX = 50;
  private static final int RETURNS_MAX = 10;
  private static final int QUANTITY_MAX = 999;

  /** With this limit on a line, no sum in the ledger overflows, whatever a till reports. */
  private static final long LINE_UNITS_MAX = 10_000_000_000L;

  /** Throws {@link IllegalArgumentException} if the request is malformed. */
  public static ReportedBasket of(TillRequest.Basket request) {

    SiteJson.requireRange("the length of returns", request.returns().size(), 0, RETURNS_MAX);
    List<SaleItem> items = itemsOf(request.lines());
    List<Product> products = request.lines().stream().map(ReportedBasket::product).toList();
    for (TillRequest.ReturnedDeposit line : request.returns()) {
      items.add(counted(Kind.RETURNED_DEPOSIT, "", line.depositUnits(), line.quantity()));
    }
    items.add(SaleItem.amount(Kind.KEYPAD, limited(request.keypadUnits(), 1)));
    items.add(SaleItem.amount(Kind.TIP, limited(request.tipUnits(), 1)));
    long otherUnits = Objects.requireNonNullElse(request.otherUnits(), 0L);
    SiteJson.requireRange("otherUnits", otherUnits, 0, Math.max(0, SaleItem.totalUnits(items) - 1));
    items.add(SaleItem.amount(Kind.OTHER_MEANS, -otherUnits));
    items.removeIf(each -> each.units() == 0 && each.kind() != Kind.PRODUCT);
    return new ReportedBasket(request.orderId(), products, items);
  }

  /** Checks the lines of a sale or a refund, and returns each product followed by its deposit. */
  static List<SaleItem> itemsOf(List<TillRequest.Line> lines) {
    SiteJson.requireRange("the length of lines", lines.size(), 0, LINES_MAX);
    List<SaleItem> items = new ArrayList<>();
    for (TillRequest.Line line : lines) {
      Product product = product(line);
      items.add(counted(Kind.PRODUCT, product.name(), product.priceUnits(), line.quantity()));
      items.add(counted(Kind.DEPOSIT, "", product.depositUnits(), line.quantity()));
    }
    return items;
  }

  private static Product product(TillRequest.Line line) {
    return new Product(line.name(), line.priceUnits(), line.depositUnits());
  }

  private static SaleItem counted(Kind kind, String name, long priceUnits, int quantity) {
    SiteJson.requireRange("quantity", quantity, 1, QUANTITY_MAX);
    return SaleItem.of(kind, name, limited(priceUnits, quantity), quantity);
  }

  private static long limited(long units, long quantity) {
    if (units > LINE_UNITS_MAX / quantity) {
      throw new IllegalArgumentException("a line has at most " + LINE_UNITS_MAX + " units");
    }
    return units;
  }

  public long totalUnits() {
    return SaleItem.totalUnits(items);
  }

  /** Keeps a till from filling the sums with names and prices of its own. */
  public void requireListed(Collection<Product> listed) throws SiteRefusal {
    if (!listed.containsAll(products)) {
      throw new SiteRefusal(
          "UNKNOWN_PRODUCT", "a product or its price is not on this stall's price list; reload it");
    }
  }

  public void requireDepositsIn(Collection<Long> listed) throws SiteRefusal {
    for (SaleItem item : items) {
      if (item.kind() == Kind.RETURNED_DEPOSIT && !listed.contains(item.priceUnits())) {
        throw new SiteRefusal(
            "UNKNOWN_DEPOSIT", "no product of this site has that deposit; reload the price list");
      }
    }
  }
}
