package io.meshpay.authority.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.archive.PrunableSegment;
import io.meshpay.authority.archive.SegmentArchive;
import io.meshpay.authority.data.ArchiveDirectory;
import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.history.StoredEpochs;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scrubs a journal of four segments with one payment each. The first two are archived. */
final class HistoryScrubberTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private JournalIdentity identity;
  private Path data;
  private Path archive;

  @BeforeEach
  void payAndArchive() throws Exception {
    folder = new AuthorityFixture(temporary);
    AuditFixture audit = new AuditFixture(folder);
    identity = audit.identity();
    data = folder.config.data();
    archive = Files.createDirectory(temporary.resolve("archive"));
    try (DataDirectory directory = folder.openData();
        ArchiveDirectory opened =
            ArchiveDirectory.open(ArchiveMount.background(archive), directory, folder.owner());
        Journal journal =
            Journal.open(
                new JournalEnvironment(directory.journal(), () -> 0, () -> 42, Runnable::run),
                identity,
                new JournalSettings(1 << 17, 1 << 17, JournalSync.COMMIT),
                0)) {
      journal.maintainMark(FileDisk.open(data));
      for (int number = 0; number < 4; number++) {
        journal.rotate();
        journal.commit();
        audit.append(
            journal, audit.certificate(audit.order(folder.payer, 1, number), folder.authorityKey));
        journal.commit();
      }
      SegmentArchive target = new SegmentArchive(directory.journal(), opened.segments(), identity);
      for (PrunableSegment old : PrunableSegment.find(directory.journal(), identity, 2, 0)) {
        target.move(old);
      }
    }
  }

  private HistoryScrubber scrubber(boolean hasEpochEnded) throws IOException {
    SnapshotStore snapshots = new SnapshotStore(FileDisk.open(data.resolve("snapshots")), identity);
    if (!hasEpochEnded) {
      return new HistoryScrubber("a", data, archive, identity, snapshots, null);
    }
    EpochDirectories directories = new EpochDirectories(DataDirectory.DISK, data, 1);
    directories.markComplete(1, true);
    Committee next = TestCommittee.of(1).openedWith(folder.genesis).next().committee();
    return new HistoryScrubber(
        "a",
        directories.folder(2),
        directories.archive(archive, 2),
        new JournalIdentity(2, next.id(), next.members().getFirst().key()),
        snapshots,
        new StoredEpochs(next, directories, archive, false));
  }

  private Path segment(long position) {
    return (position <= 2 ? archive : data.resolve("journal")).resolve(SegmentName.of(position));
  }

  private static @Nullable String pass(HistoryScrubber scrubber) {
    scrubber.runPass();
    return scrubber.corruption();
  }

  private static void assertNames(Path segment, @Nullable String damage) {
    assertTrue(String.valueOf(damage).contains(String.valueOf(segment.getFileName())), damage);
  }

  /** Corrupts a segment's payment. A second call repairs it. */
  private static void flipABit(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 100] ^= 1;
    Files.write(segment, bytes);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void findsDecayAndItsRepairInEverySegment(boolean hasEpochEnded) throws IOException {
    HistoryScrubber scrubber = scrubber(hasEpochEnded);
    assertNull(pass(scrubber));
    for (long position = 1; position <= (hasEpochEnded ? 4 : 2); position++) {
      flipABit(segment(position));
      assertNames(segment(position), pass(scrubber));
      flipABit(segment(position));
      assertNull(pass(scrubber));
    }
    assertEquals(0, scrubber.uncheckedParts());
  }

  @Test
  void findsAGapBetweenTheArchiveAndTheJournal() throws IOException {
    Files.delete(segment(2));

    assertNames(segment(2), pass(scrubber(false)));
  }

  @Test
  void findsTheLossOfAnEndedEpochsLastSegmentWithoutAMark() throws IOException {
    Files.delete(data.resolve("durable"));
    Files.delete(segment(4));

    assertNames(segment(4), pass(scrubber(true)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unmountedArchiveIsNeitherDamagedNorRepaired(boolean hasEpochEnded) throws IOException {
    HistoryScrubber scrubber = scrubber(hasEpochEnded);
    Path unmounted = Files.move(archive, temporary.resolve("unmounted"));
    assertNull(pass(scrubber));
    assertEquals(1, scrubber.uncheckedParts());

    Files.move(unmounted, archive);
    flipABit(segment(1));
    assertNames(segment(1), pass(scrubber));
    assertEquals(0, scrubber.uncheckedParts());

    Files.move(archive, unmounted);
    assertNames(segment(1), pass(scrubber));
  }
}
