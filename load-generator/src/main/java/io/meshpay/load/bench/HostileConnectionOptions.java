package io.meshpay.load.bench;

import io.meshpay.load.hostile.HostileConnectionPlan;
import picocli.CommandLine.Option;

/**
 * Options that add hostile connections (slow readers and connection churn) during the measurement.
 */
final class HostileConnectionOptions {
  /** Fixed, so that every run uses the same mix. */
  private static final long SEED = 1;

  @Option(
      names = "--slow-readers",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of connections that send requests but never read a response. Together"
              + " they send 10,000 requests per second (default: ${DEFAULT-VALUE}).")
  private int slowReaders;

  @Option(
      names = "--churn",
      paramLabel = "R",
      defaultValue = "0",
      description =
          "Number of short-lived connections to open per second. Each connection is"
              + " closed or reset immediately, or is closed after it has sent half a frame or"
              + " one request (default: ${DEFAULT-VALUE}).")
  private int churnPerSecond;

  /**
   * Builds the plan from the options.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  HostileConnectionPlan plan() {
    return new HostileConnectionPlan(slowReaders, churnPerSecond, SEED);
  }
}
