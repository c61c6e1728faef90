package io.meshpay.simulator.cluster;

import io.meshpay.cluster.credit.CreditRelayLimits;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.EventTrace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The shards, replicas and network of one run. Sizes and limits vary with the seed. */
final class SimulatedCluster {
  /** One element is picked at random. */
  private static final List<Integer> REPLICA_COUNTS = List.of(1, 3, 3, 3);

  /** One element is picked at random, so most runs have two shards, which is fastest. */
  private static final List<Integer> SHARD_COUNTS = List.of(1, 2, 2, 2, 2, 2, 3, 3);

  /** The largest batch, which also sizes the pipeline's queue: 4 to 32 slots. */
  private static final List<Integer> BATCH_LIMITS = List.of(1, 2, 2, 3, 4, 4, 6);

  private static final long CALL_TIMEOUT_MICROS = 40_000;

  @SuppressWarnings("StaticAssignmentOfThrowable") // A stack trace for each call would slow a run.
  private static final CompletionException CALL_FAILED =
      new CompletionException(new IOException("simulated: the call failed"));

  private final EventScheduler scheduler = new EventScheduler();
  private final SimulatedGenesis genesis;
  private final SignatureMode signatures;
  private final SeededRandom random;
  private final EventTrace trace;
  private final ShardMap map;
  private final AuthorityIdentity identity;
  private final PipelineLimits pipelineLimits;
  private final CreditRelayLimits creditLimits;
  private final ClusterNetwork network;
  private final ClusterChecker checker;
  private final boolean mayBeFull;
  private final int dormant;
  private final int segmentScale;
  private final int replicaCount;
  private final AbandonedVotes abandonedVotes;
  private final List<SimulatedGroup> groups = new ArrayList<>();
  private final List<SimulatedReplica> replicas = new ArrayList<>();

  SimulatedCluster(
      SimulatedGenesis genesis,
      boolean mayBeFull,
      int dormant,
      SignatureMode signatures,
      SeededRandom random,
      EventTrace trace) {
    this.genesis = genesis;
    this.mayBeFull = mayBeFull;
    this.dormant = dormant;
    this.signatures = signatures;
    this.random = random;
    this.trace = trace;
    trace.attach(scheduler);
    SplittableRandom sizes = random.streamFor("sizes");
    Committee committee = genesis.committee();
    map = ShardMap.of(committee, SHARD_COUNTS.get(sizes.nextInt(SHARD_COUNTS.size())));
    identity = new AuthorityIdentity(committee, 0, signatures.signer(genesis.members().getFirst()));
    int ordersMax = BATCH_LIMITS.get(sizes.nextInt(BATCH_LIMITS.size()));
    pipelineLimits =
        new PipelineLimits(
            Ingress.SLOTS_PER_UNBATCHED * Integer.highestOneBit(2 * ordersMax - 1),
            MessageLimits.of(committee, ordersMax).messageBytesMax(),
            ordersMax + sizes.nextInt(3),
            ordersMax,
            sizes.nextBoolean());
    segmentScale = 1 + sizes.nextInt(2);
    creditLimits =
        new CreditRelayLimits(
            1 + sizes.nextInt(3000),
            1 + sizes.nextInt(3000),
            1 + sizes.nextInt(16),
            1 + sizes.nextInt(8));
    replicaCount = REPLICA_COUNTS.get(random.streamFor("replicas").nextInt(REPLICA_COUNTS.size()));
    network = new ClusterNetwork(scheduler, random.streamFor("network"));
    abandonedVotes = new AbandonedVotes(genesis, map, sizes.nextInt(map.shards()), entriesMax());
    checker =
        new ClusterChecker(
            genesis,
            map,
            groups,
            abandonedVotes,
            new CertificateCheck(committee, signatures.verifier()));
    for (int shard = 0; shard < map.shards(); shard++) {
      String name = "shard-" + shard;
      SimulatedGroup group =
          new SimulatedGroup(name, replicaCount, scheduler, random.streamFor(name), trace);
      groups.add(group);
      for (int number = 0; number < replicaCount; number++) {
        replicas.add(new SimulatedReplica(this, shard, group.member(number)));
      }
    }
  }

