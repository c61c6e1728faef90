package io.meshpay.gateway.ledger;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.metrics.micrometer.MicrometerMetricsTrackerFactory;
import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.file.FailureText;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationState;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.callback.BaseCallback;
import org.flywaydb.core.api.callback.Callback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;

/**
 * Opens the gateway's ledger in a SQLite file or a PostgreSQL database, and applies the migrations
 * of its {@linkplain LedgerSchema format level}.
 */
public final class LedgerDatabase {
  private static final String MIGRATIONS = "classpath:io/meshpay/gateway/ledger/migration";
  private static final String POSTGRESQL = "jdbc:postgresql:";

  /** A URL whose only host is this machine, or that says how to use TLS. */
  private static final Pattern LOCAL_OR_EXPLICIT =
      Pattern.compile(
          POSTGRESQL
              + "(?!//)|"
              + POSTGRESQL
              + "//(localhost|127(\\.\\d+){3}|\\[::1])?(:\\d+)?(/|$)|.*[?&]ssl(mode)?(=|&|$)");

  private static final String OWNER_ONLY = "rw-------";
  private static final int CONNECTIONS_MAX = 4;
  private static final long CONNECT_MILLIS = 10_000;
  private static final long SOCKET_TIMEOUT_SECONDS = 60;

  /**
   * A commit must be durable before money moves, whatever the server's default is; stricter
   * settings for replicas are kept. The time-outs end the transaction of a stopped process before
   * those that wait for its locks give up (PostgreSQL manual, "Client Connection Defaults").
   */
  private static final String SESSION_SETTINGS =
      """
      SELECT set_config('synchronous_commit',
          COALESCE(NULLIF(current_setting('synchronous_commit'), 'off'), 'on'), false),
        set_config('idle_in_transaction_session_timeout', '15s', false),
        set_config('lock_timeout', '20s', false)\
      """;

  /**
   * With its default lock, Flyway commits a migration and its history row on two connections, and a
   * crash between them leaves a ledger that cannot be opened. With a session lock it uses one
   * transaction (useSingleConnection in Flyway's PostgreSQLDatabase).
   */
  private static final Map<String, String> ATOMIC_MIGRATIONS =
      Map.of("flyway.postgresql.transactional.lock", "false");

  /** The key is "MeshPay" in ASCII (PostgreSQL manual, "Advisory Locks"). */
  private static final String WRITER_LOCK = "SELECT pg_advisory_xact_lock(21785119738077561)";

  /** The sessions of gateways of any release, which have this one's role or its driver's name. */
  private static final String OTHER_SESSIONS =
      """
      SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()
        AND (usename = session_user OR application_name = current_setting('application_name'))\
      """;

  /** How long a connection that has just been closed may take to disappear. */
  private static final int DISCONNECT_MILLIS = 2_000;

  private static final int POLL_MILLIS = 100;

  private LedgerDatabase() {}

  /** Keeps a ledger at its level, and gives one without a schema this level. */
  private static IntFunction<MigrationVersion> ownLevelOr(FormatLevel ifNew) {
    return version -> LedgerSchema.target(version == 0 ? ifNew : LedgerSchema.levelOf(version));
  }

  /** Whether a location is a PostgreSQL URL rather than a file. */
  public static boolean isServer(String location) {
    return location.startsWith(POSTGRESQL);
  }

  /**
   * Makes a URL require TLS with a verified certificate, unless it is local or has its own setting.
   * The default of pgJDBC and libpq, "prefer", accepts any certificate or none, and would give the
   * password and the bank details to an impostor.
   */
  static String withVerifiedTls(String url) {
    return LOCAL_OR_EXPLICIT.matcher(url).lookingAt()
        ? url
        : url + (url.contains("?") ? "&" : "?") + "sslmode=verify-full";
  }

  /**
   * Opens the ledger in a SQLite file, which is created if it does not exist.
   *
   * @param clockMillis supplies epoch milliseconds
   */
  public static PrimaryLedger openFile(Path file, LongSupplier clockMillis)
      throws IOException, LedgerException {
    return openFile(file, clockMillis, null);
  }

  /**
   * Opens the ledger in a SQLite file, with metrics.
   *
   * @param registry null for no metrics
   */
  public static PrimaryLedger openFile(
      Path file, LongSupplier clockMillis, @Nullable MeterRegistry registry)
      throws IOException, LedgerException {
    return openFile(file, clockMillis, registry, FormatLevel.LATEST);
  }

  /** Opens the ledger in a SQLite file, and creates a missing one at the given level. */
  public static PrimaryLedger openFile(
      Path file, LongSupplier clockMillis, @Nullable MeterRegistry registry, FormatLevel ifNew)
      throws IOException, LedgerException {
    return openFile(file, clockMillis, registry, ownLevelOr(ifNew), /* isShared= */ true);
  }

