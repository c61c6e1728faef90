package io.meshpay.cluster.replica;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time for which a replica keeps its old segments after a request of a machine that copies it.
 * Thread-safe.
 */
final class CopyPause {
  /** A copier sends its requests back to back, so after this pause it has finished or failed. */
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final LongSupplier nanoClock;
  private volatile long endNanos;

  CopyPause(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    endNanos = nanoClock.getAsLong();
  }

  void restart() {
    endNanos = nanoClock.getAsLong() + PAUSE_NANOS;
  }

  boolean isOver() {
    return nanoClock.getAsLong() - endNanos >= 0;
  }
}
