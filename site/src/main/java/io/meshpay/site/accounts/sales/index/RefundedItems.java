package io.meshpay.site.accounts.sales.index;

import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which items of a basket its refunds take back. The products that they name come off
 * first, with their deposits. Refunds by amount then apply to the rest:
 *
 * <ul>
 *   <li>A full refund undoes all of it.
 *   <li>A partial one comes off the goods first, then off the tip, and last off the deposits.
 *   <li>A part of several lines stays a refund, because nothing says which line it concerns.
 * </ul>
 */
public final class RefundedItems {
  private final List<SaleItem> basket;
  private final List<NamedItems> named;
  private final long keptUnits;

  /**
   * @param keptUnits what the stall keeps of all payments for the basket
   */
  RefundedItems(List<SaleItem> basket, List<NamedItems> named, long keptUnits) {
    this.basket = basket;
    this.named = named;
    this.keptUnits = keptUnits;
  }

  public long keptUnits() {
    return keptUnits;
  }

  /** Refunds of a sale that was paid twice count only when less than one payment is left. */
  long refundedUnits() {
    long totalUnits = SaleItem.totalUnits(basket);
    return totalUnits > 0 ? Math.clamp(totalUnits - keptUnits, 0, totalUnits) : 0;
  }

  /** Returns the products that no refund has named. */
  public NamedItems unnamed() {
    NamedItems rest = NamedItems.in(basket);
    long restUnits = refundedUnits();
    for (NamedItems each : named) {
      NamedItems fewer = rest.without(each);
      if (fewer != null && each.totalUnits() <= restUnits) {
        rest = fewer;
        restUnits -= each.totalUnits();
      }
    }
    return rest;
  }

  /** Returns the state after a further refund; null if the sale no longer has its products. */
  public @Nullable RefundedItems after(NamedItems refund) {
    return unnamed().without(refund) == null
        ? null
        : new RefundedItems(
            basket,
            Stream.concat(named.stream(), Stream.of(refund)).toList(),
            keptUnits - refund.totalUnits());
  }

  /** Returns the basket together with its corrections. */
  public List<SaleItem> kept() {
    return Stream.concat(basket.stream(), corrections().stream()).toList();
  }

  /** Returns the corrections of the items, and of the refunds' own sum. They add up to zero. */
  List<SaleItem> corrections() {
    if (refundedUnits() == 0) {
      return List.of();
    }
    NamedItems unnamed = unnamed();
    List<SaleItem> taken =
        new ArrayList<>(Objects.requireNonNull(NamedItems.in(basket).without(unnamed)).items());
    List<SaleItem> rest = taken.isEmpty() ? basket : basketWith(unnamed);
    long amountUnits = refundedUnits() - SaleItem.totalUnits(taken);
    if (amountUnits > 0) {
      takeAmount(rest, amountUnits, taken);
    }
    taken.add(new SaleItem(Kind.REFUND, "", 0, 0, -SaleItem.totalUnits(taken)));
    return taken.stream().map(SaleItem::negated).toList();
  }

  private List<SaleItem> basketWith(NamedItems products) {
    return Stream.concat(
            products.items().stream(),
            basket.stream()
                .filter(each -> each.kind() != Kind.PRODUCT && each.kind() != Kind.DEPOSIT))
        .toList();
  }

  private static void takeAmount(List<SaleItem> basket, long units, List<SaleItem> taken) {
    if (units == SaleItem.totalUnits(basket)) {
      taken.addAll(basket);
    } else {
      long restUnits = take(basket, units, taken, Kind.PRODUCT, Kind.KEYPAD);
      restUnits = take(basket, restUnits, taken, Kind.TIP);
      var _ = take(basket, restUnits, taken, Kind.DEPOSIT);
    }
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
