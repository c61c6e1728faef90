package io.meshpay.pipeline.metrics;

import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import java.util.function.LongSupplier;

/**
 * Latency and batch-size histograms for each pipeline stage, readable from any thread. All times
 * are in nanoseconds from a monotonic clock.
 *
 * <p>Each histogram has one writer thread. The clock is read once per request, on arrival, and once
 * per step of a batch, regardless of its size.
 */
public final class PipelineTimings {
  /** The outcome of a request. */
  public enum Outcome {
    ANSWERED,
    REFUSED
  }

  /** A step in processing a batch. */
  public enum Step {
    VERIFY,
    /** Applying the batch to the ledger. */
    APPLY,
    /** Appending its changes to the journal. */
    APPEND,
    /** Fsyncing the journal. */
    JOURNAL,
    REPLY
  }

  /**
   * A stage that requests queue for. APPLY ends when the changes have been written to the journal.
   */
  public enum Stage {
    VERIFY,
    APPLY,
    COMMIT
  }

  private static final int OUTCOMES = Outcome.values().length;

  private final LongSupplier nanoClock;
  private final boolean isOn;
  private final SingleWriterHistogram[] requests =
      distributions(RequestKind.values().length * OUTCOMES, HistogramBuckets.NANOS);
  private final SingleWriterHistogram[] steps =
      distributions(Step.values().length, HistogramBuckets.NANOS);
  private final SingleWriterHistogram[] waits =
      distributions(Stage.values().length, HistogramBuckets.NANOS);
  private final SingleWriterHistogram[] batches =
      distributions(Stage.values().length, HistogramBuckets.COUNT);

  /**
   * Creates the histograms.
   *
   * @param isOn whether to record; disabled only to measure the cost of recording
   */
  public PipelineTimings(LongSupplier nanoClock, boolean isOn) {
    this.nanoClock = isOn ? nanoClock : () -> 0;
    this.isOn = isOn;
  }

  private static SingleWriterHistogram[] distributions(int number, HistogramBuckets scale) {
    SingleWriterHistogram[] made = new SingleWriterHistogram[number];
    for (int i = 0; i < number; i++) {
      made[i] = new SingleWriterHistogram(scale);
    }
    return made;
  }

  /**
   * Returns the latency from a request's arrival until its response is handed to the socket, in
   * nanoseconds.
   */
  public SingleWriterHistogram requests(RequestKind request, Outcome outcome) {
    return requests[request.ordinal() * OUTCOMES + outcome.ordinal()];
  }

  /**
   * Returns the duration of a step per batch, in nanoseconds. JOURNAL counts only fsyncs that had
   * changes to make durable.
   */
  public SingleWriterHistogram steps(Step step) {
    return steps[step.ordinal()];
  }

  /** Returns the time that each request was queued for a stage, in nanoseconds. */
  public SingleWriterHistogram waits(Stage stage) {
    return waits[stage.ordinal()];
  }

  /** Returns the batch sizes of a stage. */
  public SingleWriterHistogram batches(Stage stage) {
    return batches[stage.ordinal()];
  }

  /** Returns the current time, or 0 if recording is disabled. */
  public long now() {
    return nanoClock.getAsLong();
  }

  /** Records the size and duration of a batch on the verify thread. */
  public void verified(int messages, long startedNanos, long endedNanos) {
    if (isOn) {
      batches(Stage.VERIFY).record(messages);
      steps(Step.VERIFY).record(endedNanos - startedNanos);
    }
  }

  /** Records the size and duration of a batch on the apply thread. */
  public void applied(int messages, long startedNanos, long endedNanos) {
    if (isOn) {
      batches(Stage.APPLY).record(messages);
      steps(Step.APPLY).record(endedNanos - startedNanos);
    }
  }

  /** Records the size of a batch on the commit thread. */
  public void committed(int messages) {
    if (isOn) {
      batches(Stage.COMMIT).record(messages);
    }
  }

  /** Records the duration of a step of a batch. */
  public void step(Step step, long startedNanos, long endedNanos) {
    if (isOn) {
      steps(step).record(endedNanos - startedNanos);
    }
  }

  /**
   * Records the latencies of a request whose response has been sent. Called on the commit thread.
   */
  public void answered(Slot slot, long endedNanos) {
    if (isOn) {
      waits(Stage.VERIFY).record(slot.verifyStartedNanos - slot.arrivedNanos);
      waits(Stage.APPLY).record(slot.applyStartedNanos - slot.verifiedNanos);
      waits(Stage.COMMIT).record(slot.commitStartedNanos - slot.appendedNanos);
      requests(slot.kind(), slot.isRefused() ? Outcome.REFUSED : Outcome.ANSWERED)
          .record(endedNanos - slot.arrivedNanos);
    }
  }
}
