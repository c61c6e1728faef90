package io.meshpay.pipeline.apply;

import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Step;
import io.meshpay.pipeline.request.BatchHandler;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.response.CommitStage;

/**
 * The pipeline stage that submits a batch's changes to the {@link CommitPort}. {@link CommitStage}
 * waits for the outcome before any response is sent.
 */
public final class JournalStage implements BatchHandler {
  private final CommitPort port;
  private final PipelineTimings timings;

  public JournalStage(CommitPort port, PipelineTimings timings) {
    this.port = port;
    this.timings = timings;
  }

  @Override
  public void handle(Slot[] batch, int size) {
    long startedNanos = timings.now();
    port.submit(batch, size);
    long endedNanos = timings.now();
    for (int i = 0; i < size; i++) {
      batch[i].appendedNanos = endedNanos;
    }
    timings.step(Step.APPEND, startedNanos, endedNanos);
  }
}
