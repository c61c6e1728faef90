package io.meshpay.gateway.ledger;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.sqlite.JDBC;
import org.sqlite.SQLiteJDBCLoader;

/** The JDBC driver of ledger files: SQLite's, with a {@link StatementCachingConnection}. */
public final class StatementCachingDriver extends JDBC {
  private static final String URL_PREFIX = "jdbc:meshpay-sqlite:";
  private static final String DIRECTORY_PROPERTY = "org.sqlite.tmpdir";

  static {
    loadLibrary();
    try {
      DriverManager.registerDriver(new StatementCachingDriver());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Loads SQLite's native library from a directory that is deleted at once. The driver's own copy
   * would outlast a killed process for ever, because its clean-up spares files with a lock file
   * (SQLiteJDBCLoader.cleanup).
   */
  private static void loadLibrary() {
    if (System.getProperty(DIRECTORY_PROPERTY) != null) {
      return;
    }
    try {
      Path directory = Files.createTempDirectory("meshpay-sqlite-");
      System.setProperty(DIRECTORY_PROPERTY, directory.toString());
      try {
        SQLiteJDBCLoader.initialize();
      } finally {
        System.clearProperty(DIRECTORY_PROPERTY);
        try (Stream<Path> files = Files.list(directory)) {
          for (Path file : files.toList()) {
            Files.delete(file);
          }
        }
        Files.delete(directory);
      }
    } catch (Exception _) {
      // The first connection tries again, and reports the cause.
    }
  }

  /** Opens a connection without a cache. Use no other way, so that this class loads the library. */
  public static Connection connectUncached(Path file) throws SQLException {
    return DriverManager.getConnection("jdbc:sqlite:" + file);
  }

  /** Returns the URL of a file. Calling this registers the driver. */
  public static String urlOf(Path file) {
    return URL_PREFIX + file;
  }

  @Override
  public boolean acceptsURL(String url) {
    return url.startsWith(URL_PREFIX);
  }

  @Override
  public @Nullable Connection connect(String url, Properties settings) throws SQLException {
    return acceptsURL(url)
        ? new StatementCachingConnection(url.substring(URL_PREFIX.length()), settings)
        : null;
  }
}
