package io.meshpay.load.bench;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.flow.WalletRing;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.report.Protections;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * {@code meshpay bench recovery}: measures the latency impact of an authority's crash, and its time
 * to restart and catch up.
 */
@Command(
    name = "recovery",
    description = {
      "Kill one of four authorities under load and measure how long latency is"
          + " degraded; then restart it and measure how long it takes to catch up.",
      "A control period without a kill precedes each kill, and the report shows both. Latency"
          + " counts as degraded while the p99 of a 0.2-second window exceeds twice the"
          + " highest p99 of the median control period."
    },
    footer = {"", FaultBenchTotals.HELP + " The default is 'completed>=95%%'."})
final class RecoveryBenchCommand extends BaseCommand {
  private static final int AUTHORITIES = 4;
  private static final int ACCOUNTS_MIN = 200;
  private static final int ACCOUNTS_MAX = 10_000;
  private static final long BALANCE = 1_000_000_000;
  private static final long WARMUP_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Time for the JIT of the restarted authority to warm up. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(6);

  /**
   * The settling time grows by a second in each of this many rounds. At a fixed time after a
   * restart, kills would always hit or always miss an authority's periodic work.
   */
  private static final int STAGGERED_ROUNDS = 7;

  /** The length of a control period, and of the period after a kill. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(4);

  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Latency counts as degraded above this multiple of the median control's highest p99. */
  private static final int DEGRADATION_FACTOR = 2;

  private static final long RECOVERY_TIMEOUT_MILLIS = 120_000;
  private static final long POLL_MILLIS = 100;
  private static final double P99 = 99;

  /** A payment counts as failed if a wallet would have given up. */
  private static final Duration WALLET_TIMEOUT =
      Duration.of(FlowSettings.DEFAULT.deadlineMicros(), ChronoUnit.MICROS);

  /**
   * One control period, kill and restart.
   *
   * @param missed the payments made while the authority was down
   * @param startSeconds the time from process start until ready
   * @param fetchSeconds the time from ready until in sync with its peers
   */
  private record Round(
      LatencyWindows control,
      LatencyWindows kill,
      long missed,
      double startSeconds,
      double fetchSeconds) {
    double returnSeconds() {
      return startSeconds + fetchSeconds;
    }

    double fetchMillisPerPayment() {
      return 1e3 * fetchSeconds / Math.max(1, missed);
    }
  }

  /** Follows the load of one round: settling, the control period, and the kill with its period. */
  private static final class RoundSampler implements LoadSampleListener {
    private final Runnable kill;
    private final List<LatencyWindows> periods = new ArrayList<>();
    private long nextPeriodNanos;
    private long doneAtKill;

    RoundSampler(long settleNanos, Runnable kill) {
      nextPeriodNanos = System.nanoTime() + settleNanos;
      this.kill = kill;
    }

    @Override
    public void onSample(LoadAggregator reading, long inFlight) {
      long now = System.nanoTime();
      if (!periods.isEmpty()) {
        periods.getLast().sample(now, reading.done(), inFlight, () -> p99Micros(reading));
      }
      if (periods.size() < 2 && now - nextPeriodNanos >= 0) {
        nextPeriodNanos += PERIOD_NANOS;
        reading.sample(); // Discards the latencies from before the period.
        periods.add(new LatencyWindows(now, reading.done()));
        if (periods.size() == 2) {
          doneAtKill = reading.done();
          kill.run();
        }
      }
    }

    /** A pause may outlast the load. */
    @Override
    public void onDrainSample(LoadAggregator reading, long inFlight) {
      if (periods.size() == 2) {
        onSample(reading, inFlight);
      }
    }

    private static long p99Micros(LoadAggregator reading) {
      reading.sample();
      return reading.interval(0).getValueAtPercentile(P99);
    }
  }

