package io.meshpay.node.run;

import io.micrometer.core.instrument.FunctionCounter;
import java.util.function.DoubleSupplier;

/**
 * Builds function counters that keep their source alive, as {@code Gauge.builder(name, supplier)}
 * does for gauges.
 *
 * <p>Micrometer 1.17.2 holds the object of {@code builder(name, object, function)} in a weak
 * reference, and only the function strongly. Once the object is collected, {@code DefaultGauge}
 * returns NaN and {@code CumulativeFunctionCounter} repeats its last value, so no alert on either
 * can fire. {@code ArchitectureTest} therefore forbids those methods.
 */
public final class FunctionCounters {
  private FunctionCounters() {}

  public static FunctionCounter.Builder<?> builder(String name, DoubleSupplier count) {
    // The function captures the supplier; DoubleSupplier::getAsDouble would not.
    return FunctionCounter.builder(name, count, _ -> count.getAsDouble());
  }
}
