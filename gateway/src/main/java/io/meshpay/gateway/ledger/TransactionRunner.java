package io.meshpay.gateway.ledger;

import io.meshpay.protocol.file.FailureText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs work on the ledger database in atomic JDBC transactions. */
public final class TransactionRunner {
  /** The work of one transaction. */
  @FunctionalInterface
  public interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  private final DatabaseCircuitBreaker database;
  private final @Nullable String lock;
  private final Runnable onFailure;

  /**
   * @param lock the statement that serializes the writers of a table, with {@code %s} for its name;
   *     null if the database serializes writers itself
   * @param onFailure called for each failed transaction
   */
  TransactionRunner(DataSource database, @Nullable String lock, Runnable onFailure) {
    this.database = new DatabaseCircuitBreaker(database, System::nanoTime);
    this.lock = lock;
    this.onFailure = onFailure;
  }

  public <T> T commit(Work<T> work) throws LedgerException {
    return transact(work, true, false);
  }

  /** Commits one statement, and returns the number of changed rows. */
  public int update(String sql, @Nullable Object... parameters) throws LedgerException {
    return commit(connection -> Sql.update(connection, sql, parameters));
  }

  /** {@linkplain #read Reads} with one statement. */
  public <T> List<T> query(String sql, Sql.RowMapper<T> mapper, @Nullable Object... parameters)
      throws LedgerException {
    return read(connection -> Sql.query(connection, sql, mapper, parameters));
  }

  /** Runs the work and rolls it back. */
  <T> T preview(Work<T> work) throws LedgerException {
    return transact(work, false, false);
  }

  /** Reads outside of a transaction, so that no lock is held between statements. */
  public <T> T read(Work<T> work) throws LedgerException {
    try (Connection connection = database.connect(false)) {
      return work.run(connection);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /**
   * Reads even during a known outage, and thereby tells all other callers whether the database is
   * reachable again.
   */
  <T> T probe(Work<T> work) throws LedgerException {
    return transact(work, false, true);
  }

  private <T> T transact(Work<T> work, boolean isCommitted, boolean isProbe)
      throws LedgerException {
    try (Connection connection = database.connect(isProbe)) {
      connection.setAutoCommit(false);
      try {
        T result = work.run(connection);
        if (isCommitted) {
          connection.commit();
        } else {
          connection.rollback();
        }
        return result;
      } catch (SQLException | RuntimeException e) {
        rollBack(connection, e);
        throw e;
      }
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private LedgerException failure(SQLException cause) {
    onFailure.run();
    return new LedgerException(
        "the ledger database is unavailable: " + FailureText.describe(cause), cause);
  }

  /** Rolls back without masking the original exception, even if the connection is lost. */
  private static void rollBack(Connection connection, Exception cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  /** Locks a table until the transaction ends, so that its rows become visible in id order. */
  public void lockForOrderedInsert(Connection connection, String table) throws SQLException {
    if (lock != null) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(lock.formatted(table));
      }
    }
  }
}
