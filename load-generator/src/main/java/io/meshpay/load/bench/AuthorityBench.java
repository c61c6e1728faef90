package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusWriter;
import io.meshpay.load.corpus.FixedOrderSupply;
import io.meshpay.load.corpus.GrowingOrderSupply;
import io.meshpay.load.corpus.OrderSupply;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.machine.OpenFileLimit;
import io.meshpay.load.machine.OpenSslSpeed;
import io.meshpay.load.machine.VerificationSpeed;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.report.LoadResult;
import io.meshpay.load.target.LoadOutcomeCodes;
import io.meshpay.load.target.LoadThreads;
import io.meshpay.load.target.LoadTransport;
import io.meshpay.load.target.SampledSignatureVerifier;
import io.meshpay.load.target.ThrowawayCommittee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Load test of a single authority. Creates a temporary committee and starts or connects to its
 * first member, warms it up, pre-signs the orders for the measurement, measures, and then verifies
 * the authority's state.
 */
final class AuthorityBench {
  static final String CORPUS_EXHAUSTED =
      "The signed orders ran out before the end of the run. Sign more with bench corpus.";
  private static final String WARM_UP_TOO_SHORT =
      "The signed orders ran out before the end of the run, because the authority"
          + " became much faster after the warm-up. Use a longer --warmup.";

  private static final String FAILURES_USED_ORDERS =
      "Payments failed, and the signed orders ran out before the end of the run. Check the authority and the network.";

  /** Connections for hostile messages, per generator thread. */
  private static final int HOSTILE_CONNECTIONS = 2;

  private final AuthorityBenchPlan plan;
  private final LoadStatistics statistics;
  private final Interruption interruption;
  private final Progress progress;

  /**
   * @param statistics live statistics, updated during the run
   */
  AuthorityBench(
      AuthorityBenchPlan plan,
      LoadStatistics statistics,
      Interruption interruption,
      Progress progress) {
    this.plan = plan;
    this.interruption = interruption;
    this.statistics = statistics;
    this.progress = progress;
  }

  LoadResult run() throws IOException, CommandFailure, InterruptedException {
    String obstacle =
        OpenFileLimit.obstacle(plan.connections() + plan.load().intrusions().connectionsMax());
    if (obstacle != null) {
      throw CommandFailure.failed(obstacle);
    }
    GeneratorHeap.limit(plan.target().accounts());
    // Measured before the authority starts, because its startup keeps the cores busy.
    VerificationSpeed verification = VerificationSpeed.measure();
    Path kept = plan.target().folder();
    Path given = plan.corpus();
    Endpoint remote = plan.remote();
    try (TemporaryDirectory temporary = TemporaryDirectory.create("meshpay-bench-", false)) {
      Path folder = kept == null ? temporary.path().resolve("committee") : kept;
      Path corpus = given == null ? temporary.path().resolve("orders.corpus") : given;
      BenchDiskSpace disk =
          new BenchDiskSpace(plan.target(), corpus, remote == null ? folder : null);
      disk.require(
          OrderBudget.of(plan.load(), AuthorityLoadTarget.expectedPaymentsPerSecond(verification)));
      OpenSslSpeed openSsl =
          plan.load().measuresOpenSsl() ? OpenSslSpeed.measure() : OpenSslSpeed.NOT_MEASURED;
      ThrowawayCommittee committee = TargetAuthority.createCommittee(plan.target(), progress);
      try (OrderSupply orders = orders(committee, corpus);
          TargetAuthority target =
              remote == null
                  ? TargetAuthority.start(committee, plan.target(), folder, progress)
                  : TargetAuthority.connect(committee, remote)) {
        return run(target, orders, disk, verification, openSsl);
      }
    } finally {
      progress.clear();
    }
  }

  private OrderSupply orders(ThrowawayCommittee throwaway, Path file)
      throws IOException, CommandFailure {
    var committee = throwaway.committee(1);
    if (Files.isDirectory(file)) {
      throw CommandFailure.failed("invalid --corpus: " + file + " is a directory");
    }
    if (Files.exists(file)) {
      Corpus corpus = Corpus.open(file, committee);
      if (corpus.orders() == 0) {
        corpus.close();
        throw CommandFailure.failed(
            file
                + " has no orders, because its creation was interrupted; delete it to have it"
                + " recreated");
      }
      corpus.verify(file, progress);
      return new FixedOrderSupply(corpus);
    }
    CorpusWriter writer =
        CorpusWriter.create(
            file,
            committee,
            ThrowawayCommittee.TOKEN.id(),
            throwaway.accounts(),
            throwaway.voters(),
            plan.payments(),
            plan.target().seed(),
            progress);
    return new GrowingOrderSupply(file, committee, writer);
  }

