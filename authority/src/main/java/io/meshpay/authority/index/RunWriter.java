package io.meshpay.authority.index;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a history index run file from sorted entries. The file takes effect only when it is
 * finished and listed in the manifest.
 */
final class RunWriter implements AutoCloseable {
  private static final int BATCH_BLOCKS = 64;
  private static final int PREFETCH_ENTRIES = 64;

  // One megabyte. Kept small because the next journal write queues behind the data of an fsync.
  private static final long FSYNC_INTERVAL_BLOCKS = 256;

  private final Disk disk;
  private final JournalIdentity identity;
  private final RunRange range;
  private final long fenceStride;
  private final DiskFile file;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer batch =
      ByteBuffer.allocateDirect(BATCH_BLOCKS * RunFormat.BLOCK_BYTES)
          .order(ByteOrder.LITTLE_ENDIAN);
  private final UnsafeBuffer batchBuffer = new UnsafeBuffer(batch);
  private final UnsafeBuffer fences;
  private int fenceCount;
  private long entryCount;

  /** The current block's number, its index in the batch, and its entry count. */
  private long block = 1;

  private int blockInBatch;
  private int blockEntries;
  private boolean isFinished;

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private int prefetchSink;

  RunWriter(Disk disk, JournalIdentity identity, RunRange range) throws IOException {
    this.disk = disk;
    this.identity = identity;
    this.range = range;
    fenceStride = RunFormat.fenceStride(range.entries());
    fences =
        new UnsafeBuffer(new byte[RunFormat.fences(range.entries()) * HistoryEntryLayout.BYTES]);
    // Not preallocated: zero-filling gigabytes would delay the small runs.
    file = disk.create(range.fileName(), 0);
  }

  /** Appends the entry at {@code index}, which must sort after all previous entries. */
  void append(DirectBuffer buffer, int index) throws IOException {
    if (entryCount == range.entries()) {
      throw new IllegalStateException(range.fileName() + " already has all its entries");
    }
    if (blockEntries == 0 && (block - 1) % fenceStride == 0) {
      fences.putBytes(
          fenceCount * HistoryEntryLayout.BYTES, buffer, index, HistoryEntryLayout.BYTES);
      fenceCount++;
    }
    putEntry(buffer, index);
    entryCount++;
  }

  /** Appends the first {@code count} entries of {@code order}, which holds entry numbers. */
  void appendAll(DirectBuffer entries, int[] order, int count) throws IOException {
    for (int first = 0; first < count; first += PREFETCH_ENTRIES) {
      int end = Math.min(count, first + PREFETCH_ENTRIES);
      // The entries are scattered; reading them in a tight loop overlaps the cache misses.
      for (int i = first; i < end; i++) {
        int index = order[i] * HistoryEntryLayout.BYTES;
        prefetchSink +=
            entries.getByte(index) + entries.getByte(index + HistoryEntryLayout.BYTES - 1);
      }
      for (int i = first; i < end; i++) {
        append(entries, order[i] * HistoryEntryLayout.BYTES);
      }
    }
  }

  /** Completes and fsyncs the file. */
  void finish() throws IOException {
    if (entryCount != range.entries()) {
      throw new IllegalStateException(
          range.fileName() + " has " + entryCount + " entries, not " + range.entries());
    }
    endBlock();
    for (int i = 0; i < fenceCount; i++) {
      putEntry(fences, i * HistoryEntryLayout.BYTES);
    }
    endBlock();
    writeBatch();
    file.writeFully(RunHeader.write(identity, range), 0);
    file.force();
    isFinished = true;
  }

  /** Closes the file, and deletes it if unfinished, because other writers may need the space. */
  @Override
  public void close() throws IOException {
    file.close();
    if (!isFinished) {
      try {
        disk.delete(range.fileName());
      } catch (IOException e) {
        // The disk rejects all changes; the next open deletes the file.
      }
    }
  }

  private void putEntry(DirectBuffer buffer, int index) throws IOException {
    int at = blockInBatch * RunFormat.BLOCK_BYTES + blockEntries * HistoryEntryLayout.BYTES;
    batchBuffer.putBytes(at, buffer, index, HistoryEntryLayout.BYTES);
    blockEntries++;
    if (blockEntries == RunFormat.BLOCK_ENTRIES) {
      endBlock();
    }
  }

  private void endBlock() throws IOException {
    if (blockEntries == 0) {
      return;
    }
    int start = blockInBatch * RunFormat.BLOCK_BYTES;
    int end = start + blockEntries * HistoryEntryLayout.BYTES;
    batchBuffer.setMemory(end, start + RunFormat.COUNT_OFFSET - end, (byte) 0);
    batch.putInt(start + RunFormat.COUNT_OFFSET, blockEntries);
    batch.putInt(
        start + RunFormat.CHECKSUM_OFFSET, RunFormat.checksum(batch, start, range, block, crc));
    block++;
    blockInBatch++;
    blockEntries = 0;
    if (blockInBatch == BATCH_BLOCKS) {
      writeBatch();
    }
  }

  private void writeBatch() throws IOException {
    long firstBlock = block - blockInBatch;
    batch.clear().limit(blockInBatch * RunFormat.BLOCK_BYTES);
    file.writeFully(batch, firstBlock * RunFormat.BLOCK_BYTES);
    batch.clear();
    blockInBatch = 0;
    if (firstBlock / FSYNC_INTERVAL_BLOCKS != block / FSYNC_INTERVAL_BLOCKS) {
      file.force();
    }
  }
}
