package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.committee.local.AuthorityProcess;
import io.meshpay.committee.local.ClusterException;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalClusterIT {
  /** Generous, because other committees start concurrently and the machine may be shared. */
  private static final long READY_MILLIS = 240_000;

  @TempDir private Path folder;
  private TestSite site;

  @BeforeEach
  void createCommittee() throws Exception {
    site = TestSite.committee(folder.resolve("committee")).create();
  }

  private LocalCluster start(List<Server> members)
      throws IOException, ClusterException, InterruptedException {
    Launcher.emulate();
    return LocalCluster.start(
        members.stream().map(Server::local).toList(),
        folder.resolve("logs"),
        JavaCommand.SMALL_PROCESS,
        READY_MILLIS,
        Commands.SILENT);
  }

  @Test
  void startsAuthoritiesDetectsExitAndStopsAll() throws Exception {

    List<Server> members = LongRun.pick(site.machines(1, 3), site.authorities());
    LocalCluster cluster = start(members);
    List<AuthorityProcess> authorities = cluster.authorities();
    try (cluster) {
      assertEquals(members.size(), authorities.size());
      for (AuthorityProcess authority : authorities) {
        assertTrue(authority.http().isReady(), authority.name());
        assertEquals(authority.name(), authority.http().status().path("name").asString(), "status");
        assertTrue(Files.size(authority.log()) > 0, authority.name());
      }
      cluster.check();

      cluster.authority("authority-3").kill();
      String message = messageOf(assertThrows(ClusterException.class, cluster::check));
      assertTrue(message.startsWith("authority-3 ended with exit code 137"), message);
    }
    for (AuthorityProcess authority : authorities) {
      assertFalse(authority.isAlive(), authority.name());
    }
    String log = Files.readString(authorities.getFirst().log());
    assertTrue(log.contains("has stopped"), "stopped gracefully: " + log);
  }

  @Test
  void failedStartStopsAllAuthoritiesAndReportsCause() throws Exception {

    Files.delete(site.files().authorityKey(2));
    ClusterException failure =
        assertThrows(ClusterException.class, () -> start(site.machines(1, 2)));
    String message = messageOf(failure);
    assertTrue(message.startsWith("authority-2 ended with exit code 2"), message);
    assertTrue(message.contains("authority.key"), message);
    assertFalse(failure.isPortTaken());
  }

  @Test
  void reportsPortInUse() throws Exception {

    int port = site.authority(1).local().httpPort();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertTrue(taken.isBound());
      ClusterException failure =
          assertThrows(ClusterException.class, () -> start(site.machines(1)));
      assertTrue(failure.isPortTaken(), messageOf(failure));
    }
  }

  @Test
  void singleMachineAuthorityLoadsNoRatisClassAndExitsWhenParentIsKilled() throws Exception {

    Process parent = new ProcessBuilder("sleep", "600").start();
    String own = "-D" + JavaCommand.PARENT_PROPERTY + "=" + ProcessHandle.current().pid();
    String config = site.files().authorityConfig(1).toString();
    Path classes = folder.resolve("classes");
    List<String> options = new ArrayList<>(JavaCommand.SMALL_PROCESS);
    options.add("-Xlog:class+load:file=" + classes + ":none:filecount=0");
    List<String> command =
        Launcher.java(options, List.of("authority", "run", "--config", config)).stream()
            .map(word ->
                word.equals(own) ? "-D" + JavaCommand.PARENT_PROPERTY + "=" + parent.pid() : word)
            .toList();
    Path log = folder.resolve("log");
    Process authority =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      Poll.until(() -> !authority.isAlive() || site.authority(1).get("/ready").status() == 200);
      assertTrue(authority.isAlive(), Files.readString(log));
      parent.destroyForcibly();
      assertTrue(authority.waitFor(30, TimeUnit.SECONDS));
    } finally {
      parent.destroyForcibly();
      authority.destroyForcibly();
    }
    List<String> loaded = Files.readAllLines(classes);
    assertTrue(loaded.stream().anyMatch(line -> line.startsWith(Authority.class.getName() + " ")));
    assertEquals(
        List.of(), loaded.stream().filter(line -> line.startsWith("org.apache.ratis.")).toList());
  }

  private static String messageOf(Exception failure) {
    String message = failure.getMessage();
    assertNotNull(message);
    return message;
  }
}
