package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.BookedWithdrawal.Hold;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores the withdrawals in the gateway's ledger. Each withdrawal gets exactly one outcome, settled
 * or voided. If several gateways are asked to settle or void it, the first outcome stored wins.
 *
 * <p>Its SQL works on both SQLite and PostgreSQL.
 */
public final class WithdrawalRepository {
  private static final String VOIDED = "voided";

  static final String UNPAID = "outcome = 'settled' AND paid_millis IS NULL";
  static final String PAYABLE = UNPAID + " AND told_millis IS NOT NULL AND hold = 'NONE'";
  static final String HELD = UNPAID + " AND told_millis IS NOT NULL AND hold = 'UNVERIFIED'";
  static final String CONTRADICTED = "hold = 'CONTRADICTED'";

  private final TransactionRunner transactions;
  private final LongSupplier clockMillis;
  private final Payouts payouts;

  WithdrawalRepository(TransactionRunner transactions, Payouts payouts, LongSupplier clockMillis) {
    this.payouts = payouts;
    this.transactions = transactions;
    this.clockMillis = clockMillis;
  }

  /**
   * Stores the outcome of a withdrawal, unless it already has one. A settled one is put on hold
   * while {@linkplain RecoveryRepository#openGap a gap is open}.
   *
   * @return the stored withdrawal
   */
  public BookedWithdrawal recordOutcome(WithdrawalRecord requested) throws LedgerException {
    return add(requested, false);
  }

  /**
   * Books a receipt from the mesh, unless the withdrawal is already booked. A settled one is put on
   * hold, because it may have been paid before a restore or from another ledger.
   *
   * @return the stored withdrawal
   */
  public BookedWithdrawal adopt(WithdrawalRecord found) throws LedgerException {
    return add(found, true);
  }

