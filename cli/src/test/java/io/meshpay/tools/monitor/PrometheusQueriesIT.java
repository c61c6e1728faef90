package io.meshpay.tools.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.cluster.CommitteeFixture;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.load.metrics.LoadStatistics;
import io.meshpay.load.metrics.MetricsServer;
import io.meshpay.load.report.LoadResult;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.tools.bench.CommitteeBench;
import io.meshpay.tools.harness.GatewayProcess;
import io.meshpay.tools.harness.LocalCluster;
import io.meshpay.tools.harness.LocalCommittee;
import io.meshpay.tools.monitor.GrafanaConfigFiles.Query;
import io.meshpay.tools.monitor.GrafanaConfigFiles.Rule;
import io.meshpay.tools.setup.CommitteeLayout;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.Pages;
import io.meshpay.web.server.RunningWebNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs every panel and rule query on a real Prometheus that scrapes a real committee after a
 * payment load. Needs Prometheus: on Debian, {@code apt-get install prometheus}.
 */
@TestMethodOrder(OrderAnnotation.class)
final class PrometheusQueriesIT {
  private static final String COMMITTEE = "under-test";
  private static final long TIMEOUT_MILLIS = 120_000;
  private static final long POLL_MILLIS = 500;

  /** Metrics that may have no data, with the reason. */
  private static final Map<String, String> MAY_BE_EMPTY =
      Map.of(
          "jvm_gc_pause_seconds_sum", "appears with the first collection",
          "jvm_gc_pause_seconds_max", "appears with the first collection",
          "jvm_gc_concurrent_phase_time_seconds_sum",
              "these authorities have the serial collector");

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private static Path folder;
  private static CommitteeFixture committee;
  private static LocalCluster cluster;
  private static MetricsServer generator;
  private static RunningWebNode webNode;
  private static PrometheusProcess prometheus;

  @BeforeAll
  static void start() throws Exception {
    Path program = PrometheusProcess.find(System.getenv("PATH"));
    if (program == null) {
      throw new TestAbortedException("Prometheus is not installed: apt-get install prometheus");
    }
    committee = CommitteeFixture.create(folder.resolve("committee"), 20, 1);
    cluster = committee.start(folder.resolve("logs"));
    startGateway();
    webNode = startWebNode();
    LoadStatistics statistics = new LoadStatistics();
    generator = MetricsServer.open(InetAddress.getLoopbackAddress(), 0, statistics);
    PrometheusDirectory files =
        PrometheusDirectory.write(
            GrafanaConfigFiles.GRAFANA,
            folder.resolve("prometheus"),
            COMMITTEE,
            committee.members(),
            ScrapeTargets.gateways(committee.files().root()),
            List.of(new ScrapeTarget("web-1", "127.0.0.1", webNode.statusPort())),
            generator.address());
    String config = Files.readString(files.config());
    String hurried = config.replaceAll("(scrape|evaluation)_interval: \\d+s", "$1_interval: 1s");
    assertFalse(hurried.equals(config));
    Files.writeString(files.config(), hurried);
    prometheus = PrometheusProcess.start(program, files, FreePorts.onLoopback(1).getFirst());
    await("all are scraped", "sum(up) == 7");
    LoadResult load =
        CommitteeBench.closedLoop(4, 3, 0.5, statistics, CommitteeFixture.SILENT)
            .run(
                CommitteeFile.read(committee.files().committee()),
                LocalCommittee.TOKEN,
                committee.files().wallets());
    assertTrue(load.isValid(), load.failures().toString());
    await("the generator's are seen", "sum(rate(meshpay_load_latency_seconds_count[1m])) > 0");
    await("payments are seen", "min(authority:meshpay_executions:rate1m) > 0");
  }

  private static void startGateway() throws Exception {
    CommitteeLayout files = committee.files();
    Path config = files.gatewayConfig(1);
    String port = "port = " + FreePorts.onLoopback(1).getFirst();
    Files.writeString(config, Files.readString(config).replace("port = 0", port));
    Endpoint endpoint = CommitteeFile.read(files.committee()).gateways().getFirst().endpoint();
    GatewayProcess gateway =
        new GatewayProcess(
            CommitteeLayout.gatewayName(1),
            Objects.requireNonNull(endpoint),
            config,
            folder.resolve("logs"));
    cluster.add(gateway);
    gateway.awaitReady();
  }

  /** Starts a web node with TLS and a cash desk, so that it has every metric. */
  private static RunningWebNode startWebNode() throws Exception {
    String openssl =
        "openssl req -x509 -newkey rsa:2048 -nodes -days 60 -subj /CN=localhost"
            + " -addext subjectAltName=DNS:localhost -keyout key.pem -out certificate.pem";
    assertEquals(
        0, new ProcessBuilder(openssl.split(" ", -1)).directory(folder.toFile()).start().waitFor());
    String toml =
        """
        name = "Test"
        committee = "committee/committee.json"
        url = "https://localhost"
        http.port = 0
        status.port = 0
        tls = {certificate = "certificate.pem", key = "key.pem"}
        desk = {gateway = "http://127.0.0.1:%d", tokenFile = "committee/gateway-1/token"}
        """
            .formatted(ScrapeTargets.gateways(committee.files().root()).getFirst().httpPort());
    WebConfig config = WebConfig.read(Files.writeString(folder.resolve("web.toml"), toml));
    return RunningWebNode.start(config, new Pages(Map.of()));
  }

