package io.meshpay.authority.audit;

import io.meshpay.authority.data.EpochDirectories;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.journal.format.ChangeKind;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.rules.Ledger;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares an ended epoch's journal with the opening that follows it. An honest member may have
 * ended behind the opening, or ahead of it by orders that the opening carries.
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
    UNKNOWN("unknown", "NOT COMPARED with the next opening, which this directory does not have");

    final String code;
    final String text;

    Result(String code, String text) {
      this.code = code;
      this.text = text;
    }
  }

  private final AuditedEpoch epoch;
  private final @Nullable SealedOpening next;
  private final Set<Order> carried;
  private final @Nullable SavedTreeHead reported;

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
  }

  /** Returns the tree head that this authority reported for the next opening, if any. */
  @Nullable SavedTreeHead reportedHead() {
    return reported;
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
    return reported == null
            || reported.head().treeSize() != ledger.journalPosition()
            || hasOpeningAccounts(ledger)
        ? null
        : "this authority reported the next opening's accounts at this position, but its journal"
            + " yields other accounts";
  }

  Result compare(Ledger ledger) {
    if (next == null) {
      return epoch.next() == null ? Result.OPEN : Result.UNKNOWN;
    }
    return hasOpeningAccounts(ledger) ? Result.EQUAL : Result.DIFFERENT;
  }

  private boolean hasOpeningAccounts(Ledger ledger) {
    return next != null
        && EpochState.export(ledger).accountsHash().equals(next.state().accountsHash());
  }
}
