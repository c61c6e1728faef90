package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.config.ClusterLayout;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes an operator's mistakes with one machine of a running cluster, and then replaces it. */
class ClusterGuardIT {
  private static final int SHARDS = 2;

  @TempDir Path folder;
  @AutoClose private TestSite site;
  private Server machine;
  private AuthorityConfig config;
  private Path home;

  @BeforeEach
  void createCluster() throws Exception {
    site =
        TestSite.committee(folder.resolve("c"))
            .wallets(4)
            .clusters(new ClusterShape(3, SHARDS, 3))
            .create();
    machine = site.machine(3);
    config = machine.settings();
    home = machine.file("");
  }

  @Test
  void refusesUnsafeDataUntilTheMachineIsReplaced() throws Exception {
    FileTrees.copy(home, folder.resolve("unused"));
    try (PaymentRing ring = new PaymentRing(site, 4)) {
      makeMistakes(ring);
    }
  }

  private void makeMistakes(PaymentRing ring) throws Exception {
    ring.payRound();
    machine.stop();
    FileTrees.copy(home, folder.resolve("older"));
    machine.start();
    ring.payRound();
    machine.stop();

    CommandRun check = machine.run("authority check");
    assertTrue(check.out().contains("shard 1 is valid up to position"), check.toString());
    refusesWhatTheMachineCanSeeByItself();

    Files.move(home, folder.resolve("newest"));
    assertRefusedByPeers("older", "is empty, restored or copied");
    assertRefusedByPeers("unused", "is empty, restored or copied");

    FileTrees.copy(folder.resolve("newest"), home);
    FileTrees.delete(config.data());
    machine.replaceMachine();
    ring.payRound();
    machine.start();
    // Now the replacement is needed for every commit.
    site.machine(1).stop();
    ring.payRound();
    site.awaitEqualReplicas(SHARDS);

    machine.stop();
    FileTrees.delete(home);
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
    assertRefusedWith(config.key(), site.authority(2).settings().key(), "does not belong to");
    assertRefusedWith(
        ClusterLayout.identity(data),
        ClusterLayout.identity(site.machine(1).settings().data()),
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
    FileTrees.copy(substitute, place);
    assertRefused(config, false, reason);
    CommandRun check = machine.run("authority check");
    assertTrue(check.exitCode() != ExitCode.DONE && check.out().contains(reason), check.toString());
    FileTrees.delete(place);
    Files.move(saved, place);
  }

  private void assertRefused(AuthorityConfig used, boolean isReadOnly, String reason)
      throws Exception {
    Map<Path, Integer> before = FileTrees.hashes(home);
    assertRefusal(
        assertThrows(
            OperatorException.class, () -> Authority.start(used, null, isReadOnly, () -> 0)),
        reason);
    assertEquals(before, FileTrees.hashes(home), reason);
  }

  /** Restores the whole machine, so that only the other machines can tell. */
  private void assertRefusedByPeers(String backup, String reason) throws Exception {
    FileTrees.copy(folder.resolve(backup), home);
    Map<Path, Integer> before = FileTrees.hashes(ClusterLayout.raft(config.data()));
    machine.launch();
    assertRefusal(machine.awaitFailure(), reason);
    assertEquals(
        before, FileTrees.hashes(ClusterLayout.raft(config.data())), "it never entered a group");
    assertRefused(config, false, reason); // Now it needs no witness.
    FileTrees.delete(home);
  }

  private static void assertRefusal(Throwable failure, String reason) {
    assertTrue(
        assertInstanceOf(OperatorException.class, failure).isConfiguration(), failure.getMessage());
    assertTrue(String.valueOf(failure.getMessage()).contains(reason), failure.getMessage());
  }
}
