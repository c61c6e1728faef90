package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IntervalLogTest {
  private static final long SECOND_NANOS = 1_000_000_000;

  @Test
  void intervalsFollowTheMonotonicClock(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("run.hlog");
    AtomicLong nanos = new AtomicLong(-7 * SECOND_NANOS);
    Histogram latencies = new Histogram(3);
    latencies.recordValue(5);
    try (IntervalLog log =
        IntervalLog.create(file, Instant.parse("2027-01-01T00:00:00Z"), nanos::get)) {
      nanos.addAndGet(3 * SECOND_NANOS);
      log.add(latencies, SECOND_NANOS);
      nanos.addAndGet(SECOND_NANOS / 2);
      log.add(latencies, SECOND_NANOS / 2);
    }
    List<String> startsAndLengths =
        Files.readAllLines(file).stream()
            .filter(line -> line.matches("\\d.*"))
            .map(line -> line.substring(0, "0.000,0.000".length()))
            .toList();
    assertEquals(List.of("2.000,1.000", "3.000,0.500"), startsAndLengths);
  }
}
