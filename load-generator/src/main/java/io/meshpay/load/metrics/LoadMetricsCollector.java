package io.meshpay.load.metrics;

import io.meshpay.load.hostile.AttackKind;
import io.meshpay.load.hostile.HostileConnectionKind;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.report.HostileConnectionTotals;
import io.meshpay.load.report.LoadCounts;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.ToLongFunction;

/**
 * Builds the Prometheus metrics {@code meshpay_load_…} from {@link LoadStatistics} on each scrape.
 * Every label has a fixed set of values, and every series exists from the start with the value 0,
 * because Prometheus' {@code rate} misses the first value of a series that appears later.
 */
final class LoadMetricsCollector implements MultiCollector {
  private static final String PREFIX = "meshpay_load_";
  private static final String PHASE = "phase";

  private final LoadStatistics statistics;
  private final DoubleSupplier cpuSeconds;

  /**
   * @param cpuSeconds supplies the CPU time of this process
   */
  LoadMetricsCollector(LoadStatistics statistics, DoubleSupplier cpuSeconds) {
    this.statistics = statistics;
    this.cpuSeconds = cpuSeconds;
  }

  @Override
  public MetricSnapshots collect() {
    Map<LoadPhase, PhaseStatistics> phases = new EnumMap<>(LoadPhase.class);
    for (LoadPhase phase : LoadPhase.values()) {
      phases.put(phase, statistics.statistics(phase));
    }
    List<MetricSnapshot> snapshots = new ArrayList<>();
    addPayments(phases, snapshots);
    snapshots.add(latencies(phases));
    addHostile(phases, snapshots);
    snapshots.add(connections(phases));
    addGauges(statistics.gauges(), snapshots);
    snapshots.add(
        counter("generator_cpu_seconds", "CPU time used by the load generator process.")
            .dataPoint(CounterDataPointSnapshot.builder().value(cpuSeconds.getAsDouble()).build())
            .build());
    return new MetricSnapshots(snapshots);
  }

  private static void addPayments(
      Map<LoadPhase, PhaseStatistics> phases, List<MetricSnapshot> snapshots) {
    snapshots.add(
        byPhase(
            "payments_offered",
            "Payments that were scheduled, whether started or dropped.",
            phases,
            counts -> counts.started() + counts.dropped()));
    snapshots.add(byPhase("payments_started", "Payments started.", phases, LoadCounts::started));
    snapshots.add(finished(phases));
    snapshots.add(
        byPhase(
            "payments_late",
            "Open-loop payments that started more than a millisecond late.",
            phases,
            LoadCounts::late));
    snapshots.add(
        byPhase(
            "payments_dropped",
            "Open-loop payments dropped because too many were waiting.",
            phases,
            LoadCounts::dropped));
    snapshots.add(
        byPhase(
            "repeats",
            "Requests retried because the authority was overloaded.",
            phases,
            LoadCounts::repeats));
  }

  private static MetricSnapshot byPhase(
      String name,
      String help,
      Map<LoadPhase, PhaseStatistics> phases,
      ToLongFunction<LoadCounts> value) {
    CounterSnapshot.Builder counter = counter(name, help);
    phases.forEach((phase, now) ->
        counter.dataPoint(count(value.applyAsLong(now.counts()), Labels.of(PHASE, phase.label()))));
    return counter.build();
  }

  private static MetricSnapshot finished(Map<LoadPhase, PhaseStatistics> phases) {
    CounterSnapshot.Builder counter =
        counter(
            "payments_finished",
            "Finished payments, by outcome: DONE, or the failure's name as in the report.");
    phases.forEach((phase, now) -> {
      String label = phase.label();
      counter.dataPoint(count(now.counts().payments(), Labels.of(PHASE, label, "outcome", "DONE")));
      for (String failure : LoadOutcomeCodes.failureNames()) {
        long failed = now.counts().failures().getOrDefault(failure, 0L);
        counter.dataPoint(count(failed, Labels.of(PHASE, label, "outcome", failure)));
      }
    });
    return counter.build();
  }

