package io.meshpay.load.report;

import io.meshpay.load.machine.MachineInfo;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats a load test result as a JSON object. Latencies are in microseconds. */
public final class LoadJson {
  /** Incremented when a field is removed or changes its meaning, but not when one is added. */
  public static final int SCHEMA = 2;

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private LoadJson() {}

  public static String write(LoadResult result, RunMetadata note) {
    ObjectNode root = JSON.createObjectNode();
    putHead(root, note);
    root.put("target", result.target());
    root.put("model", result.model());
    root.put("valid", result.isValid());
    root.put("ordersRanOut", result.hasRunOut());
    root.put("interrupted", result.conditions().isInterrupted());
    putVerdicts(root, result.verdicts());
    root.put("durationSeconds", rounded(result.nanos() / 1e9));
    root.put("payments", result.payments());
    root.put("paymentsWithDrain", result.paymentsWithDrain());
    root.put("paymentsPerSecond", rounded(result.paymentsPerSecond()));
    putWorstWindow(root, WorstWindow.of(result));
    root.put("offered", result.offered());
    root.put("late", result.late());
    root.put("dropped", result.dropped());
    root.put("repeats", result.repeats());
    putBatched(root, result.batched(), result.offered(), result.unbatchedReason());
    putDiagnosis(root, result);
    ObjectNode errors = root.putObject("errors");
    result.failures().forEach(errors::put);
    ObjectNode latency = root.putObject("latencyMicros");
    LatencyJson.put(latency.putObject("order"), result.latencies().order());
    LatencyJson.put(latency.putObject("confirmation"), result.latencies().confirmation());
    LatencyJson.put(latency.putObject("payment"), result.latencies().payment());
    putCosts(root, result);
    ObjectNode metrics = root.putObject("authorityMetrics");
    result.cost().metrics().forEach((name, value) -> metrics.put(name, value));
    if (!result.cost().metrics().isEmpty()) {
      ObjectNode journal = root.putObject("journal");
      journal.put("recordsPerSecond", rounded(result.journalRecordsPerSecond()));
      journal.put("bytesPerPayment", rounded(result.journalBytesPerPayment()));
    }
    ClusterCost cluster = result.cost().cluster();
    if (cluster != null) {
      cluster.writeJson(root.putObject("cluster"), result.paymentsWithDrain());
    } else if (result.cost().meanBatchMessages() > 0) {
      root.put("meanBatchMessages", rounded(result.cost().meanBatchMessages()));
    }
    ObjectNode steps = root.putObject("authoritySteps");
    for (PipelineStepTiming step : result.cost().steps()) {
      steps
          .putObject(step.step())
          .put("batches", step.batches())
          .put("meanMicros", rounded(step.meanMicros()))
          .put("p50Micros", rounded(step.p50Micros()))
          .put("p99Micros", rounded(step.p99Micros()));
    }
    putHostile(root, result.hostile());
    putConnections(root, result.hostileConnections());
    putCheck(root.putObject("check"), result.check());
    putSteps(root, result);
    putSeries(root.putArray("seconds"), result.series());
    root.put("singleVerificationsPerSecond", result.verification().perSecond());
    root.put("verifier", result.verification().verifier());
    if (result.openSsl().isKnown()) {
      root.put("opensslVerificationsPerSecond", result.openSsl().perSecond());
    } else if (!result.openSsl().failure().isEmpty()) {
      root.put("opensslFailure", result.openSsl().failure());
    }
    putMachine(root.putObject("machine"), result.machine());
    root.put("stealPercent", rounded(result.cost().machine().stealPercent()));
    root.putObject("standstills")
        .put("count", result.cost().hiccups().count())
        .put("longestMillis", rounded(result.cost().hiccups().longestMillis()));
    Protections.of(result.settings()::get).putInto(root);
    root.set("settings", JSON.valueToTree(result.settings()));
    if (result.generator() != null) {
      putShare(root, result.latencies(), result.generator());
    }
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
  }

  /** Writes the header fields that every result starts with. */
  public static void putHead(ObjectNode root, RunMetadata note) {
    root.put("schema", SCHEMA);
    root.put("label", note.label());
    root.put("finishedAt", note.finishedAt().toString());
    root.put("version", note.version());
  }

