package io.meshpay.core.change.opening;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.protocol.order.Order;
import java.util.List;

/**
 * The orders that a member has voted for and not executed, at most one per account. Their
 * signatures are verified by the {@link CarryRule}, and only where they matter.
 */
public record PendingList(List<Order> orders) {
  /** Rejects a list that would let one member count twice for an account. */
  public PendingList {
    orders = List.copyOf(orders);
    FieldReader.require(
        orders.stream().map(Order::payer).distinct().count() == orders.size(),
        "it has two pending orders of one account");
  }

  public static PendingList parse(byte[] bytes) throws InvalidChangeException {
    return FieldReader.parse(bytes, "list of pending orders", PendingList::read);
  }

  public static PendingList read(FieldReader in) {
    return new PendingList(in.list(Integer.MAX_VALUE, FieldReader::order));
  }

  public byte[] toBytes() {
    return new FieldWriter().list(orders, (order, out) -> out.order(order)).toBytes();
  }
}
