package io.meshpay.cluster.machine;

import io.meshpay.cluster.admin.MachineSummary;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.net.MachineCalls.Service;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.core.change.InvalidChangeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Compares this machine's Merkle roots and Raft addresses with those of the other machines.
 *
 * <p>Journals that differ show that the shard has lost a committed change, which may be a vote. The
 * majority can be the side that lost it, so every replica that learns of the difference stops. Used
 * by the supervisor's thread, except for {@link #handle}.
 */
final class ConsistencyCheck implements MachineCalls.Handler {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_MILLIS = 1_500;

  private final ClusterFile cluster;
  private final List<String> raftAddresses;
  private final MachineShards shards;
  private final PeerMonitor peers;
  private final MachineCalls calls;

  /** By machine, whether its cluster file has the same Raft addresses. */
  private final Map<Integer, Boolean> agreements = new ConcurrentHashMap<>();

  private @Nullable CompletableFuture<Void> round;
  private long roundNanos;

  ConsistencyCheck(
      ClusterFile cluster, MachineShards shards, PeerMonitor peers, MachineCalls calls) {
    this.cluster = cluster;
    this.shards = shards;
    this.peers = peers;
    this.calls = calls;
    raftAddresses = cluster.machines().stream().map(each -> each.raft().toString()).toList();
  }

  @Override
  public CompletableFuture<byte[]> handle(byte[] request) {
    List<MachineSummary.Shard> own =
        shards.replicas().stream()
            .map(each -> new MachineSummary.Shard(each.shard(), each.roots(), each.hasConflict()))
            .toList();
    return CompletableFuture.completedFuture(new MachineSummary(raftAddresses, own).toBytes());
  }

  /** Starts a comparison if one is due, and returns whether the latest one is complete. */
  boolean step(long nowNanos) {
    CompletableFuture<Void> last = round;
    if (last != null && (!last.isDone() || nowNanos - roundNanos < PERIOD_NANOS)) {
      return last.isDone();
    }
    List<CompletableFuture<?>> comparisons = new ArrayList<>();
    for (int i = 0; i < raftAddresses.size(); i++) {
      int machine = i;

      if (peers.status(machine) != null) {
        comparisons.add(
            calls
                .call(machine, Service.SUMMARY, new byte[0], TIMEOUT_MILLIS)
                .thenAccept(response -> compare(machine, response))
                .exceptionally(_ -> null)); // It is down, or its version lacks the service.
      } else {
        agreements.remove(machine);
      }
    }
    round = CompletableFuture.allOf(comparisons.toArray(CompletableFuture<?>[]::new));
    roundNanos = nowNanos;
    return last != null;
  }

  private void compare(int machine, byte[] response) {
    MachineSummary other;
    try {
      other = MachineSummary.parse(response);
    } catch (InvalidChangeException incompatible) {
      return;
    }
    agreements.put(machine, other.raftAddresses().equals(raftAddresses));
    String name = cluster.machines().get(machine).name();
    for (MachineSummary.Shard theirs : other.shards()) {
      Replica own = shards.replica(theirs.shard());
      if (own == null) {
        continue;
      }
      long position = own.roots().differenceFrom(theirs.roots());
      if (position > 0) {
        own.onConflict(
            "its Merkle root up to position %d differs from %s's".formatted(position, name));
      } else if (theirs.hasConflict()) {
        own.onConflict("reported by " + name);
      }
    }
  }

  /**
   * Returns why a machine that has never been in its groups must not enter them, or null. The
   * groups keep the addresses of their first leader.
   */
  @Nullable String addressConflict() {
    return agreements.containsValue(false) && !agreements.containsValue(true)
        ? "its cluster file has other raft addresses than the other machines; use the same file everywhere"
        : null;
  }
}
