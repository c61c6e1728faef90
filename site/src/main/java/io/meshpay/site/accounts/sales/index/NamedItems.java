package io.meshpay.site.accounts.sales.index;

import static io.meshpay.gateway.ledger.ActionKind.REFUND_ITEMS;

import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.accounts.sales.index.SaleItem.Kind;
import io.meshpay.site.contract.TillRequest.Line;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The products that a refund names. They decide whose money a deposit is, and the mesh has only the
 * amount, so they are in the action log, which outlives a restore.
 *
 * <p>The entry precedes the refund's order. An attempt may end before that is signed, so the last
 * entry for an order id counts, and only once the sales index has the refund.
 */
public record NamedItems(List<Line> lines) {
  public static final NamedItems NONE = new NamedItems(List.of());

  /** Returns the entries for a refund, oldest first. */
  public static List<NamedItems> entries(TransactionRunner ledger, UUID refundId)
      throws LedgerException {
    List<NamedItems> entries = new ArrayList<>();
    while (true) {
      SiteAction entry = new ActionTable(ledger).find(REFUND_ITEMS.key(refundId, entries.size()));
      if (entry == null) {
        return entries;
      }
      entries.add(SiteJson.read(entry.details(), NamedItems.class));
    }
  }

  /** Returns each product, followed by its deposit if it has one. */
  List<SaleItem> items() {
    List<SaleItem> items = new ArrayList<>();
    for (Line each : lines) {
      items.add(SaleItem.of(Kind.PRODUCT, each.name(), each.priceUnits(), each.quantity()));
      if (each.depositUnits() > 0) {
        items.add(SaleItem.of(Kind.DEPOSIT, "", each.depositUnits(), each.quantity()));
      }
    }
    return items;
  }

  /** The inverse of {@link #items}. It merges equal products, and ignores other kinds. */
  static NamedItems in(List<SaleItem> basket) {
    Map<Line, Integer> counts = new LinkedHashMap<>();
    for (int i = 0; i < basket.size(); i++) {
      SaleItem item = basket.get(i);
      if (item.kind() == Kind.PRODUCT) {
        boolean hasDeposit = i + 1 < basket.size() && basket.get(i + 1).kind() == Kind.DEPOSIT;
        long depositUnits = hasDeposit ? basket.get(i + 1).priceUnits() : 0;
        counts.merge(
            new Line(item.name(), item.priceUnits(), depositUnits, 1),
            Math.toIntExact(item.quantity()),
            Integer::sum);
      }
    }
    return counted(counts);
  }

  long totalUnits() {
    return SaleItem.totalUnits(items());
  }

  /** Returns what remains without some products; null if they are not all among these. */
  @Nullable NamedItems without(NamedItems taken) {
    Map<Line, Integer> counts = new LinkedHashMap<>();
    lines.forEach(each -> counts.merge(times(each, 1), each.quantity(), Integer::sum));
    taken.lines.forEach(each -> counts.merge(times(each, 1), -each.quantity(), Integer::sum));
    return counts.values().stream().anyMatch(each -> each < 0) ? null : counted(counts);
  }

  private static NamedItems counted(Map<Line, Integer> counts) {
    return new NamedItems(
        counts.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .map(each -> times(each.getKey(), each.getValue()))
            .toList());
  }

  private static Line times(Line line, int quantity) {
    return new Line(line.name(), line.priceUnits(), line.depositUnits(), quantity);
  }
}
