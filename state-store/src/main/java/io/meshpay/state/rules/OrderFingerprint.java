package io.meshpay.state.rules;

import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the 64-bit fingerprint by which an account remembers its last executed transfer, so that
 * a thaw does not pay that transfer again. A digest would not fit in the head record.
 *
 * <p>The fingerprint is SipHash-2-4 (Aumasson and Bernstein, "SipHash: a fast short-input PRF",
 * 2012) of the signed order. Its key is secret, so a payer cannot search for two orders with one
 * fingerprint. The key is a store entry, and therefore stays with the fingerprints in snapshots.
 * Thread-safe.
 */
final class OrderFingerprint {
  /** Stands for no transfer, or an unknown one. No order has this fingerprint. */
  static final long UNKNOWN = 0;

  /** Returns {@link #UNKNOWN} for every order; for committees that allow no thaws. */
  static final OrderFingerprint DISABLED = new OrderFingerprint(false, 0, 0);

  private static final int KEY_OFFSET = AccountRecord.PENDING_AMOUNT_OFFSET;
  private static final int COMPRESSION_ROUNDS = 2;
  private static final int FINALIZATION_ROUNDS = 4;

  private final boolean isEnabled;
  private final long key0;
  private final long key1;

  OrderFingerprint(boolean isEnabled, long key0, long key1) {
    this.isEnabled = isEnabled;
    this.key0 = key0;
    this.key1 = key1;
  }

  /** Loads the store's key, or draws one from {@code salt} and stores it. */
  static OrderFingerprint open(AccountStore store, LongSupplier salt) {
    UnsafeBuffer noAccount = new UnsafeBuffer(new byte[PublicKey.BYTES]);
    AccountRecord record = new AccountRecord();
    UnsafeBuffer bytes = record.buffer();
    if (!store.load(noAccount, 0, AccountStore.SALT_SLOT, record)) {
      record.reset(AccountStore.SALT_SLOT);
      // Stores keep the rest of a record only if it is marked as pending.
      record.pendingKind(OrderKind.TRANSFER);
      bytes.putLong(KEY_OFFSET, salt.getAsLong(), ByteOrder.LITTLE_ENDIAN);
      bytes.putLong(KEY_OFFSET + Long.BYTES, salt.getAsLong(), ByteOrder.LITTLE_ENDIAN);
      store.store(noAccount, 0, AccountStore.SALT_SLOT, record);
    }
    return new OrderFingerprint(
        true,
        bytes.getLong(KEY_OFFSET, ByteOrder.LITTLE_ENDIAN),
        bytes.getLong(KEY_OFFSET + Long.BYTES, ByteOrder.LITTLE_ENDIAN));
  }

  /** Returns whether the committee allows thaws. */
  boolean isEnabled() {
    return isEnabled;
  }

  /** Returns the fingerprint of the transfer order at {@code offset}. */
  long of(DirectBuffer order, int offset) {
    if (!isEnabled) {
      return UNKNOWN;
    }
    long hash = sipHash(order, offset, TransferOrderDecoder.ENCODED_LENGTH);
    return hash == UNKNOWN ? 1 : hash;
  }

  long sipHash(DirectBuffer bytes, int offset, int length) {
    long v0 = key0 ^ 0x736f6d6570736575L;
    long v1 = key1 ^ 0x646f72616e646f6dL;
    long v2 = key0 ^ 0x6c7967656e657261L;
    long v3 = key1 ^ 0x7465646279746573L;
    int words = length / Long.BYTES + 1;
    for (int index = 0; index <= words; index++) {
      boolean isFinalization = index == words;
      long word = isFinalization ? 0 : word(bytes, offset, length, index * Long.BYTES);
      v3 ^= word;
      v2 ^= isFinalization ? 0xff : 0;
      for (int left = isFinalization ? FINALIZATION_ROUNDS : COMPRESSION_ROUNDS; left > 0; left--) {
        v0 += v1;
        v2 += v3;
        v1 = Long.rotateLeft(v1, 13) ^ v0;
        v3 = Long.rotateLeft(v3, 16) ^ v2;
        v0 = Long.rotateLeft(v0, 32);
        v2 += v1;
        v0 += v3;
        v1 = Long.rotateLeft(v1, 17) ^ v2;
        v3 = Long.rotateLeft(v3, 21) ^ v0;
        v2 = Long.rotateLeft(v2, 32);
      }
      v0 ^= word;
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }

  /** Returns eight bytes of the input. The last word holds the remaining bytes and the length. */
  private static long word(DirectBuffer bytes, int offset, int length, int at) {
    if (at + Long.BYTES <= length) {
      return bytes.getLong(offset + at, ByteOrder.LITTLE_ENDIAN);
    }
    long word = (long) length << 56;
    for (int i = 0; at + i < length; i++) {
      word |= (bytes.getByte(offset + at + i) & 0xffL) << (i * Byte.SIZE);
    }
    return word;
  }
}
