package io.meshpay.state.rules;

import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.SipHash;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the 64-bit fingerprint by which an account remembers its last executed transfer, so that
 * a thaw does not pay that transfer again. A digest would not fit in the head record.
 *
 * <p>The fingerprint is the {@link SipHash} of the signed order. Its key is secret, so a payer
 * cannot search for two orders with one fingerprint. The key is a store entry, and therefore stays
 * with the fingerprints in snapshots. Thread-safe.
 */
final class OrderFingerprint {
  /** Stands for no transfer, or an unknown one. No order has this fingerprint. */
  static final long UNKNOWN = 0;

  /** Returns {@link #UNKNOWN} for every order; for committees that allow no thaws. */
  static final OrderFingerprint DISABLED = new OrderFingerprint(false, 0, 0);

  private static final int KEY_OFFSET = AccountRecord.PENDING_AMOUNT_OFFSET;

  private final boolean isEnabled;
  private final SipHash sipHash;

  OrderFingerprint(boolean isEnabled, long key0, long key1) {
    this.isEnabled = isEnabled;
    sipHash = new SipHash(key0, key1);
  }

  /** Loads the store's key, or draws one from {@code salt} and stores it. */
  static OrderFingerprint open(AccountStore store, LongSupplier salt) {
    UnsafeBuffer noAccount = new UnsafeBuffer(new byte[PublicKey.BYTES]);
    AccountRecord record = new AccountRecord();
    UnsafeBuffer bytes = record.buffer();
    if (!store.load(noAccount, 0, AccountStore.SALT_SLOT, record)) {
      record.reset(AccountStore.SALT_SLOT);
      // A store persists the rest of a record only if it is marked as pending.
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
    long hash = sipHash.of(order, offset, TransferOrderDecoder.ENCODED_LENGTH);
    return hash == UNKNOWN ? 1 : hash;
  }
}
