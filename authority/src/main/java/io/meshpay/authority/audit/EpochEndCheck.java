package io.meshpay.authority.audit;

import io.meshpay.authority.data.JournalCopy;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares an ended epoch's journal with the opening that follows it. An honest member may have
 * ended behind the opening, or ahead of it by orders that the opening carries. The accounts of
 * several shards are collected while their journals are audited, and compared together.
 */
final class EpochEndCheck {
  /** How an epoch's final accounts relate to the next opening. */
  enum Result {
    OPEN("open", ""),
    EQUAL("equal", "ended with exactly the accounts of the next opening"),
    DIFFERENT(
        "different",
        "ended with other accounts than the next opening: this member was behind or ahead, so its"
            + " history of this epoch is incomplete"),
    UNKNOWN("unknown", "NOT COMPARED with the next opening, which this directory does not have"),
    PARTIAL(
        "unknown",
        "NOT COMPARED with the next opening: a shard is missing, or its replica ends before the"
            + " epoch did; add --data for another machine");

    final String code;
    final String text;

    Result(String code, String text) {
      this.code = code;
      this.text = text;
    }
  }

  private final AuditedEpoch epoch;
  private final @Nullable VerifiedEpochGenesis next;
  private final Set<Order> carried;
  private final @Nullable SavedTreeHead reported;
  private final Map<Integer, SavedTreeHead> reportedHeads = new HashMap<>();
  private final List<EpochState> shardsAtReport = new ArrayList<>();
  private final List<EpochState> shardsAtEnd = new ArrayList<>();

  EpochEndCheck(AuditedEpoch epoch, String authority) throws IOException {
    this.epoch = epoch;
    next = epoch.readNextOpening();
    carried = next == null ? Set.of() : Set.copyOf(next.opening().carried());
    reported =
        next == null
            ? null
            : SavedTreeHead.find(
                SavedTreeHead.of(
                    Objects.requireNonNull(epoch.nextFolder()).resolve(EpochDirectories.OPENING),
                    next.opening(),
                    epoch.committee()),
                authority);
    if (reported != null) {
      ShardHeads shards =
          epoch.shards() == 1
              ? new ShardHeads(List.of(reported.head()))
              : epoch.shardHeads(reported.head());
      for (int shard = 0; shards != null && shard < epoch.shards(); shard++) {
        reportedHeads.put(shard, reported.ofShard(shards, shard));
      }
    }
  }

  /** Returns the tree head of a shard that this authority reported for the next opening, if any. */
  @Nullable SavedTreeHead reportedHead(int shard) {
    return reportedHeads.get(shard);
  }

  /** Returns whether a replica stopped following its leader before the epoch ended. */
  boolean isBehind(JournalCopy copy, long end) throws IOException {
    SavedTreeHead head = reportedHead(copy.shard());
    return copy.isReplica()
        && (end < epoch.finalPosition(copy.shard())
            || (head != null && end < head.head().treeSize()));
  }

  /** Describes a certified payment that the next opening has lost, or returns null. */
  @Nullable String checkExecution(JournalRecord record) {
    if (next == null
        || record.kind() != ChangeKind.EXECUTION
        || record.orderKind() == OrderKind.THAW) { // A change drops a thaw that is not final.
      return null;
    }
    Order order = ProofDocument.order(record);
    return next.includes(order) || carried.contains(order)
        ? null
        : "the next opening neither includes nor carries this certified order, which takes more"
            + " faulty members than the committee tolerates";
  }

  /** Checks the state at the reported tree head against the state that the report names. */
  @Nullable String checkReport(Ledger ledger) {
    SavedTreeHead head = reportedHeads.get(ledger.shard().index());
    if (head == null || head.head().treeSize() != ledger.journalPosition()) {
      return null;
    }
    shardsAtReport.add(EpochState.export(ledger));
    return shardsAtReport.size() < epoch.shards() || hasOpeningAccounts(shardsAtReport)
        ? null
        : "this authority reported the next opening's accounts at this position, but its journal"
            + " yields other accounts";
  }

  /** Records the final state of a shard's journal, unless the replica {@link #isBehind}. */
  void addFinalState(Ledger ledger) {
    if (next != null) {
      shardsAtEnd.add(EpochState.export(ledger));
    }
  }

  /** Compares the final states. Call after each shard's journal is audited. */
  Result compare() {
    if (next == null) {
      return epoch.next() == null ? Result.OPEN : Result.UNKNOWN;
    }
    boolean lacksReport = reported != null && reportedHeads.isEmpty();
    if (shardsAtEnd.size() < epoch.shards() || lacksReport) {
      return Result.PARTIAL;
    }
    return hasOpeningAccounts(shardsAtEnd) ? Result.EQUAL : Result.DIFFERENT;
  }

  /** Describes a result that contradicts the authority's own claim, or returns null. */
  @Nullable String checkClaim(Result ending) {
    return ending == Result.DIFFERENT && epoch.isMarkedComplete()
        ? "the epoch is marked as complete, but its accounts differ from the next opening's"
        : null;
  }

  private boolean hasOpeningAccounts(List<EpochState> shards) {
    return next != null
        && EpochState.merge(shards).accountsHash().equals(next.state().accountsHash());
  }
}
