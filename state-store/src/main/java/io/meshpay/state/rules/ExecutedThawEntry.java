package io.meshpay.state.rules;

import static io.meshpay.state.store.AccountStore.EXECUTED_THAW_SLOT;

import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/**
 * An account's last executed thaw, stored in {@link AccountStore#EXECUTED_THAW_SLOT}. It ensures
 * that the certificate of each transfer that the thaw paid is journaled once. A vote for a thaw
 * stores an empty record to reserve the capacity.
 *
 * <p>The record holds the thaw's sequence number (offset 0; 0 if there is none) and four digests
 * (56) of the transfers whose certificates are awaited. The other digests are zero.
 */
final class ExecutedThawEntry {
  private static final int DIGESTS_OFFSET = AccountRecord.PENDING_AMOUNT_OFFSET;
  private static final Digest NO_DIGEST = Digest.of(new byte[Digest.BYTES]);

  private final AccountRecord record = new AccountRecord();
  private final boolean exists;

  /** Loads an account's entry, or an empty entry if there is none. */
  ExecutedThawEntry(AccountStore accounts, DirectBuffer account, int offset) {
    exists = accounts.load(account, offset, EXECUTED_THAW_SLOT, record);
    if (!exists) {
      record.reset(EXECUTED_THAW_SLOT);
    }
  }

  void store(AccountStore accounts, DirectBuffer account, int offset, long journalPosition) {
    record.journalPosition(journalPosition);
    accounts.store(account, offset, EXECUTED_THAW_SLOT, record);
  }

  boolean exists() {
    return exists;
  }

  /**
   * Returns whether the thaw has spent this sequence number, either as its own or as that of its
   * transfers.
   */
  boolean covers(long sequenceNumber) {
    long own = record.nextSequenceNumber();
    return own != 0 && (sequenceNumber == own || sequenceNumber == own - 1);
  }

  /** Records an executed thaw and the transfers that it paid. */
  void set(long sequenceNumber, List<TransferOrder> paid) {
    record.reset(EXECUTED_THAW_SLOT);
    record.pendingKind(OrderKind.THAW);
    record.nextSequenceNumber(sequenceNumber);
    for (int i = 0; i < paid.size(); i++) {
      paid.get(i).digest().copyTo(record.buffer(), offsetOf(i));
    }
  }

  /** Stops awaiting the certificate of an order; returns whether it was awaited. */
  boolean remove(Digest order) {
    for (int i = 0; i < ThawOrder.ORDERS_MAX; i++) {
      if (digest(i).equals(order)) {
        NO_DIGEST.copyTo(record.buffer(), offsetOf(i));
        return true;
      }
    }
    return false;
  }

  boolean awaitsCertificates() {
    return IntStream.range(0, ThawOrder.ORDERS_MAX).anyMatch(i -> !digest(i).equals(NO_DIGEST));
  }

  private Digest digest(int index) {
    return Digest.read(record.buffer(), offsetOf(index));
  }

  private static int offsetOf(int index) {
    return DIGESTS_OFFSET + index * Digest.BYTES;
  }
}
