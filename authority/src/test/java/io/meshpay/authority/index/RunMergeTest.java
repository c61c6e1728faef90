package io.meshpay.authority.index;

import static io.meshpay.authority.index.HistoryIndexTest.IDENTITY;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class RunMergeTest {
  /** More than an input reads at once. */
  private static final int RUN_ENTRIES_MAX = 2500;

  private static final int ENTRIES_MAX = TieredCompaction.FAN_OUT * RUN_ENTRIES_MAX;

  private final SplittableRandom random = Seed.splittable();

  /** Covers the lowest and highest accounts, and accounts that differ in and after their prefix. */
  @Test
  void mergesEntriesInLayoutOrder() throws IOException {
    for (int accounts : new int[] {2, 40, 5000}) {
      for (int sharedBytes : new int[] {0, 7, 31}) {
        assertMergeSorts(accounts(accounts, sharedBytes));
      }
    }
  }

  private List<UnsafeBuffer> accounts(int count, int sharedBytes) {
    List<UnsafeBuffer> accounts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] key = new byte[PublicKey.BYTES];
      random.nextBytes(key);
      Arrays.fill(key, 0, i < 2 ? key.length : sharedBytes, (byte) -(i % 2));
      accounts.add(new UnsafeBuffer(key));
    }
    return accounts;
  }

  private void assertMergeSorts(List<UnsafeBuffer> accounts) throws IOException {
    HistoryDirectory directory = new HistoryDirectory(new SimulatedDisk(random.split()), IDENTITY);
    HistoryEntrySorter sorter = new HistoryEntrySorter(ENTRIES_MAX);
    HistoryMemtable all = new HistoryMemtable(ENTRIES_MAX);
    List<SortedRun> runs = new ArrayList<>();
    for (int run = 0; run < TieredCompaction.FAN_OUT; run++) {
      HistoryMemtable memtable = new HistoryMemtable(RUN_ENTRIES_MAX);
      long first = all.lastPosition() + 1;
      long end = first + 2 + 2L * random.nextInt(RUN_ENTRIES_MAX / 2);
      for (long position = first; position < end; position++) {
        UnsafeBuffer account = accounts.get(random.nextInt(accounts.size()));
        HistoryRole role = random.nextBoolean() ? HistoryRole.SENT : HistoryRole.RECEIVED;
        memtable.add(account, 0, role, position, position, 0);
        all.add(account, 0, role, position, position, 0);
      }
      runs.add(directory.write(memtable, sorter.sort(memtable.entries(), memtable.size()), first));
    }
    RunMerge merge = directory.merge(runs);
    boolean isComplete = false;
    while (!isComplete) {
      isComplete = merge.step();
    }
    int[] order = sorter.sort(all.entries(), all.size());
    try (SortedRun merged = directory.open(merge.range())) {
      RunCursor cursor = merged.cursor(1);
      for (int i = 0; i < all.size(); i++) {
        assertEquals(
            HistoryEntryLayout.read(all.entries(), order[i] * HistoryEntryLayout.BYTES),
            HistoryEntryLayout.read(cursor.buffer(), cursor.index(i)));
      }
    }
  }
}
