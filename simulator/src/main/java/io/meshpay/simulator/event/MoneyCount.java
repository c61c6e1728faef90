package io.meshpay.simulator.event;

import java.util.Map;
import java.util.TreeMap;

/**
 * Where the organiser's money physically is, and how it has come and gone. No product code adds to
 * it.
 */
final class MoneyCount {
  /** The balances of everything but the drawers, by the names of the journal's accounts. */
  final Map<String, Long> held = new TreeMap<>();

  /** The figures of the final report, by section and row. */
  final Map<String, Long> rows = new TreeMap<>();

  void add(String account, long units) {
    held.merge(account, units, Long::sum);
  }

  void report(String row, long units) {
    rows.merge(row, units, Long::sum);
  }
}
