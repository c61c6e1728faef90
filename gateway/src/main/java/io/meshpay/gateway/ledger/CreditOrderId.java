package io.meshpay.gateway.ledger;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Derives the id of the transfer order that pays a credit, by hashing the credit's idempotency key.
 * After a ledger restore, the gateway uses the order ids on the mesh to recognize which credit
 * requests were already paid.
 */
public final class CreditOrderId {
  private static final String DOMAIN = "MeshPay credit\0";

  // A name-based UUID from SHA-256 has version 8 (RFC 9562, section 5.8).
  private static final int VERSION = 8;
  private static final long VERSION_MASK = 0xF000L;
  private static final long VERSION_BITS = 0x8000L;
  private static final long VARIANT_MASK = 0xC000_0000_0000_0000L;
  private static final long VARIANT_BITS = 0x8000_0000_0000_0000L;

  /** Zero in a credit's id, and never zero in a refund's, which also has version 8. */
  private static final long REFUND_NUMBER_MASK = 0xFFL;

  private CreditOrderId() {}

  public static UUID of(String requestId) {
    byte[] name = (DOMAIN + requestId).getBytes(StandardCharsets.UTF_8);
    ByteBuffer hash = ByteBuffer.wrap(Digest.newSha256().digest(name));
    UUID id =
        new UUID(
            (hash.getLong() & ~VERSION_MASK) | VERSION_BITS,
            (hash.getLong() & ~VARIANT_MASK & ~REFUND_NUMBER_MASK) | VARIANT_BITS);
    return CupDepositId.isAdvance(requestId) ? CupDepositId.marked(id) : id;
  }

  /** False for the random ids of earlier versions and of manual payments. */
  static boolean isDerived(UUID orderId) {
    return orderId.version() == VERSION
        && (orderId.getLeastSignificantBits() & REFUND_NUMBER_MASK) == 0;
  }
}