  /**
   * Writes the resource usage. For authorities, where known, that is their mean and, if there are
   * several, each one's.
   */
  private static void putCosts(ObjectNode root, LoadResult result) {
    ObjectNode cpu = root.putObject("cpuMicrosPerPayment");
    ProcessCost authority = result.cost().authority();
    if (authority != null) {
      cpu.put("authority", rounded(authority.cpuMicrosPerPayment(result.paymentsWithDrain())));
      putCost(root.putObject("authorityProcess"), authority);
    }
    ProcessCost webNode = result.cost().webNode();
    if (webNode != null) {
      cpu.put("webNode", rounded(webNode.cpuMicrosPerPayment(result.paymentsWithDrain())));
      putCost(root.putObject("webNodeProcess"), webNode);
    }
    cpu.put(
        "generator",
        rounded(result.cost().generator().cpuMicrosPerPayment(result.paymentsWithDrain())));
    putCost(root.putObject("generatorProcess"), result.cost().generator());
    if (result.cost().authorities().size() > 1) {
      ObjectNode each = cpu.putObject("authorities");
      ObjectNode processes = root.putObject("authorityProcesses");
      result
          .cost()
          .authorities()
          .forEach((name, cost) -> {
            each.put(name, rounded(cost.cpuMicrosPerPayment(result.paymentsWithDrain())));
            putCost(processes.putObject(name), cost);
          });
    }
  }

  static void putBatched(ObjectNode root, long batched, long offered, @Nullable String reason) {
    root.put("batched", batched);
    root.put("batchedPercent", rounded(100.0 * batched / Math.max(1, offered)));
    if (reason != null) {
      root.put("unbatchedReason", reason);
    }
  }

  private static void putDiagnosis(ObjectNode root, LoadResult result) {
    LoadResult.WarmUp warmUp = result.conditions().warmUp();
    if (warmUp != null) {
      root.putObject("warmup")
          .put("seconds", rounded(warmUp.seconds()))
          .put("steady", warmUp.isSteady());
    }
    root.put("unmeasuredFailures", result.conditions().unmeasuredFailures());
    ArrayNode discarded = root.putArray("discarded");
    for (LoadTotals each : result.conditions().discarded()) {
      discarded
          .addObject()
          .put("durationSeconds", rounded(each.nanos() / 1e9))
          .put("paymentsPerSecond", rounded(each.paymentsPerSecond()))
          .put("maxMicros", each.latency().getMaxValue());
    }
    Bottleneck bottleneck = Bottleneck.of(result);
    if (bottleneck != null) {
      root.putObject("bottleneck")
          .put("resource", bottleneck.resource().name())
          .put("text", bottleneck.text());
    }
  }

  static void putVerdicts(ObjectNode root, List<Threshold.Verdict> verdicts) {
    ArrayNode all = root.putArray("thresholds");
    for (Threshold.Verdict verdict : verdicts) {
      ObjectNode node =
          all.addObject().put("threshold", verdict.threshold().text()).put("met", verdict.isMet());
      if (Double.isFinite(verdict.value())) {
        node.put("value", verdict.value());
      }
    }
  }

  /**
   * Adds the generator's identity and its whole histograms, because percentiles cannot be merged.
   */
  private static void putShare(
      ObjectNode root, LoadResult.Latencies latencies, GeneratorShare share) {
    root.putObject("generator")
        .put("run", share.run())
        .put("number", share.number())
        .put("count", share.count());
    ObjectNode rounds = root.withObject("/latencyMicros");
    rounds.withObject("/order").put("histogram", LatencyJson.encode(latencies.order()));
    rounds
        .withObject("/confirmation")
        .put("histogram", LatencyJson.encode(latencies.confirmation()));
    rounds.withObject("/payment").put("histogram", LatencyJson.encode(latencies.payment()));
    for (int i = 0; i < share.histograms().size(); i++) {
      root.withObject("/seconds/" + i).put("histogram", share.histograms().get(i));
    }
  }

  static void putWorstWindow(ObjectNode root, @Nullable WorstWindow worst) {
    if (worst != null) {
      root.putObject("worstWindow")
          .put("durationSeconds", WorstWindow.SECONDS)
          .put("startSecond", worst.startSecond())
          .put("paymentsPerSecond", rounded(worst.paymentsPerSecond()))
          .put("percentBelowMean", rounded(worst.percentBelowMean()));
    }
  }

