package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.AdminRequest;
import io.meshpay.cluster.admin.AdminRequest.Handover;
import io.meshpay.cluster.admin.AdminRequest.Join;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.protocol.file.FailureText;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that a machine makes by itself: it joins groups as a replacement, gives up a
 * leadership that it cannot serve, and claims the shards of which it is the preferred leader, as
 * its {@link LeadershipClaims} allow. Used by the supervisor's thread.
 */
final class LeaderPlacement {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPlacement.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private record Attempt(CompletableFuture<?> done, long nanos) {}

  private final MachineShards shards;
  private final MachineCalls calls;
  private final AdminService admin;
  private final String peerId;
  private final Map<Integer, Attempt> attempts = new HashMap<>();
  private final Map<Integer, LeadershipClaims> claims = new HashMap<>();

  /** By shard, why the latest request to join has failed. */
  private final Map<Integer, String> joinFailures = new ConcurrentSkipListMap<>();

  LeaderPlacement(
      MachineShards shards,
      MachineCalls calls,
      AdminService admin,
      String peerId,
      boolean isFirstStart) {
    this.shards = shards;
    this.calls = calls;
    this.admin = admin;
    this.peerId = peerId;
    for (Replica replica : shards.replicas()) {
      int shard = replica.shard();
      if (shards.placement().preferredLeader(shard) == shards.self() && shards.map().shards() > 1) {
        claims.put(shard, new LeadershipClaims(isFirstStart));
      }
    }
  }

  /** Returns whether this machine is still taking its share of an epoch's first leaderships. */
  boolean isClaiming() {
    return claims.values().stream().anyMatch(LeadershipClaims::isUrgent);
  }

  /** Returns why a replica has not joined its group, or null if no request has failed. */
  @Nullable String joinFailure() {
    return joinFailures.entrySet().stream()
        .map(each ->
            "its replica of shard %d cannot join its group: %s"
                .formatted(each.getKey(), each.getValue()))
        .findFirst()
        .orElse(null);
  }

  void step(long nowNanos) {
    for (Replica replica : shards.replicas()) {
      int shard = replica.shard();
      Attempt last = attempts.get(shard);
      if (last != null && (!last.done().isDone() || nowNanos - last.nanos() < RETRY_NANOS)) {
        continue;
      }
      CompletableFuture<?> request = request(replica.status(), nowNanos);
      if (request != null) {
        attempts.put(shard, new Attempt(request, nowNanos));
      }
    }
  }

  private @Nullable CompletableFuture<?> request(ReplicaStatus status, long nowNanos) {
    int shard = status.shard();
    int leader = shards.servingLeader(shard) == null ? Shards.NO_LEADER : shards.leaderOf(shard);
    if (status.role() != ReplicaRole.JOINING) {
      joinFailures.remove(shard);
    }
    if (status.role() == ReplicaRole.LEADER && status.leader() == shards.self()) {
      admin.onLeading(shard);
    }
    LeadershipClaims own = claims.get(shard);
    boolean isClaimDue =
        own != null && own.step(position(status, leader), nowNanos) && !admin.hasReleased(shard);
    if (status.leader() == shards.self()) {
      boolean isUnfit = status.role() == ReplicaRole.REBUILDING || status.isImpaired();
      return isUnfit ? admin.handOver(new Handover(shard, Handover.ANY_MACHINE)) : null;
    }
    if (leader != Shards.NO_LEADER && status.role() == ReplicaRole.JOINING) {
      return join(shard, leader);
    }
    return isClaimDue ? send(leader, new Handover(shard, shards.self())) : null;
  }

  private LeadershipClaims.Position position(ReplicaStatus status, int leader) {
    if (status.role() == ReplicaRole.LEADER) {
      return LeadershipClaims.Position.LEADING;
    }
    return status.role() == ReplicaRole.FOLLOWER
            && leader != Shards.NO_LEADER
            && !status.isImpaired()
        ? LeadershipClaims.Position.FOLLOWING
        : LeadershipClaims.Position.UNFIT;
  }

  private CompletableFuture<?> join(int shard, int leader) {
    return send(leader, new Join(shard, shards.self(), peerId))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            String reason =
                FailureText.describe(Objects.requireNonNullElse(failure.getCause(), failure));
            if (!reason.equals(joinFailures.put(shard, reason))) {
              LOG.warn("cannot join the group of shard {} yet, and will retry: {}", shard, reason);
            }
          }
        });
  }

  private CompletableFuture<?> send(int machine, AdminRequest request) {
    return calls.call(machine, Service.ADMIN, request.toBytes(), AdminRequest.TIMEOUT_MILLIS);
  }
}
