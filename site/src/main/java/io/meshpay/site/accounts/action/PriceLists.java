package io.meshpay.site.accounts.action;

import static io.meshpay.gateway.ledger.ActionKind.EDIT_PRICES;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.PriceList;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.contract.StallRequest.ProductChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The stalls' price lists. Each revision is an entry of the action log whose key contains its
 * number, so one lookup tells whether a cached list is current. Thread-safe; a caller that changes
 * a list does so in a transaction.
 */
public final class PriceLists {

  /** The details of an entry in the action log. */
  private record Revision(PriceList list, Changes changes) {
    static Revision of(SiteAction action) {
      JsonNode details = CustodyJson.MAPPER.readTree(action.details());
      Product.addDefaults(details);
      return CustodyJson.MAPPER.treeToValue(details, Revision.class);
    }
  }

  private record Changes(List<Product> removed, List<Product> added) {}

  /** A stall's current list, and the products of all its revisions. */
  private record History(PriceList current, Set<Product> listed) {
    History after(SiteAction action) {
      PriceList list = Revision.of(action).list();
      return new History(
          list.revision() > current.revision() ? list : current,
          Stream.concat(listed.stream(), list.products().stream().map(Product::withoutAppearance))
              .collect(Collectors.toUnmodifiableSet()));
    }
  }

  private final ActionLog actions;
  private final Map<String, History> histories = new ConcurrentHashMap<>();

  public PriceLists(ActionLog actions) {
    this.actions = actions;
  }

  public PriceList current(String stallId) throws LedgerException {
    return history(stallId).current;
  }

  /** Returns the products of all revisions, because a till may report a sale after an edit. */
  public Set<Product> everListed(String stallId) throws LedgerException {
    return history(stallId).listed();
  }

  private History history(String stallId) throws LedgerException {
    History history = histories.get(stallId);
    if (history == null) {
      history = new History(PriceList.EMPTY, Set.of());
      for (SiteAction each : actions.table().all(stallId, EDIT_PRICES)) {
        history = history.after(each);
      }
    }
    SiteAction next;
    while ((next = actions.find(EDIT_PRICES.key(stallId, history.current.revision() + 1)))
        != null) {
      history = history.after(next);
    }
    if (!actions.isInTransaction()) {
      histories.put(stallId, history);
    }
    return history;
  }

  /** Applies what has changed in the plan's list since it was last imported. */
  void importPlan(String caller, String stallId, List<Product> plan) throws LedgerException {
    PriceList known = current(stallId);
    if (!known.planned().equals(plan)) {
      record(caller, stallId, known, known.withPlan(plan));
    }
  }

  /**
   * Replaces one product, provided that it still is what the caller has seen. Edits of different
   * products therefore never conflict, and a repeated edit changes nothing.
   *
   * @param before null to add a product
   * @param after null to remove one
   * @param position where it goes, from 0; null to keep its place, or to add it at the end
   */
  public PriceList edit(
      String caller,
      String stallId,
      @Nullable Product before,
      @Nullable Product after,
      @Nullable Integer position)
      throws SiteRefusal, LedgerException {
    PriceList known = current(stallId);
    List<Product> products = new ArrayList<>(known.products());
    int place = before == null ? products.size() : products.indexOf(before);
    if (isDone(products, before, after)) {
      return known;
    }
    if (place < 0) {
      throw new SiteRefusal(
          "PRODUCT_CHANGED", "someone else has changed this product; check the list and try again");
    }
    products.remove(before);
    if (after != null) {
      if (PriceList.named(products, after) != null) {
        throw new SiteRefusal(
            "PRODUCT_EXISTS", "this stall has another product of that name; choose another name");
      }
      if (products.size() >= SitePlan.PRODUCTS_MAX) {
        throw new SiteRefusal(
            "TOO_MANY", "a stall has at most " + SitePlan.PRODUCTS_MAX + " products");
      }
      products.add(position == null ? place : Math.min(position, products.size()), after);
    }
    if (!products.equals(known.products())) {
      record(
          caller, stallId, known, new PriceList(known.revision() + 1, products, known.planned()));
    }
    return current(stallId);
  }

  private static boolean isDone(
      List<Product> products, @Nullable Product before, @Nullable Product after) {
    if (after == null) {
      return before == null || PriceList.named(products, before) == null;
    }
    return products.contains(after)
        && (before == null
            || (!before.equals(after)
                && (before.name().equals(after.name())
                    || PriceList.named(products, before) == null)));
  }

  private void record(String caller, String stallId, PriceList known, PriceList next)
      throws LedgerException {
    Changes changes = new Changes(onlyIn(known, next), onlyIn(next, known));
    String details = CustodyJson.MAPPER.writeValueAsString(new Revision(next, changes));
    String key = EDIT_PRICES.key(stallId, next.revision());
    actions.record(key, caller, EDIT_PRICES, stallId, 0, details);
  }

  private static List<Product> onlyIn(PriceList list, PriceList other) {
    return list.products().stream().filter(each -> !other.products().contains(each)).toList();
  }

  /** Returns the deposits in the list that an entry of the log has stored. */
  static Set<Long> depositsIn(SiteAction action) {
    return Revision.of(action).list().products().stream()
        .map(Product::depositUnits)
        .filter(each -> each > 0)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns what an entry of the log has changed. */
  public static ProductChange changesIn(SiteAction action) {
    Changes changes = Revision.of(action).changes();
    return new ProductChange(
        PriceList.describe(changes.removed()), PriceList.describe(changes.added()));
  }
}
