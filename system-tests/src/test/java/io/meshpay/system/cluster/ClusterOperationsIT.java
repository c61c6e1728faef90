package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.command.file.StagedDirectory;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.http.StatusClient;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.testing.Await;
import io.meshpay.testing.MetricTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Follows docs/clusters/operate.md with real machines: convert, hand over, lose a disk, lose a
 * machine.
 */
final class ClusterOperationsIT {
  @TempDir Path folder;
  private final Map<Integer, EmbeddedAuthorities> running = new HashMap<>();

  @AfterEach
  void stopMachines() {
    running.values().forEach(EmbeddedAuthorities::close);
  }

  @Test
  @Tag("docs")
  void aConvertedAuthorityKeepsItsPaymentsWhileMachinesAreReplaced() throws Exception {
    CommitteeFixture committee = CommitteeFixture.create(folder.resolve("c"), 2);
    // Without the fourth member, every payment needs the vote of the first.
    try (var _ = EmbeddedAuthorities.start(committee.members().subList(1, 3))) {
      try (var _ = EmbeddedAuthorities.start(committee.members().subList(0, 1))) {
        pay(committee);
      }
      ClusterMemberFixture cluster =
          ClusterMemberFixture.convert(committee, new ClusterShape(3, 1, 3));
      for (int machine = 0; machine < 3; machine++) {
        start(machine, cluster.machines().get(machine).config());
      }
      expect(ExitCode.DONE, cluster.run(0, "status", "--wait", "60"));
      pay(committee);
      assertMetricsAreDocumented(cluster.machines().getFirst());

      expect(ExitCode.DONE, cluster.run(0, "handover", "--shard", "0", "--to", "machine-2"));
      assertEquals("machine-2", leader(cluster));
      expect(ExitCode.REFUSED, cluster.run(1, "replace"));
      expect(ExitCode.DONE, cluster.run(1, "handover"));
      assertNotEquals("machine-2", leader(cluster));
      stop(1);
      expect(ExitCode.REFUSED, cluster.run(0, "status"));
      expect(ExitCode.USAGE, cluster.run(1, "replace"));
      Path second = cluster.machines().get(1).config();
      StagedDirectory.deleteTree(second.resolveSibling("data"));
      CompletableFuture<CommandRun> replacing =
          CompletableFuture.supplyAsync(() -> replace(cluster, "--wait", "60"));
      Path data = second.resolveSibling("data");
      while (!replacing.isDone()
          && (!Files.exists(ClusterLayout.identity(data)) || isLocked(data))) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
      start(1, second);
      expect(ExitCode.DONE, replacing.join());
      expect(ExitCode.DONE, cluster.run(0, "status", "--wait", "60"));

      expect(ExitCode.DONE, cluster.run(0, "handover", "--shard", "0", "--to", "machine-2"));
      stop(0);
      Path fresh = folder.resolve("fresh");
      expect(ExitCode.DONE, replace(cluster, "--machine", "machine-1", "--dir", fresh.toString()));
      Path first = fresh.resolve("authority.toml");
      AuthorityConfig written = AuthorityConfig.read(first);
      Files.writeString(first, written.withPorts(written.mesh().port(), 0).toToml(fresh));
      start(0, first);
      expect(ExitCode.DONE, cluster.run(1, "status", "--wait", "60"));

      // Only the two replacements remain.
      expect(ExitCode.DONE, cluster.run(1, "handover", "--balance"));
      assertEquals("machine-1", leader(cluster));
      stop(2);
      pay(committee);
    }
  }

  /**
   * Runs {@code cluster replace} on machine-2, again while it finds no quorum. A pause of this JVM
   * starts an election, during which the command refuses.
   */
  private static CommandRun replace(ClusterMemberFixture cluster, String... options) {
    CommandRun[] last = new CommandRun[1];
    Await.until(
        () -> {
          last[0] = cluster.run(1, "replace", options);
          return last[0].exitCode() != ExitCode.NO_QUORUM;
        },
        () -> String.valueOf(last[0]));
    return last[0];
  }

  private static boolean isLocked(Path data) throws IOException {
    return DirectoryLock.holder(data.toRealPath()) != null;
  }

  private void stop(int machine) {
    Objects.requireNonNull(running.remove(machine)).close();
  }

  private void start(int machine, Path config) throws Exception {
    running.put(machine, EmbeddedAuthorities.start(List.of(new LocalAuthority("", config, "", 0))));
  }

  private static void assertMetricsAreDocumented(LocalAuthority machine) throws Exception {
    try (StatusClient http = new StatusClient(machine.httpHost(), machine.httpPort())) {
      MetricTable.check("cluster", "meshpay_cluster_", http.metrics());
    }
  }

  private static String leader(ClusterMemberFixture cluster) {
    String status = cluster.run(2, "status", "--json").out();
    return JsonMapper.shared().readTree(status).at("/shards/0/leader").asString();
  }

  private static void pay(CommitteeFixture committee) {
    String payee =
        CommandRun.of("wallet", "address", "--wallet", committee.files().wallet(2, 2).toString())
            .out();
    expect(
        ExitCode.DONE,
        CommandRun.of(
            "wallet", "pay",
            "--committee", committee.files().committee().toString(),
            "--wallet", committee.files().wallet(1, 2).toString(),
            "--to", payee.strip(),
            "--amount", "1"));
  }

  private static void expect(int exitCode, CommandRun run) {
    assertEquals(exitCode, run.exitCode(), run.toString());
  }
}
