package io.meshpay.simulator.engine;

import io.meshpay.client.session.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking client code deterministically, as a coroutine. The thread and the event scheduler
 * take turns and never run at the same time, so events happen one at a time and in the same order
 * in every run.
 */
public final class SimulatedThread implements Waiting {
  /** Thrown from a blocking call when the thread has been terminated. */
  public static final class TerminatedException extends InterruptedException {
    private static final long serialVersionUID = 1L;
  }

  /** The code that the thread runs. */
  @FunctionalInterface
  public interface Body {
    void execute(SimulatedThread simulatedThread) throws Exception;
  }

  /** Receives the thread's state changes, on the scheduler's thread. */
  public interface Observer {
    /** Called when the thread blocks. */
    void onBlocked();

    /**
     * Called when the thread exits without having been {@linkplain #end terminated}.
     *
     * @param why the uncaught exception, or null on normal completion
     */
    void onExited(@Nullable Throwable why);
  }

  private final EventScheduler timeline;
  private final Observer observer;
  private final Thread thread;
  private @Nullable Throwable failure;

  /** Numbers the sleeps, so that the timer of an interrupted one does not end the next. */
  private long sleeps;

  private boolean isWakeable;
  private volatile @Nullable Thread pausedScheduler;
  private volatile boolean isTerminated;
  private volatile boolean hasEnded;

  public SimulatedThread(EventScheduler timeline, Body body, Observer observer) {
    this.timeline = timeline;
    this.observer = observer;
    thread = Thread.ofVirtual().unstarted(() -> run(body));
  }

  private void run(Body body) {
    try {
      body.execute(this);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    hasEnded = true;
    LockSupport.unpark(yieldToScheduler());
  }

  /** Hands control back to the scheduler and returns its thread, which may be parked. */
  private @Nullable Thread yieldToScheduler() {
    Thread other = pausedScheduler;
    pausedScheduler = null;
    return other;
  }

  /** Starts the thread and runs it until it blocks or exits. */
  public void start() {
    pausedScheduler = Thread.currentThread();
    thread.start();
    awaitYield();
  }

  private void resume() {
    if (!hasEnded) {
      pausedScheduler = Thread.currentThread();
      LockSupport.unpark(thread);
      awaitYield();
    }
  }

  /** Blocks the scheduler's thread until this thread blocks or exits. */
  private void awaitYield() {
    while (pausedScheduler != null) {
      LockSupport.park(this);
    }
    if (isTerminated) {
      return;
    }
    if (hasEnded) {
      observer.onExited(failure);
    } else {
      observer.onBlocked();
    }
  }

  /** Blocks this thread until {@link #resume} is called. */
  private void pause() throws TerminatedException {
    throwIfTerminated();
    LockSupport.unpark(yieldToScheduler());
    while (pausedScheduler == null) {
      LockSupport.park(this);
    }
    throwIfTerminated();
  }

  /** Throws if this thread has been terminated. */
  public void throwIfTerminated() throws TerminatedException {
    if (isTerminated) {
      throw new TerminatedException();
    }
  }

  /** Terminates the thread at its current blocking call. */
  public void end() {
    isTerminated = true;
    resume();
  }

  /** Sleeps until {@link #wake} is called. */
  public void sleepUntilWoken() throws TerminatedException {
    sleeps++;
    isWakeable = true;
    pause();
  }

  /** Sleeps until {@link #wake} is called, or at most for the given time. */
  public void sleepUntilWoken(long micros) throws TerminatedException {
    long current = ++sleeps;
    isWakeable = true;
    timeline.after(
        micros,
        () -> {
          if (sleeps == current) {
            wake();
          }
        });
    pause();
  }

  /** Runs the thread now if it is in {@link #sleepUntilWoken}. */
  public void wake() {
    if (isWakeable) {
      isWakeable = false;
      resume();
    }
  }

  /** Waits without a timeout, because every flow ends by its own deadline. */
  @Override
  public void await(CompletableFuture<?> outcome, long millisMax) throws TerminatedException {
    if (!outcome.isDone()) {
      var _ = outcome.whenComplete((_, _) -> timeline.after(0, this::resume));
      pause();
    }
  }
}
