package io.meshpay.site.accounts.sales.index;

import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which items of a basket its refunds take back. A refund names only an amount.
 *
 * <ul>
 *   <li>A full refund undoes the whole sale.
 *   <li>A partial one comes off the goods first, then off the tip, and last off the deposits.
 *   <li>A part of several lines stays a refund, because nothing says which line it concerns.
 * </ul>
 */
final class RefundedItems {
  private RefundedItems() {}

  /** Returns the corrections of the items, and of the refunds' own sum. They add up to zero. */
  static List<SaleItem> of(List<SaleItem> basket, long refundedUnits) {
    if (refundedUnits == 0) {
      return List.of();
    }
    List<SaleItem> taken = new ArrayList<>();
    if (refundedUnits == SaleItem.totalUnits(basket)) {
      taken.addAll(basket);
    } else {
      long restUnits = take(basket, refundedUnits, taken, Kind.PRODUCT, Kind.KEYPAD);
      restUnits = take(basket, restUnits, taken, Kind.TIP);
      var _ = take(basket, restUnits, taken, Kind.DEPOSIT);
    }
    taken.add(new SaleItem(Kind.REFUND, "", 0, 0, -SaleItem.totalUnits(taken)));
    return taken.stream().map(SaleItem::negated).toList();
  }

  /** Takes an amount off the lines of some kinds, and returns what exceeds them. */
  private static long take(List<SaleItem> basket, long units, List<SaleItem> taken, Kind... kinds) {
    List<SaleItem> lines =
        basket.stream()
            .filter(each -> List.of(kinds).contains(each.kind()) && each.units() > 0)
            .toList();
    long linesUnits = SaleItem.totalUnits(lines);
    if (units >= linesUnits) {
      taken.addAll(lines);
    } else if (lines.size() == 1 || kinds[0] == Kind.DEPOSIT) {
      // Deposits decide who gets money, so they are never left undecided.
      SaleItem line = lines.getFirst();
      long pieces = lines.size() == 1 && line.priceUnits() > 0 ? units / line.priceUnits() : 0;
      taken.add(new SaleItem(line.kind(), line.name(), line.priceUnits(), pieces, units));
    }
    return Math.max(0, units - linesUnits);
  }
}
