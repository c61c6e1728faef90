package io.meshpay.gateway.ledger;

import io.meshpay.mesh.FreePorts;
import io.meshpay.testing.PostgresProcess;
import java.io.IOException;
import java.sql.SQLException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A temporary PostgreSQL server in which tests create ledgers. */
final class PostgresServer implements AutoCloseable {
  private final PostgresProcess process;
  private @Nullable String template;

  private PostgresServer(PostgresProcess process) {
    this.process = process;
  }

  /** Starts a server; skips the test if PostgreSQL is not installed. */
  static PostgresServer start() throws Exception {
    return new PostgresServer(PostgresProcess.start(FreePorts.onLoopback(1).getFirst()));
  }

  /** Creates a database and returns its URL. */
  String newDatabase() throws SQLException {
    return process.newDatabase();
  }

  /** Creates a database as a copy of an empty ledger that is migrated once, and returns its URL. */
  String newLedger() throws SQLException, LedgerException {
    if (template == null) {
      String url = newDatabase();
      open(url, () -> 0).close();
      template = url;
    }
    return process.copyDatabase(template);
  }

  PrimaryLedger open(String url, LongSupplier clockMillis) throws LedgerException {
    return LedgerDatabase.openServer(url, PostgresProcess.USER, null, clockMillis);
  }

  @Override
  public void close() throws IOException {
    process.close();
  }
}
