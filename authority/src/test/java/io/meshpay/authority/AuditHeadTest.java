package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.treehead.SignedTreeHead;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests auditing a journal and its proofs against signed tree heads. */
@Tag("slow")
final class AuditHeadTest {
  private static final int PAYMENTS = 5;
  private static final int CHANGES = 2 * PAYMENTS;

  @TempDir Path temporary;
  private AuthorityFixture folder;
  private AuditFixture audit;
  private Digest root;

  @BeforeEach
  void write() throws Exception {
    folder = new AuthorityFixture(temporary);
    audit = new AuditFixture(folder);
    audit.write(changes(PAYMENTS, 1));
    root = Digest.fromHex(rootOf(audit));
  }

  private static String rootOf(AuditFixture fixture) {
    return JsonTrees.parse(fixture.run("verify", "--json").out()).path("treeRoot").asString();
  }

  private Object[] changes(int payments, long lastAmount) {
    Object[] changes = new Object[2 * payments];
    for (int i = 0; i < payments; i++) {
      TransferOrder order = audit.order(folder.payer, i == payments - 1 ? lastAmount : 1, i);
      changes[2 * i] = order;
      changes[2 * i + 1] = audit.certificate(order, folder.authorityKey);
    }
    return changes;
  }

  /** Returns the Merkle root over the first payments only. */
  private Digest rootOver(int payments) throws Exception {
    AuthorityFixture other = new AuthorityFixture(Files.createTempDirectory(temporary, "shorter"));
    AuditFixture shorter = new AuditFixture(other);
    shorter.write(changes(payments, 1));
    return Digest.fromHex(rootOf(shorter));
  }

  private SignedTreeHead sign(long size, Digest over) {
    TreeHead head = new TreeHead(size, AuthorityFixture.NOW_MICROS, over);
    return SignedTreeHead.sign(folder.authorityKey, folder.committee, head);
  }

  private String file(SignedTreeHead head) throws Exception {
    return file(TreeHeadJson.write(head));
  }

  private String file(String text) throws Exception {
    Path file = Files.createTempFile(temporary, "head", ".json");
    Files.writeString(file, text);
    return file.toString();
  }

  private void assertViolation(Outcome outcome, long position, String message) {
    assertEquals(1, outcome.exitCode(), outcome.toString());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertEquals("violation", json.path("status").asString());
    assertEquals(Long.toString(position), json.path("position").asString(), outcome.out());
    assertTrue(json.path("message").asString().contains(message), outcome.out());
    assertEquals(String.valueOf(audit.segment().getFileName()), json.path("file").asString());
  }

  /** Asserts that standard output is empty, so that an error is not saved as a proof. */
  private static void assertNoProof(Outcome outcome, String... parts) {
    assertEquals(1, outcome.exitCode(), outcome.toString());
    assertEquals("", outcome.out());
    for (String part : parts) {
      assertTrue(outcome.err().contains(part), outcome.err());
    }
  }

  private Outcome prove(int position, String head) {
    return audit.run("prove", "--position", Integer.toString(position), "--head", head);
  }

  private Outcome check(String proof, String head) throws Exception {
    return AuditFixture.runPlain(
        "verify-proof",
        "--json",
        "--proof",
        file(proof),
        "--head",
        head,
        "--committee",
        folder.config.committee().toString());
  }

  private void assertInvalid(String message, Outcome outcome) {
    assertEquals(1, outcome.exitCode(), outcome.toString());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertEquals("invalid", json.path("status").asString());
    assertTrue(json.path("message").asString().contains(message), outcome.out());
  }