  /**
   * Creates an empty ledger with the schema of this or an earlier version, to be filled with rows.
   */
  public static PrimaryLedger createFile(Path file, int schemaVersion)
      throws IOException, LedgerException {
    return openFile(
        file,
        System::currentTimeMillis,
        null,
        _ -> MigrationVersion.fromVersion(Integer.toString(schemaVersion)),
        /* isShared= */ false);
  }

  private static PrimaryLedger openFile(
      Path file,
      LongSupplier clockMillis,
      @Nullable MeterRegistry registry,
      IntFunction<MigrationVersion> target,
      boolean isShared)
      throws IOException, LedgerException {
    if (!Files.exists(file)) {
      // The ledger contains personal data, so only its owner may read it.
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
    }
    SQLiteConfig sqlite = new SQLiteConfig();
    // Each commit is fsynced (https://www.sqlite.org/pragma.html#pragma_synchronous).
    sqlite.setJournalMode(SQLiteConfig.JournalMode.WAL);
    sqlite.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
    sqlite.enforceForeignKeys(true);
    sqlite.setBusyTimeout(Math.toIntExact(CONNECT_MILLIS));
    sqlite.setTransactionMode(SQLiteConfig.TransactionMode.IMMEDIATE);
    // Otherwise the driver runs a query after every insert (CoreStatement.updateGeneratedKeys).
    sqlite.setGetGeneratedKeys(false);
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(StatementCachingDriver.urlOf(file));
    config.setDataSourceProperties(sqlite.toProperties());
    config.setMaximumPoolSize(1);
    HikariDataSource readers = isShared ? readers(file) : null;
    return open(
        config,
        readers,
        "INTEGER PRIMARY KEY",
        null,
        file.toString(),
        clockMillis,
        registry,
        target);
  }

