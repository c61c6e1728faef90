package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Polls the ledger database for its backlog of pending credits and withdrawals. Where possible, a
 * poll starts at the oldest entry that was still pending (the watermark), so it need not scan the
 * whole ledger. This is safe because older entries are final and no entry is later inserted among
 * them.
 */
final class BacklogQuery {
  private final WatermarkQuery owed =
      new WatermarkQuery(
          """
          SELECT COUNT(id) AS waiting, MIN(id) AS first, MIN(booked_millis) AS since,
            (SELECT MAX(id) FROM credit) AS last
          FROM credit LEFT JOIN deposit ON credit_id = id WHERE id > ? AND receipt IS NULL\
          """);

  private final WatermarkQuery unacknowledged =
      new WatermarkQuery(ofWithdrawals("told_millis IS NULL AND hold <> 'CONTRADICTED'"));

  private static String ofWithdrawals(String condition) {
    return """
    SELECT COUNT(id) AS waiting, MIN(id) AS first, MIN(ended_millis) AS since,
      (SELECT MAX(id) FROM withdrawal) AS last
    FROM withdrawal WHERE id > ? AND %s\
    """
        .formatted(condition);
  }

  synchronized LedgerBacklog poll(Connection connection) throws SQLException {
    return new LedgerBacklog(
        owed.poll(connection),
        count(connection, WithdrawalRepository.PAYABLE),
        unacknowledged.poll(connection),
        count(connection, WithdrawalRepository.HELD),
        count(connection, WithdrawalRepository.CONTRADICTED));
  }

  /**
   * Old withdrawals can re-enter these states, so a partial index is used instead of a watermark.
   */
  private static LedgerBacklog.PendingEntries count(Connection connection, String condition)
      throws SQLException {
    return new WatermarkQuery(ofWithdrawals(condition)).poll(connection);
  }

  private static final class WatermarkQuery {
    private final String query;

    /** No entry up to this id is pending. */
    private long doneId;

    WatermarkQuery(String query) {
      this.query = query;
    }

    LedgerBacklog.PendingEntries poll(Connection connection) throws SQLException {
      return Sql.query(connection, query, this::advance, doneId).getFirst();
    }

    private LedgerBacklog.PendingEntries advance(ResultSet row) throws SQLException {
      long waiting = row.getLong("waiting");
      doneId = waiting == 0 ? Math.max(doneId, row.getLong("last")) : row.getLong("first") - 1;
      return new LedgerBacklog.PendingEntries(waiting, row.getLong("since"));
    }
  }
}
