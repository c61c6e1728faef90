package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.system.cluster.CommitteeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Withdrawals that are cancelled while the gateway is down are never paid out. */
final class CancelledWithdrawalIT {
  @TempDir private Path folder;

  private Path committee() {
    return folder.resolve("committee/committee.json");
  }

  private JsonNode run(int exitCode, Path wallet, String... command) {
    List<String> words = new ArrayList<>(List.of("wallet"));
    words.addAll(List.of(command));
    words.addAll(List.of("--json", "--wallet=" + wallet, "--committee=" + committee()));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(exitCode, run.exitCode(), run.err());
    return JsonMapper.shared().readTree(run.out());
  }

  @Test
  void resumeVoidsCancelledWithdrawalAndBackupWalletCanCancel() throws Exception {
    CommitteeFixture files = CommitteeFixture.create(folder.resolve("committee"), 3, 1);
    Path wallet = files.files().wallet(1, 3);
    Path lost = files.files().wallet(2, 3);
    Path backup = Files.copy(lost, folder.resolve("backup.wallet"));
    try (LocalCluster cluster = files.start(folder.resolve("logs"))) {
      for (Path each : List.of(wallet, lost)) {
        UnansweredWithdrawal.lock(
            () -> run(3, each, "withdraw", "--to=desk", "--amount=5", "--timeout=4"));
      }
      run(3, wallet, "withdraw", "--cancel", "--timeout=0.5");
      Path restoredEarly = Files.copy(files.files().wallet(3, 3), folder.resolve("early.wallet"));
      UnansweredWithdrawal.lock(
          () ->
              run(
                  3,
                  files.files().wallet(3, 3),
                  "withdraw",
                  "--to=Erika",
                  "--amount=5",
                  "--timeout=2"));
      files.startGateway(cluster, 1, folder.resolve("logs"));
      assertEquals("voided", run(0, wallet, "resume").path("status").asString());
      try (MeshPay restored = MeshPay.open(backup, committee())) {
        assertTrue(restored.cancelWithdrawal());
      }
      JsonNode last = run(0, backup, "withdrawals").path("withdrawals").path(0);
      assertEquals("voided", last.path("status").asString());

      // A wallet without the payout details gets the amount back, and can withdraw again.
      JsonNode voided = run(1, restoredEarly, "resume");
      assertEquals("VOIDED", voided.path("code").asString());
      assertTrue(voided.path("to").asString().matches("bank:[0-9a-f]{32}"), voided.toString());
      JsonNode paid = run(0, restoredEarly, "withdraw", "--to=Erika", "--amount=5");
      assertEquals("Erika", paid.path("to").asString());
      List<String> own = run(0, restoredEarly, "history").findValuesAsString("to");
      assertTrue(own.contains("Erika"), own.toString());
      List<String> onLedger =
          run(0, files.files().wallet(3, 3), "history", "--from-committee")
              .findValuesAsString("to");
      assertTrue(onLedger.stream().anyMatch(each -> each.startsWith("bank:")), onLedger.toString());
    }
  }
}
