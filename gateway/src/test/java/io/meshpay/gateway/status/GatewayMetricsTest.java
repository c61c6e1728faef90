package io.meshpay.gateway.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.LedgerBacklog;
import org.junit.jupiter.api.Test;

final class GatewayMetricsTest {
  @Test
  void anEntryFromBeforeTheClockWasSetBackIsOld() {
    long sinceMillis = System.currentTimeMillis() + 3_600_000;

    assertEquals(
        3_600,
        GatewayMetrics.ageSeconds(() -> new LedgerBacklog.PendingEntries(1, sinceMillis)),
        600);
  }
}
