package io.meshpay.authority.index;

import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Collects the entries of one history query, up to the requested limit. */
final class HistoryResultPage {
  private final List<IndexEntry> entries = new ArrayList<>();
  private final int entriesMax;

  HistoryResultPage(int entriesMax) {
    this.entriesMax = entriesMax;
  }

  void add(DirectBuffer buffer, int index) {
    entries.add(HistoryEntryLayout.read(buffer, index));
  }

  int remaining() {
    return entriesMax - entries.size();
  }

  boolean isFull() {
    return remaining() == 0;
  }

  List<IndexEntry> entries() {
    return List.copyOf(entries);
  }
}
