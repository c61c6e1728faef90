package io.meshpay.protocol.treehead;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A signed tree head with the shard whose journal it describes. All shards of an authority sign
 * with one key, so the signature also covers the shard: the body is followed by shard i32 ‖ shards
 * i32. An authority that is not sharded is shard 0 of 1, and signs the body alone.
 *
 * @param signed if there are several shards, only {@link #check} accepts its signature
 */
public record ShardTreeHead(int shard, int shards, SignedTreeHead signed) {
  /** Rejects a shard that does not exist. */
  public ShardTreeHead {
    if (shard < 0 || shard >= shards || shards > ShardMap.SHARDS_MAX) {
      throw new IllegalArgumentException("there is no shard " + shard + " of " + shards);
    }
  }

  /**
   * Signs the head of a shard's tree.
   *
   * @param signer must have the key of a committee member
   */
  public static ShardTreeHead sign(
      Signer signer, Committee committee, int shard, int shards, TreeHead head) {
    return new ShardTreeHead(
        shard, shards, SignedTreeHead.sign(signer, committee, head, body(head, shard, shards)));
  }

  /** Verifies that an authority of this committee signed this head for this shard. */
  public SignedTreeHead.Standing check(Committee committee, SignatureVerifier verifier) {
    return signed.check(committee, verifier, body(signed.head(), shard, shards));
  }

  private static byte[] body(TreeHead head, int shard, int shards) {
    return shards == 1
        ? head.toBytes()
        : ByteBuffer.allocate(TreeHead.BYTES + 2 * Integer.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(head.toBytes())
            .putInt(shard)
            .putInt(shards)
            .array();
  }
}
