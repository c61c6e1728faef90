package io.meshpay.authority.index;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.Seed;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class HistoryEntrySorterTest {
  private static final int ENTRIES_MAX = 3000;

  private final SplittableRandom random = Seed.splittable();
  private final UnsafeBuffer entries =
      new UnsafeBuffer(new byte[ENTRIES_MAX * HistoryEntryLayout.BYTES]);
  private final HistoryEntrySorter sort = new HistoryEntrySorter(ENTRIES_MAX);

  /**
   * @param alike the number of leading bytes that all accounts share
   */
  private void fill(int size, int accounts, int alike) {
    byte[][] keys = new byte[accounts][PublicKey.BYTES];
    for (byte[] key : keys) {
      random.nextBytes(key);
      Arrays.fill(key, 0, alike, (byte) 0x80);
    }
    for (int i = 0; i < size; i++) {
      HistoryRole role = random.nextBoolean() ? HistoryRole.SENT : HistoryRole.RECEIVED;
      HistoryEntryLayout.put(
          entries,
          i * HistoryEntryLayout.BYTES,
          new UnsafeBuffer(keys[random.nextInt(accounts)]),
          0,
          HistoryEntryLayout.roleAndPosition(role, i + 1),
          i,
          0);
    }
  }

  /**
   * Covers accounts that differ in the first, later or only the last bytes, and many, few or one
   * account.
   */
  @Test
  void sortsEntriesInLayoutOrder() {
    for (int size : new int[] {0, 1, 2, 3, 100, ENTRIES_MAX}) {
      for (int accounts : new int[] {1, 7, 2000}) {
        for (int alike : new int[] {0, 4, 5, 8, 30}) {
          fill(size, accounts, alike);
          Comparator<Integer> byLayout =
              (a, b) ->
                  HistoryEntryLayout.compare(
                      entries, a * HistoryEntryLayout.BYTES, entries, b * HistoryEntryLayout.BYTES);
          List<Integer> expected = IntStream.range(0, size).boxed().sorted(byLayout).toList();
          List<Integer> found = Arrays.stream(sort.sort(entries, size), 0, size).boxed().toList();
          assertEquals(expected, found);
        }
      }
    }
  }
}
