package io.meshpay.pipeline.lanes;

import static io.meshpay.pipeline.lanes.LaneConversions.word;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.meshpay.protocol.memory.TableMemory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * A bounded, set-associative cache index that decides which public keys keep their precomputed
 * verification tables.
 *
 * <p>Slots are grouped in sets of eight. Each key has a primary and a secondary set. It is placed
 * in the secondary set only if the primary set is full and the secondary set has an empty slot.
 * (With a single set per key, one key in twenty finds its set full at 75 % occupancy.) If both are
 * full, one of their keys moves to its own secondary set. Few keys need that, but each key without
 * a table makes a whole group of eight build tables.
 *
 * <p>Any key may take an empty slot, but only a key that has been seen before may evict another, so
 * one-time keys evict nothing. An admission filter with one word per slot remembers the keys that
 * have been seen. Eviction uses the clock algorithm (Corbató 1968) with a use count instead of a
 * bit. Each attempt advances the set's clock hand by one slot. If that slot's count is 0, the new
 * key takes the slot. Otherwise the count is decremented, and the new key must try again. A key
 * stays cached if it is used more often than new keys arrive in its set.
 *
 * <p>Each slot has a storage index that locates its data. Indexes are assigned consecutively as
 * slots are first used, so the memory touched grows with the number of cached keys.
 *
 * <p>A slot is one word, so a set is one CPU cache line. The upper half holds 32 bits of the key's
 * hash, whose mismatch avoids reading the key. The lower half holds the storage index and, in the
 * lowest four bits, the use count plus one. An empty slot is 0.
 *
 * <p>Sets are chosen by a keyed hash, so an attacker cannot craft keys that evict a chosen victim.
 * The caller adds a key only after it has made a valid signature, except that expected signers may
 * take empty slots. A new key therefore needs at least two valid signatures to evict another.
 */
final class KeyCache {
  static final int WAYS = 8;

  private static final int KEY_BYTES = 32;
  private static final ValueLayout.OfLong WORD = JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final int COUNT_MAX = 8;
  private static final int COUNT_BITS = 4;
  private static final long COUNT_MASK = (1 << COUNT_BITS) - 1;
  private static final long EMPTY = 0;

  private final int sets;
  private final long[] secrets;
  private final MemorySegment slots;

  /** The cached keys, by storage index. */
  private final MemorySegment keys;

  private final byte[] hands;
  private final int[] doorkeeper;
  private int used;
  private final byte[] cachedKey = new byte[KEY_BYTES];

  private final long[] hashes = new long[SignatureChunk.ENTRIES_MAX];
  private final int[] likelyIndexes = new int[SignatureChunk.ENTRIES_MAX];

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private long prefetchSink;

  /**
   * Creates an empty cache.
   *
   * @param sets the number of sets, from 1 to 2^24
   * @param secrets four random numbers that key the hash
   */
  KeyCache(int sets, long[] secrets) {
    this.sets = sets;
    this.secrets = secrets.clone();
    long slotsBytes = (long) sets * WAYS * Long.BYTES;
    MemorySegment memory = TableMemory.allocate(slotsBytes + (long) sets * WAYS * KEY_BYTES);
    slots = memory.asSlice(0, slotsBytes);
    keys = memory.asSlice(slotsBytes);
    hands = new byte[sets];
    doorkeeper = new int[sets * WAYS];
  }

  /** Returns the size of a slot in bytes, excluding the cached table. */
  static int slotBytes() {
    return KEY_BYTES + Long.BYTES + Integer.BYTES + 1;
  }

  int slots() {
    return sets * WAYS;
  }

  /** Returns the number of occupied slots. */
  int used() {
    return used;
  }

  /**
   * Loads what {@link #find} will read for up to {@link SignatureChunk#ENTRIES_MAX} consecutive
   * keys: their primary sets, and then the keys in them. Each is a tight loop, so that the cache
   * misses overlap.
   */
  void prefetch(byte[] bytes, int first, int count) {
    for (int i = 0; i < count; i++) {
      hashes[i] = hash(bytes, (first + i) * KEY_BYTES);
    }
    long sum = 0;
    for (int i = 0; i < count; i++) {
      sum += entry(set(hashes[i]) * WAYS);
    }
    for (int i = 0; i < count; i++) {
      likelyIndexes[i] = likelyIndex(hashes[i]);
    }
    for (int i = 0; i < count; i++) {
      sum += keys.get(WORD, (long) likelyIndexes[i] * KEY_BYTES);
    }
    prefetchSink = sum;
  }

  /** Returns the storage index of a key with this hash in the primary set, or else 0. */
  private int likelyIndex(long hash) {
    int first = set(hash) * WAYS;
    int index = 0;
    for (int slot = first; slot < first + WAYS; slot++) {
      long entry = entry(slot);
      long difference = Integer.toUnsignedLong((int) ((entry >>> Integer.SIZE) ^ hash));
      int isMatch = (int) ((difference - 1) >> (Long.SIZE - 1)); // A branch would be mispredicted.
      index = Math.max(index, storageIndex(entry) & isMatch);
    }
    return index;
  }

  /** Returns the storage index of a key, or −1 if it is not cached. Counts as a use. */
  int find(byte[] bytes, int offset) {
    int slot = slot(hash(bytes, offset), bytes, offset);
    if (slot < 0) {
      return -1;
    }
    long entry = entry(slot);
    if (count(entry) < COUNT_MAX) {
      setEntry(slot, entry + 1);
    }
    return storageIndex(entry);
  }

  /** Returns whether a key is not cached and an empty slot is available for it. */
  boolean hasFreeSlotFor(byte[] bytes, int offset) {
    long hash = hash(bytes, offset);
    return (hasEmptySlot(set(hash)) || hasEmptySlot(otherSet(hash)) || movableSlot(hash) >= 0)
        && slot(hash, bytes, offset) < 0;
  }

