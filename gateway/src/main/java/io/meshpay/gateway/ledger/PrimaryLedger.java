package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The gateway's ledger of credits, redemptions and withdrawals. Several gateways may share it, each
 * with its own account on the mesh.
 *
 * <p>Each credit is paid exactly once. The gateway records the sequence number of its next payment,
 * pays with that number, and then records the payment. An interruption at any step is safe: only
 * one payment can ever be made with a given sequence number, and the wallet records which payment
 * that is.
 *
 * <p>Its SQL works on both SQLite and PostgreSQL.
 */
public final class PrimaryLedger implements AutoCloseable {
  private final TransactionRunner transactions;
  private final Payouts payouts;
  private final WithdrawalRepository withdrawals;
  private final BacklogQuery backlog = new BacklogQuery();
  private final Runnable closeDatabase;
  private final LongSupplier clockMillis;

  /**
   * @param closeDatabase closes the database
   */
  PrimaryLedger(TransactionRunner transactions, Runnable closeDatabase, LongSupplier clockMillis) {
    this.transactions = transactions;
    payouts = new Payouts(transactions, clockMillis);
    withdrawals = new WithdrawalRepository(transactions, payouts, clockMillis);
    this.closeDatabase = closeDatabase;
    this.clockMillis = clockMillis;
  }

