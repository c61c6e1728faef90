package io.meshpay.node.run;

import io.meshpay.mesh.fair.Limit;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.Locale;

/**
 * Registers the process metrics that every node exports: JVM, CPU, file descriptors, uptime and
 * limits.
 */
public final class ProcessMetrics implements AutoCloseable {
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();

  public ProcessMetrics(MeterRegistry registry) {
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    gcMetrics.bindTo(registry);
    for (Limit limit : Limit.values()) {
      FunctionCounters.builder("meshpay.limit.reached", limit::count)
          .tag("limit", limit.name().toLowerCase(Locale.ROOT))
          .description(
              "Requests, messages and connections that a limit has refused, delayed or evicted.")
          .register(registry);
    }
  }

  @Override
  public void close() {
    gcMetrics.close();
  }
}
