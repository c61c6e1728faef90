package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.DiskContents;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A corrupt index must report the corruption and be rebuilt, and never return a wrong result. */
@Tag("slow")
final class HistoryCorruptionTest {
  private static final int ROUNDS = Seed.rounds(100, 1000);
  private static final int ACCOUNTS = 10;

  private final SplittableRandom random = Seed.splittable();
  private final HistoryReferenceModel history = new HistoryReferenceModel();
  private final SimulatedDisk disk = new SimulatedDisk(random.split());

  @BeforeEach
  void write() throws Exception {
    try (HistoryIndex index = open()) {
      while (history.payments.size() < 1000) {
        history.pay(account(random.nextInt(ACCOUNTS)), account(random.nextInt(ACCOUNTS)));
      }
      assertTrue(history.feed(index, Long.MAX_VALUE));
      index.flush();
    }
  }

  private HistoryIndex open() throws IOException {
    return open(HistoryIndexTest.IDENTITY, history.lastPosition());
  }

  private HistoryIndex open(JournalIdentity identity, long journalPosition) throws IOException {
    return HistoryIndex.open(disk, identity, journalPosition, Runnable::run, 60);
  }

  /** Opens the corrupt index, checks that it is discarded, and repopulates it. */
  private void assertRebuilt() throws Exception {
    try (HistoryIndex index = open()) {
      assertStartsAnew(index);
    }
    try (HistoryIndex index = open()) {
      assertNull(index.discarded());
    }
  }

  private void assertStartsAnew(HistoryIndex index) throws Exception {
    assertNotNull(index.discarded());
    assertEquals(0, index.indexedPosition());
    assertEquals(List.of(), disk.list());
    assertTrue(history.feed(index, Long.MAX_VALUE));
    index.flush();
    for (int i = 0; i < 20; i++) {
      HistoryModelTest.ask(random, index, history, ACCOUNTS);
    }
  }

  private String someRun() throws IOException {
    List<String> runs = disk.list().stream().filter(name -> name.endsWith(".run")).toList();
    return runs.get(random.nextInt(runs.size()));
  }

  private void truncate(String name) throws IOException {
    try (DiskFile file = disk.open(name)) {
      file.truncate(random.nextLong(file.length()));
    }
  }

  @Test
  void detectsFlippedBitBeforeReturningResults() throws Exception {
    int foundAtOpening = 0;
    int foundInUse = 0;
    for (int round = 0; round < ROUNDS; round++) {
      List<String> names = disk.list();
      String name = names.get(random.nextInt(names.size()));
      int bit = random.nextInt(DiskContents.file(disk, name).limit() * Byte.SIZE);
      disk.flip(name, bit);
      @Nullable HistoryCorruptException found = null;
      try (HistoryIndex index = open()) {
        if (index.discarded() != null) {
          foundAtOpening++;
          assertStartsAnew(index);
          continue;
        }
        for (int i = 0; i < 20 && found == null; i++) {
          found = askDamaged(index);
        }
      }
      if (found != null) {
        foundInUse++;
        assertRebuilt();
      } else {
        disk.flip(name, bit);
      }
    }
    System.out.println("found " + foundAtOpening + " at opening, " + foundInUse + " in use");
    assertTrue(foundAtOpening > 0 && foundInUse > 0);
  }

  private @Nullable HistoryCorruptException askDamaged(HistoryIndex index) throws Exception {
    try {
      HistoryModelTest.ask(random, index, history, ACCOUNTS);
      return null;
    } catch (HistoryCorruptException e) {
      assertEquals(e, index.failure());
      return e;
    }
  }

  @Test
  void detectsMissingRun() throws Exception {
    disk.delete(someRun());
    assertRebuilt();
  }

  @Test
  void detectsTruncatedRun() throws Exception {
    truncate(someRun());
    assertRebuilt();
  }

  @Test
  void detectsTruncatedManifest() throws Exception {
    truncate("manifest");
    assertRebuilt();
  }

  @Test
  void detectsSwappedBlocks() throws Exception {
    String largest = disk.list().getFirst();
    ByteBuffer bytes = DiskContents.file(disk, largest);
    try (DiskFile file = disk.open(largest)) {
      file.writeFully(bytes.slice(8192, 4096), 4096);
      file.writeFully(bytes.slice(4096, 4096), 8192);
    }
    @Nullable HistoryCorruptException found = null;
    try (HistoryIndex index = open()) {
      assertNull(index.discarded());
      for (int i = 0; i < 1000 && found == null; i++) {
        found = askDamaged(index);
      }
    }
    assertNotNull(found);
    assertRebuilt();
  }

  @Test
  void corruptionFoundByMergeStopsAdditionsAndTriggersRebuild() throws Exception {
    try (HistoryIndex index = open()) {
      String newest = disk.list().stream().filter(name -> name.endsWith(".run")).toList().getLast();
      disk.flip(newest, 5000 * Byte.SIZE);
      boolean isTaken = true;
      for (int i = 0; i < 1000 && isTaken; i++) {
        isTaken = history.pay(account(1), account(2)).addTo(index);
      }
      assertTrue(index.failure() instanceof HistoryCorruptException);
    }
    assertRebuilt();
  }

  @Test
  void discardsIndexWithDifferentIdentity() throws Exception {
    byte[] digest = new byte[Digest.BYTES];
    digest[31] = 1;
    JournalIdentity ours = HistoryIndexTest.IDENTITY;
    for (JournalIdentity other :
        List.of(
            new JournalIdentity(ours.epoch() + 1, ours.committeeId(), ours.authority()),
            new JournalIdentity(ours.epoch(), Digest.of(digest), ours.authority()),
            new JournalIdentity(ours.epoch(), ours.committeeId(), account(1)))) {
      try (HistoryIndex index = open(other, history.lastPosition())) {
        assertStartsAnew(index);
      }
    }
  }

  @Test
  void discardsIndexThatExtendsBeyondJournal() throws Exception {
    try (HistoryIndex index = open(HistoryIndexTest.IDENTITY, history.lastPosition() - 1)) {
      assertStartsAnew(index);
    }
  }

  @Test
  void deletesLeftoversAndKeepsUnrelatedFiles() throws Exception {
    disk.create("00000000000000000007-00000000000000000009.run", 77).close();
    disk.create("manifest.new", 7).close();
    disk.create("README", 7).close();
    open().close();
    assertTrue(disk.exists("README"));
    disk.delete("README");
    try (HistoryIndex index = open()) {
      assertNull(index.discarded());
      assertEquals(disk.list().size() - 1, disk.filesOpen());
      assertEquals(history.lastPosition(), index.indexedPosition());
    }
  }
}
