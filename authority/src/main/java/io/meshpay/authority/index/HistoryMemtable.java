package io.meshpay.authority.index;

import io.meshpay.protocol.memory.TableMemory;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The memtable of the history index: a bounded off-heap array of the newest entries, in insertion
 * order. One thread adds while other threads read, without locks.
 *
 * <p>Entries in the same hash bucket form a chain from newest to oldest. Insertion takes constant
 * time for any keys; crafted collisions at worst make reading that chain as slow as a full scan. A
 * chain's head is published with release semantics and read with acquire semantics, so readers see
 * only complete entries.
 */
final class HistoryMemtable {
  /** The entries that a thaw adds for its payees, which may exceed the table's size. */
  static final int THAW_ENTRIES_MAX = ThawOrder.ORDERS_MAX;

  private static final int NONE = -1;

  /**
   * Few enough to stay in the CPU cache. Every payment writes them, and few are followed by a
   * query.
   */
  private static final int BUCKETS_MAX = 1 << 14;

  /** From this size on, memory is committed as it fills, a huge page at a time. */
  private static final int LAZY_BYTES_MIN = 1 << 21;

  private final UnsafeBuffer entries;
  private final int entriesMax;

  /** For each bucket, the index of its newest entry plus one; 0 if the bucket is empty. */
  private final AtomicIntegerArray heads;

  private final int[] previous;
  private final int bucketMask;
  private int size;
  private long lastPosition;

  HistoryMemtable(int entriesMax) {
    this.entriesMax = entriesMax;
    int bytes = (entriesMax + THAW_ENTRIES_MAX) * HistoryEntryLayout.BYTES;
    entries =
        new UnsafeBuffer(
            bytes < LAZY_BYTES_MIN
                ? ByteBuffer.allocateDirect(bytes)
                : TableMemory.allocate(bytes).asByteBuffer());
    previous = new int[entriesMax + THAW_ENTRIES_MAX];
    heads = new AtomicIntegerArray(Math.min(BUCKETS_MAX, Integer.highestOneBit(entriesMax)));
    bucketMask = heads.length() - 1;
  }

  /** Returns whether the two entries of another payment fit. */
  boolean hasCapacity() {
    return size + 2 <= entriesMax;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** Returns the entry count. Safe only on the writer thread, or after writing has ended. */
  int size() {
    return size;
  }

  /**
   * Returns the position of the last payment added. Has the same thread rules as {@link #size()}.
   */
  long lastPosition() {
    return lastPosition;
  }

  /** Returns the entries in insertion order. */
  DirectBuffer entries() {
    return entries;
  }

  /** Adds one account's side of a payment. For a self-payment, add the sender's entry first. */
  void add(
      DirectBuffer account,
      int accountOffset,
      HistoryRole role,
      long position,
      long sequenceNumber,
      long segmentOffset) {
    int entry = size;
    HistoryEntryLayout.put(
        entries,
        entry * HistoryEntryLayout.BYTES,
        account,
        accountOffset,
        HistoryEntryLayout.roleAndPosition(role, position),
        sequenceNumber,
        segmentOffset);
    int bucket = bucket(account, accountOffset);
    previous[entry] = heads.getPlain(bucket) - 1;
    size = entry + 1;
    lastPosition = position;
    heads.setRelease(bucket, entry + 1);
  }

  /** Removes all entries. There must be no concurrent readers. */
  void clear() {
    for (int i = 0; i < heads.length(); i++) {
      heads.setPlain(i, 0);
    }
    size = 0;
    lastPosition = 0;
  }

  /** Adds the account's sent payments to the page, ascending from a sequence number. */
  void sent(DirectBuffer account, long firstSequenceNumber, HistoryResultPage page) {
    // The chain is descending but the page is ascending, so a ring buffer keeps the lowest entries
    // that fit.
    int[] lowest = new int[Math.min(page.remaining(), entriesMax)];
    int found = 0;
    for (int entry = head(account); entry != NONE; entry = previous[entry]) {
      int index = entry * HistoryEntryLayout.BYTES;
      if (isOf(account, index) && HistoryEntryLayout.role(entries, index) == HistoryRole.SENT) {
        if (HistoryEntryLayout.sequenceNumber(entries, index) < firstSequenceNumber) {
          break;
        }
        lowest[found++ % lowest.length] = index;
      }
    }
    for (int i = found - 1; i >= Math.max(0, found - lowest.length); i--) {
      page.add(entries, lowest[i % lowest.length]);
    }
  }

  /** Adds the account's payments before a position to the page, newest first. */
  void newest(
      DirectBuffer account, RoleFilter filter, long beforePosition, HistoryResultPage page) {
    int received = NONE;
    for (int entry = head(account); entry != NONE && !page.isFull(); entry = previous[entry]) {
      int index = entry * HistoryEntryLayout.BYTES;
      HistoryRole role = HistoryEntryLayout.role(entries, index);
      if (!isOf(account, index)
          || !filter.includes(role)
          || HistoryEntryLayout.position(entries, index) >= beforePosition) {
        continue;
      }
      // Hold back a received entry: it is dropped if the next entry is the sending side of the same
      // payment.
      if (received != NONE && !isSamePosition(received, index)) {
        page.add(entries, received);
      }
      received = role == HistoryRole.RECEIVED ? index : NONE;
      if (received == NONE && !page.isFull()) {
        page.add(entries, index);
      }
    }
    if (received != NONE && !page.isFull()) {
      page.add(entries, received);
    }
  }

  private boolean isSamePosition(int index, int otherIndex) {
    return HistoryEntryLayout.position(entries, index)
        == HistoryEntryLayout.position(entries, otherIndex);
  }

  private boolean isOf(DirectBuffer account, int index) {
    return HistoryEntryLayout.compareAccounts(account, 0, entries, index) == 0;
  }

  private int head(DirectBuffer account) {
    return heads.getAcquire(bucket(account, 0)) - 1;
  }

  private int bucket(DirectBuffer account, int accountOffset) {
    long mixed = 0;
    for (int i = 0; i < PublicKey.BYTES; i += Long.BYTES) {
      mixed = (mixed ^ account.getLong(accountOffset + i)) * 0x9E3779B97F4A7C15L;
    }
    return (int) (mixed >>> 32) & bucketMask;
  }
}
