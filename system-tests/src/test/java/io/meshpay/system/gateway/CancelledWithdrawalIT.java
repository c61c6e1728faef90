package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Withdrawals that are cancelled while the gateway is down are never paid out. */
final class CancelledWithdrawalIT {
  @TempDir private Path folder;

  @Test
  void resumeVoidsCancelledWithdrawalAndBackupWalletCanCancel() throws Exception {
    try (TestSite site =
        TestSite.committee(folder).wallets(3).gateways(1).start(TestSite::authorities)) {
      Path wallet = site.wallet(1);
      Path lost = site.wallet(2);
      Path backup = Files.copy(lost, folder.resolve("backup.wallet"));
      for (Path each : List.of(wallet, lost)) {
        UnansweredWithdrawal.lock(
            () -> site.runWallet(3, each, "withdraw", "--to=desk", "--amount=5", "--timeout=1"));
      }
      site.runWallet(3, wallet, "withdraw", "--cancel", "--timeout=0.5");
      Path restoredEarly = Files.copy(site.wallet(3), folder.resolve("early.wallet"));
      UnansweredWithdrawal.lock(() ->
          site.runWallet(3, site.wallet(3), "withdraw", "--to=Erika", "--amount=5", "--timeout=1"));
      site.gateway().start();
      assertEquals("voided", site.runWallet(0, wallet, "resume").path("status").asString());
      try (MeshPay restored = site.open(backup)) {
        assertTrue(restored.cancelWithdrawal());
      }
      JsonNode last = site.runWallet(0, backup, "withdrawals").path("withdrawals").path(0);
      assertEquals("voided", last.path("status").asString());

      // A wallet without the payout details gets the amount back, and can withdraw again.
      JsonNode voided = site.runWallet(1, restoredEarly, "resume");
      assertEquals("VOIDED", voided.path("code").asString());
      assertTrue(voided.path("to").asString().matches("bank:[0-9a-f]{32}"), voided.toString());
      JsonNode paid = site.runWallet(0, restoredEarly, "withdraw", "--to=Erika", "--amount=5");
      assertEquals("Erika", paid.path("to").asString());
      List<String> own = site.runWallet(0, restoredEarly, "history").findValuesAsString("to");
      assertTrue(own.contains("Erika"), own.toString());
      List<String> onLedger =
          site.runWallet(0, site.wallet(3), "history", "--from-committee").findValuesAsString("to");
      assertTrue(onLedger.stream().anyMatch(each -> each.startsWith("bank:")), onLedger.toString());
    }
  }
}
