package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryReferenceModel.account;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.disk.SynchronizedDisk;
import io.meshpay.testing.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs readers concurrently with the adding thread and the compaction thread. */
@Tag("slow")
final class HistoryConcurrencyTest {
  private static final int PAYMENTS = 20_000 * Seed.ROUNDS;
  private static final int ACCOUNTS = 12;

  @Test
  void readersSeeEverythingUpToTheAddedPosition() throws Exception {
    SplittableRandom random = Seed.splittable();
    HistoryReferenceModel history = new HistoryReferenceModel();
    for (int i = 0; i < PAYMENTS; i++) {
      history.pay(account(random.nextInt(ACCOUNTS)), account(random.nextInt(ACCOUNTS)));
    }
    SimulatedDisk disk = new SimulatedDisk(random.split());
    AtomicBoolean isOver = new AtomicBoolean();
    try (ExecutorService background = Executors.newSingleThreadExecutor();
        ExecutorService readers = Executors.newFixedThreadPool(2);
        HistoryIndex index =
            HistoryIndex.open(
                SynchronizedDisk.of(disk),
                HistoryIndexTest.IDENTITY,
                history.lastPosition(),
                background,
                100)) {
      List<Future<Integer>> answers = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        SplittableRandom ownRandom = random.split();
        answers.add(readers.submit(() -> read(ownRandom, index, history, isOver)));
      }
      try {
        add(index, history);
        index.flush();
      } finally {
        isOver.set(true);
      }
      for (Future<Integer> future : answers) {
        assertTrue(future.get() > 0);
      }
      for (int i = 0; i < 50; i++) {
        HistoryModelTest.ask(random, index, history, ACCOUNTS);
      }
      assertNull(index.failure());
    }
    assertEquals(0, disk.filesOpen());
  }

  private static void add(HistoryIndex index, HistoryReferenceModel history) throws Exception {
    for (HistoryReferenceModel.Payment payment : history.payments) {
      while (!payment.addTo(index)) {
        index.awaitCapacity();
      }
    }
  }

  private static int read(
      SplittableRandom random,
      HistoryIndex index,
      HistoryReferenceModel history,
      AtomicBoolean isOver)
      throws Exception {
    int answers = 0;
    do {
      int account = random.nextInt(ACCOUNTS);
      int max = 1 + random.nextInt(50);
      // The result must include earlier additions, and may include concurrent additions.
      long known = index.addedPosition();
      long first = random.nextLong(PAYMENTS / ACCOUNTS);
      List<IndexEntry> sent = index.sent(account(account), first, max);
      List<IndexEntry> least = history.sent(account(account), first, max, known);
      assertEquals(least, sent.subList(0, Math.min(least.size(), sent.size())));
      assertEquals(history.sent(account(account), first, sent.size(), Long.MAX_VALUE), sent);
      List<IndexEntry> newest = index.newest(account(account), RoleFilter.BOTH, known + 1, max);
      assertEquals(
          history.newest(account(account), RoleFilter.BOTH, known + 1, max, known), newest);
      answers++;
    } while (!isOver.get());
    return answers;
  }
}
