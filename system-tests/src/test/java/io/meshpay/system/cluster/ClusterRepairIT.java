package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.Authority;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Damages running clusters, and follows the advice that they print. */
@ResourceLock(RecordedCluster.PORTS)
final class ClusterRepairIT {
  @TempDir Path folder;
  private RecordedCluster cluster;

  @BeforeEach
  void unpack() throws IOException {
    cluster = new RecordedCluster(folder);
  }

  @AfterEach
  void stop() throws InterruptedException {
    cluster.stopAll();
  }

  @Test
  void replicasThatDifferStopUntilTheOperatorDecides(@TempDir Path other) throws Exception {
    // In another history of the same cluster, machine 3 has voted for another order.
    RecordedCluster fork = new RecordedCluster(other);
    for (RecordedCluster each : List.of(fork, cluster)) {
      try {
        each.start(2, each.equals(fork) ? 3 : 1);
        assertInstanceOf(TransferResponse.class, each.vote(2, 5, each.equals(fork) ? 1 : 2));
        var _ = each.awaitStatus(2, "lag 0");
        each.awaitVoting();
      } finally {
        each.stopAll();
      }
    }
    RecordedCluster.copy(fork.home(3), cluster.home(3));
    Files.writeString(cluster.data(3).resolve("runs"), "count 1000\n");

    cluster.start(1, 2, 3);
    for (int machine = 1; machine <= 3; machine++) {
      Authority each = cluster.machine(machine);
      EmbeddedCluster.await(
          () -> each.state() == AuthorityState.READ_ONLY, () -> each.state().name());
    }
    CommandRun status = cluster.awaitStatus(1, "docs/clusters/operate.md#replicas-that-differ");
    assertEquals(ExitCode.NO_QUORUM, status.exitCode(), status::toString);
    assertInstanceOf(
        ErrorMessage.class,
        cluster.askOnce(1, new AccountInfoRequest(1, RecordedCluster.key(5).publicKey())));

    cluster.stopAll();
    cluster.start(1, 2);
    cluster.awaitVoting();
    cluster.assertNoSecondVote(1, 5);
  }

  @Test
  void aDecayedJournalIsNotCopiedAndDegradesTheCluster() throws Exception {
    Path config = cluster.home(1).resolve("authority.toml");
    Files.writeString(
        config, Files.readString(config).replace("snapshotSeconds = 3600", "snapshotSeconds = 1"));
    cluster.start(1, 2);
    cluster.awaitVoting();
    Path shard = cluster.epoch(1).resolve("shards/0");
    Await.until(() -> Files.exists(shard.resolve("snapshots/00000000000000000011.snapshot")));
    assertEquals(ExitCode.DONE, cluster.run(2, "cluster", "handover").exitCode());
    cluster.awaitVoting();
    Path segment = shard.resolve("journal/00000000000000000001.journal");
    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(4096 + 40);
      file.writeLong(-1);
    }

    cluster.replace(3);
    cluster.awaitVoting();
    cluster.stop(1);
    for (int payer = 1; payer <= 4; payer++) {
      cluster.assertNoSecondVote(3, payer);
    }

    cluster.start(1);
    cluster.awaitVoting();
    CommandRun status = cluster.awaitStatus(2, "machine-1: shard 0: its journal is damaged");
    assertTrue(status.out().contains("run `meshpay cluster replace`"), status::toString);
    assertEquals(ExitCode.REFUSED, status.exitCode(), status::toString);
  }

  @Test
  void anOlderCopyDoesNotLockOutTheNewestData() throws Exception {
    // The copy is of the same run as the newest data, so only the other machines can tell.
    Path newest = folder.resolve("newest");
    RecordedCluster.copy(cluster.data(3), newest);
    Files.writeString(cluster.data(3).resolve("runs"), "count 1\n");
    cluster.start(2, 3);
    String refusal = cluster.awaitFailure(3);
    assertTrue(refusal.contains("has run on newer data"), refusal);

    RecordedCluster.copy(newest, cluster.data(3));
    cluster.start(3);
    cluster.assertNoSecondVote(3, 1);
  }
}