  /**
   * Tries to assign a slot to a key.
   *
   * @return the storage index, at which the caller must immediately store the key's data; −1 if the
   *     key was not admitted or is already cached
   */
  int admit(byte[] bytes, int offset) {
    long hash = hash(bytes, offset);
    if (slot(hash, bytes, offset) >= 0) {
      return -1;
    }
    int set = set(hash);
    if (!hasEmptySlot(set) && hasEmptySlot(otherSet(hash))) {
      set = otherSet(hash);
    }
    int vacated = hasEmptySlot(set) ? -1 : movableSlot(hash);
    if (vacated >= 0) {
      moveToSecondarySet(vacated);
      return put(vacated, used++, hash, bytes, offset);
    }
    int slot = set * WAYS + hands[set];
    long entry = entry(slot);
    boolean isEmpty = entry == EMPTY;
    if (!isEmpty && !seenBefore(hash)) {
      return -1;
    }
    hands[set] = (byte) ((hands[set] + 1) % WAYS);
    if (count(entry) > 0) {
      setEntry(slot, entry - 1);
      return -1;
    }
    return put(slot, isEmpty ? used++ : storageIndex(entry), hash, bytes, offset);
  }

  /**
   * Returns a slot in a hash's two full sets whose key could move to its secondary set, or −1. A
   * nearly full cache is not searched, so that a flood of new keys stays cheap.
   */
  private int movableSlot(long hash) {
    for (int i = 0; i < 2 * WAYS && used < slots() - slots() / WAYS; i++) {
      int slot = (i < WAYS ? set(hash) : otherSet(hash)) * WAYS + i % WAYS;
      // A key that is already in its secondary set finds that set full.
      if (hasEmptySlot(otherSet(cachedHash(slot)))) {
        return slot;
      }
    }
    return -1;
  }

  private void moveToSecondarySet(int slot) {
    int set = otherSet(cachedHash(slot));
    setEntry(set * WAYS + hands[set], entry(slot));
    hands[set] = (byte) ((hands[set] + 1) % WAYS);
  }

  private long cachedHash(int slot) {
    long key = (long) storageIndex(entry(slot)) * KEY_BYTES;
    MemorySegment.copy(keys, JAVA_BYTE, key, cachedKey, 0, KEY_BYTES);
    return hash(cachedKey, 0);
  }

  private int put(int slot, int index, long hash, byte[] bytes, int offset) {
    setEntry(slot, hash << Integer.SIZE | (long) index << COUNT_BITS | 1);
    MemorySegment.copy(bytes, offset, keys, JAVA_BYTE, (long) index * KEY_BYTES, KEY_BYTES);
    return index;
  }

  /** Records a key in the admission filter; returns true if the filter already held it. */
  private boolean seenBefore(long hash) {
    int place = (int) Math.unsignedMultiplyHigh(hash * 0x9e3779b97f4a7c15L, doorkeeper.length);
    int fingerprint = (int) hash | 1;
    if (doorkeeper[place] == fingerprint) {
      return true;
    }
    doorkeeper[place] = fingerprint;
    return false;
  }

  private boolean hasEmptySlot(int set) {
    // The hand fills the slots in order.
    return entry(set * WAYS + WAYS - 1) == EMPTY;
  }

  private int slot(long hash, byte[] bytes, int offset) {
    int set = set(hash);
    int slot = slotOf(set, hash, bytes, offset);
    // Slots never become empty again, so a key in its secondary set always finds the primary full.
    return slot >= 0 || hasEmptySlot(set) ? slot : slotOf(otherSet(hash), hash, bytes, offset);
  }

  private int slotOf(int set, long hash, byte[] bytes, int offset) {
    int first = set * WAYS;
    for (int slot = first; slot < first + WAYS; slot++) {
      long entry = entry(slot);
      if ((int) (entry >>> Integer.SIZE) == (int) hash
          && entry != EMPTY
          && holds(entry, bytes, offset)) {
        return slot;
      }
    }
    return -1;
  }

  private boolean holds(long entry, byte[] bytes, int offset) {
    long key = (long) storageIndex(entry) * KEY_BYTES;
    return keys.get(WORD, key) == word(bytes, offset, 0)
        && keys.get(WORD, key + 8) == word(bytes, offset, 1)
        && keys.get(WORD, key + 16) == word(bytes, offset, 2)
        && keys.get(WORD, key + 24) == word(bytes, offset, 3);
  }

  private long entry(int slot) {
    return slots.getAtIndex(JAVA_LONG, slot);
  }

  private void setEntry(int slot, long entry) {
    slots.setAtIndex(JAVA_LONG, slot, entry);
  }

  private static int storageIndex(long entry) {
    return (int) entry >>> COUNT_BITS;
  }

  /** Returns the use count, which the clock hand decrements; −1 if the slot is empty. */
  private static int count(long entry) {
    return (int) (entry & COUNT_MASK) - 1;
  }

  private int set(long hash) {
    return (int) Math.unsignedMultiplyHigh(hash, sets);
  }

  private int otherSet(long hash) {
    return (int) Math.unsignedMultiplyHigh(hash * 0xc2b2ae3d27d4eb4fL, sets);
  }

  private long hash(byte[] bytes, int offset) {
    return mix(word(bytes, offset, 0) ^ secrets[0], word(bytes, offset, 1) ^ secrets[1])
        ^ mix(word(bytes, offset, 2) ^ secrets[2], word(bytes, offset, 3) ^ secrets[3]);
  }

  private static long mix(long a, long b) {
    return a * b ^ Math.unsignedMultiplyHigh(a, b);
  }
}
