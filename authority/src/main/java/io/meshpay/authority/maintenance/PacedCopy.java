package io.meshpay.authority.maintenance;

import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.state.snapshot.LedgerCopy;
import io.meshpay.state.snapshot.LedgerCorruptException;
import io.meshpay.state.snapshot.Snapshot;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the ledger of a running pipeline into a snapshot. The ledger's thread does its part in
 * short steps between requests, at no more than 200,000 entries per second.
 */
public final class PacedCopy {
  private static final Logger LOG = LoggerFactory.getLogger(PacedCopy.class);

  /** 30 MB, enough for the accounts that change at full load while the disk stalls for a second. */
  private static final int BUFFER_ENTRIES = 1 << 17;

  private static final int STEP_ENTRIES = 2_000;
  private static final long STEP_MILLIS = 10;

  /** The number of pauses in a row without a step after which the copy fails: about a minute. */
  private static final int STALLS_MAX = 6_000;

  private final Pipeline pipeline;
  private final WriteBackAccountStore store;
  private final CompletableFuture<SnapshotPoint> point = new CompletableFuture<>();

  // Each stage of the pipeline sees what the stages before it have written.
  private @Nullable LedgerCopy copy;
  private long journalPosition;

  private @Nullable CompletableFuture<Boolean> step;
  private int stalls;

  private PacedCopy(Pipeline pipeline, WriteBackAccountStore store) {
    this.pipeline = pipeline;
    this.store = store;
  }

  /**
   * Rotates the journal, and starts a copy of the ledger at the same position.
   *
   * @param store the store of the pipeline's ledger
   * @return fails with {@link RejectedExecutionException} if the pipeline's queue is full
   */
  static CompletableFuture<SnapshotPoint> start(Pipeline pipeline, WriteBackAccountStore store) {
    return new PacedCopy(pipeline, store).start();
  }

  private CompletableFuture<SnapshotPoint> start() {
    PipelineTask task =
        new PipelineTask(
            ledger -> {
              try {
                copy = new LedgerCopy(ledger, store, BUFFER_ENTRIES);
              } catch (OutOfMemoryError e) {
                // A snapshot must not stop payments.
                LOG.warn("cannot copy the ledger: {}; replaying the journal instead", e.toString());
              }
            },
            journal -> {
              journal.rotate();
              journalPosition = journal.position();
            },
            this::afterCommit);
    if (!pipeline.offer(task)) {
      point.completeExceptionally(new RejectedExecutionException("the pipeline queue is full"));
    }
    return point;
  }

  /**
   * Every change before the task has now been appended or refused. After a refusal (a failed disk
   * or a deposed leader), the ledger holds changes that the journal does not, so its copy is void.
   */
  private void afterCommit() {
    if (copy == null) {
      point.complete(new SnapshotPoint(journalPosition, null));
      return;
    }
    SnapshotPoint copied = new SnapshotPoint(journalPosition, this);
    boolean isJournaled = copy.position() == journalPosition && !pipeline.isJournalBroken();
    point.complete(isJournaled ? copied : copied.withoutCopy());
  }

  /**
   * Writes the snapshot. The journal must be durable up to its position.
   *
   * @throws LedgerCorruptException after stopping the pipeline
   */
  Snapshot write(SnapshotStore snapshots) throws IOException {
    try {
      return Objects.requireNonNull(copy).write(snapshots, this::advance);
    } catch (LedgerCorruptException corrupt) {
      stopPipeline(corrupt);
      throw corrupt;
    }
  }

  /** A ledger that has lost a vote could vote twice. An exception in a stage stops the pipeline. */
  private void stopPipeline(LedgerCorruptException cause) throws IOException {
    PipelineTask failing =
        PipelineTask.ofLedger(
            _ -> {
              throw new UncheckedIOException(cause.getMessage(), cause);
            },
            () -> {});
    for (int attempt = 0; attempt < STALLS_MAX && !pipeline.offer(failing); attempt++) {
      pause();
    }
  }

  void abort() {
    Objects.requireNonNull(copy).abort();
  }

  /** Does not wait for the step, because the buffer must be drained meanwhile. */
  private void advance() throws IOException {
    if (step != null && step.state() == CompletableFuture.State.SUCCESS) {
      stalls = 0;
    } else if (++stalls > STALLS_MAX) {
      throw new IOException("the ledger has not copied any account for a minute");
    }
    if (step != null
        && step.isCompletedExceptionally()
        && !(step.exceptionNow() instanceof RejectedExecutionException)) {
      throw new IOException(
          "cannot read the accounts: " + step.exceptionNow(), step.exceptionNow());
    }
    if (step == null || step.isDone()) {
      step = pipeline.read(_ -> scan());
    }
    pause();
  }

  private static void pause() throws InterruptedIOException {
    try {
      TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the authority is stopping");
    }
  }

  private boolean scan() {
    Objects.requireNonNull(copy).scan(STEP_ENTRIES);
    return true;
  }
}
