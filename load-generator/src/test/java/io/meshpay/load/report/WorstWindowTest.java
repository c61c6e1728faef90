package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WorstWindowTest {
  /** Builds a time series from pairs of a number of seconds and their rate. */
  private static List<PerSecondSample> series(int... pairs) {
    List<PerSecondSample> series = new ArrayList<>();
    for (int pair = 0; pair < pairs.length; pair += 2) {
      LoadCounts counts = new LoadCounts(pairs[pair + 1], 0, 0, 0, 0, Map.of(), Map.of(), Map.of());
      for (int i = 0; i < pairs[pair]; i++) {
        series.add(new PerSecondSample(series.size() + 1, counts, 0, 0, 0, 0, 0, -1, -1));
      }
    }
    return series;
  }

  @Test
  void findsTheWindowAtAnyOffset() {
    assertEquals(new WorstWindow(0, 40, 50), WorstWindow.of(series(10, 40, 20, 100), 30, 80));
    assertEquals(
        new WorstWindow(7, 40, 50), WorstWindow.of(series(7, 100, 10, 40, 13, 100), 30, 80));
    assertEquals(new WorstWindow(20, 40, 50), WorstWindow.of(series(20, 100, 10, 40), 30, 80));
  }

  @Test
  void ignoresPartialLastSecond() {
    assertEquals(new WorstWindow(0, 100, 0), WorstWindow.of(series(11, 100, 1, 60), 11.6, 100));
    assertNull(WorstWindow.of(series(9, 100, 1, 60), 9.6, 100));
  }

  @Test
  void runWithoutPaymentsHasNoDrop() {
    assertEquals(new WorstWindow(0, 0, 0), WorstWindow.of(series(10, 0), 9.99, 0));
  }
}
