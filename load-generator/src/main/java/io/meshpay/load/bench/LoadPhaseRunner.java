package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.hostile.HostileConnectionCounters;
import io.meshpay.load.hostile.HostileConnectionRunner;
import io.meshpay.load.metrics.LoadPhase;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.profile.ProfilingSession;
import io.meshpay.load.report.HostileConnectionTotals;
import io.meshpay.load.report.IntervalLog;
import io.meshpay.load.report.LoadCost;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.report.LoadTotals;
import io.meshpay.load.report.PerSecondSample;
import io.meshpay.load.report.Threshold;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs the phases of a load test against any {@link LoadTarget}. A warm-up comes first, followed by
 * either one measurement or a series of steps at different rates (a ramp). Orders are signed before
 * each phase. Immediately before each measurement, the same load runs briefly without being
 * measured (the run-in).
 *
 * <p>The warm-up can understate a closed loop's rate by far, because the target compiles code and
 * precomputes keys meanwhile. The number of orders is therefore checked against the run-in. If they
 * still run out, the measurement is repeated with more, because signing during it would distort it.
 * A stall can also use up orders, so a discarded measurement is reported, and must meet the
 * thresholds too.
 *
 * <p>The generators of a group meet before the warm-up, around each run-in, and at the start of the
 * measurement. They do not communicate once the measurement has started, and so never repeat it.
 */
final class LoadPhaseRunner {
  private static final double WARM_UP_SECONDS_MIN = 0.5;

  /**
   * Duration of the unmeasured load that directly precedes a measurement. Signing orders and the
   * first metrics scrape slow the authorities for about a second.
   */
  private static final double RUN_IN_SECONDS = 2;

  /**
   * More orders are signed if the run-in shows that they cover less than this multiple of its rate.
   */
  private static final double HEADROOM_FACTOR_MIN = 1.5;

  /** A long run has less headroom than that, and needs this share of the run-in's budget. */
  private static final double BUDGET_SHARE_MIN = 0.9;

  /** The limit on the run-ins of one measurement, and on the measurements of one load. */
  private static final int ATTEMPTS_MAX = 3;

  /** The first rate of a ramp, as a fraction of the best warm-up rate. */
  private static final double RAMP_START = 0.25;

  private static final int PAYMENT = 0;
  private static final int NO_RAMP = 0;

  private final LoadPlan plan;
  private final LoadTarget target;
  private final GeneratorGroup group;
  private final LoadStatistics statistics;
  private final Interruption interruption;
  private final Progress progress;
  private final HostileConnectionCounters connections = new HostileConnectionCounters();
  private @Nullable IntervalLog log;
  private LoadResult.@Nullable WarmUp warmUp;

  /**
   * @param statistics live statistics, updated during the run
   */
  LoadPhaseRunner(
      LoadPlan plan,
      LoadTarget target,
      GeneratorGroup group,
      LoadStatistics statistics,
      Interruption interruption,
      Progress progress) {
    this.interruption = interruption;
    this.plan = plan;
    this.target = target;
    this.group = group;
    this.statistics = statistics;
    this.progress = progress;
  }

  /**
   * The result of a measurement.
   *
   * @param histograms the encoded latencies of each point; empty for a generator that runs alone
   * @param warmUp null if it lasted for a fixed time
   * @param steps all steps of the ramp; empty if there was no ramp
   * @param connections the hostile connections of all steps, by kind
   * @param discarded the earlier measurements of this load, whose orders ran out
   */
  record Measurement(
      LoadPhaseResult stretch,
      List<PerSecondSample> points,
      List<String> histograms,
      LoadCost cost,
      List<LoadResult.RampStep> steps,
      SequencedMap<String, HostileConnectionTotals> connections,
      LoadResult.@Nullable WarmUp warmUp,
      List<LoadTotals> discarded) {

    LoadResult.Conditions conditions(boolean isInterrupted, long failedInAllPhases) {
      return new LoadResult.Conditions(
          isInterrupted,
          warmUp,
          stretch.reading().mainUnbatchedCause(),
          Math.max(0, failedInAllPhases - failed(stretch)),
          stretch.reading().deferred(),
          discarded);
    }
  }

