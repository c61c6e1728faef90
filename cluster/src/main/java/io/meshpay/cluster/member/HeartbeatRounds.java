package io.meshpay.cluster.member;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.rules.StateDigest;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The primary's work for each heartbeat: it reads all shards, checks them for data loss, commits a
 * cut, and sends every machine a {@link Directive}. Confined to the peer protocols' thread.
 *
 * <p><b>Data loss.</b> A position that was reported or cut earlier was committed, so a linearizable
 * read that starts later cannot be below it. A round therefore evaluates only the evidence that it
 * had before it started. A deposed primary or an unavailable shard makes the read fail, which
 * proves nothing.
 *
 * <p><b>An unavailable shard.</b> The member then sends no heartbeats and refuses withdrawals, so
 * the committee counts it as down. The other shards continue to serve transfers.
 */
final class HeartbeatRounds {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatRounds.class);

  /** The state of the peer protocols. */
  interface Peers {
    CommitteeView view();

    boolean hasHeardOfLaterEpoch();

    /** Returns whether the peers have had the chance to return their evidence of data loss. */
    boolean hasEvidence();
  }

  private final LedgerClient client;
  private final int machines;
  private final @Nullable CutLog cuts;
  private final Peers peers;
  private final Consumer<Runnable> thread;
  private final Consumer<String> onDataLoss;

  private boolean isRunning;
  private List<Integer> unavailableShards = List.of();
  private boolean isWithdrawing;
  private List<TransferOrder> preferred = List.of();

  /** The highest position in a heartbeat of this member that a peer has returned. */
  private long reportedPosition;

  /** Whether the machines were asked for that position after the peers had returned it. */
  private boolean isEvidenceCollected;

  private boolean isInformed;

  /**
   * @param cuts null if there is one shard, whose journal needs no cuts
   */
  HeartbeatRounds(
      LedgerClient client,
      int machines,
      @Nullable CutLog cuts,
      Peers peers,
      Consumer<Runnable> thread,
      Consumer<String> onDataLoss) {
    this.client = client;
    this.machines = machines;
    this.cuts = cuts;
    this.peers = peers;
    this.thread = thread;
    this.onDataLoss = onDataLoss;
  }

  /** Returns whether the last round could read every shard. */
  boolean isComplete() {
    return unavailableShards.isEmpty();
  }

  void setWithdrawing(boolean isWithdrawing) {
    this.isWithdrawing = isWithdrawing;
  }

  void prefer(List<TransferOrder> orders) {
    preferred = orders;
  }

  /**
   * Starts a round, unless one is running.
   *
   * @param use receives the member's state once it may be reported
   */
  void run(Consumer<StateSummary> use) {
    if (isRunning) {
      return;
    }
    isRunning = true;
    long evidence = reportedPosition;
    boolean isAllEvidence = isEvidenceCollected;
    var _ =
        client
            .callAll(LedgerCall.SUMMARY)
            .thenAccept(
                shards -> thread.accept(() -> onRead(shards, evidence, isAllEvidence, use)));
  }

  private void onRead(
      SortedMap<Integer, StateSummary> shards,
      long evidence,
      boolean isAllEvidence,
      Consumer<StateSummary> use) {
    unavailableShards =
        IntStream.range(0, client.map().shards())
            .filter(shard -> !shards.containsKey(shard))
            .boxed()
            .toList();
    List<Long> cut = shards.values().stream().map(StateSummary::position).toList();
    long position = CutLog.position(cut);
    boolean isShardBehind = reportShardBehindCut(shards);
    if (isComplete() && position < evidence) {
      onDataLoss.accept(
          ("its data is an older copy: its journal has %d changes, but it previously"
                  + " reported %d to its peers")
              .formatted(position, evidence));
    } else if (isComplete() && !isShardBehind) {
      isInformed |= isAllEvidence;
    }
    if (!isComplete() || isShardBehind) {
      isRunning = false;
      // If its own shard failed, this primary may be deposed, and must not contradict the next.
      if (shards.containsKey(Shards.PRIMARY)) {
        direct(false);
      }
      return;
    }
    CompletableFuture<Void> committed =
        cuts == null ? CompletableFuture.completedFuture(null) : cuts.append(cut);
    StateSummary summary =
        new StateSummary(
            position, StateDigest.sum(shards.values().stream().map(StateSummary::digest).toList()));
    var _ =
        committed.whenComplete((_, failure) -> thread.accept(() -> onCut(summary, failure, use)));
  }

  /** Only rounds append cuts, one at a time, so the last cut precedes this round's read. */
  private boolean reportShardBehindCut(SortedMap<Integer, StateSummary> shards) {
    if (cuts == null) {
      return false;
    }
    for (Map.Entry<Integer, StateSummary> shard : shards.entrySet()) {
      long position = shard.getValue().position();
      long cut = cuts.last().get(shard.getKey());
      if (position < cut) {
        onDataLoss.accept(
            "its data is an older copy: shard %d has %d changes, but it previously had %d"
                .formatted(shard.getKey(), position, cut));
        return true;
      }
    }
    return false;
  }

  private void onCut(
      StateSummary summary, @Nullable Throwable failure, Consumer<StateSummary> use) {
    isRunning = false;
    if (failure != null) {
      LOG.debug("cannot commit a cut, because the leadership has ended", failure);
      return;
    }
    use.accept(summary);
    // The peer protocols publish their view after each task.
    thread.accept(() -> direct(true));
  }

  private void direct(boolean isWhole) {
    boolean hasEvidence = peers.hasEvidence();
    Directive directive =
        new Directive(
            isWhole ? peers.view() : withoutWithdrawals(peers.view()),
            isWhole && isWithdrawing,
            isInformed,
            peers.hasHeardOfLaterEpoch(),
            unavailableShards,
            preferred);
    CompletableFuture<?>[] calls = new CompletableFuture<?>[machines];
    for (int machine = 0; machine < machines; machine++) {
      calls[machine] =
          client
              .callMachine(machine, LedgerCall.DIRECT, directive)
              .thenAccept(echoed ->
                  thread.accept(() -> reportedPosition = Math.max(reportedPosition, echoed)));
    }
    var _ =
        CompletableFuture.allOf(calls)
            .whenComplete((_, _) -> thread.accept(() -> isEvidenceCollected |= hasEvidence));
  }

  private static CommitteeView withoutWithdrawals(CommitteeView view) {
    return new CommitteeView(
        view.contact().allowsWithdrawals() ? ContactState.RECOVERING : view.contact(),
        view.unheard(),
        view.unreachable(),
        view.rolledBack(),
        view.historyGap(),
        view.certificatesFetched());
  }
}
