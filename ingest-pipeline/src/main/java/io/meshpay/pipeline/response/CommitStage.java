package io.meshpay.pipeline.response;

import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Step;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import java.util.function.Consumer;

/**
 * The group commit stage. It waits until the {@link CommitPort} has committed a batch, which takes
 * one fsync of the journal. Only then does it batch-sign the responses and send them, with one
 * flush per link.
 *
 * <p>During the fsync, the previous stage applies further requests, which form the next batch. A
 * slower disk therefore gives larger batches.
 */
public final class CommitStage implements BatchHandler {
  private final Journal journal;
  private final CommitPort port;
  private final ResponseBatch replies;
  private final Consumer<JournalFailedException> onJournalBroken;
  private final RecentRecipients paid;
  private final PipelineCounters counters;
  private final PipelineTimings timings;
  private volatile Runnable onDurable = () -> {};
  private boolean isBroken;

  public CommitStage(
      Journal journal,
      CommitPort port,
      ResponseBatch replies,
      Consumer<JournalFailedException> onJournalBroken,
      RecentRecipients paid,
      PipelineCounters counters,
      PipelineTimings timings) {
    this.journal = journal;
    this.port = port;
    this.replies = replies;
    this.onJournalBroken = onJournalBroken;
    this.paid = paid;
    this.counters = counters;
    this.timings = timings;
  }

  /**
   * Sets the listener that runs on the commit thread whenever the durable position has advanced.
   */
  public void onDurable(Runnable listener) {
    onDurable = listener;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    commit(batch, size, startedNanos);
    if (isBroken) {
      refuseNonDurable(batch, size);
    }
    long repliesNanos = timings.now();
    reply(batch, size);
    long endedNanos = timings.now();
    timings.step(Step.REPLY, repliesNanos, endedNanos);
    timings.committed(size);
    if (paid.isWatched()) {
      recordRecipients(batch, size);
    }
    for (int i = 0; i < size; i++) {
      end(batch[i], startedNanos, endedNanos);
    }
  }

  private void commit(Slot[] batch, int size, long startedNanos) {
    long durablePosition = journal.durablePosition();
    try {
      port.awaitCommitted(batch, size);
      if (journal.durablePosition() != durablePosition) {
        timings.step(Step.JOURNAL, startedNanos, timings.now());
        onDurable.run();
      }
    } catch (JournalFailedException failure) {
      if (!isBroken) {
        isBroken = true;
        onJournalBroken.accept(failure);
      }
    }
  }

  /**
   * Ensures that no response, not even a rejection, reveals state that is not known to be durable.
   */
  private void refuseNonDurable(Slot[] batch, int size) {
    long durablePosition = journal.durablePosition();
    for (int i = 0; i < size; i++) {
      if (batch[i].journalPosition > durablePosition) {
        batch[i].refuse(ErrorCode.NOT_VOTING, 0);
      }
    }
  }

  private void reply(Slot[] batch, int size) {
    for (int i = 0; i < size; i++) {
      if (!batch[i].isTask()) {
        replies.add(batch, i);
      }
    }
    replies.send();
    counters.countBatch(size);
  }

  private void recordRecipients(Slot[] batch, int size) {
    for (int i = 0; i < size; i++) {
      paid.record(batch[i]);
    }
  }

  private void end(Slot slot, long startedNanos, long endedNanos) {
    PipelineTask task = slot.task;
    if (task != null) {
      (slot.isRefused() ? task.ifUncommitted() : task.afterCommit()).run();
    } else {
      timings.answered(slot, startedNanos, endedNanos);
    }
    slot.clear();
  }
}
