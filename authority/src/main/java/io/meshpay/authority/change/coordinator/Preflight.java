package io.meshpay.authority.change.coordinator;

import java.util.List;

/**
 * The result of the checks that precede the irreversible stop.
 *
 * @param problems each prevents the change, and says what to do
 * @param warnings the change can proceed despite these
 */
public record Preflight(CommitteeStatus status, List<String> problems, List<String> warnings) {
  /** Copies the lists. */
  public Preflight {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }

  public boolean isReady() {
    return problems.isEmpty();
  }
}
