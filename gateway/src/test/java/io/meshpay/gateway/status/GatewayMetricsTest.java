package io.meshpay.gateway.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.ledger.LedgerBacklog;
import io.meshpay.gateway.ledger.LedgerBacklog.PendingEntries;
import io.meshpay.testing.TestCommittee;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GatewayMetricsTest {
  private static final long HOUR_MILLIS = 3_600_000;

  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void gaugesShowTheBacklogAfterAGarbageCollection() {
    LedgerBacklog backlog =
        new LedgerBacklog(entries(1), entries(2), entries(3), entries(4), entries(5));
    new GatewayMetrics(registry, TestCommittee.of(1).committee())
        .add("gateway-1", () -> new GatewayHealthMonitor.Health(GatewayState.SERVING, "", backlog));

    System.gc();

    List<String> names =
        List.of(
            "credits.owed",
            "withdrawals.payable",
            "withdrawals.untold",
            "withdrawals.held",
            "withdrawals.contradicted");
    for (int count = 1; count <= names.size(); count++) {
      String name = "meshpay.gateway." + names.get(count - 1);
      assertEquals(count, registry.get(name).gauge().value(), name);
      assertEquals(count * 3_600, registry.get(name + ".age.seconds").gauge().value(), 600, name);
    }
    assertEquals(1, registry.get("meshpay.gateway.state").tag("state", "serving").gauge().value());
  }

  /** Returns entries of which the oldest has waited an hour for each. */
  private static PendingEntries entries(int count) {
    return new PendingEntries(count, System.currentTimeMillis() - count * HOUR_MILLIS);
  }

  @Test
  void anEntryFromBeforeTheClockWasSetBackIsOld() {
    long sinceMillis = System.currentTimeMillis() + HOUR_MILLIS;

    assertEquals(3_600, GatewayMetrics.ageSeconds(new PendingEntries(1, sinceMillis)), 600);
  }
}
