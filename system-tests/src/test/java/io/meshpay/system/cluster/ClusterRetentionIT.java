package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.data.ReplicaArchive;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows "Archive or delete old segments" in docs/clusters/operate.md with real machines. */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class ClusterRetentionIT {
  private static final int SHARDS = 2;

  @TempDir Path folder;
  @TempDir Path archive;

  /** Two machines share an archive, and the third deletes its old segments. */
  @Test
  void prunedReplicasFailOverServeCatchUpAndAreCopied() throws Exception {
    try (TestSite site =
        TestSite.committee(folder.resolve("c"))
            .wallets(1)
            .gateways(1)
            .clusters(new ClusterShape(3, SHARDS, 3))
            .create()) {
      for (Server machine : site.machines(1)) {
        machine.set("snapshotSeconds", 1).set("segmentsKept", 0);
        machine.set(
            "segments",
            machine.equals(site.machine(3))
                ? "'delete'"
                : "'archive'\narchive = '" + archive + "'");
      }
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      Path backup = folder.resolve("backup");
      Poll.until(() ->
          site.machine(2).run("authority backup", "--to", backup).exitCode() == ExitCode.DONE);
      payers.withdrawRound(1, 2, 3);
      payers.payRound(1, 2, 3);
      site.awaitEqualReplicas(SHARDS);
      long afterBackup = site.machine(3).status().at("/cluster/shards/0/journalPosition").asLong();
      Poll.until(() -> {
        payers.payRound(1, 2, 3);
        site.awaitEqualDigests(); // Member 4 catches up only while the committee is idle.
        return site.machines(1).stream().allMatch(ClusterRetentionIT::isPruned)
            && JournalReader.segmentAfter(
                        FileDisk.existing(site.machine(3).file("data/shards/0/journal")), 0)
                    .orElse(1)
                > afterBackup;
      });
      Poll.until(() -> site.machine(1).metric("meshpay_segments_archived_total") > 0);
      Poll.until(() -> site.machine(3).metric("meshpay_segments_deleted_total") > 0);

      // An absent member holds back the segments that it lacks.
      site.stop(site.machines(4));
      payAcrossSnapshots(payers, site.machine(2));
      site.machine(2).awaitStatus("deletionHeldBy", "[\"authority-4\"]");

      site.machine(1).stop();
      payers.payRound(1, 2, 3);
      // The leader is the source of a copy.
      for (int shard = 0; shard < SHARDS; shard++) {
        site.machine(2)
            .expect(ExitCode.DONE, "cluster handover", "--shard", "" + shard, "--to", "machine-2");
      }
      RecordedVotes.replace(site.machine(1));
      site.machine(2).expect(ExitCode.DONE, "cluster status", "--wait", "60");
      assertTrue(isPruned(site.machine(1)));
      for (int shard = 0; shard < SHARDS; shard++) {
        site.machine(2)
            .expect(ExitCode.DONE, "cluster handover", "--shard", "" + shard, "--to", "machine-1");
      }
      payers.payRound(1, 2, 3);
      try (Stream<Path> replicas = Files.list(archive.resolve("replicas"))) {
        assertEquals(3 * SHARDS, replicas.count());
      }

      // The new replicas have fetched the archive of their source, and serve its payments.
      SyncRequest oldest = new SyncRequest(1, TestSite.key(site.wallet(1)).publicKey(), 0, 1);
      assertEquals(1, site.machine(1).askUntil(SyncResponse.class, oldest).certificates().size());

      // Only the copied replicas can tell the member what it has missed, and it asks from the
      // start.
      site.stop(site.machines(2, 3));
      Files.deleteIfExists(site.authority(4).file("data/peers"));
      site.start(site.machines(4));
      String digest = site.awaitEqualDigests();
      site.awaitEqualReplicas(SHARDS);

      site.stop(site.authorities());
      for (Server machine : site.machines(1)) {
        JsonNode report =
            Commands.json(
                0,
                "audit verify",
                "--data",
                machine.file("data"),
                "--archive",
                archive,
                "--committee",
                site.files().committee());
        assertEquals(digest, report.path("stateDigest").asString(), report::toString);
        assertEquals(
            !machine.equals(site.machine(3)),
            report.at("/shards/0/firstPosition").asString().equals("1"),
            report::toString);
      }

      String text =
          Commands.expect(
                  0,
                  "audit verify",
                  "--data",
                  site.machine(3).file("data"),
                  "--committee",
                  site.files().committee())
              .out();
      assertTrue(text.contains("NOT VERIFIED: the missing positions"), text);

      // Credits in flight to the old copy lie in deleted segments, which is no violation.
      JsonNode mixed =
          Commands.json(
              0,
              "audit verify",
              "--data",
              site.machine(3).file("data/shards/0"),
              "--data",
              backup.resolve("shards/1"),
              "--committee",
              site.files().committee());
      assertFalse(mixed.path("complete").asBoolean() || mixed.has("totals"), mixed::toString);
    }
  }

  @Test
  void aConvertedArchiveContinuesOnceFinalizedAndOutlastsItsEpoch() throws Exception {
    try (TestSite site = TestSite.committee(folder.resolve("c")).wallets(1).create()) {
      Server single =
          site.authority(1)
              .set("snapshotSeconds", 1)
              .set("segmentsKept", 0)
              .set("segments", "'archive'\narchive = '" + archive + "'");
      SelectivePayers payers = new SelectivePayers(site.start(site.authorities()));
      Poll.until(() -> {
        payers.payRound(1, 2, 3);
        return single.metric("meshpay_segments_archived_total") > 0;
      });
      site.awaitEqualDigests();
      single.stop();
      Files.delete(single.file("data").resolve(FormatLevelFile.NAME));
      site.start(site.convertToCluster(1, new ClusterShape(1, 1, 1)));
      Server machine = site.machine(1);
      Path own =
          Objects.requireNonNull(
              ReplicaArchive.find(archive, machine.file("data/shards/0"), archive));
      for (String name : FileDisk.existing(archive).list()) {
        if (SegmentName.firstPosition(name) > 0) {
          Files.move(archive.resolve(name), own.resolve(name));
        }
      }
      payAcrossSnapshots(payers, machine);
      assertEquals(0, machine.metric("meshpay_segments_archived_total"));
      machine.expect(ExitCode.DONE, "cluster finalize");
      Poll.until(() -> machine.metric("meshpay_segments_archived_total") > 0);

      site.awaitEqualDigests();
      var _ = site.changeCommittee(folder.resolve("change"));
      machine.awaitStatus("epoch", 2);
      SyncRequest oldest = new SyncRequest(1, TestSite.key(site.wallet(1)).publicKey(), 0, 1);
      assertEquals(1, machine.askUntil(SyncResponse.class, oldest).certificates().size());
      machine.stop();
      JsonNode report =
          Commands.json(
              0,
              "audit verify",
              "--data",
              machine.file("data"),
              "--archive",
              archive,
              "--epoch",
              1,
              "--committee",
              site.files().committee());
      assertEquals("1", report.findValue("firstPosition").asString(), report::toString);
    }
  }

  /** Pays until recovery no longer needs the first of these payments. */
  private static void payAcrossSnapshots(SelectivePayers payers, Server machine)
      throws IOException {
    for (int round = 0; round < 3; round++) {
      long before = newestSnapshot(machine);
      payers.payRound(1, 2, 3);
      Poll.until(() -> newestSnapshot(machine) > before);
    }
  }

  private static boolean isPruned(Server machine) {
    return IntStream.range(0, SHARDS)
        .noneMatch(shard ->
            Files.exists(machine.file("data/shards/" + shard + "/journal/" + SegmentName.of(1))));
  }

  private static long newestSnapshot(Server machine) throws IOException {
    return FileDisk.forInspection(machine.file("data/shards/0/snapshots")).list().stream()
        .filter(name -> name.endsWith(".snapshot"))
        .mapToLong(name -> Long.parseLong(name.replace(".snapshot", "")))
        .max()
        .orElse(0);
  }
}
