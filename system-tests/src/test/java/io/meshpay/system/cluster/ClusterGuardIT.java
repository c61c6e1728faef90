package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes an operator's mistakes with one machine of a running cluster, and then replaces it. */
class ClusterGuardIT {
  private static final int SHARDS = 2;

  @TempDir Path folder;
  private EmbeddedCluster cluster;
  private AuthorityConfig config;
  private Path home;

  @BeforeEach
  void createCluster() throws Exception {
    cluster =
        new EmbeddedCluster(
            ClusterMemberFixture.create(folder.resolve("c"), 4, new ClusterShape(3, SHARDS, 3)));
    config = cluster.config(2);
    home = cluster.files.machines().get(2).config().resolveSibling("");
  }

  @AfterEach
  void stopCluster() throws IOException {
    cluster.close();
  }

  @Test
  void refusesUnsafeDataUntilTheMachineIsReplaced() throws Exception {
    copy(home, folder.resolve("unused"));
    cluster.startAll();
    cluster.payRound(4);
    cluster.stop(2);
    copy(home, folder.resolve("older"));
    cluster.start(2);
    cluster.awaitReady(2);
    cluster.payRound(4);
    cluster.stop(2);

    assertTrue(check().out().contains("shard 1 is valid up to position"), check().toString());
    refusesWhatTheMachineCanSeeByItself();

    Files.move(home, folder.resolve("newest"));
    assertRefusedByPeers("older", "is empty, restored or copied");
    assertRefusedByPeers("unused", "is empty, restored or copied");

    copy(folder.resolve("newest"), home);
    delete(config.data());
    assertEquals(ExitCode.DONE, cluster.files.run(2, "replace").exitCode());
    cluster.payRound(4);
    cluster.start(2);
    cluster.awaitReady(2);
    // Now the replacement is needed for every commit.
    cluster.stop(0);
    cluster.payRound(4);
    cluster.awaitEqualStates(SHARDS);

    cluster.stop(2);
    delete(home);
    assertRefusedByPeers("newest", "is from before machine-3 was replaced");
  }

  private void refusesWhatTheMachineCanSeeByItself() throws Exception {
    Path data = config.data();
    assertRefused(config, true, "--read-only cannot be used");
    for (Path alone : List.of(data, ClusterLayout.shard(data, 0))) {
      assertRefused(
          new AuthorityConfig(
              config.name(),
              config.committee(),
              config.genesis(),
              config.key(),
              alone,
              config.mesh(),
              config.http(),
              config.journal(),
              config.limits()),
          false,
          "must never run alone");
    }
    assertRefusedWith(
        config.key(),
        AuthorityConfig.read(cluster.files.others().getFirst().config()).key(),
        "does not belong to");
    assertRefusedWith(
        ClusterLayout.identity(data),
        ClusterLayout.identity(cluster.config(0).data()),
        "a replica must not be copied");
    assertRefusedWith(data, folder.resolve("older/data"), "is an older copy");
    Path empty = Files.createDirectory(folder.resolve("empty"));
    assertRefusedWith(data, empty, "has no machine.toml");
    assertRefusedWith(ClusterLayout.raft(data), empty, "a Raft log is missing");
    assertRefusedWith(ClusterLayout.shard(data, 1), empty, "its data is missing");
    Path other = folder.resolve("other");
    ClusterLayout.writeShards(other, SHARDS + 1);
    assertRefusedWith(
        ClusterLayout.shardsFile(data),
        ClusterLayout.shardsFile(other),
        "the shard map puts [0, 1, 2]");
  }

  /** Puts a copy of something else in the place of a file or directory, for one start. */
  private void assertRefusedWith(Path place, Path substitute, String reason) throws Exception {
    Path saved = Files.move(place, folder.resolve("saved"));
    copy(substitute, place);
    assertRefused(config, false, reason);
    CommandRun check = check();
    assertTrue(check.exitCode() != ExitCode.DONE && check.out().contains(reason), check.toString());
    delete(place);
    Files.move(saved, place);
  }

  private void assertRefused(AuthorityConfig used, boolean isReadOnly, String reason)
      throws Exception {
    Map<Path, Integer> before = contents(home);
    assertRefusal(
        assertThrows(OperatorException.class, () -> EmbeddedCluster.start(used, isReadOnly)),
        reason);
    assertEquals(before, contents(home), reason);
  }

  /** Restores the whole machine, so that only the other machines can tell. */
  private void assertRefusedByPeers(String backup, String reason) throws Exception {
    copy(folder.resolve(backup), home);
    Map<Path, Integer> before = contents(ClusterLayout.raft(config.data()));
    cluster.start(2);
    assertRefusal(cluster.awaitFailure(2), reason);
    assertEquals(before, contents(ClusterLayout.raft(config.data())), "it never entered a group");
    assertRefused(config, false, reason); // Now it needs no witness.
    delete(home);
  }

  private static void assertRefusal(Throwable failure, String reason) {
    assertTrue(
        assertInstanceOf(OperatorException.class, failure).isConfiguration(), failure.getMessage());
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure.getMessage());
  }

  private CommandRun check() {
    return CommandRun.of(
        "authority", "check", "--config", home.resolve("authority.toml").toString());
  }

  /** Hashes the start of each file, where a journal's records are. Lock files hold no state. */
  private static Map<Path, Integer> contents(Path root) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    for (Path file : Files.exists(root) ? walk(root) : List.<Path>of()) {
      if (Files.isRegularFile(file) && !file.endsWith("lock") && !file.endsWith("in-use")) {
        try (var in = Files.newInputStream(file)) {
          hashes.put(file, Arrays.hashCode(in.readNBytes(1 << 16)));
        }
      }
    }
    return hashes;
  }

  private static void copy(Path from, Path to) throws IOException {
    for (Path file : walk(from)) {
      if (!file.endsWith("accounts.map") && !file.endsWith("spare")) { // Large, and rebuilt.
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  private static void delete(Path root) throws IOException {
    for (Path file : walk(root).reversed()) {
      Files.delete(file);
    }
  }

  private static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.toList();
    }
  }
}
