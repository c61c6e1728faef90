package io.meshpay.state.rules;

import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.store.SharedEntries;

/**
 * Does parts of a {@link Ledger}'s work on another thread. A vote or an execution has three steps:
 * its accounts are looked at, and it is decided; it gets its place among all changes, see {@link
 * Ledger#admitVote}; and it is carried out. The first and the last can be done for many orders side
 * by side, by a helper each, as long as none changes an account that another one looks at, and the
 * ledger isn't used meanwhile.
 *
 * <p>This is for the usual payment between accounts that the store shares with other threads.
 * Whatever else comes is left to the ledger: refusals, repeats, conflicts and new entries.
 */
public final class LedgerHelper {
  private final PaymentRules rules;
  private final SharedEntries accounts;
  private final StateDigest digest = new StateDigest();

  LedgerHelper(PaymentRules rules, SharedEntries accounts) {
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
   * @return false if the order is left to the ledger
   */
  public boolean decideVote(TransferOrderDecoder order, Verdict verdict) {
    rules.decideVote(accounts, order, verdict);
    // Issuing money depends on the accounts of all gateways.
    return isUsual(verdict) && verdict.change().isCovered(order);
  }

  /** Decides like {@link Ledger#execute}; returns the same as {@link #decideVote}. */
  public boolean decideExecution(TransferOrderDecoder order, Verdict verdict) {
    rules.decideExecution(accounts, order, verdict);
    return isUsual(verdict);
  }

  private boolean isUsual(Verdict verdict) {
    return !accounts.hasMissed()
        && verdict.hasChanged()
        && !verdict.isEquivocation()
        && !verdict.change().concernsReservation();
  }

  /**
   * Carries out what was decided and has a place since.
   *
   * @return false if storing it is left to {@link Ledger#store}
   */
  public boolean carryOut(TransferOrderDecoder order, Verdict verdict, long journalPosition) {
    PaymentChange change = verdict.change();
    change.journalPosition(journalPosition);
    change.apply(order, digest);
    change.store(order, accounts);
    return !accounts.hasMissed();
  }

  /** What was carried out, until the ledger takes it over into its own. */
  StateDigest digest() {
    return digest;
  }
}