  @AfterAll
  static void stop() {
    HTTP.close();
    if (webNode != null) {
      webNode.close();
    }
    if (prometheus != null) {
      prometheus.close();
    }
    if (generator != null) {
      generator.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void everyPanelQueryReturnsData() throws Exception {
    List<Query> queries = new ArrayList<>();
    for (Query query : GrafanaConfigFiles.panelQueries()) {
      queries.add(new Query(query.where(), substitute(query.expression())));
    }
    assertReturnData(queries);
  }

  @Test
  @Order(2)
  void everyRecordingRuleReturnsData() throws Exception {
    List<Query> queries = new ArrayList<>();
    for (Rule rule : GrafanaConfigFiles.rules()) {
      if (!rule.isAlert()) {
        queries.add(rule.query());
        queries.add(new Query("what is recorded", rule.name()));
      }
    }
    assertReturnData(queries);
  }

  /**
   * An alert's expression is empty while the committee is healthy, but every metric that it uses
   * must exist.
   */
  @Test
  @Order(3)
  void everyAlertEvaluatesAndUsesExistingMetrics() throws Exception {
    List<Query> looked = new ArrayList<>();
    for (Rule rule : GrafanaConfigFiles.rules()) {
      if (rule.isAlert()) {
        query(rule.expression());
        rule.query().metrics().forEach(metric -> looked.add(new Query(rule.name(), metric)));
      }
    }
    assertReturnData(looked);
  }

  @Test
  @Order(4)
  void rulesAreHealthyAndNoAlertFiresForHealthyCommittee() throws Exception {
    int rules = 0;
    for (JsonNode group : get("/api/v1/rules").at("/data/groups")) {
      for (JsonNode rule : group.path("rules")) {
        assertEquals("ok", rule.path("health").asString(), rule.toString());
        rules++;
      }
    }
    assertEquals(GrafanaConfigFiles.rules().size(), rules);
    for (String alert :
        List.of(
            "QuorumLost",
            "QuorumAtRisk",
            "AuthorityDown",
            "PipelineStuck",
            "GatewayDown",
            "GatewayBooksAway",
            "WebNodeDown",
            "WebNoQuorum",
            "WebCertificateExpiring")) {
      awaitNotFiring(alert);
    }
    await("the states agree", "committee:meshpay_state_digest:agreeing == 4");
  }

  @Test
  @Order(5)
  void alertsWhenAuthorityIsKilled() throws Exception {
    cluster.authority("authority-4").kill();
    await("it is missed", "ALERTS{alertname=\"MeshPayAuthorityDown\", authority=\"authority-4\"}");
    await("the quorum is at risk", "ALERTS{alertname=\"MeshPayQuorumAtRisk\"}");
    await("three vote", "committee:meshpay_voting_power:voting == 3");
    awaitNotFiring("QuorumLost");
  }

  /** Substitutes dashboard variables as Grafana does. */
  private static String substitute(String expression) {
    return expression
        .replace("$__rate_interval", "1m")
        .replace("$committee", COMMITTEE)
        .replace("$authority", "authority-[1-4]")
        .replace("$gateway", "gateway-1")
        .replace("$web", "web-1");
  }

  private static void assertReturnData(List<Query> queries) throws Exception {
    assertFalse(queries.isEmpty());
    Set<String> unanswered = new TreeSet<>();
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    do {
      unanswered.clear();
      for (Query query : queries) {
        boolean isNeeded =
            query.metrics().stream()
                // This committee is not on a mesh, and has no cluster.
                .noneMatch(
                    each ->
                        MAY_BE_EMPTY.containsKey(each)
                            || each.matches("meshpay_(mesh|cluster)_.*"));
        if (query(query.expression()).isEmpty() && isNeeded) {
          unanswered.add(query.where() + ": " + query.expression());
        }
      }
    } while (!unanswered.isEmpty() && pause(deadline));
    assertEquals(Set.of(), unanswered);
  }

  /**
   * Waits until an alert is inactive. A scrape delayed by a machine pause can make it pending
   * briefly.
   */
  private static void awaitNotFiring(String alert) throws Exception {
    await(alert + " is silent", "absent(ALERTS{alertname=\"MeshPay" + alert + "\"})");
  }

  private static void await(String what, String expression) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    while (query(expression).isEmpty()) {
      assertTrue(pause(deadline), "not in time: " + what);
    }
  }

  /** Waits for one poll interval; returns false after the deadline. */
  private static boolean pause(long deadlineNanos) throws IOException, InterruptedException {
    prometheus.check(POLL_MILLIS);
    return System.nanoTime() - deadlineNanos < 0;
  }

  private static JsonNode query(String expression) throws IOException, InterruptedException {
    String encoded = URLEncoder.encode(expression, StandardCharsets.UTF_8);
    JsonNode answer = get("/api/v1/query?query=" + encoded);
    assertEquals("success", answer.path("status").asString(), expression + ": " + answer);
    return answer.at("/data/result");
  }

  private static JsonNode get(String path) throws IOException, InterruptedException {
    URI uri = URI.create(prometheus.root() + path);
    String body = HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body();
    return JsonMapper.builder().build().readTree(body);
  }
}
