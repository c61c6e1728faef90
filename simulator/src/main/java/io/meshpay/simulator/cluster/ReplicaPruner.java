package io.meshpay.simulator.cluster;

import io.meshpay.authority.archive.PrunableSegment;
import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.cluster.retention.Confirmations;
import io.meshpay.cluster.retention.PruneRound;
import io.meshpay.cluster.retention.ReplicaPruneGuard;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.recovery.StateRebuilder;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Deletes a replica's segments as early as its {@link ReplicaPruneGuard} allows. It asks any
 * replica that claims to lead. The other members are not simulated, and have applied everything.
 */
final class ReplicaPruner implements ReplicaPruneGuard.Leaders {
  private static final long PERIOD_MICROS_MAX = 30_000;

  private final SimulatedCluster cluster;
  private final SimulatedReplica replica;
  private final SplittableRandom random;

  ReplicaPruner(SimulatedCluster cluster, SimulatedReplica replica, SplittableRandom random) {
    this.cluster = cluster;
    this.replica = replica;
    this.random = random;
  }

  /** Prunes repeatedly, and for longer than the faults last, as their backlogs do too. */
  void schedule() {
    if (cluster.scheduler().nowMicros() < 2 * ClusterFaults.PHASE_MICROS) {
      cluster.scheduler().after(random.nextLong(PERIOD_MICROS_MAX), this::run);
    }
  }

  private void run() {
    ReplicaProcess process = replica.process();
    SteppedPipeline opened = replica.opened();
    if (process != null && opened != null) {
      process.run(() -> {
        process.showJournal();
        prune(opened.journal().durablePosition());
        var _ = opened.pipeline().rotateJournal();
      });
    }
    schedule();
  }

  private void prune(long durablePosition) throws IOException {
    StateRebuilder storage = replica.storage().rebuilder();
    ReplicaPruneGuard guard =
        new ReplicaPruneGuard(
            this,
            replica::isFinalized,
            members ->
                new PruneGuard(
                    cluster.genesis().committee(),
                    0,
                    List.of(),
                    members,
                    storage.journal(),
                    storage.identity(),
                    () -> 0));
    List<PrunableSegment> old =
        PrunableSegment.find(
            storage.journal(), storage.identity(), guard.deletablePosition(durablePosition), 0);
    if (old.isEmpty()) {
      return;
    }
    long last = old.getLast().lastPosition();
    cluster.trace().log(replica.name(), "deletes its journal up to position " + last);
    if (!cluster.checker().areCreditsDelivered(replica.shard(), last)) {
      throw Invariant.NOTHING_FORGOTTEN.violation(
          replica.name() + " deletes a credit that its destination has not committed");
    }
    try (JournalReader reader = replica.storage().openReader()) {
      cluster.checker().journal(replica.shard()).requireAllIn(replica.name(), reader, last);
    }
    replica.storage().writeSnapshot(durablePosition);
    cluster.checker().journal(replica.shard()).allowRemovalThrough(last);
    for (PrunableSegment segment : old) {
      storage.journal().delete(segment.fileName());
    }
  }

  private @Nullable SimulatedLeader leaderOf(int shard) {
    return SimulatedCluster.leadershipOf(cluster.pickLeader(shard, random));
  }

  @Override
  public long deliveredPosition() {
    SimulatedLeader leader = leaderOf(replica.shard());
    return leader == null ? 0 : leader.deliveredPosition();
  }

  @Override
  public @Nullable Confirmations confirmations() {
    int members = cluster.genesis().committee().members().size();
    return leaderOf(Shards.PRIMARY) == null
        ? null
        : new Confirmations(Collections.nCopies(members, Long.MAX_VALUE), 0, 0);
  }

  @Override
  public void start(PruneRound round) {
    throw new IllegalStateException("every member has confirmed " + round);
  }
}