  /** A condition to poll for. */
  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "2000",
      description = "Payments per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of kills (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Mixin private ThresholdOptions thresholds = new ThresholdOptions();

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if (rate < 1 || rounds < 1) {
      throw usageError("--rate and --rounds must be at least 1");
    }
    FaultBenchTotals totals = new FaultBenchTotals(thresholds, List.of(ThresholdOptions.RATE_KEPT));
    Progress progress = Progress.on(err());
    int accounts = Math.clamp(rate, ACCOUNTS_MIN, ACCOUNTS_MAX);
    LocalCommittee.Size size =
        new LocalCommittee.Size(
            AUTHORITIES, accounts, BALANCE, AuthorityTuning.FOR_LOAD, List.of());
    try (Interruption interruption = Interruption.onSignal(progress);
        TemporaryDirectory folder = TemporaryDirectory.create("meshpay-recovery-", false);
        LocalCommittee committee =
            LocalCommittee.start(folder.path().resolve("committee"), size, progress);
        PaymentFlowLoad payers = payers(committee, progress)) {
      payers.setPaymentTimeout(WALLET_TIMEOUT);
      payers.prepare((long) (rate * (WARMUP_NANOS / 1e9)));
      var _ = payers.run(model(), WARMUP_NANOS, (_, _) -> {});
      List<Round> done = new ArrayList<>();
      long failed = 0;
      while (done.size() < rounds) {
        Round round = interruption.attempt(() -> round(committee, payers, done.size(), totals));
        if (round == null) {
          break;
        }
        done.add(round);
        failed = payers.failed();
        interruption.expectReport();
        progress.update("killing authorities", done.size(), rounds);
      }
      progress.clear();
      print(done, failed);
      return done.size() < rounds
          ? Interruption.reportRounds(out(), done.size(), rounds)
          : totals.finish(out(), failed);
    } finally {
      progress.clear();
    }
  }

  static PaymentFlowLoad payers(LocalCommittee committee, Progress progress)
      throws IOException, CommandFailure, InterruptedException {
    return PaymentFlowLoad.open(
        committee.committee(),
        LocalCommittee.TOKEN,
        WalletRing.read(committee.files().wallets(), progress),
        1,
        1,
        ClientOptions.ofThisMachine().withMeshKeys(committee.meshKeys()),
        /* relay= */ null,
        CommitteeBench.COLD_COMMITTEE_TIMEOUT,
        progress,
        System::nanoTime);
  }

  private LoadModel model() {
    return LoadSpec.Rate.ofRamp(rate).model();
  }

  private Round round(
      LocalCommittee committee, PaymentFlowLoad payers, int round, FaultBenchTotals totals)
      throws IOException, CommandFailure, InterruptedException {
    int victim = round % AUTHORITIES;
    long settleNanos = SETTLE_NANOS + TimeUnit.SECONDS.toNanos(round % STAGGERED_ROUNDS);
    long loadNanos = settleNanos + 2 * PERIOD_NANOS;
    payers.prepare((long) (rate * (loadNanos / 1e9)));
    AuthorityProcess killed = committee.cluster().authorities().get(victim);
    RoundSampler sampler = new RoundSampler(settleNanos, () -> killed.handle().destroyForcibly());
    LoadPhaseResult result = payers.run(model(), loadNanos, SAMPLE_NANOS, sampler);
    if (sampler.periods.size() < 2) {
      throw CommandFailure.failed(
          "the load ended before the kill, with %,d failed payments; try a lower --rate"
              .formatted(payers.failed()));
    }
    totals.addRound(result, sampler.periods.getLast().longestPauseNanos());
    killed.kill(); // Waits for the exit; the process was killed above.
    long startedNanos = System.nanoTime();
    AuthorityProcess restarted = committee.cluster().restart(killed);
    await(committee, restarted.name() + " is not ready", restarted.http()::isReady);
    long readyNanos = System.nanoTime();
    AuthorityProcess other = committee.cluster().authorities().get((victim + 1) % AUTHORITIES);
    await(committee, restarted.name() + " has not caught up", () -> areInSync(restarted, other));
    return new Round(
        sampler.periods.getFirst(),
        sampler.periods.getLast(),
        result.reading().done() - sampler.doneAtKill,
        (readyNanos - startedNanos) / 1e9,
        (System.nanoTime() - readyNanos) / 1e9);
  }

  private static boolean areInSync(AuthorityProcess one, AuthorityProcess other)
      throws IOException, InterruptedException {
    JsonNode digest = one.http().status().path("stateDigest");
    return digest.isString() && digest.equals(other.http().status().path("stateDigest"));
  }

  private static void await(LocalCommittee committee, String timeoutMessage, Condition condition)
      throws IOException, CommandFailure, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RECOVERY_TIMEOUT_MILLIS);
    while (!condition.holds()) {
      committee.cluster().check();
      if (System.nanoTime() - deadline > 0) {
        throw CommandFailure.failed(
            timeoutMessage + " after " + RECOVERY_TIMEOUT_MILLIS / 1000 + " s");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private void print(List<Round> done, long failed) {
    PrintWriter out = out();
    MachineInfo machine = MachineInfo.current();
    out.printf("%s, %d cores, %s%n", machine.cpu(), machine.cores(), machine.java());
    out.print(Protections.WITHOUT_QUOTAS.line());
    out.printf("%d kills at %,d payments/s; %,d payments failed%n%n", done.size(), rate, failed);
    long limit = (long) (DEGRADATION_FACTOR * median(done, round -> round.control().worstMicros()));
    out.printf("%-44s %17s %17s%n", "", "kill", "control");
    out.printf("%-44s %8s %8s %8s %8s%n", "", "median", "most", "median", "most");
    compare(out, "longest pause in payments, s", done, each -> each.longestPauseNanos() / 1e9);
    compare(out, "until latency has recovered, s", done, each -> each.recoveryNanos(limit) / 1e9);
    compare(out, "latency degraded in total, s", done, each -> each.degradedNanos(limit) / 1e9);
    compare(out, "highest p99, ms", done, each -> each.worstMicros() / 1e3);
    line(out, "restart until in sync, s", done, Round::returnSeconds);
    line(out, "  startup, s", done, Round::startSeconds);
    line(out, "  catch-up, s", done, Round::fetchSeconds);
    line(out, "  catch-up per missed payment, ms", done, Round::fetchMillisPerPayment);
    line(out, "payments missed", done, Round::missed);
    out.printf(
        "%nLatency is degraded above a p99 of %.0f ms, and has recovered after 1 s below that.%n",
        limit / 1e3);
  }

  private static void compare(
      PrintWriter out, String what, List<Round> done, ToDoubleFunction<LatencyWindows> value) {
    out.printf(
        "%-44s %s %s%n",
        what,
        columns(done, round -> value.applyAsDouble(round.kill())),
        columns(done, round -> value.applyAsDouble(round.control())));
  }

  private static void line(
      PrintWriter out, String what, List<Round> done, ToDoubleFunction<Round> value) {
    out.printf("%-44s %s%n", what, columns(done, value));
  }

  private static String columns(List<Round> done, ToDoubleFunction<Round> value) {
    double most = done.stream().mapToDouble(value).max().orElse(0);
    return String.format(Locale.ROOT, "%8.2f %8.2f", median(done, value), most);
  }

  private static double median(List<Round> done, ToDoubleFunction<Round> value) {
    double[] sorted = done.stream().mapToDouble(value).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}
