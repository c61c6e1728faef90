package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.monitor.GrafanaConfigFiles.Dashboard;
import io.meshpay.load.monitor.GrafanaConfigFiles.Query;
import io.meshpay.load.monitor.GrafanaConfigFiles.Rule;
import io.meshpay.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Checks the files in grafana/ for consistency with each other, with the documented metrics, and
 * with the runbook.
 */
final class GrafanaFilesTest {
  private static final Pattern DOCUMENTED =
      Pattern.compile("(?m)^\\| `(meshpay_[a-z_]+)` \\| (.*)");
  private static final String METRICS = "reference/metrics.md";
  private static final String RUNBOOK = "reference/alerts.md";
  private static final Pattern MANUAL_LINK =
      Pattern.compile("http://\\$\\{manual:raw}/docs/([a-z/-]+)\\.html(?:#(.+))?");
  private static final String DATA_SOURCE = "${datasource}";
  private static final Set<String> PROMETHEUS_OWN = Set.of("up", "ALERTS");

  @Test
  void identifiersAreUnique() throws IOException {
    Set<String> uids = new HashSet<>();
    Set<String> titles = new HashSet<>();
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      assertTrue(uids.add(dashboard.json().path("uid").asString()), dashboard.name());
      assertTrue(titles.add(dashboard.json().path("title").asString()), dashboard.name());
      Set<Integer> ids = new HashSet<>();
      for (JsonNode panel : dashboard.panelsAndRows()) {
        assertTrue(
            panel.path("id").isInt() && ids.add(panel.path("id").asInt()), where(dashboard, panel));
      }
    }
    // Users' bookmarks and links have these.
    assertEquals(
        Stream.of("authority", "cluster", "committee", "gateway", "jvm", "load", "mesh", "web")
            .map(name -> "meshpay-" + name)
            .collect(Collectors.toSet()),
        uids);
  }

  @Test
  void everyPanelHasDescriptionAndUnit() throws IOException {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      for (JsonNode panel : dashboard.panels()) {
        String where = where(dashboard, panel);
        assertFalse(panel.path("title").asString().isBlank(), where);
        assertTrue(panel.path("description").asString().endsWith("."), where);
        assertFalse(panel.at("/fieldConfig/defaults/unit").asString("").isBlank(), where);
        assertTrue(panel.path("targets").size() > 0, where);
      }
    }
  }

  /** Grafana gives a panel without data the colour of its first threshold, by default green. */
  @Test
  void noTileIsGreenOrRedWithoutData() throws IOException {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      for (JsonNode panel : dashboard.panels()) {
        if (!panel.path("type").asString().equals("timeseries")) {
          String colour = panel.at("/fieldConfig/defaults/thresholds/steps/0/color").asString("");
          assertTrue(colour.matches("text|#(..)\\1\\1"), where(dashboard, panel));
        }
      }
    }
  }

  /** topk picks among equal values at random, so it would name refusals that never happened. */
  @Test
  void noGraphUsesTopkForItsLegend() throws IOException {
    for (Query query : GrafanaConfigFiles.panelQueries()) {
      assertFalse(query.expression().startsWith("topk"), query.toString());
    }
  }

  @Test
  void theRunbookExplainsEveryCauseAndServerState() throws IOException {
    String runbook = GrafanaConfigFiles.page(RUNBOOK);
    String rules = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("rules/recording.yml"));
    Set<String> words = new TreeSet<>(found("cause: \"(.+)\"", rules));
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      for (JsonNode panel : dashboard.panels()) {
        if (panel.at("/links/0/url").asString().endsWith("#server-states")) {
          words.addAll(panel.at("/fieldConfig/defaults/mappings").findValuesAsString("text"));
        }
      }
    }
    assertTrue(words.containsAll(Set.of("Too few authorities vote", "Down")));
    words.removeIf(each -> runbook.contains("*" + each + "*"));
    assertEquals(Set.of(), words);
  }

  @Test
  void panelsDoNotOverlap() throws IOException {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      Set<List<Integer>> taken = new HashSet<>();
      for (JsonNode panel : dashboard.panelsAndRows()) {
        JsonNode place = panel.path("gridPos");
        int right = place.path("x").asInt() + place.path("w").asInt();
        assertTrue(right <= 24, where(dashboard, panel));
        for (int x = place.path("x").asInt(); x < right; x++) {
          for (int y = 0; y < place.path("h").asInt(); y++) {
            List<Integer> cell = List.of(x, place.path("y").asInt() + y);
            assertTrue(taken.add(cell), where(dashboard, panel));
          }
        }
      }
    }
  }

  @Test
  void theDataSourceIsAVariableEverywhere() throws IOException {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      assertEquals("datasource", dashboard.json().at("/templating/list/0/name").asString());
      List<JsonNode> users = new ArrayList<>();
      for (JsonNode variable : dashboard.json().at("/templating/list")) {
        if (variable.path("type").asString().equals("query")) {
          users.add(variable);
        }
      }
      for (JsonNode panel : dashboard.panels()) {
        users.add(panel);
        panel.path("targets").forEach(users::add);
      }
      for (JsonNode user : users) {
        assertEquals(DATA_SOURCE, user.at("/datasource/uid").asString(), dashboard.name() + user);
      }
    }
  }

  @Test
  void everyQueryFiltersBySelectedCommittee() throws IOException {
    for (Query query : GrafanaConfigFiles.panelQueries()) {
      for (String metric : query.metrics()) {
        String selector = metric + "\\{[^}]*committee=\"\\$committee\"";
        assertTrue(Pattern.compile(selector).matcher(query.expression()).find(), query.toString());
      }
    }
  }

  @Test
  void everyMetricInAQueryExists() throws IOException {
    Set<String> known = documented();
    Set<String> recorded =
        GrafanaConfigFiles.rules().stream()
            .filter(rule -> !rule.isAlert())
            .map(Rule::name)
            .collect(Collectors.toSet());
    List<Query> queries = queries();
    assertTrue(queries.size() > 100, "found only " + queries.size());
    for (Query query : queries) {
      assertFalse(query.metrics().isEmpty(), query.toString());
      for (String metric : query.metrics()) {
        boolean exists =
            metric.contains(":")
                ? recorded.contains(metric)
                : metric.startsWith("meshpay_")
                    ? known.contains(metric)
                    : metric.matches("(hikaricp|jvm|process|system|vertx)_.*")
                        || PROMETHEUS_OWN.contains(metric);
        assertTrue(exists, metric + " in " + query);
      }
    }
  }

  /** PromQL matches all labels, so such arithmetic has no result for a cluster's machines. */
  @Test
  void noQueryCombinesAMachineGaugeWithAShardGauge() throws IOException {
    String machine = "meshpay_journal_(position|folder_bytes)(\\{[^}]*})?";
    String shard = "meshpay_((journal_durable|snapshot|history)_position|map_bytes)(\\{[^}]*})?";
    Pattern mixed = Pattern.compile("%1$s [-+/] %2$s|%2$s [-+/] %1$s".formatted(machine, shard));
    assertEquals(
        List.of(),
        queries().stream().filter(query -> mixed.matcher(query.expression()).find()).toList());
  }

  @Test
  void everyMetricAndRecordingRuleIsUsedOrListedAsUnused() throws IOException {
    Set<String> used = new TreeSet<>();
    queries().forEach(query -> used.addAll(query.metrics()));
    for (Rule alert : GrafanaConfigFiles.alerts()) {
      used.add(alert.field("runbook_url").replaceFirst(".* query \"(.*?)\".*", "$1"));
    }
    Set<String> unused = new TreeSet<>();
    GrafanaConfigFiles.page(METRICS)
        .lines()
        .map(DOCUMENTED::matcher)
        .filter(row -> row.find())
        .map(row -> row.group(1))
        .filter(metric ->
            Stream.of("", "_bucket", "_sum", "_count")
                .noneMatch(part -> used.contains(metric + part)))
        .forEach(unused::add);
    GrafanaConfigFiles.rules().stream()
        .filter(rule -> !rule.isAlert() && !used.contains(rule.name()))
        .forEach(rule -> unused.add(rule.name()));
    Set<String> said = new TreeSet<>();
    for (String line :
        Files.readAllLines(GrafanaConfigFiles.GRAFANA.resolve("unused-metrics.txt"))) {
      if (!line.startsWith("#") && !line.isBlank()) {
        assertTrue(line.matches("\\S+: .+"), "no reason: " + line);
        said.add(line.substring(0, line.indexOf(": ")));
      }
    }
    assertEquals(said, unused);
  }

  @Test
  void everyRecordingRuleIsWellNamed() throws IOException {
    for (Rule rule : GrafanaConfigFiles.rules()) {
      if (!rule.isAlert()) {
        assertTrue(
            rule.name().matches("(authority|committee|instance):meshpay_[a-z_]+:[a-z0-9_]+"),
            rule.name());
      }
    }
  }

  @Test
  void everyAlertHasSeveritySummaryAndRunbookSection() throws IOException {
    List<Rule> alerts = GrafanaConfigFiles.alerts();
    String server = alerts.getFirst().field("runbook_url").replaceFirst("/docs/.*", "");
    for (Rule alert : alerts) {
      String anchor = alert.name().toLowerCase(Locale.ROOT);
      assertTrue(alert.field("severity").matches("critical|warning"), alert.name());
      assertFalse(alert.field("summary").isEmpty(), alert.name());
      assertEquals("docs/" + RUNBOOK + "#" + anchor, alert.field("runbook"));
      assertEquals(server + "/docs/reference/alerts.html#" + anchor, alert.field("runbook_url"));
    }
    List<String> names = alerts.stream().map(Rule::name).toList();
    String rules = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("rules/alerts.yml"));
    assertEquals(found("- alert: (\\S+)", rules), names);
    assertEquals(names.size(), Set.copyOf(names).size());
    assertEquals(names, found("(?m)^### (MeshPay\\w+)$", GrafanaConfigFiles.page(RUNBOOK)));
  }

  @Test
  @Tag("docs")
  void theRunbookStatesEveryRule() throws IOException {
    for (Rule alert : GrafanaConfigFiles.alerts()) {
      String duration = alert.field("for");
      GeneratedPage.check(
          RUNBOOK,
          alert.name(),
          "**%s**, %s: %s.\n\n```\n%s\n```"
              .formatted(
                  alert.field("severity").equals("critical") ? "Critical" : "Warning",
                  duration.matches("|0m") ? "immediately" : "after " + duration,
                  alert
                      .field("summary")
                      .replaceAll("\\{\\{ if .*\\{\\{ end }}", "")
                      .replaceAll("\\{\\{ \\$labels\\.(\\w+) }}", "`<$1>`"),
                  alert.expression()));
    }
  }

  @Test
  void everyLinkLeadsToAPageOfTheManual() throws IOException {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      List<JsonNode> owners = new ArrayList<>(dashboard.panels());
      owners.add(dashboard.json());
      for (JsonNode owner : owners) {
        String url = owner.at("/links/0/url").asString("");
        String where = where(dashboard, owner) + ": " + url;
        Matcher link = MANUAL_LINK.matcher(url);
        assertTrue(link.matches(), where);
        Set<String> sections = anchors(GrafanaConfigFiles.page(link.group(1) + ".md"));
        assertTrue(link.group(2) == null || sections.contains(link.group(2)), where);
      }
    }
  }

  @Test
  void everyAlertIsTestedFiringAndNotFiring() throws IOException {
    StringBuilder cases = new StringBuilder();
    try (Stream<Path> files = Files.list(GrafanaConfigFiles.GRAFANA.resolve("test"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".yml")).toList()) {
        cases.append(Files.readString(file));
      }
    }
    for (Rule rule : GrafanaConfigFiles.rules()) {
      if (rule.isAlert()) {
        String evaluated = "alertname: " + rule.name() + "\\n +eval_time: \\S+\\n +exp_alerts:";
        assertTrue(Pattern.compile(evaluated + "\\n").matcher(cases).find(), rule.name());
        assertTrue(Pattern.compile(evaluated + " \\[]\\n").matcher(cases).find(), rule.name());
      }
    }
  }

  @Test
  void everyAlertIsTestedOverADay() throws IOException {
    String day = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("test/day.yml"));
    assertEquals(
        GrafanaConfigFiles.alerts().stream().map(Rule::name).collect(Collectors.toSet()),
        Set.copyOf(found("alertname=\"(\\w+)\"", day)));
  }

  @Test
  void dockerImagesArePinned() throws IOException {
    String compose = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("docker-compose.yml"));
    List<String> images = found("image: (\\S+)", compose);
    assertEquals(2, images.size());
    images.forEach(image -> assertTrue(image.matches("[a-z/]+:v?\\d+\\.\\d+\\.\\d+"), image));
    String packages = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("test/package.json"));
    assertEquals(
        found("grafana/grafana:(\\S+)", compose), found("@grafana/schema\": \"(.+)\"", packages));
  }

  /** Grafana's default administrator password is publicly known. */
  @Test
  void dockerGrafanaHasLoginDisabled() throws IOException {
    String compose = Files.readString(GrafanaConfigFiles.GRAFANA.resolve("docker-compose.yml"));
    for (String setting :
        List.of(
            "GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer",
            "GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: \"true\"",
            "GF_AUTH_DISABLE_LOGIN_FORM: \"true\"",
            "GF_AUTH_BASIC_ENABLED: \"false\"")) {
      assertTrue(compose.contains("      " + setting + "\n"), setting);
    }
  }

  @Test
  void findsTheMetricsOfAQuery() {
    assertEquals(
        Set.of("a_total", "b:c:d", "up"),
        GrafanaConfigFiles.metrics(
            "sum by (x, le) (rate(a_total{y=\"z\"}[$__rate_interval])) / on (x) group_left ()"
                + " max_over_time(b:c:d[5m]) > 14.4 * 1e9 and up == 0"));
  }

  private static List<Query> queries() throws IOException {
    List<Query> queries = new ArrayList<>(GrafanaConfigFiles.panelQueries());
    GrafanaConfigFiles.rules().forEach(rule -> queries.add(rule.query()));
    return queries;
  }

  /** Returns the documented metric names; a histogram contributes three. */
  private static Set<String> documented() throws IOException {
    Set<String> names = new TreeSet<>();
    for (String line : GrafanaConfigFiles.page(METRICS).lines().toList()) {
      var row = DOCUMENTED.matcher(line);
      if (row.find()) {
        if (row.group(2).startsWith("histogram")) {
          Stream.of("_bucket", "_sum", "_count").forEach(part -> names.add(row.group(1) + part));
        } else {
          names.add(row.group(1));
        }
      }
    }
    return names;
  }

  /** Returns the anchors of a Markdown document's headings. */
  private static Set<String> anchors(String document) {
    return document
        .lines()
        .filter(line -> line.matches("##+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^a-z0-9 -]", "").replace(' ', '-'))
        .collect(Collectors.toSet());
  }

  /** Returns the first group of every match. */
  private static List<String> found(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }

  private static String where(Dashboard dashboard, JsonNode panel) {
    return dashboard.name() + ", " + panel.path("title").asString("");
  }
}
