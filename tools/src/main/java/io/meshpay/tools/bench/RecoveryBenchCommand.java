package io.meshpay.tools.bench;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.command.BaseCommand;
import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.command.ProgressReporter;
import io.meshpay.command.file.TemporaryDirectory;
import io.meshpay.load.engine.LoadModel;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.machine.MachineInfo;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.tools.harness.AuthorityProcess;
import io.meshpay.tools.harness.LocalCommittee;
import io.meshpay.tools.setup.AuthorityTuning;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code meshpay bench recovery}: measures the latency impact of an authority's crash, and its time
 * to restart and catch up.
 */
@Command(
    name = "recovery",
    description = {
      "Kill one of four authorities under load and measure how long latency is"
          + " degraded; then restart it and measure how long it takes to catch up.",
      "Latency counts as degraded while the p99 of a 0.2-second window is at least"
          + " twice the p99 before the kill."
    })
final class RecoveryBenchCommand extends BaseCommand {
  private static final int AUTHORITIES = 4;
  private static final int ACCOUNTS_MIN = 200;
  private static final int ACCOUNTS_MAX = 10_000;
  private static final long BALANCE = 1_000_000_000;
  private static final long WARMUP_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Time for the JIT of the restarted authority to warm up. */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(6);

  private static final long BEFORE_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long AFTER_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long ROUND_NANOS = SETTLE_NANOS + BEFORE_NANOS + AFTER_NANOS;
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long RECOVERY_TIMEOUT_MILLIS = 120_000;
  private static final long POLL_MILLIS = 100;
  private static final double P99 = 99;

  /** A payment counts as failed if a wallet would have given up. */
  private static final Duration WALLET_TIMEOUT =
      Duration.of(FlowSettings.DEFAULT.deadlineMicros(), ChronoUnit.MICROS);

  /**
   * One kill and restart.
   *
   * @param degradedSeconds how long latency was degraded
   * @param worstMillis the highest p99 after the kill
   * @param missed the payments made while the authority was down
   * @param startSeconds the time from process start until ready
   * @param fetchSeconds the time from ready until in sync with its peers
   */
  private record Round(
      double degradedSeconds,
      double worstMillis,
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

  @Override
  protected int run(Output output) throws CommandFailure, IOException, InterruptedException {
    if (rate < 1 || rounds < 1) {
      throw usageError("--rate and --rounds must be at least 1");
    }
    ProgressReporter progress = ProgressReporter.on(err());
    int accounts = Math.clamp(rate, ACCOUNTS_MIN, ACCOUNTS_MAX);
    LocalCommittee.Size size =
        new LocalCommittee.Size(
            AUTHORITIES, accounts, BALANCE, AuthorityTuning.FOR_LOAD, List.of());
    try (TemporaryDirectory folder = TemporaryDirectory.create("meshpay-recovery-", false);
        LocalCommittee committee =
            LocalCommittee.start(folder.path().resolve("committee"), size, progress);
        PaymentFlowLoad payers = payers(committee, progress)) {
      payers.setPaymentTimeout(WALLET_TIMEOUT);
      payers.prepare((long) (rate * (WARMUP_NANOS / 1e9)));
      var _ = payers.run(model(), WARMUP_NANOS, (_, _) -> {});
      List<Round> done = new ArrayList<>();
      for (int round = 0; round < rounds; round++) {
        done.add(round(committee, payers, round % AUTHORITIES));
        progress.update("killing authorities", done.size(), rounds);
      }
      progress.clear();
      print(done, payers.failed());
      return payers.failed() == 0 ? ExitCode.DONE : ExitCode.REFUSED;
    } finally {
      progress.clear();
    }
  }

  static PaymentFlowLoad payers(LocalCommittee committee, ProgressReporter progress)
      throws IOException, CommandFailure, InterruptedException {
    return PaymentFlowLoad.open(
        committee.committee(),
        LocalCommittee.TOKEN,
        committee.files().wallets(),
        1,
        1,
        ClientOptions.ofThisMachine(),
        /* relay= */ null,
        CommitteeBench.COLD_COMMITTEE_TIMEOUT,
        progress,
        System::nanoTime);
  }

  private LoadModel model() {
    return LoadSpec.Rate.ofRamp(rate).model();
  }

  private Round round(LocalCommittee committee, PaymentFlowLoad payers, int victim)
      throws IOException, CommandFailure, InterruptedException {
    payers.prepare((long) (rate * (ROUND_NANOS / 1e9)));
    AuthorityProcess killed = committee.cluster().authorities().get(victim);
    LatencyWindows windows = new LatencyWindows();
    long[] killedNanos = {0};
    long[] missed = {0};
    long killAtNanos = System.nanoTime() + SETTLE_NANOS + BEFORE_NANOS;
    var _ =
        payers.run(
            model(),
            ROUND_NANOS,
            WINDOW_NANOS,
            (reading, _) -> {
              reading.sample();
              long now = System.nanoTime();
              if (now - (killAtNanos - BEFORE_NANOS) >= 0) {
                windows.add(now, reading.interval(0).getValueAtPercentile(P99));
              }
              if (killedNanos[0] != 0) {
                missed[0] += reading.interval(0).getTotalCount();
              } else if (now - killAtNanos >= 0) {
                killedNanos[0] = now;
                killed.handle().destroyForcibly();
              }
            });
    killed.kill(); // Waits for the exit; the process was killed above.
    long startedNanos = System.nanoTime();
    AuthorityProcess restarted = committee.cluster().restart(killed);
    await(committee, restarted.name() + " is not ready", restarted.http()::isReady);
    long readyNanos = System.nanoTime();
    AuthorityProcess other = committee.cluster().authorities().get((victim + 1) % AUTHORITIES);
    await(committee, restarted.name() + " has not caught up", () -> areInSync(restarted, other));
    return new Round(
        windows.degradedNanos(killedNanos[0]) / 1e9,
        windows.worstMicros(killedNanos[0]) / 1e3,
        missed[0],
        (readyNanos - startedNanos) / 1e9,
        (System.nanoTime() - readyNanos) / 1e9);
  }

  private static boolean areInSync(AuthorityProcess one, AuthorityProcess other)
      throws IOException, InterruptedException {
    return one.http()
        .status()
        .path("stateDigest")
        .equals(other.http().status().path("stateDigest"));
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
    out.printf("%d kills at %,d payments/s; %,d payments failed%n%n", done.size(), rate, failed);
    out.printf("%-44s %8s %8s%n", "", "median", "most");
    line(out, "latency degraded after the kill, s", done, Round::degradedSeconds);
    line(out, "highest p99 after the kill, ms", done, Round::worstMillis);
    line(out, "restart until in sync, s", done, Round::returnSeconds);
    line(out, "  startup, s", done, Round::startSeconds);
    line(out, "  catch-up, s", done, Round::fetchSeconds);
    line(out, "  catch-up per missed payment, ms", done, Round::fetchMillisPerPayment);
    line(out, "payments missed", done, Round::missed);
  }

  private static void line(
      PrintWriter out, String what, List<Round> done, ToDoubleFunction<Round> value) {
    double[] sorted = done.stream().mapToDouble(value).sorted().toArray();
    double median =
        Arrays.stream(sorted)
            .skip((sorted.length - 1) / 2)
            .limit(2 - sorted.length % 2)
            .average()
            .orElse(0);
    out.printf("%-44s %8.2f %8.2f%n", what, median, sorted[sorted.length - 1]);
  }
}
