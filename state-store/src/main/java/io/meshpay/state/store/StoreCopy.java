package io.meshpay.state.store;

import io.meshpay.protocol.value.PublicKey;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A copy-on-write image of a store at one instant, streamed to another thread while the store keeps
 * changing.
 *
 * <p>Each entry that existed at that instant is copied exactly once: when the {@link #scan} reaches
 * it, or just before its first replacement, whichever comes first. Later entries have higher
 * {@linkplain EntryKeys ordinals} and are ignored.
 *
 * <p>The store's thread puts the copies into a ring buffer, from which one reader takes them. The
 * store never waits for the reader. The scan leaves half of the ring to replaced entries, and if
 * those overflow it, the copy is {@linkplain #isAborted aborted}.
 */
public final class StoreCopy {
  static final int ENTRY_BYTES = AccountSlot.BYTES + AccountRecord.BYTES;

  private static final int SLOT_OFFSET = PublicKey.BYTES;
  private static final int RECORD_OFFSET = AccountSlot.BYTES;

  private final WriteBackAccountStore store;
  private final int entries;
  private final long checksum;
  private final UnsafeBuffer ring;
  private final int capacity;
  private final AtomicInteger copied = new AtomicInteger();
  private volatile int drained;
  private volatile boolean isAborted;

  // Used only by the store's thread.
  private final BitSet isCopied;
  private final AccountStore.Visitor append = this::append;
  private int scanned;

  // Used only by the reader.
  private final AccountRecord drainedRecord = new AccountRecord();
  private long drainedChecksum;

  StoreCopy(WriteBackAccountStore store, int entries, long checksum, UnsafeBuffer ring) {
    this.store = store;
    this.entries = entries;
    this.checksum = checksum;
    this.ring = ring;
    capacity = ring.capacity() / ENTRY_BYTES;
    isCopied = new BitSet(entries);
  }

  /**
   * Copies further entries, unless the reader is behind. Call it on the store's thread.
   *
   * @param entriesMax bounds the duration of the call
   */
  public void scan(int entriesMax) {
    int room = Math.ceilDiv(capacity, 2) - (copied.get() - drained);
    int end = scanned + Math.min(entries - scanned, Math.min(entriesMax, room));
    for (; scanned < end && isActive(); scanned++) {
      store.prefetchAfter(scanned);
      copy(scanned);
    }
  }

  /** Copies an entry that is about to be replaced, if the image still needs it. */
  void preserve(int ordinal) {
    if (ordinal != EntryKeys.ABSENT && ordinal < entries) {
      copy(ordinal);
    }
  }

  /** Returns whether replacements must still be preceded by {@link #preserve}. Thread-safe. */
  boolean isActive() {
    return !isAborted && copied.get() < entries;
  }

  private void copy(int ordinal) {
    if (!isCopied.get(ordinal)) {
      store.visit(ordinal, append);
      isCopied.set(ordinal);
    }
  }

  private void append(DirectBuffer account, int offset, int slot, AccountRecord record) {
    int count = copied.get();
    if (count - drained == capacity) {
      abort();
      return;
    }
    int entry = count % capacity * ENTRY_BYTES;
    ring.putBytes(entry, account, offset, PublicKey.BYTES);
    ring.putInt(entry + SLOT_OFFSET, slot);
    ring.putBytes(entry + RECORD_OFFSET, record.buffer(), 0, AccountRecord.BYTES);
    copied.setRelease(count + 1);
  }

  /**
   * Visits the entries that were copied since the last call. Call it on the reader's thread.
   *
   * @return whether the reader has now received the whole image
   */
  public boolean drain(AccountStore.Visitor visitor) {
    int end = copied.get();
    for (int next = drained; next < end; next++) {
      int entry = next % capacity * ENTRY_BYTES;
      drainedRecord.buffer().putBytes(0, ring, entry + RECORD_OFFSET, AccountRecord.BYTES);
      int slot = ring.getInt(entry + SLOT_OFFSET);
      drainedChecksum += EntryChecksum.of(ring, entry, slot, drainedRecord);
      visitor.entry(ring, entry, slot, drainedRecord);
    }
    drained = end;
    return end == entries;
  }

  /**
   * Returns whether the drained entries are those that had been stored when the copy started. Call
   * it on the reader's thread, after it has received the whole image.
   */
  public boolean matchesChecksum() {
    return drainedChecksum == checksum;
  }

  /** Stops copying. Thread-safe. */
  public void abort() {
    isAborted = true;
  }

  /** Returns whether the ring has overflowed or {@link #abort} was called. Thread-safe. */
  public boolean isAborted() {
    return isAborted;
  }
}
