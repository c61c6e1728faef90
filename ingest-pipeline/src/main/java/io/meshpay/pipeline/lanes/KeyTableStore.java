package io.meshpay.pipeline.lanes;

import java.lang.foreign.MemorySegment;

/**
 * Stores the precomputed verification tables of public keys that have signed or are expected to
 * sign. The {@link KeyCache} decides which keys get a table.
 */
final class KeyTableStore {
  private final MemorySegment memory;
  private final KeyCache cache;
  private final long baseAddress;

  KeyTableStore(Tables tables, KeyCache cache) {
    this.cache = cache;
    memory = tables.memory();
    baseAddress = tables.allocate(cache.slots() * KeyTableBuilder.PACKED_BYTES);
  }

  /** Prepares calls of {@link #find} for consecutive keys; see {@link KeyCache#prefetch}. */
  void prefetch(byte[] keys, int first, int count) {
    cache.prefetch(keys, first, count);
  }

  /** Returns the address of a key's cached table, or −1 if there is none. */
  long find(byte[] keys, int offset) {
    int place = cache.find(keys, offset);
    return place < 0 ? -1 : address(place);
  }

  /** Returns whether a key has no table and can be cached without evicting another. */
  boolean hasFreeRoomFor(byte[] keys, int offset) {
    return cache.hasFreeSlotFor(keys, offset);
  }

  /** Stores a copy of a key's table if the cache admits the key. */
  void offer(byte[] keys, int offset, long address) {
    int place = cache.admit(keys, offset);
    if (place >= 0) {
      MemorySegment.copy(memory, address, memory, address(place), KeyTableBuilder.PACKED_BYTES);
    }
  }

  private long address(int place) {
    return baseAddress + place * KeyTableBuilder.PACKED_BYTES;
  }
}
