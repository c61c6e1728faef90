package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.FreePorts;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests four authorities with separate addresses and directories, as if on four machines. */
final class SeparateMachinesIT {

  @TempDir private Path folder;

  @Test
  void authoritiesStartFromTheirOwnDirectoriesAndCertifyPayment() throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), "correct horse\n");
    Path committee = folder.resolve("committee");
    Commands.expect(
        0,
        "committee create --accounts=2 --balance=10",
        "--dir=" + committee,
        "--base-port=" + FreePorts.consecutiveOnLoopback(2),
        "--hosts=127.0.0.1,127.0.0.2,127.0.0.3,127.0.0.4",
        "--wallet-passphrase-file=" + secret);

    try (TestSite site = TestSite.in(committee)) {
      for (int number = 1; number <= 4; number++) {
        String name = "authority-" + number;
        Path machine = Files.createDirectory(folder.resolve("machine-" + number));
        Path config =
            Files.move(committee.resolve(name), machine.resolve(name)).resolve("authority.toml");
        String check = site.add(config).expect(0, "authority check").out();
        assertTrue(check.endsWith("The authority can start.\n"), check);
      }
      (LongRun.IS_ON ? site.servers() : site.machines(1)).forEach(Server::asProcess);
      site.start();

      String check = site.authority(1).expect(0, "authority check").out();
      assertTrue(check.endsWith("The authority is running.\n"), check);
      assertTrue(check.contains("authority-4  responds at 127.0.0.4:"), check);
      site.runWallet(
          0,
          1,
          "pay",
          "--amount=1.50",
          "--timeout=60",
          "--passphrase-file",
          secret,
          "--to",
          site.address(2));
    }
  }
}
