package io.meshpay.node.run;

import io.meshpay.protocol.file.FailureText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes resources in the reverse order of opening, on shutdown or after a partially failed
 * startup. A failing step does not prevent the remaining steps.
 */
public final class ShutdownSteps {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownSteps.class);

  private static final long LATE_MILLIS = 1_000;

  private final Deque<Named> steps = new ArrayDeque<>();
  private final LongSupplier nanoClock;
  private boolean isClosed;

  public ShutdownSteps() {
    this(System::nanoTime);
  }

  ShutdownSteps(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Closes one resource. */
  @FunctionalInterface
  public interface Step {
    /**
     * Closes the resource and waits for completion.
     *
     * @param millisLeft the timeout
     * @throws Exception on timeout or failure
     */
    void close(long millisLeft) throws Exception;
  }

  private record Named(String what, Step step, boolean isTimed) {}

  /**
   * Registers a resource that was just opened. If shutdown has already started, closes the resource
   * immediately.
   */
  public void add(String what, Step step) {
    push(new Named(what, step, true));
  }

  /** Like {@link #add}, for work that grows with the data. It does not use up the timeout. */
  public void addUntimed(String what, Step step) {
    push(new Named(what, step, false));
  }

  private synchronized void push(Named step) {
    steps.push(step);
    if (isClosed) {
      var _ = close(LATE_MILLIS);
    }
  }

  /**
   * Closes all resources. A second call does nothing.
   *
   * @return whether every step succeeded within the timeout
   */
  public synchronized boolean close(long timeoutMillis) {
    isClosed = true;
    long deadlineNanos = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    boolean succeeded = true;
    while (!steps.isEmpty()) {
      Named next = steps.pop();
      long nanosLeft = deadlineNanos - nanoClock.getAsLong();
      try {
        next.step().close(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanosLeft)));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        succeeded = false;
      } catch (Exception e) {
        LOG.warn("failed to stop {}: {}", next.what(), FailureText.describe(e));
        succeeded = false;
      }
      if (!next.isTimed()) {
        deadlineNanos = nanoClock.getAsLong() + nanosLeft;
      }
    }
    return succeeded;
  }
}
