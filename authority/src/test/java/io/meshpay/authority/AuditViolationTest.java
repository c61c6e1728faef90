package io.meshpay.authority;

import static io.meshpay.protocol.sbe.Outcome.VOIDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.certificate.DepositCertificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.treehead.SignedTreeHead;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.protocol.treehead.TreeHeadJson;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests the audit on journals forged with the real keys, so that each record is well-formed. Each
 * violation must be reported with its position, file and offset. {@link AuditVerifyTest} covers the
 * more common cases. Creating money is not among them: an execution always debits what it credits,
 * so the comparison of totals with genesis only guards against bugs in the audit itself.
 */
@Tag("slow")
final class AuditViolationTest {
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

  private void assertViolation(AuditFixture of, int position, String message) {
    long offset = of.offsets.get(position - 1);
    assertViolation(of, position, of.files.get(position - 1), offset, message);
  }

  private static void assertViolation(
      AuditFixture of, long position, String file, long offset, String message) {
    Outcome outcome = of.run("verify", "--json");
    assertEquals(1, outcome.exitCode(), outcome.toString());
    JsonNode json = JsonTrees.parse(outcome.out());
    assertTrue(json.path("message").asString().contains(message), outcome.out());
    assertEquals(Long.toString(position), json.path("position").asString(), outcome.out());
    assertEquals(file, json.path("file").asString(), outcome.out());
    assertEquals(Long.toString(offset), json.path("offset").asString(), outcome.out());
  }

  private TransferOrder order(PublicKey recipient, int token, long amount) {
    return TransferOrder.sign(
        payer,
        folder.committee.signingContext(),
        new UUID(7, 0),
        recipient,
        token,
        amount,
        0,
        AuthorityFixture.NOW_MICROS);
  }

  /** Returns changes that fill at least two segments. The amount applies to the first payment. */
  private Object[] manyPayments(long firstAmount) {
    Object[] changes = new Object[1_100];
    for (int i = 0; i < changes.length; i += 2) {
      TransferOrder order = audit.order(payer, i == 0 ? firstAmount : 1, i / 2);
      changes[i] = order;
      changes[i + 1] = audit.certificate(order, authority);
    }
    return changes;
  }

  @Test
  void detectsTwoCertificatesForOneSequenceNumber() throws Exception {
    TransferOrder first = audit.order(payer, 10, 0);
    TransferOrder second = audit.order(payer, 11, 0);
    audit.write(first, audit.certificate(first, authority), audit.certificate(second, authority));
    assertViolation(audit, 3, "the payer's order with this sequence number was already executed");
  }

