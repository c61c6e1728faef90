package io.meshpay.load.bench;

import io.meshpay.client.command.BaseCommand;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.command.CommandFactory;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalChange;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.committee.setup.AuthorityTuning;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.load.engine.LoadAggregator;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.engine.LoadSampleListener;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.load.report.Protections;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code meshpay bench change}: measures how long payments pause while an authority is replaced.
 */
@Command(
    name = "change",
    description = {
      "Destroy one of four authorities, replace it under load, and measure how long payments pause.",
      "The pause is the longest time in which no payment completes, to within 0.1 s."
    },
    footer = {"", FaultBenchTotals.HELP})
final class ChangeBenchCommand extends BaseCommand {
  private static final int AUTHORITIES = 4;
  private static final int PAYERS = 200;
  private static final int ACCOUNTS_MAX = 10_000_000;
  private static final long BALANCE = 1_000_000_000;
  private static final long HEAP_MEGABYTES_MIN = 256;
  private static final long HEAP_BYTES_PER_ACCOUNT = 1_000;
  private static final Duration WARMUP = Duration.ofSeconds(10);
  private static final Duration WINDOW = Duration.ofMillis(100);
  private static final Duration BEFORE_CHANGE = Duration.ofSeconds(2);

  /** The load runs this long in each round, plus {@link #ROUND_PER_ACCOUNT} for each account. */
  private static final Duration ROUND_MIN = Duration.ofSeconds(15);

  private static final Duration ROUND_PER_ACCOUNT = Duration.ofNanos(60_000);

  /** On a slow machine, the load runs up to this many times until the change is complete. */
  private static final int PHASES_MAX = 4;

  @Option(
      names = "--accounts",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of accounts, of which " + PAYERS + " pay (default: ${DEFAULT-VALUE}).")
  private int accounts;

  @Option(
      names = "--rate",
      paramLabel = "R",
      defaultValue = "500",
      description = "Payments per second (default: ${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of changes, each of another authority; at most 4 (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Mixin private ThresholdOptions thresholds = new ThresholdOptions();

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if (accounts < PAYERS
        || accounts > ACCOUNTS_MAX
        || rate < 1
        || rounds < 1
        || rounds > AUTHORITIES) {
      throw usageError(
          "--accounts must be %d to %d, --rate at least 1, and --rounds 1 to %d"
              .formatted(PAYERS, ACCOUNTS_MAX, AUTHORITIES));
    }
    FaultBenchTotals totals = new FaultBenchTotals(thresholds, List.of());
    Progress progress = Progress.on(err());
    try (Interruption interruption = Interruption.onSignal(progress);
        TemporaryDirectory folder = TemporaryDirectory.create("meshpay-change-", false);
        LocalCommittee first =
            LocalCommittee.startWithIdleAccounts(
                folder.path().resolve("committee"), size(), accounts - PAYERS, progress);
        PaymentFlowLoad payers = RecoveryBenchCommand.payers(first, progress)) {
      PrintWriter out = out();
      MachineInfo machine = MachineInfo.current();
      out.printf("%s, %d cores, %s%n", machine.cpu(), machine.cores(), machine.java());
      out.print(Protections.WITHOUT_QUOTAS.line());
      payers.prepare(rate * WARMUP.toSeconds());
      var _ = payers.run(model(), WARMUP.toNanos(), (_, _) -> {});
      LocalCommittee committee = first;
      for (int round = 1; round <= rounds; round++) {
        LocalCommittee current = committee;
        String victim = CommitteeLayout.authorityName(round);
        LocalCommittee next =
            interruption.attempt(() -> round(current, victim, payers, totals, out));
        if (next == null) {
          return Interruption.reportRounds(out, round - 1, rounds);
        }
        committee = next;
        interruption.expectReport();
      }
      out.printf(
          "%d changes with %,d accounts at %,d payments/s; %,d payments failed%n",
          rounds, accounts, rate, payers.failed());
      return totals.finish(out, payers.failed());
    } finally {
      progress.clear();
    }
  }

  private LocalCommittee.Size size() {
    List<String> jvm = new ArrayList<>(JavaCommand.SMALL_PROCESS);
    jvm.add("-Xmx" + (HEAP_MEGABYTES_MIN + ((HEAP_BYTES_PER_ACCOUNT * accounts) >> 20)) + "m");
    return new LocalCommittee.Size(AUTHORITIES, PAYERS, BALANCE, AuthorityTuning.FOR_LOAD, jvm);
  }

  private LoadModel model() {
    return LoadSpec.Rate.ofRamp(rate).model();
  }

  private LocalCommittee round(
      LocalCommittee committee,
      String victim,
      PaymentFlowLoad payers,
      FaultBenchTotals totals,
      PrintWriter out)
      throws IOException, CommandFailure, InterruptedException {
    LocalChange change = LocalChange.prepareReplacement(CommandFactory.of(spec), committee, victim);
    Duration duration = ROUND_MIN.plus(ROUND_PER_ACCOUNT.multipliedBy(accounts));
    Duration durationMax = duration.multipliedBy(PHASES_MAX);
    payers.setPaymentTimeout(durationMax);
    // Signing between two phases would count as a pause.
    payers.prepare(rate * durationMax.toSeconds());
    FutureTask<LocalCommittee> applying =
        new FutureTask<>(() -> {
          Thread.sleep(BEFORE_CHANGE);
          return change.apply(err()::println);
        });
    Thread.ofPlatform().daemon().name("coordinator").start(applying);
    LongestPause pause = new LongestPause();
    for (int phase = 0; phase == 0 || (phase < PHASES_MAX && !applying.isDone()); phase++) {
      LoadPhaseResult load = payers.run(model(), duration.toNanos(), WINDOW.toNanos(), pause);
      totals.addRound(load, pause.nanos);
    }
    try {
      LocalCommittee next = applying.get(0, TimeUnit.SECONDS);
      out.printf("replacing %s paused payments for %.1f s%n", victim, pause.nanos / 1e9);
      out.flush();
      return next;
    } catch (TimeoutException e) {
      throw CommandFailure.failed(
          "the change was not complete after %d s; lower --rate"
              .formatted(durationMax.toSeconds()));
    } catch (ExecutionException e) {
      throw CommandFailure.failed(FailureText.describe(e));
    }
  }

  /** The longest time since the last window in which a payment completed. */
  private static final class LongestPause implements LoadSampleListener {
    private long lastPaymentNanos = System.nanoTime();
    private long nanos;
    private long completed;

    @Override
    public void onSample(LoadAggregator reading, long inFlight) {
      long nowNanos = System.nanoTime();
      nanos = Math.max(nanos, nowNanos - lastPaymentNanos);
      long done = reading.done();
      // Each phase counts from 0.
      if (done != completed && done > 0) {
        lastPaymentNanos = nowNanos;
      }
      completed = done;
    }

    /** A pause may outlast the load. */
    @Override
    public void onDrainSample(LoadAggregator reading, long inFlight) {
      onSample(reading, inFlight);
    }
  }
}
