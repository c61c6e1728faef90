package io.meshpay.cluster.log;

import io.meshpay.pipeline.commit.SlotChanges;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.state.recovery.ChangeBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one leadership that are not accepted yet. One entry is in flight at a time, and
 * the next collects whatever is applied meanwhile (group commit). An entry costs far more CPU than
 * a change, so entries should grow with the load. The pipeline's ring bounds what can wait here. A
 * leadership of an {@link UnreplicatedShard} proposes nothing, and accepts each batch at once.
 * Thread-safe.
 */
final class Leadership {
  /** An entry is closed at this size. It leaves room for the largest change or task. */
  private static final int ENTRY_BYTES_TARGET = 1 << 20;

  private final long fencingToken;
  private final LogUse logUse;
  private final ChangeBatch open;
  private final Deque<byte[]> closed = new ArrayDeque<>();

  /** Entries are numbered from 1, across all leaderships of a pipeline. */
  private final long firstNumber;

  private long openNumber;
  private long acceptedNumber;
  private boolean isOpenNeeded;

  /**
   * Whether the open entry ends a {@linkplain Slot#isTurnUnfinished turn}, and so must not wait.
   */
  private boolean isOpenDue;

  private boolean isInFlight;
  private boolean hasEnded;
  private volatile boolean isServing = true;

  Leadership(long fencingToken, long position, long firstNumber, LogUse logUse) {
    this.logUse = logUse;
    this.firstNumber = firstNumber;
    openNumber = firstNumber;
    acceptedNumber = firstNumber - 1;
    this.fencingToken = fencingToken;
    open = new ChangeBatch(position);
  }

  long fencingToken() {
    return fencingToken;
  }

  long firstNumber() {
    return firstNumber;
  }

  /** Returns a number that this leadership, which must have ended, has not used. */
  synchronized long nextNumber() {
    return openNumber + 1;
  }

  /** Returns whether new requests may be decided. */
  boolean isServing() {
    return isServing;
  }

  /** Stops serving. Requests that are already decided can still be committed. */
  void drain() {
    isServing = false;
  }

  /** Stops serving, and gives up on the entries that are not accepted. */
  synchronized void end() {
    isServing = false;
    hasEnded = true;
    notifyAll();
  }

  /** Assigns each slot to an entry, unless the leadership has ended. */
  synchronized void add(Slot[] batch, int size) {
    if (logUse.isUnreplicated() && !hasEnded) {
      for (int i = 0; i < size; i++) {
        batch[i].entryNumber = openNumber;
      }
      acceptedNumber = openNumber++;
      return;
    }
    boolean omitsOrders = logUse.mayOmitOrders().getAsBoolean();
    for (int i = 0; i < size && !hasEnded; i++) {
      if (omitsOrders && batch[i].executesPendingOrder && batch[i].isBatched()) {
        var _ = open.appendPendingExecution(batch[i].message, batch[i].digest, batch[i].postings());
      } else if (batch[i].hasChange) {
        SlotChanges.append(batch[i], open);
      }
      batch[i].entryNumber = openNumber;
      isOpenNeeded = true;
      isOpenDue |= !batch[i].isTurnUnfinished;
      if (open.bytes() >= ENTRY_BYTES_TARGET) {
        closeEntry();
      }
    }
  }

  private void closeEntry() {
    closed.add(new LogEntry.Changes(fencingToken, openNumber, open).encode());
    open.reset(open.position());
    openNumber++;
    isOpenNeeded = false;
    isOpenDue = false;
  }

  /** Returns the entry that the caller must propose now, if any. */
  synchronized byte @Nullable [] takeProposal() {
    if (isInFlight || hasEnded) {
      return null;
    }
    if (closed.isEmpty() && isOpenDue) {
      closeEntry();
    }
    isInFlight = !closed.isEmpty();
    return closed.poll();
  }

  /** Records that an entry was committed and accepted. A repeated entry changes nothing. */
  synchronized void onAccepted(long number) {
    if (!hasEnded && number == acceptedNumber + 1) {
      acceptedNumber++;
      isInFlight = false;
      notifyAll();
    }
  }

  /**
   * Waits until an entry is accepted or the leadership ends, and returns the last accepted number.
   */
  synchronized long await(long number) {
    while (acceptedNumber < number && !hasEnded) {
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        end();
      }
    }
    return acceptedNumber;
  }

  /** Returns whether {@link #await} would return at once for every slot added so far. */
  synchronized boolean isSettled() {
    return hasEnded || (!isOpenNeeded && acceptedNumber == openNumber - 1);
  }
}
