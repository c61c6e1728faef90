package io.meshpay.simulator;

import io.meshpay.protocol.console.Progress;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.ChangeCounts;
import io.meshpay.simulator.world.EventTrace;
import io.meshpay.simulator.world.Scenario;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Runs one scenario with many seeds in parallel, and collects the failed runs. */
final class SimulationRunner {
  /** The runner stops after this many failed runs. */
  static final int FAILED_RUNS_MAX = 10;

  /** A run that violated an invariant. */
  record FailedRun(Scenario scenario, long seed, Invariant.ViolationException violation) {
    /** Returns the command that reproduces the run. */
    String command() {
      return "meshpay simulate --seed " + seed + " " + scenario.options();
    }
  }

  private final Scenario scenario;
  private final Progress progress;
  private final List<FailedRun> failedRuns = new ArrayList<>();
  private final AtomicLong startedRuns = new AtomicLong();
  private long runs;
  private long events;
  private long payments;
  private ChangeCounts changes = ChangeCounts.NONE;
  private final Map<BatchEvent, Long> batches = new EnumMap<>(BatchEvent.class);

  SimulationRunner(Scenario scenario, Progress progress) {
    this.scenario = scenario;
    this.progress = progress;
  }

  /**
   * Runs the scenario repeatedly.
   *
   * @param seeds supplies one seed per run
   * @param count the number of runs
   * @param cores the number of concurrent runs
   */
  void run(LongSupplier seeds, long count, int cores) throws InterruptedException {
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < cores; i++) {
      // Simulated clients run on virtual threads, and context switches are fast only between
      // virtual threads.
      workers.add(
          Thread.ofVirtual()
              .start(() -> {
                while (!hasEnoughFailures() && startedRuns.getAndIncrement() < count) {
                  run(nextSeed(seeds), count);
                }
              }));
    }
    for (Thread worker : workers) {
      worker.join();
    }
    progress.clear();
  }

  private static long nextSeed(LongSupplier seeds) {
    synchronized (seeds) {
      return seeds.getAsLong();
    }
  }

  private void run(long seed, long count) {
    try {
      Simulation.Outcome outcome = new Simulation(scenario, seed, EventTrace.DISABLED).run();
      add(outcome);
    } catch (Invariant.ViolationException violation) {
      FailedRun found = new FailedRun(scenario, seed, violation);
      add(found);
      // Report immediately, because the remaining runs may take hours.
      progress.note(
          "invariant violated: " + violation.getMessage() + "; reproduce with: " + found.command());
    }
    progress.update("simulating", Math.min(startedRuns.get(), count), count);
  }

  private synchronized boolean hasEnoughFailures() {
    return failedRuns.size() >= FAILED_RUNS_MAX;
  }

  private synchronized void add(Simulation.Outcome outcome) {
    runs++;
    events += outcome.events();
    payments += outcome.payments();
    changes = changes.plus(outcome.changes());
    outcome.batches().forEach((event, count) -> batches.merge(event, count, Long::sum));
  }

  private synchronized void add(FailedRun run) {
    runs++;
    failedRuns.add(run);
  }

  synchronized long runs() {
    return runs;
  }

  synchronized long events() {
    return events;
  }

  synchronized ChangeCounts changes() {
    return changes;
  }

  synchronized long count(BatchEvent event) {
    return batches.getOrDefault(event, 0L);
  }

  synchronized long payments() {
    return payments;
  }

  synchronized List<FailedRun> failedRuns() {
    return List.copyOf(failedRuns);
  }
}
