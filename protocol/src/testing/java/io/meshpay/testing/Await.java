package io.meshpay.testing;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Waits in a test for another thread. It parks between checks, which leaves the CPU to the thread
 * that the test is waiting for.
 */
public final class Await {
  private static final long PARK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long PARK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long TIMEOUT_SECONDS = 240;

  /** Backoff: the pause between two checks is the time waited so far, divided by this. */
  private static final int BACKOFF_DIVISOR = 16;

  /** A condition whose check may throw. */
  @FunctionalInterface
  public interface Condition<E extends Exception> {
    boolean holds() throws E;
  }

  private Await() {}

  /**
   * Returns once the condition holds. Fails after four minutes, or if the thread is interrupted.
   */
  public static <E extends Exception> void until(Condition<E> condition) throws E {
    until(condition, () -> "the condition does not hold");
  }

  /** Like {@link #until(Condition)}, with a description of the state for the failure message. */
  public static <E extends Exception> void until(Condition<E> condition, Supplier<String> state)
      throws E {
    long startNanos = System.nanoTime();
    while (!condition.holds()) {
      long waitedNanos = System.nanoTime() - startNanos;
      if (waitedNanos > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
        fail("timed out after " + TIMEOUT_SECONDS + " s: " + state.get());
      }
      park(Math.clamp(waitedNanos / BACKOFF_DIVISOR, PARK_NANOS, PARK_NANOS_MAX));
    }
  }

  /** Parks briefly, in a loop that does more than check a condition. */
  public static void park() {
    park(PARK_NANOS);
  }

  private static void park(long nanos) {
    if (Thread.currentThread().isInterrupted()) {
      fail("interrupted while waiting for a condition");
    }
    LockSupport.parkNanos(nanos);
  }
}
