package io.meshpay.cluster.change;

import io.meshpay.authority.data.LedgerStats;
import io.meshpay.authority.peer.sync.CommitteeView;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The machine's services on which a committee change depends.
 *
 * @param view the member's contact with the other members
 * @param stats the ledger statistics, summed over all shards
 */
public record ChangeSources(
    Supplier<CommitteeView> view,
    BooleanSupplier hasHeardOfLaterEpoch,
    Supplier<CompletableFuture<LedgerStats>> stats,
    Credits credits) {
  /** The delivery of cross-shard credits. */
  public interface Credits {
    /**
     * Completes when the credits of a local leader's journal, up to a position, are committed at
     * their destinations. Fails when the leadership ends.
     */
    CompletableFuture<Void> delivered(int shard, long position);
  }
}
