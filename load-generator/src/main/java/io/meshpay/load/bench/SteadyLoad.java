package io.meshpay.load.bench;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.net.ClientMetrics;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.load.flow.EarlyStopReason;
import io.meshpay.load.flow.PaymentFlowLoad;
import io.meshpay.load.flow.WalletRing;
import io.meshpay.load.metrics.LoadPhase;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Pays at a constant rate on a background thread until it is closed, and reports only metrics.
 *
 * <p>Unlike a {@link CommitteeBench}, it has no warm-up and no audit, and keeps its connections. It
 * pauses only for the milliseconds that it takes to sign the next round's orders.
 */
public final class SteadyLoad implements AutoCloseable {
  private static final int ROUND_SECONDS = 10;

  private final Progress silent =
      new Progress(new PrintWriter(Writer.nullWriter()), false, () -> 0);
  private final LocalCommittee local;
  private final LoadSpec.Rate rate;
  private final LoadStatistics statistics;
  private final FutureTask<?> task = new FutureTask<>(this::run);
  private final Thread thread = Thread.ofPlatform().name("steady-load").unstarted(task);

  private SteadyLoad(LocalCommittee local, int perSecond, LoadStatistics statistics) {
    this.local = local;
    this.rate = new LoadSpec.Rate(perSecond, /* waitingMax= */ perSecond);
    this.statistics = statistics;
  }

  public static SteadyLoad start(LocalCommittee local, int perSecond, LoadStatistics statistics) {
    SteadyLoad load = new SteadyLoad(local, perSecond, statistics);
    load.thread.start();
    return load;
  }

  private Void run() throws IOException, CommandFailure, InterruptedException {
    ClientOptions options =
        ClientOptions.ofThisMachine()
            .withMeshKeys(local.meshKeys())
            .withMetrics(new ClientMetrics(statistics.meters()));
    WalletRing wallets = WalletRing.read(local.files().wallets(), silent);
    while (true) {
      // Opening reads the accounts, which brings back wallets that failed or ran out of money.
      try (PaymentFlowLoad payers =
          PaymentFlowLoad.open(
              local.committee(),
              LocalCommittee.TOKEN,
              wallets,
              /* count= */ 1,
              /* threads= */ 1,
              options,
              /* relay= */ null,
              CommitteeBench.COLD_COMMITTEE_TIMEOUT,
              silent,
              System::nanoTime)) {
        do {
          payRound(payers);
        } while (payers.failed() == 0 && payers.shortage() == EarlyStopReason.NONE);
      }
    }
  }

  private void payRound(PaymentFlowLoad payers) throws CommandFailure, InterruptedException {
    payers.prepare(rate.paymentsMax(ROUND_SECONDS));
    LoadSampler.Context context =
        new LoadSampler.Context(statistics, LoadPhase.MEASUREMENT, rate, 0, Map::of, Map::of);
    LoadSampler sampler = new LoadSampler("", List.of(), null, context, silent, System::nanoTime);
    LoadPhaseResult round =
        payers.run(rate.model(), TimeUnit.SECONDS.toNanos(ROUND_SECONDS), sampler);
    sampler.end(round.reading(), new LoadStatistics.Gauges(0, rate.perSecond(), 0));
  }

  /** Throws the failure that has ended the load, if any. */
  public void check() throws IOException, CommandFailure {
    if (task.isDone()) {
      switch (task.exceptionNow()) {
        case CommandFailure failure -> throw failure;
        case IOException failure -> throw failure;
        case Throwable bug -> throw new IllegalStateException("the load generator failed", bug);
      }
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
