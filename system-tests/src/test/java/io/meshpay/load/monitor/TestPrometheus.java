package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * A real Prometheus with the shipped rules, in which an alert takes seconds instead of minutes.
 * Only durations are shortened; every threshold on a value is the shipped one.
 */
final class TestPrometheus implements AutoCloseable {
  /** The label {@code committee} of the targets that {@link #directory} writes. */
  static final String COMMITTEE = "test";

  /** This is also the timeout of a scrape. */
  private static final String INTERVAL = "2s";

  /** Outlasts the time in which a member notices some lost peers before others. */
  private static final String PENDING = "5s";

  private static final String WINDOW = "10s";
  private static final long POLL_MILLIS = 250;

  private final PrometheusProcess process;

  private TestPrometheus(PrometheusProcess process) {
    this.process = process;
  }

  /** Writes the shipped configuration, with every server of a site as a target. */
  static PrometheusDirectory directory(Path folder, TestSite site) throws IOException {
    return PrometheusDirectory.write(
        GrafanaConfigFiles.GRAFANA,
        folder,
        COMMITTEE,
        site.authorities().stream().map(Server::local).toList(),
        targets(site, "gateway-"),
        targets(site, "web-"),
        null);
  }

  private static List<ScrapeTarget> targets(TestSite site, String prefix) {
    return site.servers().stream()
        .filter(each -> each.name().startsWith(prefix))
        .map(each ->
            new ScrapeTarget(
                each.name(), each.statusOrigin().getHost(), each.statusOrigin().getPort()))
        .toList();
  }

  /** Shortens the intervals, {@code for} and {@code keep_firing_for} in the files, and starts. */
  static TestPrometheus start(PrometheusDirectory files) throws IOException, InterruptedException {
    edit(files.config(), "(scrape_interval|evaluation_interval): \\d+s", "$1: " + INTERVAL);
    for (Path rules : ruleFiles(files)) {
      edit(rules, "(?m)^( +(?:interval|keep_firing_for)): \\w+$", "$1: " + INTERVAL);
      edit(rules, "(?m)^( +for): [1-9]\\w+$", "$1: " + PENDING);
    }
    return startAsShipped(files);
  }

  /** Starts without changing the files. */
  static TestPrometheus startAsShipped(PrometheusDirectory files)
      throws IOException, InterruptedException {
    Path program =
        Objects.requireNonNull(
            PrometheusProcess.find(System.getenv("PATH")), "apt-get install prometheus");
    return new TestPrometheus(PrometheusProcess.start(program, files, TestSite.freePort()));
  }

  /** Like {@link #start}, and also shortens the range windows in which rules look for changes. */
  static TestPrometheus startWithShortWindows(PrometheusDirectory files)
      throws IOException, InterruptedException {
    for (Path rules : ruleFiles(files)) {
      edit(
          rules,
          "\\b((?:rate|increase|resets|min_over_time)\\([^\\[]+)\\[\\d+[mh]]",
          "$1[" + WINDOW + "]");
    }
    return start(files);
  }

  private static List<Path> ruleFiles(PrometheusDirectory files) {
    return List.of(
        files.root().resolve("rules/recording.yml"), files.root().resolve("rules/alerts.yml"));
  }

  private static void edit(Path file, String pattern, String replacement) throws IOException {
    Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
  }

  /** Returns the base URL of its web interface and API. */
  URI root() {
    return process.root();
  }

  /** Returns the series of an instant query, each with a {@code metric} and a {@code value}. */
  JsonNode query(String expression) {
    String encoded = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    return Response.get(root() + "/api/v1/query?query=" + encoded).ok().json().at("/data/result");
  }

  /** Waits until a query has a result, and returns it. */
  JsonNode await(String expression) throws Exception {
    return await(expression, series -> !series.isEmpty());
  }

  /** Waits until the result of a query is wanted, and returns it. */
  JsonNode await(String expression, Predicate<JsonNode> isWanted) throws Exception {
    record Result(String expression, JsonNode series) {}
    return await(() -> new Result(expression, query(expression)), it -> isWanted.test(it.series()))
        .series();
  }

  /** Waits until every target has been scraped again, and no rule fails on those samples. */
  void awaitEvaluation() throws Exception {
    await("min(timestamp(up)) > " + System.currentTimeMillis() / 1e3);
    // Alerts read the results of recording rules, whose groups may be evaluated after theirs.
    for (int round = 0; round < 2; round++) {
      Instant start = Instant.now();
      List<JsonNode> rules =
          await(this::rules, all -> all.stream().allMatch(each -> evaluated(each).isAfter(start)));
      assertEquals(List.of(), rules.stream().filter(each -> each.has("lastError")).toList());
    }
  }

  private List<JsonNode> rules() {
    JsonNode groups = Response.get(root() + "/api/v1/rules").ok().json().at("/data/groups");
    return groups.valueStream().flatMap(group -> group.path("rules").valueStream()).toList();
  }

  private static Instant evaluated(JsonNode rule) {
    return Instant.parse(rule.path("lastEvaluation").asString());
  }

  /** Like {@link Poll#until}, with pauses that suit the interval. Fails if Prometheus exits. */
  <T> T await(Poll.Source<T, Exception> source, Predicate<T> isWanted) throws Exception {
    return Poll.until(
        () -> {
          process.check(POLL_MILLIS);
          return source.read();
        },
        isWanted);
  }

  @Override
  public void close() {
    process.close();
  }
}
