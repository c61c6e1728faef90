package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.Digest;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates the signatures in the verifier's current batch, and tracks which requests are
 * waiting for each signature.
 *
 * <p>A signature that several requests share is verified once. The usual case is an authority's
 * signature on a Merkle root: votes that were signed together come back in certificates at about
 * the same time. Results are cached only after the batch is verified, so without deduplication a
 * new root signature would be verified once for every request in the batch that contains it.
 *
 * <p>Entries are found in a hash table with linear probing. An attacker who crafts valid messages
 * with colliding hash keys can make each lookup scan the whole batch. That takes a few hundred
 * comparisons, which is little compared with verifying one signature.
 */
final class PendingSignatures {
  static final int NONE = -1;

  private final UnsafeBuffer keys;
  private final int[] owners;
  private final short[] buckets;
  private final int mask;
  private final @Nullable Slot[] waiters;
  private final short[] waitsFor;
  private int entries;
  private int waits;

  /**
   * Creates an empty table.
   *
   * @param entriesMax the maximum number of signatures in a batch, below 2^15
   * @param waitsMax the maximum number of (request, signature) pairs
   */
  PendingSignatures(int entriesMax, int waitsMax) {
    keys = new UnsafeBuffer(new byte[entriesMax * Digest.BYTES]);
    owners = new int[entriesMax];
    buckets = new short[BitUtil.findNextPositivePowerOfTwo(2 * entriesMax)];
    mask = buckets.length - 1;
    Arrays.fill(buckets, (short) NONE);
    waiters = new Slot[waitsMax];
    waitsFor = new short[waitsMax];
  }

  /**
   * Returns the entry of a signature, or {@link #NONE} if it is not in the batch.
   *
   * @param owner the signer, numbered by the caller
   * @param key 32 bytes that identify the signature among those of its owner
   */
  int find(int owner, DirectBuffer key, int keyOffset) {
    int bucket = bucket(key.getInt(keyOffset));
    for (int entry = buckets[bucket]; entry != NONE; entry = buckets[bucket]) {
      if (owners[entry] == owner && isKey(entry, key, keyOffset)) {
        return entry;
      }
      bucket = bucket(bucket + 1);
    }
    return NONE;
  }

  private int bucket(int hash) {
    return hash & mask;
  }

  private boolean isKey(int entry, DirectBuffer key, int keyOffset) {
    return ByteRanges.areEqual32(keys, keyOffset(entry), key, keyOffset);
  }

  /** Adds a signature that is not in the batch yet. Entries are numbered from 0. */
  void add(int owner, DirectBuffer key, int keyOffset) {
    int bucket = bucket(key.getInt(keyOffset));
    while (buckets[bucket] != NONE) {
      bucket = bucket(bucket + 1);
    }
    buckets[bucket] = (short) entries;
    owners[entries] = owner;
    ByteRanges.copyWords(key, keyOffset, keys, keyOffset(entries), Digest.BYTES);
    entries++;
  }

  /** Records that a request depends on an entry. */
  void await(int entry, Slot slot) {
    waiters[waits] = slot;
    waitsFor[waits] = (short) entry;
    waits++;
  }

  /**
   * Returns whether there is capacity for this many more signatures, each with one waiting request.
   */
  boolean hasRoomFor(int signatures) {
    return owners.length - entries >= signatures && waiters.length - waits >= signatures;
  }

  int entries() {
    return entries;
  }

  int owner(int entry) {
    return owners[entry];
  }

  /** Returns the buffer that holds the key of each entry, at {@link #keyOffset}. */
  DirectBuffer keys() {
    return keys;
  }

  static int keyOffset(int entry) {
    return entry * Digest.BYTES;
  }

  /** Returns the number of waits. A request has one for each signature that it depends on. */
  int waits() {
    return waits;
  }

  /** Returns the request of a wait. */
  Slot waiter(int wait) {
    Slot slot = waiters[wait];
    if (slot == null) {
      throw new IllegalStateException("no request is waiting at index " + wait);
    }
    return slot;
  }

  /** Returns the entry of a wait. */
  int entryOf(int wait) {
    return waitsFor[wait];
  }

  void clear() {
    Arrays.fill(buckets, (short) NONE);
    Arrays.fill(waiters, 0, waits, null);
    entries = 0;
    waits = 0;
  }
}
