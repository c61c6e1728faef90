package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The books in a database, in the SQL that SQLite and PostgreSQL have in common. */
final class JdbcLedger implements PrimaryLedger {
  private final Transactions transactions;
  private final Postings postings = new Postings("posting", "credit_id");
  private final WithdrawalBooks withdrawals;
  private final BacklogQuery backlog = new BacklogQuery();
  private final Runnable closing;
  private final LongSupplier clockMillis;

  /**
   * @param closing closes the database
   */
  JdbcLedger(Transactions transactions, Runnable closing, LongSupplier clockMillis) {
    this.transactions = transactions;
    withdrawals = new JdbcWithdrawals(transactions, clockMillis);
    this.closing = closing;
    this.clockMillis = clockMillis;
  }

  @Override
  public List<Booking> book(List<Credit> credits) throws LedgerException {
    return transactions.keep(booking(credits));
  }

  @Override
  public List<Booking> preview(List<Credit> credits) throws LedgerException {
    return transactions.preview(booking(credits));
  }

  private Transactions.Work<List<Booking>> booking(List<Credit> credits) {
    long nowMillis = clockMillis.getAsLong();
    return connection -> {
      transactions.inOrder(connection, "credit");
      List<Booking> bookings = new ArrayList<>();
      for (Credit credit : credits) {
        bookings.add(book(connection, credit, nowMillis));
      }
      return bookings;
    };
  }

