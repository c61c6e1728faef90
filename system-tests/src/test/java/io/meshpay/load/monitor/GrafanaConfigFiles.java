package io.meshpay.load.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses the dashboards and Prometheus rules in {@code grafana/} for tests. */
final class GrafanaConfigFiles {
  static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));
  static final Path GRAFANA = ROOT.resolve("grafana");

  private static final Pattern RULE =
      Pattern.compile(
          "(?m)^      - (record|alert): (\\S+)\\n"
              + "        expr: (?:>-\\n"
              + "((?:          .*\\n"
              + ")+)|(.*)\\n"
              + ")((?:        .*\\n)*)");

  /** Matches the parts of PromQL that are not metric names, such as functions and label lists. */
  private static final Pattern NON_METRIC =
      Pattern.compile(
          "\"[^\"]*\"|\\{[^}]*}|\\[[^]]*]"
              + "|\\b(?:by|without|on|ignoring|group_left|group_right)\\s*\\([^)]*\\)"
              + "|\\b[a-z_0-9]+(?=\\s*\\(|\\s+(?:by|without)\\b)");

  private static final Pattern WORD = Pattern.compile("(?<![\\w:.])[a-zA-Z_:][\\w:]*");
  private static final Set<String> OPERATORS =
      Set.of("and", "or", "unless", "offset", "bool", "atan2", "by", "on", "ignoring");

  private GrafanaConfigFiles() {}

  /** A dashboard and its file. */
  record Dashboard(Path file, JsonNode json) {
    String name() {
      return file.getFileName().toString();
    }

    String baseName() {
      return name().replace(".json", "");
    }

    /** Includes the panels in collapsed rows. */
    List<JsonNode> panelsAndRows() {
      List<JsonNode> all = new ArrayList<>();
      for (JsonNode each : json.path("panels")) {
        all.add(each);
        each.path("panels").forEach(all::add);
      }
      return all;
    }

    List<JsonNode> panels() {
      return panelsAndRows().stream()
          .filter(each -> !each.path("type").asString().equals("row"))
          .toList();
    }
  }

  /** A PromQL query and its location. */
  record Query(String where, String expression) {
    /** Returns the metrics that the query uses. */
    Set<String> metrics() {
      return GrafanaConfigFiles.metrics(expression);
    }
  }

  /**
   * A recording rule or an alert.
   *
   * @param rest the lines after the expression
   */
  record Rule(boolean isAlert, String name, String expression, String rest) {
    /** Returns the value of a field, label or annotation; empty if the rule has none. */
    String field(String key) {
      Matcher value = Pattern.compile("(?m)[ {]" + key + ": \"?(.*?)[\"}]?$").matcher(rest);
      return value.find() ? value.group(1) : "";
    }

    Query query() {
      return new Query(name, expression.replace('\n', ' '));
    }
  }

  static List<Dashboard> dashboards() throws IOException {
    List<Dashboard> dashboards = new ArrayList<>();
    try (Stream<Path> files = Files.list(GRAFANA.resolve("dashboards"))) {
      for (Path file : files.sorted().toList()) {
        dashboards.add(
            new Dashboard(file, JsonMapper.builder().build().readTree(Files.readString(file))));
      }
    }
    return dashboards;
  }

  static List<Query> panelQueries() throws IOException {
    List<Query> queries = new ArrayList<>();
    for (Dashboard dashboard : dashboards()) {
      for (JsonNode panel : dashboard.panels()) {
        for (JsonNode target : panel.path("targets")) {
          queries.add(
              new Query(
                  dashboard.name() + ", " + panel.path("title").asString(),
                  target.path("expr").asString()));
        }
      }
    }
    return queries;
  }

  static List<Rule> rules() throws IOException {
    List<Rule> rules = new ArrayList<>();
    for (String file : List.of("recording.yml", "alerts.yml")) {
      Matcher rule = RULE.matcher(Files.readString(GRAFANA.resolve("rules").resolve(file)));
      while (rule.find()) {
        String expression = rule.group(3) == null ? rule.group(4) : rule.group(3);
        rules.add(
            new Rule(
                rule.group(1).equals("alert"),
                rule.group(2),
                expression.strip().replaceAll("\\n +", "\n"),
                rule.group(5)));
      }
    }
    return rules;
  }

  static List<Rule> alerts() throws IOException {
    return rules().stream().filter(Rule::isAlert).toList();
  }

  /** Returns a page of the manual, by its path below {@code docs/}. */
  static String page(String path) throws IOException {
    return Files.readString(ROOT.resolve("docs").resolve(path));
  }

  static Set<String> metrics(String expression) {
    String names = NON_METRIC.matcher(expression).replaceAll(" ");
    Set<String> metrics = new TreeSet<>();
    WORD.matcher(names)
        .results()
        .map(word -> word.group())
        .filter(word -> !OPERATORS.contains(word) && !word.matches("\\d.*"))
        .forEach(metrics::add);
    return metrics;
  }
}
