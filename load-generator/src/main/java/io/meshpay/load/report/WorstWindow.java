package io.meshpay.load.report;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@value #SECONDS} consecutive seconds of a run in which the fewest payments completed.
 *
 * @param startSecond the seconds between the start of the measurement and that of the window
 * @param percentBelowMean how far its rate is below that of the whole run
 */
record WorstWindow(int startSecond, double paymentsPerSecond, double percentBelowMean) {
  static final int SECONDS = 10;

  /** A final sample that is short by no more than this counts as a whole second. */
  private static final double TOLERANCE_SECONDS = 0.05;

  /** Returns the earliest of the worst windows; null if the run is shorter than a window. */
  static @Nullable WorstWindow of(LoadResult result) {
    return of(result.series(), result.nanos() / 1e9, result.paymentsPerSecond());
  }

  static @Nullable WorstWindow of(List<PerSecondSample> series, double seconds, double mean) {
    int whole = Math.min(series.size(), (int) (seconds + TOLERANCE_SECONDS));
    if (whole < SECONDS) {
      return null;
    }
    long fewest = Long.MAX_VALUE;
    int start = 0;
    for (int first = 0; first + SECONDS <= whole; first++) {
      long payments = LoadResult.payments(series.subList(first, first + SECONDS));
      if (payments < fewest) {
        fewest = payments;
        start = first;
      }
    }
    double rate = fewest / (double) SECONDS;
    return new WorstWindow(start, rate, rate >= mean ? 0 : 100 * (1 - rate / mean));
  }
}
