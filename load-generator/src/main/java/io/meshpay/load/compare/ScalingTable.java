package io.meshpay.load.compare;

import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.LoadTotals;
import io.meshpay.load.report.ProcessCost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Formatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The results of {@code bench scaling}: for each layout, the valid run with the median rate. */
public final class ScalingTable {
  /** A cluster with one shard per machine, or a single machine. */
  public record Layout(int machines, int replicas) {
    public static final Layout SINGLE = new Layout(1, 1);

    @Override
    public String toString() {
      return equals(SINGLE)
          ? "a single machine"
          : machines + (replicas == 1 ? " machines without replicas" : " machines with replicas");
    }
  }

  /**
   * One run.
   *
   * @param perSecond the rate with the quota
   * @param cores the CPU time that all machines then used per second
   * @param warmUp gives the cost of a payment without the quota, which inflates it
   * @param referenceSpeed V; 0 if it is unknown
   */
  public record Row(
      Layout layout,
      double perSecond,
      double cores,
      double p99Millis,
      LoadResult.WarmUp warmUp,
      long referenceSpeed) {
    boolean isSteady() {
      return warmUp.isSteady();
    }
  }

  private final double quotaCores;
  private final int accounts;
  private final Map<Layout, List<Row>> runs = new LinkedHashMap<>();
  private final List<String> remarks = new ArrayList<>();
  private boolean hasInvalidRuns;

  public ScalingTable(double quotaCores, int accounts) {
    this.quotaCores = quotaCores;
    this.accounts = accounts;
  }

  public void add(Layout layout, LoadResult result) {
    ProcessCost cost = result.cost().authority();
    if (!isValid(result) || cost == null) {
      addInvalid(layout);
      return;
    }
    for (LoadTotals discarded : result.conditions().discarded()) {
      remarks.add(
          String.format(
              Locale.ROOT,
              "%s: a discarded measurement made %,.0f payments/s, and its slowest payment took %,.0f ms",
              layout,
              discarded.paymentsPerSecond(),
              discarded.latency().getMaxValue() / 1e3));
    }
    add(
        new Row(
            layout,
            result.paymentsPerSecond(),
            cost.used().cpuMicros() * 1e3 / result.cost().machine().nanos(),
            result.latencies().payment().getValueAtPercentile(99) / 1e3,
            Objects.requireNonNull(result.conditions().warmUp()),
            result.openSsl().perSecond()));
  }

  /** A failure in the warm-up counts too, because it ends the warm-up early. */
  public static boolean isValid(LoadResult result) {
    return result.isValid() && result.conditions().unmeasuredFailures() == 0;
  }

  /** Notes a run that failed, or that gave no result. */
  public void addInvalid(Layout layout) {
    hasInvalidRuns = true;
    remarks.add(layout + ": an INVALID run is left out");
  }

  void add(Row run) {
    List<Row> ofLayout = runs.computeIfAbsent(run.layout(), _ -> new ArrayList<>());
    ofLayout.add(run);
    ofLayout.sort(Comparator.comparingDouble(Row::perSecond));
  }

  public boolean hasInvalidRuns() {
    return hasInvalidRuns;
  }

  public List<Row> rows() {
    return runs.values().stream().map(ScalingTable::median).toList();
  }

  /** Of an even number of runs, it takes the slower of the two in the middle. */
  private static Row median(List<Row> sorted) {
    return sorted.get((sorted.size() - 1) / 2);
  }

  public String text() {
    Formatter text = new Formatter(Locale.ROOT);
    text.format(
        "%s cores per machine, %,d accounts, on %s%n",
        quotaCores, accounts, MachineInfo.current().cpu());
    text.format(
        "machines replicas payments/s   gain quota used  p99 ms  CPU µs   cost    JIT       V%n");
    List<Row> singles = runs.get(Layout.SINGLE);
    Row single = singles == null ? null : median(singles);
    for (Row row : rows()) {
      boolean isCosted = row.warmUp().cpuMicros() > 0;
      text.format(
          "%8d %8d %,10.0f %6s %8.0f %% %,7.0f %7s %6s %6s %7s%n",
          row.layout().machines(),
          row.layout().replicas(),
          row.perSecond(),
          single == null ? "-" : ratio(row.perSecond(), single.perSecond()),
          100 * row.cores() / (quotaCores * row.layout().machines()),
          row.p99Millis(),
          isCosted ? String.format(Locale.ROOT, "%.1f", row.warmUp().cpuMicros()) : "-",
          single == null ? "-" : ratio(row.warmUp().cpuMicros(), single.warmUp().cpuMicros()),
          isCosted ? String.format(Locale.ROOT, "%.1f %%", row.warmUp().compilerPercent()) : "-",
          row.referenceSpeed() == 0
              ? "-"
              : String.format(Locale.ROOT, "%,d", row.referenceSpeed()));
    }
    text.format(
        "Gain and cost compare the rate and the CPU time per payment with those of a single machine.%n");
    text.format("CPU time, cost and JIT are from the end of the warm-up, without the quota.%n");
    runs.forEach((layout, sorted) -> {
      if (sorted.size() > 1) {
        text.format(
            "%s: %,.0f to %,.0f payments/s in %d runs%n",
            layout, sorted.getFirst().perSecond(), sorted.getLast().perSecond(), sorted.size());
      }
      if (!median(sorted).isSteady()) {
        text.format("%s: the warm-up ended before it was steady; see --warmup-max%n", layout);
      }
    });
    remarks.forEach(remark -> text.format("%s%n", remark));
    return text.toString();
  }

  private static String ratio(double value, double base) {
    return value > 0 && base > 0 ? String.format(Locale.ROOT, "%.2f", value / base) : "-";
  }
}
