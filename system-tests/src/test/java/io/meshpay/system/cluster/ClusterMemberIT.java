package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cli.CommandRun;
import io.meshpay.cluster.setup.ClusterCreator;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that a real cluster behaves as one member towards its peers and its auditors. */
class ClusterMemberIT {
  @TempDir Path folder;

  @Test
  void catchesUpInBothDirectionsAndPassesTheAudit() throws Exception {
    try (MixedCommittee members =
        new MixedCommittee(
            folder.resolve("committee"), new ClusterShape(3, 3, 3), new ClusterShape(1, 2, 1))) {
      // The audit also compares the snapshots of this machine with its journals.
      Path config = members.machines(0).get(1).config();
      Files.writeString(
          config,
          Files.readString(config).replaceFirst("snapshotSeconds = .*", "snapshotSeconds = 2"));
      members.startAndFund();
      members.stop(members.machines(0));
      members.withdrawRound(1, 2, 3);
      members.payRound(1, 2, 3);
      members.start(0);
      members.awaitEqualDigests();

      // Only a new primary can tell the others about these payments.
      members.stop(members.machines(3));
      members.withdrawRound(0, 1, 2);
      members.payRound(0, 1, 2);
      members.stop(members.machines(1));
      members.stop(members.machines(2));
      members.stop(members.machines(0).subList(0, 1));
      members.start(3);
      members.awaitEqualDigests();
      awaitWithdrawals(members, ErrorCode.PARTITIONED);
      members.start(1);
      awaitWithdrawals(members, ErrorCode.INSUFFICIENT_BALANCE);

      // A cluster catches up from one with another shard count.
      members.start(2);
      members.stop(members.machines(1));
      members.payRound(0, 2, 3);
      members.stop(members.machines(2));
      members.stop(members.machines(3));
      members.start(1);
      String digest = members.awaitEqualDigests();

      auditBackupOfRunningMachine(members, digest);
    }
  }

  private static void awaitWithdrawals(MixedCommittee members, ErrorCode code) throws Exception {
    for (int shard = 0; shard < 3; shard++) {
      members.awaitWithdrawalRefusal(0, shard, code);
    }
  }

  private void auditBackupOfRunningMachine(MixedCommittee members, String digest) throws Exception {
    LocalAuthority machine = members.machines(0).get(1);
    Path backup = folder.resolve("backup");
    Path head =
        Files.writeString(
            folder.resolve("head.json"), members.status(machine, "?shard=2").toString());
    String[] last = {""};
    // The machine may be a follower that has yet to write the last changes.
    EmbeddedCluster.await(
        () -> {
          CommandRun copied =
              CommandRun.of(
                  "authority",
                  "backup",
                  "--config",
                  machine.config().toString(),
                  "--to",
                  backup.toString());
          assertTrue(copied.out().contains("3 of the 3 shards"), copied.toString());
          CommandRun audit =
              CommandRun.of(
                  "audit",
                  "verify",
                  "--json",
                  "--data",
                  backup.toString(),
                  "--head",
                  head.toString(),
                  "--committee",
                  members.files.files().committee().toString());
          assertEquals(0, audit.exitCode(), audit.toString());
          last[0] = audit.out();
          return JsonMapper.shared()
              .readTree(audit.out())
              .path("stateDigest")
              .asString("")
              .equals(digest);
        },
        () -> last[0]);
    JsonNode report = JsonMapper.shared().readTree(last[0]);
    assertTrue(report.path("complete").asBoolean(), last[0]);
    assertEquals("1", report.at("/shards/2/heads").asString());
    assertTrue(Long.parseLong(report.path("credits").asString()) >= 20, last[0]);
    try (Stream<Path> snapshots = Files.list(backup.resolve("shards/2/snapshots"))) {
      assertTrue(snapshots.findAny().isPresent());
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void relaysChainsBreaksTiesAndCountsAsDownWithoutOneShard() throws Exception {
    try (MixedCommittee members = new MixedCommittee(folder, new ClusterShape(3, 3, 1))) {
      members.startAndFund();
      members.payRoundByChain(0);
      members.payRoundByChain(1);
      members.payRoundByChain(3);
      members.awaitEqualDigests();

      // The primary is on machine 0, and the payer's shard on machine 1.
      long epoch = members.committee.epoch();
      TransferRequest minority = new TransferRequest(1, epoch, members.order(1, 5));
      TransferRequest majority = new TransferRequest(1, epoch, members.order(1, 6));
      var _ = members.await(1, majority, TransferResponse.class);
      var _ = members.await(2, majority, TransferResponse.class);
      var _ = members.await(3, minority, TransferResponse.class);
      members.awaitRefusal(3, majority, ErrorCode.CONFLICTING_ORDER);
      members.awaitStatus(members.machines(0).getFirst(), "equivocators", "1");
      members.awaitWithdrawalRefusal(0, 1, ErrorCode.CONFLICTING_ORDER);

      LocalAuthority peer = members.machines(1).getFirst();
      members.stop(members.machines(0).subList(2, 3));
      members.awaitStatus(peer, "unheard", "[\"authority-1\"]");
      members.awaitWithdrawalRefusal(0, 0, ErrorCode.PARTITIONED);
      members.awaitRefusal(0, minority, ErrorCode.CONFLICTING_ORDER);
      var _ = members.await(0, majority, TransferResponse.class);

      members.start(members.machines(0).subList(2, 3));
      members.awaitState(0, AuthorityState.VOTING);
      members.awaitStatus(peer, "contact", "CONNECTED");
      members.awaitWithdrawalRefusal(0, 2, ErrorCode.INSUFFICIENT_BALANCE);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void clusterRestoredFromOlderCopiesNeverVotesAgain() throws Exception {
    try (MixedCommittee members =
        new MixedCommittee(folder.resolve("committee"), new ClusterShape(3, 2, 3))) {
      members.startAndFund();
      Path cluster = ClusterCreator.defaultDirectory(members.files.members().getFirst().config());
      Path older = folder.resolve("older");
      members.stop(members.machines(0));
      copy(cluster, older);
      members.start(0);
      members.payRound(0, 1, 2);
      members.awaitEqualDigests();
      // An idle peer is in sync only after a heartbeat with the new position.
      members.stop(members.machines(1));
      members.start(1);
      members.awaitStatus(members.machines(1).getFirst(), "contact", "CONNECTED");
      members.stop(members.machines(0));

      Files.move(cluster, folder.resolve("newest"));
      Files.move(older, cluster);
      members.start(members.machines(0));
      assertVotesNowhere(members);

      // It remembers without its peers.
      members.stop(Stream.of(0, 1, 2, 3).flatMap(each -> members.machines(each).stream()).toList());
      members.start(members.machines(0));
      assertVotesNowhere(members);
    }
  }

  private static void assertVotesNowhere(MixedCommittee members) throws Exception {
    members.awaitState(0, AuthorityState.RECOVERING);
    for (LocalAuthority machine : members.machines(0)) {
      assertTrue(members.status(machine, "").path("reason").asString().contains("older copy"));
    }
    for (int shard = 0; shard < 2; shard++) {
      TransferRequest request =
          new TransferRequest(1, members.committee.epoch(), members.order(shard, 9));
      members.awaitRefusal(0, request, ErrorCode.NOT_VOTING);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }
}
