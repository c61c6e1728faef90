package io.meshpay.pipeline.lanes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A pool of helper threads that share divisible work with the calling thread. Every thread,
 * including the caller, claims the next part when it finishes one. A helper that is not scheduled
 * therefore delays nothing, and a helper that is preempted delays only its current part.
 *
 * <p>Helpers park between jobs and take about 50 µs to wake, so shorter jobs are not worth sharing.
 *
 * <p>Sharding requests across per-thread stages was rejected: each shard needs its own key and
 * order caches, batches are half as large, and with fewer free cores than threads all shards wait
 * for the slowest.
 */
public final class WorkSharingPool implements AutoCloseable {
  /** Work whose parts may be done in any order, by several workers at once. */
  public interface Work {
    /**
     * Does one part.
     *
     * @param worker 0 for the calling thread, 1 or more for a helper
     */
    void doPart(int worker, int part);

    /** Called once for each worker that has done parts, when no parts are left for it. */
    default void finish(int worker) {}
  }

  /** A pool without helpers; the caller does all the work. */
  public static final WorkSharingPool NONE = new WorkSharingPool(0, 1, Thread::new);

  /** How many times the calling thread spins before it parks, which is slower to wake from. */
  private static final int SPINS = 1_000;

  private final int loadPerHelper;
  private final List<Thread> helpers = new ArrayList<>();

  /** Whether a job is running. Only one job is shared at a time. */
  private final AtomicBoolean isBusy = new AtomicBoolean();

  /**
   * The number of unclaimed parts. Claiming one makes {@link #work} and the other job fields safe
   * to read.
   */
  private final AtomicInteger unclaimed = new AtomicInteger();

  private final AtomicInteger unfinished = new AtomicInteger();
  private @Nullable Work work;
  private int parts;
  private @Nullable Thread owner;
  private volatile @Nullable Throwable failure;
  private volatile boolean isClosed;

  /**
   * Creates a pool and starts its helpers.
   *
   * @param helpers the number of threads to start
   * @param loadPerHelper the load that justifies waking each further thread; use a small value if
   *     cores are idle
   */
  public WorkSharingPool(int helpers, int loadPerHelper, ThreadFactory threads) {
    this.loadPerHelper = loadPerHelper;
    for (int worker = 1; worker <= helpers; worker++) {
      int number = worker;
      Thread thread = threads.newThread(() -> help(number));
      this.helpers.add(thread);
      thread.start();
    }
  }

  /** Returns the maximum number of workers, including the calling thread. */
  public int workers() {
    return helpers.size() + 1;
  }

  /**
   * Runs a job and returns when all its parts are done.
   *
   * @param load the size of the job, at least the number of parts
   * @throws IllegalStateException if a part of a shared job threw an exception, which is the cause
   */
  public void work(Work work, int parts, int load) {
    int helpersToWake = Math.min((load - 1) / loadPerHelper, helpers.size());
    if (helpersToWake == 0 || !isBusy.compareAndSet(false, true)) {
      for (int part = 0; part < parts; part++) {
        work.doPart(0, part);
      }
      work.finish(0);
      return;
    }
    this.work = work;
    this.parts = parts;
    owner = Thread.currentThread();
    unfinished.set(parts);
    unclaimed.set(parts);
    for (int i = 0; i < helpersToWake; i++) {
      LockSupport.unpark(helpers.get(i));
    }
    do {
      takeParts(0);
    } while (unclaimed.get()
        > 0); // Repeats only after a part has failed, because no helper may be left to claim the
    // rest.
    for (int spins = 0; unfinished.get() > 0; spins++) {
      if (spins < SPINS) {
        Thread.onSpinWait();
      } else {
        LockSupport.park(this);
      }
    }
    Throwable failed = failure;
    failure = null;
    this.work = null;
    isBusy.set(false);
    if (failed instanceof Error error) {
      throw error;
    }
    if (failed != null) {
      throw new IllegalStateException("a part of a parallel job failed", failed);
    }
  }

  private void help(int worker) {
    while (!isClosed) {
      if (unclaimed.get() > 0) {
        takeParts(worker);
      } else {
        LockSupport.park(this);
        Thread.interrupted(); // Clear the flag, or the thread would never park again.
      }
    }
  }

  private void takeParts(int worker) {
    int left = take();
    if (left == 0) {
      return;
    }
    // Neither field changes until the parts claimed here are finished.
    Work shared = Objects.requireNonNull(work);
    Thread waiting = owner;
    int taken = 0;
    try {
      for (; left > 0; left = take()) {
        taken++;
        shared.doPart(worker, parts - left);
      }
      shared.finish(worker);
    } catch (RuntimeException | Error failed) {
      failure = failed;
    }
    if (unfinished.addAndGet(-taken) == 0) {
      LockSupport.unpark(waiting);
    }
  }

  /** Claims a part if one is left; returns the number of unclaimed parts before the claim. */
  private int take() {
    int left = unclaimed.get();
    while (left > 0 && !unclaimed.compareAndSet(left, left - 1)) {
      left = unclaimed.get();
    }
    return left;
  }

  /** Stops the helpers. A job in progress is still completed. */
  @Override
  public void close() {
    isClosed = true;
    helpers.forEach(LockSupport::unpark);
  }
}
