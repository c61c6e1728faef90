package io.meshpay.mesh.wifi;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * How long the kernel has looked for paths, from one look at them to the next. A search that begins
 * and ends between two looks isn't seen.
 */
public final class PathSearches {
  /** Why a path is looked for. */
  public enum Cause {
    /** There was none in use: the time is that of convergence. */
    NEW,
    /** It was in use and has broken: the time is that of healing. */
    BROKEN
  }

  /** The searches that have found a path, and their time together. */
  public record Total(long count, long millis) {}

  private record Search(Cause cause, long sinceMillis) {}

  private final Map<Cause, Total> totals = new ConcurrentHashMap<>();
  private Map<MacAddress, Search> searches = Map.of();
  private Set<MacAddress> inUse = Set.of();

  void see(List<MeshPath> paths, long nowMillis) {
    Map<MacAddress, Search> open = new HashMap<>();
    for (MeshPath path : paths) {
      Search search = searches.get(path.destination());
      if (path.isActive() && search != null) {
        Total before = total(search.cause);
        totals.put(
            search.cause,
            new Total(before.count + 1, before.millis + nowMillis - search.sinceMillis));
      } else if (!path.isActive() && path.isResolving()) {
        Cause cause = inUse.contains(path.destination()) ? Cause.BROKEN : Cause.NEW;
        open.put(path.destination(), search == null ? new Search(cause, nowMillis) : search);
      }
    }
    searches = open;
    inUse =
        paths.stream()
            .filter(MeshPath::isActive)
            .map(MeshPath::destination)
            .collect(Collectors.toSet());
  }

  boolean isSearching() {
    return !searches.isEmpty();
  }

  /** Any thread may ask. */
  public Total total(Cause cause) {
    return totals.getOrDefault(cause, new Total(0, 0));
  }
}
