package io.meshpay.load.monitor;

import static io.meshpay.load.monitor.MonitoredSite.ALL;
import static io.meshpay.load.monitor.MonitoredSite.OWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.load.monitor.DashboardRenderer.Page;
import io.meshpay.load.monitor.GrafanaConfigFiles.Dashboard;
import io.meshpay.load.monitor.GrafanaConfigFiles.Query;
import io.meshpay.load.monitor.GrafanaConfigFiles.Rule;
import io.meshpay.node.http.Manual;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Renders the dashboards against a real Prometheus while one site gets worse step by step. In each
 * state, visitors try to pay, top up and withdraw, and the home dashboard must agree with what
 * happens to them. A long run also requires that within 30 seconds, with the shipped intervals.
 *
 * <p>The stage "dashboards" of .ci/run builds the renderer, and then enables this class.
 */
@EnabledIfSystemProperty(named = "meshpay.dashboards", matches = "true")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(OrderAnnotation.class)
final class DashboardsIT {
  private static final String HOME = "committee.json";
  private static final List<String> QUESTIONS =
      List.of("Can people pay?", "Can people top up?", "Can people withdraw?");

  /** The rest of the 30 seconds is the dashboard's refresh interval. */
  private static final Duration VERDICT_DELAY = Duration.ofSeconds(25);

  /** An attempt that has not succeeded by then has failed. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final String YES = "Yes, green";
  private static final String AT_RISK = "At risk, orange";
  private static final String NO = "No, red";
  private static final String UNKNOWN = "Unknown, neutral";
  private static final String VOTING = "Voting, green";
  private static final String DOWN = "Down, red";

  private static final Pattern SELECTOR = Pattern.compile("[\\w:]+\\{[^}]*}");

  private Path folder;
  private MonitoredSite monitored;
  private TestSite site;
  private TestPrometheus prometheus;
  private DashboardRenderer renderer;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    monitored = new MonitoredSite(folder);
    site = monitored.site;
    prometheus = monitored.prometheus;
    renderer = new DashboardRenderer(prometheus.root());
    site.gateway().expect(0, "gateway backup", "--to", folder.resolve("empty.backup"));
    monitored.runLoadTest();
  }

  @AfterAll
  void stop() throws Exception {
    try (MonitoredSite _ = monitored;
        DashboardRenderer _ = renderer) {
      // Closes those that were opened.
    }
  }

  @Test
  @Order(1)
  void healthy() throws Exception {
    assertHome(
        "healthy",
        Map.of("A quorum votes", YES),
        Map.of("A gateway is serving", YES),
        Map.of("A gateway is serving", YES),
        home -> {
          assertEquals(members(VOTING, VOTING, VOTING, VOTING), home.tiles("Authorities"));
          assertEquals(Map.of("gateway-1", "Serving, green"), home.tiles("Gateways"));
          assertEquals(
              Map.of("web-1", "Serving, green", "web-2", "Serving, green"),
              home.tiles("Web nodes"));
        });
    assertFitsTheScreen(renderer.besideMenu(HOME, ALL, Instant.now(), "home-beside-menu"));

    prometheus.await(
        "meshpay_gateway_withdrawals_payable == 0 and on () sum(meshpay_gateway_money_total) == 2");
    eventually(() -> {
      Page gateway = renderer.firstScreen("gateway.json", ALL, Instant.now(), "gateway-money");
      assertEquals(Map.of("USD", "1, neutral"), gateway.tiles("Money in since start"));
      assertEquals(Map.of("USD", "1, neutral"), gateway.tiles("Money out since start"));
    });
  }

  /**
   * An alert's expression is empty while all is well, but every series that it reads must exist.
   */
  @Test
  @Order(2)
  void everySeriesOfARuleOrPanelExists() throws Exception {
    Set<String> selectors = new TreeSet<>();
    for (Rule rule : GrafanaConfigFiles.rules()) {
      selectors.addAll(rule.query().metrics());
      if (!rule.isAlert()) {
        selectors.add(rule.name());
      }
    }
    for (Query query : GrafanaConfigFiles.panelQueries()) {
      String expression =
          query
              .expression()
              .replace("$committee", ALL)
              .replaceAll("\\$(authority|gateway|web)", ".+");
      SELECTOR.matcher(expression).results().forEach(each -> selectors.add(each.group()));
    }
    selectors.removeIf(DashboardsIT::isAbsentWhenHealthy);
    prometheus.await(
        () -> {
          selectors.removeIf(each -> !prometheus.query(each).isEmpty());
          return selectors;
        },
        Set::isEmpty);
    prometheus.awaitEvaluation();
  }