  private LoadResult run(
      TargetAuthority target,
      OrderSupply orders,
      BenchDiskSpace disk,
      VerificationSpeed verification,
      OpenSslSpeed openSsl)
      throws IOException, CommandFailure, InterruptedException {
    try (SampledSignatureVerifier samples =
            new SampledSignatureVerifier(target.committee(), plan.verifyOneIn());
        LoadThreads threads =
            LoadThreads.open(
                LoadTransport.best(),
                target.committee(),
                target.throwaway().security(),
                0,
                plan.threads(),
                plan.connections(),
                plan.hostility().isNone() ? 0 : HOSTILE_CONNECTIONS,
                samples,
                System::nanoTime)) {
      samples.start();
      if (plan.allowsBatches()) {
        threads.allowBatches();
      }
      AuthorityLoadTarget loaded =
          new AuthorityLoadTarget(plan, target, orders, disk, threads, verification, progress);
      LoadPhaseRunner.Measurement measured = measure(target, loaded);
      samples.finish();
      TargetStateCheck check = check(target, loaded);
      return result(
          target,
          measured,
          shortage(measured.stretch(), orders.canGrow()),
          loaded,
          check,
          samples,
          verification,
          openSsl);
    }
  }

  /**
   * Applies the load. If the authority exited during the run, reports that as the cause of the
   * failure.
   */
  private LoadPhaseRunner.Measurement measure(TargetAuthority target, AuthorityLoadTarget loaded)
      throws IOException, CommandFailure, InterruptedException {
    try (loaded) {
      LoadPhaseRunner.Measurement measured =
          new LoadPhaseRunner(
                  plan.load(), loaded, GeneratorGroup.ALONE, statistics, interruption, progress)
              .run();
      if (!interruption.isRequested()) {
        target.check();
      }
      return measured;
    } catch (IOException unreachable) {
      target.check();
      throw unreachable;
    }
  }

  private TargetStateCheck check(TargetAuthority target, AuthorityLoadTarget loaded)
      throws CommandFailure, InterruptedException {
    List<String> findings = List.of();
    try {
      progress.show("checking the final state");
      TargetStateCheck check =
          interruption.attempt(
              () -> TargetStateCheck.run(target, loaded.corpus(), loaded.accountProgress()));
      if (check != null) {
        return check;
      }
    } catch (IOException e) {
      findings = List.of("cannot check the state: " + FailureText.describe(e));
    }
    return new TargetStateCheck(
        LoadResult.StateCheck.UNKNOWN, loaded.accountProgress().acknowledged(), 0, findings);
  }

  private static @Nullable String shortage(LoadPhaseResult phaseResult, boolean canSignMore) {
    if (!phaseResult.isExhausted()) {
      return null;
    }
    if (LoadPhaseRunner.failed(phaseResult) > 0) {
      return FAILURES_USED_ORDERS;
    }
    return canSignMore ? WARM_UP_TOO_SHORT : CORPUS_EXHAUSTED;
  }

  private LoadResult result(
      TargetAuthority target,
      LoadPhaseRunner.Measurement measured,
      @Nullable String shortage,
      AuthorityLoadTarget loaded,
      TargetStateCheck check,
      SampledSignatureVerifier samples,
      VerificationSpeed verification,
      OpenSslSpeed openSsl) {
    LoadPhaseResult phaseResult = measured.stretch();
    LoadAggregator reading = phaseResult.reading();
    SequencedMap<String, AttackTotals> hostile = loaded.hostile();
    List<String> differences = new ArrayList<>(check.differences());
    if (samples.bad() > 0) {
      differences.add(
          "%,d of %,d verified responses have invalid signatures"
              .formatted(samples.bad(), samples.bad() + samples.good()));
    }
    if (!interruption.isRequested()) { // It leaves hostile messages unanswered.
      differences.addAll(HostileTrafficCheck.differences(hostile, measured.connections()));
    }
    return new LoadResult(
        "authority 1 of %d, committee %s"
            .formatted(
                plan.target().authorities(), target.committee().id().toHex().substring(0, 16)),
        plan.load().load().name(),
        plan.settings(),
        phaseResult.nanos(),
        phaseResult.payments(),
        reading.done(),
        reading.started() + reading.dropped(),
        reading.late(),
        reading.dropped(),
        reading.outcomes(LoadOutcomeCodes.REPEATED),
        reading.batched(),
        LoadOutcomeCodes.failures(reading.recorders()),
        0,
        shortage,
        new LoadResult.Latencies(reading.total(1), reading.total(2), reading.total(0)),
        measured.points(),
        measured.steps(),
        measured.cost(),
        hostile,
        measured.connections(),
        new LoadResult.StateCheck(
            check.executions(),
            check.acknowledged(),
            check.accountsRead(),
            samples.good(),
            differences),
        verification,
        openSsl,
        MachineInfo.current(),
        plan.load().thresholds(),
        null,
        measured.conditions(interruption.isRequested(), loaded.failed()));
  }
}
