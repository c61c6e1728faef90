package io.meshpay.state.store;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.memory.TableMemory;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Numbers the keys of a store's entries from 0, in order of creation. Entries are never removed, so
 * a scan by ordinal can be interrupted and resumed while the store changes. An iteration over a
 * Chronicle Map cannot: it locks the map's only segment until it ends.
 *
 * <p>This is a chained hash table off the heap, with about 42 bytes per entry. The hash is keyed
 * with a secret, so an attacker cannot build a long chain.
 */
final class EntryKeys {
  static final int ABSENT = -1;

  private static final int SLOT_OFFSET = PublicKey.BYTES;

  /** A link is an ordinal plus 1, so that zeroed memory holds empty chains. */
  private static final int LINK_OFFSET = AccountSlot.BYTES;

  private static final int KEY_BYTES = LINK_OFFSET + Integer.BYTES;
  private static final int CHUNK_KEYS_MIN = 1 << 6;
  private static final int CHUNK_KEYS_MAX = 1 << 20;
  private static final int BUCKETS_MAX = 1 << 26;

  private final SipHash hash;
  private final UnsafeBuffer buckets;
  private final int mask;
  private final int chunkBits;
  private UnsafeBuffer[] chunks = new UnsafeBuffer[0];
  private int size;

  /**
   * @param entriesExpected more entries only lengthen the chains
   */
  EntryKeys(long entriesExpected, SipHash hash) {
    this.hash = hash;
    int count = BitUtil.findNextPositivePowerOfTwo(Math.clamp(entriesExpected / 2, 1, BUCKETS_MAX));
    mask = count - 1;
    chunkBits =
        Integer.numberOfTrailingZeros(Math.clamp(count / 8, CHUNK_KEYS_MIN, CHUNK_KEYS_MAX));
    buckets = allocate(count * Integer.BYTES);
  }

  private static UnsafeBuffer allocate(int bytes) {
    return new UnsafeBuffer(TableMemory.allocate(bytes).asByteBuffer());
  }

  int size() {
    return size;
  }

  /** Returns the ordinal of a key, or {@link #ABSENT}. */
  int ordinal(DirectBuffer account, int offset, int slot) {
    return find(bucket(account, offset, slot), account, offset, slot);
  }

  /** Gives a key the next ordinal, unless it has one. Returns the key's ordinal. */
  int add(DirectBuffer account, int offset, int slot) {
    int bucket = bucket(account, offset, slot);
    int existing = find(bucket, account, offset, slot);
    if (existing != ABSENT) {
      return existing;
    }
    if (size >>> chunkBits == chunks.length) {
      chunks = Arrays.copyOf(chunks, chunks.length + 1);
      chunks[chunks.length - 1] = allocate(KEY_BYTES << chunkBits);
    }
    UnsafeBuffer chunk = buffer(size);
    chunk.putBytes(offset(size), account, offset, PublicKey.BYTES);
    chunk.putInt(offset(size) + SLOT_OFFSET, slot);
    chunk.putInt(offset(size) + LINK_OFFSET, buckets.getInt(bucket));
    buckets.putInt(bucket, size + 1);
    return size++;
  }

  /** Returns the buffer that holds an ordinal's account at {@link #offset}. */
  UnsafeBuffer buffer(int ordinal) {
    return chunks[ordinal >>> chunkBits];
  }

  int offset(int ordinal) {
    return (ordinal & ((1 << chunkBits) - 1)) * KEY_BYTES;
  }

  int slot(int ordinal) {
    return buffer(ordinal).getInt(offset(ordinal) + SLOT_OFFSET);
  }

  private int bucket(DirectBuffer account, int offset, int slot) {
    return (((int) hash.of(account, offset, PublicKey.BYTES) + slot) & mask) * Integer.BYTES;
  }

  private int find(int bucket, DirectBuffer account, int offset, int slot) {
    int ordinal = buckets.getInt(bucket) - 1;
    while (ordinal != ABSENT && !matches(ordinal, account, offset, slot)) {
      ordinal = buffer(ordinal).getInt(offset(ordinal) + LINK_OFFSET) - 1;
    }
    return ordinal;
  }

  private boolean matches(int ordinal, DirectBuffer account, int offset, int slot) {
    return slot(ordinal) == slot
        && ByteRanges.areEqual32(buffer(ordinal), offset(ordinal), account, offset);
  }
}
