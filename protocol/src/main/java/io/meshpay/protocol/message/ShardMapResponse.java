package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.sbe.ShardMapResponseDecoder;
import java.util.List;

/**
 * SHARD_MAP_RESPONSE: the leaders of an authority's shards. It is an unsigned hint: every machine
 * accepts every request, so a wrong map costs only an extra hop.
 *
 * <p>Layout: header 8, requestId i64, epoch i64, group of (leader u8).
 *
 * @param leaders by shard, an index into the authority's {@code machines} in the committee file, or
 *     {@link #NO_LEADER}
 */
public record ShardMapResponse(long requestId, long epoch, List<Integer> leaders)
    implements Message.Response {
  /** The entry of a shard whose leader is unknown. */
  public static final int NO_LEADER = 255;

  /** Rejects values that cannot be encoded. */
  public ShardMapResponse {
    leaders = List.copyOf(leaders);
    if (leaders.isEmpty() || leaders.size() > ShardMap.SHARDS_MAX) {
      throw new IllegalArgumentException(
          "a map has 1 to " + ShardMap.SHARDS_MAX + " shards, not " + leaders.size());
    }
    for (int leader : leaders) {
      if (leader < 0 || leader > NO_LEADER) {
        throw new IllegalArgumentException("leader " + leader + " is outside the range 0..255");
      }
    }
  }

  @Override
  public int templateId() {
    return ShardMapResponseDecoder.TEMPLATE_ID;
  }
}
