package io.meshpay.state.store;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.PublicKey;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The checksum of one entry, including the votes that the state digest omits. A store keeps the sum
 * over its entries, so that a {@link StoreCopy} can detect an entry that differs from what was
 * stored. A snapshot that lost a vote would let the authority vote again after a restart.
 *
 * <p>It is computed on every write, so it is much cheaper than a CRC over a copy of the entry. Each
 * step is a bijection, so it detects every change within one word, but not deliberate tampering. It
 * is never persisted.
 */
final class EntryChecksum {
  private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

  private EntryChecksum() {}

  static long of(DirectBuffer account, int offset, int slot, AccountRecord record) {
    return of(account, offset, slot, record.buffer(), 0);
  }

  /** Reads only the bytes of a record that {@link AccountRecord#write} writes. */
  static long of(
      DirectBuffer account, int offset, int slot, UnsafeBuffer record, int recordOffset) {
    long key = mix(ByteRanges.fold(slot, account, offset, PublicKey.BYTES));
    return mix(
        ByteRanges.fold(
            key, record, recordOffset, AccountRecord.writtenBytes(record, recordOffset)));
  }

  private static long mix(long value) {
    long mixed = value * MULTIPLIER;
    return mixed ^ (mixed >>> Integer.SIZE);
  }
}
