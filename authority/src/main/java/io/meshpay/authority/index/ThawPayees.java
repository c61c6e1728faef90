package io.meshpay.authority.index;

import io.meshpay.protocol.merkle.MerkleHasher;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.ShardPostings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The pseudo-accounts under which the index lists thaws for their payees. They are apart from the
 * payee's own entries, because released clients reject a thaw among received payments.
 */
final class ThawPayees {
  private static final byte[] THAWS = "MeshPay thaws to".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CREDITS = "MeshPay thaw credits".getBytes(StandardCharsets.US_ASCII);

  private ThawPayees() {}

  /** Returns the key that receives each thaw of this shard that pays the account. */
  static PublicKey thawsTo(PublicKey payee) {
    return key(THAWS, payee);
  }

  /**
   * Returns the key that tracks the thaws of other shards, whose credits have no certificate. It
   * receives each such credit, and sends each receipt that follows one.
   */
  static PublicKey creditsTo(PublicKey payee) {
    return key(CREDITS, payee);
  }

  /** Returns a key for each transfer to another account of the encoded thaw at {@code offset}. */
  static List<PublicKey> of(DirectBuffer thaw, int offset) {
    PublicKey payer = PublicKey.read(thaw, offset + ThawOrder.PAYER_OFFSET);
    return IntStream.range(0, ThawOrder.orderCount(thaw, offset))
        .mapToObj(i ->
            PublicKey.read(thaw, ThawOrder.orderOffset(offset, i) + TransferOrder.RECIPIENT_OFFSET))
        .filter(payee -> !payee.equals(payer))
        .map(ThawPayees::thawsTo)
        .toList();
  }

  /** Returns a key for each posting of a credit from another shard. */
  static List<PublicKey> of(ShardPostings postings) {
    return IntStream.range(0, postings.count())
        .mapToObj(i -> creditsTo(PublicKey.read(postings.buffer(), postings.accountOffset(i))))
        .toList();
  }

  private static PublicKey key(byte[] name, PublicKey account) {
    UnsafeBuffer named = new UnsafeBuffer(new byte[name.length + PublicKey.BYTES]);
    named.putBytes(0, name);
    account.copyTo(named, name.length);
    return PublicKey.of(new MerkleHasher().leaf(named, 0, named.capacity()).toBytes());
  }
}
