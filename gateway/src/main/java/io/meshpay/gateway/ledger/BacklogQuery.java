package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Looks again and again at what waits. What is before the first waiting entry is done for ever, and
 * none is put in between later: so each look begins there, however long the books are.
 */
final class BacklogQuery {
  private final Mark owed =
      new Mark(
          """
          SELECT COUNT(id) AS waiting, MIN(id) AS first, MIN(booked_millis) AS since,
            (SELECT MAX(id) FROM credit) AS last
          FROM credit LEFT JOIN deposit ON credit_id = id WHERE id > ? AND receipt IS NULL""");

  private final Mark untold =
      new Mark(ofWithdrawals("told_millis IS NULL AND hold <> 'CONTRADICTED'"));

  private static String ofWithdrawals(String condition) {
    return """
        SELECT COUNT(id) AS waiting, MIN(id) AS first, MIN(ended_millis) AS since,
          (SELECT MAX(id) FROM withdrawal) AS last
        FROM withdrawal WHERE id > ? AND %s"""
        .formatted(condition);
  }

  synchronized Backlog look(Connection connection) throws SQLException {
    return new Backlog(
        owed.look(connection),
        count(connection, JdbcWithdrawals.PAYABLE),
        untold.look(connection),
        count(connection, JdbcWithdrawals.HELD),
        count(connection, JdbcWithdrawals.CONTRADICTED));
  }

  /** Old withdrawals can enter these states again, so a partial index replaces the mark. */
  private static Backlog.Entries count(Connection connection, String condition)
      throws SQLException {
    return new Mark(ofWithdrawals(condition)).look(connection);
  }

  private static final class Mark {
    private final String query;

    /** Up to here nothing waits. */
    private long doneId;

    Mark(String query) {
      this.query = query;
    }

    Backlog.Entries look(Connection connection) throws SQLException {
      try (PreparedStatement select = connection.prepareStatement(query)) {
        select.setLong(1, doneId);
        try (ResultSet row = select.executeQuery()) {
          if (!row.next()) {
            throw new SQLException("a count has no row");
          }
          long waiting = row.getLong("waiting");
          doneId = waiting == 0 ? Math.max(doneId, row.getLong("last")) : row.getLong("first") - 1;
          return new Backlog.Entries(waiting, row.getLong("since"));
        }
      }
    }
  }
}
