package io.meshpay.gateway.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Verifies that a ledger is the original in which the committee's first gateway settles
 * withdrawals, and not a copy. The first gateway writes the identity of the underlying file or
 * database into the ledger. In a copied file or a restored dump, the recorded identity no longer
 * matches the actual one.
 */
final class WithdrawalClaim {
  /** A restore creates the table anew, with another OID, even in the same database. */
  private static final String POSTGRESQL_IDENTITY =
      """
      SELECT concat_ws('/', system_identifier, current_database(), 'withdrawal'::regclass::oid)
      FROM pg_control_system()\
      """;

  private static final String SQLITE_FILE =
      "SELECT file FROM pragma_database_list WHERE name = 'main'";

  private WithdrawalClaim() {}

  static int write(Connection connection) throws SQLException {
    return Sql.update(
        connection,
        """
        INSERT INTO withdrawal_claim (id, storage) VALUES (1, ?)
        ON CONFLICT (id) DO UPDATE SET storage = excluded.storage\
        """,
        storage(connection));
  }

  static boolean isValid(Connection connection) throws SQLException {
    return text(connection, "SELECT storage FROM withdrawal_claim").equals(storage(connection));
  }

  /** Returns the identity of the file or database. */
  static String storage(Connection connection) throws SQLException {
    if (connection.getMetaData().getDatabaseProductName().equals("PostgreSQL")) {
      return text(connection, POSTGRESQL_IDENTITY);
    }
    Path file = Path.of(text(connection, SQLITE_FILE));
    try {
      return file.toRealPath() + "#" + Files.getAttribute(file, "unix:ino");
    } catch (IOException e) {
      throw new SQLException("cannot identify the ledger file " + file, e);
    }
  }

  /** Empty if the query has no row. */
  private static String text(Connection connection, String query) throws SQLException {
    return Sql.query(connection, query, row -> row.getString(1)).stream().findFirst().orElse("");
  }
}
