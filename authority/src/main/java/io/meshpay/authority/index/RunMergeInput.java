package io.meshpay.authority.index;

import java.io.IOException;
import org.agrona.DirectBuffer;

/** Iterates over one input run of a merge and exposes its current entry for comparison. */
final class RunMergeInput {
  private static final int READ_BLOCKS = 16;

  private final RunCursor cursor;
  private final long entries;
  private long read;
  private int index;

  RunMergeInput(SortedRun run) {
    cursor = run.cursor(READ_BLOCKS);
    entries = run.range().entries();
  }

  /** Advances to the next entry; returns false at the end. */
  boolean next() throws IOException {
    if (read == entries) {
      return false;
    }
    index = cursor.index(read);
    read++;
    return true;
  }

  /** Returns the buffer that holds the current entry at {@link #index()}. */
  DirectBuffer buffer() {
    return cursor.buffer();
  }

  int index() {
    return index;
  }

  boolean isBefore(RunMergeInput other) {
    return HistoryEntryLayout.compare(buffer(), index, other.buffer(), other.index) < 0;
  }
}
