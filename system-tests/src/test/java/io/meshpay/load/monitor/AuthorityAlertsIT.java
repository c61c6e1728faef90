package io.meshpay.load.monitor;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.MeshPay;
import io.meshpay.system.harness.FaultyDisk;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Proves the critical alerts about an authority's data and latency, and their runbook. These faults
 * need a history or a load, which the committee of {@link MonitoringTruthIT} lacks. Each hits
 * member 4 of a new committee.
 */
@EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
final class AuthorityAlertsIT {
  private static final String VICTIM = "authority='authority-4'";

  @TempDir private Path folder;
  @AutoClose private TestSite site;
  private Server victim;

  @BeforeEach
  void create() throws Exception {
    site =
        TestSite.committee(folder.resolve("committee"))
            .wallets(2)
            .set("accountsMax", 1_000)
            .set("snapshotSeconds", 1)
            .create();
    victim = site.authority(4);
  }

  @Test
  void segmentDecays(@Proves("MeshPayJournalDamaged") AlertProof alert) throws Exception {
    try (TestPrometheus prometheus = start()) {
      fillSegments(3);
      Path data = victim.settings().data();
      Path backup = folder.resolve("backup");
      victim.expect(0, "authority backup", "--to", backup);
      alert.awaitInactive(prometheus, site);

      Path segment = FileTrees.walk(data.resolve("journal")).get(1);
      corruptLastCommit(segment);
      alert.awaitFiring(VICTIM);
      String damage = victim.status().path("journalDamage").asString();
      assertTrue(damage.contains(segment.getFileName().toString()), damage);

      victim.stop();
      victim.start();
      alert.assertStillFiring();
      victim.stop();
      FileTrees.copy(backup.resolve(data.relativize(segment)), segment);
      victim.start();
      alert.awaitEnd();
    }
  }

  /** The remedy for damage removes segments, so a false alert would cost history. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void shortageOfDescriptorsIsNoDamage(int free) throws Exception {
    victim.asProcess().start();
    Poll.until(() -> victim.metric("meshpay_journal_checks_total") > 0);
    long pid = victim.handle().pid();
    // The limit is one more than the highest number that a new descriptor may have (getrlimit(2)).
    int limit =
        IntStream.iterate(0, number -> number + 1)
            .filter(
                number -> !Files.isSymbolicLink(Path.of("/proc/%d/fd/%d".formatted(pid, number))))
            .skip(free)
            .findFirst()
            .orElseThrow();
    FaultyDisk.run("prlimit", "--pid", pid, "--nofile=%d:".formatted(limit));
    // The scrubber gives up on an unreadable segment before this pause.
    String log =
        Poll.until(
            () -> Files.readString(victim.log()),
            text -> text.contains("journal check will resume from position 1 in 8 s"));
    assertFalse(log.contains("the journal is damaged"), log);
  }

  /** A segment is preallocated, so its commits are followed by zeros. */
  private static void corruptLastCommit(Path segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    int last = bytes.length - 1;
    while (bytes[last] == 0) {
      last--;
    }
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rwd")) {
      file.seek(last);
      file.write(~bytes[last]);
    }
  }

  @Test
  void diskIsNotMounted(@Proves("MeshPayPeerLostData") AlertProof alert) throws Exception {
    try (TestPrometheus prometheus = start()) {
      fillSegments(1);
      alert.awaitInactive(prometheus, site);

      victim.stop();
      List<Path> latest = List.of(victim.settings().data(), victim.file("authority.key.used"));
      for (Path each : latest) {
        Files.move(each, folder.resolve(each.getFileName()));
      }
      victim.launch().awaitStatus("state", "RECOVERING");
      alert.awaitFiring("authority=~'authority-[1-3]'");
      site.authority(1).awaitStatus("rolledBack", "[\"authority-4\"]");

      victim.stop();
      alert.assertStillFiring();
      for (Path each : latest) {
        FileTrees.delete(each);
        Files.move(folder.resolve(each.getFileName()), each);
      }
      victim.start();
      alert.awaitEnd();
    }
  }

  @Test
  void peersDeleteWhatAMemberHasMissed(@Proves("MeshPayHistoryGap") AlertProof alert)
      throws Exception {
    List<Server> peers = site.machines(1, 2, 3);
    for (Server each : peers) {
      each.set("segments", "'delete'\ndeleteWithout = 'authority-4'").set("segmentsKept", 0);
    }
    try (TestPrometheus prometheus = start()) {
      alert.awaitInactive(prometheus, site);

      victim.stop();
      fillSegments(2);
      for (Server each : peers) {
        Poll.until(each::status, status -> status.path("journalFirstPosition").asLong() > 1);
      }
      victim.start();
      alert.awaitFiring(VICTIM);

      site.changeCommittee(folder.resolve("change"));
      alert.awaitEnd();
      site.awaitEqualDigests();
    }
  }

  @Test
  void diskIsSlow(@Proves("MeshPayLatencyBudgetBurningFast") AlertProof alert) throws Exception {
    victim.set("snapshotSeconds", 3_600).asProcess();
    // The latency of the others depends on this machine's disk, so they are not scraped.
    PrometheusDirectory files = TestPrometheus.directory(folder.resolve("prometheus"), site);
    files.writeMembers(TestPrometheus.COMMITTEE, List.of(victim.local()), List.of());
    AtomicBoolean isPaying = new AtomicBoolean(true);
    try (FaultyDisk disk = new FaultyDisk(victim);
        TestPrometheus prometheus = TestPrometheus.startWithShortWindows(files);
        MeshPay wallet = site.start(site.machines(1, 2, 4)).open(1)) {
      String payee = site.address(2);
      // The alert would also end with the load, so that continues.
      FutureTask<Void> load =
          new FutureTask<>(() -> {
            while (isPaying.get()) {
              var _ = wallet.pay(payee, "0.01 USD");
            }
            return null;
          });
      Thread.ofPlatform().start(load);
      try {
        alert.awaitInactive(prometheus, site);

        disk.slowDown();
        alert.awaitFiring(VICTIM);
        prometheus.await("authority:meshpay_step_seconds:p99_rate5m{step='journal'} > 0.1");

        disk.repair();
        alert.awaitEnd();
        prometheus.await(
            "authority:meshpay_requests:rate5m > 1 unless on () ALERTS{alertname='%s'}"
                .formatted(alert));
      } finally {
        isPaying.set(false);
        load.get();
      }
    }
  }

  private TestPrometheus start() throws Exception {
    site.start();
    return TestPrometheus.start(TestPrometheus.directory(folder.resolve("prometheus"), site));
  }

  /** Makes payments, and awaits a snapshot after each, which begins a new segment. */
  private void fillSegments(int count) {
    for (int i = 0; i < count; i++) {
      site.runWallet(0, 1, "pay", "--to", site.address(2), "--amount=1");
      site.awaitEqualDigests();
      for (Server each : site.authorities()) {
        Poll.until(() ->
            !each.isStarted()
                || each.metric("meshpay_snapshot_position")
                    == each.metric("meshpay_journal_position"));
      }
    }
  }
}
