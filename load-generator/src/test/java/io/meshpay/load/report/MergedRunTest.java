package io.meshpay.load.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

final class MergedRunTest {
  private static final RunMetadata NOTE = new RunMetadata("", Instant.EPOCH, "0");

  @TempDir private Path folder;

  /** Generator 1 makes many fast payments and generator 2 a few slow ones. */
  private static Histogram latencies(int number) {
    Histogram latency = new Histogram(1, 3_600_000_000L, 3);
    Random random = new Random(number);
    for (int i = 0; i < (number == 1 ? 9_950 : 50); i++) {
      latency.recordValue((number == 1 ? 1_000L : 500_000L) + random.nextInt(1_000));
    }
    return latency;
  }

  /** Writes the result of one of two generators, whose clocks are a day apart. */
  static Path write(Path file, String run, int number, Consumer<ObjectNode> edit)
      throws IOException {
    LoadResult sample = SampleRun.result();
    Histogram latency = latencies(number);
    long payments = latency.getTotalCount();
    Map<String, Long> failures = Map.of("TIMEOUT", (long) number);
    LoadCounts counts = new LoadCounts(payments, payments, 0, 0, 0, failures, Map.of(), Map.of());
    LoadResult result =
        new LoadResult(
            "committee of 4",
            "open",
            new LinkedHashMap<>(Map.of("token", "USD", "clients", number)),
            1_000_000_000,
            payments,
            payments,
            payments + number,
            0,
            0,
            0,
            number == 1 ? 4_950 : 50,
            failures,
            1,
            null,
            new LoadResult.Latencies(latency, latency, latency),
            List.of(PerSecondSample.of(1, counts, latency, 1, -1, 10)),
            List.of(),
            sample.cost(),
            new LinkedHashMap<>(),
            new LinkedHashMap<>(),
            new LoadResult.StateCheck(-1, payments, 10, -1, true, List.of()),
            sample.verification(),
            sample.openSsl(),
            sample.machine(),
            List.of(Threshold.parse("rate>=2500.5"), Threshold.parse("p99.9<1ms")),
            new GeneratorShare(run, number, 2, List.of(LatencyJson.encode(latency))),
            new LoadResult.Conditions(false, null, null, 0, 0, List.of()));
    RunMetadata note = new RunMetadata("night", Instant.EPOCH.plus(Duration.ofDays(number)), "1");
    ObjectNode json = (ObjectNode) RunDocument.parse(LoadJson.write(result, note)).json();
    edit.accept(json);
    return Files.writeString(file, json.toString());
  }

  private Path part(String name, String run, int number) throws IOException {
    return write(folder.resolve(name), run, number, _ -> {});
  }

  private static void assertRefused(String reason, Path... files) {
    var refusal =
        assertThrows(IllegalArgumentException.class, () -> MergedRun.read(List.of(files)));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal.getMessage());
  }

  @Test
  void percentilesAreThoseOfAllPayments() throws IOException {
    MergedRun run = MergedRun.read(List.of(part("b", "r", 2), part("a", "r", 1)));
    Histogram all = latencies(1);
    all.add(latencies(2));
    assertEquals(all, run.totals().latency());

    JsonNode json = RunDocument.parse(run.json(NOTE, List.of())).json();
    for (String pointer : List.of("/latencyMicros/payment", "/latencyMicros/order", "/seconds/0")) {
      // The mean of the two generators' p99 would be 250 ms.
      assertTrue(json.at(pointer + "/p99").asLong() < 2_000, pointer);
      assertEquals(all.getValueAtPercentile(99), json.at(pointer + "/p99").asLong());
      assertEquals(all.getValueAtPercentile(99.9), json.at(pointer + "/p999").asLong());
    }
    assertEquals(10_000, json.path("paymentsPerSecond").asDouble());
    assertEquals(10_000, json.at("/seconds/0/payments").asLong());
    assertEquals(10_003, json.path("offered").asLong());
    assertEquals(5_000, json.path("batched").asLong());
    assertEquals(49.99, json.path("batchedPercent").asDouble());
    assertTrue(run.text(List.of()).contains("50.0 % of the payments were batched"));
    assertEquals(3, json.at("/errors/TIMEOUT").asLong());
    assertEquals("night", json.path("label").asString());
    assertEquals("{\"generators\":2,\"token\":\"USD\"}", json.path("settings").toString());
    assertTrue(json.path("valid").asBoolean());
  }

  @Test
  void thresholdsOfTheGeneratorsApplyToTheWhole() throws IOException {
    MergedRun run = MergedRun.read(List.of(part("a", "r", 1), part("b", "r", 2)));
    assertEquals(
        List.of(Threshold.parse("rate>=5001"), Threshold.parse("p99.9<1ms")), run.thresholds());
    assertEquals(
        List.of(true, false),
        run.totals().check(run.thresholds()).stream().map(Threshold.Verdict::isMet).toList());
  }

  @Test
  void resultWithoutBatchCountHasNoBatches() throws IOException {
    Path old = write(folder.resolve("a"), "r", 1, json -> json.remove("batched"));
    MergedRun run = MergedRun.read(List.of(old, part("b", "r", 2)));
    assertEquals(50, RunDocument.parse(run.json(NOTE, List.of())).json().path("batched").asLong());
  }

  @Test
  void oneInvalidGeneratorInvalidatesTheRun() throws IOException {
    Path invalid = write(folder.resolve("b"), "r", 2, json -> json.put("valid", false));
    MergedRun run = MergedRun.read(List.of(part("a", "r", 1), invalid));
    assertFalse(run.isValid());
    assertTrue(run.text(List.of()).contains("INVALID"));
  }

  @Test
  void refusesAnythingButEachGeneratorOfOneRunOnce() throws IOException {
    Path first = part("a", "r", 1);
    Path second = part("b", "r", 2);
    assertRefused("generator 2 of 2 is missing", first);
    assertRefused("both the result of generator 1", first, second, first);
    assertRefused("both the result of generator 2", first, second, part("copy", "r", 2));
    assertRefused("different runs", first, part("other", "s", 2));
    assertRefused(
        "--generator", first, Files.writeString(folder.resolve("alone"), SampleRun.json("")));
    String merged = MergedRun.read(List.of(first, second)).json(NOTE, List.of());
    assertRefused("--generator", first, second, Files.writeString(folder.resolve("all"), merged));
  }

  @Test
  void refusesCorruptResults() throws IOException {
    Path first = part("a", "r", 1);
    Path file = folder.resolve("b");
    assertRefused("corrupt", first, write(file, "r", 2, json -> json.remove("offered")));
    assertRefused(
        "corrupt",
        first,
        write(file, "r", 2, json -> json.withObject("/seconds/0").put("histogram", "AAAA")));
    assertRefused(
        "does not match its count",
        first,
        write(file, "r", 2, json -> json.withObject("/latencyMicros/payment").put("count", 7)));
  }
}
