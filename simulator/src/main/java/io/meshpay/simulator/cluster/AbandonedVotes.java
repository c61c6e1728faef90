package io.meshpay.simulator.cluster;

import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The payees of the payers that abandon their votes, and the check that those votes stay within a
 * shard's share. All payees are new accounts of one shard.
 */
final class AbandonedVotes {
  /** Enough to fill the windows of any run, and the share of a small account map. */
  static final int PAYERS = 48;

  private static final List<PublicKey> KEYS =
      IntStream.range(0, 5 * PAYERS)
          .mapToObj(i -> SimulatedGenesis.key('p', i).publicKey())
          .toList();

  private final List<PublicKey> payees;
  private final Set<PublicKey> voted = new HashSet<>();
  private final int share;

  AbandonedVotes(SimulatedGenesis genesis, ShardMap map, int shard, int entriesMax) {
    payees = KEYS.stream().filter(key -> map.shardOf(key) == shard).limit(PAYERS).toList();
    // Ordinary transfers leave two tenths of the map for gateways and withdrawals.
    int room = entriesMax - 2 * (entriesMax / 10) - genesis.genesis().balances().size();
    share = room / map.shards();
  }

  PublicKey payee(int payer) {
    return payees.get(payer);
  }

  /** Counts a vote that the cluster has signed. */
  void onVote(String who, Order order) {
    if (order instanceof TransferOrder transfer
        && payees.contains(transfer.recipient())
        && voted.add(transfer.recipient())
        && voted.size() > share) {
      throw Invariant.WITHIN_CAPACITY.violation(
          "%s votes for new account %d of a shard whose share is %d"
              .formatted(who, voted.size(), share));
    }
  }
}