  @Test
  void detectsVoteForExecutedSequenceNumber() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, authority), audit.order(payer, 11, 0));
    assertViolation(audit, 3, "the vote for order 0: the payer's next sequence number is 1");
  }

  @Test
  void detectsCertificateFromAnotherEpoch() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(
        order, new TransferCertificate(2, order, audit.certificate(order, authority).votes()));
    assertViolation(audit, 2, "invalid certificate: its epoch is not 1");
  }

  @Test
  void detectsNonMemberAndDuplicateVotes() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    SignedLeaf vote = audit.certificate(order, authority).votes().getFirst();
    SignedLeaf stranger =
        SignedLeaf.sign(
                payer,
                folder.committee.signingContext(),
                Domain.VOTE_ROOT,
                1,
                List.of(order.digest()))
            .getFirst();
    audit.write(order, new TransferCertificate(1, order, List.of(vote, stranger)));
    assertViolation(audit, 2, "it has a vote from authority 1, which is not a member");
    AuditFixture other = another();
    other.write(order, new TransferCertificate(1, order, List.of(vote, vote)));
    assertViolation(other, 2, "the vote of authority-1 is duplicated or out of order");
  }

  @Test
  void detectsVoteForAnotherOrderInSameBatch() throws Exception {
    TransferOrder first = audit.order(payer, 10, 0);
    TransferOrder second = audit.order(payer, 10, 1);
    List<SignedLeaf> votes =
        SignedLeaf.sign(
            authority,
            folder.committee.signingContext(),
            Domain.VOTE_ROOT,
            0,
            List.of(first.digest(), second.digest()));
    audit.write(first, second(first, votes.get(0)), second, second(second, votes.get(0)));
    assertViolation(audit, 4, "the vote of authority-1 has an invalid signature");
  }

  private static TransferCertificate second(TransferOrder order, SignedLeaf vote) {
    return new TransferCertificate(1, order, List.of(vote));
  }

  @Test
  void detectsSignatureCopiedFromAnotherOrder() throws Exception {
    TransferOrder good = audit.order(payer, 10, 0);
    TransferOrder bad = audit.order(payer, 10, 1).withSignature(good.signature());
    audit.write(good, audit.certificate(good, authority), bad);
    assertViolation(audit, 3, "the payer's signature on the order is invalid");
  }

  @Test
  void detectsVotesForInvalidOrders() throws Exception {
    audit.write(order(AuditFixture.PAYEE, 9, 1));
    assertViolation(audit, 1, "the committee has no token 9");
    AuditFixture other = another();
    other.write(order(AuditFixture.PAYEE, TestCommittee.USD, 0));
    assertViolation(other, 1, "0 is not a valid amount");
    other = another();
    other.write(order(AuditFixture.PAYEE, TestCommittee.USD, -1));
    assertViolation(other, 1, "-1 is not a valid amount");
    byte[] neutral = new byte[PublicKey.BYTES];
    neutral[0] = 1;
    other = another();
    other.write(order(PublicKey.of(neutral), TestCommittee.USD, 1));
    assertViolation(other, 1, "the recipient's key is not acceptable");
  }

  @Test
  void detectsUnsupportedDepositOrder() throws Exception {
    DepositOrder deposit =
        DepositOrder.sign(
            payer,
            folder.committee.signingContext(),
            new UUID(7, 0),
            AuditFixture.PAYEE,
            TestCommittee.USD,
            1_000,
            0,
            AuthorityFixture.NOW_MICROS,
            Digest.of(new byte[Digest.BYTES]));
    List<SignedLeaf> votes =
        SignedLeaf.sign(
            authority,
            folder.committee.signingContext(),
            Domain.VOTE_ROOT,
            0,
            List.of(deposit.digest()));
    audit.write(new DepositCertificate(1, deposit, votes));
    assertViolation(audit, 1, "a DEPOSIT order, which no authority of this version votes for");
  }

  @Test
  void detectsWithdrawalExceedingBalance() throws Exception {
    audit.write(audit.withdrawal(payer, 1_001, 0, authority).order());
    assertViolation(audit, 1, "the amount is 1001 units, but the payer has only 1000");
  }

  @Test
  void detectsWithdrawalWhilePreviousIsOpen() throws Exception {
    audit.write(
        audit.withdrawal(payer, 10, 0, authority), audit.withdrawal(payer, 10, 1, authority));
    assertViolation(audit, 2, "the payer's withdrawal 0 was still open");
  }

  @Test
  void detectsReceiptNotSignedByGateway() throws Exception {
    WithdrawalCertificate certificate = audit.withdrawal(payer, 10, 0, authority);
    audit.write(
        certificate,
        Settlement.sign(payer, folder.committee.signingContext(), 0, VOIDED, certificate, 7));
    assertViolation(audit, 2, "no gateway of the committee has signed the receipt");
  }

  @Test
  void detectsInvalidSignatureInLaterSegment() throws Exception {
    Object[] changes = manyPayments(1);
    int bad = 1_040;
    changes[bad] =
        ((TransferOrder) changes[bad]).withSignature(Signature.of(new byte[Signature.BYTES]));
    audit.write(changes);
    assertTrue(!audit.files.get(bad).equals(audit.files.getFirst()), audit.files.get(bad));
    assertViolation(audit, bad + 1, "the payer's signature on the order is invalid");
  }

  @Test
  void detectsSegmentFromAnotherJournalOfSameAuthority() throws Exception {
    audit.write(manyPayments(1));
    AuditFixture other = another();
    other.write(manyPayments(2));
    assertEquals(audit.files, other.files);
    String last = audit.files.getLast();
    Files.copy(
        other.journal().resolve(last),
        audit.journal().resolve(last),
        StandardCopyOption.REPLACE_EXISTING);
    int peaksAt = 120;
    assertViolation(
        audit,
        audit.files.indexOf(last) + 1,
        last,
        peaksAt,
        "the Merkle tree peaks do not match the preceding records");
  }

  @Test
  void detectsMissingSegment() throws Exception {
    audit.write(manyPayments(1));
    Path last = audit.journal().resolve(audit.files.getLast());
    Path aside = temporary.resolve("aside");
    Files.move(audit.segment(), aside);
    Outcome outcome = audit.run("verify", "--json");
    assertEquals(2, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("of the journal are missing"), outcome.out());
    Files.move(aside, audit.segment());
    // A crash can leave such a journal, so only external evidence reveals the loss.
    TreeHead told =
        new TreeHead(
            1_100,
            0,
            Digest.fromHex(
                JsonTrees.parse(audit.run("verify", "--json").out()).path("treeRoot").asString()));
    Files.delete(last);
    assertEquals(0, audit.run("verify").exitCode());
    Path head = temporary.resolve("head.json");
    Files.writeString(
        head, TreeHeadJson.write(SignedTreeHead.sign(authority, folder.committee, told)));
    outcome = audit.run("verify", "--json", "--head", head.toString());
    assertEquals(1, outcome.exitCode(), outcome.toString());
    int end = audit.files.indexOf(audit.files.getLast());
    assertTrue(outcome.out().contains("but the journal ends at " + end), outcome.out());
    Files.writeString(
        audit.data().resolve("clean-stop.toml"),
        "journalPosition = 1100\nstateDigest = \"" + "00".repeat(32) + "\"\n");
    assertViolation(audit, end + 1, audit.files.getLast(), 0, "the journal ends before position");
  }

  @Test
  void detectsSnapshotWithDifferentState() throws Exception {
    writeForeignSnapshot(2);
    assertViolation(audit, 2, "the snapshot at this position has a different state digest");
  }

  /** Later starts use this snapshot instead of genesis. */
  @Test
  void detectsFirstSnapshotThatDiffersFromGenesis() throws Exception {
    writeForeignSnapshot(0);
    String message = "the snapshot at this position has a different state digest";
    assertViolation(audit, 0, audit.files.getFirst(), 0, message);
  }

  /** The state digest does not cover votes. */
  @Test
  void detectsSnapshotMissingVote() throws Exception {
    audit.write(audit.order(payer, 10, 0));
    AccountStore store = new HeapAccountStore(10);
    Ledger ledger = new Ledger(store, TokenSet.of(TestCommittee.USD), AccountKeys::isAcceptable);
    for (OpeningBalance balance : folder.genesis.balances()) {
      UnsafeBuffer account = new UnsafeBuffer(balance.account().toBytes());
      ledger.credit(account, 0, balance.token(), balance.amount());
    }
    Path snapshots = Files.createDirectories(audit.data().resolve("snapshots"));
    new SnapshotStore(FileDisk.open(snapshots), audit.identity())
        .write(store, 1, StateRebuilder.digestOf(ledger));
    assertViolation(audit, 1, "this position has records that do not match the journal");
  }

  private void writeForeignSnapshot(long position) throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, authority), audit.order(payer, 10, 1));
    Path snapshots = Files.createDirectories(audit.data().resolve("snapshots"));
    new SnapshotStore(FileDisk.open(snapshots), audit.identity())
        .write(new HeapAccountStore(10), position, Digest.of(new byte[Digest.BYTES]));
  }

  @Test
  void detectsSnapshotBeyondJournalEnd() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, authority));
    Path snapshots = Files.createDirectories(audit.data().resolve("snapshots"));
    new SnapshotStore(FileDisk.open(snapshots), audit.identity())
        .write(new HeapAccountStore(10), 5, Digest.of(new byte[Digest.BYTES]));
    Outcome outcome = audit.run("verify", "--json");
    assertEquals(1, outcome.exitCode(), outcome.toString());
    assertTrue(outcome.out().contains("but 5 records were durable"), outcome.out());
  }

  @Test
  void detectsFinalStateThatDiffersFromCleanStop() throws Exception {
    TransferOrder order = audit.order(payer, 10, 0);
    audit.write(order, audit.certificate(order, authority));
    Path note = audit.data().resolve("clean-stop.toml");
    Files.writeString(note, "journalPosition = 2\nstateDigest = \"" + "00".repeat(32) + "\"\n");
    Outcome outcome = audit.run("verify", "--json");
    JsonNode json = JsonTrees.parse(outcome.out());
    assertTrue(
        json.path("message").asString().contains("the last clean stop recorded 0000"),
        outcome.out());
    assertEquals("2", json.path("position").asString());
    assertEquals(audit.files.getLast(), json.path("file").asString());
    assertTrue(
        Long.parseLong(json.path("offset").asString()) > audit.offsets.getLast(), outcome.out());

    Files.writeString(note, "journalPosition = 1\nstateDigest = \"" + "00".repeat(32) + "\"\n");
    outcome = audit.run("verify", "--json");
    assertEquals(1, outcome.exitCode());
    assertTrue(outcome.out().contains("continues past position 1"), outcome.out());
  }

  private AuditFixture another() throws Exception {
    return new AuditFixture(new AuthorityFixture(Files.createTempDirectory(temporary, "other")));
  }
}
