package io.meshpay.gateway.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LedgerClockTest {
  private static final long HOUR = TimeUnit.HOURS.toMillis(1);
  private static final long NOW = 500_000 * HOUR;

  @TempDir private Path folder;
  private long wallMillis;

  /** All times are hours from the true time of the last decision. */
  @ParameterizedTest
  @CsvSource({
    // The clock is right.
    "0, 0, 10, 10",
    // It was a year ahead, and has been corrected.
    "8760, 0, 10, 8770",
    "8760, 0, 1000, 8784",
    // It has no battery.
    "0, 0, -9000, 0",
    "0, -9000, -9005, 0",
    "0, -9000, 10, 10"
  })
  void aPauseCountsIfTheWallClockShowsIt(long highest, long atDecision, long atStart, long expected)
      throws Exception {
    try (PrimaryLedger ledger = LedgerDatabase.openFile(folder.resolve("ledger"), () -> 0)) {
      wallMillis = NOW + highest * HOUR;
      LedgerClock clock = start(ledger);
      wallMillis = NOW + atDecision * HOUR;
      assertEquals(NOW + highest * HOUR, clock.stamp());

      wallMillis = NOW + atStart * HOUR;

      assertEquals(NOW + expected * HOUR, start(ledger).steadyMillis());
    }
  }

  private LedgerClock start(PrimaryLedger ledger) throws LedgerException {
    return new LedgerClock(ledger.transactions(), () -> wallMillis, () -> 0);
  }
}
