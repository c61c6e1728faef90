package io.meshpay.load.bench;

import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.report.IntervalLog;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.LoadTotals;
import io.meshpay.load.report.Threshold;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the load model, its duration and the latency output files. */
final class LoadOptions {
  private static final double RATE_MAX = 10_000_000;
  private static final Pattern BURST =
      Pattern.compile("([0-9.]{1,12}):([0-9.]{1,9}),([0-9.]{1,12}):([0-9.]{1,9})");

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      description =
          "Concurrent payments in a closed loop, at most one per account (default: 64;"
              + " with --target authority, 1536 for each shard if there are twice as many accounts, and at least 1536).")
  private @Nullable Integer inFlight;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description =
          "Duration of the measurement; --slo uses --step-seconds instead (default:"
              + " ${DEFAULT-VALUE}).")
  private double durationSeconds;

  @Option(
      names = "--warmup",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description =
          "Duration of the unmeasured warm-up. By default, it lasts until the rate is steady, at most "
              + LoadPlan.SteadyWarmUp.DEFAULT_SECONDS_MAX
              + " s; with --committee, --corpus or --burst, it lasts ${DEFAULT-VALUE} s.")
  private double warmupSeconds;

  @Option(
      names = "--rate",
      paramLabel = "R",
      description =
          "Open loop: start R payments per second, whether or not earlier ones have"
              + " completed (default: closed loop).")
  private @Nullable Double rate;

  @Option(
      names = "--burst",
      paramLabel = "R:S,R:S",
      description =
          "Open loop that alternates two rates: 1000:10,20000:2 repeats 1,000/s for 10"
              + " s and 20,000/s for 2 s.")
  private @Nullable String burst;

  @Option(
      names = "--slo",
      paramLabel = "OBJECTIVE",
      description =
          "Find the highest rate that meets a latency objective, such as p99=50ms, with a"
              + " ramp of open-loop steps. With --rate or --burst, check the objective as a threshold.")
  private @Nullable String slo;

  @Option(
      names = "--step-seconds",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "Duration of each step of the --slo ramp (default: ${DEFAULT-VALUE}).")
  private double stepSeconds;

  @Option(
      names = "--waiting-max",
      paramLabel = "N",
      defaultValue = "1000000",
      description =
          "Maximum number of payments that an open loop queues once 65,536 are in"
              + " flight. When the queue is full, the oldest queued payments are dropped and"
              + " counted (default: ${DEFAULT-VALUE}).")
  private long waitingMax;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "Load generator threads (default: 1 for an authority; for a committee, one"
              + " per core, up to --clients).")
  private @Nullable Integer threads;

  @Option(
      names = "--hlog",
      paramLabel = "FILE",
      description = "Write per-second latencies as an HdrHistogram interval log.")
  private @Nullable Path intervalLog;

  @Option(
      names = "--hgrm",
      paramLabel = "FILE",
      description = "Write the payment latency percentiles in HdrHistogram's format.")
  private @Nullable Path percentiles;

  @Option(
      names = "--jfr",
      paramLabel = "DIR",
      description =
          "Profile the generator and the local authorities with JDK Flight Recorder"
              + " during the measurement. Writes NAME.jfr and a flame graph, NAME.html, to"
              + " DIR for each process. Reduces throughput somewhat.")
  private @Nullable Path recordings;

  /** Returns the requested output files, keyed by option name. */
  Map<String, Path> resultFiles() {
    Map<String, Path> files = new LinkedHashMap<>();
    if (intervalLog != null) {
      files.put("--hlog", intervalLog);
    }
    if (percentiles != null) {
      files.put("--hgrm", percentiles);
    }
    return files;
  }

  /** Writes the output files that need the final result. */
  void writeFiles(LoadResult result) throws IOException {
    if (percentiles != null) {
      IntervalLog.writePercentiles(percentiles, result.latencies().payment());
    }
  }

  /**
   * Builds the load plan from the options.
   *
   * @param defaultInFlight the default for {@code --in-flight}
   * @param mayExtendWarmUp whether the warm-up may last until the rate is steady
   * @param intrusions the hostile connections to add
   * @throws IllegalArgumentException naming the invalid option
   */
  LoadPlan plan(
      int defaultInFlight,
      boolean mayExtendWarmUp,
      HostileConnectionPlan intrusions,
      ThresholdOptions thresholds) {
    if (threads != null && threads < 1) {
      throw new IllegalArgumentException("--threads must be 1 to " + LoadPlan.THREADS_MAX);
    }
    LoadSpec load = load(inFlight == null ? defaultInFlight : inFlight);
    return new LoadPlan(
        load,
        durationSeconds,
        warmupSeconds,
        mayExtendWarmUp && burst == null ? LoadPlan.SteadyWarmUp.DEFAULT : null,
        threads == null ? 0 : threads,
        intrusions,
        intervalLog,
        recordings,
        thresholds(load, thresholds));
  }

  private List<Threshold> thresholds(LoadSpec load, ThresholdOptions options) {
    List<Threshold> all = new ArrayList<>();
    List<Threshold> defaults = List.of();
    if (load instanceof LoadSpec.Ramping ramp) {
      all.addAll(ramp.criteria());
    } else if (!(load instanceof LoadSpec.Closed)) {
      defaults = List.of(ThresholdOptions.RATE_KEPT);
      if (slo != null) {
        all.add(Threshold.ofSlo(slo));
      }
    }
    all.addAll(options.parse(LoadTotals.METRICS, defaults));
    return options.isOff() ? List.of() : List.copyOf(all);
  }

  /** Returns the settings to show in the report. */
  SequencedMap<String, Object> settings(LoadPlan plan) {
    SequencedMap<String, Object> settings = new LinkedHashMap<>();
    settings.put("load", plan.load().text());
    if (plan.steadyWarmUp() != null) {
      settings.put("warmup", "until steady");
    }
    if (slo != null) {
      settings.put("slo", slo);
    }
    if (recordings != null) {
      settings.put("jfr", true);
    }
    if (!plan.intrusions().isNone()) {
      settings.put("slowReaders", plan.intrusions().slowReaders());
      settings.put("churn", plan.intrusions().churnPerSecond());
    }
    return settings;
  }

  private LoadSpec load(int inFlight) {
    if (rate != null && burst != null) {
      throw new IllegalArgumentException("--rate and --burst are mutually exclusive");
    }
    if (this.inFlight != null && (rate != null || burst != null)) {
      throw new IllegalArgumentException(
          "--in-flight is for a closed loop and cannot be used with --rate or --burst");
    }
    if (inFlight < 1 || inFlight > LoadSpec.IN_FLIGHT_MAX) {
      throw new IllegalArgumentException("--in-flight must be 1 to " + LoadSpec.IN_FLIGHT_MAX);
    }
    if (waitingMax < 1) {
      throw new IllegalArgumentException("--waiting-max must be at least 1");
    }
    if (rate != null) {
      if (!(rate > 0) || rate > RATE_MAX) {
        throw new IllegalArgumentException("--rate must be above 0 and at most " + RATE_MAX);
      }
      return new LoadSpec.Rate(rate, waitingMax);
    }
    if (slo != null && burst == null) {
      if (!(stepSeconds > 0)) {
        throw new IllegalArgumentException("--step-seconds must be above 0");
      }
      return new LoadSpec.Ramping(Threshold.ofSlo(slo), stepSeconds, inFlight);
    }
    return burst != null ? bursts(burst) : new LoadSpec.Closed(inFlight);
  }

  private LoadSpec bursts(String text) {
    Matcher matcher = BURST.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "invalid --burst " + text + ": expected two RATE:SECONDS pairs, such as 1000:10,20000:2");
    }
    LoadSpec.Bursts bursts =
        new LoadSpec.Bursts(
            Double.parseDouble(matcher.group(1)),
            Double.parseDouble(matcher.group(2)),
            Double.parseDouble(matcher.group(3)),
            Double.parseDouble(matcher.group(4)),
            waitingMax);
    if (bursts.burstPerSecond() <= 0
        || bursts.calmSeconds() <= 0
        || bursts.burstSeconds() <= 0
        || Math.max(bursts.burstPerSecond(), bursts.calmPerSecond()) > RATE_MAX) {
      throw new IllegalArgumentException(
          "invalid --burst "
              + text
              + ": durations and the burst rate must be above 0, and rates at most 10,000,000");
    }
    return bursts;
  }
}
