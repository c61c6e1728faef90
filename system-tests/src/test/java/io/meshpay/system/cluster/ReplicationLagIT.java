package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.committee.local.ReplicationLag;
import io.meshpay.mesh.security.MeshKeyFile;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplicationLagIT {
  private static final int SYNC_TIMEOUT_SECONDS = 30;

  @TempDir private Path folder;
  @AutoClose private TestSite site;

  private ReplicationLag compare() throws Exception {
    List<PublicKey> accounts =
        List.of(Address.parse(site.address(1)), Address.parse(site.address(2)));
    return ReplicationLag.compare(
        site.committee(),
        MeshKeyFile.readBeside(site.files().committee()),
        accounts,
        Commands.SILENT);
  }

  /** Waits until the fourth authority has caught up through anti-entropy. */
  private void awaitInSync() throws Exception {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SYNC_TIMEOUT_SECONDS);
    Poll.until(() -> {
      List<String> gaps = compare().gaps();
      assertTrue(gaps.isEmpty() || System.nanoTime() - deadlineNanos < 0, gaps.toString());
      return gaps.isEmpty();
    });
  }

  @BeforeEach
  void createSite() throws Exception {
    site = TestSite.committee(folder).wallets(2).start(each -> each.machines(1, 2, 3));
  }

  @Test
  void reportsUnreachableAuthorityUntilItIsBackInSync() throws Exception {
    for (int i = 0; i < 2; i++) {
      site.runWallet(0, 1, "pay", "--to", site.address(2), "--amount=1", "--timeout=60");
    }
    ReplicationLag away = compare();
    assertEquals(List.of("authority-4 does not respond, so its state is unknown."), away.gaps());
    assertTrue(away.isByQuorum());
    site.authority(4).start();
    awaitInSync();

    site.stop(site.servers());
    ReplicationLag nobody = compare();
    assertEquals(4, nobody.gaps().size());
    assertFalse(nobody.isByQuorum());
    assertEquals(0, nobody.accountsRead());
  }
}
