package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.protocol.error.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests payments with and without the key of a committee whose mesh is protected by one. */
final class MeshKeyIT {
  @TempDir private Path folder;

  private CommandRun wallet(Path committee, String command, int wallet, String... more) {
    List<String> words = new ArrayList<>(List.of("wallet", command, "--wallet"));
    words.add(folder.resolve("committee/wallets/000" + wallet + ".wallet").toString());
    words.addAll(List.of("--committee", committee.toString()));
    words.addAll(List.of(more));
    return CommandRun.of(words.toArray(String[]::new));
  }

  @Test
  void paysWithMeshKeyAndReportsMissingKey() throws Exception {
    CommitteeFixture files = CommitteeFixture.create(folder.resolve("committee"), 2, 1);
    Path committee = folder.resolve("committee/committee.json");
    String key = folder.resolve("committee/mesh.key").toString();
    assertEquals(ExitCode.DONE, CommandRun.of("mesh", "key", "create", key).exitCode());
    assertEquals(ExitCode.USAGE, CommandRun.of("mesh", "key", "create", key).exitCode());
    Path strangers = Files.createDirectory(folder.resolve("stranger")).resolve("committee.json");
    Files.copy(committee, strangers);
    Path payee = folder.resolve("committee/wallets/0002.wallet");
    String address = CommandRun.of("wallet", "address", "--wallet", payee.toString()).out().strip();
    try (var _ = EmbeddedAuthorities.start(files.members());
        var _ = files.startGateway(folder.resolve("logs"))) {
      for (String by : List.of("--transport=auto", "--udp", "--thrift=on")) {
        CommandRun paid =
            wallet(committee, "pay", 1, "--timeout=30", "--to", address, "--amount", "1", by);
        assertEquals(ExitCode.DONE, paid.exitCode(), paid.err());
      }
      CommandRun withdrawn =
          wallet(committee, "withdraw", 1, "--timeout=30", "--to", "a bank", "--amount", "1");
      assertEquals(ExitCode.DONE, withdrawn.exitCode(), withdrawn.err());
      CommandRun refused = wallet(strangers, "balance", 2, "--timeout=1");
      assertEquals(ExitCode.NO_QUORUM, refused.exitCode());
      assertTrue(refused.err().contains("put it beside committee.json"), refused.err());
    }
  }
}
