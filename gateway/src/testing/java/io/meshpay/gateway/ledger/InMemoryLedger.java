package io.meshpay.gateway.ledger;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;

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

  /** An empty ledger. Migrating takes longer than a whole simulation, so it is done once. */
  private static final byte[] TEMPLATE = migrate();

  private SQLiteConnection database;
  private final LongSupplier clockMillis;
  private long version;

  public InMemoryLedger(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    database = load(TEMPLATE);
  }

  /**
   * Each image gets a new connection. SQLite 3.53 crashes if a connection that has used {@code
   * pragma_database_list} uses it again after loading another image.
   */
  private static SQLiteConnection load(byte[] image) {
    SQLiteConfig config = new SQLiteConfig();
    config.enforceForeignKeys(true);
    try {
      SQLiteConnection loaded = (SQLiteConnection) config.createConnection("jdbc:sqlite::memory:");
      loaded.deserialize("main", image);
      return loaded;
    } catch (SQLException e) {
      throw new IllegalStateException("cannot create an in-memory ledger", e);
    }
  }

  private static byte[] migrate() {
    try {
      Path file = Files.createTempFile("meshpay-ledger", ".books");
      try {
        LedgerDatabase.openFile(file, () -> 0).close();
        byte[] image = Files.readAllBytes(file);
        // A database in memory has no write-ahead log. These two bytes select the rollback journal
        // (https://www.sqlite.org/fileformat2.html, "File format version numbers").
        image[18] = 1;
        image[19] = 1;
        return image;
      } finally {
        Files.delete(file);
      }
    } catch (IOException | LedgerException e) {
      throw new IllegalStateException("cannot create a ledger in the temporary directory", e);
    }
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
        proxy(
            DataSource.class,
            (_, _, _) -> {
              beforeTransaction.run();
              return borrow(atCommit);
            });
    return new JdbcLedger(new TransactionRunner(pool, null, () -> {}), () -> {}, clockMillis);
  }

  private Connection borrow(Hook atCommit) throws SQLException {
    long changesBefore = database.getDatabase().total_changes();
    return proxy(
        Connection.class,
        (_, method, arguments) -> {
          if (method.getName().equals("close")) {
            if (!database.getAutoCommit()) {
              database.rollback();
              database.setAutoCommit(true);
            }
          } else if (!method.getName().equals("commit")) {
            return forward(method, arguments);
          } else if (database.getDatabase().total_changes() != changesBefore) {
            atCommit.run();
            database.setAutoCommit(true); // Commits.
            version++;
            atCommit.run();
          }
          return null;
        });
  }

  private Object forward(Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(database, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Returns a number that increases with each change. */
  public long version() {
    return version;
  }

  /** Returns a consistent copy. */
  public byte[] backup() {
    try {
      return database.serialize("main");
    } catch (SQLException e) {
      throw new IllegalStateException("cannot copy an in-memory ledger", e);
    }
  }

  /** Replaces the contents with a backup. */
  public void restore(byte[] backup) {
    close();
    database = load(backup);
    try {
      // A restored file has another inode, but all databases in memory have the same identity.
      Sql.update(database, "UPDATE withdrawal_claim SET storage = 'the replaced file'");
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

  /** Frees the database's native memory. */
  @Override
  public void close() {
    try {
      database.close();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close an in-memory ledger", e);
    }
  }
}
