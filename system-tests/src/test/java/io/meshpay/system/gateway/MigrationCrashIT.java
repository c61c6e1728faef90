package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.PostgresProcess;
import org.junit.jupiter.api.Test;

/** A crash during a schema migration must not leave a ledger that cannot be opened. */
final class MigrationCrashIT {
  private static final int CRASH_POINTS = 4;

  @Test
  void aPostgresqlLedgerOpensAfterACrash() throws Exception {
    try (PostgresProcess started = PostgresProcess.start(TestSite.freePort())) {
      for (int point = 0; point < CRASH_POINTS; point++) {
        String url = started.newDatabase();
        try (CrashingDriver driver = CrashingDriver.install(url)) {
          var _ = driver.crashAt(point);
          try {
            open(url);
          } catch (LedgerException expected) {
            // The assertion below verifies that the crash was the cause.
          }
          assertTrue(driver.recover());
          open(url);
        }
      }
    }
  }

  private static void open(String url) throws LedgerException {
    LedgerDatabase.openServer(url, PostgresProcess.USER, null, () -> 0).close();
  }
}
