package io.meshpay.load.monitor;

import static io.meshpay.load.monitor.GrafanaStandIn.home;
import static io.meshpay.load.monitor.GrafanaStandIn.program;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how Grafana is found and called. {@link MonitorIT} starts a stand-in. */
final class GrafanaTest {
  private static final Path SETTINGS = Path.of("grafana.ini");

  @TempDir private Path folder;

  @BeforeEach
  void resolveLinks() throws IOException {
    folder = folder.toRealPath();
  }

  private static List<String> server(Path program, Path home) {
    return List.of(program.toString(), "server", "--homepath=" + home, "--config=" + SETTINGS);
  }

  @Test
  void followsTheLinkOfHomebrew() throws IOException {
    Path program = program(folder.resolve("Cellar/bin"), "grafana", "");
    Path home = home(folder.resolve("Cellar/share/grafana"));
    Path link = Files.createDirectory(folder.resolve("bin")).resolve("grafana");
    Files.createSymbolicLink(link, program);

    assertEquals(link, Grafana.find(folder + ":" + folder.resolve("bin")));
    assertEquals(server(link, home), Grafana.commandLine(link, SETTINGS));
  }

  @Test
  void bypassesTheWrapperOfAPackage() throws IOException {
    Path wrapper = program(folder.resolve("sbin"), "grafana", "");
    Path home = home(folder.resolve("share/grafana"));
    Path program = program(home.resolve("bin"), "grafana", "");

    assertEquals(server(program, home), Grafana.commandLine(wrapper, SETTINGS));
  }

  @Test
  void theOldExecutableHasNoSubcommand() throws IOException {
    Path program = program(home(folder).resolve("bin"), "grafana-server", "");

    assertEquals(
        List.of(program.toString(), "--homepath=" + folder, "--config=" + SETTINGS),
        Grafana.commandLine(program, SETTINGS));
  }

  @Test
  void saysThatTheHomeDirectoryIsMissing() throws IOException {
    Path program = program(folder.resolve("bin"), "grafana", "");

    assertEquals(
        "conf/defaults.ini is neither in " + folder + " nor in its share/grafana",
        assertThrows(IOException.class, () -> Grafana.commandLine(program, SETTINGS)).getMessage());
  }

  @Test
  void namesTheBundledPluginsOnlyIfAPackageHasMovedThem() throws IOException {
    Path moved = folder.resolve("lib");
    assertEquals("", Grafana.settings(folder, moved));

    Files.createDirectories(moved.resolve("prometheus"));
    assertEquals("[paths]\nbundled_plugins = " + moved + "\n", Grafana.settings(folder, moved));

    Files.createDirectories(folder.resolve("data/plugins-bundled/prometheus"));
    assertEquals("", Grafana.settings(folder, moved));
  }

  @Test
  void avoidsAPortInUse() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertNotEquals(taken.getLocalPort(), ChildServer.freePort(taken.getLocalPort()));
    }
  }

  @Test
  void dockerHasTheSameSettingsAndStartsNoPrometheusForGrafana() throws IOException {
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    String compose = Files.readString(root.resolve("grafana/docker-compose.yml")).replace("\"", "");

    Grafana.ACCESS.forEach(
        (name, value) -> assertTrue(compose.contains(" " + name + ": " + value + "\n"), name));
    assertTrue(compose.contains("PROMETHEUS_URL: ${PROMETHEUS_URL:-"));
    assertTrue(compose.contains("GF_SERVER_HTTP_PORT: ${GRAFANA_PORT:-"));
    assertEquals(-1, compose.indexOf("depends_on"));
  }
}
