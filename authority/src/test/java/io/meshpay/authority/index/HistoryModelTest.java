package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.testing.Seed;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the index with a reference model under random payments, queries, flushes and reopens.
 */
@Tag("slow")
final class HistoryModelTest {
  private static final int ROUNDS = Seed.rounds(20, 150);

  @Test
  void matchesReferenceModel() throws Exception {
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < ROUNDS; round++) {
      round(random);
    }
  }

  private static void round(SplittableRandom random) throws Exception {
    SimulatedDisk disk = new SimulatedDisk(random.split());
    HistoryReferenceModel history = new HistoryReferenceModel();
    int accounts = 1 + random.nextInt(30);
    int memoryEntries = 2 + random.nextInt(random.nextBoolean() ? 8 : 400);
    HistoryIndex index = open(disk, history, memoryEntries);
    for (int i = random.nextInt(2000); i > 0; i--) {
      int choice = random.nextInt(100);
      if (choice == 0) {
        index.flush();
        assertEquals(index.addedPosition(), index.indexedPosition());
      } else if (choice == 1) {
        index.close();
        assertEquals(0, disk.filesOpen());
        index = open(disk, history, memoryEntries);
        assertNull(index.discarded());
        assertTrue(history.feed(index, Long.MAX_VALUE));
      } else if (choice < 10) {
        ask(random, index, history, accounts);
      } else {
        PublicKey sender = account(random.nextInt(1 + random.nextInt(accounts)));
        PublicKey recipient = account(random.nextInt(accounts));
        assertTrue(history.pay(sender, recipient, random.nextInt(3)).addTo(index));
      }
    }
    index.close();
  }

  private static HistoryIndex open(
      SimulatedDisk disk, HistoryReferenceModel history, int memoryEntries) throws Exception {
    return HistoryIndex.open(
        disk, HistoryIndexTest.IDENTITY, history.lastPosition(), Runnable::run, memoryEntries);
  }

  /**
   * Runs random queries for one account against a fully populated index and compares them with the
   * model.
   */
  static void ask(
      SplittableRandom random, HistoryIndex index, HistoryReferenceModel history, int accounts)
      throws Exception {
    PublicKey account = account(random.nextInt(accounts + 1));
    int max = 1 + random.nextInt(random.nextBoolean() ? 5 : 500);
    long first = random.nextLong(20) * random.nextLong(20);
    long all = index.addedPosition();
    assertEquals(history.sent(account, first, max, all), index.sent(account, first, max));
    RoleFilter filter =
        List.of(RoleFilter.SENT, RoleFilter.RECEIVED, RoleFilter.BOTH).get(random.nextInt(3));
    long before =
        random.nextBoolean() ? Long.MAX_VALUE : random.nextLong(history.lastPosition() + 3);
    assertEquals(
        history.newest(account, filter, before, max, all),
        index.newest(account, filter, before, max));
  }

  @Test
  void searchesRunWithMoreBlocksThanFences() throws Exception {
    SplittableRandom random = Seed.splittable();
    SimulatedDisk disk = new SimulatedDisk(random.split());
    HistoryReferenceModel history = new HistoryReferenceModel();
    int payments = 2 * RunFormat.FENCES_MAX * RunFormat.BLOCK_ENTRIES;
    try (HistoryIndex index = open(disk, history, 2 * payments)) {
      for (int i = 0; i < payments; i++) {
        history.pay(account(random.nextInt(2000)), account(random.nextInt(2000))).addTo(index);
      }
      index.flush();
      assertTrue(RunFormat.fenceStride(2L * payments) > 1);
      for (int i = 0; i < 300; i++) {
        ask(random, index, history, 2000);
      }
    }
  }
}
