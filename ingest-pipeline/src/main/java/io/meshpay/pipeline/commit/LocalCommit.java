package io.meshpay.pipeline.commit;

import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;

/**
 * The commit port of a single machine. The journal stage writes one batch while the previous one is
 * being fsynced, and while the commit stage fsyncs the mark of the one before that.
 */
public final class LocalCommit implements CommitPort {
  private final Journal journal;

  public LocalCommit(Journal journal) {
    this.journal = journal;
  }

  @Override
  public Role role() {
    return Role.LEADER;
  }

  @Override
  public void submit(Slot[] batch, int size) {
    for (int i = 0; i < size; i++) {
      if (batch[i].hasChange && !journal.isBroken()) {
        append(batch[i]);
      }
      PipelineTask task = batch[i].task;
      if (task != null) {
        task.ofJournal().accept(journal);
      }
    }
    write();
  }

  private void append(Slot slot) {
    try {
      SlotChanges.append(slot, journal);
    } catch (JournalFailedException failure) {
      // The commit stage sees the same failure, rejects the non-durable requests, and reports it.
    }
  }

  private void write() {
    try {
      if (!journal.isBroken()) {
        journal.write();
      }
    } catch (JournalFailedException failure) {
      // The commit stage sees the same failure and reports it.
    }
  }

  @Override
  public void awaitCommitted(Slot[] batch, int size) {
    journal.force();
  }

  @Override
  public boolean defersMark() {
    return true;
  }
}
