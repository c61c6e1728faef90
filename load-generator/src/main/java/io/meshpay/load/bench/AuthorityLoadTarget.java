package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.load.corpus.ConflictingOrders;
import io.meshpay.load.corpus.Corpus;
import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.load.corpus.CorpusPager;
import io.meshpay.load.corpus.OrderSupply;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.hostile.AttackCounters;
import io.meshpay.load.hostile.HostileMessageSender;
import io.meshpay.load.machine.CpuQuota;
import io.meshpay.load.machine.PrometheusScrape;
import io.meshpay.load.machine.VerificationSpeed;
import io.meshpay.load.report.AttackTotals;
import io.meshpay.load.target.AccountProgress;
import io.meshpay.load.target.LoadThreads;
import io.meshpay.load.target.SideTraffic;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A single authority as a load target, driven with pre-signed orders from a corpus. */
final class AuthorityLoadTarget implements LoadTarget, AutoCloseable {
  /**
   * Expected payments per single-signature verification on one core; above 1 because batch
   * verification is cheaper.
   */
  private static final double PAYMENTS_PER_VERIFICATION = 1.5;

  private static final String SIGNERS_EXPECTED = "meshpay_signers_expected";
  private static final String JOURNAL_CHECKS = "meshpay_journal_checks_total";
  private static final long SETTLING_MILLIS = 1_000;
  private static final long CHECKS_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  private final AuthorityBenchPlan plan;
  private final TargetAuthority target;
  private final OrderSupply orders;
  private final BenchDiskSpace disk;
  private final LoadThreads threads;
  private final VerificationSpeed verification;
  private final Progress progress;
  private final AccountProgress accountProgress;
  private final AttackCounters attackCounts = new AttackCounters();
  private long failed;
  private @Nullable CpuQuota quota;

  AuthorityLoadTarget(
      AuthorityBenchPlan plan,
      TargetAuthority target,
      OrderSupply orders,
      BenchDiskSpace disk,
      LoadThreads threads,
      VerificationSpeed verification,
      Progress progress) {
    this.plan = plan;
    this.target = target;
    this.orders = orders;
    this.disk = disk;
    this.threads = threads;
    this.verification = verification;
    this.progress = progress;
    accountProgress = new AccountProgress(plan.target().accounts(), threads.threads());
  }

  @Override
  public double expectedPaymentsPerSecond() {
    return expectedPaymentsPerSecond(verification);
  }

  static double expectedPaymentsPerSecond(VerificationSpeed verification) {
    return PAYMENTS_PER_VERIFICATION * verification.perSecond();
  }

  @Override
  public void requireSpace(OrderBudget budget) throws IOException, CommandFailure {
    long unused = corpus().orders() - accountProgress.position();
    disk.require(new OrderBudget(Math.max(0, budget.orders() - unused), budget.payments()));
  }

  @Override
  public void prepare(long payments) throws IOException, CommandFailure {
    // Each thread pays from its own accounts, whose share of the orders is not exactly even.
    long reserve =
        threads.threads() > 1
            ? payments / 10
                + (long) threads.threads() * plan.payments().shards() * CorpusCursor.LEAF_COUNT
            : 0;
    var _ = orders.ensure(accountProgress.position() + payments + reserve);
  }

  @Override
  public void awaitIdle() throws IOException, InterruptedException {
    awaitKeyTables(target.statusPages(), plan.target().accounts(), progress);
  }

  /**
   * Waits while the authority precomputes verification data for accounts that have not paid yet.
   * Stops after a second without progress, because some verifiers precompute nothing.
   */
  static void awaitKeyTables(List<StatusClient> machines, long accounts, Progress progress)
      throws IOException, InterruptedException {
    long before = Long.MAX_VALUE;
    for (long left = sum(machines, SIGNERS_EXPECTED);
        left > 0 && left < before;
        left = sum(machines, SIGNERS_EXPECTED)) {
      progress.update("authority is precomputing payer keys", accounts - left, accounts);
      before = left;
      Thread.sleep(SETTLING_MILLIS);
    }
  }

