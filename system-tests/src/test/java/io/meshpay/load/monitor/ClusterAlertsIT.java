package io.meshpay.load.monitor;

import io.meshpay.committee.local.ClusterShape;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Proves the critical alerts of clusters and their runbook. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ClusterAlertsIT {
  /** Shard 0 is on the machines 1 to 3, and shard 1 on 2 to 4, so one can fail alone. */
  private static final ClusterShape SHAPE = new ClusterShape(4, 2, 3);

  /** Enough for a wallet in each shard, although their keys are random. */
  private static final int WALLETS = 30;

  @TempDir private Path folder;

  @Test
  void payeesShardLosesTwoReplicas(
      @Proves("MeshPayShardUnavailable") AlertProof unavailable,
      @Proves("MeshPayCreditsStuck") AlertProof stuck)
      throws Exception {
    try (TestSite site =
            TestSite.committee(folder.resolve("committee"))
                .wallets(WALLETS)
                .withoutQuotas()
                .clusters(SHAPE)
                .start();
        TestPrometheus prometheus =
            TestPrometheus.startWithShortWindows(
                TestPrometheus.directory(folder.resolve("prometheus"), site))) {
      Path payer = walletIn(site, 0);
      String payee = TestSite.address(walletIn(site, 1));
      site.runWallet(0, payer, "pay", "--to", payee, "--amount=1");
      unavailable.awaitInactive(prometheus, site);
      stuck.awaitInactive(prometheus, site);

      site.stop(List.of(site.machine(3), site.machine(4)));
      unavailable.awaitFiring("authority='authority-1', shard='1'");
      site.runWallet(0, payer, "pay", "--to", payee, "--amount=1");
      stuck.awaitFiring("authority='authority-1', shard='0'");

      site.machine(1).expect(ExitCode.NO_QUORUM, "cluster status");
      site.machine(4).start();
      unavailable.awaitEnd();
      stuck.awaitEnd();
      site.awaitEqualDigests();
    }
  }

  private static Path walletIn(TestSite site, int shard) throws Exception {
    ShardMap shards = ShardMap.of(site.committee(), SHAPE.shards());
    for (int number = 1; number <= WALLETS; number++) {
      Path wallet = site.files().wallet(number, WALLETS);
      if (shards.shardOf(TestSite.key(wallet).publicKey()) == shard) {
        return wallet;
      }
    }
    throw new AssertionError("no wallet is in shard " + shard);
  }
}
