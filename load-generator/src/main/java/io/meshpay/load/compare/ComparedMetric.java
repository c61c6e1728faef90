package io.meshpay.load.compare;

import io.meshpay.load.report.RunDocument;
import java.util.OptionalDouble;
import tools.jackson.databind.JsonNode;

/** A metric by which load test runs are compared, such as throughput or p99 latency. */
enum ComparedMetric {
  THROUGHPUT("throughput", "payments/s", "/paymentsPerSecond", 1, 0, Better.HIGHER),
  P50("latency p50", "ms", "/latencyMicros/payment/p50", 1e-3, 2, Better.LOWER),
  P99("latency p99", "ms", "/latencyMicros/payment/p99", 1e-3, 2, Better.LOWER),
  P999("latency p99.9", "ms", "/latencyMicros/payment/p999", 1e-3, 2, Better.LOWER),
  AUTHORITY_CPU(
      "CPU of the authority", "µs a payment", "/cpuMicrosPerPayment/authority", 1, 1, Better.LOWER),
  GENERATOR_CPU(
      "CPU of the generator", "µs a payment", "/cpuMicrosPerPayment/generator", 1, 1, Better.LOWER),
  /** The machine's reference speed. If it differs, the machine itself was faster or slower. */
  YARDSTICK(
      "yardstick",
      "verifications/s of a core",
      "/singleVerificationsPerSecond",
      1,
      0,
      Better.NEITHER),
  /** CPU steal time. If it is large or differs, the runs are unreliable. */
  STEAL("steal", "% of the processors' time", "/stealPercent", 1, 1, Better.NEITHER),
  /** Like the yardstick, but independent of MeshPay's verifier. */
  OPENSSL(
      "reference speed V",
      "OpenSSL verifications/s of a core",
      "/opensslVerificationsPerSecond",
      1,
      0,
      Better.NEITHER),
  WORST_WINDOW("worst 10 s", "payments/s", "/worstWindow/paymentsPerSecond", 1, 0, Better.HIGHER),
  WORST_WINDOW_DROP(
      "drop in the worst 10 s",
      "% below the mean",
      "/worstWindow/percentBelowMean",
      1,
      1,
      Better.LOWER),
  /** A start that recurs points to scheduled work, such as a snapshot. */
  WORST_WINDOW_START(
      "start of the worst 10 s", "s", "/worstWindow/startSecond", 1, 0, Better.NEITHER);

  /** Whether higher or lower values are better. */
  enum Better {
    HIGHER,
    LOWER,
    NEITHER
  }

  private final String title;
  private final String unit;
  private final String pointer;
  private final double factor;
  private final int decimals;
  private final Better better;

  ComparedMetric(
      String title, String unit, String pointer, double factor, int decimals, Better better) {
    this.title = title;
    this.unit = unit;
    this.pointer = pointer;
    this.factor = factor;
    this.decimals = decimals;
    this.better = better;
  }

  String title() {
    return title;
  }

  String unit() {
    return unit;
  }

  /** Returns the number of decimals to display. */
  int decimals() {
    return decimals;
  }

  /** Returns the metric's value in a run; empty if the run does not have it. */
  OptionalDouble of(RunDocument run) {
    JsonNode value = run.json().at(pointer);
    return value.isNumber() ? OptionalDouble.of(value.asDouble() * factor) : OptionalDouble.empty();
  }

  /** Returns a short verdict on a difference, such as "better". */
  String verdict(MeanDifference difference) {
    if (!difference.isKnown()) {
      return "too few runs to tell";
    }
    if (!difference.isSignificant()) {
      return "no significant difference";
    }
    boolean isHigher = difference.absolute() > 0;
    return switch (better) {
      case HIGHER -> isHigher ? "better" : "worse";
      case LOWER -> isHigher ? "worse" : "better";
      case NEITHER -> isHigher ? "higher" : "lower";
    };
  }
}
