package io.meshpay.load.bench;

import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.report.HostileConnectionTotals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lists the hostile messages and connections that the target handled incorrectly during a load
 * test.
 */
final class HostileTrafficCheck {
  private HostileTrafficCheck() {}

  static List<String> differences(
      Map<String, AttackTotals> messages, Map<String, HostileConnectionTotals> connections) {
    List<String> differences = new ArrayList<>();
    messages.forEach((kind, counts) -> {
      if (counts.wrong() > 0 || counts.unanswered() > 0) {
        differences.add(
            ("of %,d hostile messages (%s), %,d got an incorrect response and %,d" + " got none")
                .formatted(counts.sent(), kind, counts.wrong(), counts.unanswered()));
      }
    });
    connections.forEach((kind, counts) -> {
      if (counts.wrong() > 0) {
        differences.add(
            "%,d hostile connections (%s) were handled incorrectly"
                .formatted(counts.wrong(), kind));
      }
    });
    return differences;
  }
}
