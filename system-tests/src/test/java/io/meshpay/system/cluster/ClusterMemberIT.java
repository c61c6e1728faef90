package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that a real cluster behaves as one member towards its peers and its auditors. */
class ClusterMemberIT {
  @TempDir Path folder;

  @Test
  void catchesUpInBothDirectionsAndPassesTheAudit() throws Exception {
    try (TestSite site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(1)
            .gateways(1)
            .clusters(new ClusterShape(3, 3, 3), new ClusterShape(1, 2, 1))
            .create()) {
      // The audit also compares the snapshots of this machine with its journals.
      site.machine(2).set("snapshotSeconds", 2);
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      site.stop(site.machines(1));
      payers.withdrawRound(2, 3, 4);
      payers.payRound(2, 3, 4);
      site.start(site.machines(1));
      site.awaitEqualDigests();

      // Only a new primary can tell the others about these payments.
      site.stop(site.machines(4));
      payers.withdrawRound(1, 2, 3);
      payers.payRound(1, 2, 3);
      site.stop(site.machines(2));
      site.stop(site.machines(3));
      site.machine(1).stop();
      site.start(site.machines(4));
      site.awaitEqualDigests();
      awaitWithdrawals(payers, ErrorCode.PARTITIONED);
      site.start(site.machines(2));
      awaitWithdrawals(payers, ErrorCode.INSUFFICIENT_BALANCE);

      // A cluster catches up from one with another shard count.
      site.start(site.machines(3));
      site.stop(site.machines(2));
      payers.payRound(1, 3, 4);
      site.stop(site.machines(3));
      site.stop(site.machines(4));
      site.start(site.machines(2));
      String digest = site.awaitEqualDigests();

      auditBackupOfRunningMachine(site, digest);
    }
  }

  private static void awaitWithdrawals(SelectivePayers payers, ErrorCode code) throws Exception {
    for (int shard = 0; shard < 3; shard++) {
      payers.awaitWithdrawalRefusal(1, shard, code);
    }
  }

  private void auditBackupOfRunningMachine(TestSite site, String digest) throws Exception {
    Server machine = site.machine(2);
    Path backup = folder.resolve("backup");
    Path head =
        Files.writeString(folder.resolve("head.json"), machine.get("/status?shard=2").body());

    // The machine may be a follower that has yet to write the last changes.
    JsonNode report =
        Poll.until(
            () -> {
              CommandRun copied = machine.run("authority backup", "--to", backup);
              assertTrue(copied.out().contains("3 of the 3 shards"), copied.toString());
              return Commands.json(
                  0,
                  "audit verify",
                  "--data",
                  backup,
                  "--head",
                  head,
                  "--committee",
                  site.files().committee());
            },
            audit -> audit.path("stateDigest").asString("").equals(digest));
    assertTrue(report.path("complete").asBoolean(), report::toString);
    assertEquals("1", report.at("/shards/2/heads").asString());
    assertTrue(Long.parseLong(report.path("credits").asString()) >= 20, report::toString);
    try (Stream<Path> snapshots = Files.list(backup.resolve("shards/2/snapshots"))) {
      assertTrue(snapshots.findAny().isPresent());
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void relaysChainsBreaksTiesAndCountsAsDownWithoutOneShard() throws Exception {
    try (TestSite site =
        TestSite.committee(folder)
            .wallets(1)
            .gateways(1)
            .clusters(new ClusterShape(3, 3, 1))
            .create()) {
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      payers.payRoundByChain(1);
      payers.payRoundByChain(2);
      payers.payRoundByChain(4);
      site.awaitEqualDigests();

      // The primary is on machine 1, and the payer's shard on machine 2.
      long epoch = site.committee().epoch();
      TransferRequest minority = new TransferRequest(1, epoch, payers.order(1, 5));
      TransferRequest majority = new TransferRequest(1, epoch, payers.order(1, 6));
      var _ = payers.await(2, majority, TransferResponse.class);
      var _ = payers.await(3, majority, TransferResponse.class);
      var _ = payers.await(4, minority, TransferResponse.class);
      payers.awaitRefusal(4, majority, ErrorCode.CONFLICTING_ORDER);
      site.authority(1).awaitStatus("equivocators", "1");
      payers.awaitWithdrawalRefusal(1, 1, ErrorCode.CONFLICTING_ORDER);

      Server peer = site.authority(2);
      site.machine(3).stop();
      peer.awaitStatus("unheard", "[\"authority-1\"]");
      payers.awaitWithdrawalRefusal(1, 0, ErrorCode.PARTITIONED);
      payers.awaitRefusal(1, minority, ErrorCode.CONFLICTING_ORDER);
      var _ = payers.await(1, majority, TransferResponse.class);

      site.start(site.machines(1));
      peer.awaitStatus("contact", "CONNECTED");
      payers.awaitWithdrawalRefusal(1, 2, ErrorCode.INSUFFICIENT_BALANCE);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void clusterRestoredFromOlderCopiesNeverVotesAgain() throws Exception {
    try (TestSite site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(1)
            .gateways(1)
            .clusters(new ClusterShape(3, 2, 3))
            .create()) {
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      Path cluster = ClusterCreator.defaultDirectory(site.files().authorityConfig(1));
      Path older = folder.resolve("older");
      site.stop(site.machines(1));
      FileTrees.copy(cluster, older);
      site.start(site.machines(1));
      payers.payRound(1, 2, 3);
      site.awaitEqualDigests();
      // An idle peer is in sync only after a heartbeat with the new position.
      site.stop(site.machines(2));
      site.start(site.machines(2));
      site.authority(2).awaitStatus("contact", "CONNECTED");
      site.stop(site.machines(1));

      Files.move(cluster, folder.resolve("newest"));
      Files.move(older, cluster);
      site.launchMachines(1, 2, 3);
      assertVotesNowhere(site, payers);

      // It remembers without its peers.
      site.stop(site.authorities());
      site.launchMachines(1, 2, 3);
      assertVotesNowhere(site, payers);
    }
  }

  private static void assertVotesNowhere(TestSite site, SelectivePayers payers) throws Exception {
    for (Server machine : site.machines(1)) {
      machine.awaitStatus("state", AuthorityState.RECOVERING);
      assertTrue(machine.status().path("reason").asString().contains("older copy"));
    }
    for (int shard = 0; shard < 2; shard++) {
      TransferRequest request =
          new TransferRequest(1, site.committee().epoch(), payers.order(shard, 9));
      payers.awaitRefusal(1, request, ErrorCode.NOT_VOTING);
    }
  }
}
