package io.meshpay.gateway.ledger;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteConnection;
import org.sqlite.SQLiteOpenMode;

/**
 * An empty ledger database in memory, which is cheap enough to use one for each simulation run.
 *
 * <p>Parsing the schema and preparing the statements would take longer than a run. A database is
 * therefore used again: everything happens in one SQLite transaction, which {@link #close} rolls
 * back, and the ledger's transactions are savepoints in it. Not thread-safe.
 */
final class InMemoryDatabase {
  private static final byte[] TEMPLATE = migrate();
  private static final Queue<InMemoryDatabase> UNUSED = new ConcurrentLinkedQueue<>();

  private final SQLiteConnection connection;

  private boolean isReusable;

  /**
   * Each image gets a new connection. SQLite 3.53 crashes if a connection that has used {@code
   * pragma_database_list} uses it again after loading another image.
   */
  InMemoryDatabase(byte[] image) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.enforceForeignKeys(true);
    config.setOpenMode(SQLiteOpenMode.NOMUTEX);
    config.setGetGeneratedKeys(false);
    config.setTempStore(SQLiteConfig.TempStore.MEMORY);
    connection = new StatementCachingConnection(":memory:", config.toProperties());
    connection.deserialize("main", image);
    connection.setAutoCommit(false);
  }

  static InMemoryDatabase empty() throws SQLException {
    InMemoryDatabase unused = UNUSED.poll();
    InMemoryDatabase database = unused != null ? unused : new InMemoryDatabase(TEMPLATE);
    database.isReusable = true;
    return database;
  }

  private static byte[] migrate() {
    try {
      Path file = Files.createTempFile("meshpay-ledger", ".books");
      try {
        try (PrimaryLedger ledger = LedgerDatabase.openFile(file, () -> 0)) {
          var _ =
              ledger
                  .transactions()
                  .commit(connection -> {
                    RowCodec.of(connection).createTriggers(connection);
                    return file;
                  });
        }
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

  PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql);
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  void execute(String sql) throws SQLException {
    try (PreparedStatement statement = prepare(sql)) {
      statement.executeUpdate();
    }
  }

  DatabaseMetaData metaData() throws SQLException {
    return connection.getMetaData();
  }

  /** Returns a number that increases with each changed row. */
  long changes() throws SQLException {
    return connection.getDatabase().total_changes();
  }

  byte[] image() throws SQLException {
    isReusable = false;
    connection.commit();
    return connection.serialize("main");
  }

  void close() throws SQLException {
    if (isReusable) {
      connection.rollback();
      UNUSED.add(this);
    } else {
      connection.close();
    }
  }
}
