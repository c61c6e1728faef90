package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests that a payee can fetch incoming payments from real authorities. */
final class WalletHistoryIT {
  private static final int PAYMENTS = 5;

  @TempDir private Path folder;
  @AutoClose private TestSite site;

  private JsonNode history(String... more) {
    return site.runWallet(0, 2, "history", "--from-committee", more);
  }

  @BeforeEach
  void createSite() throws Exception {
    site = TestSite.committee(folder).wallets(2).start();
  }

  @Test
  void everyAuthorityServesHistoryAndWalletImportsIt() throws Exception {
    for (int i = 1; i <= PAYMENTS; i++) {
      site.runWallet(0, 1, "pay", "--to", site.address(2), "--amount=0.0" + i, "--timeout=60");
    }
    for (int i = 1; i <= 4; i++) {
      assertHistory("authority-" + i);
    }
    assertEquals(PAYMENTS, history("--save").path("saved").asInt());
    assertEquals(0, history("--save", "--udp").path("saved").asInt());
  }

  private void assertHistory(String authority) {
    awaitIndexed(authority);
    List<String> amounts = new ArrayList<>();
    String[] options = {"--authority", authority, "--received", "--limit", "2"};
    String before;
    do {
      JsonNode page = history(options);
      assertEquals(authority, page.path("authority").asString());
      assertTrue(page.path("payments").size() <= 2);
      for (int i = page.path("payments").size() - 1; i >= 0; i--) {
        amounts.add(page.path("payments").path(i).path("units").asString());
      }
      before = page.path("nextBefore").asString("");
      options =
          new String[] {"--authority", authority, "--received", "--limit", "2", "--before", before};
    } while (!before.isEmpty());
    assertEquals(List.of("5", "4", "3", "2", "1"), amounts);
  }

  /**
   * Waits for the history index, which lags the journal; a payment also completes before the last
   * authority has executed it.
   */
  private void awaitIndexed(String authority) {
    Await.until(
        () -> history("--authority", authority).path("payments").size() >= PAYMENTS,
        () -> authority);
  }
}
