package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops and restarts the machines of a real cluster between payments that need its vote. */
class ClusterFailoverIT {
  private static final String LEADER_CHANGES = "meshpay_cluster_leader_changes_total{shard=\"0\"}";

  @TempDir Path folder;

  @Test
  void oneShardFailsOverAndReportsTheLossOfItsMajority() throws Exception {
    try (TestSite site =
            TestSite.committee(folder).wallets(2).clusters(new ClusterShape(3, 1, 3)).create();
        PaymentRing ring = new PaymentRing(site, 2)) {
      ring.payRound();
      Server first = leaderOf(site, 0);
      Map<Server, Double> changes = new HashMap<>();
      site.machines(1).forEach(each -> changes.put(each, each.metric(LEADER_CHANGES)));

      first.crash();
      Server second = leaderOf(site, 0);
      assertNotEquals(first, second);
      ring.payRound();
      assertEquals(changes.get(second), second.metric(LEADER_CHANGES) - 1);

      site.stop(site.machines(1).stream().filter(each -> !each.equals(second)).toList());
      second.awaitStatus("state", AuthorityState.NO_LEADER);
      assertEquals(503, second.get("/ready").status());
      assertEquals(200, second.get("/health").status());

      site.start(List.of(first, second));
      ring.payRound();
      site.awaitEqualReplicas(1);
    }
  }

  @Test
  void shardsBalanceOntoTheirPreferredMachinesAndSurviveRollingRestart() throws Exception {
    try (TestSite site =
            TestSite.committee(folder).wallets(6).clusters(new ClusterShape(4, 3, 3)).create();
        PaymentRing ring = new PaymentRing(site, 6)) {
      // The first elections are a race, and a machine's claim of its shards is best effort.
      site.machine(1).expect(0, "cluster status", "--wait=60");
      site.machine(1).expect(0, "cluster handover", "--balance");
      for (int shard = 0; shard < 3; shard++) {
        assertEquals(site.machine(shard + 1), leaderOf(site, shard));
      }
      ring.payRound();
      assertEquals(404, site.machine(4).get("/status?shard=0").status());
      assertTrue(
          site.machine(2).get("/metrics").body().contains("meshpay_votes_total{shard=\"1\"}"));

      // Machine 1 leads a shard and has the member's endpoint; machine 4 leads none at first.
      for (int machine : LongRun.pick(List.of(1, 4), List.of(1, 2, 3, 4))) {
        site.machine(machine).stop();
        ring.payRound();
        site.machine(machine).start();
      }
      site.awaitEqualReplicas(3);
    }
  }

  /** Waits until a running machine serves a shard, and returns it. */
  private static Server leaderOf(TestSite site, int shard) {
    String role = "/cluster/shards/" + shard + "/role";
    return Poll.until(
            () ->
                site.machines(1).stream()
                    .filter(each ->
                        each.isStarted() && each.status().at(role).asString("").equals("LEADER"))
                    .toList(),
            leaders -> !leaders.isEmpty())
        .getLast();
  }
}