  /** Runs all phases. Always clears the progress line afterwards. */
  Measurement run() throws IOException, CommandFailure, InterruptedException {
    try (@Nullable IntervalLog opened =
        plan.intervalLog() == null
            ? null
            : IntervalLog.create(plan.intervalLog(), Instant.now(), System::nanoTime)) {
      log = opened;
      LoadSpec load = plan.load();
      target.requireSpace(OrderBudget.of(plan, target.expectedPaymentsPerSecond()));
      double warmUpSeconds = Math.max(WARM_UP_SECONDS_MIN, plan.warmupSeconds());
      double runInSeconds =
          load instanceof LoadSpec.Ramping ? 0 : Math.min(RUN_IN_SECONDS, warmUpSeconds / 2);
      double best = warmUp(warmUpSeconds - runInSeconds);
      double perSecond = target.endWarmUp(best);
      Measurement measured =
          load instanceof LoadSpec.Ramping ramping
              ? ramp(ramping, Math.max(1, best * RAMP_START))
              : measure(load, perSecond, runInSeconds, plan.durationSeconds(), "paying", NO_RAMP);
      return Objects.requireNonNull(
          measured, "an interruption is possible only after a measurement has begun");
    } finally {
      progress.clear();
    }
  }

  /** Warms up the target and returns the best one-second rate. */
  private double warmUp(double fixedSeconds)
      throws IOException, CommandFailure, InterruptedException {
    WarmUpRunner runner =
        new WarmUpRunner(
            plan.load(),
            target,
            label -> watch(label, null, LoadPhase.WARM_UP, plan.load(), NO_RAMP));
    if (plan.steadyWarmUp() != null) {
      warmUp = runner.runUntilSteady(plan.steadyWarmUp(), plan.durationSeconds());
    } else {
      runner.runFor(fixedSeconds, group);
    }
    progress.clear();
    return runner.bestPerSecond();
  }

  /**
   * Measures one load, repeatedly if its orders run out.
   *
   * @param perSecond the expected rate, if the load is a closed loop
   * @param step the number of the ramp step
   * @return null if an interruption came before the measurement
   */
  private @Nullable Measurement measure(
      LoadSpec load, double perSecond, double runInSeconds, double seconds, String what, int step)
      throws IOException, CommandFailure, InterruptedException {
    OrderBudget budget =
        OrderBudget.of(load, perSecond, runInSeconds)
            .plus(OrderBudget.of(load, perSecond, seconds));
    Measurement measured = null;
    List<LoadTotals> discarded = new ArrayList<>();
    for (int attempt = 1; ; attempt++) {
      OrderBudget wanted = budget;
      LoadTarget.MeasuredPhase ready =
          interruption.attempt(() -> prepare(load, wanted, runInSeconds, seconds, step));
      ResourceUsageMeter meter =
          interruption.attempt(() -> ResourceUsageMeter.start(target.processes()));
      if (ready == null || meter == null) {
        return measured;
      }
      measured = measureOnce(ready, meter, load, seconds, what, step, discarded);
      LoadPhaseResult phaseResult = measured.stretch();
      // Repeating a measurement with failures would hide them.
      if (!phaseResult.isExhausted()
          || interruption.isRequested()
          || !target.canPrepare()
          || !group.isAlone()
          || failed(phaseResult) > 0
          || attempt == ATTEMPTS_MAX) {
        return measured;
      }
      long achieved = Math.round(phaseResult.paymentsPerSecond() * (runInSeconds + seconds));
      budget = OrderBudget.withHeadroom(Math.max(achieved, budget.orders()), seconds);
      if (!hasSpace(budget)) {
        return measured;
      }
      discarded.add(totals(phaseResult));
      progress.note(
          String.format(
              Locale.ROOT,
              "The signed orders ran out after %.1f s. Signing more, then measuring again.",
              phaseResult.nanos() / 1e9));
    }
  }

