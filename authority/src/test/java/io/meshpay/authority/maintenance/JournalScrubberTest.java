package io.meshpay.authority.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.Authority;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.DirectoryContents;
import io.meshpay.authority.HttpProbe;
import io.meshpay.authority.JournalFiles;
import io.meshpay.authority.TestClient;
import io.meshpay.authority.TestPayments;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFaults;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests that the journal is checked: the part that recovery needs before the first vote, and the
 * rest in the background.
 */
@Timeout(60)
@Tag("system")
final class JournalScrubberTest {
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();
  private static final String FIRST_SEGMENT = "00000000000000000001.journal";

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  @TempDir Path temporary;
  private AuthorityFixture folder;
  private @Nullable HistoryScrubber history;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
  }

  @Test
  void readsValidJournalToItsEnd() throws Exception {
    payAndStop();
    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      String metrics = await(http, body -> body.contains("meshpay_journal_checked_position 4.0"));
      assertTrue(metrics.contains("meshpay_journal_damaged 0.0"), metrics);
      assertFalse(http.json("/status").has("journalDamage"));
    }
    assertTrue(authority.stop());
  }

  @Test
  void reportsOldCorruptionWhilePaymentsContinue() throws Exception {
    payAndStop();
    flipABit();

    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort());
        TestClient client = TestClient.tcp(authority)) {
      await(http, body -> body.contains("meshpay_journal_damaged 1.0"));
      JsonNode status = http.json("/status");
      String damage = status.path("journalDamage").asString();
      assertTrue(damage.startsWith("the journal is damaged: " + FIRST_SEGMENT + " at byte 4"));
      assertEquals("VOTING", status.path("state").asString());
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 5, 2)));
      assertEquals(BigInteger.valueOf(35), payments.balance(PAYEE));
    }
    assertTrue(authority.stop());
    flipABit();
    assertTrue(folder.start().stop());
  }

  @Test
  void rejectsCorruptionInRecoveryRangeAfterCleanStop() throws Exception {
    payAndStop();
    Path snapshot = folder.config.data().resolve("snapshots/00000000000000000004.snapshot");
    byte[] whole = Files.readAllBytes(snapshot);
    Files.delete(snapshot);
    flipABit();
    Map<String, ByteBuffer> before = DirectoryContents.of(folder.config.data());

    OperatorException refused = assertThrows(OperatorException.class, folder::start);
    String message = String.valueOf(refused.getMessage());
    assertTrue(
        message.startsWith("the journal is damaged: " + FIRST_SEGMENT + " at byte 4"), message);
    assertEquals(before, DirectoryContents.of(folder.config.data()));

    Files.write(snapshot, whole);
    assertTrue(folder.start().stop());
    Files.delete(snapshot);
    flipABit();
    Authority authority = folder.start();
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      assertEquals(BigInteger.valueOf(30), payments.balance(PAYEE));
    }
    assertTrue(authority.stop());
  }

  @Test
  void retriesAfterJvmError() throws Exception {
    payAndStop();
    JournalIdentity identity = new AuditFixture(folder).identity();
    DiskFaults faults = new DiskFaults();
    Disk disk = faults.wrap(FileDisk.open(folder.config.data().resolve(DataDirectory.JOURNAL)));
    faults.failAllWith(new OutOfMemoryError("heap"));
    JournalScrubber check =
        new JournalScrubber(
            "authority-1", disk, identity, () -> 4, false, history(), System::nanoTime);
    check.start();
    Await.until(() -> faults.errors.get() > 0);
    faults.recover();
    Await.until(() -> check.checkedPosition() >= 4);
    check.close(TimeUnit.SECONDS.toMillis(30));
  }

  private HistoryScrubber history() throws IOException {
    if (history == null) {
      Path data = folder.config.data();
      JournalIdentity identity = new AuditFixture(folder).identity();
      SnapshotStore snapshots =
          new SnapshotStore(FileDisk.open(data.resolve("snapshots")), identity);
      history = new HistoryScrubber("authority-1", data, null, identity, snapshots, null);
    }
    return history;
  }

  @Test
  void statusReportsACorruptSnapshot() throws Exception {
    payAndStop();
    Path snapshot = folder.config.data().resolve("snapshots/00000000000000000004.snapshot");
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length - 20] ^= 1;
    Files.write(snapshot, bytes);

    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort())) {
      String metrics = await(http, body -> body.contains("meshpay_journal_damaged 1.0"));
      assertTrue(metrics.contains("meshpay_journal_unchecked 0.0"), metrics);
      String damage = http.json("/status").path("journalDamage").asString();
      assertTrue(damage.contains("00000000000000000004.snapshot"), damage);
    }
    assertTrue(authority.stop());
  }

  /** Returns a scrubber of the stopped authority's journal, whose passes the test runs. */
  private JournalScrubber scrubber(AtomicLong nanos) throws IOException {
    FileDisk disk = FileDisk.open(folder.config.data().resolve(DataDirectory.JOURNAL));
    JournalIdentity identity = new AuditFixture(folder).identity();
    return new JournalScrubber("authority-1", disk, identity, () -> 4, true, history(), nanos::get);
  }

  private @Nullable String nextPass(JournalScrubber check, AtomicLong nanos) throws IOException {
    long passes = check.passes();
    nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
    history().runPass();
    check.runIfDue();
    assertEquals(passes + 1, check.passes());
    return check.corruption();
  }

  @Test
  void laterPassesNoticeDecayAndItsRepair() throws Exception {
    payAndStop();
    AtomicLong nanos = new AtomicLong();
    JournalScrubber check = scrubber(nanos);
    assertNull(nextPass(check, nanos));

    flipABit();
    history().runPass();
    check.runIfDue();
    assertEquals(1, check.passes(), "the scrubber rests between two passes");
    String damage = String.valueOf(nextPass(check, nanos));
    assertTrue(damage.contains(FIRST_SEGMENT + " at byte 4"), damage);
    flipABit();
    assertNull(nextPass(check, nanos));

    Path segment = JournalFiles.segments(folder.config.data()).getFirst();
    byte[] intact = Files.readAllBytes(segment);
    Files.write(segment, new byte[intact.length]);
    damage = String.valueOf(nextPass(check, nanos));
    assertTrue(damage.contains(FIRST_SEGMENT + " at byte 0"), damage);
    Files.delete(segment);
    damage = String.valueOf(nextPass(check, nanos));
    assertTrue(damage.endsWith(FIRST_SEGMENT + " at byte 0: the file was deleted"), damage);
    Files.write(segment, intact);
    assertNull(nextPass(check, nanos));
  }

  /** Waits a minute for the second pass. */
  @Test
  @Timeout(180)
  @EnabledIfSystemProperty(named = "meshpay.long", matches = "true")
  void decayOfTheOpenSegmentIsCoveredSoThatTheAuthorityCanRestart() throws Exception {
    SegmentPolicy replayed = new SegmentPolicy("delete", null, 64);
    AuthorityConfig config = folder.with(folder.config.journal().with(replayed));
    Authority first = AuthorityFixture.start(config);
    Path segment = JournalFiles.segments(config.data()).getFirst();
    try (TestClient client = TestClient.tcp(first);
        HttpProbe http = new HttpProbe(first.httpPort());
        FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 10, 0)));
      await(http, body -> body.contains("meshpay_history_position 2.0"));
      assertEquals(8, file.write(ByteBuffer.allocate(8).putLong(0, -1), 4096 + 200));

      await(http, body -> body.contains("meshpay_snapshot_position 2.0"));
      assertTrue(http.json("/status").path("journalDamage").asString().contains(FIRST_SEGMENT));
    }
    assertTrue(first.stop());
    Files.delete(segment);

    Authority second = AuthorityFixture.start(config);
    try (TestClient client = TestClient.tcp(second)) {
      assertEquals(BigInteger.TEN, new TestPayments(folder, client).balance(PAYEE));
    }
    assertTrue(second.stop());
  }

  @Test
  void theAdviceForALostSegmentWithoutABackupWorks() throws Exception {
    payAndStop();
    Path segment = JournalFiles.segments(folder.config.data()).getFirst();
    Files.write(segment, new byte[100]);
    String refusal =
        String.valueOf(assertThrows(OperatorException.class, folder::start).getMessage());
    assertTrue(refusal.contains("move it and all earlier segments out of"), refusal);

    Files.move(segment, temporary.resolve(FIRST_SEGMENT));

    Authority authority = folder.start();
    try (HttpProbe http = new HttpProbe(authority.httpPort());
        TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 5, 2)));
      assertEquals(BigInteger.valueOf(35), payments.balance(PAYEE));
      await(http, body -> body.contains("meshpay_journal_checks_total 1.0"));
      assertFalse(http.json("/status").has("journalDamage"));
    }
    assertTrue(authority.stop());
  }

  /** Corrupts the first segment. A second call repairs it. */
  private void flipABit() throws IOException {
    Path segment = folder.config.data().resolve("journal").resolve(FIRST_SEGMENT);
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 200] ^= 1;
    Files.write(segment, bytes);
  }

  /** Makes two payments and a snapshot, so that later starts need not read their segment. */
  private void payAndStop() throws Exception {
    JournalConfig often = new JournalConfig("commit", false, 1 << 20, 1, 1 << 30);
    Authority first = AuthorityFixture.start(folder.with(often));
    try (TestClient client = TestClient.tcp(first);
        HttpProbe http = new HttpProbe(first.httpPort())) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 10, 0)));
      payments.confirm(payments.certify(payments.request(PAYEE, 20, 1)));
      await(http, body -> body.contains("meshpay_snapshot_position 4.0"));
    }
    assertTrue(first.stop());
  }

  private static String await(HttpProbe http, Predicate<String> isThere) throws Exception {
    String body;
    do {
      LockSupport.parkNanos(POLL_NANOS);
      body = http.get("/metrics").body();
    } while (!isThere.test(body));
    return body;
  }
}
