package io.meshpay.authority.index;

import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Provides random access to the entries of one run file of the history index. Caches the blocks
 * that it read last, and verifies each block's checksum.
 */
final class RunCursor {
  private final ReadableFile file;
  private final RunRange range;
  private final long firstBlock;
  private final long entries;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer blocks;
  private final UnsafeBuffer buffer;

  /** The entries in the buffer: the first, and their number. */
  private long firstHeld;

  private int held;

  /**
   * Creates a cursor over {@code entries} entries that start in {@code firstBlock}.
   *
   * @param readBlocks the most blocks to read at once
   */
  RunCursor(ReadableFile file, RunRange range, long firstBlock, long entries, int readBlocks) {
    blocks = ByteBuffer.allocate(readBlocks * RunFormat.BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    buffer = new UnsafeBuffer(blocks);
    this.file = file;
    this.range = range;
    this.firstBlock = firstBlock;
    this.entries = entries;
  }

  /** Returns the buffer that {@link #index} refers to. */
  DirectBuffer buffer() {
    return buffer;
  }

  /**
   * Loads an entry and returns its offset in {@link #buffer()}, valid until the next call.
   *
   * @throws HistoryCorruptException if a block that is read is corrupt
   */
  int index(long entry) throws IOException {
    if (entry < firstHeld || entry >= firstHeld + held) {
      load(Objects.checkIndex(entry, entries) / RunFormat.BLOCK_ENTRIES);
    }
    int inBuffer = (int) (entry - firstHeld);
    return inBuffer / RunFormat.BLOCK_ENTRIES * RunFormat.BLOCK_BYTES
        + inBuffer % RunFormat.BLOCK_ENTRIES * HistoryEntryLayout.BYTES;
  }

  private void load(long skippedBlocks) throws IOException {
    held = 0;
    firstHeld = skippedBlocks * RunFormat.BLOCK_ENTRIES;
    int capacity = blocks.capacity() / RunFormat.BLOCK_BYTES * RunFormat.BLOCK_ENTRIES;
    int count = (int) Math.min(capacity, entries - firstHeld);
    int blockCount = Math.ceilDiv(count, RunFormat.BLOCK_ENTRIES);
    int bytes = blockCount * RunFormat.BLOCK_BYTES;
    long number = firstBlock + skippedBlocks;
    long offset = number * RunFormat.BLOCK_BYTES;
    if (file.readFully(blocks.clear().limit(bytes), offset) < bytes) {
      throw new HistoryCorruptException(range.fileName(), offset, "unexpected end of file");
    }
    blocks.clear();
    for (int i = 0; i < blockCount; i++) {
      int blockEntries = Math.min(RunFormat.BLOCK_ENTRIES, count - i * RunFormat.BLOCK_ENTRIES);
      verify(i * RunFormat.BLOCK_BYTES, number + i, blockEntries);
    }
    held = count;
  }

  private void verify(int at, long number, int blockEntries) throws HistoryCorruptException {
    if (blocks.getInt(at + RunFormat.CHECKSUM_OFFSET)
            != RunFormat.checksum(blocks, at, range, number, crc)
        || blocks.getInt(at + RunFormat.COUNT_OFFSET) != blockEntries) {
      throw new HistoryCorruptException(
          range.fileName(), number * RunFormat.BLOCK_BYTES, "block checksum mismatch");
    }
  }
}