  private BookedWithdrawal add(WithdrawalRecord requested, boolean isAdopted)
      throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    return transactions.commit(connection -> {
      Long id = insert(connection, requested, nowMillis);
      if (id != null && !requested.isVoided()) {
        post(connection, id, requested, 1, nowMillis);
        payouts.keep(connection, id, requested);
        String isInGap = "id = ? AND EXISTS (" + RecoveryRepository.GAP + ")";
        update(connection, "hold = 'UNVERIFIED', held_millis = ?", isInGap, nowMillis, id);
      }
      if (id != null && isAdopted) {
        storeMeshReceipt(connection, id, requested, nowMillis);
      }
      return select(
              connection, "account = ? AND number = ?", 1, requested.account(), requested.number())
          .getFirst();
    });
  }

  private static void storeMeshReceipt(
      Connection connection, long id, WithdrawalRecord found, long nowMillis) throws SQLException {
    update(
        connection,
        "outcome = ?, gateway = ?, receipt = ?, told_millis = ?, hold = ?, held_millis = ?",
        "id = ?",
        outcome(found),
        found.gateway(),
        found.receipt(),
        nowMillis,
        (found.isVoided() ? Hold.NONE : Hold.UNVERIFIED).name(),
        nowMillis,
        id);
  }

  private static String outcome(WithdrawalRecord withdrawal) {
    return withdrawal.isVoided() ? VOIDED : "settled";
  }

  /** Inserts a withdrawal and returns its id, or null if it already exists. */
  private static @Nullable Long insert(
      Connection connection, WithdrawalRecord requested, long nowMillis) throws SQLException {
    List<Long> inserted =
        Sql.query(
            connection,
            """
            INSERT INTO withdrawal (account, number, token, amount, recipient, outcome, gateway,
              certificate, receipt, ended_millis)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            ON CONFLICT (account, number) DO NOTHING RETURNING id\
            """,
            row -> row.getLong(1),
            requested.account(),
            requested.number(),
            requested.token(),
            requested.amount(),
            requested.recipient(),
            outcome(requested),
            requested.gateway(),
            requested.certificate(),
            requested.receipt(),
            nowMillis);
    return inserted.isEmpty() ? null : inserted.getFirst();
  }

  /**
   * Returns the stored withdrawal with this account and sequence number; null if it has no outcome
   * yet.
   */
  public @Nullable BookedWithdrawal find(String account, long number) throws LedgerException {
    List<BookedWithdrawal> found = list("account = ? AND number = ?", 1, account, number);
    return found.isEmpty() ? null : found.getFirst();
  }

  /**
   * Returns withdrawals in booking order. The result can be consumed as a feed, because no
   * withdrawal is inserted between them later.
   *
   * @param id the last id that the caller has seen; 0 for none
   */
  public List<BookedWithdrawal> after(long id, int withdrawalsMax) throws LedgerException {
    return list("id > ?", withdrawalsMax, id);
  }

  /**
   * Returns one payer's withdrawals in booking order, whatever their state.
   *
   * @param id the last id that the caller has seen; 0 for none
   */
  public List<BookedWithdrawal> ofAccount(String account, long id, int withdrawalsMax)
      throws LedgerException {
    return list("account = ? AND id > ?", withdrawalsMax, account, id);
  }

  /**
   * Returns the withdrawals that may be paid now (settled, acknowledged, unpaid and not on hold),
   * oldest first.
   */
  public List<BookedWithdrawal> payable(int withdrawalsMax) throws LedgerException {
    return list(PAYABLE, withdrawalsMax);
  }

  /**
   * Returns all settled and unpaid withdrawals, payable or not, and all contradicted ones, oldest
   * first.
   */
  public List<BookedWithdrawal> unpaid(int withdrawalsMax) throws LedgerException {
    return list("(" + UNPAID + ") OR " + CONTRADICTED, withdrawalsMax);
  }

  /**
   * Returns the withdrawals whose receipts no quorum is known to have acknowledged, oldest first.
   */
  public List<BookedWithdrawal> unacknowledged(int withdrawalsMax) throws LedgerException {
    return list("told_millis IS NULL AND hold <> 'CONTRADICTED'", withdrawalsMax);
  }

  /** Returns the payable withdrawals after an id that are in no bank order, oldest first. */
  public List<BookedWithdrawal> unordered(long afterId, int withdrawalsMax) throws LedgerException {
    return list(PAYABLE + " AND COALESCE(reference, '') = '' AND id > ?", withdrawalsMax, afterId);
  }

  /** Returns the withdrawal with this ledger id; null if there is none. */
  public @Nullable BookedWithdrawal find(long id) throws LedgerException {
    return list("id = ?", 1, id).stream().findFirst().orElse(null);
  }

  private List<BookedWithdrawal> list(String condition, int withdrawalsMax, Object... values)
      throws LedgerException {
    return transactions.readOnce(
        connection -> select(connection, condition, withdrawalsMax, values));
  }

  private static List<BookedWithdrawal> select(
      Connection connection, String condition, int withdrawalsMax, Object... values)
      throws SQLException {
    return Sql.query(
        connection,
        """
        SELECT id, account, number, token, amount, recipient, outcome, gateway, certificate,
          receipt, ended_millis, paid_millis, reference, told_millis, hold
        FROM withdrawal WHERE %s ORDER BY id LIMIT %s\
        """
            .formatted(condition, withdrawalsMax),
        WithdrawalRepository::booked,
        values);
  }

  private static BookedWithdrawal booked(ResultSet row) throws SQLException {

    String reference = row.getString("reference");
    return new BookedWithdrawal(
        row.getLong("id"),
        new WithdrawalRecord(
            row.getString("account"),
            row.getLong("number"),
            row.getString("token"),
            row.getLong("amount"),
            row.getString("recipient"),
            row.getString("outcome").equals(VOIDED),
            row.getString("gateway"),
            row.getString("certificate"),
            row.getString("receipt")),
        row.getLong("ended_millis"),
        Sql.nullableLong(row, "paid_millis"),
        reference == null ? "" : reference,
        row.getObject("told_millis") != null,
        Hold.valueOf(row.getString("hold")));
  }

  /** Records that a quorum has acknowledged the booked receipt, which makes it payable. */
  public void markAcknowledged(long id) throws LedgerException {
    var _ =
        change("told_millis = ?", "id = ? AND told_millis IS NULL", clockMillis.getAsLong(), id);
  }

  /**
   * Replaces the hash of a settled withdrawal's payout details with the verified details.
   *
   * @return false if no settled withdrawal has this hash as its recipient
   */
  public boolean addDetails(String commitment, String recipient) throws LedgerException {
    return change("recipient = ?", "recipient = ? AND outcome = 'settled'", recipient, commitment)
        > 0;
  }

  /** Gives a withdrawal the recipient whom its payer has named after a returned transfer. */
  public void redirect(long id, String recipient) throws LedgerException {
    var _ = change("recipient = ?", "id = ?", recipient, id);
  }

  /**
   * Puts all unpaid withdrawals on hold, as is necessary after a restore.
   *
   * @return how many were not on hold before
   */
  public int holdUnpaid() throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    return transactions.commit(connection -> {
      int held = update(connection, "hold = 'UNVERIFIED'", UNPAID + " AND hold = 'NONE'");
      // A paid one may have been returned and ordered again since the backup was taken.
      update(
          connection,
          "hold = 'UNVERIFIED', held_millis = ?",
          "outcome = 'settled' AND hold <> 'CONTRADICTED'",
          nowMillis);
      return held;
    });
  }

  /** Returns whether a booked or recovered credit has put a withdrawal back on its account. */
  public boolean isReversed(WithdrawalRecord withdrawal) throws LedgerException {
    String key = withdrawal.reversal().requestId();
    return transactions.exists(
        "SELECT 1 FROM credit WHERE request_id = ? UNION SELECT 1 FROM recovered_credit WHERE order_id = ?",
        key,
        CreditOrderId.of(key).toString());
  }

  /** The part of a row of {@code desk_entry} that names a withdrawal. Without it, reading fails. */
  record DeskDocument(Entry entry) {
    record Entry(long sequenceNumber) {}
  }

  /** The result of {@link #release}. */
  public enum Release {
    RELEASED,
    NOT_HELD,
    /** A cashier has paid the withdrawal, or put it back on its account. */
    PAID_AT_DESK
  }

  /** Returns whether a withdrawal is reversed, or a desk entry that awaits its replay names it. */
  private boolean isPaidAtDesk(WithdrawalRecord withdrawal) throws LedgerException {
    return isReversed(withdrawal)
        || transactions
            .query(
                "SELECT document FROM desk_entry WHERE address = ? AND is_missing = 1 AND (kind <> 'TOP_UP' OR top_up <> '')",
                row -> JsonMapper.shared().readValue(row.getString(1), DeskDocument.class),
                withdrawal.account())
            .stream()
            .anyMatch(each -> each.entry().sequenceNumber() == withdrawal.number());
  }

  /** Ends a hold, once the operator has verified that the withdrawal was not paid. */
  public Release release(long id) throws LedgerException {
    return transactions.atomically(() -> {
      BookedWithdrawal held = find(id);
      if (held == null || held.state() != BookedWithdrawal.State.HELD) {
        return Release.NOT_HELD;
      }
      if (isPaidAtDesk(held.withdrawal())) {
        return Release.PAID_AT_DESK;
      }
      return change("hold = 'NONE'", "id = ? AND " + HELD, id) > 0
          ? Release.RELEASED
          : Release.NOT_HELD;
    });
  }

  /**
   * Records that the authorities have seen a different receipt.
   *
   * @return false if that was recorded before
   */
  public boolean contradicted(long id) throws LedgerException {
    String condition = "id = ? AND hold <> 'CONTRADICTED'";
    return change(CONTRADICTED + ", held_millis = ?", condition, clockMillis.getAsLong(), id) > 0;
  }

  /**
   * Replaces a contradicted receipt with the one that prevails on the mesh, and corrects the
   * postings. If that receipt is settled, an unpaid withdrawal is then on hold.
   *
   * @return false if the withdrawal is not contradicted
   */
  public boolean resolve(long id, WithdrawalRecord prevailing) throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    return transactions.commit(connection -> {
      if (update(connection, "hold = 'NONE'", "id = ? AND " + CONTRADICTED, id) == 0) {
        return false;
      }
      BookedWithdrawal booked = row(connection, id);
      // Corrections are dated like the withdrawal, because a day's turnover counts outcomes.
      if (prevailing.isVoided() != booked.withdrawal().isVoided()) {
        post(connection, id, prevailing, prevailing.isVoided() ? -1 : 1, booked.endedMillis());
        update(connection, "paid_millis = NULL", "id = ?", id);
      }
      storeMeshReceipt(connection, id, prevailing, nowMillis);
      payouts.keep(connection, id, prevailing);
      payouts.rebalance(connection, id);
      return true;
    });
  }

  /**
   * Replaces a receipt that can never be acknowledged with another gateway's for the same outcome.
   *
   * @return false if the booked receipt was acknowledged, contradicted or replaced meanwhile
   */
  public boolean replaceUnacknowledged(BookedWithdrawal booked, WithdrawalRecord replacement)
      throws LedgerException {
    return change(
            "gateway = ?, receipt = ?",
            "id = ? AND receipt = ? AND outcome = ? AND told_millis IS NULL AND hold <> 'CONTRADICTED'",
            replacement.gateway(),
            replacement.receipt(),
            booked.id(),
            booked.withdrawal().receipt(),
            outcome(replacement))
        > 0;
  }

  /**
   * Records that the committee's first gateway settles withdrawals in this exact file or database.
   */
  public void claim() throws LedgerException {
    var _ = transactions.commit(WithdrawalClaim::write);
  }

  /** Whether {@link #claim} was called on this file or database, rather than on its original. */
  public boolean isClaimed() throws LedgerException {
    return transactions.read(WithdrawalClaim::isValid);
  }

  static BookedWithdrawal row(Connection connection, long id) throws SQLException {
    List<BookedWithdrawal> found = select(connection, "id = ?", 1, id);
    if (found.isEmpty()) {
      throw new SQLException("there is no withdrawal " + id);
    }
    return found.getFirst();
  }

  /**
   * @param sign -1 to reverse the withdrawal
   */
  private static void post(
      Connection connection, long id, WithdrawalRecord of, int sign, long atMillis)
      throws SQLException {
    Posting posting =
        new Posting(
            Posting.Kind.WITHDRAWAL,
            null,
            Posting.CIRCULATION,
            Posting.PAYOUTS_DUE,
            of.token(),
            sign * of.amount(),
            atMillis);
    Journal.post(connection, posting, null, id, null);
  }

  /** An {@link #update} in a transaction of its own. */
  private int change(String assignments, String condition, Object... values)
      throws LedgerException {
    return transactions.commit(connection -> update(connection, assignments, condition, values));
  }

  /** Returns the number of rows that matched. */
  private static int update(
      Connection connection, String assignments, String condition, @Nullable Object... values)
      throws SQLException {
    return Sql.update(
        connection, "UPDATE withdrawal SET %s WHERE %s".formatted(assignments, condition), values);
  }
}
