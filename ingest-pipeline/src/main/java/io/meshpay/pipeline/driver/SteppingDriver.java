package io.meshpay.pipeline.driver;

import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the pipeline stages step by step on the caller's thread, so that a simulator or a test
 * controls the schedule. Not thread-safe.
 *
 * <p>Each {@linkplain #step step} is one that a thread of {@link DisruptorDriver} could take, so
 * every order of steps is a possible interleaving of real threads.
 */
public final class SteppingDriver implements PipelineDriver {
  private final List<List<BatchHandler>> groups;
  private final int fsyncGroup;
  private final Consumer<Throwable> onFailure;
  private final Slot[] slots;
  private final Slot[] batch;

  /** The number of published slots, followed by the number that each group has processed. */
  private final long[] passed;

  private long claimed;
  private boolean isClosed;

  public SteppingDriver(StagePlan line) {
    groups = line.groups();
    fsyncGroup = line.fsyncGroup();
    onFailure = line.onFailure();
    slots = new Slot[line.slotCount()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = line.slots().get();
    }
    batch = new Slot[line.batchSlotsMax()];
    passed = new long[groups.size() + 1];
  }

  /** Returns the number of stage groups. */
  public int groups() {
    return groups.size();
  }

  /** Returns whether requests are waiting for a stage group. */
  public boolean hasWork(int group) {
    return !isClosed && passed[group] > passed[group + 1];
  }

  /**
   * Runs a stage group on its waiting requests. An exception in a stage propagates to the caller.
   *
   * @param group the zero-based index of the group
   * @return false if no request was waiting
   */
  public boolean step(int group) {
    if (!hasWork(group)) {
      return false;
    }
    long from = passed[group + 1];
    int size = (int) Math.min(passed[group] - from, batch.length);
    for (int i = 0; i < size; i++) {
      batch[i] = slot(from + i);
    }
    size = Slot.withoutPartialBatch(batch, size);
    handle(groups.get(group), size);
    passed[group + 1] = from + size;
    return true;
  }

  private void handle(List<BatchHandler> stages, int size) {
    try {
      for (BatchHandler stage : stages) {
        stage.handle(batch, size);
      }
    } catch (RuntimeException | Error failure) {
      isClosed = true;
      onFailure.accept(failure);
      throw failure;
    }
  }

  /** Runs steps until the queue is empty. */
  public void run() {
    boolean isBusy = true;
    while (isBusy) {
      isBusy = false;
      for (int group = 0; group < groups.size(); group++) {
        isBusy |= step(group);
      }
    }
  }

  @Override
  public void start() {
    // There are no threads to start: the caller runs the steps.
  }

  @Override
  public long claim(int count) {
    if (depth() + count > slots.length) {
      return FULL;
    }
    claimed += count;
    return claimed - count;
  }

  @Override
  public boolean hasUnreservedSlots(int count, int slotsPerReserved) {
    return slots.length - depth() - count >= slots.length / slotsPerReserved;
  }

  @Override
  public Slot slot(long place) {
    return slots[(int) (place & (slots.length - 1))];
  }

  @Override
  public void publish(long place, int count) {
    if (place != passed[0]) {
      throw new IllegalStateException(
          "slot " + place + " was published out of order, before slot " + passed[0]);
    }
    passed[0] += count;
  }

  @Override
  public long depth() {
    return claimed - passed[groups.size()];
  }

  @Override
  public long depth(Stage stage) {
    int last = groups.size();
    return switch (stage) {
      case VERIFY -> passed[0] - passed[1];
      case APPLY -> passed[1] - passed[fsyncGroup];
      case COMMIT -> passed[fsyncGroup] - passed[last];
    };
  }

  @Override
  public boolean drain(long timeoutMillis) {
    run();
    isClosed = true;
    return true;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
