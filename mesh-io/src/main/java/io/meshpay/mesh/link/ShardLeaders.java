package io.meshpay.mesh.link;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.ShardMapResponse;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * A client's view of which machine leads each shard of one authority, merged from the maps that its
 * machines report. Lookups do not allocate. Not thread-safe.
 */
public final class ShardLeaders {
  /** The result of a lookup while the leader is unknown. */
  public static final int UNKNOWN = -1;

  private final Committee committee;
  private final int machines;
  private ShardMap map = ShardMap.SINGLE;
  private int[] leaders = {UNKNOWN};

  public ShardLeaders(Committee committee, int authority) {
    this.committee = committee;
    machines = committee.machines(authority).size();
  }

  /** Returns the leader of the shard of the account whose key is at {@code offset}. */
  public int leaderOf(DirectBuffer account, int offset) {
    return leaders[map.shardOf(account, offset)];
  }

  /** Returns the leader of shard 0, which serves the messages that have no account. */
  public int primary() {
    return leaders[0];
  }

  /**
   * Applies an untrusted map. A machine that is cut off from the others knows no leaders, so an
   * unknown leader replaces a known one only if that leader itself reports it.
   *
   * @param reporter the machine that sent the map
   * @return whether the map names a leader for every shard
   */
  public boolean update(int reporter, ShardMapResponse response) {
    if (response.leaders().size() != leaders.length) {
      map = ShardMap.of(committee, response.leaders().size());
      leaders = new int[map.shards()];
      Arrays.fill(leaders, UNKNOWN);
    }
    boolean isComplete = true;
    for (int shard = 0; shard < leaders.length; shard++) {
      int leader = response.leaders().get(shard);
      isComplete &= leader != ShardMapResponse.NO_LEADER;
      if (leader != ShardMapResponse.NO_LEADER || leaders[shard] == reporter) {
        leaders[shard] = leader < machines ? leader : UNKNOWN;
      }
    }
    return isComplete;
  }
}
