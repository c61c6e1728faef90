package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.meshpay.cli.CommandRun;
import io.meshpay.cli.MeshPayCommand;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/**
 * Tests {@code meshpay monitor} on a running committee. Needs Prometheus: on Debian, {@code apt-get
 * install prometheus}.
 */
@Timeout(300)
final class MonitorIT {
  @TempDir private static Path folder;
  @AutoClose private static TestSite committee;

  @BeforeAll
  static void start() throws Exception {
    if (PrometheusProcess.find(System.getenv("PATH")) == null) {
      throw new TestAbortedException("Prometheus is not installed: apt-get install prometheus");
    }
    committee = TestSite.committee(folder.resolve("west-side")).wallets(4).start();
  }

  private static CommandRun monitor(Path committeeFolder, int port, Object... options) {
    return Commands.run(
        "monitor", "--committee-folder", committeeFolder, "--port", port, "--duration", 1, options);
  }

  private static Response get(int port, String path) {
    return Response.get("http://127.0.0.1:" + port + path);
  }

  /** Returns the number of authorities scraped successfully; 0 until Prometheus responds. */
  private static int scraped(int port) {
    int up = 0;
    for (JsonNode series : get(port, "/api/v1/query?query=up").json().at("/data/result")) {
      assertEquals("west-side", series.at("/metric/committee").asString());
      up += series.at("/value/1").asInt();
    }
    return up;
  }

  /** Returns the executable of a Grafana that runs a shell script. */
  private static Path grafana(String name, String script) throws IOException {
    return GrafanaStandIn.program(
        GrafanaStandIn.home(folder.resolve(name)).resolve("bin"), "grafana", script);
  }

  @Test
  void printsLinksThatOpenAndVerdictsAndSurvivesGrafana() throws Exception {
    int port = TestSite.freePort();
    int grafanaPort = TestSite.freePort();
    Path environment = folder.resolve("environment");
    Path grafana =
        grafana(
            "working",
            "(env; echo PID=$$) >'%1$s.new'; mv '%1$s.new' '%1$s'; exec tail -f /dev/null"
                .formatted(environment));
    StringWriter out = new StringWriter();
    String[] words =
        Commands.words(
                "monitor",
                List.of("--committee-folder", committee.files().root(), "--port", port),
                List.of("--grafana", grafana, "--grafana-port", grafanaPort))
            .toArray(String[]::new);
    CommandLine command =
        MeshPayCommand.commandLine(words).setOut(new PrintWriter(out)).setErr(new PrintWriter(out));
    Thread monitor = Thread.ofPlatform().start(() -> command.execute(words));
    HttpServer health = HttpServer.create();
    try {
      Await.until(() -> Files.exists(environment), out::toString);
      Properties settings = new Properties();
      try (Reader file = Files.newBufferedReader(environment)) {
        settings.load(file);
      }
      assertSettings(settings, port, grafanaPort);
      List<String> links =
          Pattern.compile("http://\\S+")
              .matcher(out.toString())
              .results()
              .map(MatchResult::group)
              .toList();
      assertEquals(3, links.size(), "Grafana has no link before it is ready: " + out);
      links.forEach(link -> Response.get(link).ok());

      serveHealth(health, grafanaPort);
      awaitText(out, "dashboards  http://127.0.0.1:" + grafanaPort);
      Poll.until(() -> scraped(port) == committee.authorities().size());
      awaitText(out, "Can people pay? Yes");

      ProcessHandle.of(Long.parseLong(settings.getProperty("PID"))).orElseThrow().destroy();
      awaitText(out, "Grafana ended with exit code 143");
      get(port, "/-/ready").ok();
    } finally {
      monitor.interrupt();
      monitor.join();
      health.stop(0);
    }
  }

  private static void awaitText(StringWriter out, String text) {
    Await.until(() -> out.toString().contains(text), out::toString);
  }

  private static void assertSettings(Properties settings, int port, int grafanaPort) {
    Grafana.ACCESS.forEach((name, value) -> assertEquals(value, settings.get(name), name));
    assertEquals("http://127.0.0.1:" + port, settings.get("PROMETHEUS_URL"));
    assertEquals(Integer.toString(grafanaPort), settings.get("GF_SERVER_HTTP_PORT"));
    assertTrue(settings.getProperty("GF_PATHS_DATA").contains("meshpay-monitor-"));
    for (String name :
        List.of(
            "GF_PATHS_PROVISIONING",
            "GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH",
            "MESHPAY_DASHBOARDS")) {
      assertTrue(Files.exists(Path.of(settings.getProperty(name))), name);
    }
  }

  /** Answers for the stand-in, because a shell script cannot listen on a port. */
  private static void serveHealth(HttpServer server, int port) throws IOException {
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/api/health",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
  }

  @Test
  void saysWhyGrafanaFailedAndLeavesTheAuthoritiesRunning() throws Exception {
    int port = TestSite.freePort();
    int grafanaPort = TestSite.freePort();
    Path grafana = grafana("broken", "echo database is locked; exit 7");

    CommandRun run =
        monitor(
            committee.files().root(), port, "--grafana", grafana, "--grafana-port", grafanaPort);

    assertEquals(0, run.exitCode(), run.err());
    for (String text :
        List.of(
            "Watching 4 authorities of west-side.",
            "Grafana ended with exit code 7:\ndatabase is locked\n",
            "PROMETHEUS_URL=http://127.0.0.1:%d GRAFANA_PORT=%d docker compose -f "
                .formatted(port, grafanaPort),
            " up grafana\n",
            "Can people withdraw? ")) {
      assertTrue(run.out().contains(text), run.out());
    }
    assertTrue(get(port, "/-/ready").body().contains("ConnectException"));
    for (Server authority : committee.authorities()) {
      assertEquals("VOTING", authority.status().path("state").asString());
    }
  }

  @Test
  void rejectsDirectoryWithoutCommittee() throws Exception {
    CommandRun run = monitor(Files.createDirectory(folder.resolve("other")), TestSite.freePort());
    assertEquals(2, run.exitCode(), run.err());
    assertEquals("", run.out());
    assertTrue(run.err().contains("authority.toml"), run.err());
    assertEquals(1, run.err().lines().count(), run.err());
  }

  @Test
  void aPortInUseIsRefused() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CommandRun run = monitor(committee.files().root(), taken.getLocalPort());
      assertEquals(1, run.exitCode(), run.err());
      assertTrue(run.err().contains("is in use: choose another"), run.err());
    }
  }
}
