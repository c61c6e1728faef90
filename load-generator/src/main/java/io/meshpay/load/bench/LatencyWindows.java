package io.meshpay.load.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Records payment latency in short time windows, and the pauses in which no payment completes, for
 * one period that starts with a fault or, as a control, without one. Written by a single thread.
 */
final class LatencyWindows {
  private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Latency has recovered once it stays within the limit for this long. */
  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * One time window. Its times count from the start of the period.
   *
   * @param latencyMicros the p99 latency of the payments that completed in the window, or the
   *     longest pause if that is higher: a window in which nothing completes is not a fast one
   */
  private record Window(long startNanos, long endNanos, long latencyMicros) {}

  private final List<Window> windows = new ArrayList<>();
  private final long originNanos;
  private long completed;
  private long progressNanos;
  private long windowPauseNanos;
  private long longestPauseNanos;

  /** Starts a period. The arguments are those of {@link #sample}. */
  LatencyWindows(long nowNanos, long completed) {
    originNanos = nowNanos;
    this.completed = completed;
  }

  /**
   * Records a sample. The sampling interval is the resolution of the pauses.
   *
   * @param completedNow the number of payments completed so far
   * @param p99Micros returns the p99 latency since its last call; called at the end of a window
   */
  void sample(long nowNanos, long completedNow, long inFlight, LongSupplier p99Micros) {
    long elapsed = nowNanos - originNanos;
    windowPauseNanos = Math.max(windowPauseNanos, elapsed - progressNanos);
    longestPauseNanos = Math.max(longestPauseNanos, windowPauseNanos);
    if (completedNow > completed || inFlight == 0) {
      completed = completedNow;
      progressNanos = elapsed;
    }
    if (elapsed - observedNanos() >= WINDOW_NANOS) {
      long latency = Math.max(p99Micros.getAsLong(), windowPauseNanos / 1000);
      windows.add(new Window(observedNanos(), elapsed, latency));
      windowPauseNanos = 0;
    }
  }

  /** Returns the total length of the finished windows. */
  private long observedNanos() {
    return windows.isEmpty() ? 0 : windows.getLast().endNanos;
  }

  /** Returns the longest time in which payments were in flight and none completed. */
  long longestPauseNanos() {
    return longestPauseNanos;
  }

  /** Returns the highest latency of a window. */
  long worstMicros() {
    return windows.stream().mapToLong(Window::latencyMicros).max().orElse(0);
  }

  /**
   * Returns the time until latency first stays within the limit for a second, or else until the end
   * of the last slow window. A later slow window counts only in {@link #degradedNanos}.
   */
  long recoveryNanos(long limitMicros) {
    long recovered = 0;
    for (Window window : windows) {
      if (window.latencyMicros > limitMicros && window.startNanos - recovered < STEADY_NANOS) {
        recovered = window.endNanos;
      }
    }
    return recovered;
  }

  /** Returns the total length of the windows whose latency exceeds the limit. */
  long degradedNanos(long limitMicros) {
    return windows.stream()
        .filter(window -> window.latencyMicros > limitMicros)
        .mapToLong(window -> window.endNanos - window.startNanos)
        .sum();
  }
}
