package io.meshpay.load.report;

import static io.meshpay.load.Preconditions.require;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Formatter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The results of all generators of one run, merged into one result. Counts are summed, and
 * percentiles are read from the sum of the histograms. The generators started on one signal, so
 * their seconds are matched by index, and no wall clock is compared.
 */
public final class MergedRun {
  private final List<JsonNode> parts;
  private final LoadResult.Latencies latencies;
  private final Map<String, Long> failures;
  private final LoadTotals totals;
  private final List<PerSecondSample> series = new ArrayList<>();

  private MergedRun(List<JsonNode> parts) {
    this.parts = parts;
    latencies = new LoadResult.Latencies(round("order"), round("confirmation"), round("payment"));
    failures = failures(parts);
    totals =
        new LoadTotals(
            Math.round(1e9 * max(parts, "/durationSeconds")),
            sum(parts, "/payments"),
            sum(parts, "/offered"),
            sum(parts, "/dropped"),
            failures.values().stream().mapToLong(Long::longValue).sum(),
            LoadTotals.timedOut(failures),
            latencies.payment());
    int seconds = parts.stream().mapToInt(part -> part.path("seconds").size()).max().orElse(0);
    for (int i = 0; i < seconds; i++) {
      series.add(second(i));
    }
  }

  /**
   * Reads and merges result files.
   *
   * @throws IllegalArgumentException unless they are those of every generator of one run, each once
   */
  public static MergedRun read(List<Path> files) throws IOException {
    SortedMap<Integer, JsonNode> parts = new TreeMap<>();
    Map<Integer, Path> names = new HashMap<>();
    JsonNode first = null;
    try {
      for (Path file : files) {
        JsonNode part = RunDocument.read(file).json();
        JsonNode share = part.path("generator");
        int number = share.path("number").asInt(0);
        require(
            share.path("run").isString() && number >= 1 && number <= share.path("count").asInt(0),
            file + " is not the result of a single generator that was started with --generator");
        first = first == null ? share : first;
        require(
            share.path("run").equals(first.path("run"))
                && share.path("count").equals(first.path("count")),
            "%s and %s are from different runs; use bench compare for those"
                .formatted(files.getFirst(), file));
        Path earlier = names.put(number, file);
        require(
            earlier == null,
            "%s and %s are both the result of generator %d".formatted(earlier, file, number));
        parts.put(number, part);
      }
      int count = Objects.requireNonNull(first).path("count").asInt();
      for (int number = 1; number <= count; number++) {
        require(
            parts.containsKey(number),
            "the result of generator %d of %d is missing".formatted(number, count));
      }
      return new MergedRun(List.copyOf(parts.values()));
    } catch (JacksonException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a result is corrupt: " + e.getMessage(), e);
    }
  }

  private Histogram round(String name) {
    List<JsonNode> rounds = parts.stream().map(part -> part.at("/latencyMicros/" + name)).toList();
    Histogram all = histogram(rounds);
    require(all.getTotalCount() == sum(rounds, "/count"), "a histogram does not match its count");
    return all;
  }

  private PerSecondSample second(int index) {
    List<JsonNode> samples =
        parts.stream()
            .map(part -> part.path("seconds").path(index))
            .filter(JsonNode::isObject)
            .toList();
    LoadCounts counts =
        new LoadCounts(
            sum(samples, "/payments"),
            sum(samples, "/started"),
            sum(samples, "/repeats"),
            sum(samples, "/late"),
            sum(samples, "/dropped"),
            failures(samples),
            Map.of(),
            Map.of());
    return PerSecondSample.of(
        index + 1,
        counts,
        histogram(samples),
        sum(samples, "/underWay"),
        -1,
        max(samples, "/generatorCpuPercent"));
  }

  private static Histogram histogram(List<JsonNode> nodes) {
    Histogram all = LatencyJson.decode(nodes.getFirst().path("histogram").asString(""));
    nodes.stream()
        .skip(1)
        .forEach(node -> all.add(LatencyJson.decode(node.path("histogram").asString(""))));
    return all;
  }

  private static long sum(List<JsonNode> nodes, String pointer) {
    return nodes.stream().mapToLong(node -> node.requiredAt(pointer).longValue()).sum();
  }

  private static double max(List<JsonNode> nodes, String pointer) {
    return nodes.stream()
        .mapToDouble(node -> node.requiredAt(pointer).doubleValue())
        .max()
        .orElseThrow();
  }

  private static Map<String, Long> failures(List<JsonNode> nodes) {
    Map<String, Long> all = new TreeMap<>();
    nodes.forEach(node ->
        node.required("errors")
            .forEachEntry((code, count) -> all.merge(code, count.longValue(), Long::sum)));
    return all;
  }

  /** Releases without batches do not write the field. */
  private long batched() {
    return parts.stream().mapToLong(part -> part.path("batched").asLong(0)).sum();
  }

  private @Nullable String unbatchedReason() {
    return parts.stream()
        .flatMap(part -> part.path("unbatchedReason").stringValueOpt().stream())
        .findFirst()
        .orElse(null);
  }

  private static boolean isInterrupted(JsonNode part) {
    return part.path("interrupted").asBoolean(false);
  }

