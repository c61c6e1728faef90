package io.meshpay.gateway.ledger;

import io.meshpay.protocol.file.FailureText;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Works on a database in transactions: each is there whole, or not at all. */
public final class Transactions {
  /** What is done in one transaction. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  private final DatabaseReach database;
  private final @Nullable String lock;
  private final Runnable onFailure;

  /**
   * @param lock has one writer of a table wait for another, whose name stands for {@code %s}; null
   *     where the database does so by itself
   * @param onFailure told of each that failed
   */
  Transactions(DataSource database, @Nullable String lock, Runnable onFailure) {
    this.database = new DatabaseReach(database, System::nanoTime);
    this.lock = lock;
    this.onFailure = onFailure;
  }

  <T> T keep(Work<T> work) throws LedgerException {
    return transact(work, true, false);
  }

  /** Does it, and takes it back. */
  <T> T preview(Work<T> work) throws LedgerException {
    return transact(work, false, false);
  }

  /** Reads outside of a transaction, so that no lock is held between statements. */
  <T> T read(Work<T> work) throws LedgerException {
    try (Connection connection = database.connect(false)) {
      return work.on(connection);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  /** Reads, and finds out whether the database can be reached again, for all others. */
  <T> T tryToRead(Work<T> work) throws LedgerException {
    return transact(work, false, true);
  }

  private <T> T transact(Work<T> work, boolean isKept, boolean isTrial) throws LedgerException {
    try (Connection connection = database.connect(isTrial)) {
      connection.setAutoCommit(false);
      try {
        T result = work.on(connection);
        if (isKept) {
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
    return new LedgerException("the books can't be used: " + FailureText.describe(cause), cause);
  }

  /** The cause is what is told, also where the connection is gone. */
  private static void rollBack(Connection connection, Exception cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }

  /** Has no row of a table be seen before one with a lower id, until the transaction ends. */
  void inOrder(Connection connection, String table) throws SQLException {
    if (lock != null) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(lock.formatted(table));
      }
    }
  }
}
