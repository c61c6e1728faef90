package io.meshpay.state.rules;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collection;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Records which order this authority should vote for when an account has signed several orders with
 * the same sequence number. The collection is usually empty, and then adds no cost to a vote.
 * Concurrent reads are safe while no thread replaces the contents.
 */
final class PreferredOrders {
  private static final int SENDER_OFFSET = TransferOrderDecoder.senderEncodingOffset();

  /**
   * Keyed by the first 8 bytes of the sender's key. If two accounts share these bytes, one is
   * omitted.
   */
  private final Long2ObjectHashMap<DirectBuffer> orders = new Long2ObjectHashMap<>();

  void replace(Collection<TransferOrder> preferredOrders) {
    orders.clear();
    for (TransferOrder order : preferredOrders) {
      DirectBuffer bytes = new UnsafeBuffer(order.toBytes());
      orders.put(bytes.getLong(SENDER_OFFSET), bytes);
    }
  }

  /**
   * Returns the preferred order for this order's sender and sequence number; null if there is none
   * or it is this order.
   */
  @Nullable TransferOrderDecoder otherThan(TransferOrderDecoder order) {
    if (orders.isEmpty()) {
      return null;
    }
    TransferOrderDecoder preferred =
        of(order.buffer(), order.offset() + SENDER_OFFSET, order.sequenceNumber());
    return preferred == null || PendingOrderStorage.isSame(order, preferred.buffer())
        ? null
        : preferred;
  }

  /** Returns the preferred order for a sender and sequence number, or null. */
  @Nullable TransferOrderDecoder of(DirectBuffer sender, int offset, long sequenceNumber) {
    DirectBuffer bytes = orders.get(sender.getLong(offset));
    if (bytes == null
        || !ByteRanges.areEqual(sender, offset, bytes, SENDER_OFFSET, PublicKey.BYTES)) {
      return null;
    }
    TransferOrderDecoder preferred = new TransferOrderDecoder().wrap(bytes, 0);
    return preferred.sequenceNumber() == sequenceNumber ? preferred : null;
  }
}
