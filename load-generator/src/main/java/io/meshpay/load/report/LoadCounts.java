package io.meshpay.load.report;

import java.util.Map;
import java.util.TreeMap;

/**
 * The counters of a load test, either cumulative or for one second.
 *
 * @param payments the completed payments
 * @param started the started payments
 * @param repeats the requests retried because the target was overloaded
 * @param late the payments that started more than a millisecond late
 * @param dropped the payments dropped because too many were waiting
 * @param failures the failed payments, by outcome
 * @param hostile the hostile messages, by kind
 * @param connections the hostile and probe connections, by kind
 */
public record LoadCounts(
    long payments,
    long started,
    long repeats,
    long late,
    long dropped,
    Map<String, Long> failures,
    Map<String, AttackTotals> hostile,
    Map<String, HostileConnectionTotals> connections) {
  /** All counters zero. */
  public static final LoadCounts NONE = new LoadCounts(0, 0, 0, 0, 0, Map.of(), Map.of(), Map.of());

  /** Returns the increase since earlier counts. Unchanged entries are omitted from the maps. */
  public LoadCounts since(LoadCounts earlier) {
    Map<String, Long> moreFailures = new TreeMap<>();
    failures.forEach((name, count) -> {
      long growth = count - earlier.failures.getOrDefault(name, 0L);
      if (growth > 0) {
        moreFailures.put(name, growth);
      }
    });
    Map<String, AttackTotals> moreHostile = new TreeMap<>();
    hostile.forEach((kind, attacks) -> {
      AttackTotals growth = attacks.minus(earlier.hostile.getOrDefault(kind, AttackTotals.NONE));
      if (!growth.equals(AttackTotals.NONE)) {
        moreHostile.put(kind, growth);
      }
    });
    Map<String, HostileConnectionTotals> moreConnections = new TreeMap<>();
    connections.forEach((kind, counts) -> {
      HostileConnectionTotals growth =
          counts.minus(earlier.connections.getOrDefault(kind, HostileConnectionTotals.NONE));
      if (!growth.equals(HostileConnectionTotals.NONE)) {
        moreConnections.put(kind, growth);
      }
    });
    return new LoadCounts(
        payments - earlier.payments,
        started - earlier.started,
        repeats - earlier.repeats,
        late - earlier.late,
        dropped - earlier.dropped,
        moreFailures,
        moreHostile,
        moreConnections);
  }

  /** Returns the sum of both. */
  public LoadCounts plus(LoadCounts more) {
    Map<String, Long> allFailures = new TreeMap<>(failures);
    more.failures.forEach((name, count) -> allFailures.merge(name, count, Long::sum));
    Map<String, AttackTotals> allHostile = new TreeMap<>(hostile);
    more.hostile.forEach((kind, attacks) -> allHostile.merge(kind, attacks, AttackTotals::plus));
    Map<String, HostileConnectionTotals> allConnections = new TreeMap<>(connections);
    more.connections.forEach(
        (kind, counts) -> allConnections.merge(kind, counts, HostileConnectionTotals::plus));
    return new LoadCounts(
        payments + more.payments,
        started + more.started,
        repeats + more.repeats,
        late + more.late,
        dropped + more.dropped,
        allFailures,
        allHostile,
        allConnections);
  }

  /** Returns the number of failed payments. */
  public long failed() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }
}
