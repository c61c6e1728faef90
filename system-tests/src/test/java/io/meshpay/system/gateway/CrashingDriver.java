package io.meshpay.system.gateway;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC driver in front of the real one that cuts a command off from its ledger just before or
 * just after a commit. These are the only two states in which a crash can leave a transaction.
 */
final class CrashingDriver implements Driver, AutoCloseable {
  private static final Set<String> WORK = Set.of("prepareStatement", "createStatement", "commit");

  private final String urlPrefix;
  private final Driver real;
  private final AtomicInteger pointsLeft = new AtomicInteger(-1);
  private volatile CompletableFuture<Boolean> crash = new CompletableFuture<>();

  private CrashingDriver(String urlPrefix, Driver real) {
    this.urlPrefix = urlPrefix;
    this.real = real;
  }

  /** Takes over the URLs with this prefix. Tests that run concurrently are not affected. */
  static synchronized CrashingDriver install(String urlPrefix) throws Exception {
    Driver real = DriverManager.getDriver(urlPrefix);
    CrashingDriver driver = new CrashingDriver(urlPrefix, real);
    // DriverManager asks drivers in the order of registration, so the real one moves to the end.
    DriverManager.registerDriver(driver);
    DriverManager.registerDriver(real.getClass().getConstructor().newInstance());
    DriverManager.deregisterDriver(real);
    return driver;
  }

  /**
   * Schedules a crash. Each commit that changes rows has two points, one before and one after it.
   *
   * @return completes when the crash has happened
   */
  CompletableFuture<Boolean> crashAt(int point) {
    pointsLeft.set(point);
    return crash;
  }

  /** Makes the ledger reachable again, and returns whether it had crashed. */
  boolean recover() {
    pointsLeft.set(-1);
    boolean hasCrashed = crash.isDone();
    crash = new CompletableFuture<>();
    return hasCrashed;
  }

  private void passPoint() throws SQLException {
    if (pointsLeft.getAndDecrement() == 0) {
      crash.complete(true);
    }
    requireAlive();
  }

  private void requireAlive() throws SQLException {
    if (crash.isDone()) {
      throw new SQLException("simulated crash");
    }
  }

  private final class Session {
    private final Connection connection;
    private boolean hasWritten;

    Session(Connection connection) {
      this.connection = connection;
    }

    @Nullable Object call(Method method, Object[] arguments) throws Throwable {
      String name = method.getName();
      if (WORK.contains(name)) {
        requireAlive();
      }
      if (name.equals("prepareStatement")) {
        hasWritten |= arguments[0].toString().matches("(?s)\\s*(INSERT|UPDATE|DELETE).*");
      }
      boolean isCrashPoint = hasWritten && name.equals("commit");
      if (isCrashPoint) {
        hasWritten = false;
        passPoint();
      }
      Object result;
      try {
        result = method.invoke(connection, arguments);
      } catch (InvocationTargetException e) {
        throw e.getTargetException();
      }
      if (isCrashPoint) {
        passPoint();
      }
      return result;
    }
  }

  @Override
  public @Nullable Connection connect(String url, Properties properties) throws SQLException {
    if (!acceptsURL(url)) {
      return null;
    }
    Session session = new Session(real.connect(url, properties));
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, arguments) -> session.call(method, arguments));
  }

  @Override
  public boolean acceptsURL(String url) {
    return url.startsWith(urlPrefix);
  }

  @Override
  public DriverPropertyInfo[] getPropertyInfo(String url, Properties info) throws SQLException {
    return real.getPropertyInfo(url, info);
  }

  @Override
  public int getMajorVersion() {
    return real.getMajorVersion();
  }

  @Override
  public int getMinorVersion() {
    return real.getMinorVersion();
  }

  @Override
  public boolean jdbcCompliant() {
    return real.jdbcCompliant();
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return real.getParentLogger();
  }

  @Override
  public void close() throws SQLException {
    DriverManager.deregisterDriver(this);
  }
}