  private static MetricSnapshot latencies(Map<LoadPhase, PhaseStatistics> phases) {
    HistogramSnapshot.Builder histogram =
        HistogramSnapshot.builder()
            .name(PREFIX + "latency_seconds")
            .help(
                "Latency of completed payments, by round: payment (from the scheduled"
                    + " start), order (until the vote) and confirmation (until the"
                    + " acknowledgement).");
    phases.forEach((phase, now) -> {
      for (LatencyRound round : LatencyRound.values()) {
        LatencyBuckets latencies = now.rounds().get(round.ordinal());
        histogram.dataPoint(
            HistogramDataPointSnapshot.builder()
                .labels(Labels.of(PHASE, phase.label(), "round", round.label()))
                .classicHistogramBuckets(latencies.buckets())
                .sum(latencies.seconds())
                .build());
      }
    });
    return histogram.build();
  }

  /** Hostile messages are sent only during the measurement, so there is no phase label. */
  private static void addHostile(
      Map<LoadPhase, PhaseStatistics> phases, List<MetricSnapshot> snapshots) {
    CounterSnapshot.Builder sent = counter("hostile_messages", "Hostile messages sent, by kind.");
    CounterSnapshot.Builder responses =
        counter(
            "hostile_answers",
            "Responses to hostile messages, by kind and verdict: right, busy or wrong.");
    for (AttackKind attack : AttackKind.values()) {
      String kind = attack.text();
      long allSent = 0;
      long right = 0;
      long busy = 0;
      long wrong = 0;
      for (PhaseStatistics now : phases.values()) {
        AttackTotals counts = now.counts().hostile().get(kind);
        if (counts != null) {
          allSent += counts.sent();
          right += counts.right();
          busy += counts.busy();
          wrong += counts.wrong();
        }
      }
      sent.dataPoint(count(allSent, Labels.of("kind", kind)));
      responses.dataPoint(count(right, Labels.of("kind", kind, "verdict", "right")));
      responses.dataPoint(count(busy, Labels.of("kind", kind, "verdict", "busy")));
      responses.dataPoint(count(wrong, Labels.of("kind", kind, "verdict", "wrong")));
    }
    snapshots.add(sent.build());
    snapshots.add(responses.build());
  }

  private static MetricSnapshot connections(Map<LoadPhase, PhaseStatistics> phases) {
    CounterSnapshot.Builder counter =
        counter(
            "hostile_connections",
            "Hostile and probe connections, by kind and result: opened, and of these"
                + " closed_by_target, held_back, answered or wrong.");
    for (HostileConnectionKind intrusion : HostileConnectionKind.values()) {
      String kind = intrusion.text();
      HostileConnectionTotals all = HostileConnectionTotals.NONE;
      for (PhaseStatistics now : phases.values()) {
        all = all.plus(now.counts().connections().getOrDefault(kind, HostileConnectionTotals.NONE));
      }
      counter.dataPoint(count(all.opened(), Labels.of("kind", kind, "result", "opened")));
      counter.dataPoint(
          count(all.closedByTarget(), Labels.of("kind", kind, "result", "closed_by_target")));
      counter.dataPoint(count(all.heldBack(), Labels.of("kind", kind, "result", "held_back")));
      counter.dataPoint(count(all.answered(), Labels.of("kind", kind, "result", "answered")));
      counter.dataPoint(count(all.wrong(), Labels.of("kind", kind, "result", "wrong")));
    }
    return counter.build();
  }

  private static void addGauges(LoadStatistics.Gauges now, List<MetricSnapshot> snapshots) {
    snapshots.add(gauge("payments_under_way", "Payments in flight.", (double) now.inFlight()));
    snapshots.add(
        gauge(
            "target_rate",
            "Target rate in payments per second; NaN in a closed loop.",
            now.perSecond()));
    snapshots.add(
        gauge("ramp_step", "Current ramp step, starting at 1; 0 for none.", now.rampStep()));
  }

  private static CounterSnapshot.Builder counter(String name, String help) {
    return CounterSnapshot.builder().name(PREFIX + name).help(help);
  }

  private static CounterDataPointSnapshot count(long value, Labels labels) {
    return CounterDataPointSnapshot.builder().value((double) value).labels(labels).build();
  }

  private static MetricSnapshot gauge(String name, String help, double value) {
    return GaugeSnapshot.builder()
        .name(PREFIX + name)
        .help(help)
        .dataPoint(GaugeDataPointSnapshot.builder().value(value).build())
        .build();
  }
}
