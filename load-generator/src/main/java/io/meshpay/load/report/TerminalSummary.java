package io.meshpay.load.report;

import io.meshpay.load.machine.HiccupMeter.Hiccups;
import io.meshpay.load.machine.OpenSslSpeed;
import java.util.ArrayList;
import java.util.Formatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Formats a load test result as a text summary for a terminal. */
public final class TerminalSummary {
  private static final double MICROS_PER_MILLI = 1e3;

  /** Lower values are noise and are not reported. */
  private static final double SPEED_UP_REPORTED_MIN = 1.15;

  private static final double STEAL_PERCENT_REPORTED_MIN = 2;

  private TerminalSummary() {}

  public static String write(LoadResult result) {
    String shortage = result.shortage();
    if (result.payments() == 0 && shortage != null) {
      return "Nothing was measured. " + shortage + System.lineSeparator();
    }
    Formatter text = new Formatter(Locale.ROOT);
    text.format(
        "%,.0f payments/s%s%n",
        result.paymentsPerSecond(), result.conditions().isInterrupted() ? " (INTERRUPTED)" : "");
    text.format(
        "  %,d payments in %.1f s, %s%n",
        result.payments(), result.nanos() / 1e9, model(result.model()));
    batched(text, result.batched(), result.offered() - result.dropped(), result.unbatchedReason());
    warmUp(text, result.conditions().warmUp());
    worstWindow(text, result);
    openSsl(text, result);
    text.format(
        "  MeshPay's verifier: one core verifies %,d signatures/s without batching (%s);"
            + " the payment rate is %.2f times that%n",
        result.verification().perSecond(),
        result.verification().verifier(),
        result.paymentsPerSecond() / Math.max(1, result.verification().perSecond()));
    if (result.speedUp() > SPEED_UP_REPORTED_MIN) {
      text.format(
          "  still warming up: the last third of the run was %.0f %% faster than the"
              + " first; use a longer --warmup%n",
          100 * (result.speedUp() - 1));
    }
    text.format("%n");
    latencies(text, result.latencies());
    text.format("%n");
    steps(text, result);
    ProcessCost webNode = result.cost().webNode();
    if (webNode != null) {
      cost(text, "web node", webNode, result.paymentsWithDrain());
    }
    cost(text, "generator", result.cost().generator(), result.paymentsWithDrain());
    ProcessCost authority = result.cost().authority();
    if (authority != null) {
      cost(text, "authority", authority, result.paymentsWithDrain());
      each(text, result);
    }
    ClusterCost cluster = result.cost().cluster();
    if (cluster != null) {
      cluster.writeText(text, result.paymentsWithDrain());
    }
    targetSteps(text, result);
    schedule(text, result);
    for (Map.Entry<String, Long> failure : result.failures().entrySet()) {
      text.format("failed       %,d with %s%n", failure.getValue(), failure.getKey());
    }
    if (result.conditions().unmeasuredFailures() > 0) {
      text.format(
          "failed       %,d outside this measurement; their accounts were not used again%n",
          result.conditions().unmeasuredFailures());
    }
    for (LoadTotals discarded : result.conditions().discarded()) {
      text.format(
          "discarded    %.1f s whose orders ran out: %,.0f payments/s, max %,.2f ms; thresholds apply to them too%n",
          discarded.nanos() / 1e9,
          discarded.paymentsPerSecond(),
          discarded.latency().getMaxValue() / MICROS_PER_MILLI);
    }
    result
        .hostile()
        .forEach((kind, attacks) ->
            text.format(
                "hostile      %,d %s: %,d handled correctly, %,d overloaded, %,d" + " WRONG%n",
                attacks.sent(), kind, attacks.right(), attacks.busy(), attacks.wrong()));
    result.hostileConnections().forEach((kind, of) -> connections(text, kind, of));
    check(text, result.check(), result.conditions().isInterrupted());
    text.format(
        "machine      %s, %d cores, %s%n",
        result.machine().cpu(), result.machine().cores(), result.machine().kernel());
    text.format("             Java %s%n", result.machine().java());
    disturbances(text, result.cost());
    text.format("target       %s%n", result.target());
    text.format("%s", Protections.of(result.settings()::get).line());
    settings(text, result);
    text.format("%s", Threshold.Verdict.lines(result.verdicts()));
    Bottleneck bottleneck = Bottleneck.of(result);
    if (bottleneck != null) {
      text.format("bottleneck   %s%n", bottleneck.text());
    }
    if (result.conditions().isInterrupted()) {
      text.format(
          "The run was interrupted, so no threshold was checked. These results cover the part that ran.%n");
    } else if (result.shortage() != null) {
      text.format("%s%n", result.shortage());
    } else if (!result.isValid()) {
      text.format("The run failed its checks: these results are invalid.%n");
    }
    return text.toString();
  }

