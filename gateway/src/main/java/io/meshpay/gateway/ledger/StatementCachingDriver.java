package io.meshpay.gateway.ledger;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.sqlite.JDBC;

/** The JDBC driver of ledger files: SQLite's, with a {@link StatementCachingConnection}. */
public final class StatementCachingDriver extends JDBC {
  private static final String URL_PREFIX = "jdbc:meshpay-sqlite:";

  static {
    try {
      DriverManager.registerDriver(new StatementCachingDriver());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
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
