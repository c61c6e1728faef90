package io.meshpay.load.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class LatencyWindowsTest {
  private static final long MILLI_NANOS = 1_000_000;
  private static final long LIMIT_MICROS = 100_000;

  private long nowNanos = -7 * MILLI_NANOS;
  private long completed = 50;
  private final LatencyWindows windows = new LatencyWindows(nowNanos, completed);

  /** Samples every 10 ms. */
  private void pass(int millis, int completedPerSample, int inFlight, long p99Millis) {
    for (int i = 0; i < millis / 10; i++) {
      nowNanos += 10 * MILLI_NANOS;
      completed += completedPerSample;
      windows.sample(nowNanos, completed, inFlight, () -> 1000 * p99Millis);
    }
  }

  private void pay(int millis, long p99Millis) {
    pass(millis, 1, 1, p99Millis);
  }

  @Test
  void latencyAtTheLimitIsNotDegraded() {
    pay(4_000, 100);
    assertEquals(0, windows.recoveryNanos(LIMIT_MICROS));
    assertEquals(0, windows.degradedNanos(LIMIT_MICROS));
    assertEquals(10 * MILLI_NANOS, windows.longestPauseNanos());
  }

  @Test
  void resolvesAStallInWhichNothingCompletes() {
    pass(2_300, 0, 9, 0);
    pay(100, 2_300);
    pay(1_600, 20);
    assertEquals(2_310 * MILLI_NANOS, windows.longestPauseNanos());
    assertEquals(2_400 * MILLI_NANOS, windows.recoveryNanos(LIMIT_MICROS));
    assertEquals(2_400 * MILLI_NANOS, windows.degradedNanos(LIMIT_MICROS));
    assertEquals(2_310_000, windows.worstMicros());
  }

  @Test
  void slowWindowAfterASteadySecondDoesNotPostponeRecovery() {
    pay(400, 300);
    pay(800, 20); // Too short to count as recovered.
    pay(200, 101);
    pay(1_000, 20);
    pay(200, 500);
    assertEquals(1_400 * MILLI_NANOS, windows.recoveryNanos(LIMIT_MICROS));
    assertEquals(800 * MILLI_NANOS, windows.degradedNanos(LIMIT_MICROS));
    assertEquals(500_000, windows.worstMicros());
  }

  @Test
  void idleTimeIsNotAPause() {
    pass(3_000, 0, 0, 0);
    assertEquals(10 * MILLI_NANOS, windows.longestPauseNanos());
    assertEquals(0, windows.degradedNanos(LIMIT_MICROS));
  }
}
