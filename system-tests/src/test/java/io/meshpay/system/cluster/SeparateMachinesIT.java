package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cli.CommandRun;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.mesh.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests four authorities with separate addresses and directories, as if on four machines. */
final class SeparateMachinesIT {
  /** Four concurrent first starts are slow on a busy machine. */
  private static final long READY_MILLIS = 240_000;

  @TempDir private Path folder;

  private static CommandRun meshpay(String command, Object... more) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    for (Object word : more) {
      words.add(word.toString());
    }
    return CommandRun.of(words.toArray(String[]::new));
  }

  private static void assertDone(CommandRun run) {
    assertEquals(0, run.exitCode(), run.out() + run.err());
  }

  @Test
  void authoritiesStartFromTheirOwnDirectoriesAndCertifyPayment() throws Exception {
    LauncherEnvironment.emulate();
    Path secret = Files.writeString(folder.resolve("secret"), "correct horse\n");
    Path committee = folder.resolve("committee");
    assertDone(
        meshpay(
            "committee create --accounts 2 --balance 10 --dir",
            committee,
            "--base-port",
            FreePorts.onLoopback(1).getFirst(),
            "--hosts",
            "127.0.0.1,127.0.0.2,127.0.0.3,127.0.0.4",
            "--wallet-passphrase-file",
            secret));
    List<LocalAuthority> machines = new ArrayList<>();
    for (int number = 1; number <= 4; number++) {
      String name = "authority-" + number;
      Path machine = Files.createDirectory(folder.resolve("machine-" + number));
      Path config =
          Files.move(committee.resolve(name), machine.resolve(name)).resolve("authority.toml");
      CommandRun check = meshpay("authority check --config", config);
      assertDone(check);
      assertTrue(check.out().endsWith("The authority can start.\n"), check.out());
      AuthorityConfig.Http http = AuthorityConfig.read(config).http();
      machines.add(new LocalAuthority(name, config, http.host(), http.port()));
    }
    try (LocalCluster cluster =
        LocalCluster.start(
            machines,
            folder.resolve("logs"),
            JavaCommand.SMALL_PROCESS,
            READY_MILLIS,
            CommitteeFixture.SILENT)) {
      cluster.check();
      CommandRun check = meshpay("authority check --config", machines.getFirst().config());
      assertDone(check);
      assertTrue(check.out().endsWith("The authority is running.\n"), check.out());
      assertTrue(check.out().contains("authority-4  responds at 127.0.0.4:"), check.out());
      Path wallets = committee.resolve("wallets");
      CommandRun payee = meshpay("wallet address --wallet", wallets.resolve("0002.wallet"));
      assertDone(
          meshpay(
              "wallet pay --amount 1.50 --timeout 60 --wallet",
              wallets.resolve("0001.wallet"),
              "--committee",
              committee.resolve("committee.json"),
              "--passphrase-file",
              secret,
              "--to",
              payee.out().strip()));
    }
  }
}
