package io.meshpay.state.journal.format;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.Digest;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A fixed-size cache from signatures and hashes to the segment offsets at which they were written.
 * If an evicted signature or hash occurs again, it is written to the journal in full.
 *
 * <p>Keys are stored in a ring in insertion order, because lookups mostly find recent keys, which
 * are then in the CPU cache. A small direct-mapped index holds each key's place in the ring and 16
 * more bits of its hash, so that looking up an absent key rarely reads the ring.
 *
 * <p>Keys are already random, so their own bits serve as the hash. Crafted collisions can at worst
 * make the journal as large as it would be without the cache.
 */
final class OffsetCache {
  static final int ENTRIES_MAX = 1 << 16;

  private static final int TAG_MASK = -ENTRIES_MAX;

  private final int keyBytes;
  private final int mask;

  /** The ring. Each entry is a key followed by its offset. */
  private final UnsafeBuffer entries;

  private final int entryBytes;
  private final int[] index;
  private int nextPlace;

  /**
   * @param keyBytes the key length, a multiple of 8
   * @param capacity a power of two up to {@link #ENTRIES_MAX}
   */
  OffsetCache(int keyBytes, int capacity) {
    if (Integer.bitCount(capacity) != 1 || capacity > ENTRIES_MAX || keyBytes % Long.BYTES != 0) {
      throw new IllegalArgumentException(
          "invalid cache size: " + capacity + " entries of " + keyBytes + " bytes");
    }
    this.keyBytes = keyBytes;
    mask = capacity - 1;
    entryBytes = keyBytes + Integer.BYTES;
    entries = new UnsafeBuffer(new byte[capacity * entryBytes]);
    index = new int[capacity];
  }

  /**
   * Loads a key's line of the index, without a branch, so that the cache misses of several keys
   * overlap.
   *
   * @return a value to store, so that the JIT compiler keeps the read
   */
  int prefetch(DirectBuffer key, int keyOffset) {
    return index[hash(key, keyOffset) & mask];
  }

  /** Returns the cached offset of a key, or 0 if it is absent. */
  int find(DirectBuffer key, int keyOffset) {
    int hash = hash(key, keyOffset);
    int indexed = index[hash & mask];
    if (((indexed ^ hash) & TAG_MASK) != 0) {
      return 0;
    }
    int stored = (indexed & mask) * entryBytes;
    boolean isHit =
        keyBytes == Digest.BYTES
            ? ByteRanges.areEqual32(entries, stored, key, keyOffset)
            : ByteRanges.areEqual(entries, stored, key, keyOffset, keyBytes);
    return isHit ? entries.getInt(stored + keyBytes) : 0;
  }

  /**
   * Caches the offset of a key.
   *
   * @param offset must not be 0
   */
  void put(DirectBuffer key, int keyOffset, int offset) {
    int hash = hash(key, keyOffset);
    index[hash & mask] = (hash & TAG_MASK) | nextPlace;
    ByteRanges.copyWords(key, keyOffset, entries, nextPlace * entryBytes, keyBytes);
    entries.putInt(nextPlace * entryBytes + keyBytes, offset);
    nextPlace = (nextPlace + 1) & mask;
  }

  void clear() {
    Arrays.fill(entries.byteArray(), (byte) 0);
  }

  private static int hash(DirectBuffer key, int keyOffset) {
    long bits = key.getLong(keyOffset) ^ Long.rotateLeft(key.getLong(keyOffset + Long.BYTES), 32);
    return (int) (bits ^ (bits >>> 32));
  }
}
