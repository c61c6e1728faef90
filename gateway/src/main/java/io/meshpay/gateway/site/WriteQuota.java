package io.meshpay.gateway.site;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Rate-limits the permanent rows that a caller can add without moving money, so that none can fill
 * the disk. It is a leaky bucket for each caller, of which there is one for each login.
 * Thread-safe.
 */
public final class WriteQuota {
  static final int BURST_ROWS = 1_000;

  /** Faster than a person can keep up. */
  static final int ROW_INTERVAL_SECONDS = 10;

  private final LongSupplier nanoClock;
  private final Map<String, Long> emptyAtNanos = new HashMap<>();

  WriteQuota(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Counts a row that is about to be stored.
   *
   * @throws IOException over the limit. Unlike a refusal, that is no outcome and needs no row, and
   *     the caller repeats the request
   */
  public synchronized void take(String caller) throws IOException {
    long nowNanos = nanoClock.getAsLong();
    long intervalNanos = TimeUnit.SECONDS.toNanos(ROW_INTERVAL_SECONDS);
    long levelNanos =
        Math.max(0, emptyAtNanos.getOrDefault(caller, nowNanos) - nowNanos) + intervalNanos;
    if (levelNanos > BURST_ROWS * intervalNanos) {
      throw new IOException(
          "%s has sent too many requests that move no money; repeat this one in %d seconds"
              .formatted(caller, ROW_INTERVAL_SECONDS));
    }
    emptyAtNanos.put(caller, nowNanos + levelNanos);
  }
}
