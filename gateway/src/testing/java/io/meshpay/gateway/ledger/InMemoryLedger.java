package io.meshpay.gateway.ledger;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The production ledger in an in-memory SQLite database, with hooks for fault injection. It
 * replaces only the file and the connection pool. One transaction runs at a time. Not thread-safe.
 */
public final class InMemoryLedger implements AutoCloseable {
  /** Simulates a crash of the gateway process. */
  public static final class KilledError extends Error {
    private static final long serialVersionUID = 1L;

    public KilledError() {
      super("simulated: the gateway was killed");
    }
  }

  /** A point at which a process can be killed or lose its connection. */
  @FunctionalInterface
  public interface Hook {
    void run() throws SQLException;
  }

  private final LongSupplier clockMillis;
  private @Nullable InMemoryDatabase database;
  private long version;

  public InMemoryLedger(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    try {
      database = InMemoryDatabase.empty();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot create an in-memory ledger", e);
    }
  }

  private InMemoryDatabase database() {
    return Objects.requireNonNull(database, "the ledger is closed");
  }

  /** Opens the ledger without faults. */
  public PrimaryLedger open() {
    return open(() -> {}, () -> {});
  }

  /**
   * Opens the ledger for one process.
   *
   * @param beforeTransaction may let other processes use the ledger
   * @param atCommit runs before and after each commit that changes something; if it throws before,
   *     the transaction is rolled back
   */
  public PrimaryLedger open(Runnable beforeTransaction, Hook atCommit) {
    DataSource pool =
        InMemoryDatabase.proxy(
            DataSource.class,
            (_, _, _) -> {
              beforeTransaction.run();
              return InMemoryDatabase.proxy(Connection.class, new Loan(atCommit));
            });
    return new PrimaryLedger(
        new TransactionRunner(pool, null, null, () -> {}), () -> {}, clockMillis);
  }

  /** A connection from the pool, with the methods that the ledger uses. */
  private final class Loan implements InvocationHandler {
    private final Hook atCommit;
    private boolean isInTransaction;
    private long changesBefore;

    Loan(Hook atCommit) {
      this.atCommit = atCommit;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] arguments)
        throws SQLException {
      switch (method.getName()) {
        case "prepareStatement" -> {
          return database().prepare((String) arguments[0]);
        }
        case "setAutoCommit" -> begin();
        case "commit" -> commit();
        case "rollback", "close" -> rollBack();
        case "getMetaData" -> {
          return database().metaData();
        }
        default -> throw new UnsupportedOperationException(method.getName());
      }
      return null;
    }

    private void begin() throws SQLException {
      database().execute("SAVEPOINT loan");
      isInTransaction = true;
      changesBefore = database().changes();
    }

    private void commit() throws SQLException {
      boolean hasChanged = database().changes() != changesBefore;
      if (hasChanged) {
        atCommit.run();
      }
      end();
      if (hasChanged) {
        version++;
        atCommit.run();
      }
    }

    private void rollBack() throws SQLException {
      if (isInTransaction) {
        database().execute("ROLLBACK TO loan");
        end();
      }
    }

    private void end() throws SQLException {
      isInTransaction = false;
      database().execute("RELEASE loan");
    }
  }

  /** Returns a number that increases with each change. */
  public long version() {
    return version;
  }

  /**
   * Returns another ledger with the same rows. Unlike a backup, it leaves both databases reusable.
   */
  public InMemoryLedger copy() {
    InMemoryLedger copy = new InMemoryLedger(clockMillis);
    try {
      var _ = open().transactions().read(from -> copy(from, copy));
      return copy;
    } catch (LedgerException e) {
      throw new IllegalStateException("cannot copy an in-memory ledger", e);
    }
  }

  private static boolean copy(Connection from, InMemoryLedger target) throws SQLException {
    RowCodec rows = RowCodec.of(from);
    List<String> lines = new ArrayList<>();
    rows.dump(from, lines::add);
    try (Connection to = InMemoryDatabase.proxy(Connection.class, target.new Loan(() -> {}))) {
      for (String each : lines) {
        rows.apply(to, each);
      }
      for (Object[] each :
          Sql.query(
              from,
              "SELECT * FROM ledger_change",
              row -> new Object[] {row.getLong(1), row.getLong(2), row.getString(3)})) {
        Sql.update(to, "INSERT INTO ledger_change VALUES (?, ?, ?)", each);
      }
      for (Object[] each :
          Sql.query(
              from,
              "SELECT generation, origin FROM ledger_log",
              row -> new Object[] {row.getLong(1), row.getLong(2)})) {
        Sql.update(to, "INSERT INTO ledger_log VALUES (1, ?, ?)", each);
      }
    }
    return true;
  }

  /** Returns a consistent copy. */
  public byte[] backup() {
    try {
      return database().image();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot copy an in-memory ledger", e);
    }
  }

  /** Replaces the contents with a backup. */
  public void restore(byte[] backup) {
    close();
    try {
      database = new InMemoryDatabase(backup);

      // A restored file has another inode, but all databases in memory have the same identity.
      database.execute("UPDATE withdrawal_claim SET storage = 'the replaced file'");
    } catch (SQLException e) {
      throw new IllegalStateException("cannot restore an in-memory ledger", e);
    }
    version++;
  }

  /** Returns a rollback marker whose file is in memory. */
  public static RollbackMarker marker(Supplier<UUID> ids) {
    return new RollbackMarker(
        new RollbackMarker.Storage() {
          private @Nullable String stored;

          @Override
          public boolean exists() {
            return stored != null;
          }

          @Override
          public @Nullable String read() {
            return stored;
          }

          @Override
          public void write(String text) {
            stored = text;
          }
        },
        ids);
  }

  /** Releases the database. Closing it again does nothing. */
  @Override
  public void close() {
    try {
      if (database != null) {
        database.close();
        database = null;
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close an in-memory ledger", e);
    }
  }
}
