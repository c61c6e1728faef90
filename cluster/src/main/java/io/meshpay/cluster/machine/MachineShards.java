package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.protocol.committee.ShardMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A machine's replicas and its view of all shards. It knows the leader of a local shard from Raft,
 * and that of any other from the machines' status. Thread-safe.
 */
final class MachineShards implements Shards, Lifecycle.Voter {
  private final ShardMap map;
  private final Placement placement;
  private final int self;
  private final PeerMonitor peers;
  private final List<Replica> replicas = new CopyOnWriteArrayList<>();
  private final AtomicReferenceArray<@Nullable Replica> byShard;
  private final AtomicIntegerArray leaders;
  private final AtomicLongArray leaderChanges;

  /** The last leader of each shard, also while it has none. */
  private final int[] lastLeaders;

  MachineShards(ShardMap map, Placement placement, int self, PeerMonitor peers) {
    this.map = map;
    this.placement = placement;
    this.self = self;
    this.peers = peers;
    byShard = new AtomicReferenceArray<>(map.shards());
    leaderChanges = new AtomicLongArray(map.shards());
    lastLeaders = new int[map.shards()];
    Arrays.fill(lastLeaders, NO_LEADER);
    leaders = new AtomicIntegerArray(lastLeaders);
  }

  void add(Replica replica) {
    replicas.add(replica);
    byShard.set(replica.shard(), replica);
  }

  List<Replica> replicas() {
    return replicas;
  }

  Placement placement() {
    return placement;
  }

  /** Returns this machine's replica of a shard, or null, also for a shard that does not exist. */
  @Nullable Replica replica(int shard) {
    return shard >= 0 && shard < map.shards() ? byShard.get(shard) : null;
  }

  /** Updates the leaders. */
  synchronized void refresh() {
    for (int shard = 0; shard < map.shards(); shard++) {
      Replica replica = byShard.get(shard);
      int leader = replica == null ? NO_LEADER : replica.electedMachine();
      if (leader == NO_LEADER) {
        leader = peers.leaderOf(shard);
      }
      leaders.set(shard, leader);
      if (leader != NO_LEADER && leader != lastLeaders[shard]) {
        if (lastLeaders[shard] != NO_LEADER) {
          leaderChanges.incrementAndGet(shard);
        }
        lastLeaders[shard] = leader;
      }
    }
  }

  /** Returns how often this machine has seen a shard's leadership move. */
  long leaderChanges(int shard) {
    return leaderChanges.get(shard);
  }

  /** Returns any machine's replica of a shard, or null if it has none or does not respond. */
  @Nullable ReplicaStatus status(int machine, int shard) {
    if (machine != self) {
      return peers.replica(machine, shard);
    }
    Replica replica = byShard.get(shard);
    return replica == null ? null : replica.status();
  }

  /** Returns the replica that serves a shard as its leader, or null. */
  @Nullable ReplicaStatus servingLeader(int shard) {
    int leader = leaderOf(shard);
    ReplicaStatus status = leader == NO_LEADER ? null : status(leader, shard);
    return status != null && status.role() == ReplicaRole.LEADER ? status : null;
  }

  /** Returns the number of changes that a replica lacks of those that its leader last reported. */
  long lagChanges(ReplicaStatus replica) {
    ReplicaStatus leader = servingLeader(replica.shard());
    return leader == null || replica.role() == ReplicaRole.LEADER
        ? 0
        : Math.max(0, leader.position() - replica.position());
  }

  /**
   * Returns the machines from which a shard can be copied, best first: replicas without a problem,
   * then the leader, then the one that is furthest ahead. If one replica is lost, the other cannot
   * serve as the leader until the copy is done.
   */
  List<Integer> copySources(int shard) {
    record Source(int machine, ReplicaStatus replica) {}
    int leader = peers.leaderOf(shard);
    List<Source> sources = new ArrayList<>();
    for (int machine : placement.machinesOf(shard)) {
      ReplicaStatus other = peers.replica(machine, shard);
      if (other != null && other.role().isInService()) {
        sources.add(new Source(machine, other));
      }
    }
    sources.sort(
        Comparator.comparing((Source each) -> !each.replica().problem().isEmpty())
            .thenComparing(each -> each.machine() != leader)
            .thenComparingLong(each -> -each.replica().position()));
    return sources.stream().map(Source::machine).toList();
  }

  long replicasInService(int shard) {
    return placement.machinesOf(shard).stream()
        .map(machine -> status(machine, shard))
        .filter(status -> status != null && status.role().isInService())
        .count();
  }

  @Override
  public ShardMap map() {
    return map;
  }

  @Override
  public int self() {
    return self;
  }

  @Override
  public int leaderOf(int shard) {
    return local(shard) != null ? self : leaders.get(shard);
  }

  @Override
  public @Nullable ShardLeader local(int shard) {
    Replica replica = byShard.get(shard);
    return replica == null ? null : replica.leader();
  }

  @Override
  public void setVoting(boolean isVoting) {
    // A replica that wakes enables its pipeline if it leads.
    replicas().forEach(isVoting ? Replica::wake : Replica::stopVoting);
  }

  @Override
  public void stopEpoch() {
    // The replicated log of each shard stops its leader.
  }
}
