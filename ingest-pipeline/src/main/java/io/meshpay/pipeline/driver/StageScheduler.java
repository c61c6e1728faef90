package io.meshpay.pipeline.driver;

import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Assigns threads to {@linkplain StageGroup stage groups}. A thread stays with its group while
 * requests are waiting there, and otherwise follows its batch to the next group. At low load, one
 * thread therefore runs a request to completion and wakes no other. Under load, each group keeps a
 * thread and the groups work in parallel.
 *
 * <p>There are as many threads as groups, so a group that blocks, on an fsync or on replication,
 * never delays another. Threads without work park and take no CPU time.
 *
 * <p>No wake-up is lost. A thread announces that it is idle, then looks for a runnable group once
 * more before it parks. A thread that makes a group runnable then looks for an idle thread. Each
 * executes a full fence between its two steps, so at least one sees the other's write. Only one
 * thread is woken at a time; once it has acquired a group, it wakes the next if another group is
 * runnable.
 *
 * <p>The replicas of a machine take <i>turns</i> at the first group. A turn processes the requests
 * that were waiting when it began, and they are replicated together. On a busy machine, requests
 * therefore collect while other shards have their turns, and share the cost of a Raft entry, an
 * fsync and the calls for their credits. After a large turn, they also collect until that turn is
 * committed, or until they fill the next. Turns thus grow as processors become scarce, without a
 * timer. An idle machine delays nothing.
 *
 * <p>The Disruptor's own event processors were rejected because each is bound to a thread, which
 * costs a context switch per request and group at low load. Its wait strategies also spin while an
 * earlier group works.
 */
final class StageScheduler {
  private enum State {
    BUSY,
    IDLE,
    WOKEN
  }

  private static final int NONE = -1;

  /** Fewer uncommitted requests than this are a low load, at which no turn waits. */
  private static final int BUSY_SLOTS_MIN = 256;

  private final StageGroup[] groups;
  private final Worker[] workers;
  private final @Nullable Semaphore turns;
  private final int turnSlotsMax;
  private final BooleanSupplier idleWork;
  private final Consumer<Throwable> onFailure;
  private volatile boolean isHalted;
  private volatile Runnable onProgress = () -> {};

  /** Whether the last step of idle work found something to do. */
  private volatile boolean hasIdleWork;

  /** See {@link StagePlan} and {@link DisruptorDriver} for the parameters. */
  StageScheduler(
      List<StageGroup> groups,
      BooleanSupplier idleWork,
      Consumer<Throwable> onFailure,
      @Nullable Semaphore turns,
      int turnSlotsMax) {
    this.turns = turns;
    this.turnSlotsMax = turnSlotsMax;
    this.groups = groups.toArray(StageGroup[]::new);
    this.idleWork = idleWork;
    this.onFailure = onFailure;
    workers = new Worker[groups.size()];
    for (int i = 0; i < workers.length; i++) {
      workers[i] = new Worker();
    }
  }

  void start(ThreadFactory threads) {
    for (Worker worker : workers) {
      Thread thread = threads.newThread(worker);
      worker.thread = thread;
      thread.start();
    }
  }

  /** Called by a producer after it has published a request. */
  void onPublished() {
    VarHandle.fullFence();
    if (isRunnable(0)) {
      wakeOne();
    }
  }

  private boolean isRunnable(int index) {
    return groups[index].isRunnable() && (index > 0 || turns == null || isTurnDue());
  }

  private boolean isTurnDue() {
    long verified = groups[0].processed().get();
    return verified - groups[groups.length - 1].processed().get() < BUSY_SLOTS_MIN
        || groups[0].lastWaiting(turnSlotsMax) - verified >= turnSlotsMax;
  }

  /** Sets the listener that runs after each batch and after {@link #halt}, on any thread. */
  void onProgress(Runnable listener) {
    onProgress = listener;
  }

  /** Stops each thread after its current batch. */
  void halt() {
    isHalted = true;
    onProgress.run();
    for (Worker worker : workers) {
      LockSupport.unpark(worker.thread);
    }
  }

  boolean isHalted() {
    return isHalted;
  }

  /** Always prefers the same thread, whose stack and buffers are then in the CPU cache. */
  private void wakeOne() {
    for (Worker worker : workers) {
      if (worker.state.get() == State.WOKEN) {
        return;
      }
    }
    for (Worker worker : workers) {
      if (worker.state.get() == State.IDLE && worker.state.compareAndSet(State.IDLE, State.WOKEN)) {
        LockSupport.unpark(worker.thread);
        return;
      }
    }
  }

  private void wakeIfRunnable() {
    if (isAnyRunnable()) {
      wakeOne();
    }
  }

  private boolean isAnyRunnable() {
    for (int i = 0; i < groups.length; i++) {
      if (isRunnable(i)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the index of the group that was acquired, or {@link #NONE}. */
  private int acquireRunnable(int preferred) {
    for (int i = 0; i < groups.length; i++) {
      int index = (preferred + i) % groups.length;
      if (isRunnable(index) && groups[index].tryAcquire()) {
        return index;
      }
    }
    return NONE;
  }

  /** After an exception, the group stays acquired, so that it never runs again. */
  private void runBatch(int index) {
    wakeIfRunnable();
    if (index == 0 && turns != null) {
      runTurn(turns);
    } else {
      groups[index].runBatch();
    }
    groups[index].release();
    onProgress.run();
  }

  /** The first group never blocks, so a shard with a hung disk keeps no turn from the others. */
  private void runTurn(Semaphore shared) {
    shared.acquireUninterruptibly();
    try {
      long last = groups[0].lastWaiting(turnSlotsMax);
      while (groups[0].runBatchOfTurn(last) && !isHalted) {
        VarHandle.fullFence();
        wakeIfRunnable();
      }
    } finally {
      shared.release();
    }
  }

  /** Does steps of idle work until a request arrives or none is left. */
  private void runIdleWork() {
    StageGroup first = groups[0];
    if (!first.tryAcquire()) {
      return;
    }
    while (!isHalted && !first.hasWork()) {
      wakeIfRunnable();
      hasIdleWork = idleWork.getAsBoolean();
      if (!hasIdleWork) {
        break;
      }
    }
    first.release();
  }

  private final class Worker implements Runnable {
    private final AtomicReference<State> state = new AtomicReference<>(State.BUSY);
    private volatile @Nullable Thread thread;

    @Override
    public void run() {
      try {
        work();
      } catch (InterruptedException | RuntimeException | Error failure) {
        onFailure.accept(failure);
        throw new IllegalStateException("the pipeline stopped after a failure", failure);
      }
    }

    private void work() throws InterruptedException {
      int preferred = 0;
      while (!isHalted) {
        int index = acquireRunnable(preferred);
        if (index == NONE) {
          runIdleWork();
          awaitWork();
          preferred = 0;
        } else {
          runBatch(index);
          preferred = index;
          if (index == 0 && hasIdleWork) {
            runIdleWork(); // Another thread takes the batch further.
          }
        }
      }
    }

    private void awaitWork() throws InterruptedException {
      state.set(State.IDLE);
      VarHandle.fullFence();
      if (!isAnyRunnable()) {
        while (state.get() == State.IDLE && !isHalted) {
          LockSupport.park(this);
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
        }
      }
      state.set(State.BUSY);
      VarHandle.fullFence();
    }
  }
}
