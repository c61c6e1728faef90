package io.meshpay.authority.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.DirectoryContents;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.ArchiveDirectory;
import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.peer.sync.TestReplicas;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests segment retention on a journal of five segments with one vote each, the last of which is
 * still open.
 */
@Tag("slow")
final class SegmentRetentionTest {
  private static final int SEGMENT_BYTES = 1 << 17;

  @TempDir Path temporary;
  private final SegmentStats stats = new SegmentStats();
  private Path archive;
  private DataIdentity owner;
  private JournalIdentity identity;
  private DataDirectory data;
  private CompletableFuture<Long> index = CompletableFuture.completedFuture(5L);
  private @Nullable Error breakdown;
  private long nowNanos;
  private final TestReplicas replicas = new TestReplicas();
  private TestCommittee members = TestCommittee.of(1);

  @BeforeEach
  void write() throws Exception {
    AuthorityFixture folder = new AuthorityFixture(temporary);
    archive = Files.createDirectory(temporary.resolve("archive"));
    owner = folder.owner();
    identity =
        new JournalIdentity(
            folder.committee.epoch(), folder.committee.id(), folder.authorityKey.publicKey());
    data = DataDirectory.open(folder.config.data(), owner);
    TransferOrder order = new AuditFixture(folder).order(folder.payer, 1, 0);
    try (Journal journal =
        Journal.open(
            new JournalEnvironment(data.journal(), () -> 0, () -> 42, Runnable::run),
            identity,
            new JournalSettings(SEGMENT_BYTES, SEGMENT_BYTES, JournalSync.COMMIT),
            0)) {
      for (int i = 0; i < 5; i++) {
        journal.appendVote(order.kind(), new UnsafeBuffer(order.toBytes()), 0);
        if (i < 4) {
          journal.rotate();
        }
        journal.commit();
      }
    }
  }

  @AfterEach
  void close() throws Exception {
    data.close();
  }

  private SegmentRetention retention(String policy, @Nullable Path folder, int kept)
      throws Exception {
    SegmentPolicy wanted = new SegmentPolicy(policy, folder, kept);
    SegmentRetention.check(wanted, data, owner, stats);
    return new SegmentRetention(
        wanted,
        data,
        owner,
        stats,
        new SegmentRetention.Source(data.journal(), identity, () -> index),
        guard(),
        () -> nowNanos);
  }

  private PruneGuard guard() throws IOException {
    return new PruneGuard(
        members.committee(),
        0,
        List.of(),
        replicas.check,
        data.journal(),
        identity,
        () -> nowNanos);
  }

  @Test
  void deletesOnlyWhatEveryMemberHasConfirmed() throws Exception {
    members = TestCommittee.of(1, 1, 1);
    SegmentRetention retention = retention("delete", null, 0);
    replicas.confirm(1, 5);
    assertUnchanged(retention, 3, 5);
    runAfter(60, retention);
    assertEquals(List.of("authority-3"), stats.heldBy());

    replicas.confirm(2, 1);
    runAfter(1, retention);
    assertEquals(1, stats.deleted());
    replicas.confirm(2, 5);
    runAfter(1, retention);
    assertEquals(3, stats.deleted());
    assertEquals(List.of(), stats.heldBy());
  }

  @Test
  void archivesWithoutWaitingForMembers() throws Exception {
    members = TestCommittee.of(1, 1, 1);
    runRetention(retention("archive", archive, 0), 3, 5);
    assertEquals(3, stats.archived());
  }

  /** Runs retention as after a snapshot. */
  private void runRetention(SegmentRetention retention, long covered, long indexed)
      throws Exception {
    index = CompletableFuture.completedFuture(indexed);
    retention.allowRemovalUpTo(covered);
    runAfter(RetrySchedule.MAX_SECONDS, retention);
  }

  /** Advances the clock and runs retention, with no new payment. */
  private void runAfter(long seconds, SegmentRetention retention) throws Exception {
    nowNanos += TimeUnit.SECONDS.toNanos(seconds);
    retention.runIfDue();
    retention.refreshStats();
  }

  private static List<String> segments(Disk disk) throws IOException {
    return disk.list().stream().filter(name -> name.endsWith(".journal")).toList();
  }

