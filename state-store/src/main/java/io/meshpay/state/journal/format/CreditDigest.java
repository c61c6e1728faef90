package io.meshpay.state.journal.format;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.shard.ShardPostings;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Computes the digest in the Merkle leaf of a CREDIT record: SHA-256(0x00 ‖ source u8 ‖ source
 * position i64 ‖ posting count u8 ‖ postings ‖ the signed transfer order, if there is one).
 * Allocation-free and not thread-safe.
 */
public final class CreditDigest {
  private static final int POSTINGS = 1 + Long.BYTES + 1;

  private final MerkleHasher hasher = new MerkleHasher();
  private final UnsafeBuffer input =
      new UnsafeBuffer(new byte[POSTINGS + ShardPostings.BYTES_MAX + TransferOrder.BYTES]);

  /**
   * Writes the digest at offset 0 of {@code into}.
   *
   * @param orderBytes the length of the order, or 0 if there is none
   */
  public void compute(
      int source,
      long position,
      ShardPostings postings,
      DirectBuffer order,
      int orderOffset,
      int orderBytes,
      MutableDirectBuffer into) {
    input.putByte(0, (byte) source);
    input.putLong(1, position, JournalFormat.ORDER);
    input.putByte(POSTINGS - 1, (byte) postings.count());
    int length = POSTINGS + postings.write(input, POSTINGS);
    if (orderBytes > 0) {
      input.putBytes(length, order, orderOffset, orderBytes);
    }
    hasher.leaf(input, 0, length + orderBytes, into, 0);
  }
}
