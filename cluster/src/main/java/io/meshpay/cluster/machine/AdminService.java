package io.meshpay.cluster.machine;

import io.meshpay.authority.data.FormatGate;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.cluster.admin.AdminRequest;
import io.meshpay.cluster.admin.AdminRequest.Handover;
import io.meshpay.cluster.admin.AdminRequest.Join;
import io.meshpay.cluster.admin.MachineStatus;
import io.meshpay.cluster.admin.ReplicaRole;
import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.OperatorException;
import io.meshpay.raft.Peer;
import io.meshpay.raft.RaftStatus.PeerStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves leaderships off this machine, puts replaced machines into the groups that it leads, and
 * finalizes its upgrade.
 */
final class AdminService implements MachineCalls.Handler {
  /** Payments pause while the target catches up, so it must lack few entries of up to 1 MB. */
  private static final long TARGET_LAG_ENTRIES_MAX = 256;

  private final ClusterFile cluster;
  private final MachineShards shards;
  private final PeerMonitor peers;
  private final FormatGate formats;

  /** The shards that an operator has moved off this machine, which it therefore does not claim. */
  private final Set<Integer> released = ConcurrentHashMap.newKeySet();

  AdminService(ClusterFile cluster, MachineShards shards, PeerMonitor peers, FormatGate formats) {
    this.cluster = cluster;
    this.shards = shards;
    this.peers = peers;
    this.formats = formats;
  }

  @Override
  public CompletableFuture<byte[]> handle(byte[] request) {
    CompletableFuture<String> done;
    try {
      done =
          switch (AdminRequest.parse(request)) {
            case Handover handover -> release(handover);
            case Join join -> swapIn(join);
            case AdminRequest.CheckFormat(int level) -> confirm(FormatLevel.LATEST, "reads", level);
            case AdminRequest.CheckFinalized(int level) ->
                confirm(formats.level(), "writes", level);
            case AdminRequest.Finalize(int level) -> raiseFormat(level);
          };
    } catch (InvalidChangeException e) {
      done = CompletableFuture.failedFuture(e);
    }
    return done.thenApply(text -> text.getBytes(StandardCharsets.UTF_8));
  }

  private CompletableFuture<String> confirm(FormatLevel own, String verb, int wanted) {
    String text = "%s %s formats up to level %d".formatted(name(shards.self()), verb, own.number());
    return own.number() >= wanted ? CompletableFuture.completedFuture(text + ".") : refuse(text);
  }

  private CompletableFuture<String> raiseFormat(int number) {
    FormatLevel level = FormatLevel.of(number);
    if (level == null) {
      return refuse("%s does not know format level %d".formatted(name(shards.self()), number));
    }
    // The fsync must not block an event loop.
    return CompletableFuture.supplyAsync(() -> {
      try {
        formats.raise(level);
        return "The upgrade of %s is finalized.".formatted(name(shards.self()));
      } catch (OperatorException e) {
        throw new CompletionException(e);
      }
    });
  }

  /** Handing all shards over precedes maintenance, so the machine then claims none. */
  private CompletableFuture<String> release(Handover request) {
    List<Integer> concerned =
        shards.replicas().stream()
            .map(Replica::shard)
            .filter(shard -> request.shard() == Handover.ALL_SHARDS || shard == request.shard())
            .toList();
    // A follower is told too, so that it does not undo a handover between two other machines.
    shards.replicas().stream()
        .filter(each -> each.shard() == request.shard() && each.electedMachine() != shards.self())
        .filter(_ -> request.target() != shards.self())
        .forEach(each -> released.add(each.shard()));
    return handOver(request)
        .thenApply(text -> {
          if (request.target() != shards.self()) {
            released.addAll(concerned);
          }
          return text;
        });
  }

  boolean hasReleased(int shard) {
    return released.contains(shard);
  }

  /** Ends the effect of an operator's handover, once this machine leads the shard again. */
  void onLeading(int shard) {
    released.remove(shard);
  }

  /** Hands leaderships over, based on a fresh status of the other machines. */
  CompletableFuture<String> handOver(Handover request) {
    return shards.replicas().stream().anyMatch(each -> each.electedMachine() == shards.self())
        ? peers.poll().thenCompose(_ -> handOverNow(request))
        : handOverNow(request);
  }

