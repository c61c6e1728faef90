package io.meshpay.pipeline.commit;

import io.meshpay.pipeline.request.Slot;
import io.meshpay.state.journal.write.JournalFailedException;

/**
 * The port between a pipeline and its journal. On a single machine, a change is committed when the
 * journal is fsynced ({@link LocalCommit}). In a cluster, a majority of the replicas must have it
 * first. The port owns the journal, and runs the journal callbacks of tasks in their place among
 * the changes.
 */
public interface CommitPort {
  /** Returns the current role. Thread-safe. */
  Role role();

  /**
   * Starts committing the changes of an applied batch, without waiting. Called by the journal
   * stage.
   */
  void submit(Slot[] batch, int size);

  /**
   * Waits until submitted slots are committed and fsynced to the local journal, and refuses those
   * that cannot be. Called by {@link FsyncStage}, whose batches need not match those of the journal
   * stage.
   *
   * @throws JournalFailedException if the local disk has failed, now or earlier
   */
  void awaitCommitted(Slot[] batch, int size);

  /**
   * Returns whether {@link #awaitCommitted} leaves the journal's mark to the commit stage, which
   * then runs beside it on another thread.
   */
  default boolean defersMark() {
    return false;
  }
}
