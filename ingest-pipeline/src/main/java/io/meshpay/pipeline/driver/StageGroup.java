package io.meshpay.pipeline.driver;

import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of the Disruptor's ring: stages that process each batch back to back. A batch holds
 * all available requests, so the longer a batch takes, the larger the next one is.
 *
 * <p>Any thread may run the group, but only between {@link #tryAcquire} and {@link #release}. These
 * order the batches as a lock would, so the stages can be written as single-threaded objects.
 */
final class StageGroup {
  private final RingBuffer<Slot> ring;
  private final List<BatchHandler> stages;
  private final Slot[] batch;
  private final Sequence processed = new Sequence();
  private final AtomicBoolean isAcquired = new AtomicBoolean();

  /** Null for the first group, which follows the producers. */
  private final @Nullable StageGroup previous;

  /** Whether requests become available only once the previous group has finished their turn. */
  private final boolean takesWholeTurns;

  /** The smallest batch while the earlier groups have at least a full batch to work on. */
  private final int busySlotsMin;

  /** The sequence of the last processed request that ends a turn. */
  private final Sequence turnEnd = new Sequence();

  StageGroup(
      RingBuffer<Slot> ring,
      @Nullable StageGroup previous,
      List<BatchHandler> stages,
      int busySlotsMin,
      int batchSlotsMax,
      boolean takesWholeTurns) {
    this.takesWholeTurns = takesWholeTurns;
    this.busySlotsMin = busySlotsMin;
    this.ring = ring;
    this.previous = previous;
    this.stages = stages;
    batch = new Slot[batchSlotsMax];
  }

  /** Returns the ring sequence of the last processed request. */
  Sequence processed() {
    return processed;
  }

  /** Returns whether requests are waiting and no thread has acquired the group. */
  boolean isRunnable() {
    return !isAcquired.get() && hasWork() && !awaitsLargerBatch();
  }

  /** Only the previous group's progress ends this wait, and its thread then looks for work. */
  private boolean awaitsLargerBatch() {
    if (busySlotsMin == 0 || previous == null) {
      return false;
    }
    long available = previous.processed.get();
    return available - processed.get() < busySlotsMin
        && ring.getCursor() - available >= DisruptorDriver.EARLY_BATCH_SLOTS_MAX;
  }

  boolean hasWork() {
    return isAvailable(processed.get() + 1);
  }

  private boolean isAvailable(long sequence) {
    return previous == null
        ? ring.isAvailable(sequence)
        : sequence <= (takesWholeTurns ? previous.turnEnd : previous.processed).get();
  }

  boolean tryAcquire() {
    return !isAcquired.get() && isAcquired.compareAndSet(false, true);
  }

  /** Releases the group. The caller must then look for runnable groups, including this one. */
  void release() {
    isAcquired.set(false);
    VarHandle.fullFence();
  }

  /** Processes one batch, unless another thread has taken the waiting requests meanwhile. */
  void runBatch() {
    process(collect());
  }

  /** Returns the sequence of the last waiting request, among at most this many. */
  long lastWaiting(int slotsMax) {
    return Math.min(ring.getCursor(), processed.get() + slotsMax);
  }

  /** Processes one batch of a turn, and returns whether the caller must process another. */
  boolean runBatchOfTurn(long lastSequence) {
    int size = collect();
    long next = processed.get() + 1 + size;
    boolean isUnfinished = next <= lastSequence && isAvailable(next);
    for (int i = 0; i < size; i++) {
      batch[i].isTurnUnfinished = isUnfinished;
    }
    process(size);
    return isUnfinished;
  }

  private int collect() {
    long first = processed.get() + 1;
    int size = 0;
    while (size < batch.length && isAvailable(first + size)) {
      batch[size] = ring.get(first + size);
      size++;
    }
    return size == 0 ? 0 : Slot.withoutPartialBatch(batch, size);
  }

  private void process(int size) {
    if (size == 0) {
      return;
    }
    for (int i = 0; i < stages.size(); i++) { // An iterator would allocate for each batch.
      stages.get(i).handle(batch, size);
    }
    int finished = size; // Counted first, because the next group may reuse the slots.
    while (finished > 0 && batch[finished - 1].isTurnUnfinished) {
      finished--;
    }
    long before = processed.get();
    processed.set(before + size);
    if (finished > 0) {
      turnEnd.set(before + finished);
    }
  }
}
