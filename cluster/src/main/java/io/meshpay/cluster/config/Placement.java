package io.meshpay.cluster.config;

import io.meshpay.protocol.committee.ShardMap;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Assigns the replicas of an epoch's shards to machines. Shard k is on machines k, k + 1 and so on,
 * modulo the number of machines. Machines are indexes into {@link ClusterFile#machines()}.
 *
 * @param replicas the number of replicas of each shard
 */
public record Placement(int machines, int shards, int replicas) {
  public Placement {
    if (shards < 1 || shards > ShardMap.SHARDS_MAX || replicas < 1 || replicas > machines) {
      throw new IllegalArgumentException(
          "cannot place %d shards with %d replicas on %d machines"
              .formatted(shards, replicas, machines));
    }
  }

  /** Returns the machines with a replica of a shard, starting with its preferred leader. */
  public List<Integer> machinesOf(int shard) {
    return IntStream.range(0, replicas).mapToObj(i -> (shard + i) % machines).toList();
  }

  /** Returns the shards of which a machine has a replica, in ascending order; possibly none. */
  public List<Integer> shardsOf(int machine) {
    return IntStream.range(0, shards).filter(shard -> hosts(machine, shard)).boxed().toList();
  }

  /** Returns whether a machine has a replica of a shard. */
  public boolean hosts(int machine, int shard) {
    return Math.floorMod(machine - shard, machines) < replicas;
  }

  public int preferredLeader(int shard) {
    return shard % machines;
  }

  /** Returns the number of replicas that a shard needs to commit. */
  public int majority() {
    return replicas / 2 + 1;
  }
}
