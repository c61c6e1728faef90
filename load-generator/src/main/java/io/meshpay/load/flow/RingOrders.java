package io.meshpay.load.flow;

import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.UUID;

/**
 * Creates the orders of a load test in which each wallet pays one smallest unit to the next wallet
 * in a ring. An order is a pure function of committee, payer, payee, token and sequence number.
 * After a crash, a new run therefore signs the same bytes for a sequence number that already has
 * votes, and never equivocates.
 */
final class RingOrders {
  /** The amount of each order, in the token's smallest unit. */
  public static final long AMOUNT = 1;

  /** 2026-01-01T00:00:00Z. The sequence number is added, so timestamps stay in the past. */
  private static final long TIMESTAMP_BASE_MICROS = 1_767_225_600_000_000L;

  private static final byte[] TAG = "MeshPay bench order".getBytes(StandardCharsets.US_ASCII);

  private final SigningContext context;
  private final int token;

  public RingOrders(SigningContext context, int token) {
    this.context = context;
    this.token = token;
  }

  /** The payer's order with this sequence number, signed. */
  public TransferOrder order(Signer payer, PublicKey payee, long sequenceNumber) {
    return TransferOrder.sign(
        payer,
        context,
        orderId(payer.publicKey(), sequenceNumber),
        payee,
        token,
        AMOUNT,
        sequenceNumber,
        TIMESTAMP_BASE_MICROS + sequenceNumber);
  }

  /** Returns a version 8 UUID (RFC 9562, section 5.8) derived from a SHA-256 digest. */
  static UUID orderId(PublicKey payer, long sequenceNumber) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(TAG);
    sha256.update(payer.toBytes());
    sha256.update(ByteBuffer.allocate(Long.BYTES).putLong(sequenceNumber).flip());
    ByteBuffer digest = ByteBuffer.wrap(sha256.digest());
    long high = (digest.getLong() & ~0xf000L) | 0x8000L;
    long low = (digest.getLong() & ~(3L << 62)) | (2L << 62);
    return new UUID(high, low);
  }
}
