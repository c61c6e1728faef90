package io.meshpay.pipeline.commit;

import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Step;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;

/**
 * The first half of a group commit. It waits until the {@link CommitPort} has fsynced a batch to
 * the journal. Meanwhile the previous stage applies further requests, which form the next batch, so
 * a slower disk gives larger batches.
 */
public final class FsyncStage implements BatchHandler {
  private final Journal journal;
  private final CommitPort port;
  private final PipelineTimings timings;

  public FsyncStage(Journal journal, CommitPort port, PipelineTimings timings) {
    this.journal = journal;
    this.port = port;
    this.timings = timings;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      batch[i].commitStartedNanos = startedNanos;
    }
    long position = journal.fsyncedPosition();
    try {
      port.awaitCommitted(batch, size);
      if (journal.fsyncedPosition() != position) {
        timings.step(Step.JOURNAL, startedNanos, timings.now());
      }
    } catch (JournalFailedException failure) {
      // The commit stage sees the same failure, rejects the non-durable requests, and reports it.
    }
  }
}
