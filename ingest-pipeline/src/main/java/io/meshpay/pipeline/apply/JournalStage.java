package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Step;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.response.CommitStage;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;

/**
 * The pipeline stage that appends a batch's changes to the write-ahead journal. It waits for the
 * disk only when it closes a segment; otherwise {@link CommitStage} does the fsync, before any
 * response is sent.
 */
public final class JournalStage implements BatchHandler {
  private final Journal journal;
  private final PipelineTimings timings;

  public JournalStage(Journal journal, PipelineTimings timings) {
    this.journal = journal;
    this.timings = timings;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      PipelineTask task = batch[i].task;
      if (task != null) {
        task.ofJournal().accept(journal);
      } else if (batch[i].hasChange && !journal.isBroken()) {
        append(batch[i]);
      }
    }
    write();
    long endedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      batch[i].appendedNanos = endedNanos;
    }
    timings.step(Step.APPEND, startedNanos, endedNanos);
  }

  private void append(Slot slot) {
    try {
      long position = appendChange(slot);
      if (position != slot.journalPosition) {
        throw new IllegalStateException(
            "position mismatch: the journal is at "
                + position
                + ", the ledger at "
                + slot.journalPosition);
      }
    } catch (JournalFailedException failure) {
      // The commit stage sees the same failure, rejects the non-durable requests, and reports it.
    }
  }

  private long appendChange(Slot slot) {
    return switch (slot.kind()) {
      case TRANSFER, RECERTIFY ->
          journal.appendVote(OrderKind.TRANSFER, slot.message, slot.orderOffset, slot.digest);
      case THAW -> journal.appendVote(OrderKind.THAW, slot.message, slot.orderOffset, slot.digest);
      case WITHDRAWAL, WITHDRAWAL_RECERTIFY ->
          journal.appendVote(OrderKind.WITHDRAWAL, slot.message, slot.orderOffset, slot.digest);
      case SETTLEMENT -> journal.appendSettlement(slot.message, slot.orderOffset, slot.digest);
      case CONFIRMATION, WITHDRAWAL_CONFIRMATION, THAW_CONFIRMATION -> {
        int certificate = Slot.CERTIFICATE_OFFSET;
        int bytes = slot.messageBytes - certificate;
        yield journal.appendExecution(slot.message, certificate, bytes, slot.digest);
      }
      case ACCOUNT_INFO, CONFLICT, THAW_RECEIPT ->
          throw new IllegalStateException("a read request has no change to write to the journal");
    };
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
}
