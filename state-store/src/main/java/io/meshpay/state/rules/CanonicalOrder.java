package io.meshpay.state.rules;

import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;
import java.util.Comparator;

/** The sort orders of an exported state. Keys and digests compare as unsigned bytes. */
public final class CanonicalOrder {
  public static final Comparator<PublicKey> ACCOUNTS =
      Comparator.comparing(PublicKey::toBytes, Arrays::compareUnsigned);

  /** By payer, then by digest. */
  public static final Comparator<Order> ORDERS =
      Comparator.comparing(Order::payer, ACCOUNTS)
          .thenComparing(order -> order.digest().toBytes(), Arrays::compareUnsigned);

  /** By account, then by sequence number. */
  public static final Comparator<Settlement> RECEIPTS =
      Comparator.comparing(Settlement::account, ACCOUNTS)
          .thenComparingLong(Settlement::sequenceNumber);

  private CanonicalOrder() {}
}
