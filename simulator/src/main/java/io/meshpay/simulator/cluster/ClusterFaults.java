package io.meshpay.simulator.cluster;

import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.simulator.world.Fault;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Injects the faults of a cluster during the first part of a run. */
final class ClusterFaults {
  /** About as long as the clients need without faults. */
  static final long PHASE_MICROS = 140_000;

  private static final int OCCURRENCES_MAX = 3;
  private static final long NOTICE_MICROS_MAX = 100_000;

  /** Longer than the acknowledgement gate holds a response. */
  private static final long OUTAGE_MICROS = 3_500_000;

  private static final long WATCH_MICROS = 700;

  private final SimulatedCluster cluster;
  private IntConsumer afterBatchVotes = _ -> {};
  private boolean isOver;

  ClusterFaults(SimulatedCluster cluster) {
    this.cluster = cluster;
    cluster.scheduler().after(PHASE_MICROS, this::end);
  }

  boolean isOver() {
    return isOver;
  }

  private void end() {
    isOver = true;
    cluster.trace().log("faults", "stop");
    cluster.network().heal();
    cluster.groups().forEach(group -> group.keepStragglers(false));
    for (SimulatedReplica replica : cluster.replicas()) {
      ReplicaProcess process = replica.process();
      if (process != null && process.isDiskFailing()) {
        replica.crash(true);
      }
    }
  }

  void inject(Fault fault, SplittableRandom random) {
    switch (fault) {
      case LOSS -> cluster.network().lose(3 + random.nextInt(30));
      case REPETITION -> cluster.network().repeat(2 + random.nextInt(10));
      case DELAY -> cluster.network().delay(3 + random.nextInt(20));
      case POWER_CUT -> repeat(random, shard -> cutPower(shard, random));
      case KILL -> repeat(random, shard -> victim(shard, random).crash(false));
      case RESTART -> repeat(random, shard -> victim(shard, random).restart());
      case LIFECYCLE_CRASH ->
          repeat(random, shard -> victim(shard, random).machine().allowCrashes(2));
      case OLD_COPY -> {
        if (cluster.replicaCount() == 1 && random.nextBoolean()) {
          cluster.replicas().forEach(SimulatedReplica::allowOlderJournal);
        } else {
          repeat(random, shard -> victim(shard, random).machine().takeCopy());
        }
      }
      case DISK_FAILURE -> repeat(random, shard -> failDisk(victim(shard, random), random));
      case CORRUPT_COMMIT -> repeat(random, shard -> victim(shard, random).crashAndCorrupt());
      case FAILOVER -> whileCommitting(random, group -> group.depose(0));
      case DEPOSED_LEADER ->
          whileCommitting(random, group -> group.depose(random.nextLong(NOTICE_MICROS_MAX)));
      case FAILED_PROPOSAL -> whileCommitting(random, SimulatedGroup::failProposal);
      case LATE_COMMIT -> cluster.groups().forEach(group -> group.keepStragglers(true));
      case HANDOVER -> repeat(random, shard -> handOver(shard, random));
      case REPLICA_COPY -> repeat(random, shard -> copy(shard, random));
      case PRUNED_SEGMENTS ->
          cluster
              .replicas()
              .forEach(replica -> new ReplicaPruner(cluster, replica, random).schedule());
      case BATCH_FAILOVER -> afterBatchVotes = shard -> replaceLeader(shard, random);
      case LATE_UPGRADE -> {
        long startMicros = random.nextLong(PHASE_MICROS / 2);
        cluster
            .replicas()
            .forEach(
                replica -> replica.finalizeAfter(startMicros + random.nextLong(PHASE_MICROS / 8)));
      }
      case COMMITTEE_CHANGE,
          EQUIVOCATING_GATEWAY,
          FULL_ACCOUNT_MAP,
          ABANDONED_VOTES -> {} // Part of the setup.
      default -> throw new IllegalArgumentException(fault + " does not apply to a cluster");
    }
  }

  /** Notes that a sender has the votes for a batch, and has not confirmed it yet. */
  void onBatchVotes(int shard) {
    if (!isOver) {
      afterBatchVotes.accept(shard);
    }
  }

