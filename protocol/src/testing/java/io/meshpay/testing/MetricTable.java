package io.meshpay.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates a table of docs/reference/metrics.md from a scrape in the Prometheus text format. */
public final class MetricTable {
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /**
   * NaN is right for the target rate of a closed loop, for the usage of a pool without a limit, and
   * for a CPU load that the JVM does not know yet.
   */
  private static final Pattern NOT_A_NUMBER =
      Pattern.compile(
          "(?!#|meshpay_load_target_rate |vertx_pool_ratio|(process|system)_cpu_usage ).* NaN");

  private static final int LISTED_VALUES_MAX = 12;

  /** Labels whose values depend on the installation. */
  private static final Pattern OPEN_LABEL =
      Pattern.compile(
          "cluster|committee|demo|epoch|java|loop|machine|member|name|node|peer|shard"
              + "|signer|token|transport|verifier|version");

  private MetricTable() {}

  /**
   * Checks or rewrites a region, with the metrics whose names start with the prefix. It scrapes
   * after a garbage collection, and fails if any gauge has lost its source.
   */
  public static void check(String region, String prefix, Callable<String> source) throws Exception {
    System.gc();
    String scrape = source.call();
    assertEquals(
        List.of(),
        scrape.lines().filter(NOT_A_NUMBER.asMatchPredicate()).toList(),
        "series without a value after a garbage collection");
    Map<String, String> rows = new TreeMap<>();
    Pattern family =
        Pattern.compile("(?m)^(?:# HELP \\w+ ?(.*)\n)?# TYPE (" + prefix + "\\w+) (\\w+)");
    for (MatchResult metric : family.matcher(scrape).results().toList()) {
      String name = metric.group(2);
      // Micrometer adds a gauge with the recent maximum to each timer.
      if (!name.endsWith("_seconds_max")) {
        String text = Objects.requireNonNullElse(metric.group(1), "");
        String help = GeneratedPage.prose(text.replaceFirst("\\.$", ""));
        assertFalse(help.isEmpty(), name + " has no description");
        rows.put(
            name,
            "| `%s` | %s | %s | %s |\n"
                .formatted(name, metric.group(3), labels(name, scrape), help));
      }
    }
    GeneratedPage.check(
        "reference/metrics.md",
        region,
        "| metric | type | labels | description |\n| --- | --- | --- | --- |\n"
            + String.join("", rows.values()));
  }

  private static String labels(String metric, String scrape) {
    Map<String, Set<String>> labels = new TreeMap<>();
    Pattern.compile("(?m)^" + metric + "(?:_count)?\\{(.*)}")
        .matcher(scrape)
        .results()
        .flatMap(series -> LABEL.matcher(series.group(1)).results())
        .forEach(
            pair -> labels.computeIfAbsent(pair.group(1), _ -> new TreeSet<>()).add(pair.group(2)));
    return labels.entrySet().stream()
        .map(label ->
            OPEN_LABEL.matcher(label.getKey()).matches()
                    || label.getValue().size() > LISTED_VALUES_MAX
                ? "`%s`".formatted(label.getKey())
                : "`%s`: %s".formatted(label.getKey(), String.join(", ", label.getValue())))
        .collect(Collectors.joining("; "));
  }
}
