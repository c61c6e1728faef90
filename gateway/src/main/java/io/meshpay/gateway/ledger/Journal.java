package io.meshpay.gateway.ledger;

import io.meshpay.gateway.ledger.Posting.Kind;
import io.meshpay.protocol.value.Digest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The double-entry journal. Every movement of real money appends its postings in its own
 * transaction, and {@link CashFlow} is their sum. A mistake is reversed, and never edited.
 *
 * <pre>
 * a channel -TOP_UP-> top-ups due -ISSUE-> circulation -WITHDRAWAL-> payouts due -PAYOUT-> a channel
 * </pre>
 *
 * <p>Sales move money within the circulation, so they are on the mesh and in the {@code SalesIndex}
 * only.
 */
public record Journal(TransactionRunner transactions) {
  /**
   * A stored posting.
   *
   * @param subject the credit's key or the withdrawal's number; empty for neither
   */
  public record Entry(long id, Posting posting, String subject) {}

  /** Appends a posting, unless its amount is zero. */
  public void post(Posting posting) throws LedgerException {
    var _ = transactions.commit(connection -> post(connection, posting, null, null, null));
  }

  /** Appends the fee that an order has moved to the fee account, once for each order. */
  public void postFee(Digest order, String token, long units, long atMillis)
      throws LedgerException {
    Posting fee =
        new Posting(Kind.FEE, null, Posting.CIRCULATION, Posting.FEES, token, units, atMillis);
    postOnce(fee, order);
  }

  /** Appends a posting, unless one of its kind has this id. */
  public void postOnce(Posting posting, Digest id) throws LedgerException {
    var _ = transactions.commit(connection -> post(connection, posting, null, null, id.toHex()));
  }

  static int post(
      Connection connection,
      Posting posting,
      @Nullable Long creditId,
      @Nullable Long withdrawalId,
      @Nullable String orderDigest)
      throws SQLException {
    return posting.units() == 0
        ? 0
        : Sql.update(
            connection,
            """
            INSERT INTO journal (kind, channel, debit, credit, token, amount, posted_millis, credit_id, withdrawal_id, order_digest)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING\
            """,
            posting.kind().name(),
            Objects.toString(posting.channel(), ""),
            posting.debit(),
            posting.credit(),
            posting.token(),
            posting.units(),
            posting.atMillis(),
            creditId,
            withdrawalId,
            orderDigest);
  }

  /** Moves the money of a credit to the account that has turned out to hold it. */
  public void reassign(long creditId, Channel channel, String account) throws LedgerException {
    var _ = transactions.commit(connection -> reassign(connection, creditId, channel, account));
  }

  static int reassign(Connection connection, long creditId, Channel channel, String account)
      throws SQLException {
    Posting old =
        Sql.query(
                connection,
                "SELECT * FROM journal WHERE credit_id = ? AND kind = 'TOP_UP' ORDER BY id DESC LIMIT 1",
                Journal::posting,
                creditId)
            .getFirst();
    if (old.debit().equals(account)) {
      return 0;
    }
    Posting moved =
        new Posting(
            Kind.TOP_UP, channel, account, old.credit(), old.token(), old.units(), old.atMillis());
    post(connection, old.reversed(), creditId, null, null);
    post(connection, moved, creditId, null, null);
    return Sql.update(
        connection, "UPDATE credit SET channel = ? WHERE id = ?", channel.name(), creditId);
  }

  /** Returns the postings after an id, oldest first. None is later inserted among them. */
  public List<Entry> after(long id, int entriesMax) throws LedgerException {
    return transactions.query(
        """
        SELECT journal.*, COALESCE(request_id, CAST(withdrawal_id AS TEXT), '') AS subject
        FROM journal LEFT JOIN credit ON credit.id = credit_id WHERE journal.id > ? ORDER BY journal.id LIMIT ?\
        """,
        row -> new Entry(row.getLong("id"), posting(row), row.getString("subject")),
        id,
        entriesMax);
  }

  /** Returns what each kind of posting has added to an account: its debits less its credits. */
  public Map<Kind, Long> movements(String account, String token) throws LedgerException {
    String sql =
        """
        SELECT kind, SUM(amount) FROM (
          SELECT kind, amount FROM journal WHERE debit = ? AND token = ?
          UNION ALL SELECT kind, -amount FROM journal WHERE credit = ? AND token = ?) AS side GROUP BY kind\
        """;
    Map<Kind, Long> sums = new EnumMap<>(Kind.class);
    transactions
        .queryMap(sql, row -> row.getLong(2), account, token, account, token)
        .forEach((kind, units) -> sums.put(Kind.valueOf(kind), units));
    return sums;
  }

  /** Returns the debits less the credits of the accounts whose names begin with a prefix. */
  public long balance(String prefix, String token) throws LedgerException {
    String sum = "SELECT COALESCE(SUM(amount), 0) FROM journal WHERE token = ? AND %s LIKE ?";
    String sql = "SELECT (%s) - (%s)".formatted(sum.formatted("debit"), sum.formatted("credit"));
    return transactions.number(sql, token, prefix + "%", token, prefix + "%");
  }

  /** Returns the debits less the credits of every account. They add up to zero. */
  public NavigableMap<String, Long> balances(String token) throws LedgerException {
    String sql =
        """
        SELECT account, SUM(amount) FROM (
          SELECT debit AS account, amount FROM journal WHERE token = ?
          UNION ALL SELECT credit, -amount FROM journal WHERE token = ?) AS side GROUP BY account\
        """;
    return new TreeMap<>(transactions.queryMap(sql, row -> row.getLong(2), token, token));
  }

  static Posting posting(ResultSet row) throws SQLException {
    String channel = row.getString("channel");
    return new Posting(
        Kind.valueOf(row.getString("kind")),
        channel.isEmpty() ? null : Channel.valueOf(channel),
        row.getString("debit"),
        row.getString("credit"),
        row.getString("token"),
        row.getLong("amount"),
        row.getLong("posted_millis"));
  }
}