  private Booking book(Connection connection, Credit credit, long nowMillis) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            """
            INSERT INTO credit (request_id, account, token, amount, name, booked_millis)
            VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (request_id) DO NOTHING RETURNING id""")) {
      insert.setString(1, credit.requestId());
      insert.setString(2, credit.account());
      insert.setString(3, credit.token());
      insert.setLong(4, credit.amount());
      insert.setString(5, credit.name());
      insert.setLong(6, nowMillis);
      try (ResultSet inserted = insert.executeQuery()) {
        if (inserted.next()) {
          post(
              connection, inserted.getLong(1), credit, Postings.RECEIVED, Postings.OWED, nowMillis);
          return new Booking(credit, nowMillis, true);
        }
      }
    }
    return find(connection, credit.requestId());
  }

  private static Booking find(Connection connection, String requestId) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            """
            SELECT request_id, account, token, amount, name, booked_millis
            FROM credit WHERE request_id = ?""")) {
      select.setString(1, requestId);
      try (ResultSet found = select.executeQuery()) {
        if (!found.next()) {
          throw new SQLException("a credit is there and isn't");
        }
        return new Booking(credit(found), found.getLong("booked_millis"), false);
      }
    }
  }

  private static Credit credit(ResultSet row) throws SQLException {
    return new Credit(
        row.getString("request_id"),
        row.getString("account"),
        row.getString("token"),
        row.getLong("amount"),
        row.getString("name"));
  }

  private void post(
      Connection connection, long id, Credit credit, String debit, String other, long nowMillis)
      throws SQLException {
    postings.add(connection, id, debit, other, credit.token(), credit.amount(), nowMillis);
  }

  @Override
  public @Nullable BookedCredit find(String requestId) throws LedgerException {
    List<BookedCredit> found = booked("request_id = ?", requestId, 1);
    return found.isEmpty() ? null : found.getFirst();
  }

  @Override
  public List<BookedCredit> after(long id, int creditsMax) throws LedgerException {
    return booked("id > ?", id, creditsMax);
  }

  private List<BookedCredit> booked(String condition, Object value, int creditsMax)
      throws LedgerException {
    return transactions.keep(
        connection -> {
          try (PreparedStatement select =
              connection.prepareStatement(
                  """
                  SELECT id, request_id, account, token, amount, name, booked_millis, receipt,
                    paid_millis
                  FROM credit LEFT JOIN deposit ON credit_id = id
                  WHERE %s ORDER BY id LIMIT ?"""
                      .formatted(condition))) {
            select.setObject(1, value);
            select.setInt(2, creditsMax);
            List<BookedCredit> found = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
              while (rows.next()) {
                long paidMillis = rows.getLong("paid_millis");
                Long paid = rows.wasNull() ? null : paidMillis;
                found.add(
                    new BookedCredit(
                        rows.getLong("id"),
                        credit(rows),
                        rows.getLong("booked_millis"),
                        paid,
                        rows.getString("receipt")));
              }
            }
            return found;
          }
        });
  }

  @Override
  public List<OwedCredit> owed(String gateway, int creditsMax) throws LedgerException {
    return transactions.keep(
        connection -> {
          try (PreparedStatement select =
              connection.prepareStatement(
                  """
                  SELECT id, request_id, account, token, amount, name, number
                  FROM credit LEFT JOIN deposit ON credit_id = id
                  WHERE gateway IS NULL OR (gateway = ? AND receipt IS NULL)
                  ORDER BY id LIMIT ?""")) {
            select.setString(1, gateway);
            select.setInt(2, creditsMax);
            List<OwedCredit> owed = new ArrayList<>();
            try (ResultSet rows = select.executeQuery()) {
              while (rows.next()) {
                long number = rows.getLong("number");
                Long assigned = rows.wasNull() ? null : number;
                owed.add(new OwedCredit(rows.getLong("id"), credit(rows), assigned));
              }
            }
            return owed;
          }
        });
  }

  @Override
  public boolean assign(long credit, String gateway, long number) throws LedgerException {
    return transactions.keep(
        connection -> {
          try (PreparedStatement upsert =
              connection.prepareStatement(
                  """
                  INSERT INTO deposit (credit_id, gateway, number) VALUES (?, ?, ?)
                  ON CONFLICT (credit_id) DO UPDATE SET number = excluded.number
                  WHERE deposit.gateway = excluded.gateway AND deposit.receipt IS NULL""")) {
            upsert.setLong(1, credit);
            upsert.setString(2, gateway);
            upsert.setLong(3, number);
            return upsert.executeUpdate() == 1;
          }
        });
  }

  @Override
  public void paid(long credit, String receipt) throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    var _ =
        transactions.keep(
            connection -> {
              try (PreparedStatement update =
                  connection.prepareStatement(
                      """
                  UPDATE deposit SET receipt = ?, paid_millis = ?
                  WHERE credit_id = ? AND receipt IS NULL""")) {
                update.setString(1, receipt);
                update.setLong(2, nowMillis);
                update.setLong(3, credit);
                boolean isFirst = update.executeUpdate() == 1;
                if (isFirst) {
                  post(
                      connection,
                      credit,
                      creditOf(connection, credit),
                      Postings.OWED,
                      Postings.ISSUED,
                      nowMillis);
                }
                return isFirst;
              }
            });
  }

  private static Credit creditOf(Connection connection, long id) throws SQLException {
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT request_id, account, token, amount, name FROM credit WHERE id = ?")) {
      select.setLong(1, id);
      try (ResultSet found = select.executeQuery()) {
        if (!found.next()) {
          throw new SQLException("there is no credit " + id);
        }
        return credit(found);
      }
    }
  }

  @Override
  public int alike(List<Credit> credits) throws LedgerException {
    return transactions.keep(
        connection -> {
          int alike = 0;
          try (PreparedStatement select =
              connection.prepareStatement(
                  """
                  SELECT 1 FROM credit
                  WHERE name = ? AND amount = ? AND token = ? AND request_id <> ? LIMIT 1""")) {
            for (Credit credit : credits) {
              select.setString(1, credit.name());
              select.setLong(2, credit.amount());
              select.setString(3, credit.token());
              select.setString(4, credit.requestId());
              try (ResultSet found = select.executeQuery()) {
                alike += !credit.name().isEmpty() && found.next() ? 1 : 0;
              }
            }
          }
          return alike;
        });
  }

  @Override
  public void returned(String gateway, List<Refund> refunds) throws LedgerException {
    long nowMillis = clockMillis.getAsLong();
    var _ =
        transactions.keep(
            connection -> {
              try (PreparedStatement insert =
                  connection.prepareStatement(
                      """
                      INSERT INTO refund (order_digest, gateway, payer, token, amount, taken_millis)
                      VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (order_digest) DO NOTHING""")) {
                for (Refund refund : refunds) {
                  insert.setString(1, refund.orderDigest());
                  insert.setString(2, gateway);
                  insert.setString(3, refund.payer());
                  insert.setString(4, refund.token());
                  insert.setLong(5, refund.amount());
                  insert.setLong(6, nowMillis);
                  insert.addBatch();
                }
                return insert.executeBatch();
              }
            });
  }

  @Override
  public Backlog backlog() throws LedgerException {
    return transactions.tryToRead(backlog::look);
  }

  @Override
  public WithdrawalBooks withdrawals() {
    return withdrawals;
  }

  @Override
  public List<Turnover> turnover(long fromMillis, long toMillis) throws LedgerException {
    return transactions.keep(connection -> JdbcSums.turnover(connection, fromMillis, toMillis));
  }

  @Override
  public List<Closing> closings(long fromMillis, long toMillis) throws LedgerException {
    return transactions.keep(connection -> JdbcSums.closings(connection, fromMillis, toMillis));
  }

  @Override
  public List<Turnover> of(String gateway) throws LedgerException {
    return transactions.keep(connection -> JdbcSums.of(connection, gateway));
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  public void close() {
    closing.run();
  }
}
