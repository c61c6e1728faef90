package io.meshpay.gateway.ledger;

import java.math.BigInteger;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Aggregate queries over the ledger (turnover and balances), in SQL that works on both SQLite and
 * PostgreSQL.
 */
final class JdbcLedgerTotals {
  private JdbcLedgerTotals() {}

  /**
   * Returns the closing of each token with activity or an amount in circulation. It uses a single
   * statement, so concurrent bookings are included in all sums or in none (PostgreSQL 17, 13.2.1).
   */
  static List<PeriodClosing> closings(Connection connection, long fromMillis, long toMillis)
      throws SQLException {
    String query =
        """
        SELECT token, %s, SUM(credits) AS credits, SUM(deposits) AS deposits,
          SUM(refunds) AS refunds, SUM(withdrawals) AS withdrawals
        FROM (
          SELECT token, amount AS received, 1 AS credits, 0 AS issued, 0 AS deposits,
            0 AS returned, 0 AS refunds, 0 AS withdrawn, 0 AS withdrawals, 0 AS opening,
            0 AS closing
          FROM credit WHERE booked_millis >= ? AND booked_millis < ?
          UNION ALL SELECT token, 0, 0, amount, 1, 0, 0, 0, 0, 0, 0
          FROM deposit JOIN credit ON id = credit_id WHERE paid_millis >= ? AND paid_millis < ?
          UNION ALL SELECT token, 0, 0, 0, 0, amount, 1, 0, 0, 0, 0
          FROM refund WHERE taken_millis >= ? AND taken_millis < ?
          UNION ALL SELECT token, 0, 0, 0, 0, 0, 0, amount, 1, 0, 0
          FROM withdrawal WHERE outcome = 'settled' AND ended_millis >= ? AND ended_millis < ?
          UNION ALL SELECT token, 0, 0, 0, 0, 0, 0, 0, 0,
            CASE WHEN at_millis < ? THEN amount ELSE 0 END,
            CASE WHEN at_millis < ? THEN amount ELSE 0 END
          FROM (
            SELECT token, CASE kind WHEN 'ISSUE' THEN amount ELSE -amount END AS amount, posted_millis AS at_millis
            FROM journal WHERE kind IN ('ISSUE', 'RETURN', 'WITHDRAWAL')) AS circulation
          ) AS movements
        GROUP BY token ORDER BY token\
        """
            .formatted(sum("received", "issued", "returned", "withdrawn", "opening", "closing"));
    return Sql.query(
            connection,
            query,
            row ->
                new PeriodClosing(readSum(row, "opening"), turnover(row), readSum(row, "closing")),
            fromMillis,
            toMillis,
            fromMillis,
            toMillis,
            fromMillis,
            toMillis,
            fromMillis,
            toMillis,
            fromMillis,
            toMillis)
        .stream()
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /** See {@link PrimaryLedger#turnoverOf}. */
  static List<Turnover> of(Connection connection, String gateway) throws SQLException {
    String query =
        """
        SELECT token, %s, 0 AS credits, SUM(deposits) AS deposits, SUM(refunds) AS refunds,
          SUM(withdrawals) AS withdrawals
        FROM (
          SELECT token, amount AS issued, 1 AS deposits, 0 AS returned,
            0 AS refunds, 0 AS withdrawn, 0 AS withdrawals, 0 AS received
          FROM journal JOIN deposit ON deposit.credit_id = journal.credit_id
          WHERE kind = 'ISSUE' AND gateway = ?
          UNION ALL SELECT token, 0, 0, amount, 1, 0, 0, 0 FROM refund WHERE gateway = ?
          UNION ALL SELECT token, 0, 0, 0, 0, amount, 1, 0 FROM withdrawal
          WHERE outcome = 'settled' AND told_millis IS NOT NULL AND gateway = ?) AS movements
        GROUP BY token ORDER BY token\
        """
            .formatted(sum("received", "issued", "returned", "withdrawn"));
    return Sql.query(connection, query, JdbcLedgerTotals::turnover, gateway, gateway, gateway);
  }

  private static Turnover turnover(ResultSet row) throws SQLException {
    return new Turnover(
        row.getString("token"),
        readSum(row, "received"),
        row.getLong("credits"),
        readSum(row, "issued"),
        row.getLong("deposits"),
        readSum(row, "returned"),
        row.getLong("refunds"),
        readSum(row, "withdrawn"),
        row.getLong("withdrawals"));
  }

  /**
   * Sums columns for {@link #readSum}. The halves of each value are summed separately, because
   * SQLite's SUM fails beyond 64 bits (https://www.sqlite.org/lang_aggfunc.html#sumunc).
   */
  static String sum(String... columns) {
    return Stream.of(columns)
        .map(column ->
            "COALESCE(SUM(%1$s / %2$d), 0) AS %1$s_high, COALESCE(SUM(%1$s %% %2$d), 0) AS %1$s_low"
                .formatted(column, 1L << Integer.SIZE))
        .collect(Collectors.joining(", "));
  }

  /** Reads a column of {@link #sum}. */
  static BigInteger readSum(ResultSet row, String column) throws SQLException {
    return BigInteger.valueOf(row.getLong(column + "_high"))
        .shiftLeft(Integer.SIZE)
        .add(BigInteger.valueOf(row.getLong(column + "_low")));
  }
}