  /**
   * Books the credits that are not yet in the ledger, atomically.
   *
   * @param account the account of the journal that holds their money
   * @return the ledger entry of each credit, in the same order
   */
  public List<CreditBooking> book(List<Credit> credits, Channel channel, String account)
      throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    return transactions.commit(
        connection -> bookings(connection, credits, nowMillis, new Origin(channel, account)));
  }

  /** Books credits whose money is in their channel's own account. */
  public List<CreditBooking> book(List<Credit> credits, Channel channel) throws LedgerException {
    return book(credits, channel, channel.account());
  }

  /** Books credits whose channel is not known. */
  public List<CreditBooking> book(List<Credit> credits) throws LedgerException {
    return book(credits, Channel.OTHER);
  }

  public Journal journal() {
    return new Journal(transactions());
  }

  /** Where the money of a credit is. */
  record Origin(Channel channel, String account) {}

  /** Returns what {@link #book} would return, without booking anything. */
  public List<CreditBooking> preview(List<Credit> credits) throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    return transactions.read(connection -> bookings(connection, credits, nowMillis, null));
  }

  /**
   * @param origin null to change nothing
   */
  private static List<CreditBooking> bookings(
      Connection connection, List<Credit> credits, long nowMillis, @Nullable Origin origin)
      throws SQLException {
    List<CreditBooking> bookings = new ArrayList<>();
    Map<String, CreditBooking> seen = new HashMap<>();
    Set<Long> claimed = new HashSet<>();

    for (Credit credit : credits) {
      CreditBooking booking = seen.get(credit.requestId());
      if (booking == null) {
        booking = repeated(connection, credit, claimed, origin);
      }
      if (booking == null) {
        CreditLimits.requireWithinTotalLimit(connection, credit);
        if (origin != null) {
          var _ = insert(connection, credit, origin, nowMillis);
        }
        booking = new CreditBooking(credit, nowMillis, true);
      }
      seen.put(
          credit.requestId(), new CreditBooking(booking.credit(), booking.bookedMillis(), false));
      bookings.add(booking);
    }
    return bookings;
  }

  /**
   * Returns the credit that a request repeats, which may be a payment that a restore has found on
   * the mesh; null if there is none. The most certain match comes first.
   */
  private static @Nullable CreditBooking repeated(
      Connection connection, Credit request, Set<Long> claimed, @Nullable Origin origin)
      throws SQLException {
    CreditBooking own = find(connection, request.requestId());
    if (own != null) {
      return own;
    }
    RecoveryRepository.Unmatched match =
        RecoveryRepository.matchByKey(connection, request.requestId(), claimed);
    if (match == null) {
      String otherKey = CreditIds.otherRouteKey(request.requestId());
      CreditBooking other = find(connection, otherKey);
      if (other != null && repeatsOtherRoute(connection, request, other.credit(), origin)) {
        return asRepeat(request, other.credit(), other.bookedMillis());
      }
      RecoveryRepository.Unmatched recovered =
          RecoveryRepository.matchByKey(connection, otherKey, claimed);
      if (recovered != null
          && isSharedRepeat(connection, request, recovered.credit(), recovered.id())) {
        match = recovered;
        if (origin != null) { // The credit gets this request's key.
          SiteFileTable.recordRepeat(connection, otherKey, recovered.id());
        }
      }
    }
    if (match == null) {
      match = RecoveryRepository.matchByAmount(connection, request, claimed);
    }
    if (match == null) {
      return null;
    }
    claimed.add(match.id());
    if (origin != null) {
      RecoveryRepository.claim(connection, match.id(), request);
      Journal.reassign(connection, match.id(), origin.channel(), origin.account());
    }
    return asRepeat(request, match.credit(), match.paidMillis());
  }

  private static CreditBooking asRepeat(Credit request, Credit booked, long bookedMillis) {
    return new CreditBooking(
        new Credit(
            request.requestId(), booked.account(), booked.token(), booked.amount(), request.name()),
        bookedMillis,
        false);
  }

  private static boolean repeatsOtherRoute(
      Connection connection, Credit request, Credit other, @Nullable Origin origin)
      throws SQLException {
    if (SiteFileTable.isRecordedRepeat(connection, request.requestId())) {
      return true;
    }
    long id =
        Sql.queryLong(connection, "SELECT id FROM credit WHERE request_id = ?", other.requestId());
    boolean isRepeat = isSharedRepeat(connection, request, other, id);
    if (isRepeat && origin != null) {
      SiteFileTable.recordRepeat(connection, request.requestId(), id);
    }
    return isRepeat;
  }

  private static boolean isSharedRepeat(
      Connection connection, Credit request, Credit other, long otherId) throws SQLException {
    return other.paysSameAs(request) && otherId <= CreditIds.newestSharedCredit(connection);
  }

  /** Books a new credit and returns its id. */
  static long insert(Connection connection, Credit credit, Origin origin, long nowMillis)
      throws SQLException {
    long id =
        Sql.queryLong(
            connection,
            """
            INSERT INTO credit (request_id, account, token, amount, name, booked_millis, channel)
            VALUES (?, ?, ?, ?, ?, ?, ?) RETURNING id\
            """,
            credit.requestId(),
            credit.account(),
            credit.token(),
            credit.amount(),
            credit.name(),
            nowMillis,
            origin.channel().name());
    Posting topUp =
        new Posting(
            Posting.Kind.TOP_UP,
            origin.channel(),
            origin.account(),
            Posting.TOP_UPS_DUE,
            credit.token(),
            credit.amount(),
            nowMillis);
    Journal.post(connection, topUp, id, null, null);
    return id;
  }

  private static @Nullable CreditBooking find(Connection connection, String key)
      throws SQLException {
    List<CreditBooking> found =
        Sql.query(
            connection, "SELECT * FROM credit WHERE request_id = ?", PrimaryLedger::booking, key);
    return found.isEmpty() ? null : found.getFirst();
  }

  static CreditBooking booking(ResultSet row) throws SQLException {
    return new CreditBooking(credit(row), row.getLong("booked_millis"), false);
  }

  static Credit credit(ResultSet row) throws SQLException {
    return new Credit(
        row.getString("request_id"),
        row.getString("account"),
        row.getString("token"),
        row.getLong("amount"),
        row.getString("name"));
  }

  /**
   * Returns the credit with this idempotency key, or else that of the other route if the ids are
   * {@link CreditIds#SHARED}; null if there is none.
   */
  public @Nullable BookedCredit find(String requestId) throws LedgerException {
    List<BookedCredit> found = booked("request_id = ?", requestId, 1);
    if (!found.isEmpty()) {
      return found.getFirst();
    }
    List<BookedCredit> other = booked("request_id = ?", CreditIds.otherRouteKey(requestId), 1);
    return other.isEmpty()
            || other.getFirst().id() > transactions.read(CreditIds::newestSharedCredit)
        ? null
        : other.getFirst();
  }

  /**
   * Returns credits in booking order. The result can be consumed as a feed, because no credit is
   * inserted between them later.
   *
   * @param id the last id that the caller has seen; 0 for none
   */
  public List<BookedCredit> after(long id, int creditsMax) throws LedgerException {
    return booked("id > ?", id, creditsMax);
  }

  private List<BookedCredit> booked(String condition, Object value, int creditsMax)
      throws LedgerException {
    return transactions.query(
        """
        SELECT id, request_id, account, token, amount, name, booked_millis, receipt,
          paid_millis
        FROM credit LEFT JOIN deposit ON credit_id = id
        WHERE %s ORDER BY id LIMIT %d\
        """
            .formatted(condition, creditsMax),
        row ->
            new BookedCredit(
                row.getLong("id"),
                credit(row),
                row.getLong("booked_millis"),
                Sql.nullableLong(row, "paid_millis"),
                row.getString("receipt")),
        value);
  }

  /**
   * Returns the unpaid credits that are not assigned to another gateway: first those with a
   * sequence number, then the oldest.
   *
   * @param gateway the address of the gateway's account
   */
  public List<OwedCredit> owed(String gateway, int creditsMax) throws LedgerException {
    return transactions.query(
        """
        SELECT id, request_id, account, token, amount, name, booked_millis, number
        FROM credit LEFT JOIN deposit ON credit_id = id
        WHERE gateway IS NULL OR (gateway = ? AND receipt IS NULL)
        ORDER BY number IS NULL, id LIMIT ?\
        """,
        row ->
            new OwedCredit(
                row.getLong("id"),
                credit(row),
                row.getLong("booked_millis"),
                Sql.nullableLong(row, "number")),
        gateway,
        creditsMax);
  }

  /**
   * Records that a gateway will pay a credit with this sequence number, replacing its earlier
   * assignment.
   *
   * @return false if the credit is assigned to another gateway
   */
  public boolean assign(long credit, String gateway, long number) throws LedgerException {
    return transactions.update(
            """
            INSERT INTO deposit (credit_id, gateway, number) VALUES (?, ?, ?)
            ON CONFLICT (credit_id) DO UPDATE SET number = excluded.number
            WHERE deposit.gateway = excluded.gateway AND deposit.receipt IS NULL\
            """,
            credit,
            gateway,
            number)
        == 1;
  }

  /**
   * Records that a credit was paid on the mesh.
   *
   * @param receipt the proof of payment
   */
  public void paid(long credit, String receipt) throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    var _ = transactions.commit(connection -> markPaid(connection, credit, receipt, nowMillis));
  }

  /** Records the receipt of an assigned credit; false if it already has one. */
  static boolean markPaid(Connection connection, long credit, String receipt, long nowMillis)
      throws SQLException {
    boolean isFirst =
        Sql.update(
                connection,
                "UPDATE deposit SET receipt = ?, paid_millis = ? WHERE credit_id = ? AND receipt IS NULL",
                receipt,
                nowMillis,
                credit)
            == 1;
    if (isFirst) {
      Credit paid = creditOf(connection, credit);
      Posting issue =
          new Posting(
              Posting.Kind.ISSUE,
              null,
              Posting.TOP_UPS_DUE,
              Posting.CIRCULATION,
              paid.token(),
              paid.amount(),
              nowMillis);
      Journal.post(connection, issue, credit, null, null);
    }
    return isFirst;
  }

  private static Credit creditOf(Connection connection, long id) throws SQLException {
    return Sql.query(connection, "SELECT * FROM credit WHERE id = ?", PrimaryLedger::credit, id)
        .stream()
        .findFirst()
        .orElseThrow(() -> new SQLException("there is no credit " + id));
  }

  /**
   * Records redemptions received by a gateway, ignoring those already recorded.
   *
   * @param gateway the address of the gateway's account
   */
  public void recordRedemptions(String gateway, List<Redemption> redemptions)
      throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    var _ =
        transactions.commit(connection -> {
          try (PreparedStatement insert =
              connection.prepareStatement(
                  """
                  INSERT INTO refund (order_digest, gateway, payer, token, amount, taken_millis)
                  VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (order_digest) DO NOTHING\
                  """)) {
            for (Redemption redemption : redemptions) {
              insert.setString(1, redemption.orderDigest());
              insert.setString(2, gateway);
              insert.setString(3, redemption.payer());
              insert.setString(4, redemption.token());
              insert.setLong(5, redemption.amount());
              insert.setLong(6, nowMillis);
              insert.addBatch();
              Posting returned =
                  new Posting(
                      Posting.Kind.RETURN,
                      null,
                      Posting.CIRCULATION,
                      Posting.RETURNED,
                      redemption.token(),
                      redemption.amount(),
                      nowMillis);
              Journal.post(connection, returned, null, null, redemption.orderDigest());
            }
            return insert.executeBatch();
          }
        });
  }

  /**
   * Returns the unfinished work. This call also probes the database after an outage; until it
   * succeeds, other calls fail immediately. A running gateway therefore calls it every few seconds.
   */
  public LedgerBacklog backlog() throws LedgerException {
    return transactions.probe(backlog::poll);
  }

  /** Returns the repository of withdrawals. */
  public WithdrawalRepository withdrawals() {
    return withdrawals;
  }

  /** Returns this ledger with a barrier after every read and commit. Closing either closes both. */
  public PrimaryLedger behind(CommitBarrier barrier) {
    return new PrimaryLedger(transactions.behind(barrier), closeDatabase, clockMillis);
  }

  public Payouts payouts() {
    return payouts;
  }

  /**
   * Returns the turnover of a period, for each token with activity.
   *
   * @param fromMillis the start, inclusive, in epoch milliseconds
   * @param toMillis the end, exclusive
   */
  public List<Turnover> turnover(long fromMillis, long toMillis) throws LedgerException {
    return closings(fromMillis, toMillis).stream()
        .map(PeriodClosing::turnover)
        .filter(each -> !each.equals(Turnover.none(each.token())))
        .toList();
  }

  /**
   * Returns the turnover of a period with its opening and closing balances, including tokens
   * without activity.
   *
   * @param fromMillis the start, inclusive, in epoch milliseconds
   * @param toMillis the end, exclusive
   */
  public List<PeriodClosing> closings(long fromMillis, long toMillis) throws LedgerException {
    return transactions.read(
        connection -> JdbcLedgerTotals.closings(connection, fromMillis, toMillis));
  }

  /**
   * Returns the all-time totals of one gateway. They include only what it issued, its redemptions,
   * and its withdrawals that the authorities have acknowledged.
   *
   * @param gateway the address of the gateway's account
   */
  public List<Turnover> turnoverOf(String gateway) throws LedgerException {
    return transactions.read(connection -> JdbcLedgerTotals.of(connection, gateway));
  }

  /** The database transactions on which the other repositories of this package are built. */
  public TransactionRunner transactions() {
    return transactions;
  }

  @Override
  public void close() {
    closeDatabase.run();
  }
}
