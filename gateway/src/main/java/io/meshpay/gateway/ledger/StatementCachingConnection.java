package io.meshpay.gateway.ledger;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Properties;
import java.util.SequencedMap;
import org.sqlite.JDBC;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;

/**
 * A SQLite connection that prepares each statement once. Preparing takes longer than executing a
 * lookup, and the driver has no cache of its own. SQLite prepares a statement again by itself after
 * a schema change (https://www.sqlite.org/c3ref/prepare.html). Not thread-safe.
 */
final class StatementCachingConnection extends JDBC4Connection {
  /** More than a gateway has. Statements with a list of parameters differ by its length. */
  private static final int STATEMENTS_MAX = 512;

  /** The statements that are not in use, least recently used first. */
  private final SequencedMap<String, CachedStatement> idle = new LinkedHashMap<>();

  /** Opens a database file, or {@code :memory:}. */
  StatementCachingConnection(String file, Properties settings) throws SQLException {
    super(JDBC.PREFIX + file, file, settings);
  }

  @Override
  public PreparedStatement prepareStatement(String sql) throws SQLException {
    CachedStatement cached = idle.remove(sql);
    return cached != null ? cached : new CachedStatement(sql);
  }

  private final class CachedStatement extends JDBC4PreparedStatement {
    CachedStatement(String sql) throws SQLException {
      super(StatementCachingConnection.this, sql);
    }

    @Override
    public void close() throws SQLException {
      // The driver finalizes a statement after most errors (DB.execute).
      if (pointer.isClosed()) {
        return;
      }
      // An open result would keep its read transaction open.
      rs.close();
      clearParameters();
      CachedStatement replaced = idle.put(sql, this);
      if (replaced != null && !replaced.equals(this)) {
        replaced.discard();
      }
      if (idle.size() > STATEMENTS_MAX) {
        idle.pollFirstEntry().getValue().discard();
      }
    }

    private void discard() throws SQLException {
      super.close();
    }
  }
}