  static void batched(Formatter text, long batched, long started, @Nullable String reason) {
    text.format(
        "  %.1f %% of the payments were batched%s%n",
        100.0 * batched / Math.max(1, started), reason == null ? "" : ": " + reason);
  }

  private static void warmUp(Formatter text, LoadResult.@Nullable WarmUp warmUp) {
    if (warmUp != null) {
      text.format(
          "  warm-up: %.0f s, %s%n",
          warmUp.seconds(),
          warmUp.isSteady() ? "until the rate was steady" : "ended before the rate was steady");
    }
  }

  private static void worstWindow(Formatter text, LoadResult result) {
    WorstWindow worst = WorstWindow.of(result);
    if (worst != null) {
      text.format(
          "  worst %d s: %,.0f payments/s, starting at %d s, %.1f %% below the mean%n",
          WorstWindow.SECONDS,
          worst.paymentsPerSecond(),
          worst.startSecond(),
          worst.percentBelowMean());
    }
  }

  private static void openSsl(Formatter text, LoadResult result) {
    OpenSslSpeed speed = result.openSsl();
    if (speed.isKnown()) {
      text.format(
          "  reference speed V: %,d verifications/s on one core (openssl speed ed25519);"
              + " the payment rate is %.2f V%n",
          speed.perSecond(), result.paymentsPerSecond() / speed.perSecond());
    } else if (!speed.failure().isEmpty()) {
      text.format("  reference speed V is unknown: %s%n", speed.failure());
    }
  }

  /**
   * Reports steal time and machine stalls, which distort the results but are not the authority's
   * fault.
   */
  private static void disturbances(Formatter text, LoadCost cost) {
    if (cost.machine().stealPercent() >= STEAL_PERCENT_REPORTED_MIN) {
      text.format(
          "             CPU steal time: %.0f %% went to other guests of the host%n",
          cost.machine().stealPercent());
    }
    Hiccups hiccups = cost.hiccups();
    if (hiccups.count() > 0) {
      text.format(
          "             machine stalls: %,d, the longest %.0f ms; they are included in"
              + " the latencies%n",
          hiccups.count(), hiccups.longestMillis());
    }
  }

  private static String model(String name) {
    return switch (name) {
      case "burst" -> "an open loop with bursts";
      case "ramp" -> "the best step of a ramp";
      default -> name + " loop";
    };
  }

  static void latencies(Formatter text, LoadResult.Latencies latencies) {
    text.format("latency, ms %8s %8s %8s %8s %8s%n", "p50", "p90", "p99", "p99.9", "max");
    latency(text, "order", latencies.order());
    latency(text, "confirmation", latencies.confirmation());
    latency(text, "payment", latencies.payment());
  }

  private static void latency(Formatter text, String name, Histogram histogram) {
    text.format(
        "%-12s%8.2f %8.2f %8.2f %8.2f %8.2f%n",
        name,
        histogram.getValueAtPercentile(50) / MICROS_PER_MILLI,
        histogram.getValueAtPercentile(90) / MICROS_PER_MILLI,
        histogram.getValueAtPercentile(99) / MICROS_PER_MILLI,
        histogram.getValueAtPercentile(99.9) / MICROS_PER_MILLI,
        histogram.getMaxValue() / MICROS_PER_MILLI);
  }

  private static void steps(Formatter text, LoadResult result) {
    if (result.steps().isEmpty()) {
      return;
    }
    text.format("ramp, /s        done     p50      p99    p99.9  ms%n");
    for (LoadResult.RampStep step : result.steps()) {
      text.format(
          "%,8.0f %,11.0f %7.2f %8.2f %8.2f  %s%n",
          step.perSecond(),
          step.donePerSecond(),
          step.p50() / MICROS_PER_MILLI,
          step.p99() / MICROS_PER_MILLI,
          step.p999() / MICROS_PER_MILLI,
          step.isMet() ? "met" : missed(step));
    }
    text.format("%n");
  }

  private static String missed(LoadResult.RampStep step) {
    return step.hiccupMillis() == 0
        ? "not met"
        : String.format(
            Locale.ROOT, "not met; the machine stalled for %.0f ms", step.hiccupMillis());
  }

  private static void cost(Formatter text, String name, ProcessCost cost, long payments) {
    text.format("%-12s %.2f µs of CPU", name, cost.cpuMicrosPerPayment(payments));
    if (cost.used().isRemote()) {
      text.format(" per payment, on its own machine%n");
    } else {
      text.format(
          " and %.2f context switches per payment, %,d MB resident%n",
          cost.switchesPerPayment(payments), cost.used().residentBytes() >> 20);
      text.format(
          "             JIT compilers: %.1f %% of that CPU time%n", cost.used().compilerPercent());
    }
    if (cost.gcPauses() >= 0) {
      text.format(
          "             %d GC pauses, %.1f ms in total", cost.gcPauses(), cost.gcPauseMillis());
      if (cost.allocatedBytes() >= 0) {
        text.format(
            "; %.0f bytes allocated per payment",
            cost.allocatedBytes() / (double) Math.max(1, payments));
      }
      text.format("%n");
    }
  }

