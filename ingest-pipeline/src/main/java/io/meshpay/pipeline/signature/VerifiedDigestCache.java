package io.meshpay.pipeline.signature;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.Digest;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A fixed-size, two-way cache of verified digests, in which a new digest replaces the older one in
 * its bucket. With one way, 2 % of the orders under full load were evicted before their certificate
 * arrived. Nothing is allocated, and overflow only causes cache misses.
 *
 * <p>LRU eviction was rejected because its bookkeeping costs more than the few verifications it
 * would save.
 */
final class VerifiedDigestCache {
  private final UnsafeBuffer table;
  private final int mask;

  /**
   * Creates an empty cache.
   *
   * @param capacity the number of digests, rounded up to a power of two; each takes 32 bytes
   */
  VerifiedDigestCache(int capacity) {
    int places = BitUtil.findNextPositivePowerOfTwo(Math.max(2, capacity));
    mask = places - 2;
    // Zero means empty: finding a preimage of the all-zero SHA-256 digest is infeasible.
    table = new UnsafeBuffer(new byte[places * Digest.BYTES]);
  }

  /**
   * Loads a digest's bucket into the CPU cache.
   *
   * @return a value to store, so that the JIT compiler keeps the reads
   */
  int prefetch(DirectBuffer digest) {
    int newer = place(digest, 0);
    return table.getByte(newer) + table.getByte(newer + 2 * Digest.BYTES - 1);
  }

  /** Returns whether the 32 bytes at {@code offset} are in the cache. */
  boolean contains(DirectBuffer digest, int offset) {
    int newer = place(digest, offset);
    return holds(newer, digest, offset) || holds(newer + Digest.BYTES, digest, offset);
  }

  private boolean holds(int place, DirectBuffer digest, int offset) {
    return table.getLong(place) == digest.getLong(offset)
        && ByteRanges.areEqual32(table, place, digest, offset);
  }

  /** Adds the 32 bytes at {@code offset}. */
  void add(DirectBuffer digest, int offset) {
    int newer = place(digest, offset);
    ByteRanges.copyWords(table, newer, table, newer + Digest.BYTES, Digest.BYTES);
    ByteRanges.copyWords(digest, offset, table, newer, Digest.BYTES);
  }

  private int place(DirectBuffer digest, int offset) {
    return (digest.getInt(offset) & mask) * Digest.BYTES;
  }
}
