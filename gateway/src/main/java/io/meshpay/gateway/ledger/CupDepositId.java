package io.meshpay.gateway.ledger;

import io.meshpay.protocol.order.Order;
import java.util.UUID;

/**
 * Derives the order ids under which cup deposits move: from a stall to a visitor, from a stall to
 * the site, and from the site to a stall. Each id carries a mark, so that such a payment is
 * recognized on the mesh after a restore.
 */
public final class CupDepositId {
  /** Bytes 9 to 12 are "cups" in ASCII. The last byte is zero, as in no refund's id. */
  private static final long MARK = 0x0063_7570_7300_0000L;

  private static final long MARK_MASK = 0x00FF_FFFF_FF00_00FFL;
  private static final String ADVANCE_PREFIX = "cup-deposits:";

  private CupDepositId() {}

  /** It is a hash, because a till that could choose it could take the id of a fee or a refund. */
  public static UUID of(String stallId, UUID saleId) {
    return marked(CreditOrderId.of("deposit return\0" + stallId + "\0" + saleId));
  }

  /** Returns the id of the order with which a stall hands deposits over to the site. */
  public static UUID ofHandover(String stallId, long sequenceNumber) {
    return marked(CreditOrderId.of("deposit handover\0" + stallId + "\0" + sequenceNumber));
  }

  /** Returns the idempotency key of the credit that is the site's nth advance to a stall. */
  public static String advanceKey(String stallId, long number) {
    return ADVANCE_PREFIX + stallId + ":" + number;
  }

  /** Returns whether a credit's idempotency key is that of an advance. */
  public static boolean isAdvance(String requestId) {
    return requestId.startsWith(ADVANCE_PREFIX);
  }

  static String recoveredAdvanceKey(String placeholder) {
    return ADVANCE_PREFIX + placeholder;
  }

  static UUID marked(UUID hash) {
    return new UUID(
        hash.getMostSignificantBits(), (hash.getLeastSignificantBits() & ~MARK_MASK) | MARK);
  }

  /** Returns whether an order of a custodial stall or a gateway moves deposits. */
  public static boolean marks(Order order) {
    return marks(order.orderId());
  }

  static boolean marks(UUID orderId) {
    return CreditOrderId.isDerived(orderId)
        && (orderId.getLeastSignificantBits() & MARK_MASK) == MARK;
  }
}
