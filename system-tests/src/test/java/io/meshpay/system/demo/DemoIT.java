package io.meshpay.system.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code meshpay demo} through the launcher. */
final class DemoIT {

  @TempDir private Path folder;

  @BeforeAll
  static void prepare() {
    Launcher.prepare();
  }

  private Process demo(String... options) throws Exception {
    List<String> command =
        Stream.concat(
                Stream.of(Launcher.ROOT.resolve("meshpay").toString(), "demo"), Stream.of(options))
            .toList();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    // Redirect the demo's temporary directory, so that the test can check that it is deleted.
    builder.environment().put("MESHPAY_OPTS", "-Djava.io.tmpdir=" + temporary());
    // The settings of a real authority on this machine must not reach the demo's.
    builder.environment().put("MESHPAY_AUTHORITY_NAME", "production");
    return builder.start();
  }

  private Path temporary() throws Exception {
    return Files.createDirectories(folder.resolve("tmp"));
  }

  private String output() throws Exception {
    return Files.readString(folder.resolve("output"));
  }

  private List<Path> leftovers() throws Exception {
    try (Stream<Path> entries = Files.list(temporary())) {
      return entries.filter(path -> path.toString().contains("meshpay-demo-")).toList();
    }
  }

  @Test
  @Tag("story")
  void demoPaysAndConservesMoney() throws Exception {
    Path file = folder.resolve("demo.json");
    Process demo = demo("--duration", "2", "--json", file.toString());
    assertTrue(demo.waitFor(5, TimeUnit.MINUTES));
    assertEquals(0, demo.exitValue(), output());

    JsonNode json = JsonMapper.builder().build().readTree(Files.readString(file));
    assertTrue(json.path("payments").asLong() > 0);
    assertTrue(json.path("paymentsPerSecond").asDouble() > 0);
    for (String percentile : List.of("p50", "p99", "p999", "max")) {
      assertTrue(json.at("/latencyMillis/" + percentile).asDouble() > 0, percentile);
    }
    Set<String> names = new HashSet<>();
    Set<String> digests = new HashSet<>();
    for (JsonNode authority : json.path("authorities")) {
      names.add(authority.path("name").asString());
      digests.add(authority.path("stateDigest").asString());
      assertEquals(expectedTransport(), authority.path("transport").asString());
    }
    assertEquals(4, names.size());
    assertEquals(1, digests.size());
    assertEquals(64, digests.iterator().next().length());
    assertTrue(json.path("digestsEqual").asBoolean());
    assertTrue(json.path("conserved").asBoolean());
    assertTrue(json.path("withdrawalsEnded").asBoolean());
    assertTrue(json.path("booksRight").asBoolean());

    assertTrue(output().contains("Paid 12.50 USD"), output());
    assertTrue(output().contains("Valid"), output());
    assertTrue(output().contains("The ledger and the mesh agree."), output());
    assertEquals(List.of(), leftovers());
  }

  @Test
  void aMenuOverwritesNoSiteFileAndAPortInUseIsReported() throws Exception {
    Files.writeString(folder.resolve("menu.csv"), "product,price\nTea,2.50\n");
    Path siteFile = Files.writeString(folder.resolve("site.toml"), "# mine");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process demo = demo("--menu", "menu.csv", "--port", Integer.toString(taken.getLocalPort()));
      assertTrue(demo.waitFor(2, TimeUnit.MINUTES));
      assertEquals(1, demo.exitValue(), output());
      assertTrue(output().contains(taken.getLocalPort() + ": the port is in use"), output());
    }
    assertTrue(output().contains("site.toml already exists"), output());
    assertEquals("# mine", Files.readString(siteFile));
    assertEquals(List.of(), leftovers());
  }

  /** Returns the best network transport available on this machine. */
  private static String expectedTransport() throws Exception {
    boolean isLinux = System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("linux");
    return isLinux && io.netty.channel.uring.IoUring.isAvailable()
        ? "io_uring"
        : isLinux ? "epoll" : "nio";
  }

  @Test
  void interruptLeavesNoProcessesOrFiles() throws Exception {
    Process demo = demo("--duration", "600");
    while (demo.isAlive() && !output().contains("Paid 12.50 USD")) {
      demo.waitFor(100, TimeUnit.MILLISECONDS);
    }
    assertTrue(demo.isAlive(), output());
    List<ProcessHandle> servers = demo.descendants().toList();
    assertEquals(5, servers.size(), "four authorities and a gateway");
    if (OS.LINUX.isCurrentOs()) {
      assertSqliteLibraryIsUnlinked(servers);
    }
    demo.destroy();
    assertTrue(demo.waitFor(30, TimeUnit.SECONDS), output());
    for (ProcessHandle server : servers) {
      server.onExit().get(30, TimeUnit.SECONDS);
    }
    assertEquals(List.of(), leftovers());
  }

  /** A killed gateway cannot delete its copy of the library, so it must be gone from the start. */
  private static void assertSqliteLibraryIsUnlinked(List<ProcessHandle> servers) throws Exception {
    // The demo pays without waiting for its gateway to start.
    Poll.until(
        () -> sqliteMappings(servers),
        found -> !found.isEmpty() && found.stream().allMatch(each -> each.endsWith("(deleted)")));
  }

  private static List<String> sqliteMappings(List<ProcessHandle> servers) throws IOException {
    List<String> mappings = new ArrayList<>();
    for (ProcessHandle server : servers) {
      mappings.addAll(Files.readAllLines(Path.of("/proc/" + server.pid() + "/maps")));
    }
    mappings.removeIf(each -> !each.contains("libsqlitejdbc"));
    return mappings;
  }
}
