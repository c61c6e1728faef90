package io.meshpay.tools.bench;

import java.util.ArrayList;
import java.util.List;

/**
 * Records p99 payment latency in short time windows, to measure how long a fault degrades it.
 * Written by a single thread.
 */
final class LatencyWindows {
  /** Latency counts as degraded from this multiple of the baseline. */
  private static final int DEGRADATION_FACTOR = 2;

  /**
   * One time window.
   *
   * @param endNanos the end time, on the caller's clock
   * @param p99Micros the p99 latency of the payments that completed in the window
   */
  private record Window(long endNanos, long p99Micros) {}

  private final List<Window> windows = new ArrayList<>();

  void add(long endNanos, long p99Micros) {
    windows.add(new Window(endNanos, p99Micros));
  }

  /** Returns the highest p99 of the windows that ended by the given time. */
  long baselineMicros(long untilNanos) {
    return windows.stream()
        .filter(window -> window.endNanos - untilNanos <= 0)
        .mapToLong(Window::p99Micros)
        .max()
        .orElse(0);
  }

  /** Returns the highest p99 of the windows that ended after the given time. */
  long worstMicros(long sinceNanos) {
    return windows.stream()
        .filter(window -> window.endNanos - sinceNanos > 0)
        .mapToLong(Window::p99Micros)
        .max()
        .orElse(0);
  }

  /**
   * Returns the time from the fault to the end of the last window whose p99 was at least twice the
   * baseline.
   */
  long degradedNanos(long faultNanos) {
    long limit = DEGRADATION_FACTOR * baselineMicros(faultNanos);
    return windows.stream()
        .filter(window -> window.endNanos - faultNanos > 0 && window.p99Micros >= limit)
        .mapToLong(window -> window.endNanos - faultNanos)
        .max()
        .orElse(0);
  }
}
