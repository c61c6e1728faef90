package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the audit of an authority that has archived its first segments. */
@Tag("system")
final class AuditArchiveTest {
  private static final long SELDOM_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  @TempDir private static Path temporary;
  @TempDir private static Path saved;
  private static AuditFixture audit;
  private static Path archive;
  private static int paid;

  @BeforeAll
  static void payUntilTheFirstSegmentIsArchived() throws Exception {
    AuthorityFixture folder = new AuthorityFixture(temporary);
    audit = new AuditFixture(folder);
    archive = Files.createDirectory(temporary.resolve("archive"));
    JournalConfig often =
        new JournalConfig("commit", false, 1 << 20, 1, 1L << 40)
            .with(new SegmentPolicy("archive", archive, 0));
    Authority authority = AuthorityFixture.start(folder.with(often));
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(120);
    long paidNanos = System.nanoTime();
    try (TestClient client = TestClient.tcp(authority)) {
      TestPayments payments = new TestPayments(folder, client);
      while (Files.exists(audit.segment())) {
        assertTrue(System.nanoTime() - deadlineNanos < 0);
        // Slow down but keep paying: without a change there is no further snapshot.
        if (paid < 900 || System.nanoTime() - paidNanos > SELDOM_NANOS) {
          payments.confirm(payments.certify(payments.request(AuditFixture.PAYEE, 1, paid++)));
          paidNanos = System.nanoTime();
        }
        Await.park();
      }
    }
    assertTrue(authority.stop());
    ChangingCommittee.copy(temporary, saved.resolve("files"));
  }

  @BeforeEach
  void undoTheDamageOfEarlierTests() throws Exception {
    ChangingCommittee.restore(saved.resolve("files"), temporary);
  }

  private Outcome both(String command, String... more) {
    String[] arguments = new String[more.length + 2];
    arguments[0] = "--archive";
    arguments[1] = archive.toString();
    System.arraycopy(more, 0, arguments, 2, more.length);
    return audit.run(command, arguments);
  }

  private static void assertWrong(Outcome outcome, String part) {
    assertEquals(2, outcome.exitCode(), outcome.err());
    assertTrue(outcome.err().contains(part), outcome.err());
  }

  @Test
  void verifiesWholeJournalWithArchiveAndReportsTrustedSnapshotWithout() throws Exception {
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    Outcome whole = both("verify");
    assertEquals(0, whole.exitCode(), whole.err());
    String changes = "sound: the journal of authority-1, " + 2 * paid + " changes";
    assertTrue(whole.out().contains(changes), whole.out());
    JsonNode wholeJson = JsonTrees.parse(both("verify", "--json").out());
    assertEquals("1", wholeJson.path("firstPosition").asString());
    assertEquals("0", wholeJson.path("trustedPosition").asString());

    Outcome part = audit.run("verify");
    assertEquals(0, part.exitCode(), part.err());
    assertTrue(part.out().contains("NOT VERIFIED: positions 1 to "), part.out());
    assertTrue(part.out().contains("add --archive DIR"), part.out());
    assertTrue(part.out().contains("on trust from the snapshot"), part.out());
    JsonNode partJson = JsonTrees.parse(audit.run("verify", "--json").out());
    long first = Long.parseLong(partJson.path("firstPosition").asString());
    assertTrue(first > 1);
    assertTrue(Long.parseLong(partJson.path("trustedPosition").asString()) >= first - 1);
    for (String same : new String[] {"stateDigest", "treeRoot", "journalPosition", "accounts"}) {
      assertEquals(wholeJson.path(same).asString(), partJson.path(same).asString());
    }
    assertEquals(before, DirectoryContents.of(temporary));
  }

  @Test
  void requiresSnapshotWhenSegmentsAreMissing() throws Exception {
    Files.move(audit.data().resolve("snapshots"), temporary.resolve("aside"));
    Map<String, ByteBuffer> before = DirectoryContents.of(temporary);
    assertWrong(audit.run("verify"), "specify the archive with --archive, or restore the segments");
    assertEquals(before, DirectoryContents.of(temporary));
    assertEquals(0, both("verify").exitCode());
  }

  @Test
  void findsViolationsInArchivedAndLocalSegments() throws Exception {
    Path segment = archive.resolve("00000000000000000001.journal");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[4096 + 100] ^= 1;
    Files.write(segment, bytes);
    Outcome damaged = both("verify");
    assertEquals(1, damaged.exitCode());
    assertTrue(damaged.err().contains("damage at position 1, 000"), damaged.err());
    assertEquals(0, audit.run("verify").exitCode());
    Files.writeString(
        audit.data().resolve("clean-stop.toml"),
        Files.readString(audit.data().resolve("clean-stop.toml"))
            .replaceFirst("[0-9a-f]{64}", "0".repeat(64)));
    assertEquals(1, audit.run("verify").exitCode());
  }

  @Test
  void exportsAndProvesArchivedPaymentsOnlyWithArchive() throws Exception {
    Outcome all = both("export", "--format", "csv");
    assertEquals(0, all.exitCode(), all.err());
    assertEquals("", all.err());
    assertEquals(1 + paid, all.out().lines().count());
    Outcome some = audit.run("export", "--format", "csv");
    assertEquals(0, some.exitCode(), some.err());
    long first =
        Long.parseLong(
            JsonTrees.parse(audit.run("verify", "--json").out()).path("firstPosition").asString());
    String warning =
        ("meshpay: the export starts at position %d: positions 1 to %d are missing. If"
                + " they were archived,")
            .formatted(first, first - 1);
    assertTrue(some.err().startsWith(warning), some.err());
    assertEquals(1, some.err().lines().count(), some.err());
    assertTrue(some.out().lines().count() < 1 + paid);
    Path file = temporary.resolve("some.csv");
    Outcome told = audit.run("export", "--format", "csv", "--output", file.toString(), "--json");
    assertEquals(0, told.exitCode(), told.err());
    assertTrue(told.err().startsWith(warning), told.err());
    assertEquals(some.out(), Files.readString(file));
    JsonNode summary = JsonTrees.parse(told.out());
    assertEquals("exported", summary.path("status").asString());
    assertEquals(Long.toString(first), summary.path("firstPosition").asString());
    assertEquals(
        Long.toString(some.out().lines().count() - 1), summary.path("payments").asString());

    Outcome proof = both("prove", "--position", "1");
    assertEquals(0, proof.exitCode(), proof.err());
    Path proofFile = Files.writeString(temporary.resolve("proof.json"), proof.out());
    String root = JsonTrees.parse(audit.run("verify", "--json").out()).path("treeRoot").asString();
    Outcome checked =
        AuditFixture.runPlain("verify-proof", "--proof", proofFile.toString(), "--root", root);
    assertEquals(0, checked.exitCode(), checked.err());
    assertWrong(audit.run("prove", "--position", "1"), "position 1 is missing");
    String last = Integer.toString(2 * paid);
    assertEquals(
        both("prove", "--position", last).out(), audit.run("prove", "--position", last).out());
  }

  @Test
  void rejectsArchiveOfAnotherAuthority() throws Exception {
    assertWrong(
        audit.run("verify", "--archive", temporary.toString()), "has no archive.toml to identify");
    Path note = archive.resolve("archive.toml");
    String key = audit.folder.authorityKey.publicKey().toHex();
    Files.writeString(
        note, Files.readString(note).replace(key, TestCommittee.key(9).publicKey().toHex()));
    assertWrong(both("verify"), "it is the data of authority authority-1 with key");
  }
}