  private boolean isEach(String pointer, boolean expected) {
    return parts.stream().allMatch(part -> part.at(pointer).asBoolean(!expected) == expected);
  }

  /** Returns whether every generator's result is valid. */
  public boolean isValid() {
    return isEach("/valid", true);
  }

  public LoadTotals totals() {
    return totals;
  }

  /** Returns the generators' thresholds, as they apply to the merged result. */
  public List<Threshold> thresholds() {
    return parts.stream()
        .flatMap(part -> part.path("thresholds").valueStream())
        .map(each ->
            Threshold.parse(each.path("threshold").asString("")).forGenerators(parts.size()))
        .distinct()
        .toList();
  }

  /**
   * Returns the result in the format of {@link LoadJson}. Without a label, it has the first
   * generator's.
   */
  public String json(RunMetadata note, List<Threshold.Verdict> verdicts) {
    JsonNode first = parts.getFirst();
    ObjectNode root = JsonMapper.shared().createObjectNode();
    LoadJson.putHead(root, note);
    copy(first, root, "finishedAt", "version", "target", "model");
    if (note.label().isEmpty()) {
      copy(first, root, "label");
    }
    root.put("valid", isValid()).put("ordersRanOut", !isEach("/ordersRanOut", false));
    root.put("interrupted", parts.stream().anyMatch(MergedRun::isInterrupted));
    LoadJson.putVerdicts(root, verdicts);
    root.put("durationSeconds", LoadJson.rounded(totals.nanos() / 1e9));
    root.put("paymentsPerSecond", LoadJson.rounded(totals.paymentsPerSecond()));
    LoadJson.putWorstWindow(
        root, WorstWindow.of(series, totals.nanos() / 1e9, totals.paymentsPerSecond()));
    for (String field : List.of("payments", "offered", "late", "dropped", "repeats")) {
      root.put(field, sum(parts, "/" + field));
    }
    for (String field : List.of("paymentsWithDrain", "unmeasuredFailures")) {
      if (parts.stream().allMatch(part -> part.has(field))) {
        root.put(field, sum(parts, "/" + field));
      }
    }
    LoadJson.putBatched(root, batched(), totals.offered(), unbatchedReason());
    failures.forEach(root.putObject("errors")::put);
    ObjectNode latency = root.putObject("latencyMicros");
    LatencyJson.put(latency.putObject("order"), latencies.order());
    LatencyJson.put(latency.putObject("confirmation"), latencies.confirmation());
    LatencyJson.put(latency.putObject("payment"), latencies.payment());
    ObjectNode check = root.putObject("check");
    check
        .put("acknowledged", sum(parts, "/check/acknowledged"))
        .put("accountsRead", sum(parts, "/check/accountsRead"));
    check.put("delivered", isEach("/check/delivered", true));
    ArrayNode differences = check.putArray("differences");
    ArrayNode generators = root.putArray("generators");
    for (JsonNode part : parts) {
      part.at("/check/differences").forEach(differences::add);
      copy(
          part,
          generators.addObject(),
          "generator",
          "valid",
          "payments",
          "paymentsPerSecond",
          "cpuMicrosPerPayment",
          "machine",
          "settings");
    }
    LoadJson.putSeries(root.putArray("seconds"), series);
    ObjectNode settings = root.putObject("settings").put("generators", parts.size());
    first
        .path("settings")
        .forEachEntry((name, value) -> {
          if (parts.stream().allMatch(part -> part.path("settings").path(name).equals(value))) {
            settings.set(name, value);
          }
        });
    protections().putInto(root);
    return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(root) + "\n";
  }

  private Protections protections() {
    return Protections.of(parts.getFirst().path("settings")::get);
  }

  private static void copy(JsonNode from, ObjectNode to, String... fields) {
    for (String field : fields) {
      to.set(field, from.required(field));
    }
  }

  /** Returns a summary for a terminal. */
  public String text(List<Threshold.Verdict> verdicts) {
    Formatter text = new Formatter(Locale.ROOT);
    text.format("%,.0f payments/s%n", totals.paymentsPerSecond());
    text.format(
        "  %,d payments in %.1f s, from %d generators%n",
        totals.payments(), totals.nanos() / 1e9, parts.size());
    TerminalSummary.batched(
        text, batched(), totals.offered() - totals.dropped(), unbatchedReason());
    text.format("%n");
    TerminalSummary.latencies(text, latencies);
    text.format("%n");
    for (JsonNode part : parts) {
      text.format(
          "generator %-2d %,.0f payments/s, p99 %.2f ms%s%n",
          part.at("/generator/number").asInt(),
          part.path("paymentsPerSecond").asDouble(),
          part.at("/latencyMicros/payment/p99").asDouble() / 1e3,
          part.path("valid").asBoolean(false)
              ? ""
              : isInterrupted(part) ? ", INTERRUPTED" : ", INVALID");
    }
    if (!parts.getFirst().path("model").asString("").equals("closed")) {
      text.format("%s", totals.scheduleLine());
    }
    failures.forEach((code, count) -> text.format("failed       %,d with %s%n", count, code));
    text.format(
        "target       %s%n%s%s",
        parts.getFirst().path("target").asString(""),
        protections().line(),
        Threshold.Verdict.lines(verdicts));
    return text.toString();
  }
}
