package io.meshpay.authority;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Thread factory for the pipeline stages. Reports uncaught exceptions and waits for the threads to
 * terminate.
 */
final class PipelineThreads implements ThreadFactory {
  private final String authority;
  private final Consumer<Throwable> onFailure;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /**
   * @param onFailure receives uncaught exceptions, which the pipeline may already have reported
   */
  PipelineThreads(String authority, Consumer<Throwable> onFailure) {
    this.authority = authority;
    this.onFailure = onFailure;
  }

  /**
   * Returns whether the journal gets a dedicated thread, which requires a core not needed by the
   * other stages, the network and the verifier workers.
   */
  static boolean hasJournalThread(int cores) {
    return cores > 4;
  }

  @Override
  public Thread newThread(Runnable stage) {
    Thread thread = new Thread(stage, authority + "-stage-" + (threads.size() + 1));
    thread.setUncaughtExceptionHandler((ended, failure) -> onFailure.accept(failure));
    threads.add(thread);
    return thread;
  }

  /**
   * Waits for the threads to terminate. Their resources must stay open until then.
   *
   * @return whether all have terminated
   */
  boolean join(long timeoutMillis) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    boolean ended = true;
    for (Thread thread : threads) {
      TimeUnit.NANOSECONDS.timedJoin(thread, Math.max(1, deadlineNanos - System.nanoTime()));
      ended &= !thread.isAlive();
    }
    return ended;
  }
}
