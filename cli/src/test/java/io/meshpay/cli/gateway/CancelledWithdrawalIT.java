package io.meshpay.cli.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.cli.cluster.CommitteeFixture;
import io.meshpay.cli.cluster.LocalCluster;
import io.meshpay.client.MeshPay;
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
    CommitteeFixture files = CommitteeFixture.create(folder.resolve("committee"), 2, 1);
    Path wallet = files.files().wallet(1, 2);
    Path lost = files.files().wallet(2, 2);
    Path backup = Files.copy(lost, folder.resolve("backup.wallet"));
    try (LocalCluster cluster = files.start(folder.resolve("logs"))) {
      for (Path each : List.of(wallet, lost)) {
        UnansweredWithdrawal.lock(
            () -> run(3, each, "withdraw", "--to=desk", "--amount=5", "--timeout=4"));
      }
      run(3, wallet, "withdraw", "--cancel", "--timeout=0.5");
      files.startGateway(cluster, 1, folder.resolve("logs"));
      assertEquals("voided", run(0, wallet, "resume").path("status").asString());
      try (MeshPay restored = MeshPay.open(backup, committee())) {
        assertTrue(restored.cancelWithdrawal());
      }
      JsonNode last = run(0, backup, "withdrawals").path("withdrawals").path(0);
      assertEquals("voided", last.path("status").asString());
    }
  }
}