  private static void putCost(ObjectNode node, ProcessCost cost) {
    node.put("cpuSeconds", rounded(cost.used().cpuMicros() / 1e6));
    if (!cost.used().isRemote()) {
      node.put("compilerCpuSeconds", rounded(cost.used().compilerMicros() / 1e6));
      node.put("voluntarySwitches", cost.used().voluntarySwitches());
      node.put("involuntarySwitches", cost.used().involuntarySwitches());
      node.put("residentBytes", cost.used().residentBytes());
    }
    if (cost.gcPauses() >= 0) {
      node.put("gcPauses", cost.gcPauses());
      node.put("gcPauseMillis", rounded(cost.gcPauseMillis()));
    }
    if (cost.allocatedBytes() >= 0) {
      node.put("allocatedBytes", cost.allocatedBytes());
    }
  }

  private static void putHostile(ObjectNode node, Map<String, AttackTotals> hostile) {
    ObjectNode kinds = node.putObject("hostile");
    hostile.forEach((kind, attacks) ->
        kinds
            .putObject(kind)
            .put("sent", attacks.sent())
            .put("right", attacks.right())
            .put("busy", attacks.busy())
            .put("wrong", attacks.wrong()));
  }

  private static void putConnections(
      ObjectNode node, Map<String, HostileConnectionTotals> hostile) {
    ObjectNode kinds = node.putObject("hostileConnections");
    hostile.forEach((kind, connections) ->
        kinds
            .putObject(kind)
            .put("opened", connections.opened())
            .put("closedByTarget", connections.closedByTarget())
            .put("heldBack", connections.heldBack())
            .put("answered", connections.answered())
            .put("wrong", connections.wrong()));
  }

  private static void putCheck(ObjectNode node, LoadResult.StateCheck check) {
    if (check.executions() != LoadResult.StateCheck.UNKNOWN) {
      node.put("executions", check.executions());
    }
    node.put("acknowledged", check.acknowledged());
    node.put("accountsRead", check.accountsRead());
    if (check.signaturesVerified() != LoadResult.StateCheck.UNKNOWN) {
      node.put("signaturesVerified", check.signaturesVerified());
    }
    if (check.isDelivered() != null) {
      node.put("delivered", check.isDelivered());
    }
    ArrayNode differences = node.putArray("differences");
    check.differences().forEach(differences::add);
  }

  private static void putSteps(ObjectNode root, LoadResult result) {
    if (result.steps().isEmpty()) {
      return;
    }
    ArrayNode steps = root.putArray("steps");
    for (LoadResult.RampStep step : result.steps()) {
      steps
          .addObject()
          .put("perSecond", rounded(step.perSecond()))
          .put("donePerSecond", rounded(step.donePerSecond()))
          .put("p50", step.p50())
          .put("p99", step.p99())
          .put("p999", step.p999())
          .put("standstillMillis", rounded(step.hiccupMillis()))
          .put("met", step.isMet());
    }
  }

  /** Writes the per-second time series. */
  public static void putSeries(ArrayNode seconds, List<PerSecondSample> series) {
    for (PerSecondSample point : series) {
      LoadCounts counts = point.counts();
      ObjectNode second =
          seconds
              .addObject()
              .put("second", point.second())
              .put("payments", counts.payments())
              .put("started", counts.started())
              .put("p50", point.p50())
              .put("p99", point.p99())
              .put("p999", point.p999())
              .put("max", point.max())
              .put("underWay", point.inFlight())
              .put("failures", counts.failed())
              .put("repeats", counts.repeats())
              .put("late", counts.late())
              .put("dropped", counts.dropped());
      ObjectNode errors = second.putObject("errors");
      counts.failures().forEach(errors::put);
      if (!counts.hostile().isEmpty()) {
        putHostile(second, counts.hostile());
      }
      if (!counts.connections().isEmpty()) {
        putConnections(second, counts.connections());
      }
      if (point.targetCpuPercent() >= 0) {
        second.put("authorityCpuPercent", rounded(point.targetCpuPercent()));
      }
      second.put("generatorCpuPercent", rounded(point.generatorCpuPercent()));
    }
  }

  private static void putMachine(ObjectNode node, MachineInfo machine) {
    node.put("cpu", machine.cpu());
    node.put("cores", machine.cores());
    node.put("memoryBytes", Long.toString(machine.memoryBytes()));
    node.put("kernel", machine.kernel());
    node.put("java", machine.java());
  }

  static double rounded(double value) {
    return Math.round(value * 100) / 100.0;
  }
}
