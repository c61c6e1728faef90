package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests payments with and without the key of a committee whose mesh is protected by one. */
final class MeshKeyIT {
  @TempDir private Path folder;

  @Test
  void paysWithMeshKeyAndReportsMissingKey() throws Exception {
    try (TestSite site =
        TestSite.committee(folder.resolve("committee")).wallets(2).gateways(1).create()) {
      Commands.expect(ExitCode.USAGE, "mesh key create", site.file("mesh.key"));
      site.start();

      for (String by : List.of("--transport=auto", "--udp", "--thrift=on")) {
        site.runWallet(0, 1, "pay", "--timeout=30", "--to", site.address(2), "--amount=1", by);
      }
      site.runWallet(0, 1, "withdraw", "--timeout=30", "--to=a bank", "--amount=1");

      Path withoutKey = Files.copy(site.files().committee(), folder.resolve("committee.json"));
      CommandRun refused =
          Commands.expect(
              ExitCode.NO_QUORUM,
              "wallet balance --timeout=1",
              "--wallet",
              site.wallet(2),
              "--committee",
              withoutKey);
      assertTrue(refused.err().contains("put it beside committee.json"), refused.err());
      try (MeshPay library = MeshPay.open(site.wallet(2), withoutKey)) {
        String failure =
            assertThrows(NotPaidException.class, () -> library.balance("USD")).toString();
        assertTrue(failure.contains("mesh key is missing"), failure);
      }
    }
  }
}
