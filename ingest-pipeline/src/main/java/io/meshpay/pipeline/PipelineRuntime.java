package io.meshpay.pipeline;

import io.meshpay.pipeline.driver.DisruptorDriver;
import io.meshpay.pipeline.driver.PipelineDriver;
import io.meshpay.pipeline.driver.StagePlan;
import io.meshpay.pipeline.metrics.PipelineTimings;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The clock, timers and threads that a pipeline runs on.
 *
 * @param clockMicros the time in microseconds since the Unix epoch
 * @param timings records request latencies
 * @param driverFactory creates the driver that runs the stages
 */
public record PipelineRuntime(
    LongSupplier clockMicros,
    PipelineTimings timings,
    Function<StagePlan, PipelineDriver> driverFactory) {
  /** Creates a runtime that runs the stages on three or four threads. */
  public static PipelineRuntime threaded(
      LongSupplier clockMicros, PipelineTimings timings, ThreadFactory threads) {
    return new PipelineRuntime(clockMicros, timings, line -> new DisruptorDriver(line, threads));
  }
}
