package io.meshpay.protocol.committee;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Assigns accounts to the shards of one authority. An account belongs to the shard given by the
 * first four bytes of its key, read as an unsigned little-endian number, modulo the shard count.
 * Gateways belong to shard 0, because the supply limit is checked over all of them together.
 *
 * <p>The shard count is each authority's own choice and is fixed for an epoch. Thread-safe.
 */
public final class ShardMap {
  public static final int SHARDS_MAX = 64;

  /** The map of an authority that is not sharded. */
  public static final ShardMap SINGLE = new ShardMap(1, List.of());

  private final int shards;
  private final DirectBuffer[] gateways;

  private ShardMap(int shards, List<PublicKey> gateways) {
    if (shards < 1 || shards > SHARDS_MAX) {
      throw new IllegalArgumentException(
          "the shard count must be from 1 to " + SHARDS_MAX + ", but is " + shards);
    }
    this.shards = shards;
    this.gateways =
        gateways.stream().map(key -> Buffers.of(key.toBytes())).toArray(DirectBuffer[]::new);
  }

  /** Returns the map for a committee's epoch. */
  public static ShardMap of(Committee committee, int shards) {
    return new ShardMap(shards, committee.issuers());
  }

  public int shards() {
    return shards;
  }

  public int shardOf(PublicKey account) {
    return shardOf(Buffers.of(account.toBytes()), 0);
  }

  /** Returns the shard of the account whose key is at {@code offset}. Does not allocate. */
  public int shardOf(DirectBuffer account, int offset) {
    int shard = Integer.remainderUnsigned(account.getInt(offset, ByteOrder.LITTLE_ENDIAN), shards);
    return shard == 0 || isGateway(account, offset) ? 0 : shard;
  }

  private boolean isGateway(DirectBuffer account, int offset) {
    for (DirectBuffer gateway : gateways) {
      int equalBytes = 0;
      while (equalBytes < PublicKey.BYTES
          && gateway.getLong(equalBytes) == account.getLong(offset + equalBytes)) {
        equalBytes += Long.BYTES;
      }
      if (equalBytes == PublicKey.BYTES) {
        return true;
      }
    }
    return false;
  }
}
