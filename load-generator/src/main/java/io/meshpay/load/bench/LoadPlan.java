package io.meshpay.load.bench;

import static io.meshpay.load.Preconditions.require;

import io.meshpay.load.hostile.HostileConnectionPlan;
import io.meshpay.load.report.Threshold;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The load model and duration of a load test.
 *
 * @param steadyWarmUp null if the warm-up lasts for {@code warmupSeconds}
 * @param threads the number of generator threads; 0 for the target's default
 * @param intervalLog the file for per-second latencies; null for none
 * @param intrusions the hostile connections to add
 * @param recordings the directory for JDK Flight Recorder files; null for none
 * @param thresholds the criteria that a valid run must meet to pass
 */
record LoadPlan(
    LoadSpec load,
    double durationSeconds,
    double warmupSeconds,
    @Nullable SteadyWarmUp steadyWarmUp,
    int threads,
    HostileConnectionPlan intrusions,
    @Nullable Path intervalLog,
    @Nullable Path recordings,
    List<Threshold> thresholds) {
  static final int THREADS_MAX = 64;

  /** A shorter run is not worth the two seconds that OpenSSL takes. */
  private static final double OPENSSL_RUN_SECONDS_MIN = 10;

  /**
   * A warm-up that lasts until the rate is steady.
   *
   * @param compilerCoresMax what the local JIT compilers may still use in a steady state
   */
  record SteadyWarmUp(int secondsMax, double compilerCoresMax) {
    /** Keeps a run with the default duration within five minutes. */
    static final int DEFAULT_SECONDS_MAX = 120;

    static final SteadyWarmUp DEFAULT = new SteadyWarmUp(DEFAULT_SECONDS_MAX, 0.1);
  }

  LoadPlan {
    require(durationSeconds > 0, "--duration must be above 0");
    require(warmupSeconds >= 0, "--warmup must not be negative");
    require(
        recordings == null || !(load instanceof LoadSpec.Ramping),
        "--jfr records a single load and cannot be used with --slo; find the rate"
            + " first, then record with --rate");
    require(
        recordings == null || !Files.exists(recordings) || Files.isDirectory(recordings),
        "invalid --jfr: " + recordings + " is not a directory");
    require(threads >= 0 && threads <= THREADS_MAX, "--threads must be 1 to " + THREADS_MAX);
  }

  /** Returns whether the run is long enough to report the reference speed V. */
  boolean measuresOpenSsl() {
    double seconds = load instanceof LoadSpec.Ramping ramp ? ramp.stepSeconds() : durationSeconds;
    return seconds >= OPENSSL_RUN_SECONDS_MIN;
  }
}
