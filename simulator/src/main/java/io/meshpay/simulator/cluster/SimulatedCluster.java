package io.meshpay.simulator.cluster;

import io.meshpay.cluster.credit.CreditRelayLimits;
import io.meshpay.pipeline.AuthorityIdentity;
import io.meshpay.pipeline.PipelineLimits;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.EventTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The shards, replicas and network of one run. Sizes and limits vary with the seed. */
final class SimulatedCluster {
  static final int REPLICAS = 3;

  /** One element is picked at random, so most runs have two shards, which is fastest. */
  private static final List<Integer> SHARD_COUNTS = List.of(1, 2, 2, 2, 2, 2, 3, 3);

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
    pipelineLimits =
        new PipelineLimits(
            4 << sizes.nextInt(3),
            MessageLimits.of(committee, 1).messageBytesMax(),
            1 + sizes.nextInt(4),
            1,
            sizes.nextBoolean());
    creditLimits =
        new CreditRelayLimits(
            1 + sizes.nextInt(3000),
            1 + sizes.nextInt(3000),
            1 + sizes.nextInt(16),
            1 + sizes.nextInt(8));
    network = new ClusterNetwork(scheduler, random.streamFor("network"));
    abandonedVotes = new AbandonedVotes(genesis, map, sizes.nextInt(map.shards()), entriesMax());
    checker = new ClusterChecker(genesis, map, groups, abandonedVotes);
    for (int shard = 0; shard < map.shards(); shard++) {
      String name = "shard-" + shard;
      SimulatedGroup group =
          new SimulatedGroup(name, REPLICAS, scheduler, random.streamFor(name), trace);
      groups.add(group);
      for (int number = 0; number < REPLICAS; number++) {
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
    return genesis.entriesMax() * (mayBeFull ? 1 : 2 * map.shards()) + dormant;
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
    return replicas.subList(shard * REPLICAS, (shard + 1) * REPLICAS);
  }

  /** Picks any replica that claims to lead a shard, or any replica if none does. */
  SimulatedReplica pickLeader(int shard, SplittableRandom picks) {
    List<SimulatedReplica> all = replicasOf(shard);
    int first = picks.nextInt(REPLICAS);
    for (int i = 0; i < REPLICAS; i++) {
      SimulatedReplica replica = all.get((first + i) % REPLICAS);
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

  /** Ends the run with the next event. */
  void fail(Invariant.ViolationException violation) {
    scheduler.after(
        0,
        () -> {
          throw violation;
        });
  }
}
