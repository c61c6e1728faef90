package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.FailureListeners;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.PipelineRuntime;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.driver.DisruptorDriver;
import io.meshpay.pipeline.lanes.VerifierChoice;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.QuotaSettings;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates and shuts down an authority's request pipeline and the threads that run its stages. */
public final class PipelineComponent {
  private static final int BATCH_SLOTS_MAX = 512;

  private final AuthorityConfig config;
  private final LongSupplier clockMicros;
  private final ServiceState serviceState;
  private final Consumer<Throwable> onFailure;
  private final int cores;
  private final PipelineThreads threads;

  /**
   * @param onFailure called from any thread after a bug or a hardware failure
   */
  public PipelineComponent(
      AuthorityConfig config,
      LongSupplier clockMicros,
      ServiceState serviceState,
      Consumer<Throwable> onFailure,
      int cores) {
    this.config = config;
    this.clockMicros = clockMicros;
    this.serviceState = serviceState;
    this.onFailure = onFailure;
    this.cores = cores;
    threads = new PipelineThreads(config.name(), onFailure);
  }

  /** Creates a pipeline over the state. The caller starts it. */
  public Pipeline open(AuthorityFiles files, SignatureVerifier verifier, OpenedStorage state) {
    return open(
        files,
        verifier,
        new PipelineState(state.ledger(), state.journal(), new AccountView(state.tokens())),
        this::stopVoting,
        /* turns= */ null);
  }

  /**
   * Creates a pipeline with any commit port. The caller starts it.
   *
   * @param turns see {@link DisruptorDriver}
   */
  public Pipeline open(
      AuthorityFiles files,
      SignatureVerifier verifier,
      PipelineState state,
      Consumer<JournalFailedException> onDiskFailure,
      @Nullable Semaphore turns) {
    AuthorityConfig.Limits limits = config.limits();
    if (limits.accountQuotas()) {
      enforceQuotas(state.ledger(), limits);
    } else if (state.ledger().shard().index() == 0) {
      Authority.LOG.warn(
          "account quotas are off, so one wallet can fill the account map and stop payments to new accounts; except in a load test, remove limits.accountQuotas = false");
    }
    return new Pipeline(
        new AuthorityIdentity(files.committee(), files.index(), files.key()),
        verifier,
        state,
        new PipelineLimits(
            limits.ringSlots(),
            MessageLimits.of(files.committee()).messageBytesMax(),
            // A replica commits a whole turn with one fsync. A turn's last batch can exceed its
            // limit.
            BATCH_SLOTS_MAX
                + (turns == null ? 0 : DisruptorDriver.turnSlotsMax(limits.ringSlots())),
            limits.leavesMax(),
            PipelineThreads.hasJournalThread(cores)),
        new PipelineRuntime(
            clockMicros,
            new PipelineTimings(System::nanoTime, config.http().timings()),
            plan -> new DisruptorDriver(plan, threads, turns)),
        new FailureListeners(onDiskFailure, onFailure));
  }

  private void enforceQuotas(Ledger ledger, AuthorityConfig.Limits limits) {
    QuotaSettings rates =
        QuotaSettings.of(
            limits.accountsMax(), limits.sharedOrdersPerSecond(), ledger.shard().count());
    ledger
        .limiter()
        .enforce(rates, limits.accountsMax(), clockMicros, new SecureRandom()::nextLong);
  }

  /** Handles a disk failure; see {@link AuthorityState#READ_ONLY}. */
  private void stopVoting(JournalFailedException failure) {
    Authority.LOG.error("{} stops voting: its disk has failed", config.name(), failure);
    serviceState.stopVoting(
        failure.getMessage()
            + "; the authority has stopped voting and serves reads only. Repair the disk or"
            + " free space, then restart it");
  }

  /**
   * Has the verifier precompute tables for the keys of existing accounts. Call before the pipeline
   * starts.
   */
  public void expectSigners(Pipeline pipeline, OpenedStorage state) {
    AuthorityConfig.Verifier wanted = config.verifier();
    int keysMax = VerifierChoice.keysMax(wanted.name(), wanted.tableBytesMax());
    pipeline.expectSigners(state.accountKeys(keysMax));
  }

  /**
   * With {@code journal.sync = "interval"}, periodically commits changes that would otherwise wait
   * for the next message. Returns a task that cancels the timer.
   */
  public Runnable commitWhenIdle(Pipeline pipeline, Vertx vertx) {
    if (config.journal().toSettings().sync() != JournalSync.INTERVAL) {
      return () -> {};
    }
    long millis = Duration.ofNanos(Journal.INTERVAL_NANOS).toMillis();
    long timer = vertx.setPeriodic(millis, _ -> pipeline.commitJournal());
    return () -> vertx.cancelTimer(timer);
  }

  /** Responds to all accepted requests, then stops the threads. */
  public void drain(Pipeline pipeline, long millis) throws InterruptedException, TimeoutException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    // After a failure the stages are halted, so there is nothing to drain.
    boolean isDrained =
        serviceState.now().state() == AuthorityState.FAILED || pipeline.drain(millis);
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (!threads.join(Math.max(1, left)) || !isDrained) {
      throw new TimeoutException("some accepted requests did not get a response");
    }
  }

  /**
   * Throws unless the threads have stopped. Closing storage that a thread still writes to would
   * crash the process.
   */
  public void requireStopped() throws InterruptedException, TimeoutException {
    if (!threads.join(1)) {
      throw new TimeoutException("not closed, because the pipeline is still using it");
    }
  }
}
