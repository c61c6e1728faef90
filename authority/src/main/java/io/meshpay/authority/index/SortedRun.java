package io.meshpay.authority.index;

import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An immutable sorted file of history index entries (an SSTable), open for concurrent reads. A
 * lookup searches the in-memory fence keys, then reads about log2(blocks per fence) blocks.
 */
final class SortedRun implements AutoCloseable {
  private final RunRange range;
  private final ReadableFile file;
  private final UnsafeBuffer fences;

  private SortedRun(RunRange range, ReadableFile file, UnsafeBuffer fences) {
    this.range = range;
    this.file = file;
    this.fences = fences;
  }

  /**
   * Opens a run and verifies its length, header and fences. Entries are verified when read.
   *
   * @throws HistoryCorruptException if the file does not match the range
   */
  static SortedRun open(ReadableDisk disk, JournalIdentity identity, RunRange range)
      throws IOException {
    if (!disk.exists(range.fileName())) {
      throw new HistoryCorruptException(range.fileName(), 0, "the file is missing");
    }
    ReadableFile file = disk.openToRead(range.fileName());
    try {
      checkHeader(file, identity, range);
      return new SortedRun(range, file, readFences(file, range));
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  RunRange range() {
    return range;
  }

  /**
   * Returns a new cursor over the entries, for use by one thread at a time.
   *
   * @param readBlocks the number of blocks to read at once
   */
  RunCursor cursor(int readBlocks) {
    return new RunCursor(file, range, 1, range.entries(), readBlocks);
  }

  /** Adds the account's sent payments to the page, ascending from a sequence number. */
  void sent(DirectBuffer account, long firstSequenceNumber, HistoryResultPage page)
      throws IOException {
    HistorySearchKey from = HistorySearchKey.sequenceNumber(account, firstSequenceNumber);
    RunCursor cursor = cursor(1);
    for (long entry = find(from, cursor);
        entry < range.entries() && !page.isFull() && isOf(from, entry, cursor);
        entry++) {
      page.add(cursor.buffer(), cursor.index(entry));
    }
  }

  /** Adds the account's payments before a position to the page, newest first. */
  void newest(DirectBuffer account, RoleFilter filter, long beforePosition, HistoryResultPage page)
      throws IOException {
    DescendingScan sent = new DescendingScan(account, HistoryRole.SENT, filter, beforePosition);
    DescendingScan received =
        new DescendingScan(account, HistoryRole.RECEIVED, filter, beforePosition);
    while (!page.isFull() && (sent.position > 0 || received.position > 0)) {
      if (sent.position >= received.position) {
        if (sent.position == received.position) {
          received.next();
        }
        sent.take(page);
      } else {
        received.take(page);
      }
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  /**
   * Returns the index of the first entry at or after the probe, or the entry count if there is
   * none.
   */
  private long find(HistorySearchKey probe, RunCursor cursor) throws IOException {
    long blocksToFence = RunFormat.fenceStride(range.entries());
    int fence = 0;
    int fenceEnd = RunFormat.fences(range.entries());
    while (fence < fenceEnd) {
      int middle = (fence + fenceEnd) >>> 1;
      if (probe.isAfter(fences, middle * HistoryEntryLayout.BYTES)) {
        fence = middle + 1;
      } else {
        fenceEnd = middle;
      }
    }
    // The target lies between the last fence before the probe and the next fence.
    long entriesToFence = blocksToFence * RunFormat.BLOCK_ENTRIES;
    long low = Math.max(0, fence - 1) * entriesToFence;
    long high = Math.min(range.entries(), fence * entriesToFence);
    while (low < high) {
      long middle = (low + high) >>> 1;
      int index = cursor.index(middle);
      if (probe.isAfter(cursor.buffer(), index)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static boolean isOf(HistorySearchKey probe, long entry, RunCursor cursor)
      throws IOException {
    int index = cursor.index(entry);
    return probe.isOf(cursor.buffer(), index);
  }

  private static void checkHeader(ReadableFile file, JournalIdentity identity, RunRange range)
      throws IOException {
    if (file.length() < RunFormat.fileBytes(range.entries())) {
      throw new HistoryCorruptException(range.fileName(), file.length(), "the file is too short");
    }
    ByteBuffer header = ByteBuffer.allocate(RunFormat.BLOCK_BYTES);
    file.readFully(header, 0);
    if (!RunHeader.matches(header.flip(), identity, range)) {
      throw new HistoryCorruptException(
          range.fileName(), 0, "the header does not match the manifest");
    }
  }

  private static UnsafeBuffer readFences(ReadableFile file, RunRange range) throws IOException {
    int count = RunFormat.fences(range.entries());
    long firstBlock = 1 + RunFormat.entryBlocks(range.entries());
    RunCursor cursor = new RunCursor(file, range, firstBlock, count, 1);
    UnsafeBuffer fences = new UnsafeBuffer(new byte[count * HistoryEntryLayout.BYTES]);
    for (int i = 0; i < count; i++) {
      int index = cursor.index(i);
      fences.putBytes(
          i * HistoryEntryLayout.BYTES, cursor.buffer(), index, HistoryEntryLayout.BYTES);
    }
    return fences;
  }

  /** Iterates over an account's entries in one role, newest first. */
  private final class DescendingScan {
    private final RunCursor cursor = cursor(1);
    private final HistorySearchKey before;
    private long entry;

    /** The journal position of the next payment, or 0 if there is none. */
    private long position;

    DescendingScan(DirectBuffer account, HistoryRole role, RoleFilter filter, long beforePosition)
        throws IOException {
      before = HistorySearchKey.position(account, role, beforePosition);
      if (filter.includes(role)) {
        entry = find(before, cursor);
        next();
      }
    }

    void take(HistoryResultPage page) throws IOException {
      page.add(cursor.buffer(), cursor.index(entry));
      next();
    }

    void next() throws IOException {
      entry--;
      position =
          entry >= 0 && isOf(before, entry, cursor)
              ? HistoryEntryLayout.position(cursor.buffer(), cursor.index(entry))
              : 0;
    }
  }
}