  private static boolean isAbsentWhenHealthy(String metric) {
    return metric.startsWith("ALERTS")
        || metric.startsWith("committee:meshpay_quorum:lost")
        || (metric.matches("(instance:)?meshpay_cluster_.*") && !LongRun.IS_ON);
  }

  @Test
  @Order(3)
  void everyDashboardIsReadableAndShowsNoFault() throws Exception {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      eventually(() -> assertShowsNoFault(dashboard));
    }
  }

  private void assertShowsNoFault(Dashboard dashboard) throws IOException {
    Page page = renderer.whole(dashboard.name(), ALL, Instant.now(), dashboard.baseName());
    assertReadable(page);
    // A slow machine can cause an alert on the latency.
    List<String> red = new ArrayList<>(page.panelsWith("red"));
    red.remove("Alerts");
    assertEquals(List.of(), red, dashboard.name());
    if (LongRun.IS_ON || !dashboard.name().equals("cluster.json")) {
      assertEquals(List.of(), emptyPanels(page), dashboard.name());
    }
    if (LongRun.IS_ON && dashboard.name().equals("cluster.json")) {
      assertEquals(Map.of("0", "Serving, green", "1", "Serving, green"), page.tiles("Shards"));
    }
  }

  /** Returns the panels without data, except those that are empty while nothing goes wrong. */
  private static List<String> emptyPanels(Page page) {
    return page.panels().stream()
        .filter(panel ->
            panel.has("message")
                ? !panel.path("message").asString().equals("None seen")
                : panel.findValuesAsString("text").contains("Unknown"))
        .map(panel -> panel.path("title").asString())
        .toList();
  }

  @Test
  @Order(4)
  void ownMemberOnly() throws Exception {
    Map<String, String> unmonitored = Map.of("No gateway is monitored", UNKNOWN);
    awaitHome(
        OWN,
        Instant.now().minus(VERDICT_DELAY),
        "own-member-only",
        List.of(Map.of("A quorum votes", YES), unmonitored, unmonitored),
        home -> {
          String seen = "Seen voting, green";
          assertEquals(members(seen, seen, seen, VOTING), home.tiles("Authorities"));
          assertEquals(List.of("Can people pay?", "Authorities"), home.panelsWith("green"));
        });
  }

  /** That is what a viewer sees whose clock is ahead, or whose Prometheus has just restarted. */
  @Test
  @Order(5)
  void oldSamplesAreNotGreen() throws Exception {
    Page home = renderer.whole(HOME, ALL, Instant.now().plusSeconds(120), "home-old-samples");
    assertEquals(List.of(), home.panelsWith("green"));
    assertEquals(Map.of("", UNKNOWN), home.tiles("Can people pay?"));
  }

  /** That is what a Grafana shows that has picked another data source. */
  @Test
  @Order(6)
  void withoutDataNothingIsGreenOrRed() throws Exception {
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      Page page =
          renderer.whole(
              dashboard.name(), "other", Instant.now(), dashboard.baseName() + "-no-data");
      assertReadable(page);
      for (String colour : List.of("green", "orange", "red")) {
        assertEquals(List.of(), page.panelsWith(colour), dashboard.name());
      }
      for (JsonNode panel : page.panels()) {
        assertFalse(
            panel.findValuesAsString("text").stream()
                .anyMatch(text -> text.matches("\\d.*|No alerts")),
            panel::toString);
      }
    }
  }

  @Test
  @Order(7)
  void webNodesDead() throws Exception {
    monitored.takeDown(monitored.webNodes());
    Map<String, String> no = Map.of("No web node responds", NO);
    assertHome(
        "web-nodes-dead",
        no,
        no,
        no,
        home -> {
          assertEquals(Map.of("web-1", DOWN, "web-2", DOWN), home.tiles("Web nodes"));
          assertEquals(List.of("Authorities", "Gateways"), home.panelsWith("green"));
        });
    eventually(() -> assertAlertLeadsToRunbook("MeshPayWebNodeDown"));
    monitored.visitors.close();
    site.start();
  }

  @Test
  @Order(8)
  void gatewayBehind() throws Exception {
    Server gateway = site.gateway();
    Path backup = folder.resolve("empty.backup");
    gateway.stop();
    Files.copy(backup, gateway.file("gateway.books"), StandardCopyOption.REPLACE_EXISTING);
    // As in a machine that returns from an image, so that only the mesh shows the loss.
    Files.deleteIfExists(gateway.file("gateway.books-wal"));
    Files.delete(gateway.file("gateway.ledger-marker"));
    gateway.launch().awaitStatus("state", "LEDGER_BEHIND");
    Map<String, String> no = Map.of("The ledger has lost entries", NO);
    assertHome(
        "gateway-behind",
        Map.of("Cards need a serving gateway", AT_RISK),
        no,
        no,
        home -> {
          assertEquals(Map.of("gateway-1", "Ledger behind, red"), home.tiles("Gateways"));
          assertEquals(List.of("Authorities", "Web nodes"), home.panelsWith("green"));
        });

    monitored.visitors.close();
    gateway.stop();
    gateway.expect(0, "gateway restore", "--from", backup);
    gateway.start();
  }

  @Test
  @Order(9)
  void oneMemberDown() throws Exception {
    monitored.takeDown(site.machines(4));
    Instant since = Instant.now();
    Map<String, String> atRisk = Map.of("One more failure stops payments", AT_RISK);
    assertHome(
        "one-member-down",
        atRisk,
        atRisk,
        atRisk,
        home -> {
          assertEquals(members(VOTING, VOTING, VOTING, DOWN), home.tiles("Authorities"));
        });
    eventually(() -> assertAlertLeadsToRunbook("MeshPayQuorumAtRisk"));

    // Its operator cannot know that the payments have succeeded.
    Map<String, String> unknown = Map.of("No monitored server sees a quorum", UNKNOWN);
    awaitHome(
        OWN,
        since,
        "own-member-down",
        List.of(unknown, unknown, unknown),
        own -> {
          assertEquals(members(UNKNOWN, UNKNOWN, UNKNOWN, DOWN), own.tiles("Authorities"));
          assertEquals(List.of(), own.panelsWith("green"));
        });
    eventually(() -> {
      Page details = renderer.whole(HOME, OWN, Instant.now(), "own-member-down-whole");
      assertEquals(Map.of("", UNKNOWN), details.tiles("Active voting power"));
    });
  }

  @Test
  @Order(10)
  void quorumLost() throws Exception {
    monitored.takeDown(site.machines(3));
    Map<String, String> no = Map.of("Too few authorities vote", NO);
    assertHome(
        "quorum-lost",
        no,
        no,
        no,
        home -> {
          String alone = "No quorum, orange";
          assertEquals(members(alone, alone, DOWN, DOWN), home.tiles("Authorities"));
          assertEquals(List.of(), home.panelsWith("green"));
          assertEquals(Map.of("", "0.0 /s, neutral"), home.tiles("Payments"));
        });
  }

  @Test
  @Order(11)
  void everythingDead() throws Exception {
    monitored.takeDown(site.servers().stream().filter(Server::isStarted).toList());
    Map<String, String> no = Map.of("No server responds", NO);
    assertHome(
        "everything-dead",
        no,
        no,
        no,
        home -> {
          assertEquals(members(DOWN, DOWN, DOWN, DOWN), home.tiles("Authorities"));
          assertEquals(Map.of("", UNKNOWN), home.tiles("Payments"));
        });
    Instant now = Instant.now();
    for (Dashboard dashboard : GrafanaConfigFiles.dashboards()) {
      Page page = renderer.whole(dashboard.name(), ALL, now, dashboard.baseName() + "-dead");
      assertEquals(List.of(), page.panelsWith("green"), dashboard.name());
    }
  }

  /**
   * Checks the three verdicts, each as a cause and an answer, on the dashboard and with visitors.
   * The fault has just begun.
   */
  private void assertHome(
      String state,
      Map<String, String> pay,
      Map<String, String> topUp,
      Map<String, String> withdraw,
      Consumer<Page> check)
      throws Exception {
    Instant since = Instant.now();
    List<Map<String, String>> verdicts = List.of(pay, topUp, withdraw);
    List<CompletableFuture<?>> attempts = monitored.visitors.attempt();
    awaitHome(ALL, since, state, verdicts, check);
    Await.until(() -> Instant.now().isAfter(since.plus(PATIENCE)));
    for (int i = 0; i < QUESTIONS.size(); i++) {
      String question = QUESTIONS.get(i);
      CompletableFuture<?> attempt = attempts.get(i);
      if (verdicts.get(i).containsValue(NO)) {
        assertNull(attempt.getNow(null), question + " They can.");
      } else {
        Await.until(attempt::isDone, () -> question + " They cannot.");
        attempt.join();
      }
    }
  }

  private void awaitHome(
      String committee,
      Instant since,
      String state,
      List<Map<String, String>> verdicts,
      Consumer<Page> check)
      throws Exception {
    Instant deadline = since.plus(VERDICT_DELAY);
    if (LongRun.IS_ON) {
      prometheus.await("vector(time()) > " + (deadline.getEpochSecond() + 1));
    } else {
      awaitCauses(committee, verdicts);
    }
    eventually(() -> {
      Instant time = LongRun.IS_ON ? deadline : Instant.now();
      Page home = renderer.firstScreen(HOME, committee, time, "home-" + state);
      assertEquals(verdicts, QUESTIONS.stream().map(home::tiles).toList());
      assertReadable(home);
      assertFitsTheScreen(home);
      check.accept(home);
    });
  }

  private interface Check {
    void run() throws Exception;
  }

  /**
   * Repeats a check, because on a busy machine a scrape can time out, and the dashboard says so.
   */
  private void eventually(Check check) throws Exception {
    var _ =
        prometheus.await(
            () -> {
              try {
                check.run();
                return Optional.<AssertionError>empty();
              } catch (AssertionError failure) {
                return Optional.of(failure);
              }
            },
            Optional::isEmpty);
  }

  private static void assertFitsTheScreen(Page page) {
    for (JsonNode panel : page.panels()) {
      assertTrue(panel.path("isAboveFold").asBoolean(), panel::toString);
      assertFalse(panel.path("isTitleCut").asBoolean(), panel::toString);
    }
  }

  /** Waits for the rules, which costs less than rendering until they are ready. */
  private void awaitCauses(String committee, List<Map<String, String>> verdicts) throws Exception {
    Set<String> causes = new TreeSet<>();
    verdicts.forEach(each -> causes.addAll(each.keySet()));
    prometheus.await(
        "committee:meshpay_verdict:code{committee='%s'}".formatted(committee),
        series -> causes.equals(Set.copyOf(series.findValuesAsString("cause"))));
  }

  /** Follows an alert's link on the dashboard, and its link in notifications, to a live server. */
  private void assertAlertLeadsToRunbook(String name) throws Exception {
    prometheus.await(
        "ALERTS{alertstate='firing', committee='%s', alertname='%s'}".formatted(ALL, name));
    Page home = renderer.firstScreen(HOME, ALL, Instant.now(), "home-" + name);
    JsonNode row =
        home.panel("Alerts")
            .path("rows")
            .valueStream()
            .filter(each -> each.at("/1/text").asString().equals(name))
            .findFirst()
            .orElseThrow(() -> new AssertionError(name + " is not in " + home.panel("Alerts")));
    assertEquals(
        "Critical, red", row.at("/0/text").asString() + ", " + row.at("/0/colour").asString());
    JsonNode alert =
        Response.get(prometheus.root() + "/api/v1/alerts")
            .json()
            .at("/data/alerts")
            .valueStream()
            .filter(each -> each.at("/labels/alertname").asString().equals(name))
            .findFirst()
            .orElseThrow();
    for (JsonNode link : List.of(row.at("/1/link"), alert.at("/annotations/runbook_url"))) {
      URI url = URI.create(link.asString());
      assertTrue(name.equalsIgnoreCase(url.getFragment()), url.toString());
      String page = Response.get(url.toString()).body();
      // Only a server with the manual's route says that this checkout has not built the manual.
      assertTrue(
          page.contains(" id=\"" + url.getFragment() + "\"") || page.contains(Manual.NOT_BUILT),
          url + ": " + page);
    }
  }

  private static void assertReadable(Page page) {
    for (JsonNode panel : page.panels()) {
      assertTrue(panel.path("errors").isEmpty(), panel::toString);
      assertFalse(panel.path("isTitleCut").asBoolean(), panel::toString);
      assertFalse(panel.findValuesAsString("isCut").contains("true"), panel::toString);
      // A table may have any number of rows, and then scrolls.
      boolean isLongTable = panel.path("rows").size() > 6;
      assertFalse(panel.path("isOverflowing").asBoolean() && !isLongTable, panel::toString);
      assertTrue(panel.path("legend").size() <= 8, panel::toString);
    }
  }

  private static Map<String, String> members(String... states) {
    Map<String, String> tiles = new TreeMap<>();
    for (int i = 0; i < states.length; i++) {
      tiles.put("authority-" + (i + 1), states[i]);
    }
    return tiles;
  }
}
