package io.meshpay.protocol.order;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Computes the digest that identifies an order in votes: SHA-256(0x00 ‖ kind byte ‖ order including
 * its signature). It is also the Merkle leaf hash (RFC 6962, section 2.1) of a vote for the order.
 * The digest covers the signature, so the same contents with two different signatures count as two
 * different orders. A payer who produces both has equivocated.
 *
 * <p>Reusable without allocation, but not thread-safe.
 */
public final class OrderDigest {
  /** Cached because creating an instance costs more than using it. */
  private static final ThreadLocal<OrderDigest> PER_THREAD =
      ThreadLocal.withInitial(OrderDigest::new);

  private final MerkleHasher hasher = new MerkleHasher();
  private final MutableDirectBuffer leaf = Buffers.of(new byte[1 + ThawOrder.BYTES]);

  /** Writes the 32-byte digest of the order at {@code offset} to {@code digest}. */
  public void compute(
      OrderKind kind,
      DirectBuffer order,
      int offset,
      MutableDirectBuffer digest,
      int digestOffset) {
    hasher.leaf(leaf, 0, fill(kind, order, offset), digest, digestOffset);
  }

  /** Returns the digest of an order, using a thread-local instance. */
  static Digest digest(Order order) {
    return PER_THREAD.get().of(order);
  }

  /** Returns the digest of an order. */
  public Digest of(Order order) {
    leaf.putByte(0, (byte) order.kind().value());
    order.encode(leaf, 1);
    return hasher.leaf(leaf, 0, 1 + Order.bytes(order.kind()));
  }

  private int fill(OrderKind kind, DirectBuffer order, int offset) {
    int bytes = Order.bytes(kind);
    leaf.putByte(0, (byte) kind.value());
    leaf.putBytes(1, order, offset, bytes);
    return 1 + bytes;
  }
}
