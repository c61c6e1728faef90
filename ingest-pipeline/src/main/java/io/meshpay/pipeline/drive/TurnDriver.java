package io.meshpay.pipeline.drive;

import io.meshpay.pipeline.measure.PipelineTimings.Stage;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the stages when it is told to, on the caller's thread: for whoever decides himself what
 * happens when, such as a simulator or a test. Not thread-safe.
 *
 * <p>Each {@linkplain #turn turn} is one that a thread of {@link RingDriver} could take. So any
 * order of turns is one that real threads may come to.
 */
public final class TurnDriver implements Driver {
  private final List<List<BatchHandler>> groups;
  private final Consumer<Throwable> onFailure;
  private final Slot[] slots;
  private final Slot[] batch;

  /** How many places are filled; then by group, how many it has handled. */
  private final long[] passed;

  private long claimed;
  private boolean isClosed;

  public TurnDriver(StageLine line) {
    groups = line.groups();
    onFailure = line.onFailure();
    slots = new Slot[line.slotCount()];
    for (int i = 0; i < slots.length; i++) {
      slots[i] = line.slots().get();
    }
    batch = new Slot[line.batchSlotsMax()];
    passed = new long[groups.size() + 1];
  }

  /** How many groups there are to take turns. */
  public int groups() {
    return groups.size();
  }

  /** Whether anything waits for a group of stages. */
  public boolean isAwaited(int group) {
    return !isClosed && passed[group] > passed[group + 1];
  }

  /**
   * Has a group of stages handle what waits for it. What a stage throws comes to the caller.
   *
   * @param group from 0
   * @return false if nothing waits
   */
  public boolean turn(int group) {
    if (!isAwaited(group)) {
      return false;
    }
    long from = passed[group + 1];
    int size = (int) Math.min(passed[group] - from, batch.length);
    for (int i = 0; i < size; i++) {
      batch[i] = slot(from + i);
    }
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

  /** Takes turns until nothing waits any more. */
  public void run() {
    boolean isBusy = true;
    while (isBusy) {
      isBusy = false;
      for (int group = 0; group < groups.size(); group++) {
        isBusy |= turn(group);
      }
    }
  }

  @Override
  public void start() {
    // Whoever takes the turns has started.
  }

  @Override
  public long claim() {
    return depth() == slots.length ? FULL : claimed++;
  }

  @Override
  public boolean hasUnreservedSlot(int slotsPerReserved) {
    return slots.length - depth() > slots.length / slotsPerReserved;
  }

  @Override
  public Slot slot(long place) {
    return slots[(int) (place & (slots.length - 1))];
  }

  @Override
  public void publish(long place) {
    if (place != passed[0]) {
      throw new IllegalStateException("place " + place + " is published before " + passed[0]);
    }
    passed[0]++;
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
      case APPLY -> passed[1] - passed[last - 1];
      case COMMIT -> passed[last - 1] - passed[last];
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