  private static String name(int position) {
    return "%020d.journal".formatted(position);
  }

  private void assertUnchanged(SegmentRetention retention, long covered, long indexed)
      throws Exception {
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    runRetention(retention, covered, indexed);
    assertEquals(before, DirectoryContents.of(temporary));
  }

  @Test
  void keepsAllByDefault() throws Exception {
    assertUnchanged(retention("keep", null, 0), 5, 5);
    assertEquals(5, stats.usage().segments());
    assertEquals(5 * SEGMENT_BYTES, stats.usage().bytes() - spareBytes());
    assertEquals(1, stats.usage().firstPosition());
  }

  private long spareBytes() throws IOException {
    Path spare = data.journalDirectory().resolve("spare");
    return Files.exists(spare) ? Files.size(spare) : 0;
  }

  @Test
  void deletesIndexedSegmentsBeforeSnapshotExceptThoseKept() throws Exception {
    SegmentRetention retention = retention("delete", null, 1);
    assertUnchanged(retention, 0, 5);
    assertUnchanged(retention, 1, 5);
    assertUnchanged(retention, 5, 0);
    runRetention(retention, 3, 5);
    assertEquals(List.of(name(3), name(4), name(5)), segments(data.journal()));
    assertEquals(2, stats.deleted());
    assertEquals(3, stats.usage().firstPosition());
    runRetention(retention("delete", null, 0), 5, 3);
    assertEquals(List.of(name(4), name(5)), segments(data.journal()));
    runRetention(retention("delete", null, 0), 5, 5);
    assertEquals(List.of(name(5)), segments(data.journal()), "the last one goes on");
    assertEquals(0, stats.failures());
  }

  @Test
  void archivesSegmentsEligibleForDeletion() throws Exception {
    Map<String, ByteBuffer> before = DirectoryContents.of(data.journalDirectory());
    SegmentRetention retention = retention("archive", archive, 1);
    runRetention(retention, 4, 5);
    assertEquals(List.of(name(4), name(5)), segments(data.journal()));
    Map<String, ByteBuffer> archived = DirectoryContents.of(archive);
    for (int position = 1; position <= 3; position++) {
      assertEquals(before.get(name(position)), archived.get(name(position)));
    }
    assertEquals(3, stats.archived());
    assertEquals(2, stats.usage().segments());
    assertEquals(0, stats.failures() + stats.deleted());
  }

  @Test
  void countsFailureForMissingArchiveAndResumesWhenItReturns() throws Exception {
    SegmentRetention retention = retention("archive", archive, 0);
    Path aside = temporary.resolve("aside");
    Files.move(archive, aside);
    assertUnchanged(retention, 5, 5);
    assertEquals(1, stats.failures());
    Files.createDirectory(archive);
    assertUnchanged(retention, 5, 5);
    assertEquals(2, stats.failures());
    assertEquals(5, segments(data.journal()).size());
    Files.delete(archive);

    var _ = retention("archive", archive, 0);
    assertEquals(3, stats.failures(), "a start goes on without");
    Files.move(aside, archive);
    runRetention(retention, 5, 5);
    assertEquals(List.of(name(5)), segments(data.journal()));
    assertEquals(4, stats.archived());
  }

  @Test
  void keepsProgressWhenArchivingFailsHalfway() throws Exception {
    SegmentRetention retention = retention("archive", archive, 0);
    Files.writeString(archive.resolve(name(3)), "another");
    runRetention(retention, 5, 5);
    assertEquals(1, stats.failures());
    assertEquals(2, stats.archived());
    assertEquals(List.of(name(3), name(4), name(5)), segments(data.journal()));
    Files.delete(archive.resolve(name(3)));
    runAfter(1, retention);
    assertEquals(List.of(name(5)), segments(data.journal()));
    assertEquals(4, stats.archived());
    assertEquals(1, stats.failures());
  }

