package io.meshpay.load.engine;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Merges the counters and latency histograms of all load threads, for the last interval and in
 * total. Used by one thread, which is not a load thread.
 */
public final class LoadAggregator {
  private final List<LoadRecorder> recorders;
  private final Histogram[] interval;
  private final Histogram[] total;

  /**
   * @param rounds the number of latency histograms in each recorder
   */
  public LoadAggregator(List<LoadRecorder> recorders, int rounds) {
    this.recorders = List.copyOf(recorders);
    interval = new Histogram[rounds];
    total = new Histogram[rounds];
    for (int i = 0; i < rounds; i++) {
      interval[i] = histogram();
      total[i] = histogram();
    }
  }

  private static Histogram histogram() {
    return new Histogram(1, LoadRecorder.MICROS_MAX, LoadRecorder.SIGNIFICANT_DIGITS);
  }

  /** Collects the latencies recorded since the last sample. */
  public void sample() {
    for (int round = 0; round < interval.length; round++) {
      interval[round].reset();
      for (LoadRecorder recorder : recorders) {
        interval[round].add(recorder.round(round).getIntervalHistogram());
      }
      total[round].add(interval[round]);
    }
  }

  /** Returns the number of latencies recorded per payment. */
  public int rounds() {
    return interval.length;
  }

  /** Returns the latencies, in microseconds, between the last two samples. */
  public Histogram interval(int round) {
    return interval[round];
  }

  /** Returns all latencies, in microseconds, up to the last sample. */
  public Histogram total(int round) {
    return total[round];
  }

  public long done() {
    return recorders.stream().mapToLong(LoadRecorder::done).sum();
  }

  long doneInTime() {
    return recorders.stream().mapToLong(LoadRecorder::doneInTime).sum();
  }

  public long started() {
    return recorders.stream().mapToLong(LoadRecorder::started).sum();
  }

  public long late() {
    return recorders.stream().mapToLong(LoadRecorder::late).sum();
  }

  public long dropped() {
    return recorders.stream().mapToLong(LoadRecorder::dropped).sum();
  }

  public long batched() {
    return recorders.stream().mapToLong(LoadRecorder::batched).sum();
  }

  /** Returns the most frequent reason why payments were not batched; null if none was counted. */
  public @Nullable UnbatchedCause mainUnbatchedCause() {
    return Stream.of(UnbatchedCause.values())
        .filter(cause -> unbatched(cause) > 0)
        .max(Comparator.comparingLong(this::unbatched))
        .orElse(null);
  }

  private long unbatched(UnbatchedCause cause) {
    return recorders.stream().mapToLong(recorder -> recorder.unbatched(cause)).sum();
  }

  /** Returns the number of units with an outcome. */
  public long outcomes(int outcome) {
    return recorders.stream().mapToLong(recorder -> recorder.outcomes(outcome)).sum();
  }

  public long deferred() {
    return recorders.stream().mapToLong(LoadRecorder::deferred).sum();
  }

  public List<LoadRecorder> recorders() {
    return recorders;
  }
}
