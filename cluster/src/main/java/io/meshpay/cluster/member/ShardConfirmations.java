package io.meshpay.cluster.member;

import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.cluster.retention.Confirmations;
import io.meshpay.cluster.retention.PruneRound;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How much of each shard's journal the other members have applied, during one leadership of the
 * primary. An equal digest confirms a whole cut. Otherwise each shard has its own rounds, which its
 * replicas share. Thread-safe.
 */
final class ShardConfirmations {
  private final int members;
  private final ReplicationTracker whole;
  private final @Nullable CutLog cuts;
  private final List<ReplicationTracker> trackers;
  private final LedgerCall.Range[] rounds;

  /**
   * @param whole tracks the positions that the member reports to its peers
   * @param cuts null if there is one shard
   */
  ShardConfirmations(int members, ReplicationTracker whole, @Nullable CutLog cuts) {
    this.members = members;
    this.whole = whole;
    this.cuts = cuts;
    trackers = cuts == null ? List.of(whole) : whole.trackShards(cuts.last().size());
    rounds = new LedgerCall.Range[trackers.size()];
    Arrays.fill(rounds, new LedgerCall.Range(0, 0));
  }

  synchronized void start(int shard, PruneRound round) {
    trackers
        .get(shard)
        .requestConfirmation(round.firstPosition(), round.lastPosition(), round.required());
    rounds[shard] = new LedgerCall.Range(round.firstPosition(), round.lastPosition());
  }

  /** Returns a shard's confirmations. It reads the disk. */
  Confirmations of(int shard) throws IOException {
    List<Long> positions = new ArrayList<>();
    for (int member = 0; member < members; member++) {
      long ofWhole = whole.confirmedPosition(member);
      positions.add(
          cuts == null
              ? ofWhole
              : trackers.get(shard).extendByRounds(member, cuts.positionsAt(ofWhole).get(shard)));
    }
    synchronized (this) {
      return new Confirmations(positions, rounds[shard].first(), rounds[shard].last());
    }
  }
}
