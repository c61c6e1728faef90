package io.meshpay.site.accounts.sales.index;

import static java.util.Objects.requireNonNull;

import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.mesh.FreePorts;
import io.meshpay.testing.PostgresProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** Runs the contract on PostgreSQL, where that is installed. */
@Tag("system")
final class PostgresSalesIndexTest implements SalesContract {
  @AutoClose private static @Nullable PostgresProcess server;
  @AutoClose private PrimaryLedger ledger;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresProcess.start(FreePorts.onLoopback(1).getFirst());
  }

  @BeforeEach
  void open() throws Exception {
    String url = requireNonNull(server).newDatabase();
    ledger = LedgerDatabase.openServer(url, PostgresProcess.USER, null, () -> 0);
  }

  @Override
  public PrimaryLedger ledger() {
    return ledger;
  }
}
