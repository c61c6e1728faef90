package io.meshpay.load.report;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;

/**
 * Writes a load test's per-second latencies in HdrHistogram's interval log format ({@code .hlog}).
 * Values are in microseconds, and the interval maxima in milliseconds.
 */
public final class IntervalLog implements AutoCloseable {
  private static final double MICROS_PER_MILLI = 1e3;

  private final HistogramLogWriter writer;
  private final LongSupplier nanoClock;
  private final long baseNanos;

  private IntervalLog(HistogramLogWriter writer, long baseMillis, LongSupplier nanoClock) {
    this.writer = writer;
    this.nanoClock = nanoClock;
    baseNanos = nanoClock.getAsLong();
    writer.outputLogFormatVersion();
    writer.outputComment("[Latencies of payments in microseconds]");
    writer.setBaseTime(baseMillis);
    writer.outputBaseTime(baseMillis);
    writer.outputStartTime(baseMillis);
    writer.outputLegend();
  }

  /**
   * Creates the log file, overwriting any existing one.
   *
   * @param nanoClock times the intervals, because the wall clock can be stepped during a run
   */
  public static IntervalLog create(Path file, Instant now, LongSupplier nanoClock)
      throws FileNotFoundException {
    return new IntervalLog(new HistogramLogWriter(file.toFile()), now.toEpochMilli(), nanoClock);
  }

  /** Appends the histogram of an interval that lasted {@code nanos} and ends now. */
  public void add(Histogram interval, long nanos) {
    double end = (nanoClock.getAsLong() - baseNanos) / 1e9;
    writer.outputIntervalHistogram(Math.max(0, end - nanos / 1e9), end, interval, MICROS_PER_MILLI);
  }

  /** Writes a percentile file ({@code .hgrm}): milliseconds by percentile. */
  public static void writePercentiles(Path file, Histogram latency) throws IOException {
    try (PrintStream out = new PrintStream(file.toFile(), StandardCharsets.UTF_8)) {
      latency.outputPercentileDistribution(out, MICROS_PER_MILLI);
    }
  }

  @Override
  public void close() {
    writer.close();
  }
}