  @Test
  void retriesWithBackoffWithoutNewPayments() throws Exception {
    SegmentRetention retention = retention("archive", archive, 0);
    Path aside = temporary.resolve("aside");
    Files.move(archive, aside);
    runRetention(retention, 5, 5);
    long failures = 1;
    for (long pause : new long[] {1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
      assertEquals(failures, stats.failures());
      runAfter(pause - 1, retention);
      assertEquals(failures, stats.failures(), () -> "before " + pause + " s");
      runAfter(1, retention);
      failures++;
    }
    assertEquals(failures, stats.failures());
    assertEquals(5, segments(data.journal()).size());
    Files.move(aside, archive);
    runAfter(300, retention);
    assertEquals(List.of(name(5)), segments(data.journal()));
    assertEquals(failures, stats.failures());
    assertUnchanged(retention, 5, 5);
  }

  @Test
  void snapshotCoveringNothingCancelsRetries() throws Exception {
    SegmentRetention retention = retention("delete", null, 0);
    index = CompletableFuture.failedFuture(new IOException("the index is broken"));
    retention.allowRemovalUpTo(5);
    runAfter(0, retention);
    assertEquals(1, stats.failures());
    assertUnchanged(retention, 0, 5);
    assertEquals(1, stats.failures());
  }

  @Test
  void waitsForIndexWithoutCountingFailure() throws Exception {
    SegmentRetention retention = retention("delete", null, 0);
    runRetention(retention, 5, 2);
    assertEquals(List.of(name(3), name(4), name(5)), segments(data.journal()));
    index = CompletableFuture.completedFuture(5L);
    runAfter(0, retention);
    assertEquals(3, segments(data.journal()).size());
    runAfter(1, retention);
    assertEquals(List.of(name(5)), segments(data.journal()));
    assertEquals(0, stats.failures());
  }

  @Test
  void keepsSegmentsWhenIndexIsBroken() throws Exception {
    SegmentRetention retention = retention("delete", null, 0);
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    index = CompletableFuture.failedFuture(new IOException("the index is broken"));
    retention.allowRemovalUpTo(5);
    runAfter(0, retention);
    assertEquals(before, DirectoryContents.of(temporary));
    assertEquals(1, stats.failures());
  }

  @Test
  void aHungArchiveBlocksNeitherTheStartNorTheSnapshotThread() throws Exception {
    var _ = retention("archive", archive, 0);
    Path file = archive.resolve("archive.toml");
    Path intact = Files.move(file, temporary.resolve("intact"));
    // Opening a FIFO without a writer blocks and ignores interrupts, as a hung mount does.
    assertEquals(0, new ProcessBuilder("mkfifo", file.toString()).start().waitFor());

    SegmentRetention retention =
        assertTimeoutPreemptively(
            Duration.ofSeconds(60),
            () -> {
              SegmentRetention started = retention("archive", archive, 0);
              runRetention(started, 3, 5);
              return started;
            });
    assertEquals(2, stats.failures());
    assertEquals(5, segments(data.journal()).size());

    try (var _ = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Files.delete(file);
      Files.move(intact, file);
    }
    Await.until(() -> {
      runRetention(retention, 3, 5);
      return stats.archived() == 3;
    });
  }

  @Test
  void archiveOfAnotherAuthorityFailsStartup() throws Exception {
    DataIdentity other =
        new DataIdentity(owner.committeeId(), "b", TestCommittee.key(9).publicKey());
    try (DataDirectory theirs = DataDirectory.open(temporary.resolve("theirs"), other)) {
      ArchiveDirectory.open(ArchiveMount.background(archive), theirs, other).close();
    }
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    OperatorException thrown =
        assertThrows(OperatorException.class, () -> retention("archive", archive, 0));
    assertTrue(thrown.isConfiguration());
    assertEquals(before, DirectoryContents.of(temporary));
  }

  @Test
  void treatsJvmErrorAsRetryableFailure() throws Exception {
    SegmentRetention retention =
        new SegmentRetention(
            new SegmentPolicy("delete", null, 0),
            data,
            owner,
            stats,
            new SegmentRetention.Source(data.journal(), identity, this::flushOrFail),
            guard(),
            () -> nowNanos);
    breakdown = new OutOfMemoryError("heap");
    runRetention(retention, 3, 5);
    assertEquals(1, stats.failures());
    assertEquals(0, stats.deleted());
    breakdown = null;
    runAfter(1, retention);
    assertEquals(1, stats.failures());
    assertEquals(3, stats.deleted());
  }

  private CompletableFuture<Long> flushOrFail() {
    if (breakdown != null) {
      throw breakdown;
    }
    return index;
  }
}
