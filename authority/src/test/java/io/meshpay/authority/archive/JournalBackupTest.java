package io.meshpay.authority.archive;

import static io.meshpay.state.journal.SegmentedJournal.CHANGES;
import static io.meshpay.state.journal.SegmentedJournal.name;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.state.disk.DiskContents;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.JournalFixture;
import io.meshpay.state.journal.JournalModel;
import io.meshpay.state.journal.RecordPool;
import io.meshpay.state.journal.SegmentedJournal;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.RecordCursor;
import io.meshpay.state.journal.format.RecordKind;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.SegmentPageCache;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class JournalBackupTest {
  private static final int ENDED = 2;
  private static final int LIVE_BACKUPS = Seed.rounds(50, 200);

  private static final RecordPool RECORDS = new RecordPool(new SplittableRandom(7));

  private SegmentedJournal made;
  private SimulatedDisk backup;
  private JournalBackup copying;

  @BeforeEach
  void write() throws IOException {
    SplittableRandom random = Seed.splittable();
    made = new SegmentedJournal(random, ENDED);
    backup = new SimulatedDisk(random.split());
    copying = backupOf(made.disk);
  }

  private JournalBackup backupOf(SimulatedDisk disk) {
    return new JournalBackup(disk, backup, JournalFixture.IDENTITY);
  }

  private void assertHasAll(long position) throws IOException {
    assertEquals(made.model.size(), position);
    made.model.assertReadable(backup, 1, position);
  }

  private SimulatedDisk copyOfJournal() throws IOException {
    SimulatedDisk copy = new SimulatedDisk(made.random.split());
    for (Map.Entry<String, ByteBuffer> file : DiskContents.of(made.disk).entrySet()) {
      try (DiskFile to = copy.create(file.getKey(), 0)) {
        to.writeFully(file.getValue(), 0);
        to.force();
      }
    }
    return copy;
  }

  /** Asserts that the update fails and leaves the backup unchanged. */
  private IOException refused(JournalBackup refusing) throws IOException {
    Map<String, ByteBuffer> before = DiskContents.of(backup);
    IOException e = assertThrows(IOException.class, refusing::update);
    assertEquals(before, DiskContents.of(backup));
    return e;
  }

  @Test
  void copiesEverythingAndThenIncrementally() throws IOException {
    Map<String, ByteBuffer> before = DiskContents.of(made.disk);
    assertHasAll(copying.update());
    assertEquals(before, DiskContents.of(made.disk));
    assertHasAll(copying.update());
    made.addSegments(2);
    assertHasAll(copying.update());
    backup.crash();
    assertHasAll(copying.update());
  }

  /** This state results from a crash between starting a segment and ending its predecessor. */
  @Test
  void addsMissingEndRecordToBackup() throws IOException {
    try (Journal journal = made.open(0, 0)) {
      journal.rotate();
      journal.commit();
    }
    ByteBuffer whole = DiskContents.file(made.disk, name(ENDED));
    try (DiskFile file = made.disk.open(name(ENDED))) {
      SegmentHeader header = SegmentHeader.read(file, name(ENDED), JournalFixture.IDENTITY);
      SegmentPageCache pages = new SegmentPageCache();
      pages.use(file, header.segmentBytes());
      RecordCursor cursor = new RecordCursor(pages, header);
      while (cursor.next() != RecordKind.END) {
        assertTrue(cursor.position() <= made.model.size());
      }
      file.writeFully(ByteBuffer.allocate(JournalFormat.END_BYTES), cursor.offset());
      file.force();
    }
    assertHasAll(copying.update());
    assertEquals(whole, DiskContents.file(backup, name(ENDED)));
  }

  @Test
  void reportsCorruptionWithoutCopyingIt() throws IOException {
    long ended = 8 * (made.offsets.get(2) + 40);
    made.disk.flip(name(0), ended);
    assertEquals(name(0), ((JournalCorruptException) refused(copying)).file());
    made.disk.flip(name(0), ended);
    copying.update();
    try (Journal journal = made.open(0, 0)) {
      made.append(journal);
      journal.commit();
    }
    long damaged = made.offsets.get(1 + ENDED * CHANGES);
    made.disk.flip(name(ENDED), 8 * (damaged + 40));
    JournalCorruptException e = (JournalCorruptException) refused(copying);
    assertEquals(name(ENDED), e.file());
    assertEquals(damaged, e.offset());
  }

  /** The journal has forked, so its authority may have voted twice. */
  @Test
  void divergedJournalDoesNotOverwriteBackup() throws IOException {
    SimulatedDisk older = copyOfJournal();
    try (Journal journal = made.open(0, 0)) {
      made.append(journal);
      journal.commit();
    }
    copying.update();
    String message = String.valueOf(refused(backupOf(older)).getMessage());
    assertTrue(message.contains("that the journal lacks"), message);
  }

  /** Those changes were never acknowledged, so the journal correctly continues without them. */
  @Test
  void excludesDataLeftInPageCacheByFailedFsync() throws IOException {
    long durable = made.model.size();
    Journal failing = made.open(0, 0);
    made.append(failing);
    failing.write();
    made.disk.failAfter(0);
    assertThrows(JournalFailedException.class, failing::force);
    made.disk.kill();
    long position = copying.update();
    assertTrue(position >= durable, position + " of " + durable);
    made.disk.crash();
    try (Journal journal = made.open(durable, 0)) {
      assertEquals(position, journal.position());
      RECORDS.any(made.random).appendTo(journal);
      journal.commit();
    }
    assertEquals(position + 1, copying.update());
  }

  /** Starting a new backup would copy the older data and lose the newest. */
  @Test
  void reportsJournalOlderThanBackup() throws IOException {
    SimulatedDisk older = copyOfJournal();
    made.addSegments(2);
    copying.update();
    SimulatedDisk empty = new SimulatedDisk(made.random.split());
    for (SimulatedDisk rolledBack : List.of(older, empty)) {
      String message = String.valueOf(refused(backupOf(rolledBack)).getMessage());
      assertTrue(message.contains("the data is older than its backup"), message);
      assertTrue(message.endsWith("restore the newest data"), message);
    }
  }

  @Test
  void keepsBackupThatIsTooOldToExtend() throws IOException {
    copying.update();
    made.addSegments(2);
    for (int segment = 0; segment <= ENDED; segment++) {
      made.disk.delete(name(segment));
    }
    String message = String.valueOf(refused(copying).getMessage());
    assertTrue(message.contains("is no longer in the journal"), message);
  }

  /** Runs concurrently with a thread that appends, commits and rotates as fast as it can. */
  @Test
  void backupIsConsistentDuringConcurrentWrites(@TempDir Path temporary) throws Exception {
    RecordPool pool = new RecordPool(made.random.split());
    List<RecordPool.Change> changes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      changes.add(pool.any(made.random));
    }
    FileDisk disk = FileDisk.open(temporary.resolve("journal"));
    CompletableFuture<Void> enough = new CompletableFuture<>();
    try (Journal journal =
        Journal.open(
            JournalFixture.environment(disk, 3),
            JournalFixture.IDENTITY,
            JournalFixture.SMALL,
            0)) {
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(() -> {
            while (!enough.isDone()) {
              int next = (int) (journal.position() % changes.size());
              changes.get(next).appendTo(journal);
              if (next % 3 == 0) {
                journal.commit();
              }
            }
          });
      try {
        FileDisk to = FileDisk.open(temporary.resolve("backup"));
        for (int i = 0; i < LIVE_BACKUPS; i++) {
          long durable = journal.durablePosition();
          long position = new JournalBackup(disk, to, JournalFixture.IDENTITY).update();
          assertTrue(position >= durable, position + " of " + durable);
          assertIsCopied(to, position, changes);
        }
      } finally {
        enough.complete(null);
        writer.get();
      }
    }
    assertTrue(Files.exists(temporary.resolve("backup").resolve(SegmentName.of(1))));
  }

  /** Checks only the newest changes; earlier calls checked the rest. */
  private static void assertIsCopied(FileDisk to, long position, List<RecordPool.Change> changes)
      throws IOException {
    try (JournalReader reader = JournalReader.open(to, JournalFixture.IDENTITY)) {
      long from = Math.max(1, position - changes.size());
      reader.forEach(
          from,
          position,
          record -> {
            RecordPool.Change change =
                changes.get((int) ((record.position() - 1) % changes.size()));
            assertEquals(change.kind(), record.kind());
            assertArrayEquals(change.bytes(), JournalModel.content(record));
          });
    }
  }
}
