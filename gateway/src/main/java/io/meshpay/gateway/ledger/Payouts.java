package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.Payout.Payer;
import io.meshpay.gateway.ledger.Payout.State;
import io.meshpay.gateway.ledger.Posting.Kind;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The attempts to pay withdrawals, and the only code that marks one as paid or unpaid.
 *
 * <pre>
 * {@link #order} -> OPEN -a debit, or {@link #confirm}-> DONE <- {@link #reserve}, {@link #record}
 * OPEN -a return, or {@link #fail}-> FAILED <-a return- DONE
 * FAILED -a debit, while no other attempt is live-> DONE
 * </pre>
 *
 * <ul>
 *   <li>A withdrawal has at most one live attempt, which is one that has not failed. Inserting it
 *       is the only permission to pay.
 *   <li>A debit or a return changes only the attempt that it names, and only the number of each
 *       counts. Statements can therefore be imported repeatedly and in any order.
 *   <li>A person can supply a debit or a return, with a mark or by {@link #link}. All of one kind
 *       count as one, and the bank's own entries replace a mark.
 *   <li>Money that has left by any other attempt, or for a voided withdrawal, is an overpayment.
 *   <li>Each change commits together with its postings.
 * </ul>
 */
public final class Payouts {
  /** The key of an entry that a person has asserted without a statement. */
  private static final String MARKED = "marked";

  /** The key of a statement's entry that a person has assigned to the attempt. */
  private static final String LINKED = "linked";

  private static final String SELECT =
      """
      SELECT payout.*,
        (SELECT COUNT(DISTINCT REPLACE(entry_key, 'marked', 'linked')) FROM payout_entry WHERE payout_id = payout.id AND kind = 'payment') AS debits,
        (SELECT COUNT(DISTINCT REPLACE(entry_key, 'marked', 'linked')) FROM payout_entry WHERE payout_id = payout.id AND kind = 'return') AS returns
      FROM payout WHERE %s\
      """;

  private static final String OF_WITHDRAWAL = SELECT.formatted("withdrawal_id = ? ORDER BY id");

  private final TransactionRunner transactions;
  private final LongSupplier clockMillis;

  Payouts(TransactionRunner transactions, LongSupplier clockMillis) {
    this.transactions = transactions;
    this.clockMillis = clockMillis;
  }

  /** Returns the attempts to pay a withdrawal, oldest first. */
  public List<Payout> of(long withdrawalId) throws LedgerException {
    return transactions.read(connection -> of(connection, withdrawalId));
  }

  /** Returns a withdrawal's live attempt, or null. */
  public @Nullable Payout live(long withdrawalId) throws LedgerException {
    return live(of(withdrawalId));
  }

  /** Returns the open attempts of a bank order. */
  public List<Payout> openIn(String bankOrder) throws LedgerException {
    return transactions.query(
        SELECT.formatted("state = 'OPEN' AND bank_order = ? ORDER BY id"),
        Payouts::payout,
        bankOrder);
  }

  /** Returns the ids of the withdrawals that have had attempts, all of which have failed. */
  public Set<Long> withOnlyFailedAttempts() throws LedgerException {
    String sql =
        "SELECT withdrawal_id FROM payout WHERE state = 'FAILED' EXCEPT SELECT withdrawal_id FROM payout WHERE state <> 'FAILED'";
    return Set.copyOf(transactions.query(sql, row -> row.getLong(1)));
  }

  /** Returns all attempts to pay by bank, oldest first. */
  public List<Payout> transfers() throws LedgerException {
    return BankLineRepository.paged(
        transactions, SELECT.formatted("channel = ?"), Payouts::payout, Channel.BANK.name());
  }

  /** Returns the transfers with a number, or the one with an id that has none; newest first. */
  public List<Payout> transfers(long number, long id) throws LedgerException {
    String condition =
        "channel = 'BANK' AND number = ? AND (number > 0 OR id = ?) ORDER BY id DESC";
    return transactions.query(SELECT.formatted(condition), Payouts::payout, number, id);
  }

  /** Returns the recipient that an attempt had when it was made. */
  public String payee(Payout attempt) throws LedgerException {
    String sql = "SELECT payee FROM payout WHERE id = ?";
    return transactions.query(sql, row -> row.getString(1), attempt.id()).getFirst();
  }

  /** Returns a test for the entries that have been {@linkplain #book booked} until now. */
  public Predicate<BankEntry> bookedEntries() throws LedgerException {
    String sql =
        "SELECT entry_key || ' ' || CASE is_ambiguous WHEN 1 THEN 'any' ELSE CAST(number AS TEXT) END FROM payout_entry JOIN payout ON payout.id = payout_id";
    Set<String> keys = new HashSet<>(transactions.query(sql, row -> row.getString(1)));
    return each ->
        keys.contains(each.key() + " " + each.number()) || keys.contains(each.key() + " any");
  }

  /** Returns the bank's references of the debits and returns of a withdrawal. */
  public List<String> bankReferences(long withdrawalId) throws LedgerException {
    return transactions.query(
        "SELECT payout_entry.reference FROM payout_entry JOIN payout ON payout.id = payout_id WHERE withdrawal_id = ? ORDER BY payout_entry.id",
        row -> row.getString(1),
        withdrawalId);
  }

  /**
   * Grants one caller the payment of a withdrawal, which counts as made from now on.
   *
   * @return false if it is not payable, is in a bank order, or is a transfer to a suspended payee
   */
  public boolean reserve(long withdrawalId, Payer payer) throws LedgerException {
    return transactions.commit(connection -> {
      if (!isFree(connection, withdrawalId)) {
        return false;
      }
      Payees.Payee payee =
          Payees.of(connection, row(connection, withdrawalId).withdrawal().account()).orElse(null);
      if (payee != null && payer.channel() == Channel.BANK) {
        if (payee.isSuspended()) {
          return false;
        }
        setRecipient(connection, withdrawalId, payee.recipient());
      }
      insert(connection, withdrawalId, 0, payer, "", State.DONE);
      rebalance(connection, withdrawalId);
      return true;
    });
  }

  /**
   * Records a payment that has been made without {@link #reserve}, even if the withdrawal is on
   * hold. An open bank transfer fails, so that its debit would be an overpayment.
   *
   * @return false if the withdrawal is neither payable nor on hold
   */
  public boolean record(long withdrawalId, Payer payer) throws LedgerException {
    return transactions.commit(connection -> {
      if (!isOwed(row(connection, withdrawalId))) {
        return false;
      }
      replaceLive(connection, withdrawalId, payer);
      return true;
    });
  }

  /**
   * Pays a {@link KeptWithdrawal} to the organiser, or takes that back if it is voided after all.
   * It runs in the transaction that stores the outcome, so such a withdrawal is never payable.
   */
  void keep(Connection connection, long withdrawalId, WithdrawalRecord outcome)
      throws SQLException {
    KeptWithdrawal kept = KeptWithdrawal.of(outcome.recipient());
    if (kept == null) {
      return;
    }
    Payout live = live(of(connection, withdrawalId));
    if (live == null && !outcome.isVoided()) {
      insert(connection, withdrawalId, 0, kept.payer(), "", State.DONE);
    } else if (live != null && outcome.isVoided() && live.payer().equals(kept.payer())) {
      setState(connection, live, State.FAILED);
    }
    rebalance(connection, withdrawalId);
  }

  /** Moves a payout that has been made to the payer who has turned out to have made it. */
  public void reassign(long withdrawalId, Payer payer) throws LedgerException {
    var _ =
        transactions.commit(connection -> {
          replaceLive(connection, withdrawalId, payer);
          return true;
        });
  }

  /** A payout that has been made keeps its time. */
  private void replaceLive(Connection connection, long withdrawalId, Payer payer)
      throws SQLException {
    Payout live = live(of(connection, withdrawalId));
    if (live != null) {
      setState(connection, live, State.FAILED);
    }
    long id = insert(connection, withdrawalId, 0, payer, "", State.DONE);
    if (live != null && live.doneMillis() != null) {
      Sql.update(
          connection, "UPDATE payout SET done_millis = ? WHERE id = ?", live.doneMillis(), id);
    }
    rebalance(connection, withdrawalId);
  }

  /**
   * Opens a bank transfer of a withdrawal to the recipient that it names.
   *
   * @return the number for its EndToEndId
   * @throws IllegalStateException if it is not payable, or is in a bank order
   */
  public long order(BookedWithdrawal withdrawal, String bankOrder, String caller)
      throws LedgerException {
    long id = withdrawal.id();
    return transactions.commit(connection -> {
      if (!isFree(connection, id)) {
        throw new IllegalStateException("withdrawal " + id + " cannot be ordered");
      }
      long number = nextNumber(connection, id);
      setRecipient(connection, id, withdrawal.withdrawal().recipient());
      insert(connection, id, number, new Payer(Channel.BANK, caller, ""), bankOrder, State.OPEN);
      rebalance(connection, id);
      return number;
    });
  }

  /**
   * The first transfer has the withdrawal's number. A restore may have lost transfers, so all
   * others take a number from the clock, which a lost one is unlikely to have had.
   */
  private long nextNumber(Connection connection, long withdrawalId) throws SQLException {
    long highest = of(connection, withdrawalId).stream().mapToLong(Payout::number).max().orElse(0);
    boolean wasHeld =
        !Sql.query(
                connection,
                "SELECT 1 FROM withdrawal WHERE id = ? AND held_millis IS NOT NULL",
                _ -> true,
                withdrawalId)
            .isEmpty();
    return highest == 0 && !wasHeld
        ? withdrawalId
        : Math.max(
            Math.max(highest, withdrawalId) + 1,
            TimeUnit.MILLISECONDS.toSeconds(clockMillis.getAsLong()));
  }

  /** Records that the bank has executed a transfer; false if it is no longer open, or not owed. */
  public boolean confirm(Payout transfer, String reference) throws LedgerException {
    return transactions.commit(connection -> {
      if (!isOpen(connection, transfer) || !isOwed(row(connection, transfer.withdrawalId()))) {
        return false;
      }
      setReference(connection, transfer, reference);
      setState(connection, transfer, State.DONE);
      rebalance(connection, transfer.withdrawalId());
      return true;
    });
  }

  /**
   * Records that the bank will not execute a transfer; false if it is no longer open, or on hold.
   */
  public boolean fail(Payout transfer) throws LedgerException {
    return transactions.commit(connection -> {
      if (!isOpen(connection, transfer) || !row(connection, transfer.withdrawalId()).isPayable()) {
        return false;
      }
      setState(connection, transfer, State.FAILED);
      rebalance(connection, transfer.withdrawalId());
      return true;
    });
  }

  /**
   * Records that a transfer was rejected or has come back, whatever its state.
   *
   * @param transfer as read in this transaction, as for the next three methods
   * @return false if it has already failed, or was debited twice, which only a statement can settle
   */
  public boolean markFailed(Payout transfer) throws LedgerException {
    boolean isMarkable =
        transfer.state() == State.OPEN
            || (transfer.payments() == 1 && !entryKeys(transfer, true).contains(LINKED));
    return isMarkable
        && change(
            transfer,
            connection -> {
              removeEntry(connection, transfer.id(), false, MARKED);
              return addEntry(connection, transfer.id(), mark(true), MARKED);
            });
  }

  /**
   * Records that a failed transfer was paid after all. Beside a later attempt, it is an
   * overpayment.
   *
   * @return false if it has not failed, or a statement shows its return
   */
  public boolean markPaid(Payout transfer) throws LedgerException {
    boolean isMarkable =
        !transfer.isLive()
            && transfer.payments() == 0
            && shown(transfer, true) < Math.max(1, transfer.debits());
    return isMarkable
        && change(
            transfer,
            connection -> {
              removeEntry(connection, transfer.id(), true, MARKED);
              if (transfer.debits() > 0) {
                return 0;
              }
              if (live(of(connection, transfer.withdrawalId())) != null) {
                return addEntry(connection, transfer.id(), mark(false), MARKED);
              }
              // Release 1.1.0 would count a mark and the bank's debit as two payments.
              setState(connection, transfer, State.DONE);
              return 0;
            });
  }

  /** Returns whether only a mark says that a transfer has failed, so its return may still come. */
  public boolean isMarkedFailed(Payout transfer) throws LedgerException {
    return entryKeys(transfer, true).equals(List.of(MARKED));
  }

  /** Books an entry that a person has assigned to a transfer; false if that has such an entry. */
  public boolean link(Payout transfer, BankEntry entry) throws LedgerException {
    long debits = shown(transfer, false);
    long returns = shown(transfer, true);
    boolean isMissing = entry.isReturn() ? returns < Math.max(1, debits) : debits <= returns;
    return isMissing
        && !entryKeys(transfer, entry.isReturn()).contains(LINKED)
        && change(
            transfer,
            connection -> {
              if (!entry.isReturn()) {
                removeEntry(connection, transfer.id(), true, MARKED);
              }
              return addEntry(connection, transfer.id(), entry, LINKED);
            });
  }

  /**
   * Undoes {@link #link}. Without other entries, the transfer gets back the state that it had. If a
   * later attempt has taken its place, it counts as an overpayment instead.
   */
  public void unlink(Payout transfer, boolean isReturn, State before) throws LedgerException {
    var _ =
        change(
            transfer,
            connection -> {
              removeEntry(connection, transfer.id(), isReturn, LINKED);
              List<Payout> attempts = of(connection, transfer.withdrawalId());
              if (attempts.stream()
                  .anyMatch(each -> each.id() == transfer.id() && each.hasEntries())) {
                return 0;
              }
              if (before != State.FAILED && !transfer.isLive() && live(attempts) != null) {
                return addEntry(connection, transfer.id(), mark(false), MARKED);
              }
              if (before != transfer.state()) {
                setState(connection, transfer, before);
              }
              return 0;
            });
  }

  private boolean change(Payout transfer, TransactionRunner.Work<Integer> work)
      throws LedgerException {
    return transactions.commit(connection -> {
      var _ = work.run(connection);
      rebalance(connection, transfer.withdrawalId());
      return true;
    });
  }

  /** A mark has no day, and so must never seem to follow a debit. */
  private static BankEntry mark(boolean isReturn) {
    return new BankEntry(isReturn, 0, MARKED, List.of(""), LocalDate.of(1, 1, 1));
  }

  /** Counts the debits or returns of a transfer that statements show. */
  private long shown(Payout transfer, boolean isReturn) throws LedgerException {
    return entryKeys(transfer, isReturn).stream().filter(each -> !each.equals(MARKED)).count();
  }

  private List<String> entryKeys(Payout transfer, boolean isReturn) throws LedgerException {
    String sql = "SELECT entry_key FROM payout_entry WHERE payout_id = ? AND kind = ?";
    return transactions.query(sql, row -> row.getString(1), transfer.id(), kind(isReturn));
  }

  private static int addEntry(Connection connection, long payoutId, BankEntry entry, String key)
      throws SQLException {
    return Sql.update(
        connection,
        "INSERT INTO payout_entry (payout_id, kind, entry_key, reference, booking_day) VALUES (?, ?, ?, ?, ?)",
        payoutId,
        kind(entry.isReturn()),
        key,
        entry.reference(),
        entry.bookingDay().toString());
  }

  private static void removeEntry(
      Connection connection, long payoutId, boolean isReturn, String key) throws SQLException {
    String sql = "DELETE FROM payout_entry WHERE payout_id = ? AND kind = ? AND entry_key = ?";
    Sql.update(connection, sql, payoutId, kind(isReturn), key);
  }

  private static String kind(boolean isReturn) {
    return isReturn ? "return" : "payment";
  }

  /** Books a debit or a return, whatever the withdrawal's state, because the money has moved. */
  public BankEntryResult book(long withdrawalId, BankEntry entry) throws LedgerException {
    return transactions.commit(connection -> book(connection, withdrawalId, entry));
  }

  private BankEntryResult book(Connection connection, long withdrawalId, BankEntry entry)
      throws SQLException {
    List<Payout> attempts = of(connection, withdrawalId);
    String kind = kind(entry.isReturn());
    Payout named =
        attempts.reversed().stream()
            .filter(each -> each.number() == entry.number() && each.number() != 0)
            .findFirst()
            .orElse(null);
    for (Payout each : attempts) {
      boolean mayHaveIt = each.number() == entry.number() || (named == null && each.isAmbiguous());
      if (mayHaveIt
          && !Sql.query(
                  connection,
                  "SELECT 1 FROM payout_entry WHERE payout_id = ? AND kind = ? AND entry_key = ?",
                  _ -> true,
                  each.id(),
                  kind,
                  entry.key())
              .isEmpty()) {
        return BankEntryResult.KNOWN;
      }
    }
    BookedWithdrawal before = row(connection, withdrawalId);
    Payout live = live(attempts);
    long target = target(connection, withdrawalId, named, live, entry);
    // A return confirms the mark of a failure. A debit refutes it, until its return is read.
    removeEntry(connection, target, true, MARKED);
    addEntry(connection, target, entry, entry.key());
    if (!entry.isReturn()) {
      removeEntry(connection, target, false, MARKED);
      Sql.update(
          connection,
          "UPDATE payout SET reference = ? WHERE id = ? AND state <> 'DONE'",
          entry.reference(),
          target);
    }
    rebalance(connection, withdrawalId);

    Payout liveAfter = live(of(connection, withdrawalId));
    if (liveAfter == null) {
      boolean hasEnded = live != null || (entry.isReturn() && named == null);
      return hasEnded && !before.withdrawal().isVoided()
          ? BankEntryResult.OWED_AGAIN
          : BankEntryResult.RECORDED;
    }
    if (entry.isReturn() || liveAfter.id() != target) {
      return BankEntryResult.RECORDED;
    }
    if (live == null || live.state() == State.OPEN) {
      return isOwed(before) ? BankEntryResult.PAID : BankEntryResult.NOT_OWED;
    }
    boolean isProven =
        live.hasEntries()
            || !live.bankOrder().isEmpty()
            || entry.hasReference(live.payer().reference());
    return isProven ? BankEntryResult.RECORDED : BankEntryResult.ASSUMED;
  }

  /** Returns the id of the attempt that an entry concerns. It adds one that a restore has lost. */
  private long target(
      Connection connection,
      long withdrawalId,
      @Nullable Payout named,
      @Nullable Payout live,
      BankEntry entry)
      throws SQLException {
    // Version 1.0 may have read a return before its debit, and then ordered this number again.
    for (Payout each : of(connection, withdrawalId)) {
      if (!entry.isReturn()
          && !each.isLive()
          && each.number() == entry.number()
          && each.returns() > each.debits()
          && !Sql.query(
                  connection,
                  "SELECT 1 FROM payout_entry WHERE payout_id = ? AND kind = 'return' AND booking_day >= ?",
                  _ -> true,
                  each.id(),
                  entry.bookingDay().toString())
              .isEmpty()) {
        return each.id();
      }
    }
    // Somebody has recorded a transfer without a statement, and no number says which one it was.
    if (live != null
        && live.payer().channel() == Channel.BANK
        && !live.hasEntries()
        && (live.number() == 0 || live.isAmbiguous())) {
      boolean isSame = entry.hasReference(live.payer().reference());
      if (named == null) {
        Sql.update(
            connection,
            "UPDATE payout SET number = ?, is_ambiguous = ? WHERE id = ?",
            entry.number(),
            isSame && !live.isAmbiguous() ? 0 : 1,
            live.id());
        return live.id();
      }
      if (isSame && live.number() == 0) {
        setState(connection, live, State.FAILED);
      }
    }
    if (named == null
        && live != null
        && live.isAmbiguous()
        && live.payer().channel() == Channel.BANK) {
      return live.id();
    }
    return named != null
        ? named.id()
        : insert(
            connection,
            withdrawalId,
            entry.number(),
            new Payer(Channel.BANK, "", ""),
            "",
            State.FAILED);
  }

  /**
   * Derives the states of a withdrawal's attempts from their entries, posts what has changed, and
   * updates the summary.
   */
  void rebalance(Connection connection, long withdrawalId) throws SQLException {
    List<Payout> attempts = of(connection, withdrawalId);
    Payout live = live(attempts);
    if (live != null && live.hasEntries() && live.payments() == 0) {
      setState(connection, live, State.FAILED);
      if (live.isAmbiguous()) {
        // The return may be that of an earlier transfer with this number, so a person must look.
        Sql.update(
            connection,
            "UPDATE withdrawal SET hold = 'UNVERIFIED' WHERE id = ? AND hold = 'NONE' AND outcome = 'settled'",
            withdrawalId);
      }
      live = null;
    }
    if (live == null) {
      live =
          attempts.stream()
              .filter(each -> each.hasEntries() && each.payments() > 0)
              .findFirst()
              .orElse(null);
    }
    if (live != null && live.payments() > 0 && live.state() != State.DONE) {
      setState(connection, live, State.DONE);
    }

    WithdrawalRecord withdrawal = row(connection, withdrawalId).withdrawal();
    Long paidMillis = null;
    String reference = "";
    for (Payout each : of(connection, withdrawalId)) {
      boolean isPayout = each.state() == State.DONE && !withdrawal.isVoided();
      post(connection, each, withdrawal, isPayout ? 1 : 0);
      if (isPayout) {
        paidMillis = each.doneMillis();
        reference = each.payer().reference();
      } else if (each.state() == State.OPEN) {
        reference = each.bankOrder();
      }
    }
    Sql.update(
        connection,
        "UPDATE withdrawal SET paid_millis = ?, reference = ? WHERE id = ?",
        paidMillis,
        reference,
        withdrawalId);
  }

  private void post(Connection connection, Payout attempt, WithdrawalRecord withdrawal, int payouts)
      throws SQLException {
    int overpayments = attempt.payments() - payouts;
    if (payouts == attempt.postedPayouts() && overpayments == attempt.postedOverpayments()) {
      return;
    }
    Payer payer = attempt.payer();
    Kind kind =
        withdrawal.isCorrection() && payer.channel() != Channel.BANK
            ? Kind.CORRECTION
            : Kind.PAYOUT;
    long nowMillis = clockMillis.getAsLong();
    for (Posting each :
        List.of(
            new Posting(
                kind,
                payer.channel(),
                Posting.PAYOUTS_DUE,
                payer.source(),
                withdrawal.token(),
                withdrawal.amount() * (payouts - attempt.postedPayouts()),
                nowMillis),
            new Posting(
                Kind.OVERPAYMENT,
                payer.channel(),
                Posting.OVERPAYMENTS,
                payer.source(),
                withdrawal.token(),
                Math.multiplyExact(
                    withdrawal.amount(), overpayments - attempt.postedOverpayments()),
                nowMillis))) {
      Journal.post(connection, each, null, attempt.withdrawalId(), null);
    }
    Sql.update(
        connection,
        "UPDATE payout SET posted_payouts = ?, posted_overpayments = ? WHERE id = ?",
        payouts,
        overpayments,
        attempt.id());
  }

  private static BookedWithdrawal row(Connection connection, long withdrawalId)
      throws SQLException {
    return WithdrawalRepository.row(connection, withdrawalId);
  }

  private static boolean isOwed(BookedWithdrawal withdrawal) {
    return withdrawal.isPayable() || withdrawal.state() == BookedWithdrawal.State.HELD;
  }

  private static boolean isFree(Connection connection, long withdrawalId) throws SQLException {
    return row(connection, withdrawalId).isPayable() && live(of(connection, withdrawalId)) == null;
  }

  private static boolean isOpen(Connection connection, Payout transfer) throws SQLException {
    return of(connection, transfer.withdrawalId()).stream()
        .anyMatch(each -> each.id() == transfer.id() && each.state() == State.OPEN);
  }

  private long insert(
      Connection connection,
      long withdrawalId,
      long number,
      Payer payer,
      String bankOrder,
      State state)
      throws SQLException {
    return Sql.query(
            connection,
            """
            INSERT INTO payout (withdrawal_id, number, channel, source, payee, bank_order, reference, caller, state, done_millis)
            VALUES (?, ?, ?, ?, (SELECT recipient FROM withdrawal WHERE id = ?), ?, ?, ?, ?, ?) RETURNING id\
            """,
            row -> row.getLong(1),
            withdrawalId,
            number,
            payer.channel().name(),
            payer.source(),
            withdrawalId,
            bankOrder,
            payer.reference(),
            payer.caller(),
            state.name(),
            doneMillis(state))
        .getFirst();
  }

  private void setState(Connection connection, Payout attempt, State state) throws SQLException {
    Sql.update(
        connection,
        "UPDATE payout SET state = ?, done_millis = ? WHERE id = ?",
        state.name(),
        doneMillis(state),
        attempt.id());
  }

  private @Nullable Long doneMillis(State state) {
    return state == State.DONE ? clockMillis.getAsLong() : null;
  }

  private static void setRecipient(Connection connection, long withdrawalId, String recipient)
      throws SQLException {
    Sql.update(
        connection, "UPDATE withdrawal SET recipient = ? WHERE id = ?", recipient, withdrawalId);
  }

  private static void setReference(Connection connection, Payout attempt, String reference)
      throws SQLException {
    Sql.update(connection, "UPDATE payout SET reference = ? WHERE id = ?", reference, attempt.id());
  }

  private static @Nullable Payout live(List<Payout> attempts) {
    return attempts.stream().filter(Payout::isLive).findAny().orElse(null);
  }

  private static List<Payout> of(Connection connection, long withdrawalId) throws SQLException {
    return Sql.query(connection, OF_WITHDRAWAL, Payouts::payout, withdrawalId);
  }

  private static Payout payout(ResultSet row) throws SQLException {
    return new Payout(
        row.getLong("id"),
        row.getLong("withdrawal_id"),
        row.getLong("number"),
        new Payer(
            Channel.valueOf(row.getString("channel")),
            row.getString("source"),
            row.getString("caller"),
            row.getString("reference")),
        row.getString("bank_order"),
        State.valueOf(row.getString("state")),
        row.getInt("is_ambiguous") == 1,
        Sql.nullableLong(row, "done_millis"),
        row.getInt("debits"),
        row.getInt("returns"),
        row.getInt("posted_payouts"),
        row.getInt("posted_overpayments"));
  }
}
