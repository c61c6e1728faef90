package io.meshpay.protocol.message;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.ConflictResponseDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * CONFLICT_RESPONSE: the orders that block an account at one authority. It is not signed, so the
 * receiver must verify the payer's signature on each order.
 *
 * <p>Layout: header 8, requestId i64, account 32, nextSequenceNumber i64, group of orders (group
 * header 4; kind u8, u16-length-prefixed order), u16-length-prefixed thaw (0 or 793 bytes).
 *
 * @param orders the pending order and all carried orders; never a thaw
 * @param thaw the thaw that the authority has voted for, or null
 */
public record ConflictResponse(
    long requestId,
    PublicKey account,
    long nextSequenceNumber,
    List<Order> orders,
    @Nullable ThawOrder thaw)
    implements Message.Response {
  /** The maximum number of orders in a response. */
  public static final int ORDERS_MAX = 5;

  /** Creates the message with a defensive copy of the orders. */
  public ConflictResponse {
    orders = List.copyOf(orders);
    if (orders.size() > ORDERS_MAX || orders.stream().anyMatch(ThawOrder.class::isInstance)) {
      throw new IllegalArgumentException(
          "expected at most " + ORDERS_MAX + " orders, none of them a thaw");
    }
  }

  @Override
  public int templateId() {
    return ConflictResponseDecoder.TEMPLATE_ID;
  }
}
