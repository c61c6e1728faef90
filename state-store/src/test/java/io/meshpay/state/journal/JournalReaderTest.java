package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.RecordPool.Change;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.JournalEnd;
import io.meshpay.state.journal.read.JournalMerkleVerifier;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the journal while it is being written. */
@Tag("slow")
class JournalReaderTest {
  private static final RecordPool POOL = new RecordPool(new SplittableRandom(9));

  @TempDir Path folder;

  private final SplittableRandom random = Seed.splittable();

  @Test
  void readerFollowsWriterIntoNewSegments() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    List<Long> offsets = new ArrayList<>();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY);
        Journal journal =
            Journal.open(
                JournalFixture.environment(disk, 1),
                JournalFixture.IDENTITY,
                JournalFixture.SMALL,
                0)) {
      assertEquals(0, reader.endedPosition());
      for (int i = 0; i < 1500; i++) {
        model.append(journal, POOL.any(random));
        offsets.add(journal.offset());
        // The last record stays in an open segment, as the final assertion expects.
        if (random.nextInt(50) == 0 && i < 1499) {
          journal.rotate();
        }
        model.commit(journal);
        int position = 1 + random.nextInt(model.size());
        model.assertIsChange(reader.read(position, offsets.get(position - 1)));
        if (i % 40 == 0) {
          reader.forEach(position, model.size(), record -> model.assertIsChange(record));
        }
      }
      assertTrue(reader.endedPosition() > 1000);
      assertTrue(reader.endedPosition() < model.size());
    }
  }

  @Test
  void seekFindsAnyPositionWhileTheJournalGrows() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY);
        Journal journal =
            Journal.open(
                JournalFixture.environment(disk, 1),
                JournalFixture.IDENTITY,
                JournalFixture.SMALL,
                0)) {
      for (int round = 0; round < 200; round++) {
        for (int left = random.nextInt(random.nextInt(20) == 0 ? 400 : 10); left >= 0; left--) {
          model.append(journal, POOL.any(random));
        }
        model.commit(journal);
        long from = random.nextBoolean() ? model.size() : 1 + random.nextInt(model.size());
        long to = Math.min(model.size(), from + random.nextInt(30));
        List<Long> visited = new ArrayList<>();
        reader.seek(from);
        reader.forEach(
            from,
            to,
            record -> {
              model.assertIsChange(record);
              visited.add(record.position());
            });
        assertEquals(LongStream.rangeClosed(from, to).boxed().toList(), visited);
      }
    }
  }

  @Test
  void seekSkipsTheStartOfTheSegment() throws IOException {
    FileDisk disk = FileDisk.open(folder);
    JournalModel model = new JournalModel();
    JournalSettings settings = new JournalSettings(1 << 22, 1 << 17, JournalSync.NONE);
    try (Journal journal =
        Journal.open(JournalFixture.environment(disk, 1), JournalFixture.IDENTITY, settings, 0)) {
      while (model.size() == 0 || journal.offset() < 1 << 18) {
        model.append(journal, POOL.any(random));
        journal.commit();
      }
    }
    Path first = folder.resolve(SegmentName.of(1));
    byte[] segment = Files.readAllBytes(first);
    segment[JournalFormat.HEADER_BYTES]++;
    Files.write(first, segment);
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      List<Long> visited = new ArrayList<>();
      long last = model.size();
      assertThrows(JournalCorruptException.class, () -> reader.forEach(last, last, _ -> {}));
      reader.seek(last);
      reader.forEach(last, last, record -> visited.add(record.position()));
      assertEquals(List.of(last), visited);
    }
  }

  @Test
  void findsEndOfStoppedJournalWithoutWriting() throws IOException {
    FileDisk disk = FileDisk.open(folder);
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      assertEquals(0, reader.findEnd(0).position());
      assertThrows(JournalCorruptException.class, () -> reader.findEnd(1));
    }
    Digest root = write(disk, 700);
    Path last =
        folder.resolve(disk.list().stream().filter(n -> !n.equals("spare")).toList().getLast());
    byte[] whole = Files.readAllBytes(last);
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      JournalEnd end = reader.findEnd(700);
      assertEquals(new JournalEnd(700, end.file(), end.offset(), 0, false, root), end);
      assertThrows(JournalCorruptException.class, () -> reader.findEnd(701));
      byte[] torn = whole.clone();
      torn[(int) end.offset() + 100] = 1;
      Files.write(last, torn);
      assertEquals(
          new JournalEnd(700, end.file(), end.offset(), 8, false, root), reader.findEnd(700));
      assertArrayEquals(torn, Files.readAllBytes(last));
    }
  }

  @Test
  void detectsHeaderWithMismatchedMerklePeaks() throws IOException {
    FileDisk disk = FileDisk.open(folder);
    Digest root = write(disk, 1500);
    assertEquals(root, treeOf(disk, 1500));
    String second = disk.list().get(1);
    byte[] segment = Files.readAllBytes(folder.resolve(second));
    segment[JournalFormat.HEADER_PEAKS_AT]++;
    CRC32C crc = new CRC32C();
    crc.update(segment, 0, JournalFormat.HEADER_CRC_AT);
    new UnsafeBuffer(segment)
        .putInt(JournalFormat.HEADER_CRC_AT, (int) crc.getValue(), JournalFormat.ORDER);
    Files.write(folder.resolve(second), segment);
    JournalCorruptException e =
        assertThrows(JournalCorruptException.class, () -> treeOf(disk, 1500));
    assertEquals(second, e.file());
    assertEquals(JournalFormat.HEADER_PEAKS_AT, e.offset());
  }

  private Digest write(FileDisk disk, int changes) throws IOException {
    try (Journal journal =
        Journal.open(
            JournalFixture.environment(disk, 1),
            JournalFixture.IDENTITY,
            JournalFixture.SMALL,
            0)) {
      for (int i = 0; i < changes; i++) {
        POOL.any(random).appendTo(journal);
        if (i % 20 == 0) {
          journal.commit();
        }
      }
      return journal.tree().root();
    }
  }

  private static Digest treeOf(FileDisk disk, long to) throws IOException {
    JournalMerkleVerifier check = new JournalMerkleVerifier();
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      reader.forEach(1, to, check::add);
    }
    return check.root();
  }

  @Test
  void concurrentReaderSeesAllDurableChanges() throws Exception {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 12_000; i++) {
      changes.add(POOL.any(random));
    }
    FileDisk disk = FileDisk.open(folder);
    try (Journal journal =
            Journal.open(
                JournalFixture.environment(disk, 1),
                JournalFixture.IDENTITY,
                JournalFixture.SMALL,
                0);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Integer> reading = thread.submit(reading(disk, journal, changes));
      int appended = 0;
      for (Change change : changes) {
        change.appendTo(journal);
        appended++;
        if (appended % 150 == 0) {
          journal.commit();
        }
      }
      assertTrue(reading.get() >= changes.size());
    }
  }

  /** Repeatedly reads up to the durable position, until all changes are read. */
  private static Callable<Integer> reading(FileDisk disk, Journal journal, List<Change> changes) {
    return () -> {
      int[] read = {0};
      long from = 1;
      try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
        while (from <= changes.size()) {
          long durable = journal.durablePosition();
          reader.forEach(
              from,
              durable,
              record -> {
                Change change = changes.get((int) record.position() - 1);
                assertEquals(change.kind(), record.kind());
                assertArrayEquals(change.bytes(), JournalModel.content(record));
                read[0]++;
              });
          from = durable + 1;
          Await.park();
        }
      }
      return read[0];
    };
  }

  @Test
  void fullDiskUsesRestOfSegmentAndRetriesAllocation() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    int segmentBytes = JournalFixture.SMALL.segmentBytes();
    disk.limit(2L * segmentBytes);
    try (Journal journal =
        Journal.open(
            JournalFixture.environment(disk, 1),
            JournalFixture.IDENTITY,
            JournalFixture.SMALL,
            0)) {
      while (journal.freeBytes() > 3000) {
        assertTrue(journal.freeBytes() < segmentBytes);
        model.append(journal, POOL.any(random));
        model.commit(journal);
      }
      disk.limit(Long.MAX_VALUE);
      for (int i = 0; i < 30; i++) {
        model.append(journal, POOL.any(random));
        model.commit(journal);
      }
      assertTrue(journal.segment() > 1);
      assertTrue(journal.freeBytes() > segmentBytes);
      model.assertReadable(disk, 1, model.size());
    }
  }

  /** The rename needs directory space on a full disk, at a point where the journal cannot wait. */
  @Test
  void spareSegmentReservesSpaceForRenameOnFullDisk() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    try (Journal journal =
        Journal.open(
            JournalFixture.environment(disk, 1),
            JournalFixture.IDENTITY,
            JournalFixture.SMALL,
            0)) {
      disk.fill();
      while (journal.segment() == 1) {
        model.append(journal, POOL.any(random));
        model.commit(journal);
      }
      assertNotNull(journal.allocationFailure());
      model.assertReadable(disk, 1, model.size());
    }
  }

  @Test
  void journalOutOfSpaceFailsAndKeepsDurableChanges() throws IOException {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    JournalModel model = new JournalModel();
    disk.limit(2L * JournalFixture.SMALL.segmentBytes());
    Journal journal =
        Journal.open(
            JournalFixture.environment(disk, 1), JournalFixture.IDENTITY, JournalFixture.SMALL, 0);
    assertThrows(
        JournalFailedException.class,
        () -> {
          while (model.size() < 10_000) {
            model.appendToBreaking(journal, POOL.any(random));
            model.commit(journal);
          }
        });
    assertTrue(journal.isBroken());
    journal.close();
    disk.crash();
    Journal reopened =
        Journal.open(
            JournalFixture.environment(disk, 2),
            JournalFixture.IDENTITY,
            JournalFixture.SMALL,
            model.durable());
    model.assertRecovered(reopened, disk, random);
    reopened.close();
  }
}
