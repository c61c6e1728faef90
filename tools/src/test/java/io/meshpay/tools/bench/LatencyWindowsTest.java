package io.meshpay.tools.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class LatencyWindowsTest {
  private final LatencyWindows windows = new LatencyWindows();

  @Test
  void degradationEndsWithLastSlowWindow() {
    windows.add(-200, 10);
    windows.add(0, 20);
    windows.add(200, 500);
    windows.add(400, 39); // Just under twice the baseline.
    windows.add(600, 40);
    windows.add(800, 12);
    assertEquals(20, windows.baselineMicros(0));
    assertEquals(600, windows.degradedNanos(0));
    assertEquals(500, windows.worstMicros(0));
  }

  @Test
  void smallIncreaseIsNotDegradation() {
    windows.add(0, 20);
    windows.add(200, 21);
    assertEquals(0, windows.degradedNanos(0));
  }
}
