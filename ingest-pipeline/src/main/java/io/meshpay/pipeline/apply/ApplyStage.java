package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.state.rules.Ledger;
import org.jspecify.annotations.Nullable;

/**
 * The pipeline stage that applies a batch to the ledger. Its thread is the sole owner of the
 * ledger.
 */
public final class ApplyStage implements BatchHandler {
  private final Ledger ledger;
  private final Journal journal;
  private final CommitPort port;
  private final RequestApplier applier;
  private final PipelineTimings timings;
  private final SigningTimeSampler signingTimes = new SigningTimeSampler();
  private volatile boolean voting;
  private volatile boolean withdrawing;
  private volatile boolean stopped;

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private int prefetchSink;

  public ApplyStage(
      Ledger ledger,
      Journal journal,
      CommitPort port,
      RequestApplier applier,
      PipelineTimings timings) {
    this.ledger = ledger;
    this.journal = journal;
    this.port = port;
    this.applier = applier;
    this.timings = timings;
  }

  /** Enables or disables voting and certificate execution. Reads are always served. */
  public void setVoting(boolean voting) {
    this.voting = voting;
  }

  /**
   * Enables or disables votes for withdrawals. They are disabled while this authority cannot reach
   * a quorum.
   */
  public void setWithdrawing(boolean withdrawing) {
    this.withdrawing = withdrawing;
  }

  /** Refuses all further requests, except for the coordinator's executions. */
  public void stopEpoch() {
    stopped = true;
  }

  public boolean isStopped() {
    return stopped;
  }

  public boolean isVoting() {
    return voting && !stopped && mayChange();
  }

  /** Returns whether a change to the ledger could be committed. */
  public boolean mayChange() {
    return port.role() == Role.LEADER && !journal.isBroken();
  }

  /** See {@link SigningTimeSampler#take}. */
  public @Nullable SigningTime takeSigningTime() {
    return signingTimes.take();
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      batch[i].applyStartedNanos = startedNanos;
    }
    applyInOrder(batch, size);
    signingTimes.record(batch, size);
    timings.applied(size, startedNanos, timings.now());
  }

  private void prefetch(Slot[] batch, int first, int size) {
    prefetchSink = Slot.prefetch(batch, first, size);
    for (int i = first; i < Math.min(size, first + Slot.PREFETCH_SLOTS); i++) {
      if (!batch[i].isTask() && !batch[i].isRefused()) {
        applier.prefetch(batch[i]);
      }
    }
  }

  private void applyInOrder(Slot[] batch, int size) {
    for (int i = 0; i < size; i++) {
      if (i % Slot.PREFETCH_SLOTS == 0) {
        prefetch(batch, i, size);
      }
      PipelineTask task = batch[i].task;
      if (task != null) {
        run(task, batch[i]);
      } else if (!batch[i].isRefused()) {
        apply(batch[i]);
      }
    }
  }

  private void run(PipelineTask task, Slot slot) {
    task.ofLedger().accept(ledger);
    ChangeBatch changes = task.changes();
    slot.hasChange = changes != null && changes.size() > 0;
    slot.journalPosition = ledger.journalPosition();
  }

  private void apply(Slot slot) {
    if (isCoordinatorExecution(slot)) {
      applier.apply(slot, mayChange(), false);
    } else if (stopped) {
      slot.refuse(ErrorCode.NOT_VOTING, 0);
    } else {
      applier.apply(slot, isVoting(), withdrawing);
    }
  }

  /** Returns whether a request is a certificate or receipt from the coordinator of a change. */
  private static boolean isCoordinatorExecution(Slot slot) {
    return slot.isFromCoordinator && slot.kind().isExecution();
  }
}