  /** Signs the orders and runs in. Does both again while the run-in is too fast for the orders. */
  private LoadTarget.MeasuredPhase prepare(
      LoadSpec load, OrderBudget first, double runInSeconds, double seconds, int step)
      throws IOException, CommandFailure, InterruptedException {
    target.requireSpace(first);
    OrderBudget budget = first;
    for (int attempt = 1; ; attempt++) {
      target.prepare(budget.orders());
      target.awaitIdle();
      LoadTarget.MeasuredPhase ready = target.prepareMeasurement(budget.orders());
      System.gc(); // Collect the garbage from signing now, not during the measurement.
      group.await();
      long expected = Math.round(runIn(load, runInSeconds, step) * (runInSeconds + seconds));
      OrderBudget larger = OrderBudget.withHeadroom(expected, seconds);
      boolean isEnough =
          !(load instanceof LoadSpec.Closed)
              || budget.orders()
                  >= Math.min(HEADROOM_FACTOR_MIN * expected, BUDGET_SHARE_MIN * larger.orders());
      boolean signsMore =
          !isEnough && target.canPrepare() && attempt < ATTEMPTS_MAX && hasSpace(larger);
      if (!group.any(signsMore)) {
        return ready;
      }
      budget = signsMore ? larger : budget;
    }
  }

  /** Reports a lack of space as a note, because the run can go on with the orders that it has. */
  private boolean hasSpace(OrderBudget budget) throws IOException {
    try {
      target.requireSpace(budget);
      return true;
    } catch (CommandFailure tooLarge) {
      progress.note("Cannot sign more orders: " + tooLarge.getMessage() + ".");
      return false;
    }
  }

  private Measurement measureOnce(
      LoadTarget.MeasuredPhase ready,
      ResourceUsageMeter meter,
      LoadSpec load,
      double seconds,
      String what,
      int step,
      List<LoadTotals> discarded)
      throws IOException, CommandFailure, InterruptedException {
    try (meter;
        @Nullable ProfilingSession profiles = profiles()) {
      group.await(); // Attaching a profiler takes seconds.
      LoadSampler watch = watch(what, log, LoadPhase.MEASUREMENT, load, step);
      if (!group.isAlone()) {
        watch.keepHistograms();
      }
      interruption.expectReport();
      LoadPhaseResult phaseResult =
          runWithHostileConnections(() -> ready.run(load.model(), nanos(seconds), watch));
      watch.end(phaseResult.reading());
      progress.clear();
      LoadCost cost = readCost(meter);
      if (profiles != null && !interruption.isRequested()) {
        profiles.stop(
            String.format(Locale.ROOT, "%,.0f payments/s", phaseResult.paymentsPerSecond()));
      }
      return new Measurement(
          phaseResult,
          watch.points(),
          watch.histograms(),
          cost,
          List.of(),
          connections.read(),
          warmUp,
          List.copyOf(discarded));
    }
  }

  /** A target that has stopped responding must not cost the run its report. */
  private LoadCost readCost(ResourceUsageMeter meter) throws CommandFailure, InterruptedException {
    LoadCost own = meter.readWithoutTargets();
    try {
      progress.show("reading the target's metrics");
      return Objects.requireNonNullElse(interruption.attempt(meter::read), own);
    } catch (IOException e) {
      progress.note("The report lacks the target's costs: " + FailureText.describe(e));
      return own;
    }
  }

  /** Applies the unmeasured load before a measurement, and returns its best one-second rate. */
  private double runIn(LoadSpec load, double seconds, int step)
      throws IOException, CommandFailure, InterruptedException {
    ResourceUsageMeter.start(target.processes())
        .close(); // The first metrics scrape is slow, so do it before measuring.
    LoadSampler watch = watch("stabilising", null, LoadPhase.WARM_UP, load, step);
    LoadPhaseResult phaseResult = target.warmUp(load.model(), nanos(seconds), watch);
    watch.end(phaseResult.reading());
    progress.clear();
    return watch.bestRate(phaseResult);
  }

  /** One phase of load. */
  @FunctionalInterface
  private interface PhaseRun {
    LoadPhaseResult run() throws CommandFailure, InterruptedException;
  }