  private void replaceLeader(int shard, SplittableRandom random) {
    switch (random.nextInt(6)) {
      case 0 -> cluster.groups().get(shard).depose(0);
      case 1 -> cluster.groups().get(shard).depose(random.nextLong(NOTICE_MICROS_MAX));
      case 2 -> cluster.pickLeader(shard, random).crash(random.nextBoolean());
      case 3 -> handOver(shard, random);
      default -> {}
    }
  }

  /** Hits a random shard a few times. */
  private void repeat(SplittableRandom random, IntConsumer hit) {
    for (int left = 1 + random.nextInt(OCCURRENCES_MAX); left > 0; left--) {
      int shard = random.nextInt(cluster.map().shards());
      cluster.scheduler().after(random.nextLong(PHASE_MICROS), () -> hit.accept(shard));
    }
  }

  /** Injects a fault into a group a few times, mostly when it has an entry in flight. */
  private void whileCommitting(SplittableRandom random, Consumer<SimulatedGroup> hit) {
    repeat(random, shard -> watch(cluster.groups().get(shard), random, hit));
  }

  private void watch(SimulatedGroup group, SplittableRandom random, Consumer<SimulatedGroup> hit) {
    if (isOver) {
      return;
    }
    if (group.hasEntriesInFlight() || random.nextInt(50) == 0) {
      hit.accept(group);
    } else {
      cluster.scheduler().after(WATCH_MICROS, () -> watch(group, random, hit));
    }
  }

  /** Picks a leader two times in three. */
  private SimulatedReplica victim(int shard, SplittableRandom random) {
    return random.nextBoolean() ? cluster.pickLeader(shard, random) : any(shard, random);
  }

  private SimulatedReplica any(int shard, SplittableRandom random) {
    return cluster.replicasOf(shard).get(random.nextInt(cluster.replicaCount()));
  }

  private void cutPower(int shard, SplittableRandom random) {
    if (random.nextInt(8) == 0) {
      long downMicros = random.nextInt(4) == 0 ? OUTAGE_MICROS : random.nextLong(PHASE_MICROS);
      cluster.replicasOf(shard).forEach(replica -> replica.crash(true, downMicros));
    } else if (cluster.replicaCount() == 1 && random.nextBoolean()) {
      cutPowerBeforeFsync(any(shard, random));
    } else {
      victim(shard, random).crash(true);
    }
  }

  /** Waits for a moment at which the ledger has changes that the journal has not fsynced. */
  private void cutPowerBeforeFsync(SimulatedReplica replica) {
    if (isOver) {
      return;
    }
    SteppedPipeline opened = replica.opened();
    if (opened != null && opened.ledger().journalPosition() > opened.journal().durablePosition()) {
      replica.crash(true);
    } else {
      cluster.scheduler().after(WATCH_MICROS / 4, () -> cutPowerBeforeFsync(replica));
    }
  }

  private static void failDisk(SimulatedReplica replica, SplittableRandom random) {
    ReplicaProcess process = replica.process();
    if (process != null) {
      process.failDisk(random.nextInt(6));
    }
  }

  private void handOver(int shard, SplittableRandom random) {
    SimulatedReplica leader = cluster.pickLeader(shard, random);
    ReplicaProcess process = leader.process();
    if (process != null) {
      process.handOver(cluster.groups().get(shard), any(shard, random).member());
    }
  }

  private void copy(int shard, SplittableRandom random) {
    SimulatedReplica target = any(shard, random);
    SimulatedReplica donor = cluster.pickLeader(shard, random);
    ReplicaProcess source = donor.process();
    if (target.equals(donor) || source == null || source.isDiskFailing()) {
      return;
    }
    if (random.nextBoolean()) {
      target.replaceWithCopyOf(donor);
      return;
    }
    target.member().cutOff(true);
    cluster
        .scheduler()
        .after(
            random.nextLong(NOTICE_MICROS_MAX / 2),
            () -> {
              ReplicaProcess process = target.process();
              if (process != null) {
                process.installCopyOf(donor);
              }
              target.member().cutOff(false);
            });
  }
}
