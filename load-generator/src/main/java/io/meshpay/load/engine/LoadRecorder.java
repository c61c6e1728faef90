package io.meshpay.load.engine;

import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.Recorder;

/**
 * Records the outcome counters and latency histograms of one load thread. Only that thread writes,
 * without allocating or blocking; another thread reads once a second.
 */
public final class LoadRecorder {
  /** The outcome of a successful unit. Every other outcome is a failure. */
  public static final int DONE = 0;

  /** The outcome of a unit that was still in flight when its phase stopped waiting. */
  public static final int UNFINISHED = 248;

  /** The number of distinct outcome codes. */
  public static final int OUTCOMES = 256;

  /** A precision of 0.1 %, far below the noise of any machine. */
  static final int SIGNIFICANT_DIGITS = 3;

  /** One hour. Longer latencies are recorded as one hour. */
  static final long MICROS_MAX = 3_600_000_000L;

  private static final int STARTED = OUTCOMES;
  private static final int LATE = OUTCOMES + 1;
  private static final int DROPPED = OUTCOMES + 2;
  private static final int BATCHED = OUTCOMES + 3;
  private static final int DONE_IN_TIME = OUTCOMES + 4;
  private static final int DEFERRED = OUTCOMES + 5;
  private static final int UNBATCHED = OUTCOMES + 6;

  private final AtomicLongArray counts =
      new AtomicLongArray(UNBATCHED + UnbatchedCause.values().length);
  private final Recorder[] rounds;

  /**
   * @param rounds the number of latency histograms: 0 is for the whole unit, and the work defines
   *     the others
   */
  public LoadRecorder(int rounds) {
    this.rounds = new Recorder[rounds];
    for (int i = 0; i < rounds; i++) {
      this.rounds[i] = new Recorder(1, MICROS_MAX, SIGNIFICANT_DIGITS);
    }
  }

  /** Records a latency; less than a microsecond counts as zero. */
  public void record(int round, long nanos) {
    rounds[round].recordValue(micros(nanos));
  }

  /** Records the same latency for several units. */
  public void record(int round, long nanos, int units) {
    if (units > 0) { // Even a count of zero would change the maximum.
      rounds[round].recordValueWithCount(micros(nanos), units);
    }
  }

  private static long micros(long nanos) {
    return Math.clamp(nanos / 1000, 0, MICROS_MAX);
  }

  /** Counts payments that were confirmed in a batch. */
  public void countBatched(long payments) {
    add(BATCHED, payments);
  }

  /** Counts payments that were not confirmed in a batch. */
  public void countUnbatched(UnbatchedCause cause, long payments) {
    add(UNBATCHED + cause.ordinal(), payments);
  }

  /** Counts requests for votes that an authority deferred because of the payer's quota. */
  public void countDeferred(long requests) {
    add(DEFERRED, requests);
  }

  long deferred() {
    return counts.get(DEFERRED);
  }

  /** Counts an outcome: {@link #DONE}, or a code of the work below {@link #OUTCOMES}. */
  public void count(int outcome) {
    add(outcome, 1);
  }

  void countDoneInTime() {
    add(DONE_IN_TIME, 1);
  }

  void countStarted() {
    add(STARTED, 1);
  }

  void countLate() {
    add(LATE, 1);
  }

  void countDropped(long units) {
    add(DROPPED, units);
  }

  private void add(int index, long more) {
    // One writer: no need for an atomic addition.
    counts.lazySet(index, counts.getPlain(index) + more);
  }

  /** Returns the number of units with this outcome so far. */
  public long outcomes(int outcome) {
    return counts.get(outcome);
  }

  /** Returns the number of successful units so far. */
  public long done() {
    return counts.get(DONE);
  }

  /** Returns the number of units that succeeded before the end of the phase. */
  long doneInTime() {
    return counts.get(DONE_IN_TIME);
  }

  long unbatched(UnbatchedCause cause) {
    return counts.get(UNBATCHED + cause.ordinal());
  }

  public long started() {
    return counts.get(STARTED);
  }

  /** Returns the number of open-loop units that started more than a millisecond late. */
  public long late() {
    return counts.get(LATE);
  }

  /** Returns the number of open-loop units that were dropped because too many were waiting. */
  public long dropped() {
    return counts.get(DROPPED);
  }

  public long batched() {
    return counts.get(BATCHED);
  }

  /** Returns the recorder of one latency, from which the reader takes interval histograms. */
  Recorder round(int round) {
    return rounds[round];
  }
}
