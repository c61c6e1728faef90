package io.meshpay.load.report;

import io.meshpay.load.report.Threshold.Metric;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.HdrHistogram.Histogram;

/**
 * The totals of a measurement that thresholds are checked against.
 *
 * @param nanos the duration for which payments were started
 * @param payments the payments completed in that time
 * @param offered the payments scheduled in that time; in a closed loop, those started
 * @param timedOut those of the failed payments that waited until their deadline
 * @param latency of whole payments, in microseconds. It includes those that completed after the
 *     end, and the waits of those that timed out
 */
public record LoadTotals(
    long nanos,
    long payments,
    long offered,
    long dropped,
    long failed,
    long timedOut,
    Histogram latency) {
  /** The metrics that these totals provide. */
  public static final Set<Metric> METRICS =
      Set.of(
          Metric.RATE,
          Metric.COMPLETED,
          Metric.FAILED,
          Metric.DROPPED,
          Metric.PERCENTILE,
          Metric.AVG,
          Metric.MAX);

  /** The failures of payments that waited until a deadline, by their names in a report. */
  public static final Set<String> TIMEOUTS =
      Set.of("TIMEOUT", "NO_QUORUM", "NOT_ACKNOWLEDGED", "UNFINISHED");

  /** Returns the number of timeouts among failures that are counted by name. */
  public static long timedOut(Map<String, Long> failures) {
    return TIMEOUTS.stream().mapToLong(name -> failures.getOrDefault(name, 0L)).sum();
  }

  /** Returns the totals of this measurement and a later one. */
  public LoadTotals then(LoadTotals next) {
    Histogram both = latency.copy();
    both.add(next.latency);
    return new LoadTotals(
        nanos + next.nanos,
        payments + next.payments,
        offered + next.offered,
        dropped + next.dropped,
        failed + next.failed,
        timedOut + next.timedOut,
        both);
  }

  public double paymentsPerSecond() {
    return payments * 1e9 / Math.max(1, nanos);
  }

  /** Checks thresholds on {@link #METRICS}. */
  public List<Threshold.Verdict> check(List<Threshold> thresholds) {
    return thresholds.stream().map(each -> new Threshold.Verdict(each, value(each))).toList();
  }

  /** Also checks discarded measurements of the same load. The first miss decides a verdict. */
  public List<Threshold.Verdict> check(List<Threshold> thresholds, List<LoadTotals> discarded) {
    return check(thresholds).stream()
        .map(last ->
            discarded.stream()
                .map(each -> new Threshold.Verdict(last.threshold(), each.value(last.threshold())))
                .filter(verdict -> !verdict.isMet())
                .findFirst()
                .orElse(last))
        .toList();
  }

  /**
   * Returns the value that a threshold limits. It is NaN if there is none, and infinite for the
   * latency of a payment that timed out, which may be any longer than its wait.
   */
  public double value(Threshold threshold) {
    boolean isEmpty = latency.getTotalCount() == 0;
    return switch (threshold.metric()) {
      case RATE -> paymentsPerSecond();
      case COMPLETED -> 100.0 * payments / offered;
      case FAILED -> 100.0 * failed / (offered - dropped);
      case DROPPED -> 100.0 * dropped / offered;
      case PERCENTILE -> isEmpty ? Double.NaN : percentile(threshold.percentile());
      case AVG -> isEmpty ? Double.NaN : latency.getMean();
      case MAX -> isEmpty ? Double.NaN : percentile(100);
      case PAUSE, READY, RATIO -> Double.NaN;
    };
  }

  private double percentile(double percent) {
    boolean isTimeout = 100.0 * timedOut > (100 - percent) * latency.getTotalCount();
    return isTimeout ? Double.POSITIVE_INFINITY : (double) latency.getValueAtPercentile(percent);
  }

  /** Returns the line of a summary that says how well an open loop kept its rate. */
  public String scheduleLine() {
    return String.format(
        Locale.ROOT,
        "rate         %,d of %,d scheduled payments completed before the end (%.1f %%)%n",
        payments,
        offered,
        100.0 * payments / Math.max(1, offered));
  }
}
