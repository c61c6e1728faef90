package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.AdminRequest;
import io.meshpay.cluster.admin.AdminRequest.Handover;
import io.meshpay.cluster.admin.AdminRequest.Join;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.replica.Replica;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that a machine makes by itself: it joins groups as a replacement, gives up a
 * leadership that it cannot serve, and claims its preferred shards at its first start. It never
 * moves a healthy leader later, which would undo an operator's handover. Used by the supervisor's
 * thread.
 */
final class LeaderPlacement {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int CLAIMS_MAX = 8;

  private record Attempt(CompletableFuture<?> done, long nanos) {}

  private final MachineShards shards;
  private final MachineCalls calls;
  private final String peerId;
  private final Map<Integer, Attempt> attempts = new HashMap<>();

  /** By shard, how many more times this machine asks for its leadership. */
  private final Map<Integer, Integer> claimsLeft = new HashMap<>();

  LeaderPlacement(MachineShards shards, MachineCalls calls, String peerId, boolean isFirstStart) {
    this.shards = shards;
    this.calls = calls;
    this.peerId = peerId;
    for (Replica replica : shards.replicas()) {
      int shard = replica.shard();
      boolean isPreferred = shards.placement().preferredLeader(shard) == shards.self();
      if (isFirstStart && isPreferred && shards.map().shards() > 1) {
        claimsLeft.put(shard, CLAIMS_MAX);
      }
    }
  }

  /** Returns whether this machine still wants the leadership of a shard. */
  boolean isClaiming() {
    return !claimsLeft.isEmpty();
  }

  void step(long nowNanos) {
    for (Replica replica : shards.replicas()) {
      int shard = replica.shard();
      Attempt last = attempts.get(shard);
      if (last != null && (!last.done().isDone() || nowNanos - last.nanos() < RETRY_NANOS)) {
        continue;
      }
      CompletableFuture<?> request = request(replica.status());
      if (request != null) {
        attempts.put(shard, new Attempt(request, nowNanos));
      }
    }
  }

  private @Nullable CompletableFuture<?> request(ReplicaStatus status) {
    int shard = status.shard();
    if (status.role() == ReplicaRole.LEADER) {
      claimsLeft.remove(shard);
    }
    if (status.leader() == shards.self()) {
      boolean isUnfit = status.role() == ReplicaRole.REBUILDING || !status.problem().isEmpty();
      return isUnfit ? send(shards.self(), new Handover(shard, Handover.ANY_MACHINE)) : null;
    }
    int leader = shards.leaderOf(shard);
    if (leader < 0 || shards.servingLeader(shard) == null) {
      return null;
    }
    if (status.role() == ReplicaRole.JOINING) {
      return send(leader, new Join(shard, shards.self(), peerId));
    }
    if (status.role() == ReplicaRole.FOLLOWER && claimsLeft.containsKey(shard)) {
      claimsLeft.compute(shard, (_, left) -> left == null || left == 1 ? null : left - 1);
      return send(leader, new Handover(shard, shards.self()));
    }
    return null;
  }

  private CompletableFuture<?> send(int machine, AdminRequest request) {
    return calls
        .call(machine, Service.ADMIN, request.toBytes(), AdminRequest.TIMEOUT_MILLIS)
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                LOG.debug("{} failed, and may be repeated", request, failure);
              }
            });
  }
}
