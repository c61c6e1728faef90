package io.meshpay.state.rules;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;

/**
 * The orders that an epoch's opening takes over from the previous epoch, because they may have a
 * certificate. They apply while {@link AccountRecord#carriesOrders} is set in the payer's head
 * record, so other accounts need no lookup. Immutable.
 */
final class CarriedOrders {
  static final CarriedOrders NONE = new CarriedOrders(List.of());

  private final Map<PublicKey, List<Order>> byPayer;

  CarriedOrders(Collection<? extends Order> orders) {
    byPayer =
        orders.stream()
            .distinct()
            .map(Order.class::cast)
            .sorted(CanonicalOrder.ORDERS)
            .collect(Collectors.groupingBy(Order::payer, Collectors.toUnmodifiableList()));
  }

  /** Returns the orders that are still carried for the account with this head record. */
  List<Order> of(DirectBuffer account, int offset, AccountRecord head) {
    if (!head.carriesOrders()) {
      return List.of();
    }
    List<Order> orders = of(PublicKey.read(account, offset));
    if (orders.isEmpty()) {
      throw new IllegalStateException(
          "the state carries orders that the opening lacks: open the ledger with its own opening");
    }
    return orders;
  }

  /** Returns the opening's orders of a payer, sorted by digest. */
  List<Order> of(PublicKey payer) {
    return byPayer.getOrDefault(payer, List.of());
  }

  /** Returns whether the opening carries the order of this kind at {@code offset}. */
  boolean contains(OrderKind kind, DirectBuffer buffer, int offset) {
    Order order = Order.read(kind, buffer, offset);
    return of(order.payer()).contains(order);
  }
}
