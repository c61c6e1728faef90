package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;
import tools.jackson.databind.JsonNode;

/**
 * Tests {@code meshpay monitor} on a running committee. Needs Prometheus: on Debian, {@code apt-get
 * install prometheus}.
 */
@Timeout(300)
final class MonitorIT {
  private static final int SECONDS = 15;
  private static final long POLL_MILLIS = 200;

  @TempDir private static Path folder;
  @AutoClose private static TestSite committee;

  @BeforeAll
  static void start() throws Exception {
    if (PrometheusProcess.find(System.getenv("PATH")) == null) {
      throw new TestAbortedException("Prometheus is not installed: apt-get install prometheus");
    }
    committee = TestSite.committee(folder.resolve("west-side")).wallets(4).start();
  }

  private static CommandRun monitor(Path committeeFolder, int port) {
    return Commands.run(
        "monitor", "--committee-folder", committeeFolder, "--port", port, "--duration", SECONDS);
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

  @Test
  void scrapesAuthoritiesAndLeavesThemRunning() throws Exception {
    int port = TestSite.freePort();
    CompletableFuture<CommandRun> run =
        CompletableFuture.supplyAsync(() -> monitor(committee.files().root(), port));
    while (scraped(port) < committee.authorities().size()) {
      assertThrows(
          TimeoutException.class,
          () -> run.get(POLL_MILLIS, TimeUnit.MILLISECONDS),
          "it ended before all were scraped");
    }
    assertTrue(get(port, "/api/v1/rules").json().at("/data/groups").size() > 0);

    CommandRun ended = run.get();
    assertEquals(0, ended.exitCode(), ended.err());
    assertTrue(ended.out().contains("Watching 4 authorities of west-side."), ended.out());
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
    try (ServerSocket taken = new ServerSocket(0)) {
      CommandRun run = monitor(committee.files().root(), taken.getLocalPort());
      assertEquals(1, run.exitCode(), run.err());
      assertTrue(run.err().contains("is in use: choose another"), run.err());
    }
  }
}