  private static long sum(List<StatusClient> machines, String metric)
      throws IOException, InterruptedException {
    long sum = 0;
    for (StatusClient http : machines) {
      PrometheusScrape metrics =
          PrometheusScrape.parse(http.metrics(StatusClient.UNDER_LOAD_TIMEOUT));
      sum += metrics.values().getOrDefault(metric, 0.0).longValue();
    }
    return sum;
  }

  @Override
  public boolean canPrepare() {
    return orders.canGrow();
  }

  @Override
  public LoadPhaseResult warmUp(LoadModel model, long nanos, LoadSampleListener watch)
      throws InterruptedException {
    return run(model, outbox -> SideTraffic.NONE, nanos, watch);
  }

  @Override
  public double endWarmUp(double bestPerSecond) throws IOException, InterruptedException {
    if (plan.quotaCores() == 0) {
      return LoadTarget.super.endWarmUp(bestPerSecond);
    }
    awaitJournalChecks();
    CpuQuota opened = CpuQuota.open(plan.quotaCores());
    quota = opened;
    for (TargetProcess machine : processes()) {
      opened.limit(Objects.requireNonNull(machine.handle()));
    }
    // The run-in corrects this estimate if the warm-up did not use all cores.
    double cores = plan.quotaCores() * processes().size();
    return bestPerSecond * cores / Runtime.getRuntime().availableProcessors();
  }

  /**
   * Each journal is checked at its start and again after a minute. That second pass would take a
   * fifth of a quota, although it is followed by a hundred times as much rest.
   */
  private void awaitJournalChecks() throws IOException, InterruptedException {
    ClusterShape shape = plan.target().cluster();
    int journals = shape == null ? 1 : shape.shards() * shape.replicas();
    long deadlineNanos = System.nanoTime() + CHECKS_NANOS_MAX;
    while (sum(target.statusPages(), JOURNAL_CHECKS) < 2L * journals
        && System.nanoTime() - deadlineNanos < 0) {
      progress.show("waiting for the check of the journals");
      Thread.sleep(SETTLING_MILLIS);
    }
  }

  /** Lifts the CPU quota, if there is one. */
  @Override
  public void close() {
    if (quota != null) {
      quota.close();
    }
  }

  @Override
  public MeasuredPhase prepareMeasurement(long payments) {
    SideTraffic.Factory attackers = attackers(corpus(), payments);
    return (model, nanos, watch) -> run(model, attackers, nanos, watch);
  }

  private LoadPhaseResult run(
      LoadModel model, SideTraffic.Factory sideTraffic, long nanos, LoadSampleListener watch)
      throws InterruptedException {
    try (CorpusPager _ =
        CorpusPager.start(corpus(), accountProgress::slowestPosition, accountProgress::position)) {
      LoadPhaseResult phase =
          threads.run(corpus(), accountProgress, model, sideTraffic, nanos, watch);
      failed += LoadPhaseRunner.failed(phase);
      return phase;
    }
  }

  private SideTraffic.Factory attackers(Corpus corpus, long payments) {
    if (plan.hostility().isNone()) {
      return outbox -> SideTraffic.NONE;
    }
    int period = plan.hostility().conflictingOrderPeriod();
    long from = accountProgress.position();
    @Nullable ConflictingOrders seconds =
        period == 0
            ? null
            : ConflictingOrders.sign(
                corpus,
                target.throwaway().accounts(),
                target.committee().signingContext(),
                from,
                Math.min(corpus.orders(), from + payments),
                period);
    return outbox ->
        new HostileMessageSender(plan.hostility(), corpus, seconds, attackCounts, outbox);
  }

  @Override
  public PublicKey account() {
    return target.throwaway().accounts().account(0);
  }

  @Override
  public List<InetSocketAddress> addresses() {
    return List.of(target.address());
  }

  @Override
  public MeshSecurity security() {
    return target.throwaway().security();
  }

  @Override
  public List<TargetProcess> processes() {
    return target.processes();
  }

  @Override
  public SequencedMap<String, AttackTotals> hostile() {
    return attackCounts.read();
  }

  @Override
  public double failureShareMax() {
    return 0;
  }

  /** Returns the number of failed payments in all load phases. */
  long failed() {
    return failed;
  }

  /** Returns all signed orders. */
  Corpus corpus() {
    return orders.corpus();
  }

  /** Returns each account's position in the corpus. */
  AccountProgress accountProgress() {
    return accountProgress;
  }
}
