package io.meshpay.state.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.DiskContents;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalIdentityException;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalExpectation;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JournalCorruptionTest {
  private static final int ROUNDS = 400 * Seed.ROUNDS;
  private static final RecordPool POOL = new RecordPool(new SplittableRandom(6));

  private final SplittableRandom random = Seed.splittable();
  private SimulatedDisk disk = new SimulatedDisk(random.split());
  private JournalModel model = new JournalModel();

  private Journal open(long knownDurable) throws IOException {
    return Journal.open(
        JournalFixture.environment(disk, 3),
        JournalFixture.IDENTITY,
        JournalFixture.SMALL,
        knownDurable);
  }

  /** Appends and commits; returns the offset of the last group. */
  private long write(int groups, int groupRecords) throws IOException {
    long lastGroup = 0;
    try (Journal journal = open(0)) {
      for (int group = 0; group < groups; group++) {
        for (int i = 0; i < groupRecords; i++) {
          model.append(journal, POOL.any(random));
          if (i == 0) {
            lastGroup = journal.offset() - JournalFormat.aligned(JournalFormat.GROUP_BYTES);
          }
        }
        model.commit(journal);
      }
    }
    return lastGroup;
  }

  private void overwrite(String name, long offset, byte[] bytes) throws IOException {
    try (DiskFile file = disk.open(name)) {
      file.writeFully(ByteBuffer.wrap(bytes), offset);
      file.force();
    }
  }

  private static String firstSegment() {
    return SegmentName.of(1);
  }

  @Test
  void flippedBitIsDetectedOrOnlyTruncatesLastGroup() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      disk = new SimulatedDisk(random.split());
      model = new JournalModel();
      flipOneBit();
    }
  }

  private void flipOneBit() throws IOException {
    int groups = 2 + random.nextInt(12);
    write(groups, 1 + random.nextInt(100));
    List<String> segments = disk.list().stream().filter(n -> !n.equals("spare")).toList();
    String name = segments.get(random.nextInt(segments.size()));
    // Most of a segment may be empty, so half of the flips target its start.
    int bytesMax = random.nextBoolean() ? 20_000 : JournalFixture.SMALL.segmentBytes();
    disk.flip(name, random.nextInt(bytesMax * 8));
    int intact;
    try (Journal journal = open(0)) {
      intact = (int) journal.recovery().lastPosition();
      assertTrue(intact > 0 || groups == 1);
      model.assertReadable(disk, 1, intact);
      assertTrue(intact >= model.size() - 100, () -> intact(model.size()));
    } catch (JournalCorruptException e) {
      assertTrue(String.valueOf(e.getMessage()).contains(e.file()));
      return;
    }
    if (intact < model.size()) {
      // The loss is detectable only if the durable position is known.
      assertThrows(JournalCorruptException.class, () -> open(model.size()));
    }
  }

  private static String intact(int size) {
    return "more than a group is missing of " + size;
  }

  @Test
  void corruptionBeforeLaterGroupPreventsOpenAndIsLeftUntouched() throws IOException {
    write(3, 2);
    disk.flip(firstSegment(), (JournalFormat.HEADER_BYTES + 60) * 8L);
    for (int i = 0; i < 2; i++) {
      JournalCorruptException e = assertThrows(JournalCorruptException.class, () -> open(0));
      assertEquals(firstSegment(), e.file());
      assertEquals(JournalFormat.HEADER_BYTES + 32, e.offset());
    }
    disk.flip(firstSegment(), (JournalFormat.HEADER_BYTES + 60) * 8L);
    open(model.size()).close();
    model.assertReadable(disk, 1, model.size());
  }

  @Test
  void zeroedRangeIsCorruption() throws IOException {
    write(3, 2);
    overwrite(firstSegment(), JournalFormat.HEADER_BYTES, new byte[64]);
    assertThrows(JournalCorruptException.class, () -> open(0));
  }

  @Test
  void clearsTornLastGroupUnlessKnownDurable() throws IOException {
    long lastGroup = write(3, 2);
    overwrite(firstSegment(), lastGroup + 40, new byte[1000]);
    assertThrows(JournalCorruptException.class, () -> open(6));
    try (Journal journal = open(4)) {
      assertEquals(4, journal.recovery().lastPosition());
      assertEquals(lastGroup + 32, journal.recovery().offset());
      model.assertReadable(disk, 1, 4);
    }
  }

  /**
   * A crash loses one group but keeps the next. If clearing that group fails, it still reads as
   * cleared. It must not reappear after the records that replace the lost group.
   */
  @Test
  void recordsHiddenByFailedClearNeverReappear() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      disk = new SimulatedDisk(random.split());
      model = new JournalModel();
      long lost;
      int votes;
      try (Journal journal = open(0)) {
        model.append(journal, vote());
        model.commit(journal);
        lost = JournalFixture.SMALL.segmentBytes() * 2L - journal.freeBytes();
        votes = appendWholeSectors(journal);
        journal.write();
        model.append(journal, vote());
      }
      overwrite(firstSegment(), lost, new byte[8]);
      disk.failAfter(random.nextInt(8));
      try {
        open(1).close();
      } catch (IOException refused) {
        // The open is retried below.
      }
      disk.kill();
      Journal journal = open(1);
      model.assertRecovered(journal, disk, random);
      assertEquals(1, journal.position());
      assertEquals(votes, appendWholeSectors(journal));
      model.commit(journal);
      disk.crash();
      model.assertRecovered(open(journal.position()), disk, random);
      assertEquals(journal.position(), model.size());
    }
  }

  /**
   * Appends votes until one ends exactly at a sector boundary, so that the next sector is not
   * written.
   */
  private int appendWholeSectors(Journal journal) {
    int votes = 0;
    do {
      model.append(journal, vote());
      votes++;
      assertTrue(votes < SimulatedDisk.SECTOR_BYTES, "votes never end with a sector");
    } while (journal.freeBytes() % SimulatedDisk.SECTOR_BYTES != 0);
    return votes;
  }

  private RecordPool.Change vote() {
    return RecordPool.votes(List.of(JournalFixture.order(random))).getFirst();
  }

  @Test
  void clearsGarbageAfterEndOnce() throws IOException {
    write(2, 2);
    byte[] garbage = new byte[3000];
    random.nextBytes(garbage);
    overwrite(firstSegment(), 100_000, garbage);
    try (Journal journal = open(4)) {
      assertTrue(journal.recovery().clearedBytes() > 2900);
    }
    try (Journal journal = open(4)) {
      assertEquals(0, journal.recovery().clearedBytes());
    }
  }

  @Test
  void missingMiddleSegmentOrWholeJournalIsCorruption() throws IOException {
    try (Journal journal = open(0)) {
      for (int i = 0; i < 3; i++) {
        model.append(journal, POOL.any(random));
        journal.rotate();
        journal.commit();
      }
    }
    disk.delete(SegmentName.of(2));
    JournalCorruptException e = assertThrows(JournalCorruptException.class, () -> open(0));
    assertEquals(SegmentName.of(2), e.file());
    assertThrows(
        JournalCorruptException.class, () -> JournalReader.open(disk, JournalFixture.IDENTITY));
    disk.list().forEach(this::delete);
    assertThrows(JournalCorruptException.class, () -> open(1));
    assertEquals(List.of(), disk.list());
  }

  /** As after a crash, no external source knows the durable position. */
  @Test
  void missingLastSegmentIsCorruptionExceptInReadOnlyMode() throws IOException {
    try (Journal journal = open(0)) {
      for (int i = 0; i < 3; i++) {
        model.append(journal, POOL.any(random));
        if (i < 2) {
          journal.rotate();
        }
        journal.commit();
      }
    }
    disk.delete(SegmentName.of(3));
    Map<String, ByteBuffer> before = DiskContents.of(disk);
    JournalCorruptException e = assertThrows(JournalCorruptException.class, () -> open(0));
    assertEquals(SegmentName.of(3), e.file());
    assertTrue(e.detail().contains("missing"), e.detail());
    assertEquals(before, DiskContents.of(disk));
    assertReadOnlyUpTo(2);
    assertThrows(JournalCorruptException.class, () -> open(0));
  }

  @Test
  void readOnlyOpenLeavesTornWriteUntouched() throws IOException {
    long lastGroup = write(2, 3);
    overwrite(firstSegment(), lastGroup + 50, new byte[] {1, 2, 3});
    assertReadOnlyUpTo(3);
  }

  private void assertReadOnlyUpTo(long position) throws IOException {
    Map<String, ByteBuffer> before = DiskContents.of(disk);
    try (Journal journal = openToRead(0)) {
      assertEquals(position, journal.position());
      assertEquals(position, journal.durablePosition());
      model.assertReadable(disk, 1, position);
    }
    assertThrows(JournalCorruptException.class, () -> openToRead(position + 1));
    assertEquals(before, DiskContents.of(disk));
  }

  private Journal openToRead(long knownDurable) throws IOException {
    return Journal.openToRead(
        disk,
        JournalFixture.environment(new SimulatedDisk(random.split()), 3),
        JournalFixture.IDENTITY,
        JournalFixture.SMALL,
        new JournalExpectation(knownDurable, 0));
  }

  private void delete(String name) {
    try {
      disk.delete(name);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void rejectsJournalWithDifferentIdentity() throws IOException {
    write(1, 1);
    JournalIdentity ours = JournalFixture.IDENTITY;
    List<JournalIdentity> others =
        List.of(
            new JournalIdentity(ours.epoch() + 1, ours.committeeId(), ours.authority()),
            new JournalIdentity(ours.epoch(), Digest.of(new byte[32]), ours.authority()));
    for (JournalIdentity other : others) {
      assertThrows(
          JournalIdentityException.class,
          () -> Journal.open(JournalFixture.environment(disk, 3), other, JournalFixture.SMALL, 0));
      assertThrows(JournalIdentityException.class, () -> JournalReader.open(disk, other));
    }
    model.assertReadable(disk, 1, 1);
  }

  @Test
  void rejectsAndPreservesJournalOfNewerVersion() throws IOException {
    write(1, 1);
    SegmentHeader newer =
        new SegmentHeader(
            JournalFormat.VERSION + 1,
            JournalFixture.IDENTITY,
            JournalFixture.SMALL.segmentBytes(),
            1,
            1,
            3,
            0,
            new UnsafeBuffer(new byte[0]));
    try (DiskFile file = disk.open(newer.fileName())) {
      file.writeFully(newer.toBytes(), 0);
      file.force();
    }
    Map<String, ByteBuffer> before = DiskContents.of(disk);
    String message =
        String.valueOf(assertThrows(JournalIdentityException.class, () -> open(0)).getMessage());
    assertTrue(message.contains("was made by a newer MeshPay"), message);
    assertEquals(before, DiskContents.of(disk));
  }

  @Test
  void readingPastEndThrows() throws IOException {
    write(1, 3);
    try (JournalReader reader = JournalReader.open(disk, JournalFixture.IDENTITY)) {
      assertThrows(JournalCorruptException.class, () -> reader.forEach(1, 4, record -> {}));
      reader.forEach(4, 3, record -> {});
      reader.forEach(1, 3, model::assertIsChange);
    }
  }
}