  private LoadPhaseResult runWithHostileConnections(PhaseRun load)
      throws CommandFailure, InterruptedException {
    try (@Nullable HostileConnectionRunner _ =
        HostileConnectionRunner.start(
            plan.intrusions(),
            target.addresses(),
            target.security(),
            target.account(),
            connections,
            System::nanoTime)) {
      return load.run();
    }
  }

  private @Nullable ProfilingSession profiles() throws IOException {
    if (plan.recordings() == null) {
      return null;
    }
    Map<String, ProcessHandle> processes = new LinkedHashMap<>();
    for (TargetProcess process : target.processes()) {
      if (process.handle() != null) {
        processes.put(process.name(), process.handle());
      }
    }
    return ProfilingSession.start(plan.recordings(), processes);
  }

  /** Returns the highest step that met the objective; the last one if none did. */
  private @Nullable Measurement ramp(LoadSpec.Ramping ramping, double first)
      throws IOException, CommandFailure, InterruptedException {
    List<LoadResult.RampStep> steps = new ArrayList<>();
    RateSearch ramp = new RateSearch(first);
    @Nullable Measurement best = null;
    @Nullable Measurement last = null;
    while (!ramp.isFinished()) {
      double rate = ramp.next();
      LoadSpec load = LoadSpec.Rate.ofRamp(rate);
      Measurement measured =
          measure(
              load,
              rate,
              Math.min(RUN_IN_SECONDS, ramping.stepSeconds() / 4),
              ramping.stepSeconds(),
              String.format(Locale.ROOT, "%,.0f/s", rate),
              steps.size() + 1);
      if (measured == null || interruption.isRequested()) {
        last = last == null ? measured : last; // A partial step proves nothing about its rate.
        break;
      }
      last = measured;
      boolean isMet = isMet(ramping, last);
      steps.add(step(rate, last, isMet));
      if (isMet && rate > ramp.met()) {
        best = last;
      }
      ramp.recordResult(isMet);
      if (last.stretch().isExhausted()) {
        break; // No more orders can be signed.
      }
    }
    Measurement shown = best != null ? best : last;
    if (shown == null) {
      return null;
    }
    return new Measurement(
        shown.stretch(),
        shown.points(),
        shown.histograms(),
        shown.cost(),
        List.copyOf(steps),
        connections.read(),
        warmUp,
        shown.discarded());
  }

  private boolean isMet(LoadSpec.Ramping ramping, Measurement measured) {
    LoadTotals step = totals(measured.stretch());
    return step.check(ramping.criteria(), measured.discarded()).stream()
            .allMatch(Threshold.Verdict::isMet)
        && step.failed() <= target.failureShareMax() * step.payments();
  }

  static LoadTotals totals(LoadPhaseResult phase) {
    LoadAggregator reading = phase.reading();
    return new LoadTotals(
        phase.nanos(),
        phase.payments(),
        reading.started() + reading.dropped(),
        reading.dropped(),
        failed(phase),
        LoadTotals.timedOut(LoadOutcomeCodes.failures(reading.recorders())),
        reading.total(PAYMENT));
  }

  static long failed(LoadPhaseResult phaseResult) {
    Map<String, Long> failures = LoadOutcomeCodes.failures(phaseResult.reading().recorders());
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }

  private static LoadResult.RampStep step(double rate, Measurement measured, boolean isMet) {
    LoadPhaseResult phaseResult = measured.stretch();
    Histogram latency = phaseResult.reading().total(PAYMENT);
    return new LoadResult.RampStep(
        rate,
        phaseResult.paymentsPerSecond(),
        latency.getValueAtPercentile(50),
        latency.getValueAtPercentile(99),
        latency.getValueAtPercentile(99.9),
        measured.cost().hiccups().longestMillis(),
        isMet);
  }

  private LoadSampler watch(
      String what, @Nullable IntervalLog to, LoadPhase phase, LoadSpec load, int step) {
    LoadSampler sampler =
        new LoadSampler(
            what,
            target.processes(),
            to,
            new LoadSampler.Context(
                statistics, phase, load, step, target::hostile, connections::read),
            progress,
            System::nanoTime);
    sampler.endOn(interruption);
    progress.show(what + ": starting");
    return sampler;
  }

  private static long nanos(double seconds) {
    return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
  }
}
