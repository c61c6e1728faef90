package io.meshpay.protocol.certificate;

import static io.meshpay.protocol.example.Example.COMMITTEE;
import static io.meshpay.protocol.example.Example.DEPOSIT;
import static io.meshpay.protocol.example.Example.NOW_MICROS;
import static io.meshpay.protocol.example.Example.TRANSFER;
import static io.meshpay.protocol.example.Example.WITHDRAWAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.example.Example;
import io.meshpay.protocol.example.ExampleEpochs;
import io.meshpay.protocol.example.ExampleKeys;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.order.OrderRules;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.ThawCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalCertificateDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class CertificateCheckTest {
  private final CertificateCheck check = new CertificateCheck(COMMITTEE, SignatureVerifiers.best());

  /**
   * A cache primed with valid certificates of the same orders and votes, which must not change any
   * result.
   */
  private final VerifiedSignatures remembered = new VerifiedSignatures(64);

  private final CertificateCheck remembering =
      new CertificateCheck(COMMITTEE, SignatureVerifiers.best(), remembered);

  @Test
  void certificatesOfAQuorumAreValid() {
    assertTrue(check.check(Example.transferCertificate()).isValid());
    assertTrue(check.check(Example.withdrawalCertificate()).isValid());
    assertTrue(check.check(Example.depositCertificate()).isValid());
    assertTrue(check.check(Example.certificate(TRANSFER, 1, 2, 3)).isValid());
  }

  @Test
  void certificatesRoundTripThroughEncoding() throws MalformedMessageException {
    for (Certificate certificate :
        List.of(
            Example.transferCertificate(),
            Example.withdrawalCertificate(),
            Example.depositCertificate())) {
      byte[] bytes = certificate.toBytes();
      assertEquals(certificate, Certificate.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }
  }

  @Test
  void tooFewVotesAreRefusedWithThePowerThatIsMissing() {
    refuses(ErrorCode.TOO_FEW_VOTES, 1, Example.certificate(TRANSFER, 0, 3));
    refuses(ErrorCode.TOO_FEW_VOTES, 3, Example.certificate(TRANSFER));
  }

  @Test
  void theSameVoterTwiceIsRefused() {
    refuses(ErrorCode.VOTES_OUT_OF_ORDER, 1, Example.certificate(TRANSFER, 0, 1, 1));
    refuses(ErrorCode.VOTES_OUT_OF_ORDER, 2, Example.certificate(TRANSFER, 0, 1, 2, 2));
  }

  @Test
  void rejectsUnsortedVotes() {
    List<SignedLeaf> votes = Example.transferCertificate().votes();
    refuses(ErrorCode.VOTES_OUT_OF_ORDER, 1, withVotes(votes.reversed()));
  }

  @Test
  void rejectsNonMemberVoteEvenWithQuorum() {
    refuses(ErrorCode.UNKNOWN_AUTHORITY, 4, Example.certificate(TRANSFER, 0, 1, 2, 4));
    refuses(ErrorCode.UNKNOWN_AUTHORITY, 4, Example.certificate(WITHDRAWAL, 0, 1, 2, 4));
    List<SignedLeaf> votes = new ArrayList<>(Example.transferCertificate().votes());
    SignedLeaf vote = votes.getFirst();
    votes.add(new SignedLeaf(65_535, 0, 1, vote.rootSignature(), List.of()));
    refuses(ErrorCode.UNKNOWN_AUTHORITY, 65_535, withVotes(votes));
  }

  @Test
  void rejectsCertificateFromAnotherEpoch() {
    Committee other = Example.committee(2, 4);
    List<SignedLeaf> votes = new ArrayList<>();
    TransferOrder order = orderIn(other);
    for (int i = 0; i < 3; i++) {
      votes.add(voteIn(other, i, order));
    }
    Certificate certificate = Certificate.of(other, order, votes, NOW_MICROS);
    assertTrue(new CertificateCheck(other, SignatureVerifiers.best()).check(certificate).isValid());
    refuses(ErrorCode.WRONG_EPOCH, 1, certificate);
    refuses(ErrorCode.BAD_VOTE, 0, new TransferCertificate(1, order, certificate.votes()));
  }

  @Test
  void rejectsCertificateFromAnotherCommitteeWithSameEpoch() {
    Committee other = Example.committee(1, 5);
    TransferOrder order = orderIn(other);
    List<SignedLeaf> votes =
        List.of(0, 1, 2, 3).stream().map(i -> voteIn(other, i, order)).toList();
    refuses(ErrorCode.BAD_VOTE, 0, new TransferCertificate(1, order, votes));
  }

  private static TransferOrder orderIn(Committee committee) {
    return TransferOrder.sign(
        ExampleKeys.ALICE,
        committee.signingContext(),
        Example.ORDER_ID,
        ExampleKeys.BOB.publicKey(),
        Example.USD,
        1,
        0,
        NOW_MICROS);
  }

  private static SignedLeaf voteIn(Committee committee, int authority, TransferOrder order) {
    return SignedLeaf.sign(
            ExampleKeys.AUTHORITIES.get(authority),
            committee.signingContext(),
            Domain.VOTE_ROOT,
            authority,
            List.of(order.digest()))
        .getFirst();
  }

  @Test
  void aForgedPathIsRefused() {
    SignedLeaf good = Example.batchVote();
    for (int node = 0; node < good.path().size(); node++) {
      List<Digest> path = new ArrayList<>(good.path());
      path.set(node, TRANSFER.digest());
      refusesSecondVote(leaf(good, good.leafIndex(), good.leafCount(), path));
    }
    List<Digest> path = good.path();
    refusesSecondVote(leaf(good, 3, 5, path.subList(0, path.size() - 1)));
    List<Digest> longer = new ArrayList<>(path);
    longer.add(TRANSFER.digest());
    refusesSecondVote(leaf(good, 3, 5, longer));
    refusesSecondVote(leaf(good, 3, 5, List.of()));
  }

  @Test
  void rejectsVoteWithWrongLeafIndexOrCount() {
    SignedLeaf good = Example.batchVote();
    List<Digest> path = good.path();
    for (int index : new int[] {0, 1, 2, 4, 5, 65_535}) {
      refusesSecondVote(leaf(good, index, 5, path));
    }
    for (int count : new int[] {0, 1, 3, 4, 6, 7, 8, 1024, 1025, 65_535}) {
      refusesSecondVote(leaf(good, 3, count, path));
    }
    SignedLeaf alone = Example.vote(1, TRANSFER);
    refusesSecondVote(leaf(alone, 0, 2, List.of()));
    refusesSecondVote(leaf(alone, 1, 1, List.of()));
    refusesSecondVote(leaf(alone, 0, 0, List.of()));
  }

  @Test
  void aVoteByAnotherKeyIsRefused() {
    for (Signer stranger :
        List.of(ExampleKeys.ALICE, ExampleKeys.GATEWAY, ExampleKeys.AUTHORITIES.get(2))) {
      SignedLeaf forged =
          SignedLeaf.sign(
                  stranger, Example.CONTEXT, Domain.VOTE_ROOT, 1, List.of(TRANSFER.digest()))
              .getFirst();
      refusesSecondVote(forged);
    }
  }

  @Test
  void rejectsVoteSignedInAnotherDomain() {
    for (Domain domain : List.of(Domain.ACKNOWLEDGEMENT_ROOT, Domain.ACCOUNT_INFO_ROOT)) {
      refusesSecondVote(Example.sign(domain, 1, List.of(TRANSFER.digest())).getFirst());
    }
  }

  @Test
  void oneInvalidVoteBeyondQuorumRejectsCertificate() {
    List<SignedLeaf> votes = new ArrayList<>(Example.transferCertificate().votes());
    votes.add(leaf(Example.vote(2, TRANSFER), 3, 0, 1, List.of()));
    refuses(ErrorCode.BAD_VOTE, 3, withVotes(votes));
  }

  @Test
  void aTamperedOrderIsRefused() {
    TransferCertificate good = Example.transferCertificate();
    refuses(
        ErrorCode.BAD_VOTE,
        0,
        new TransferCertificate(1, Example.transfer(0, 1_000_000), good.votes()));
    TransferOrder unsigned = TRANSFER.withSignature(DEPOSIT.signature());
    refuses(ErrorCode.BAD_VOTE, 0, new TransferCertificate(1, unsigned, good.votes()));
    refuses(ErrorCode.BAD_SIGNATURE, 0, Example.certificate(unsigned, 0, 1, 2));
  }

  @Test
  void rejectsWithdrawalWithIncorrectQuorumProofOrExpiry() {
    WithdrawalCertificate good = Example.withdrawalCertificate();
    QuorumProof proof = good.quorumProof();
    long expiry = WITHDRAWAL.expiryMicros();
    refuses(ErrorCode.WRONG_EPOCH, 1, with(good, new QuorumProof(2, 3, 3), expiry));
    refuses(ErrorCode.MALFORMED, 0, with(good, new QuorumProof(1, 4, 3), expiry));
    refuses(ErrorCode.MALFORMED, 0, with(good, new QuorumProof(1, 3, 2), expiry));
    refuses(ErrorCode.MALFORMED, 0, with(good, proof, expiry + 1));
    assertTrue(check.check(with(good, proof, expiry)).isValid());
  }

  @Test
  void verifiesOrdersVotesAcknowledgementsAndAccountInfoIndividually() {
    assertTrue(check.checkOrder(TRANSFER).isValid());
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_SIGNATURE, 0),
        check.checkOrder(TRANSFER.withSignature(DEPOSIT.signature())));
    Digest digest = TRANSFER.digest();
    assertTrue(check.checkVote(digest, Example.batchVote()).isValid());
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_VOTE, 1),
        check.checkVote(DEPOSIT.digest(), Example.batchVote()));
    assertEquals(
        new Verdict.Refused(ErrorCode.UNKNOWN_AUTHORITY, 4),
        check.checkVote(digest, Example.vote(4, TRANSFER)));

    Domain ack = Domain.ACKNOWLEDGEMENT_ROOT;
    List<Digest> acknowledged = List.of(new LeafHash().acknowledgement(digest));
    SignedLeaf acknowledgement = Example.sign(ack, 2, acknowledged).getFirst();
    assertTrue(check.checkAcknowledgement(digest, acknowledgement).isValid());
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_VOTE, 2),
        check.checkAcknowledgement(WITHDRAWAL.digest(), acknowledgement));
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_VOTE, 2), check.checkVote(digest, acknowledgement));

    byte[] info = {1, 2, 3};
    Domain domain = Domain.ACCOUNT_INFO_ROOT;
    SignedLeaf seal = Example.sign(domain, 0, List.of(new LeafHash().accountInfo(info))).getFirst();
    assertTrue(check.checkAccountInfo(info, seal).isValid());
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_VOTE, 0),
        check.checkAccountInfo(new byte[] {1, 2, 4}, seal));
  }

  @Test
  void rejectsInvalidOrderEvenWithQuorum() {
    for (long amount : new long[] {0, -3, Long.MIN_VALUE}) {
      refuses(
          ErrorCode.INVALID_AMOUNT, 0, Example.certificate(Example.transfer(0, amount), 0, 1, 2));
    }
    refuses(
        ErrorCode.SEQUENCE_ALREADY_USED,
        0,
        Example.certificate(Example.transfer(-1, 1_250), 0, 1, 2));
    refuses(ErrorCode.UNKNOWN_TOKEN, 3, Example.certificate(transferOf(3, 1_250), 0, 1, 2, 3));
    refuses(
        ErrorCode.UNKNOWN_TOKEN, 0xffff_ffffL, Example.certificate(transferOf(-1, 0), 0, 1, 2, 3));
  }

  @Test
  void reportsTheFirstViolatedRuleOfAnyOrderInAThaw() {
    assertEquals(ErrorCode.UNKNOWN_TOKEN, OrderRules.refusalOfCertificate(false, 1, -1));
    for (int token : new int[] {0, 3}) {
      // The orders of a thaw are sorted, so the invalid one comes first and then last.
      ThawOrder thaw =
          ThawOrder.sign(
              ExampleKeys.ALICE, Example.CONTEXT, List.of(TRANSFER, transferOf(token, 1)));
      assertEquals(
          ErrorCode.UNKNOWN_TOKEN, OrderRules.refusalOfCertificate(ExampleEpochs.SECOND, thaw));
    }
  }

  private static TransferOrder transferOf(int token, long amount) {
    return TransferOrder.sign(
        ExampleKeys.ALICE,
        Example.CONTEXT,
        Example.ORDER_ID,
        ExampleKeys.BOB.publicKey(),
        token,
        amount,
        0,
        NOW_MICROS);
  }

  private static WithdrawalCertificate with(
      WithdrawalCertificate good, QuorumProof proof, long expiresAtMicros) {
    return new WithdrawalCertificate(
        good.order(), proof, good.createdAtMicros(), expiresAtMicros, good.votes());
  }

  private static SignedLeaf leaf(SignedLeaf good, int index, int count, List<Digest> path) {
    return leaf(good, good.authority(), index, count, path);
  }

  private static SignedLeaf leaf(
      SignedLeaf good, int authority, int index, int count, List<Digest> path) {
    return new SignedLeaf(authority, index, count, good.rootSignature(), path);
  }

  private static Certificate withVotes(List<SignedLeaf> votes) {
    return new TransferCertificate(1, TRANSFER, votes);
  }

  /** Asserts that this vote of authority 1 is rejected when it accompanies two valid votes. */
  private void refusesSecondVote(SignedLeaf vote) {
    Certificate certificate =
        withVotes(List.of(Example.vote(0, TRANSFER), vote, Example.vote(2, TRANSFER)));
    refuses(ErrorCode.BAD_VOTE, 1, certificate);
    assertEquals(
        new Verdict.Refused(ErrorCode.BAD_VOTE, 1), check.checkVote(TRANSFER.digest(), vote));
  }

  /** Returns a verifier that counts the signatures it verifies in {@code verified[0]}. */
  private static SignatureVerifier counting(int[] verified) {
    SignatureVerifier best = SignatureVerifiers.best();
    return new SignatureVerifier() {
      @Override
      public void verify(SignatureBatch batch) {
        verified[0] += batch.size();
        best.verify(batch);
      }

      @Override
      public String name() {
        return "counting";
      }
    };
  }

  @Test
  void readAheadVerifiesValidSignaturesOnceInOneBatch() {
    int[] verified = new int[1];
    CertificateCheck ahead = new CertificateCheck(COMMITTEE, counting(verified), remembered, 100);
    SignedLeaf good = Example.vote(1, TRANSFER);
    SignedLeaf forged =
        new SignedLeaf(1, 0, 1, Example.vote(2, TRANSFER).rootSignature(), good.path());
    Certificate bad =
        withVotes(List.of(Example.vote(0, TRANSFER), forged, Example.vote(2, TRANSFER)));
    ahead.readAhead(TRANSFER);
    ahead.readAhead(Example.transferCertificate());
    ahead.readAhead(bad);
    assertEquals(0, verified[0]);
    ahead.verifyAhead();
    int together = verified[0];
    assertTrue(ahead.checkOrder(TRANSFER).isValid());
    assertTrue(ahead.check(Example.transferCertificate()).isValid());
    assertEquals(together, verified[0]);
    assertEquals(new Verdict.Refused(ErrorCode.BAD_VOTE, 1), ahead.check(bad));
    assertEquals(together + 1, verified[0]);
  }

  @Test
  void readAheadSplitsInputThatExceedsBatchCapacity() {
    int[] verified = new int[1];
    VerifiedSignatures many = new VerifiedSignatures(1 << 16);
    CertificateCheck ahead = new CertificateCheck(COMMITTEE, counting(verified), many, 0);
    ahead.readAhead(Example.transferCertificate());
    ahead.readAhead(Example.withdrawalCertificate());
    assertTrue(verified[0] > 0);
    ahead.verifyAhead();
    int together = verified[0];
    assertTrue(ahead.check(Example.transferCertificate()).isValid());
    assertTrue(ahead.check(Example.withdrawalCertificate()).isValid());
    assertEquals(together, verified[0]);
  }

  @Test
  void cachedSignaturesAreNotVerifiedAgain() {
    int[] verified = new int[1];
    SignatureVerifier counting = counting(verified);
    CertificateCheck first = new CertificateCheck(COMMITTEE, counting, remembered);
    assertTrue(first.checkOrder(TRANSFER).isValid());
    assertEquals(1, verified[0]);
    assertTrue(first.check(Example.transferCertificate()).isValid());
    assertEquals(4, verified[0], "three roots, and not the order again");
    CertificateCheck second = new CertificateCheck(COMMITTEE, counting, remembered);
    assertTrue(second.check(Example.transferCertificate()).isValid());
    assertTrue(second.checkVote(TRANSFER.digest(), Example.batchVote()).isValid());
    assertEquals(4, verified[0]);

    // Leaves of the same batch share the root; other votes do not.
    List<SignedLeaf> leaves = Example.sign(Domain.VOTE_ROOT, 1, Example.batchLeaves());
    assertTrue(second.checkVote(Example.batchLeaves().get(1), leaves.get(1)).isValid());
    assertEquals(4, verified[0]);
    assertFalse(second.checkVote(Example.batchLeaves().get(2), leaves.get(1)).isValid());
    assertFalse(second.checkAcknowledgement(TRANSFER.digest(), Example.batchVote()).isValid());
    assertEquals(6, verified[0]);
    assertFalse(second.checkAcknowledgement(TRANSFER.digest(), Example.batchVote()).isValid());
    assertEquals(7, verified[0], "what was found bad isn't remembered");
  }

  @Test
  void cachedTreeOutlivesItsSignatureAndIsBuiltOnlyFromValidOnes() {
    int[] verified = new int[1];
    CertificateCheck small =
        new CertificateCheck(COMMITTEE, counting(verified), new VerifiedSignatures(1));
    SignedLeaf good = Example.batchVote();
    SignedLeaf forged = new SignedLeaf(1, 3, 5, TRANSFER.signature(), good.path());
    for (int again = 0; again < 2; again++) {
      assertFalse(small.checkVote(TRANSFER.digest(), forged).isValid());
      assertTrue(small.checkVote(TRANSFER.digest(), good).isValid());
    }
    assertTrue(small.checkOrder(TRANSFER).isValid());
    assertTrue(small.checkVote(TRANSFER.digest(), good).isValid());
    assertEquals(4, verified[0], "the forged root twice, the valid root and the order");
  }

  @Test
  void readAheadVerifiesOnlyFullBatchesAndSkipsWhatCannotBeValid() {
    int[] verified = new int[1];
    CertificateCheck ahead = new CertificateCheck(COMMITTEE, counting(verified), remembered, 5);
    ahead.readAhead(Example.certificate(TRANSFER, 0, 1, 2, 3, 4));
    ahead.readAhead(new TransferCertificate(2, TRANSFER, Example.transferCertificate().votes()));
    ahead.readAhead(Example.certificate(TRANSFER, 4));
    ahead.readAhead(TRANSFER);
    ahead.readAhead(DEPOSIT);
    assertEquals(0, verified[0]);
    ahead.readAhead(Example.certificate(WITHDRAWAL, 0, 1, 2));
    assertEquals(2, verified[0]);
    ahead.readAhead(Example.certificate(Example.transfer(1, 1), 0, 1, 2, 3));
    assertEquals(6, verified[0]);
    ahead.readAhead(Example.transfer(2, 1));
    ahead.readAhead(Example.certificate(Example.transfer(3, 1), 0, 1, 2));
    assertEquals(11, verified[0]);
  }

  @Test
  void checkDiscardsSignaturesThatAreStillQueued() {
    TransferOrder unsigned = TRANSFER.withSignature(DEPOSIT.signature());
    int[] verified = new int[1];
    CertificateCheck ahead = new CertificateCheck(COMMITTEE, counting(verified), remembered);
    ahead.readAhead(TRANSFER);
    assertFalse(ahead.checkOrder(unsigned).isValid());
    assertEquals(1, verified[0]);
  }

  @Test
  void malformedPathIsReportedBeforeAnySignatureIsVerified() {
    SignedLeaf forged = leaf(Example.vote(1, TRANSFER), 0, 0, 1, List.of());
    SignedLeaf malformed = leaf(Example.vote(2, TRANSFER), 0, 2, List.of());
    refuses(ErrorCode.BAD_VOTE, 2, withVotes(List.of(forged, Example.batchVote(), malformed)));
  }

  @Test
  void historyIsCheckedAgainstTheCommitteeOfEachEpoch() {
    CertificateCheck third = new CertificateCheck(ExampleEpochs.THIRD, SignatureVerifiers.best());
    for (Committee signers : List.of(COMMITTEE, COMMITTEE, ExampleEpochs.SECOND, COMMITTEE)) {
      assertTrue(
          third.checkAnyEpoch(ExampleEpochs.certificate(signers, TRANSFER, 0, 1, 2)).isValid());
    }
  }

  @Test
  void signedLeafRejectsWhatTheWireCannotCarry() {
    SignedLeaf vote = Example.vote(1, TRANSFER);
    List<Digest> path = Collections.nCopies(MerklePath.NODES_MAX + 1, TRANSFER.digest());
    assertThrows(IllegalArgumentException.class, () -> leaf(vote, 0, 1, path));
    for (int bad : new int[] {-1, 65_536}) {
      assertThrows(IllegalArgumentException.class, () -> leaf(vote, bad, 0, 1, List.of()));
      assertThrows(IllegalArgumentException.class, () -> leaf(vote, bad, 1, List.of()));
      assertThrows(IllegalArgumentException.class, () -> leaf(vote, 0, bad, List.of()));
    }
    assertEquals(
        MerklePath.NODES_MAX, leaf(vote, 0, 1, path.subList(1, path.size())).path().size());
  }

  @Test
  void truncatedExtendedAndInconsistentCertificatesAreMalformed() {
    for (Certificate certificate :
        List.of(
            Example.transferCertificate(),
            Example.withdrawalCertificate(),
            Example.depositCertificate(),
            ExampleEpochs.acknowledgedThaw())) {
      byte[] bytes = certificate.toBytes();
      for (int length = 0; length < bytes.length; length++) {
        assertEquals(Layout.TRUNCATED, shape(Arrays.copyOf(bytes, length)));
      }
      assertEquals(Layout.TRAILING_BYTES, shape(Arrays.copyOf(bytes, bytes.length + 1)));
    }
    byte[] withdrawal = Example.withdrawalCertificate().toBytes();
    int order = Layout.HEADER_BYTES + WithdrawalCertificateDecoder.orderEncodingOffset();
    withdrawal[order + WithdrawalOrderDecoder.signatureEncodingOffset() - 1] = 1;
    assertEquals(Layout.BAD_TEXT, shape(withdrawal));
    byte[] thaw = ExampleEpochs.acknowledgedThaw().toBytes();
    thaw[
            Layout.HEADER_BYTES
                + ThawCertificateDecoder.orderEncodingOffset()
                + ThawOrder.PAYER_OFFSET] ^=
        1;
    assertEquals(Layout.INCONSISTENT, shape(thaw));
    thaw[MessageHeaderDecoder.templateIdEncodingOffset()] = 0;
    assertEquals(Layout.UNKNOWN_TEMPLATE, shape(thaw));
  }

  private static int shape(byte[] certificate) {
    return CertificateShape.check(new UnsafeBuffer(certificate), 0, certificate.length);
  }

  private void refuses(ErrorCode code, long detail, Certificate certificate) {
    assertEquals(new Verdict.Refused(code, detail), check.check(certificate));
    assertTrue(remembering.check(Example.transferCertificate()).isValid());
    assertTrue(remembering.check(Example.withdrawalCertificate()).isValid());
    for (int again = 0; again < 2; again++) {
      assertEquals(new Verdict.Refused(code, detail), remembering.check(certificate));
    }
    // A rejection leaves no state that affects the next check.
    assertTrue(check.check(Example.transferCertificate()).isValid());
  }
}
