package io.meshpay.cluster.shard;

import io.meshpay.protocol.committee.ShardMap;
import org.jspecify.annotations.Nullable;

/** A machine's view of where the leaders of the shards are. Thread-safe, and does not allocate. */
public interface Shards {
  /** The shard whose leader also runs the services that exist once per authority. */
  int PRIMARY = 0;

  /** The result of {@link #leaderOf} while no leader is known. */
  int NO_LEADER = -1;

  ShardMap map();

  /** Returns this machine's index. */
  int self();

  /** Returns the index of the machine that is believed to lead a shard, or {@link #NO_LEADER}. */
  int leaderOf(int shard);

  /** Returns the leadership of a shard if this machine is serving it, otherwise null. */
  @Nullable ShardLeader local(int shard);
}
