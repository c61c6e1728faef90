package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the history index on a disk that fails at a random operation and loses unsynced data. */
@Tag("slow")
final class HistoryCrashTest {
  private static final int ROUNDS = Seed.rounds(100, 400);
  private static final int ACCOUNTS = 8;

  @Test
  void recoversConsistentPrefixAfterCrashAndResumes() throws Exception {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < ROUNDS; round++) {
      SimulatedDisk disk = new SimulatedDisk(random.split());
      HistoryReferenceModel history = new HistoryReferenceModel();
      long flushed = 0;
      for (int life = 0; life < 4; life++) {
        flushed = live(random, disk, history, flushed);
        if (random.nextInt(3) == 0) {
          disk.kill();
        } else {
          disk.crash();
        }
      }
      checkAll(random, disk, history, flushed);
    }
  }

  /**
   * Runs until the disk fails, and returns the last position that the index reported as durable.
   */
  private static long live(
      SplittableRandom random,
      SimulatedDisk disk,
      HistoryReferenceModel history,
      long flushedBefore)
      throws Exception {
    long flushed = flushedBefore;
    disk.failAfter(random.nextInt(1 + random.nextInt(300)));
    int memoryEntries = 2 + random.nextInt(12);
    try (HistoryIndex index = open(disk, history, memoryEntries)) {
      assertNull(index.discarded());
      assertTrue(index.indexedPosition() >= flushed, "what was flushed is lost");
      history.feed(index, Long.MAX_VALUE);
      for (int i = random.nextInt(100); i > 0; i--) {
        history.pay(account(random.nextInt(ACCOUNTS)), account(random.nextInt(ACCOUNTS)));
        history.payments.getLast().addTo(index);
        if (random.nextInt(20) == 0) {
          index.flush();
          flushed = index.indexedPosition();
          assertEquals(index.addedPosition(), flushed);
        }
        HistoryModelTest.ask(random, index, history, ACCOUNTS);
      }
      flushed = index.indexedPosition();
    } catch (IOException theDiskStopped) {
      // Expected; the next open checks what survived.
    }
    return flushed;
  }

  private static void checkAll(
      SplittableRandom random, SimulatedDisk disk, HistoryReferenceModel history, long flushed)
      throws Exception {
    try (HistoryIndex index = open(disk, history, 8)) {
      assertNull(index.discarded());
      assertTrue(index.indexedPosition() >= flushed, "what was flushed is lost");
      assertTrue(history.feed(index, Long.MAX_VALUE));
      index.flush();
      for (int i = 0; i < 20; i++) {
        HistoryModelTest.ask(random, index, history, ACCOUNTS);
      }
      assertEquals(disk.list().size() - 1, disk.filesOpen(), "no leftovers beside the manifest");
    }
  }

  private static HistoryIndex open(
      SimulatedDisk disk, HistoryReferenceModel history, int memoryEntries) throws IOException {
    return HistoryIndex.open(
        disk, HistoryIndexTest.IDENTITY, history.lastPosition(), Runnable::run, memoryEntries);
  }
}
