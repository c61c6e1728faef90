package io.meshpay.pipeline.driver;

import com.lmax.disruptor.BusySpinWaitStrategy;
import com.lmax.disruptor.InsufficientCapacityException;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Sequence;
import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Chains the groups of pipeline stages over an LMAX Disruptor ring buffer, and runs them on the
 * threads of a {@link StageScheduler}. Each group takes all waiting requests as one batch, so
 * batches grow with the load and add no delay at low load. In a cluster, they also follow its
 * turns.
 */
public final class DisruptorDriver implements PipelineDriver {
  /**
   * The batch limit before the fsync. With larger batches, one core waits while the other works on
   * most of the requests in flight. The later stages keep the plan's limit, so that one fsync of a
   * slow disk covers as many requests as possible.
   */
  static final int EARLY_BATCH_SLOTS_MAX = 256;

  /**
   * While the earlier stages have a backlog, a single machine's fsync waits for this many requests.
   * Processors are then scarce, and the two fsyncs of a commit would otherwise follow every early
   * batch. A cluster's turns have the same effect.
   */
  private static final int BUSY_COMMIT_SLOTS = 2 * EARLY_BATCH_SLOTS_MAX;

  private static final int TURNS_PER_RING = 4;
  private static final int TURN_SLOTS_LOW = 1024;
  private static final int TURN_SLOTS_HIGH = 2048;

  private final RingBuffer<Slot> ring;
  private final StageScheduler scheduler;
  private final ThreadFactory threads;

  /** The sequences up to which requests are verified, and applied and written to the journal. */
  private final Sequence verified;

  private final Sequence applied;

  private volatile boolean isStarted;

  /**
   * Creates a driver.
   *
   * @param threads creates one thread per group of stages
   * @param turns a fair semaphore that the replicas of a machine share; null on a single machine
   */
  public DisruptorDriver(StagePlan line, ThreadFactory threads, @Nullable Semaphore turns) {
    this.threads = threads;
    // No thread waits on the ring itself, and this strategy adds no work to publishing.
    ring =
        RingBuffer.createMultiProducer(
            line.slots()::get, line.slotCount(), new BusySpinWaitStrategy());
    List<StageGroup> groups = new ArrayList<>();
    for (List<BatchHandler> stages : line.groups()) {
      StageGroup previous = groups.isEmpty() ? null : groups.getLast();
      boolean isEarly = groups.size() < line.fsyncGroup();
      boolean isLast = groups.size() == line.groups().size() - 1;
      int slotsMax =
          isEarly ? Math.min(line.batchSlotsMax(), EARLY_BATCH_SLOTS_MAX) : line.batchSlotsMax();
      int busySlotsMin = isEarly || isLast ? 0 : Math.min(slotsMax, BUSY_COMMIT_SLOTS);
      groups.add(
          new StageGroup(ring, previous, stages, busySlotsMin, slotsMax, isLast && turns != null));
    }
    ring.addGatingSequences(groups.getLast().processed());
    verified = groups.getFirst().processed();
    applied = groups.get(line.fsyncGroup() - 1).processed();
    scheduler =
        new StageScheduler(
            groups, line.idleWork(), line.onFailure(), turns, turnSlotsMax(line.slotCount()));
  }

  /**
   * Returns the size of a full turn. It bounds the wait of other shards, and leaves the ring room
   * for the next turn while this one is replicated.
   */
  public static int turnSlotsMax(int ringSlots) {
    return Math.clamp(ringSlots / TURNS_PER_RING, TURN_SLOTS_LOW, TURN_SLOTS_HIGH);
  }

  @Override
  public void start() {
    isStarted = true;
    scheduler.start(threads);
  }

  @Override
  public long claim(int count) {
    try {
      return ring.tryNext(count) - (count - 1);
    } catch (InsufficientCapacityException full) {
      return FULL; // The exception is a constant: it costs neither an allocation nor a stack trace.
    }
  }

  @Override
  public boolean hasUnreservedSlots(int count, int slotsPerReserved) {
    return ring.hasAvailableCapacity(ring.getBufferSize() / slotsPerReserved + count);
  }

  @Override
  public Slot slot(long place) {
    return ring.get(place);
  }

  @Override
  public void publish(long first, int count) {
    // The stages stop at the first unpublished slot, so descending order makes this atomic.
    for (long place = first + count - 1; place >= first; place--) {
      ring.publish(place);
    }
    scheduler.onPublished();
  }

  @Override
  public long depth() {
    return ring.getBufferSize() - ring.remainingCapacity();
  }

  @Override
  public long depth(Stage stage) {
    // Read the trailing sequence first: the leading one can only advance, so the result is never
    // negative.
    long behind =
        switch (stage) {
          case VERIFY -> verified.get();
          case APPLY -> applied.get();
          case COMMIT -> ring.getMinimumGatingSequence();
        };
    long ahead =
        switch (stage) {
          case VERIFY -> ring.getCursor();
          case APPLY -> verified.get();
          case COMMIT -> applied.get();
        };
    return ahead - behind;
  }

  @Override
  public boolean drain(long timeoutMillis) throws InterruptedException {
    CountDownLatch drained = new CountDownLatch(1);
    Runnable check =
        () -> {
          if (!isStarted || scheduler.isHalted() || depth() == 0) {
            drained.countDown();
          }
        };
    scheduler.onProgress(check);
    check.run();
    try {
      return drained.await(timeoutMillis, TimeUnit.MILLISECONDS);
    } finally {
      scheduler.halt();
    }
  }

  @Override
  public void close() {
    scheduler.halt();
  }
}
