package io.meshpay.load.lab;

import io.meshpay.load.lab.MeshBenchReport.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds the tables of {@code bench mesh} from the output of the lab scenarios {@code measure} and
 * {@code formation}. That output consists of a file named {@code figures} and each load test's JSON
 * result.
 */
final class MeshBenchParser {
  /** Must match the scenario script. */
  private static final int SECONDS_PER_RELAY_FAILURE = 5;

  private final Path folder;
  private final Table payments =
      new Table(
          "payments",
          "One payment at a time; frames and bytes per payment, over all radios, minus"
              + " idle traffic",
          "thrift",
          "hops",
          "payments",
          "p50Millis",
          "p95Millis",
          "p99Millis",
          "frames",
          "bytes");
  private final Table idle = new Table("idle", "Idle traffic", "framesPerSecond", "bytesPerSecond");
  private final Table throughput =
      new Table("throughput", "Concurrent payments over one hop", "paymentsPerSecond");
  private final Table convergence =
      new Table("convergence", "Ping time, including path discovery", "hops", "medianMillis");
  private final Table healing =
      new Table(
          "healing",
          "Slowest payment after each relay failure",
          "paymentsPerSecond",
          "deaths",
          "medianMillis",
          "maxMillis",
          "failed");
  private final Table formation =
      new Table(
          "formation",
          "Time until the first node reaches the last, with one node joining every 0.5 s",
          "nodes",
          "seconds",
          "hops");
  private double idleFramesPerSecond;
  private double idleBytesPerSecond;

  private MeshBenchParser(Path folder) {
    this.folder = folder;
  }

  /** Returns the tables that contain measurements. */
  static List<Table> read(Path folder) throws IOException {
    return new MeshBenchParser(folder).tables();
  }

  private List<Table> tables() throws IOException {
    Path figures = folder.resolve("figures");
    for (String line : Files.exists(figures) ? Files.readAllLines(figures) : List.<String>of()) {
      String[] words = line.strip().split(" +");
      addMeasurement(
          words[0], words[1], Stream.of(words).skip(2).mapToDouble(Double::parseDouble).toArray());
    }
    if (Files.exists(folder.resolve("throughput.json"))) {
      throughput.add(load("throughput").path("paymentsPerSecond").asDouble());
    }
    return Stream.of(payments, idle, throughput, convergence, healing, formation)
        .filter(table -> !table.rows().isEmpty())
        .toList();
  }

  private void addMeasurement(String kind, String condition, double[] values) throws IOException {
    switch (kind) {
      case "air" -> addTraffic(condition, values[2] - values[0], values[3] - values[1], values[4]);
      case "convergence" -> convergence.add(Long.valueOf(condition), median(values));
      case "healing" -> healing(Long.parseLong(condition), (int) values[0]);
      case "formation" -> formation.add(Long.valueOf(condition), values[0], (long) values[1]);
      default -> throw new IOException("unknown measurement in the lab's output: " + kind);
    }
  }

  /**
   * @param name {@code idle}, which must come first, or the airtime-saving mode and hop count, such
   *     as {@code on-4}
   */
  private void addTraffic(String name, double frames, double bytes, double seconds)
      throws IOException {
    if (name.equals("idle")) {
      idleFramesPerSecond = frames / seconds;
      idleBytesPerSecond = bytes / seconds;
      idle.add(idleFramesPerSecond, Math.round(idleBytesPerSecond));
      return;
    }
    JsonNode run = load(name);
    JsonNode micros = run.at("/latencyMicros/payment/percentiles");
    long withWarmUp = run.at("/check/acknowledged").asLong();
    payments.add(
        name.split("-")[0],
        Long.valueOf(name.split("-")[1]),
        run.path("payments").asLong(),
        millis(micros.path("50.0")),
        millis(micros.path("95.0")),
        millis(micros.path("99.0")),
        (frames - seconds * idleFramesPerSecond) / withWarmUp,
        Math.round((bytes - seconds * idleBytesPerSecond) / withWarmUp));
  }

  private void healing(long rate, int deaths) throws IOException {
    JsonNode run = load("healing-" + rate);
    double[] slowest = new double[deaths];
    for (JsonNode second : run.path("seconds")) {
      // The first relay fails after the first second is reported.
      int death =
          Math.clamp(
              (second.path("second").asInt() - 2) / SECONDS_PER_RELAY_FAILURE, 0, deaths - 1);
      slowest[death] = Math.max(slowest[death], millis(second.path("max")));
    }
    long failed =
        run.path("errors").valueStream().mapToLong(JsonNode::asLong).sum()
            + run.path("dropped").asLong();
    healing.add(
        rate, deaths, median(slowest), millis(run.at("/latencyMicros/payment/max")), failed);
  }

  private JsonNode load(String name) throws IOException {
    return JsonMapper.shared().readTree(Files.readString(folder.resolve(name + ".json")));
  }

  private static double millis(JsonNode micros) {
    return micros.asDouble(0) / 1e3;
  }

  private static double median(double[] values) {
    return Arrays.stream(values).sorted().skip(values.length / 2).findFirst().orElse(Double.NaN);
  }
}
