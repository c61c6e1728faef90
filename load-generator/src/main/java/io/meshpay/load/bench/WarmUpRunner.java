package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.machine.ProcessSnapshot;
import io.meshpay.load.machine.ProcessUsage;
import io.meshpay.load.report.LoadResult;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Warms up the target of a load test, either for a fixed time or until its rate is steady. */
final class WarmUpRunner {
  private static final int ROUND_SECONDS = 5;

  /**
   * Saturates an authority. A cold one would need longer than a round to drain a larger backlog.
   */
  private static final int ROUND_BACKLOG_MAX = 2_048;

  /** The last rounds from which the cost of a payment is taken. */
  private static final int COSTED_ROUNDS = 4;

  /** What the local targets used in a round, and its payments, including those that drained. */
  private record Round(long cpuMicros, long compilerMicros, long payments) {}

  private final LoadSpec load;
  private final LoadTarget target;
  private final Function<String, LoadSampler> samplers;
  private double bestPerSecond;

  /**
   * @param samplers creates the sampler of a phase with this label
   */
  WarmUpRunner(LoadSpec load, LoadTarget target, Function<String, LoadSampler> samplers) {
    this.load = load;
    this.target = target;
    this.samplers = samplers;
  }

  /** Returns the best one-second rate so far. */
  double bestPerSecond() {
    return bestPerSecond;
  }

  void runFor(double seconds, GeneratorGroup group)
      throws IOException, CommandFailure, InterruptedException {
    target.prepare(OrderBudget.of(load, target.expectedPaymentsPerSecond(), seconds).payments());
    group.await();
    double left = seconds;
    while (left > 0) {
      LoadPhaseResult phase = run("warming up", load.model(), left);
      if (!phase.isExhausted() || !target.canPrepare() || LoadPhaseRunner.failed(phase) > 0) {
        break;
      }
      left -= phase.nanos() / 1e9;
      target.prepare(OrderBudget.of(load, bestPerSecond, Math.max(1, left)).orders());
    }
  }

  /**
   * Runs rounds until the rate is steady. It gives up at its time limit, after a failed payment, or
   * if another round would leave no space for the measurement.
   */
  LoadResult.WarmUp runUntilSteady(LoadPlan.SteadyWarmUp limits, double measuredSeconds)
      throws IOException, CommandFailure, InterruptedException {
    LoadModel model =
        load.model() instanceof LoadModel.Open open
            ? new LoadModel.Open(open.schedule(), ROUND_BACKLOG_MAX, ROUND_BACKLOG_MAX)
            : load.model();
    SteadyStateDetector detector = new SteadyStateDetector(limits.compilerCoresMax());
    target.awaitIdle();
    double seconds = 0;
    List<Round> rounds = new ArrayList<>();
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.secondsMax());

    for (int round = 1;
        round <= Math.ceilDiv(limits.secondsMax(), ROUND_SECONDS) && !detector.isSteady();
        round++) {
      double perSecond = Math.max(target.expectedPaymentsPerSecond(), bestPerSecond);
      OrderBudget budget = OrderBudget.of(load, perSecond, ROUND_SECONDS);
      // The second round allows for the run-in, and for a rate that still rises.
      if (!fits(budget.plus(OrderBudget.of(load, perSecond, ROUND_SECONDS + measuredSeconds)))) {
        break;
      }
      target.prepare(budget.orders());
      List<ProcessHandle> local = localProcesses();
      List<ProcessSnapshot> before = local.stream().map(ProcessSnapshot::read).toList();
      LoadPhaseResult phase = run("warming up, round " + round, model, ROUND_SECONDS);
      seconds += phase.nanos() / 1e9;
      if (LoadPhaseRunner.failed(phase) > 0) {
        break;
      }
      List<ProcessUsage> used =
          IntStream.range(0, local.size())
              .mapToObj(i -> ProcessSnapshot.read(local.get(i)).since(before.get(i)))
              .toList();
      List<ProcessUsage> ofTargets = used.subList(0, Math.max(0, used.size() - 1));
      rounds.add(
          new Round(
              sum(ofTargets, ProcessUsage::cpuMicros),
              sum(ofTargets, ProcessUsage::compilerMicros),
              LoadPhaseRunner.totals(phase).latency().getTotalCount()));
      long compilerMicros = sum(used, ProcessUsage::compilerMicros);
      detector.addRound(phase.paymentsPerSecond(), compilerMicros / 1e6 / ROUND_SECONDS);
      if (System.nanoTime() - deadlineNanos > 0) {
        break; // Signing and draining count too.
      }
    }
    List<Round> last = rounds.subList(Math.max(0, rounds.size() - COSTED_ROUNDS), rounds.size());
    double cpuMicros = sum(last, Round::cpuMicros);
    return new LoadResult.WarmUp(
        seconds,
        detector.isSteady(),
        cpuMicros / Math.max(1, sum(last, Round::payments)),
        100 * sum(last, Round::compilerMicros) / Math.max(1, cpuMicros));
  }

  private static <T> long sum(List<T> items, ToLongFunction<T> figure) {
    return items.stream().mapToLong(figure).sum();
  }

  private boolean fits(OrderBudget budget) throws IOException {
    try {
      target.requireSpace(budget);
      return true;
    } catch (CommandFailure tooLarge) {
      return false;
    }
  }

  /** Ends with the generator, whose compilers use the same cores. */
  private List<ProcessHandle> localProcesses() {
    List<ProcessHandle> local =
        target.processes().stream().map(TargetProcess::handle).filter(Objects::nonNull).toList();
    return local.isEmpty()
        ? local
        : Stream.concat(local.stream(), Stream.of(ProcessHandle.current())).toList();
  }

  private LoadPhaseResult run(String label, LoadModel model, double seconds)
      throws CommandFailure, InterruptedException {
    LoadSampler sampler = samplers.apply(label);
    LoadPhaseResult phase = target.warmUp(model, (long) (seconds * 1e9), sampler);
    sampler.end(phase.reading());
    bestPerSecond = Math.max(bestPerSecond, sampler.bestRate(phase));
    return phase;
  }
}
