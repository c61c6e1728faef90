package io.meshpay.state.rules;

import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.store.SharedEntries;

/**
 * Performs part of a {@link Ledger}'s work on another thread. A vote or execution has three steps:
 * decide, assign a journal position (see {@link Ledger#admitVote}), and apply. Workers can run the
 * first and last steps in parallel, provided that no payment changes an account that another
 * payment reads, and the ledger is not used in the meantime.
 *
 * <p>Workers handle only the fast path: ordinary payments between accounts whose store entries
 * support concurrent access. Refusals, duplicates, conflicts, new entries and payments to other
 * shards are left to the ledger.
 */
public final class ParallelLedgerWorker {
  private final PaymentRules rules;
  private final SharedEntries accounts;
  private final StateDigest digest = new StateDigest();

  ParallelLedgerWorker(PaymentRules rules, SharedEntries accounts) {
    this.rules = rules;
    this.accounts = accounts;
  }

  /** Like {@link Ledger#prefetch}. */
  public void prefetch(TransferOrderDecoder order) {
    accounts.prefetch(order.buffer(), PaymentChange.senderOffset(order));
    accounts.prefetch(order.buffer(), PaymentChange.recipientOffset(order));
  }

  /**
   * Decides like {@link Ledger#vote}.
   *
   * @return false if the ledger must handle the order
   */
  public boolean decideVote(TransferOrderDecoder order, LedgerVerdict verdict) {
    rules.decideVote(accounts, order, false, verdict);
    // Issuing money depends on the accounts of all gateways, so it is left to the ledger.
    return isFastPath(verdict) && verdict.change().isCovered(order);
  }

  /** Decides like {@link Ledger#execute}; returns the same as {@link #decideVote}. */
  public boolean decideExecution(TransferOrderDecoder order, LedgerVerdict verdict) {
    rules.decideExecution(accounts, order, verdict);
    return isFastPath(verdict);
  }

  private boolean isFastPath(LedgerVerdict verdict) {
    return !accounts.hasMissed()
        && verdict.hasChanged()
        && !verdict.isEquivocation()
        && !verdict.change().concernsReservation()
        && !verdict.change().isToOtherShard()
        && !verdict.change().sender().head().hasThawVote();
  }

  /**
   * Applies a decided change at its assigned position.
   *
   * @return false if {@link Ledger#store} must store it
   */
  public boolean applyChange(
      TransferOrderDecoder order, LedgerVerdict verdict, long journalPosition) {
    PaymentChange change = verdict.change();
    change.journalPosition(journalPosition);
    change.apply(order, digest);
    change.store(order, accounts);
    return !accounts.hasMissed();
  }

  /** Returns the digest of the applied changes that the ledger has not merged yet. */
  StateDigest digest() {
    return digest;
  }
}
