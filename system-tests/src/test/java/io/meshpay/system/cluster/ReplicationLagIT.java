package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.ReplicationLag;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.value.PublicKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplicationLagIT {
  private static final int SYNC_TIMEOUT_SECONDS = 30;

  @TempDir private Path folder;

  private String wallet(String command, int number, String... more) {
    List<String> words = new ArrayList<>(List.of("wallet", command, "--wallet"));
    words.add(folder.resolve("committee/wallets/000" + number + ".wallet").toString());
    words.addAll(List.of(more));
    CommandRun run = CommandRun.of(words.toArray(String[]::new));
    assertEquals(0, run.exitCode(), run.err());
    return run.out().strip();
  }

  private ReplicationLag compare() throws Exception {
    Path committee = folder.resolve("committee/committee.json");
    List<PublicKey> accounts = new ArrayList<>();
    for (int i = 1; i <= 2; i++) {
      accounts.add(Address.parse(wallet("address", i)));
    }
    return ReplicationLag.compare(CommitteeFile.read(committee), accounts, CommitteeFixture.SILENT);
  }

  /** Waits until the fourth authority has caught up through anti-entropy. */
  private void awaitInSync() throws Exception {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SYNC_TIMEOUT_SECONDS);
    for (List<String> gaps = compare().gaps(); !gaps.isEmpty(); gaps = compare().gaps()) {
      assertTrue(System.nanoTime() - deadlineNanos < 0, gaps.toString());
    }
  }

  @Test
  void reportsUnreachableAuthorityUntilItIsBackInSync() throws Exception {
    CommitteeFixture files = CommitteeFixture.create(folder.resolve("committee"), 2);
    try (var _ = EmbeddedAuthorities.start(files.members().subList(0, 3))) {
      for (int i = 0; i < 2; i++) {
        String committee = folder.resolve("committee/committee.json").toString();
        wallet(
            "pay",
            1,
            "--committee",
            committee,
            "--to",
            wallet("address", 2),
            "--amount",
            "1",
            "--timeout=60");
      }
      ReplicationLag away = compare();
      assertEquals(List.of("authority-4 does not respond, so its state is unknown."), away.gaps());
      assertTrue(away.isByQuorum());
      try (var _ = EmbeddedAuthorities.start(files.members().subList(3, 4))) {
        awaitInSync();
      }
    }
    ReplicationLag nobody = compare();
    assertEquals(4, nobody.gaps().size());
    assertFalse(nobody.isByQuorum());
    assertEquals(0, nobody.accountsRead());
  }
}
