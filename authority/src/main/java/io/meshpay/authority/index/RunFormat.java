package io.meshpay.authority.index;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The layout of a history index run file: blocks of 4,096 bytes, little-endian.
 *
 * <pre>
 * block 0          header
 * blocks 1..n      the sorted entries, 73 per block; the last block may have fewer
 * blocks n+1..n+f  fences: a copy of the first entry of every s-th entry block, 73 per block
 * </pre>
 *
 * <p>n, s and f are derived from the entry count; there are at most {@link #FENCES_MAX} fences. An
 * open run keeps them in memory, so a lookup reads few blocks and memory use stays bounded for a
 * run of any length.
 *
 * <p>A block of entries or fences:
 *
 * <pre>
 *    0  entries, 56 bytes each, see {@link HistoryEntryLayout}; zeros after the last
 * 4088  entry count, u32
 * 4092  CRC32C, u32
 * </pre>
 *
 * <p>The header:
 *
 * <pre>
 *    0  "MPHISTRN"
 *    8  format version, u32: 1
 *   12  level, u32
 *   16  epoch, i64
 *   24  committee id, 32 bytes
 *   56  authority key, 32 bytes
 *   88  first position, i64
 *   96  last position, i64
 *  104  entries, i64
 *  112  zeros
 * 4092  CRC32C, u32
 * </pre>
 *
 * <p>The checksum covers the first position, last position and block number (i64 each), then the
 * block without its checksum, so a misplaced block is detected. It is verified on every read, which
 * avoids scanning gigabytes at startup.
 */
final class RunFormat {
  static final int BLOCK_BYTES = 4096;
  static final int BLOCK_ENTRIES = 73;
  static final int COUNT_OFFSET = BLOCK_ENTRIES * HistoryEntryLayout.BYTES;
  static final int CHECKSUM_OFFSET = BLOCK_BYTES - Integer.BYTES;
  static final int FENCES_MAX = 4 * BLOCK_ENTRIES;

  private RunFormat() {}

  /** Returns the number of entry blocks in a run. */
  static long entryBlocks(long entries) {
    return Math.ceilDiv(entries, (long) BLOCK_ENTRIES);
  }

  /** Returns the number of entry blocks per fence. */
  static long fenceStride(long entries) {
    return Math.ceilDiv(entryBlocks(entries), (long) FENCES_MAX);
  }

  /** Returns the number of fences in a run, at most {@link #FENCES_MAX}. */
  static int fences(long entries) {
    return (int) Math.ceilDiv(entryBlocks(entries), fenceStride(entries));
  }

  static long fileBytes(long entries) {
    long blocks = 1 + entryBlocks(entries) + entryBlocks(fences(entries));
    return Math.multiplyExact(blocks, BLOCK_BYTES);
  }

  /**
   * Returns the checksum of the block at {@code offset}, without changing the buffer's mark or
   * limit.
   */
  static int checksum(ByteBuffer buffer, int offset, RunRange range, long block, CRC32C crc) {
    ByteBuffer place =
        ByteBuffer.allocate(3 * Long.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(range.firstPosition())
            .putLong(range.lastPosition())
            .putLong(block)
            .flip();
    crc.reset();
    crc.update(place);
    crc.update(buffer.slice(offset, CHECKSUM_OFFSET));
    return (int) crc.getValue();
  }
}
