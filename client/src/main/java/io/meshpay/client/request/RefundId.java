package io.meshpay.client.request;

import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;

/**
 * Derives the order id of a refund from the payment that it refunds, so that anyone who has both
 * orders can verify the link. The rule is in {@code docs/spec/orders.md}. The id is a version 8
 * UUID, which is reserved for custom formats (RFC 9562, section 5.8).
 */
public final class RefundId {
  /** The maximum number of refunds per payment. */
  public static final int NUMBER_MAX = 255;

  private static final byte[] PREFIX = "MeshPay refund\0".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 8;
  private static final long VERSION_MASK = 0xF000L;
  private static final long VERSION_BITS = 0x8000L;
  private static final long VARIANT_MASK = 0xC000_0000_0000_0000L;
  private static final long VARIANT_BITS = 0x8000_0000_0000_0000L;
  private static final long NUMBER_MASK = 0xFFL;

  private RefundId() {}

  /**
   * Returns the order id of a refund.
   *
   * @param payment the payment to refund
   * @param number the refund number, 1..{@value #NUMBER_MAX}
   */
  public static UUID of(Order payment, int number) {
    if (number < 1 || number > NUMBER_MAX) {
      throw new IllegalArgumentException("refund number " + number + " is not in 1.." + NUMBER_MAX);
    }
    UUID group = group(payment);
    return new UUID(group.getMostSignificantBits(), group.getLeastSignificantBits() | number);
  }

  /**
   * Returns the part of the id that all refunds of this payment share, without the refund number.
   */
  public static UUID group(Order payment) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(PREFIX);
    sha256.update(payment.digest().toBytes());
    ByteBuffer hash = ByteBuffer.wrap(sha256.digest());
    long most = (hash.getLong() & ~VERSION_MASK) | VERSION_BITS;
    long least = (hash.getLong() & ~VARIANT_MASK & ~NUMBER_MASK) | VARIANT_BITS;
    return new UUID(most, least);
  }

  /** Returns a possible refund's id without its refund number. */
  public static UUID group(UUID orderId) {
    return new UUID(
        orderId.getMostSignificantBits(), orderId.getLeastSignificantBits() & ~NUMBER_MASK);
  }

  /** Returns whether the order may be a refund, judging by its id alone. */
  public static boolean isLikely(Order order) {
    return order.orderId().version() == VERSION && number(order) > 0;
  }

  /** Returns the refund number of an order, assuming that it is a refund. */
  public static int number(Order refund) {
    return (int) (refund.orderId().getLeastSignificantBits() & NUMBER_MASK);
  }

  /** Returns whether an order is a full or partial refund of a payment. */
  public static boolean isRefund(Order order, Order payment) {
    return order instanceof TransferOrder refund
        && payment instanceof TransferOrder paid
        && isLikely(refund)
        && group(refund.orderId()).equals(group(paid))
        && refund.sender().equals(paid.recipient())
        && refund.recipient().equals(paid.sender())
        && refund.token() == paid.token();
  }
}
