package io.meshpay.authority.index;

import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Sorts history entries by ordering their array indexes instead of moving the entries. The first
 * step is a radix sort by the first 22 bits of the account, in two passes. The second step
 * merge-sorts entries with the same prefix, usually the payments of one account. It is O(n log n)
 * in the worst case, so crafted keys cannot slow it down further.
 */
final class HistoryEntrySorter {
  private static final int DIGIT_BITS = 11;
  private static final int DIGITS = 1 << DIGIT_BITS;

  private final int[] prefixes;
  private final int[] order;
  private final int[] merged;

  /** For each value of the prefix's low and high digit, the next place in that pass's output. */
  private final int[] lowPlaces = new int[DIGITS];

  private final int[] highPlaces = new int[DIGITS];

  HistoryEntrySorter(int entriesMax) {
    prefixes = new int[entriesMax];
    order = new int[entriesMax];
    merged = new int[entriesMax];
  }

  /**
   * Returns the indexes of the first {@code size} entries in sorted order. The array may be longer
   * than {@code size}, and is valid until the next call.
   */
  int[] sort(DirectBuffer entries, int size) {
    sortByPrefix(entries, size);
    int start = 0;
    for (int i = 0; i < size; i++) {
      if (i + 1 == size || prefixes[order[i]] != prefixes[order[i + 1]]) {
        sortSamePrefix(entries, start, i + 1);
        start = i + 1;
      }
    }
    return order;
  }

  private void sortByPrefix(DirectBuffer entries, int size) {
    Arrays.fill(lowPlaces, 0);
    Arrays.fill(highPlaces, 0);
    for (int i = 0; i < size; i++) {
      long account = HistoryEntryLayout.accountPrefix(entries, i * HistoryEntryLayout.BYTES);
      int prefix = (int) (account >>> (Long.SIZE - 2 * DIGIT_BITS));
      prefixes[i] = prefix;
      lowPlaces[prefix & (DIGITS - 1)]++;
      highPlaces[prefix >>> DIGIT_BITS]++;
    }
    countsToPlaces(lowPlaces);
    countsToPlaces(highPlaces);
    for (int i = 0; i < size; i++) {
      merged[lowPlaces[prefixes[i] & (DIGITS - 1)]++] = i;
    }
    for (int i = 0; i < size; i++) {
      order[highPlaces[prefixes[merged[i]] >>> DIGIT_BITS]++] = merged[i];
    }
  }

  private static void countsToPlaces(int[] counts) {
    int place = 0;
    for (int digit = 0; digit < counts.length; digit++) {
      int count = counts[digit];
      counts[digit] = place;
      place += count;
    }
  }

  private void sortSamePrefix(DirectBuffer entries, int start, int end) {
    for (int width = 1; width < end - start; width *= 2) {
      for (int left = start; left < end; left += 2 * width) {
        merge(entries, left, Math.min(left + width, end), Math.min(left + 2 * width, end));
      }
      System.arraycopy(merged, start, order, start, end - start);
    }
  }

  private void merge(DirectBuffer entries, int start, int middle, int end) {
    int left = start;
    int right = middle;
    for (int i = start; i < end; i++) {
      boolean takesLeft =
          right == end || (left < middle && compare(entries, order[left], order[right]) <= 0);
      merged[i] = takesLeft ? order[left++] : order[right++];
    }
  }

  private static int compare(DirectBuffer entries, int a, int b) {
    return HistoryEntryLayout.compare(
        entries, a * HistoryEntryLayout.BYTES, entries, b * HistoryEntryLayout.BYTES);
  }
}
