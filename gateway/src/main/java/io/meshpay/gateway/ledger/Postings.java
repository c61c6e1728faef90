package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Writes double-entry postings: each one debits one ledger account and credits another by the same
 * amount.
 */
final class Postings {
  /** The account for money outside the mesh, in the till or at the bank. */
  static final String RECEIVED = "received";

  /** The account for money received but not yet paid on the mesh. */
  static final String OWED = "owed";

  /** The account for money in circulation on the mesh. */
  static final String ISSUED = "issued";

  /** The account for money withdrawn but not yet paid to its recipient. */
  static final String PAYABLE = "payable";

  private final String insert;

  /**
   * @param table the table of the postings
   * @param subject the column that refers to the posted credit or withdrawal
   */
  Postings(String table, String subject) {
    insert =
        """
        INSERT INTO %s (%s, debit, credit, token, amount, posted_millis)
        VALUES (?, ?, ?, ?, ?, ?)"""
            .formatted(table, subject);
  }

  void add(
      Connection connection,
      long subject,
      String debit,
      String credit,
      String token,
      long amount,
      long nowMillis)
      throws SQLException {
    Sql.update(connection, insert, subject, debit, credit, token, amount, nowMillis);
  }
}