  private CompletableFuture<String> handOverNow(Handover request) {
    List<Replica> led =
        shards.replicas().stream()
            .filter(
                each -> request.shard() == Handover.ALL_SHARDS || each.shard() == request.shard())
            .filter(each -> each.electedMachine() == shards.self())
            .toList();
    if (led.isEmpty()) {
      return request.shard() == Handover.ALL_SHARDS
          ? CompletableFuture.completedFuture(name(shards.self()) + " leads no shard.")
          : refuse(
              ("%s no longer leads shard %d, because of another handover or an election. Repeat"
                      + " the handover if you still need it")
                  .formatted(name(shards.self()), request.shard()));
    }
    if (request.target() >= cluster.machines().size()) {
      return refuse("the cluster has no machine named " + request.target());
    }
    int[] added = new int[cluster.machines().size()];
    List<CompletableFuture<String>> moves = new ArrayList<>();
    for (Replica replica : led) {
      moves.add(move(replica, request.target(), added));
    }
    return CompletableFuture.allOf(moves.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ -> moves.stream().map(CompletableFuture::join).collect(Collectors.joining(" ")));
  }

  /**
   * @param added the number of shards that this request has already given to each machine
   */
  private CompletableFuture<String> move(Replica replica, int wanted, int[] added) {
    int shard = replica.shard();
    if (wanted == shards.self()) {
      return CompletableFuture.completedFuture(
          "%s already leads shard %d.".formatted(name(wanted), shard));
    }
    List<Integer> candidates =
        wanted != Handover.ANY_MACHINE
            ? List.of(wanted)
            : shards.placement().machinesOf(shard).stream()
                .filter(machine -> machine != shards.self())
                .sorted(
                    Comparator.<Integer, Boolean>comparing(
                            machine -> machine != shards.placement().preferredLeader(shard))
                        .thenComparingLong(machine -> shardsLedBy(machine) + added[machine]))
                .toList();
    List<String> obstacles = new ArrayList<>();
    for (int target : candidates) {
      MachineStatus status = peers.status(target);
      String obstacle = obstacle(replica, target, status);
      if (obstacle == null) {
        added[target]++;
        return replica
            .handOver(Objects.requireNonNull(status).peerId())
            .thenApply(_ -> "%s now leads shard %d.".formatted(name(target), shard));
      }
      obstacles.add(name(target) + " " + obstacle);
    }
    return refuse(
        "cannot hand shard %d over: %s"
            .formatted(
                shard,
                obstacles.isEmpty() ? "it has no other replica" : String.join("; ", obstacles)));
  }

  private long shardsLedBy(int machine) {
    MachineStatus status = peers.status(machine);
    return status == null
        ? 0
        : status.replicas().stream().filter(each -> each.role() == ReplicaRole.LEADER).count();
  }

  /** Returns why a machine cannot take a shard over, or null if it can. */
  private @Nullable String obstacle(Replica replica, int machine, @Nullable MachineStatus status) {
    if (!shards.placement().hosts(machine, replica.shard())) {
      return "has no replica of it";
    }
    ReplicaStatus target = status == null ? null : status.replica(replica.shard());
    if (status == null || target == null) {
      return "does not respond";
    }
    if (status.state().equals(AuthorityState.STOPPING.name())) {
      return "is stopping";
    }
    if (!target.role().isInService()) {
      return "has a replica that is " + target.role();
    }
    if (target.isImpaired()) {
      return "has a problem: " + target.problem();
    }
    boolean isCurrent =
        replica.raft().status().peers().stream()
            .anyMatch(peer ->
                peer.id().equals(status.peerId()) && peer.lagEntries() <= TARGET_LAG_ENTRIES_MAX);
    return isCurrent ? null : "is still catching up";
  }

  private CompletableFuture<String> swapIn(Join join) {
    Replica replica = shards.replica(join.shard());
    if (replica == null || replica.leader() == null) {
      return refuse("%s does not lead shard %d".formatted(name(shards.self()), join.shard()));
    }
    List<String> previous =
        replica.raft().status().peers().stream()
            .map(PeerStatus::id)
            .filter(id -> cluster.indexOfPeer(id) == join.machine())
            .toList();
    if (previous.isEmpty() || cluster.indexOfPeer(join.peerId()) != join.machine()) {
      return refuse("%s replaces no replica of shard %d".formatted(join.peerId(), join.shard()));
    }
    String done = "%s is a replica of shard %d.".formatted(join.peerId(), join.shard());
    if (previous.contains(join.peerId())) {
      return CompletableFuture.completedFuture(done);
    }
    String address = cluster.machines().get(join.machine()).raft().toString();
    return replica
        .raft()
        .replacePeer(previous.getFirst(), new Peer(join.peerId(), address))
        .thenApply(_ -> done);
  }

  private String name(int machine) {
    return cluster.machines().get(machine).name();
  }

  private static CompletableFuture<String> refuse(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }
}