  EventScheduler scheduler() {
    return scheduler;
  }

  SimulatedGenesis genesis() {
    return genesis;
  }

  /** Returns whether a vote may be refused because the account map is full. */
  boolean mayBeFull() {
    return mayBeFull;
  }

  /** Each shard gets only a part of the capacity, less a margin for the others. */
  int entriesMax() {
    int payers = dormant + BatchScript.PAYERS.size();
    int perShard = 2 * Math.max(genesis.entriesMax(), 2 * payers);
    return payers + (mayBeFull ? genesis.entriesMax() : perShard * map.shards());
  }

  /** With the smallest segments, a journal has room for only a part of a batch at a time. */
  int segmentScale() {
    return segmentScale;
  }

  /** Returns the number of replicas of each shard. */
  int replicaCount() {
    return replicaCount;
  }

  AbandonedVotes abandonedVotes() {
    return abandonedVotes;
  }

  SignatureMode signatures() {
    return signatures;
  }

  SeededRandom random() {
    return random;
  }

  EventTrace trace() {
    return trace;
  }

  ShardMap map() {
    return map;
  }

  AuthorityIdentity identity() {
    return identity;
  }

  PipelineLimits pipelineLimits() {
    return pipelineLimits;
  }

  CreditRelayLimits creditLimits() {
    return creditLimits;
  }

  ClusterNetwork network() {
    return network;
  }

  ClusterChecker checker() {
    return checker;
  }

  List<SimulatedGroup> groups() {
    return groups;
  }

  List<SimulatedReplica> replicas() {
    return replicas;
  }

  List<SimulatedReplica> replicasOf(int shard) {
    return replicas.subList(shard * replicaCount, (shard + 1) * replicaCount);
  }

  /** Picks any replica that claims to lead a shard, or any replica if none does. */
  SimulatedReplica pickLeader(int shard, SplittableRandom picks) {
    List<SimulatedReplica> all = replicasOf(shard);
    int first = picks.nextInt(replicaCount);
    for (int i = 0; i < replicaCount; i++) {
      SimulatedReplica replica = all.get((first + i) % replicaCount);
      if (leadershipOf(replica) != null) {
        return replica;
      }
    }
    return all.get(first);
  }

  static @Nullable SimulatedLeader leadershipOf(SimulatedReplica replica) {
    ReplicaProcess process = replica.process();
    return process == null ? null : process.leader();
  }

  /**
   * Calls a replica over the network. The call fails if it does not lead, or after a timeout.
   *
   * @param steps the amount of work, which scales the timeout
   */
  CompletableFuture<byte[]> call(
      SimulatedReplica target,
      int steps,
      Function<SimulatedLeader, CompletableFuture<byte[]>> service) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    BiConsumer<byte @Nullable [], @Nullable Throwable> respond =
        (response, _) -> network.send(() -> complete(result, response));
    network.send(() -> {
      SimulatedLeader leader = leadershipOf(target);
      if (leader == null) {
        respond.accept(null, null);
      } else {
        Objects.requireNonNull(target.process())
            .run(() -> {
              var _ = service.apply(leader).whenComplete(respond);
            });
      }
    });
    scheduler.after(steps * CALL_TIMEOUT_MICROS, () -> complete(result, null));
    return result;
  }

  private static void complete(CompletableFuture<byte[]> call, byte @Nullable [] response) {
    var _ = response == null ? call.completeExceptionally(CALL_FAILED) : call.complete(response);
  }

  /** Returns the requests that have frames in flight at any replica. */
  Stream<ClientLink> openLinks() {
    return replicas.stream()
        .flatMap(replica -> {
          ReplicaProcess process = replica.process();
          return process == null ? Stream.empty() : process.openLinks();
        });
  }

  /** Ends the run with the next event. */
  void fail(Invariant.ViolationException violation) {
    scheduler.after(
        0,
        () -> {
          throw violation;
        });
  }
}
