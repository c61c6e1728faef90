package io.meshpay.gateway.replication;

import java.util.ArrayList;
import java.util.List;

/**
 * How many of the witnesses have the whole ledger.
 *
 * @param expected 0 if the gateway has no log
 * @param problem what is wrong with the others; empty if all are current
 */
public record LedgerCopies(int current, int expected, String problem) {
  public static final LedgerCopies NONE = new LedgerCopies(0, 0, "");

  /**
   * Judges the witnesses' answers.
   *
   * @param change acknowledged so long ago that every working witness has it; 0 if the ledger has
   *     no log yet
   */
  public static LedgerCopies of(List<LedgerLog.Copy> copies, long change) {
    List<String> problems = new ArrayList<>();
    for (LedgerLog.Copy each : copies) {
      LogState state = each.state();
      if (state == null || !each.problem().isEmpty()) {
        problems.add(each.machine() + " " + each.problem());
      } else if (change == 0 || !state.isComplete() || state.tail().change() < change) {
        problems.add(each.machine() + " does not have the whole ledger yet");
      }
    }
    return new LedgerCopies(
        copies.size() - problems.size(), copies.size(), String.join("; ", problems));
  }
}