  /**
   * Returns a pool that starts at its first use. In WAL mode, readers and the writer do not block
   * each other, and readers see a commit only after its fsync (https://www.sqlite.org/wal.html).
   */
  private static HikariDataSource readers(Path file) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(StatementCachingDriver.urlOf(file));
    pool.setConnectionInitSql("PRAGMA query_only = ON");
    pool.addDataSourceProperty(SQLiteConfig.Pragma.BUSY_TIMEOUT.pragmaName, "" + CONNECT_MILLIS);
    pool.setMinimumIdle(1);
    pool.setMaximumPoolSize(CONNECTIONS_MAX);
    pool.setConnectionTimeout(CONNECT_MILLIS);
    pool.setPoolName("books-readers");
    return pool;
  }

  /**
   * Opens the ledger in a PostgreSQL database.
   *
   * @param url such as {@code jdbc:postgresql://db.example/meshpay?sslmode=verify-full}
   */
  public static PrimaryLedger openServer(
      String url, @Nullable String user, @Nullable String password, LongSupplier clockMillis)
      throws LedgerException {
    return openServer(url, user, password, clockMillis, null, FormatLevel.LATEST);
  }

  /**
   * Opens the ledger in a PostgreSQL database, with metrics.
   *
   * @param registry null for no metrics
   * @param ifNew the level that an empty database gets
   */
  public static PrimaryLedger openServer(
      String url,
      @Nullable String user,
      @Nullable String password,
      LongSupplier clockMillis,
      @Nullable MeterRegistry registry,
      FormatLevel ifNew)
      throws LedgerException {
    return openServer(url, user, password, clockMillis, registry, ownLevelOr(ifNew));
  }

  private static PrimaryLedger openServer(
      String url,
      @Nullable String user,
      @Nullable String password,
      LongSupplier clockMillis,
      @Nullable MeterRegistry registry,
      IntFunction<MigrationVersion> target)
      throws LedgerException {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(withVerifiedTls(url));
    config.setUsername(user);
    config.setPassword(password);
    config.setMaximumPoolSize(CONNECTIONS_MAX);
    config.setConnectionInitSql(SESSION_SETTINGS);
    // Without a timeout, a read from a vanished server blocks forever. Settings in the URL take
    // precedence: see parseURL in pgJDBC's Driver.
    config.addDataSourceProperty("socketTimeout", Long.toString(SOCKET_TIMEOUT_SECONDS));
    config.addDataSourceProperty("tcpKeepAlive", "true");
    int options =
        url.indexOf(
            '?'); // URL parameters may contain a password, so they are omitted from messages.
    String name = options < 0 ? url : url.substring(0, options);
    return open(
        config,
        null,
        "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY",
        WRITER_LOCK,
        name,
        clockMillis,
        registry,
        target);
  }

  /**
   * Migrates an existing ledger file to the latest format level.
   *
   * @return false if nothing was changed, because the ledger is open elsewhere
   */
  public static boolean finalizeFile(Path file) throws IOException, LedgerException {
    // Each connection in WAL mode keeps a shared lock, even while idle
    // (https://www.sqlite.org/walformat.html).
    try (Connection connection = StatementCachingDriver.connectUncached(file);
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA busy_timeout = " + DISCONNECT_MILLIS);
      statement.execute("PRAGMA locking_mode = EXCLUSIVE");
      statement.execute("BEGIN EXCLUSIVE");
    } catch (SQLException e) {
      if (e.getErrorCode() == SQLiteErrorCode.SQLITE_BUSY.code) {
        return false;
      }
      throw notFinalized(e);
    }
    openFile(
            file,
            System::currentTimeMillis,
            null,
            _ -> MigrationVersion.LATEST,
            /* isShared= */ false)
        .close();
    return true;
  }

  /** Like {@link #finalizeFile}, for a PostgreSQL database. */
  public static boolean finalizeServer(String url, @Nullable String user, @Nullable String password)
      throws LedgerException, InterruptedException {
    try (Connection connection =
        DriverManager.getConnection(withVerifiedTls(url), user, password)) {
      for (int waited = 0;
          !Sql.query(connection, OTHER_SESSIONS, _ -> true).isEmpty();
          waited += POLL_MILLIS) {
        if (waited >= DISCONNECT_MILLIS) {
          return false;
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (SQLException e) {
      throw notFinalized(e);
    }
    openServer(url, user, password, System::currentTimeMillis, null, _ -> MigrationVersion.LATEST)
        .close();
    return true;
  }

  private static LedgerException notFinalized(SQLException cause) {
    return new LedgerException(
        "cannot check whether the ledger is in use: " + FailureText.describe(cause), cause);
  }

  private static PrimaryLedger open(
      HikariConfig config,
      @Nullable HikariDataSource readers,
      String identity,
      @Nullable String lock,
      String name,
      LongSupplier clockMillis,
      @Nullable MeterRegistry registry,
      IntFunction<MigrationVersion> target)
      throws LedgerException {
    Runnable onFailure = () -> {};
    if (registry != null) {
      config.setMetricsTrackerFactory(new MicrometerMetricsTrackerFactory(registry));
      onFailure =
          Counter.builder("meshpay.gateway.books.errors")
                  .description("Failed reads and writes of the ledger database.")
                  .register(registry)
              ::increment;
    }
    config.setConnectionTimeout(CONNECT_MILLIS);
    config.setPoolName("books");
    HikariDataSource database = null;
    try {
      database = new HikariDataSource(config);
      var settings =
          Flyway.configure()
              .configuration(isServer(name) ? ATOMIC_MIGRATIONS : Map.of())
              .dataSource(database)
              .locations(MIGRATIONS)
              .callbacks(
                  isServer(name)
                      ? new Callback[] {new CreditIds.InitialValue()}
                      : new Callback[] {new CreditIds.InitialValue(), new TriggerReplacement()})
              .placeholders(Map.of("identity", identity));
      settings.target(target.apply(knownVersion(settings.load(), name))).load().migrate();
      HikariDataSource writers = database;
      return new PrimaryLedger(
          new TransactionRunner(database, readers, lock, onFailure),
          () -> {
            close(readers);
            close(writers);
          },
          clockMillis);
    } catch (FlywayException | PoolInitializationException e) {
      close(database);
      throw new LedgerException(
          "the ledger database " + name + " cannot be opened: " + FailureText.describe(cause(e)),
          e);
    } catch (LedgerException e) {
      close(database);
      throw e;
    }
  }

  /**
   * In the transaction of a migration, replaces the triggers of a replicated ledger by ones that
   * refuse every change, so that none can miss the log.
   */
  private static final class TriggerReplacement extends BaseCallback {
    @Override
    public boolean supports(Event event, Context context) {
      return event == Event.BEFORE_EACH_MIGRATE || event == Event.AFTER_EACH_MIGRATE;
    }

    @Override
    public void handle(Event event, Context context) {
      try {
        if (event == Event.BEFORE_EACH_MIGRATE) {
          RowCodec.dropTriggers(context.getConnection());
        } else {
          RowCodec.refuseChanges(context.getConnection());
        }
      } catch (SQLException e) {
        throw new FlywayException(e);
      }
    }
  }

  /**
   * Returns the schema version, or 0 for an empty database. Rejects a schema with migrations from a
   * newer version, which Flyway itself would accept.
   */
  private static int knownVersion(Flyway schema, String name) throws LedgerException {
    int version = 0;
    for (MigrationInfo migration : schema.info().applied()) {
      if (migration.getState() == MigrationState.FUTURE_SUCCESS) {
        throw new LedgerException(
            "the ledger database "
                + name
                + " was written by a newer MeshPay version; upgrade MeshPay",
            null);
      }
      if (migration.getVersion() != null) {
        version = Math.max(version, migration.getVersion().getMajor().intValue());
      }
    }
    return version;
  }

  private static void close(@Nullable HikariDataSource database) {
    if (database != null) {
      database.close();
    }
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }
}
