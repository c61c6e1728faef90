package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests {@code audit verify} on valid journals and on journals with violations. */
@Tag("slow")
final class AuditVerifyTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private AuditFixture audit;
  private SigningKey payer;
  private SigningKey authority;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
    audit = new AuditFixture(folder);
    payer = folder.payer;
    authority = folder.authorityKey;
  }

  private void assertViolation(int position, String message) throws Exception {
    assertWrong("violation", position, message);
  }

  private void assertWrong(String kind, int position, String message) throws Exception {
    Map<String, Integer> before = audit.contents();
    Outcome outcome = audit.run("verify", "--json");
    assertEquals(1, outcome.exitCode(), outcome.toString());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertEquals("violation", json.path("status").asString());
    assertEquals(kind.equals("damage") ? "DAMAGED" : "VIOLATION", json.path("code").asString());
    assertTrue(json.path("message").asString().contains(message), outcome.out());
    assertEquals(Integer.toString(position), json.path("position").asString(), outcome.out());
    assertEquals(Long.toString(audit.offsets.get(position - 1)), json.path("offset").asString());
    assertEquals(String.valueOf(audit.segment().getFileName()), json.path("file").asString());
    assertTrue(
        outcome.err().contains(kind + " at position " + position + ", 00000"), outcome.err());
    assertEquals(before, audit.contents());
  }

  @Test
  void acceptsRealJournalWithoutModifyingIt() throws Exception {
    audit.executeOneAndCertifyAnother();
    Map<String, Integer> before = audit.contents();
    Outcome outcome = audit.run("verify");
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("sound: the journal of authority-1, 3 changes"));
    assertTrue(outcome.out().contains("votes 2, executions 1, signatures verified 4"));
    assertTrue(outcome.out().contains("as recorded at the last clean stop"), outcome.out());
    assertTrue(outcome.out().contains("10.05 USD in all accounts, as in genesis"), outcome.out());
    assertEquals("", outcome.err());
    assertEquals(before, audit.contents());

    JsonNode json = JsonTrees.parse(audit.run("verify", "--json").out());
    assertEquals("sound", json.path("status").asString());
    assertEquals("3", json.path("journalPosition").asString());
    assertTrue(folder.start().stop(), "and the authority starts again");
  }

  @Test
  void refusesDirectoryInUse() throws Exception {
    Authority running = folder.start();
    Outcome outcome = audit.run("verify");
    assertEquals(2, outcome.exitCode());
    assertTrue(outcome.err().contains("is in use by process"), outcome.err());
    assertTrue(outcome.err().endsWith(": stop that process, or use a backup\n"), outcome.err());
    assertTrue(running.stop());
    Process holder = LockHolder.start(audit.data().resolve("lock"));
    try {
      assertEquals("locked", holder.inputReader().readLine());
      outcome = audit.run("verify", "--json");
      assertEquals(2, outcome.exitCode());
      assertEquals("error", JsonTrees.parse(outcome.out()).path("status").asString());
      assertEquals("IN_USE", JsonTrees.parse(outcome.out()).path("code").asString());
      assertTrue(outcome.err().contains("is in use by process"), outcome.err());
    } finally {
      holder.destroy();
    }
  }

  @Test
  void missingOrForeignFilesAreUsageErrors() throws Exception {
    assertEquals(2, audit.run("verify").exitCode(), "no folder");
    audit.write();
    assertEquals(2, audit.run("verify", "--genesis", "nowhere.json").exitCode());
    Path other = temporary.resolve("other.json");
    Files.writeString(other, CommitteeJson.write(folder.committee(2)));
    Outcome outcome =
        AuditFixture.runPlain(
            "verify", "--data", audit.data().toString(), "--committee", other.toString());
    assertEquals(2, outcome.exitCode());
    assertTrue(outcome.err().contains("was written for committee"), outcome.err());
    for (Path file : List.of(audit.segment(), audit.journal().resolve("spare"))) {
      Files.deleteIfExists(file);
    }
    outcome = audit.run("verify");
    assertEquals(2, outcome.exitCode());
    assertTrue(outcome.err().contains("its journal is missing"), outcome.err());
  }

  @Test
  void explainsHowToSpecifyMissingFiles() throws Exception {
    audit.write();
    Path copy = Files.createDirectory(temporary.resolve("copy")).resolve("committee.json");
    Files.copy(folder.config.committee(), copy);
    Path data = Files.createDirectories(temporary.resolve("authority/data"));
    Files.copy(audit.data().resolve("identity.toml"), data.resolve("identity.toml"));
    Outcome besideTheData =
        AuditFixture.runPlain(
            "verify", "--data", audit.data().toString(), "--committee", copy.toString());
    assertEquals(0, besideTheData.exitCode());
    Files.delete(folder.config.genesis());
    assertWrongUsage("specify it with --genesis FILE", audit.data(), copy);
    assertWrongUsage("authority/data?", data.resolve(".."), folder.config.committee());
  }

  private static void assertWrongUsage(String message, Path data, Path committee) {
    Outcome outcome =
        AuditFixture.runPlain(
            "verify", "--json", "--data", data.toString(), "--committee", committee.toString());
    assertEquals(2, outcome.exitCode());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertEquals("USAGE", json.path("code").asString());
    assertTrue(json.path("message").asString().contains(message), outcome.out());
  }

  @Test
  void detectsInvalidPayerSignatureInVote() throws Exception {
    TransferOrder good = audit.order(payer, 10, 0);
    TransferOrder bad =
        audit.order(payer, 10, 1).withSignature(Signature.of(new byte[Signature.BYTES]));
    audit.write(good, audit.certificate(good, authority), bad);
    assertViolation(3, "the payer's signature on the order is invalid");
  }

  @Test
  void detectsInvalidPayerSignatureInCertificate() throws Exception {
    TransferOrder bad =
        audit.order(payer, 10, 0).withSignature(Signature.of(new byte[Signature.BYTES]));
    audit.write(audit.certificate(bad, authority));
    assertViolation(1, "invalid certificate: the payer's signature is invalid");
  }

  @Test
  void detectsCertificateWithoutQuorum() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, new TransferCertificate(folder.committee.epoch(), order, List.of()));
    assertViolation(2, "its voting power is 1 short of the quorum of 1");
  }

  @Test
  void detectsForgedVoteInCertificate() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, payer));
    assertViolation(2, "the vote of authority-1 has an invalid signature");
  }

  @Test
  void detectsVoteOutOfSequence() throws Exception {
    audit.write(audit.order(payer, 10, 1));
    assertViolation(1, "the vote for order 1: the payer's next sequence number is 0");
  }

  @Test
  void detectsTwoVotesForOneSequenceNumber() throws Exception {
    audit.write(audit.order(payer, 10, 0), audit.order(payer, 11, 0));
    assertViolation(2, "this authority already voted for another order with this sequence number");
  }

  @Test
  void detectsDuplicateVote() throws Exception {
    audit.write(audit.order(payer, 10, 0), audit.order(payer, 10, 0));
    assertViolation(2, "the vote for order 0: the same vote appears earlier in the journal");
  }

  @Test
  void detectsDuplicateExecution() throws Exception {
    TransferCertificate certificate = audit.certificate(audit.order(payer, 10, 0), authority);
    audit.write(certificate, certificate);
    assertViolation(
        2,
        "the execution of order 0: the payer's order with this sequence number was"
            + " already executed");
  }

  @Test
  void detectsExecutionOutOfSequence() throws Exception {
    audit.write(audit.certificate(audit.order(payer, 10, 4), authority));
    assertViolation(1, "the execution of order 4: the payer's next sequence number is 0");
  }

  @Test
  void detectsVoteExceedingBalance() throws Exception {
    audit.write(audit.order(payer, AuthorityFixture.OPENING + 1, 0));
    assertViolation(1, "the amount is 1001 units, but the payer has only 1000");
  }

  @Test
  void detectsVoteForUnknownAccount() throws Exception {
    audit.write(audit.order(TestCommittee.key(9), 1, 0));
    assertViolation(1, "the payer has no account");
  }

  @Test
  void reportsFirstOfSeveralViolations() throws Exception {
    // The invalid signature is detected on another thread, after the later sequence number error.
    TransferOrder bad =
        audit.order(payer, 10, 0).withSignature(Signature.of(new byte[Signature.BYTES]));
    audit.write(bad, audit.order(payer, 10, 7));
    assertViolation(1, "the payer's signature on the order is invalid");
  }

  @Test
  void reportsFileAndOffsetOfFlippedByte() throws Exception {
    TransferOrder first = audit.order(payer, 10, 0);
    TransferOrder second = audit.order(payer, 20, 1);
    audit.write(
        first, audit.certificate(first, authority), second, audit.certificate(second, authority));
    byte[] segment = Files.readAllBytes(audit.segment());
    segment[(int) (audit.offsets.get(1) + 60)] ^= 1;
    Files.write(audit.segment(), segment);
    assertWrong("damage", 2, "no valid record 2, but later records exist. The files changed after");
  }

  @Test
  void reportsTornTailWithoutViolation() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, authority));
    byte[] segment = Files.readAllBytes(audit.segment());
    segment[(int) (audit.offsets.get(1) + 60)] ^= 1;
    Files.write(audit.segment(), segment);
    Outcome outcome = audit.run("verify");
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("sound but incomplete: "), outcome.out());
    assertTrue(outcome.out().contains("1 changes"), outcome.out());
    assertTrue(outcome.out().contains("INCOMPLETE: position 1 is followed by "), outcome.out());
  }

  @Test
  void detectsStateThatDiffersFromCleanStop() throws Exception {
    audit.executeOneAndCertifyAnother();
    Path note = audit.data().resolve("clean-stop.toml");
    String text = Files.readString(note);
    Files.writeString(note, text.replaceFirst("stateDigest = \".{8}", "stateDigest = \"00000000"));
    Outcome outcome = audit.run("verify");
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.err().contains("the last clean stop recorded 00000000"), outcome.err());

    Files.writeString(note, text.replace("journalPosition = 3", "journalPosition = 4"));
    outcome = audit.run("verify");
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.err().contains("but 4 records were durable"), outcome.err());
    Files.write(note, new byte[] {(byte) 0xff});
    outcome = audit.run("verify");
    assertEquals(2, outcome.exitCode());
    assertTrue(outcome.err().contains("clean-stop.toml is not UTF-8 text"), outcome.err());
    Files.delete(note);
    outcome = audit.run("verify");
    assertEquals(0, outcome.exitCode());
    assertTrue(outcome.out().contains("sound: the journal"), outcome.out());
    assertTrue(outcome.out().contains("(no clean stop recorded: "), outcome.out());
  }

  @Test
  void verifiesMultiSegmentJournalOnAllCores() throws Exception {
    Object[] changes = new Object[1600];
    for (int i = 0; i < changes.length; i += 2) {
      TransferOrder order = audit.order(payer, 1, i / 2);
      changes[i] = order;
      changes[i + 1] = audit.certificate(order, authority);
    }
    audit.write(changes);
    Outcome outcome = audit.run("verify", "--json");
    assertEquals(0, outcome.exitCode(), outcome.toString());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertEquals("2400", json.path("signatures").asString());
    try (Stream<Path> files = Files.list(audit.journal())) {
      List<Path> segments =
          files.filter(file -> file.toString().endsWith(".journal")).sorted().toList();
      assertTrue(segments.size() > 2, segments.size() + " segments");
      assertFalse(json.path("lacksNext").booleanValue());
      Files.delete(segments.getLast());
      Outcome cut = audit.run("verify");
      assertEquals(0, cut.exitCode(), cut.toString());
      assertTrue(cut.out().contains("MISSING: the journal's next segment"), cut.out());
      assertADamagedHeaderIsFound(segments.get(1));
    }
  }

  private void assertADamagedHeaderIsFound(Path segment) throws Exception {
    byte[] bytes = Files.readAllBytes(segment);
    bytes[200] ^= 1;
    Files.write(segment, bytes);
    Outcome outcome = audit.run("verify");
    assertEquals(1, outcome.exitCode());
    String name = String.valueOf(segment.getFileName());
    String position = name.replaceFirst("^0+", "").replace(".journal", "");
    assertTrue(
        outcome.err().contains("damage at position " + position + ", " + name + " at byte 0"),
        outcome.err());
  }
}
