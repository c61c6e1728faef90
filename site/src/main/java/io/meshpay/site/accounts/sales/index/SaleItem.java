package io.meshpay.site.accounts.sales.index;

import java.util.List;

/**
 * A line of a basket, or the sum of such lines.
 *
 * @param name a product's name when it was sold, without control characters; otherwise empty
 * @param priceUnits the price of one product or deposit; otherwise 0
 * @param units what it adds to the stall's takings; negative for money that goes to a visitor
 */
public record SaleItem(Kind kind, String name, long priceUnits, long quantity, long units) {
  /** The ledger stores these names. */
  public enum Kind {
    PRODUCT,
    KEYPAD,
    /** A sale that has no basket. */
    UNITEMISED,
    DEPOSIT,
    TIP,
    /** A deposit that was taken off a sale or paid out. */
    RETURNED_DEPOSIT,
    /** The part of a sale that the customer has paid outside MeshPay. */
    OTHER_MEANS,
    /** A refund, as far as it has not been taken off the other items. */
    REFUND
  }

  /** Returns a number of products or deposits. */
  public static SaleItem of(Kind kind, String name, long priceUnits, long quantity) {
    long units = Math.multiplyExact(priceUnits, quantity);
    return new SaleItem(
        kind, name, priceUnits, quantity, kind == Kind.RETURNED_DEPOSIT ? -units : units);
  }

  /** Returns one amount that has no list price. */
  public static SaleItem amount(Kind kind, long units) {
    return new SaleItem(kind, "", 0, 1, units);
  }

  /** Returns the sum of the items of some kinds. */
  public static long unitsOf(List<SaleItem> items, Kind... kinds) {
    return totalUnits(items.stream().filter(each -> List.of(kinds).contains(each.kind)).toList());
  }

  /** Returns the deposits that these items take, less those that they return. */
  public static long depositUnits(List<SaleItem> items) {
    return unitsOf(items, Kind.DEPOSIT, Kind.RETURNED_DEPOSIT);
  }

  SaleItem negated() {
    return new SaleItem(kind, name, priceUnits, -quantity, -units);
  }

  public static long totalUnits(List<SaleItem> items) {
    return items.stream().mapToLong(SaleItem::units).reduce(0, Math::addExact);
  }
}
