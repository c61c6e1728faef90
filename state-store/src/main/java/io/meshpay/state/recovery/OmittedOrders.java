package io.meshpay.state.recovery;

import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.journal.format.BatchedCertificate;
import io.meshpay.state.rules.Ledger;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Omits the order of a {@link BatchedCertificate} that every replica has as its payer's pending
 * order, and restores it. The short form has the payer's key and the first eight bytes of the
 * order's signature in place of the order. Those bytes stop a replica whose ledger differs from
 * executing another order.
 */
final class OmittedOrders {
  private static final int CHECK = PublicKey.BYTES;
  private static final int REST = CHECK + Long.BYTES;

  /** The restored orders of one batch, which its journal needs after the ledger has spent them. */
  private final ExpandableArrayBuffer orders = new ExpandableArrayBuffer(0);

  private final ExpandableArrayBuffer space = new ExpandableArrayBuffer(0);
  private final UnsafeBuffer result = new UnsafeBuffer();

  /** Returns the short form of a certificate, which is valid until the next call. */
  DirectBuffer omit(DirectBuffer certificate) {
    int restBytes =
        BatchedCertificate.bytes(BatchedCertificate.signatures(certificate)) - TransferOrder.BYTES;
    space.putBytes(REST, certificate, TransferOrder.BYTES, restBytes);
    space.putBytes(0, certificate, TransferOrder.SENDER_OFFSET, PublicKey.BYTES);
    space.putLong(CHECK, certificate.getLong(TransferOrder.SIGNATURE_OFFSET));
    result.wrap(space, 0, REST + restBytes);
    return result;
  }

  /** Keeps the order to which a short form refers, under an index that is less than the count. */
  void readFrom(Ledger ledger, DirectBuffer shortForm, int index, int count) {
    orders.checkLimit(count * TransferOrder.BYTES);
    ledger.readPendingTransfer(shortForm, orders, index * TransferOrder.BYTES);
  }

  /**
   * Returns the certificate with a kept order, which is valid until the next call.
   *
   * @throws IllegalStateException if that is not the order that was omitted
   */
  DirectBuffer restore(DirectBuffer shortForm, int index) {
    int restBytes = shortForm.capacity() - REST;
    space.putBytes(TransferOrder.BYTES, shortForm, REST, restBytes);
    space.putBytes(0, orders, index * TransferOrder.BYTES, TransferOrder.BYTES);
    if (space.getLong(TransferOrder.SIGNATURE_OFFSET) != shortForm.getLong(CHECK)) {
      throw new IllegalStateException("the payer's pending order differs from the leader's");
    }
    result.wrap(space, 0, TransferOrder.BYTES + restBytes);
    return result;
  }
}
