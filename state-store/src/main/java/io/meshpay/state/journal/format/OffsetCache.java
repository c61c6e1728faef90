package io.meshpay.state.journal.format;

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
  private final UnsafeBuffer keys;
  private final int[] offsets;
  private final int[] index;
  private int nextPlace;

  /**
   * @param keyBytes the key length, a multiple of 8
   * @param entries a power of two up to {@link #ENTRIES_MAX}
   */
  OffsetCache(int keyBytes, int entries) {
    if (Integer.bitCount(entries) != 1 || entries > ENTRIES_MAX || keyBytes % Long.BYTES != 0) {
      throw new IllegalArgumentException(
          "invalid cache size: " + entries + " entries of " + keyBytes + " bytes");
    }
    this.keyBytes = keyBytes;
    mask = entries - 1;
    keys = new UnsafeBuffer(new byte[entries * keyBytes]);
    offsets = new int[entries];
    index = new int[entries];
  }

  /** Returns the cached offset of a key, or 0 if it is absent. */
  int find(DirectBuffer key, int keyOffset) {
    int hash = hash(key, keyOffset);
    int indexed = index[hash & mask];
    if (((indexed ^ hash) & TAG_MASK) != 0) {
      return 0;
    }
    int place = indexed & mask;
    int stored = place * keyBytes;
    for (int i = 0; i < keyBytes; i += Long.BYTES) {
      if (keys.getLong(stored + i) != key.getLong(keyOffset + i)) {
        return 0;
      }
    }
    return offsets[place];
  }

  /**
   * Caches the offset of a key.
   *
   * @param offset must not be 0
   */
  void put(DirectBuffer key, int keyOffset, int offset) {
    int hash = hash(key, keyOffset);
    index[hash & mask] = (hash & TAG_MASK) | nextPlace;
    keys.putBytes(nextPlace * keyBytes, key, keyOffset, keyBytes);
    offsets[nextPlace] = offset;
    nextPlace = (nextPlace + 1) & mask;
  }

  void clear() {
    Arrays.fill(offsets, 0);
  }

  private static int hash(DirectBuffer key, int keyOffset) {
    long bits = key.getLong(keyOffset) ^ Long.rotateLeft(key.getLong(keyOffset + Long.BYTES), 32);
    return (int) (bits ^ (bits >>> 32));
  }
}
