package io.meshpay.simulator;

import io.meshpay.simulator.SimulationRunner.FailedRun;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.world.ChangeCounts;
import io.meshpay.simulator.world.Scenario;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The summary that {@code meshpay simulate} prints, as text or JSON.
 *
 * @param seconds the elapsed wall-clock time
 * @param shrunk the failed runs to report, each shrunk to a minimal scenario
 */
record SimulationReport(
    Scenario scenario,
    long firstSeed,
    SimulationRunner runs,
    double seconds,
    List<FailedRun> shrunk) {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  SimulationReport {
    shrunk = List.copyOf(shrunk);
  }

  String text() {
    StringBuilder text = new StringBuilder();
    text.append(
        String.format(
            Locale.ROOT,
            "%s from seed %d, %s, %s%s in %.1f s%s",
            count(runs.runs(), "run"),
            firstSeed,
            count(runs.payments(), "payment"),
            describe(runs.changes()) + describeBatches(),
            count(runs.events(), "event"),
            seconds,
            scenario.signatures() == SignatureMode.QUICK ? ", with simulated signatures" : ""));
    if (shrunk.isEmpty()) {
      return text.append(": all invariants held").toString();
    }
    text.append(
        String.format(Locale.ROOT, ": %,d violated an invariant", runs.failedRuns().size()));
    for (FailedRun run : shrunk) {
      text.append(System.lineSeparator())
          .append("violated: ")
          .append(run.violation().invariant().text())
          .append(System.lineSeparator())
          .append("  ")
          .append(run.violation().getMessage())
          .append(System.lineSeparator())
          .append("  reproduce with: ")
          .append(run.command())
          .append(" --trace");
    }
    return text.toString();
  }

  private static String describe(ChangeCounts counts) {
    return counts.equals(ChangeCounts.NONE)
        ? ""
        : String.format(
            Locale.ROOT,
            "%s, %s (%,d conflicting), %s, ",
            count(counts.changes(), "committee change"),
            count(counts.carriedOrders(), "carried order"),
            counts.conflictingOrders(),
            count(counts.thaws(), "thaw"));
  }

  private String describeBatches() {
    long confirmed = runs.count(BatchEvent.CONFIRMED);
    return confirmed == 0 ? "" : count(confirmed, "batch acknowledgement") + ", ";
  }

  private static String count(long number, String what) {
    return String.format(Locale.ROOT, "%,d %s%s", number, what, number == 1 ? "" : "s");
  }

  String json() {
    ObjectNode root = JSON.createObjectNode();
    root.put("runs", runs.runs());
    root.put("firstSeed", firstSeed);
    root.put("payments", runs.payments());
    root.put("changes", runs.changes().changes());
    root.put("carriedOrders", runs.changes().carriedOrders());
    root.put("conflictingCarriedOrders", runs.changes().conflictingOrders());
    root.put("thaws", runs.changes().thaws());
    ObjectNode batches = root.putObject("batches");
    for (BatchEvent event : BatchEvent.values()) {
      batches.put(event.name(), runs.count(event));
    }
    root.put("events", runs.events());
    root.put("seconds", seconds);
    root.put("signatures", scenario.signatures() == SignatureMode.REAL ? "ed25519" : "simulated");
    root.put("brokenRuns", runs.failedRuns().size());
    ArrayNode broken = root.putArray("broken");
    for (FailedRun run : shrunk) {
      ObjectNode entry = broken.addObject();
      entry.put("rule", run.violation().invariant().name());
      entry.put("what", run.violation().getMessage());
      entry.put("seed", run.seed());
      entry.put("command", run.command());
    }
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(root);
  }
}
