package io.meshpay.authority.status;

import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.metrics.PipelineTimings.Outcome;
import io.meshpay.pipeline.metrics.PipelineTimings.Stage;
import io.meshpay.pipeline.metrics.PipelineTimings.Step;
import io.meshpay.pipeline.request.RequestKind;
import java.util.Locale;
import java.util.stream.Stream;

/** Registers the latency and batch-size histograms of the request pipeline. */
final class TimingMetrics {
  private TimingMetrics() {}

  /**
   * @param common labels for every series, as alternating names and values
   */
  static void add(PipelineTimings timings, HistogramMetrics histograms, String... common) {
    for (RequestKind request : RequestKind.values()) {
      for (Outcome outcome : Outcome.values()) {
        histograms.add(
            "meshpay_request_seconds",
            "Time from receiving a request to passing its response to the socket, by"
                + " request type and outcome.",
            timings.requests(request, outcome),
            labels(common, "request", label(request), "outcome", label(outcome)));
      }
    }
    for (Stage stage : Stage.values()) {
      histograms.add(
          "meshpay_stage_wait_seconds",
          "Time that a message waited for a stage's thread.",
          timings.waits(stage),
          labels(common, "stage", label(stage)));
      histograms.add(
          "meshpay_batch_size",
          "Messages per batch in a stage.",
          timings.batches(stage),
          labels(common, "stage", label(stage)));
    }
    for (Step step : Step.values()) {
      histograms.add(
          "meshpay_step_seconds",
          "Time per batch in each step: verify (check signatures), apply (update the ledger), append"
              + " (write to the journal), journal (fsync), reply (sign and send responses).",
          timings.steps(step),
          labels(common, "step", label(step)));
    }
  }

  private static String[] labels(String[] common, String... own) {
    return Stream.concat(Stream.of(common), Stream.of(own)).toArray(String[]::new);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