  /** Lists each authority's CPU time if the preceding line is a mean of several. */
  private static void each(Formatter text, LoadResult result) {
    if (result.cost().authorities().size() > 1) {
      text.format(
          "             the mean of %d; µs of CPU per payment for each: %s%n",
          result.cost().authorities().size(),
          result.cost().authorities().values().stream()
              .map(cost -> cost.cpuMicrosPerPayment(result.paymentsWithDrain()))
              .map(micros -> String.format(Locale.ROOT, "%.0f", micros))
              .collect(Collectors.joining(", ")));
    }
  }

  private static void targetSteps(Formatter text, LoadResult result) {
    if (result.cost().metrics().isEmpty()) {
      return;
    }
    text.format(
        "             journal: %,.0f records/s, %.0f bytes per payment%n",
        result.journalRecordsPerSecond(), result.journalBytesPerPayment());
    if (result.cost().cluster() == null && result.cost().meanBatchMessages() > 0) {
      text.format("             mean batch: %.1f messages%n", result.cost().meanBatchMessages());
    }
    if (result.cost().steps().isEmpty()) {
      return;
    }
    text.format("per batch, ms    mean      p50      p99  batches/s  payments%n");
    double seconds = Math.max(1, result.cost().machine().nanos()) / 1e9;
    for (PipelineStepTiming step : result.cost().steps()) {
      text.format(
          "%-12s %8.2f %8.2f %8.2f %10.0f %9.1f%n",
          step.step(),
          step.meanMicros() / MICROS_PER_MILLI,
          step.p50Micros() / MICROS_PER_MILLI,
          step.p99Micros() / MICROS_PER_MILLI,
          step.batches() / seconds,
          result.paymentsWithDrain() / (double) step.batches());
    }
    text.format("%n");
  }

  private static void schedule(Formatter text, LoadResult result) {
    if (!result.model().equals("closed")) {
      text.format(
          "schedule     %,d payments were due; %,d started over 1 ms late, %,d were dropped%n",
          result.offered(), result.late(), result.dropped());
      text.format("%s", result.totals().scheduleLine());
    }
    if (result.repeats() > 0) {
      text.format(
          "             %,d requests were retried because the authority was overloaded%n",
          result.repeats());
    }
  }

  private static void connections(Formatter text, String kind, HostileConnectionTotals of) {
    text.format("connections  %,d %s:", of.opened(), kind);
    if (of.answered() > 0) {
      text.format(" %,d answered,", of.answered());
    }
    text.format(
        " %,d closed by the authority, %,d held back, %,d WRONG%n",
        of.closedByTarget(), of.heldBack(), of.wrong());
  }

  private static void check(Formatter text, LoadResult.StateCheck check, boolean isInterrupted) {
    List<String> checked = new ArrayList<>();
    if (check.executions() != LoadResult.StateCheck.UNKNOWN) {
      checked.add(String.format(Locale.ROOT, "%,d executed", check.executions()));
    }
    checked.add(String.format(Locale.ROOT, "%,d acknowledged", check.acknowledged()));
    if (check.accountsRead() > 0) {
      checked.add(String.format(Locale.ROOT, "%,d accounts compared", check.accountsRead()));
    }
    checked.add(
        check.signaturesVerified() == LoadResult.StateCheck.UNKNOWN
            ? "every response verified"
            : String.format(Locale.ROOT, "%,d signatures verified", check.signaturesVerified()));
    if (check.isDelivered() != null) {
      checked.add(
          check.isDelivered() ? "all certificates delivered" : "NOT all certificates delivered");
    }
    text.format("check        %s: %s%n", String.join(", ", checked), verdict(check, isInterrupted));
    check.differences().forEach(difference -> text.format("             %s%n", difference));
  }

  private static String verdict(LoadResult.StateCheck check, boolean isInterrupted) {
    if (!check.differences().isEmpty()) {
      return "WRONG";
    }
    if (isInterrupted) {
      return "state not checked";
    }
    if (check.accountsRead() == 0) {
      return "accounts not compared";
    }
    return Boolean.FALSE.equals(check.isDelivered()) ? "consistent so far" : "all consistent";
  }

  private static void settings(Formatter text, LoadResult result) {
    text.format(
        "settings     %s%n",
        result.settings().entrySet().stream()
            .filter(setting -> !setting.getValue().toString().isEmpty())
            .map(setting -> setting.getKey() + " " + setting.getValue())
            .collect(Collectors.joining(", ")));
  }
}
