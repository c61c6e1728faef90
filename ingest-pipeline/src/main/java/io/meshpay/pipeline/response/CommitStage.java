package io.meshpay.pipeline.response;

import io.meshpay.pipeline.commit.FsyncStage;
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
 * The second half of a group commit. It fsyncs the journal's mark, which covers all that {@link
 * FsyncStage} has finished. Only then does it batch-sign the responses and send them, with one
 * flush per link.
 */
public final class CommitStage implements BatchHandler {
  private final Journal journal;
  private final ResponseBatch replies;
  private final Consumer<JournalFailedException> onJournalBroken;
  private final RecentRecipients paid;
  private final PipelineCounters counters;
  private final PipelineTimings timings;
  private volatile Runnable onDurable = () -> {};
  private long announcedPosition;
  private boolean isBroken;

  public CommitStage(
      Journal journal,
      ResponseBatch replies,
      Consumer<JournalFailedException> onJournalBroken,
      RecentRecipients paid,
      PipelineCounters counters,
      PipelineTimings timings) {
    this.journal = journal;
    this.replies = replies;
    this.onJournalBroken = onJournalBroken;
    this.paid = paid;
    this.counters = counters;
    this.timings = timings;
    announcedPosition = journal.durablePosition();
  }

  /**
   * Sets the listener that runs on the commit thread whenever the durable position has advanced.
   */
  public void onDurable(Runnable listener) {
    onDurable = listener;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    commit();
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
      end(batch[i], endedNanos);
    }
  }

  private void commit() {
    try {
      journal.forceMark();
      long durablePosition = journal.durablePosition();
      if (durablePosition != announcedPosition) {
        announcedPosition = durablePosition;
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

  private void end(Slot slot, long endedNanos) {
    PipelineTask task = slot.task;
    if (task != null) {
      (slot.isRefused() ? task.ifUncommitted() : task.afterCommit()).run();
    } else {
      timings.answered(slot, endedNanos);
    }
    slot.clear();
  }
}
