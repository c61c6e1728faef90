package io.meshpay.cluster.log;

import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.commit.SlotChanges;
import io.meshpay.pipeline.request.PipelineTask;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit port of a replica. A leader's slots wait until the group has accepted their entry.
 * Only then are their changes appended to the local journal, which therefore holds only committed
 * changes, at the same positions on every replica.
 *
 * <p>Reads wait for an entry too. A deposed leader cannot commit one, so it signs nothing, and no
 * clock or lease is involved. An {@link UnreplicatedShard} needs no entries: the fsync of its
 * journal is the commit.
 */
public final class ReplicatedCommit implements CommitPort {
  private final Journal journal;
  private final LogUse logUse;
  private final Consumer<Leadership> propose;
  private final Runnable onProgress;

  /** The latest leadership, which may have ended. */
  private volatile @Nullable Leadership leadership;

  private volatile boolean hasDiverged;

  /**
   * @param propose proposes the leadership's next entry if one is due
   * @param onProgress called on the commit thread after each batch
   */
  ReplicatedCommit(
      Journal journal, LogUse logUse, Consumer<Leadership> propose, Runnable onProgress) {
    this.logUse = logUse;
    this.journal = journal;
    this.propose = propose;
    this.onProgress = onProgress;
  }

  /**
   * Starts a leadership. The ledger must be at {@code position}, with no change in the pipeline.
   */
  Leadership lead(long fencingToken, long position) {
    Leadership previous = leadership;
    Leadership next =
        new Leadership(
            fencingToken, position, previous == null ? 1 : previous.nextNumber(), logUse);
    leadership = next;
    return next;
  }

  long durablePosition() {
    return journal.durablePosition();
  }

  @Override
  public Role role() {
    if (hasDiverged) {
      return Role.DIVERGED;
    }
    Leadership current = leadership;
    return current != null && current.isServing() ? Role.LEADER : Role.FOLLOWER;
  }

  /**
   * Returns whether the commit stage can run without blocking, for a driver that has no threads.
   */
  public boolean isSettled() {
    Leadership current = leadership;
    return current == null || current.isSettled();
  }

  @Override
  public void submit(Slot[] batch, int size) {
    Leadership current = leadership;
    if (current != null) {
      current.add(batch, size);
      propose.accept(current);
    }
  }

  @Override
  public void awaitCommitted(Slot[] batch, int size) {
    Leadership current = leadership;
    long firstNumber = current == null ? 1 : current.firstNumber();
    long acceptedNumber = current == null ? 0 : current.await(lastEntryNumber(batch, size));
    for (int i = 0; i < size; i++) {
      Slot slot = batch[i];
      boolean isAccepted = slot.entryNumber >= firstNumber && slot.entryNumber <= acceptedNumber;
      if (!isAccepted) {
        slot.refuse(ErrorCode.NOT_VOTING, 0);
        if (slot.hasChange) {
          hasDiverged = true;
        }
      }
      append(slot, isAccepted);
    }
    try {
      journal.commit();
    } catch (JournalFailedException failure) {
      hasDiverged = true;
      throw failure;
    } finally {
      onProgress.run();
    }
  }

  private static long lastEntryNumber(Slot[] batch, int size) {
    long lastNumber = 0;
    for (int i = 0; i < size; i++) {
      lastNumber = Math.max(lastNumber, batch[i].entryNumber);
    }
    return lastNumber;
  }

  private void append(Slot slot, boolean isAccepted) {
    try {
      if (isAccepted && slot.hasChange) {
        SlotChanges.append(slot, journal);
      }
      PipelineTask task = slot.task;
      if (task != null) {
        task.ofJournal().accept(journal);
      }
    } catch (JournalFailedException failure) {
      // The commit at the end of the batch fails in the same way.
    }
  }
}
