package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.ClusterShape;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops and restarts the machines of a real cluster between payments that need its vote. */
class ClusterFailoverIT {
  @TempDir Path folder;

  @Test
  void oneShardFailsOverAndReportsTheLossOfItsMajority() throws Exception {
    try (EmbeddedCluster cluster =
        new EmbeddedCluster(ClusterMemberFixture.create(folder, 2, new ClusterShape(3, 1, 3)))) {
      cluster.startAll();
      cluster.payRound(2);

      int first = cluster.leaderOf(0);
      long[] changes = new long[3];
      for (int machine = 0; machine < 3; machine++) {
        changes[machine] = leaderChanges(cluster, machine);
      }
      cluster.crash(first, 0);
      int second = cluster.leaderOf(0);
      assertNotEquals(first, second);
      cluster.payRound(2);
      assertEquals(changes[second] + 1, leaderChanges(cluster, second));

      cluster.stop(3 - first - second);
      cluster.awaitState(second, AuthorityState.NO_LEADER);
      assertEquals(503, cluster.get(second, "/ready").statusCode());
      assertEquals(200, cluster.get(second, "/health").statusCode());

      cluster.start(first);
      cluster.awaitReady(first);
      cluster.awaitReady(second);
      cluster.payRound(2);
      cluster.awaitEqualStates(1);
    }
  }

  @Test
  void shardsBalanceOntoTheirPreferredMachinesAndSurviveRollingRestart() throws Exception {
    try (EmbeddedCluster cluster =
        new EmbeddedCluster(ClusterMemberFixture.create(folder, 6, new ClusterShape(4, 3, 3)))) {
      cluster.startAll();
      // The first elections are a race, and a machine's claim of its shards is best effort.
      CommandRun healthy = cluster.files.run(0, "status", "--wait", "60");
      assertEquals(0, healthy.exitCode(), healthy::toString);
      CommandRun balanced = cluster.files.run(0, "handover", "--balance");
      assertEquals(0, balanced.exitCode(), balanced::toString);
      for (int shard = 0; shard < 3; shard++) {
        assertEquals(shard, cluster.leaderOf(shard));
      }
      cluster.payRound(6);
      assertEquals(404, cluster.get(3, "/status?shard=0").statusCode());
      assertTrue(cluster.get(1, "/metrics").body().contains("meshpay_votes_total{shard=\"1\"}"));

      for (int machine = 0; machine < 4; machine++) {
        cluster.stop(machine);
        cluster.payRound(6);
        cluster.start(machine);
        cluster.awaitReady(machine);
      }
      cluster.awaitEqualStates(3);
    }
  }

  private static long leaderChanges(EmbeddedCluster cluster, int machine) throws Exception {
    String prefix = "meshpay_cluster_leader_changes_total{shard=\"0\"} ";
    String line =
        cluster
            .get(machine, "/metrics")
            .body()
            .lines()
            .filter(each -> each.startsWith(prefix))
            .findFirst()
            .orElseThrow();
    return (long) Double.parseDouble(line.substring(prefix.length()));
  }
}
