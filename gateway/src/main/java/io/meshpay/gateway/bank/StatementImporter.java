package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BankLineRepository.UnfinishedImport;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.list.ShortHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One import of a statement, in transactions so short that sales continue meanwhile.
 *
 * <pre>
 * match -> store hidden lines ... -> publish them, and book -> book ... -> complete
 * </pre>
 *
 * <ul>
 *   <li>Matching sees all lines of the files, and everybody else sees all of them or none.
 *   <li>Hidden lines are the newest, so the order of the visible ones never changes. An import of
 *       other files therefore discards them first, and one of the same files continues with them.
 *   <li>A step books only if the match is still current; otherwise the import matches again.
 *   <li>After an interruption, what is published but not booked waits as {@link
 *       WaitReason#INTERRUPTED}.
 *   <li>A short statement takes one transaction.
 * </ul>
 */
final class StatementImporter {
  /** A sale needs the ledger about ten times, and may wait for one step each time. */
  static final int STEP_LINES = 200;

  static final int STEP_CREDITS = 50;
  private static final int STEP_WITHDRAWALS = 20;
  private static final int HASH_DIGITS = 32;

  private final BankStatement statement;
  private final PrimaryLedger ledger;
  private final TransactionRunner transactions;
  private final boolean isDryRun;
  private final BankStatement.@Nullable Completion completion;

  // What all attempts have done.
  private final Reconciliation booked = new Reconciliation();
  private final Set<Long> bookedWithdrawals = new HashSet<>();
  private final List<Credit> credited = new ArrayList<>();
  private boolean hasChanges;

  /**
   * @param completion null to leave the credits to the caller
   */
  StatementImporter(
      BankStatement statement,
      PrimaryLedger ledger,
      boolean isDryRun,
      BankStatement.@Nullable Completion completion) {
    this.statement = statement;
    this.ledger = ledger;
    transactions = ledger.transactions();
    this.isDryRun = isDryRun;
    this.completion = completion;
  }

  Reconciliation run() throws LedgerException {
    for (int attempts = 1; ; attempts++) {
      try {
        Reconciliation result = new Reconciliation();
        Attempt attempt = new Attempt(statement.match(ledger, result), result.keyedCredits());
        requireWithinTotal(CreditLimits.large(result.keyedCredits()));
        boolean isDone;
        do {
          isDone =
              isDryRun
                  ? transactions.preview(attempt::book)
                  : transactions.atomically(attempt::step);
        } while (!isDone);
        result.addAll(booked);
        return result;
      } catch (WaitingList.StaleException e) {
        e.allowRetry(attempts);
      }
    }
  }

  /** Published lines cannot be taken back, so no later step may be refused. */
  private void requireWithinTotal(List<Credit> large) throws LedgerException {
    if (!large.isEmpty()) {
      var _ = transactions.preview(() -> ledger.book(large, Channel.BANK));
    }
  }

  /** The steps that follow from one match. Each returns whether it was the last. */
  private final class Attempt {
    private final WaitingList list;
    private final BankLineRepository repository;
    private final String files;
    private final Deque<Long> withdrawals;
    private final Deque<Credit> credits;
    private boolean hasHiddenLines;
    private boolean isPublished;

    Attempt(WaitingList list, List<Credit> due) {
      this.list = list;
      repository = list.repository;
      String reports =
          list.unstored.stream().map(BankLine::report).distinct().collect(Collectors.joining());
      files = ShortHash.of(reports + list.unstored.size(), HASH_DIGITS);
      withdrawals = new ArrayDeque<>(list.payouts.matched());
      withdrawals.removeIf(bookedWithdrawals::contains);
      credits = new ArrayDeque<>(completion == null ? List.of() : due);
    }

    boolean step() throws LedgerException {
      if (!isPublished && storeHidden()) {
        return false;
      }
      list.requireCurrent();
      if (!isPublished) {
        publish();
      }
      boolean isLast = book();
      list.stamp = repository.stamp();
      if (isLast && completion != null) {
        completion.run(credited, hasChanges);
      }
      return isLast;
    }

    /** Returns false once the lines that are left fit into the step that publishes them. */
    private boolean storeHidden() throws LedgerException {
      if (repository.lastLine() != list.stamp.lastLine()) {
        throw new WaitingList.StaleException();
      }
      UnfinishedImport unfinished = repository.unfinished();
      if (unfinished != null && !unfinished.files().equals(files)) {
        if (hasHiddenLines) {
          throw new LedgerException(
              "another import has interrupted this one; repeat it when that has finished", null);
        }
        if (!unfinished.files().isEmpty()) {
          booked.problem(
              "an unfinished import of %,d entries was discarded; import its files again, unless these replace them"
                  .formatted(unfinished.total()));
        }
        repository.discard(unfinished, STEP_LINES);
        return true;
      }
      int from = unfinished == null ? 0 : unfinished.stored();
      int total = list.unstored.size();
      // Earlier releases would take a part of a file for the whole.
      if (total - from <= STEP_LINES || !repository.allowsLevel3()) {
        return false;
      }
      repository.setUnfinished(new UnfinishedImport(files, from + STEP_LINES, total));
      repository.add(list.unstored.subList(from, from + STEP_LINES));
      hasHiddenLines = true;
      return true;
    }

    private void publish() throws LedgerException {
      UnfinishedImport own = repository.unfinished();
      repository.add(list.unstored.subList(own == null ? 0 : own.stored(), list.unstored.size()));
      if (own != null) {
        repository.finishImport();
      }
      hasChanges |= repository.addBalances(statement.contents.balances) || !list.unstored.isEmpty();
      isPublished = true;
    }

    boolean book() throws LedgerException {
      for (int i = 0; i < STEP_WITHDRAWALS && !withdrawals.isEmpty(); i++) {
        bookedWithdrawals.add(withdrawals.getFirst());
        hasChanges |= list.payouts.book(withdrawals.removeFirst(), booked);
      }
      for (int i = 0; i < STEP_CREDITS && !credits.isEmpty(); i++) {
        Credit credit = credits.removeFirst();
        CreditBooking booking = ledger.book(List.of(credit), Channel.BANK).getFirst();
        hasChanges = true;
        if (booking.isNew()) {
          credited.add(credit);
        } else if (!booking.credit().equals(credit)) {
          booked.problem("another credit has the idempotency key " + credit.requestId());
        }
      }
      return withdrawals.isEmpty() && credits.isEmpty();
    }
  }
}