  @Test
  void honestJournalMatchesAllSignedHeads() throws Exception {
    Outcome outcome =
        audit.run(
            "verify",
            "--head",
            file(sign(CHANGES, root)),
            "--head",
            file(sign(4, rootOver(2))),
            "--head",
            file(sign(4, rootOver(2))),
            "--head",
            file(
                sign(
                    0,
                    Digest.fromHex(
                        "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"))));
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("signed tree heads 4, all consistent"), outcome.out());
  }

  @Test
  void detectsJournalShorterThanSignedHead() throws Exception {
    for (long size : new long[] {CHANGES + 1, (1L << 32) + CHANGES, Long.MAX_VALUE}) {
      String head = file(sign(size, root));
      String forgotten =
          "authority-1 signed a tree of "
              + size
              + " changes on 2026-11-21T12:00:00Z by its clock, but the journal ends at 10";
      assertViolation(audit.run("verify", "--json", "--head", head), CHANGES, forgotten);
      assertNoProof(prove(3, head), "violation at position " + CHANGES, forgotten);
      Outcome programs = audit.run("prove", "--json", "--position", "3", "--head", head);
      assertViolation(programs, CHANGES, forgotten);
    }
  }

  @Test
  void detectsJournalWithDifferentRoot() throws Exception {
    Digest other = rootOver(3);
    for (int size = 0; size <= CHANGES; size++) {
      if (size == 6) {
        continue;
      }
      String head = file(sign(size, other));
      Outcome outcome = audit.run("verify", "--json", "--head", head);
      assertViolation(outcome, size, "its history was rewritten");
      assertTrue(outcome.out().contains("signed the root " + other.toHex()), outcome.out());
      long offset = size == 0 ? 0 : audit.offsets.get(size - 1);
      assertEquals(Long.toString(offset), JsonTrees.parse(outcome.out()).path("offset").asString());
    }
    assertNoProof(
        prove(3, file(sign(7, other))),
        "violation at position 7",
        "does not have the root " + other.toHex());
  }

  @Test
  void onlySignedHeadDetectsReplacedPayment() throws Exception {
    String head = file(sign(CHANGES, root));
    AuthorityFixture other =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("rewritten")));
    AuditFixture rewritten = new AuditFixture(other);
    rewritten.write(changes(PAYMENTS, 2));
    assertEquals(0, rewritten.run("verify").exitCode());
    Outcome outcome = rewritten.run("verify", "--json", "--head", head);
    assertEquals(1, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.err().contains("its history was rewritten"), outcome.err());
  }

  @Test
  void reportsFirstMismatchingHead() throws Exception {
    Digest other = rootOver(3);
    Outcome outcome =
        audit.run(
            "verify",
            "--json",
            "--head",
            file(sign(CHANGES + 1, root)),
            "--head",
            file(sign(8, other)),
            "--head",
            file(sign(4, other)),
            "--head",
            file(sign(CHANGES, root)));
    assertViolation(outcome, 4, "over the first 4 changes");
  }

  @Test
  void rejectsHeadNotSignedByThisAuthority() throws Exception {
    SignedTreeHead good = sign(CHANGES, root);
    SignedTreeHead forged =
        new SignedTreeHead(
            "authority-1",
            1,
            good.committeeId(),
            good.head(),
            TestCommittee.key(9)
                .sign(
                    folder
                        .committee
                        .signingContext()
                        .message(Domain.JOURNAL_TREE_HEAD, good.head().toBytes())));
    assertWrong("the signature is invalid", file(forged));
    assertWrong(
        "is not a member of the committee",
        file(
            new SignedTreeHead(
                "authority-2", 1, good.committeeId(), good.head(), good.signature())));
    assertWrong(
        "is for epoch 2",
        file(SignedTreeHead.sign(folder.authorityKey, folder.committee(2), good.head())));
    assertWrong("expected a string", file(TreeHeadJson.write(good).replace("\"10\"", "10")));
    assertWrong(
        "not a number of 0..2^63-1", file(TreeHeadJson.write(good).replace("\"10\"", "\"-10\"")));
    assertWrong(
        "this /status response has no tree head yet",
        file("{\"name\":\"authority-1\",\"state\":\"VOTING\"}"));
    assertWrong("longer than", file(" ".repeat(70_000)));
    assertWrong("does not exist", temporary.resolve("nowhere").toString());
    Path binary = temporary.resolve("binary");
    Files.write(binary, new byte[] {(byte) 0xff, (byte) 0xff});
    assertWrong("it is not UTF-8 text", binary.toString());
  }

  private void assertWrong(String message, String head) {
    for (Outcome outcome : new Outcome[] {audit.run("verify", "--head", head), prove(3, head)}) {
      assertEquals(2, outcome.exitCode(), outcome.toString());
      assertTrue(outcome.err().contains(message), outcome.err());
      assertFalse(outcome.err().contains("Exception"), outcome.err());
    }
  }

  @Test
  void verifiesProofWithOnlySignedHeadAndCommitteeFile() throws Exception {
    String head = file(sign(8, rootOver(4)));
    for (int position = 1; position <= 8; position++) {
      Outcome proof = prove(position, head);
      assertEquals(0, proof.exitCode(), proof.toString());
      Outcome outcome = check(proof.out(), head);
      assertEquals(0, outcome.exitCode(), outcome.toString());
      JsonNode json = JsonTrees.parse(outcome.out());
      assertEquals("valid", json.path("status").asString());
      assertEquals("authority-1", json.path("authority").asString());
      assertEquals("8", json.path("treeSize").asString());
    }
    Outcome beyond = prove(9, head);
    assertEquals(2, beyond.exitCode());
    assertTrue(beyond.err().contains("the tree head covers positions 1 to 8"), beyond.err());
    Outcome text =
        AuditFixture.runPlain(
            "verify-proof",
            "--proof",
            file(prove(2, head).out()),
            "--head",
            head,
            "--committee",
            folder.config.committee().toString());
    assertTrue(
        text.out().contains("at position 2 of 8 in the journal that authority-1 signed on 2026"),
        text.out());
    assertTrue(text.out().contains("amount  0.01 USD"), text.out());
    assertTrue(text.out().contains("to      " + Address.format(AuditFixture.PAYEE)), text.out());
  }

  /** An authority can journal and sign any order, but cannot forge the payer's signature. */
  @Test
  void rejectsProofOfOrderNotSignedByPayer() throws Exception {
    AuditFixture lying =
        new AuditFixture(new AuthorityFixture(Files.createTempDirectory(temporary, "lying")));
    TransferOrder order = audit.order(folder.payer, 10, 0);
    lying.write(order.withSignature(audit.order(folder.payer, 10, 1).signature()));
    JsonNode proof = JsonTrees.parse(lying.run("prove", "--position", "1").out());
    Digest over = Digest.fromHex(proof.path("treeRoot").asString());
    assertInvalid("its payer has not signed it", check(proof.toString(), file(sign(1, over))));
  }

  @Test
  void reportsEachReasonForInvalidProof() throws Exception {
    SignedTreeHead good = sign(8, rootOver(4));
    String proof = prove(4, file(good)).out();
    assertEquals(0, check(proof, file(good)).exitCode());
    assertInvalid(
        "for a tree of 8 changes, but the tree head is for a tree of 10",
        check(proof, file(sign(CHANGES, root))));
    assertInvalid("the Merkle path does not lead", check(proof, file(sign(8, root))));
    assertInvalid(
        "the Merkle path does not lead",
        check(proof.replace("\"position\":\"4\"", "\"position\":\"6\""), file(good)));
    assertInvalid(
        "the signature is invalid",
        check(proof, file(TreeHeadJson.write(good).replace("\"8\"", "\"7\""))));
    assertInvalid(
        "which is not a member",
        check(proof, file(TreeHeadJson.write(good).replace("authority-1", "authority-2"))));
    assertInvalid(
        "is for epoch 2",
        check(
            proof,
            file(SignedTreeHead.sign(folder.authorityKey, folder.committee(2), good.head()))));
    SigningKey stranger = TestCommittee.key(9);
    assertInvalid(
        "the signature is invalid",
        check(
            proof,
            file(
                new SignedTreeHead(
                    "authority-1",
                    1,
                    good.committeeId(),
                    good.head(),
                    stranger.sign(
                        folder
                            .committee
                            .signingContext()
                            .message(Domain.JOURNAL_TREE_HEAD, good.head().toBytes()))))));
    assertEquals(2, check("{}", file(good)).exitCode());
    assertEquals(2, check(proof, file("{}")).exitCode());
  }

  @Test
  void requiresRootOrHeadWithCommittee() throws Exception {
    String head = file(sign(CHANGES, root));
    String proof = file(prove(4, head).out());
    String committee = folder.config.committee().toString();
    assertEquals(2, AuditFixture.runPlain("verify-proof", "--proof", proof).exitCode());
    AuditFixture.Outcome lacking =
        AuditFixture.runPlain("verify-proof", "--proof", proof, "--head", head);
    assertEquals(2, lacking.exitCode());
    assertTrue(lacking.err().contains("--head requires --committee"), lacking.err());
    assertEquals(
        2,
        AuditFixture.runPlain(
                "verify-proof",
                "--proof",
                proof,
                "--root",
                root.toHex(),
                "--head",
                head,
                "--committee",
                committee)
            .exitCode());
    assertEquals(
        0,
        AuditFixture.runPlain("verify-proof", "--proof", proof, "--root", root.toHex()).exitCode());
    AuditFixture.Outcome more =
        AuditFixture.runPlain(
            "verify-proof", "--proof", proof, "--root", root.toHex(), "--committee", committee);
    assertEquals(0, more.exitCode(), more.toString());
    assertEquals(
        2, AuditFixture.runPlain("verify-proof", "--proof", proof, "--root", "xyz").exitCode());
  }

  @Test
  void acceptsStatusResponseAsTreeHead() throws Exception {
    AuthorityFixture running =
        new AuthorityFixture(Files.createDirectory(temporary.resolve("running")));
    AuditFixture its = new AuditFixture(running);
    Authority authority = running.start();
    String status;
    try (TestClient client = TestClient.tcp(authority);
        HttpProbe http = new HttpProbe(authority.httpPort())) {
      TestPayments payments = new TestPayments(running, client);
      payments.confirm(payments.certify(payments.request(AuditFixture.PAYEE, 300, 0)));
      status = http.get("/status").body();
      payments.certify(payments.request(AuditFixture.PAYEE, 50, 1));
    } finally {
      assertTrue(authority.stop());
    }
    String head = file(status);
    Outcome outcome = its.run("verify", "--head", head);
    assertEquals(0, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("3 changes"), outcome.out());
    assertTrue(outcome.out().contains("signed tree heads 1"), outcome.out());
    Outcome proof = its.run("prove", "--position", "2", "--head", head);
    Outcome checked = check(proof.out(), head);
    assertEquals(0, checked.exitCode(), checked.toString());
    assertEquals("2", JsonTrees.parse(checked.out()).path("treeSize").asString());
  }
}
