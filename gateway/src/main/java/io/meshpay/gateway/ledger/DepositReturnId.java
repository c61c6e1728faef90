package io.meshpay.gateway.ledger;

import io.meshpay.protocol.order.Order;
import java.util.UUID;

/**
 * Derives the order id under which a stall pays out returned deposits. The id carries a mark, so
 * that such a payment is recognized on the mesh after a restore. It is a hash of stall and sale id,
 * because a till that could choose it could take the id of a fee or a refund.
 */
public final class DepositReturnId {
  /** Bytes 9 to 12 are "cups" in ASCII. The last byte is zero, as in no refund's id. */
  private static final long MARK = 0x0063_7570_7300_0000L;

  private static final long MARK_MASK = 0x00FF_FFFF_FF00_00FFL;

  private DepositReturnId() {}

  public static UUID of(String stallId, UUID saleId) {
    UUID hash = CreditOrderId.of("deposit return\0" + stallId + "\0" + saleId);
    return new UUID(
        hash.getMostSignificantBits(), (hash.getLeastSignificantBits() & ~MARK_MASK) | MARK);
  }

  /** Returns whether an order that a custodial stall has sent pays out deposits. */
  public static boolean marks(Order order) {
    return CreditOrderId.isDerived(order.orderId())
        && (order.orderId().getLeastSignificantBits() & MARK_MASK) == MARK;
  }
}
