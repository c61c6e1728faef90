package io.meshpay.site.accounts.action;

import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.site.accounts.plan.CustodialStall;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the action log says about the return of cup deposits. Immutable.
 *
 * @param endMillis when returns were ended; null while they go on
 * @param listed the deposits on each stall's current price list
 * @param everListed the deposits of all revisions, because a till may report a sale after an edit
 * @param highestLimits the highest return limit that each stall has had
 */
public record ReturnRules(
    @Nullable Long endMillis,
    Map<String, Set<Long>> listed,
    Set<Long> everListed,
    Map<String, Long> highestLimits) {
  static final ReturnRules EMPTY = new ReturnRules(null, Map.of(), Set.of(), Map.of());

  ReturnRules after(SiteAction action) {
    return switch (action.kind()) {
      // In version 1.0.0 it had no details, and ended returns too.
      case END_SALES -> hasEnded() || action.hasDetails() ? this : endedAt(action.atMillis());
      case END_RETURNS -> endedAt(action.atMillis());
      case RESUME_SALES, RESUME_RETURNS -> endedAt(null);
      case EDIT_PRICES -> listing(action.stallId(), PriceLists.depositsIn(action));
      default -> this;
    };
  }

  ReturnRules with(CustodialStall stall) {
    Map<String, Long> limits = new HashMap<>(highestLimits);
    limits.merge(stall.id(), stall.settings().returnLimitUnits(), Math::max);
    return new ReturnRules(endMillis, listed, everListed, limits);
  }

  public boolean hasEnded() {
    return endMillis != null;
  }

  private ReturnRules endedAt(@Nullable Long millis) {
    return new ReturnRules(millis, listed, everListed, highestLimits);
  }

  private ReturnRules listing(String stallId, Set<Long> deposits) {
    Map<String, Set<Long>> lists = new HashMap<>(listed);
    lists.put(stallId, deposits);
    Set<Long> all =
        Stream.concat(everListed.stream(), deposits.stream())
            .collect(Collectors.toUnmodifiableSet());
    return new ReturnRules(endMillis, lists, all, highestLimits);
  }

  /** Returns the deposits that are on any stall's current price list. */
  public Set<Long> listedNow() {
    return listed.values().stream().flatMap(Set::stream).collect(Collectors.toUnmodifiableSet());
  }
}
