package io.meshpay.pipeline;

import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.QuorumProof;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests of committees with epochs, from their signatures to the journal's replay. */
final class EpochPipelineTest {
  private static final SigningKey ALICE = TestCommittee.key(0);
  private static final SigningKey GATEWAY = TestCommittee.key(50);
  private static final PublicKey BOB = TestCommittee.key(1).publicKey();
  private static final PublicKey STRANGER = TestCommittee.key(9).publicKey();
  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY.publicKey());
  private static final TestCommittee SECOND = FIRST.next();
  private static final TestCommittee NOW = SECOND.next();
  private static final long EPOCH = NOW.committee().epoch();
  private static final TransferOrder A = FIRST.order(ALICE, BOB, 30, 0);
  private static final TransferOrder B = FIRST.order(ALICE, STRANGER, 20, 0);
  private static final WithdrawalOrder W = FIRST.withdrawal(ALICE, 40, 0);
  private static final ThawOrder THAW = ThawOrder.sign(ALICE, NOW.context(), List.of(A, B));

  private final SplittableRandom random = Seed.splittable();
  private SteppedAuthority authority;

  @BeforeEach
  void start() throws IOException {
    authority = new SteppedAuthority(NOW, List.of(), random);
  }

  private Message ask(Message request) throws Exception {
    authority.receive(request);
    authority.finish();
    return authority.link().take();
  }

  private void assertRefused(ErrorCode code, long detail, Message request) throws Exception {
    assertRefused(code, request);
    assertEquals(detail, assertInstanceOf(ErrorMessage.class, ask(request)).detail());
  }

  private void assertRefused(ErrorCode code, Message request) throws Exception {
    long position = authority.ledger().journalPosition();
    Digest state = EpochState.export(authority.ledger()).hash();
    assertEquals(code, assertInstanceOf(ErrorMessage.class, ask(request)).code());
    assertEquals(position, authority.ledger().journalPosition());
    assertEquals(state, EpochState.export(authority.ledger()).hash());
  }

  /** Asserts that the response is a valid vote of this epoch for the order. */
  private void assertVote(Order order, Message request) throws Exception {
    Message response = ask(request);
    SignedLeaf vote =
        order instanceof WithdrawalOrder
            ? assertInstanceOf(WithdrawalResponse.class, response).vote()
            : assertInstanceOf(TransferResponse.class, response).vote();
    List<SignedLeaf> votes =
        List.of(vote, NOW.vote(1, order.digest()), NOW.vote(2, order.digest()));
    assertInstanceOf(
        Verdict.Valid.class,
        NOW.certificateCheck().check(Certificate.of(NOW.committee(), order, votes, 0)));
  }

  private void confirm(Certificate certificate) throws Exception {
    assertEquals(
        certificate.order().digest(),
        assertInstanceOf(ConfirmationResponse.class, ask(new ConfirmationRequest(1, certificate)))
            .orderDigest());
  }

  private static ThawCertificate signed(
      TestCommittee committee, IntFunction<SignedLeaf> leaf, int count) {
    return new ThawCertificate(
        committee.committee().epoch(), THAW, IntStream.range(0, count).mapToObj(leaf).toList());
  }

  private static ThawCertificate certified(TestCommittee committee) {
    return signed(committee, i -> committee.vote(i, THAW.digest()), 3);
  }

  private static ThawCertificate acknowledged(TestCommittee committee, int count) {
    return signed(committee, i -> committee.acknowledgement(i, THAW.digest()), count);
  }

  private void restart() throws IOException {
    Digest state = EpochState.export(authority.ledger()).hash();
    long reserved = authority.ledger().entriesReserved();
    authority = authority.restart();
    assertEquals(state, EpochState.export(authority.ledger()).hash());
    assertEquals(reserved, authority.ledger().entriesReserved());
  }

  private ConflictResponse conflict() throws Exception {
    return assertInstanceOf(ConflictResponse.class, ask(new ConflictRequest(1, ALICE.publicKey())));
  }

  @Test
  void thawSurvivesARestartAfterEveryStep() throws Exception {
    assertVote(A, new TransferRequest(1, EPOCH, A));
    assertVote(THAW, new ThawRequest(1, EPOCH, THAW));
    restart();
    assertEquals(new ConflictResponse(1, ALICE.publicKey(), 0, List.of(A), THAW), conflict());
    confirm(NOW.certificate(A, 0, 1, 2));
    authority.snapshot();
    restart();
    confirm(certified(NOW));
    restart();
    assertEquals(new ConflictResponse(1, ALICE.publicKey(), 2, List.of(), null), conflict());
    assertVote(B, new ThawReceiptRequest(1, THAW.orders().indexOf(B), acknowledged(NOW, 3)));
    assertVote(A, new ThawReceiptRequest(1, THAW.orders().indexOf(A), acknowledged(NOW, 3)));
    confirm(NOW.certificate(B, 0, 1, 2));
    restart();
    confirm(NOW.certificate(B, 1, 2, 3));

    assertEquals(5, authority.ledger().journalPosition());
    assertEquals(
        BigInteger.valueOf(950),
        EpochState.export(authority.ledger()).balance(ALICE.publicKey(), USD));
  }

  @Test
  void thawNeedsAllItsSignaturesAndTheCurrentEpoch() throws Exception {
    ThawOrder withForgedOrder =
        ThawOrder.sign(ALICE, NOW.context(), List.of(A, B.withSignature(A.signature())));
    assertRefused(ErrorCode.BAD_SIGNATURE, new ThawRequest(1, EPOCH, withForgedOrder));
    assertRefused(
        ErrorCode.BAD_SIGNATURE, new ThawRequest(1, EPOCH, THAW.withSignature(A.signature())));
    assertRefused(ErrorCode.WRONG_EPOCH, new ThawRequest(1, EPOCH - 1, THAW));
    assertRefused(ErrorCode.WRONG_EPOCH, new ConfirmationRequest(1, certified(SECOND)));
    assertRefused(ErrorCode.BAD_VOTE, new ConfirmationRequest(1, acknowledged(NOW, 3)));
  }

  /** Each certificate also has all the defects that are checked later. */
  @Test
  void everyKindOfCertificateIsRefusedForItsFirstDefect() throws Exception {
    List<BiFunction<Long, List<SignedLeaf>, Message>> kinds =
        List.of(
            (epoch, votes) -> new ConfirmationRequest(1, new TransferCertificate(epoch, A, votes)),
            (epoch, votes) -> new ConfirmationRequest(1, new ThawCertificate(epoch, THAW, votes)),
            (epoch, votes) -> new ThawReceiptRequest(1, 0, new ThawCertificate(epoch, THAW, votes)),
            (epoch, votes) -> withdrawal(new QuorumProof(epoch, 3, 3), W.expiryMicros(), votes));
    for (var kind : kinds) {
      assertRefused(ErrorCode.WRONG_EPOCH, EPOCH, kind.apply(EPOCH + 1, withoutPaths(4)));
      assertRefused(ErrorCode.UNKNOWN_AUTHORITY, 4, kind.apply(EPOCH, withoutPaths(0, 1, 2, 4)));
      assertRefused(ErrorCode.VOTES_OUT_OF_ORDER, 2, kind.apply(EPOCH, withoutPaths(0, 1, 2, 2)));
      assertRefused(ErrorCode.TOO_FEW_VOTES, 1, kind.apply(EPOCH, withoutPaths(1, 2)));
      assertRefused(ErrorCode.BAD_VOTE, 1, kind.apply(EPOCH, withoutPaths(1, 2, 3)));
    }
    List<SignedLeaf> votes = withoutPaths(0, 1, 2);
    long expiry = W.expiryMicros();
    assertRefused(ErrorCode.MALFORMED, withdrawal(new QuorumProof(EPOCH, 4, 3), expiry, votes));
    assertRefused(ErrorCode.MALFORMED, withdrawal(new QuorumProof(EPOCH, 3, 2), expiry, votes));
    assertRefused(ErrorCode.MALFORMED, withdrawal(new QuorumProof(EPOCH, 3, 3), expiry + 1, votes));
    assertEquals(0, authority.pipeline.counters().signaturesVerified());

    TransferOrder unsigned = A.withSignature(B.signature());
    assertRefused(
        ErrorCode.BAD_SIGNATURE, new ConfirmationRequest(1, NOW.certificate(unsigned, 0, 1, 2)));
  }

  private static Message withdrawal(
      QuorumProof proof, long expiresAtMicros, List<SignedLeaf> votes) {
    return new ConfirmationRequest(
        1, new WithdrawalCertificate(W, proof, 0, expiresAtMicros, votes));
  }

  /** Returns votes that claim a tree of two leaves, but have no Merkle path. */
  private static List<SignedLeaf> withoutPaths(int... authorities) {
    return IntStream.of(authorities)
        .mapToObj(authority -> new SignedLeaf(authority, 0, 2, A.signature(), List.of()))
        .toList();
  }

  @Test
  void receiptVoteNeedsProofThatTheThawIsFinal() throws Exception {
    assertRefused(
        ErrorCode.MISSING_PREDECESSOR, new ThawReceiptRequest(1, 0, acknowledged(NOW, 3)));
    confirm(certified(NOW));
    assertRefused(ErrorCode.SEQUENCE_ALREADY_USED, new TransferRequest(1, EPOCH, B));
    assertRefused(ErrorCode.BAD_VOTE, new ThawReceiptRequest(1, 0, certified(NOW)));
    assertRefused(ErrorCode.TOO_FEW_VOTES, new ThawReceiptRequest(1, 0, acknowledged(NOW, 2)));
    assertRefused(ErrorCode.WRONG_EPOCH, new ThawReceiptRequest(1, 0, acknowledged(SECOND, 3)));
    assertRefused(
        ErrorCode.BAD_VOTE,
        new ThawReceiptRequest(1, 0, signed(NOW, i -> NOW.acknowledgement(i, A.digest()), 3)));
  }

  @Test
  void oldCertificateSelectsACarriedOrderButIsNeverExecuted() throws Exception {
    authority = new SteppedAuthority(NOW, List.of(A, B), random);
    TransferCertificate old = FIRST.certificate(B, 0, 1, 2);
    assertEquals(Set.of(A, B), Set.copyOf(conflict().orders()));
    AccountInfo info =
        assertInstanceOf(
                AccountInfoResponse.class, ask(new AccountInfoRequest(1, ALICE.publicKey())))
            .info();
    assertEquals(conflict().orders().getFirst(), info.pendingOrder());
    assertRefused(ErrorCode.WRONG_EPOCH, new ConfirmationRequest(1, old));
    assertRefused(ErrorCode.SEVERAL_CARRIED, new TransferRequest(1, EPOCH, B));
    assertRefused(ErrorCode.TOO_FEW_VOTES, new RecertifyRequest(1, FIRST.certificate(B, 0, 1)));
    assertRefused(
        ErrorCode.WRONG_EPOCH,
        new RecertifyRequest(1, new TransferCertificate(EPOCH + 1, B, old.votes())));

    assertVote(B, new RecertifyRequest(1, old));
    // Signatures that are cached as valid for one epoch do not count for another.
    assertRefused(
        ErrorCode.BAD_VOTE,
        new RecertifyRequest(1, new TransferCertificate(EPOCH - 1, B, old.votes())));
    assertRefused(
        ErrorCode.BAD_VOTE,
        new ConfirmationRequest(1, new TransferCertificate(EPOCH, B, old.votes())));
    restart();
    assertRefused(
        ErrorCode.CONFLICTING_ORDER, new RecertifyRequest(1, SECOND.certificate(A, 0, 1, 2)));
  }

  @Test
  void carriedWithdrawalEndsWithAReceiptOfTheGenesisEpoch() throws Exception {
    authority = new SteppedAuthority(NOW, List.of(A, W), random);
    authority.pipeline.setWithdrawing(true);
    WithdrawalCertificate old = SECOND.certificate(W, 1, 2, 3);
    assertVote(W, new RecertifyRequest(1, old));
    restart();
    confirm(NOW.certificate(W, 0, 1, 2));
    assertInstanceOf(
        ConfirmationResponse.class,
        ask(Settlement.sign(GATEWAY, FIRST.context(), 0, Outcome.SETTLED, old, 1)));
    restart();
    assertEquals(
        BigInteger.valueOf(40),
        EpochState.export(authority.ledger()).balance(GATEWAY.publicKey(), USD));
  }

  @Test
  void committeeWithoutEpochsServesNoneOfThis() throws Exception {
    authority = new SteppedAuthority(FIRST, List.of(), random);
    assertRefused(ErrorCode.UNSUPPORTED, new ThawRequest(1, 1, THAW));
    assertRefused(ErrorCode.UNSUPPORTED, new ConfirmationRequest(1, certified(FIRST)));
    assertRefused(ErrorCode.UNSUPPORTED, new ThawReceiptRequest(1, 0, acknowledged(FIRST, 3)));
    assertRefused(ErrorCode.UNSUPPORTED, new RecertifyRequest(1, FIRST.certificate(A, 0, 1, 2)));
    assertRefused(ErrorCode.UNSUPPORTED, new ConflictRequest(1, BOB));
  }

  @Test
  void stoppedAuthorityServesOnlyTheCoordinatorsExecutions() throws Exception {
    ConfirmationRequest confirmation = new ConfirmationRequest(1, NOW.certificate(A, 0, 1, 2));
    assertTrue(authority.pipeline.stopEpoch(() -> {}));
    authority.pipeline.setVoting(true);
    assertFalse(authority.pipeline.isVoting());
    for (Message request :
        List.of(
            new TransferRequest(1, EPOCH, A),
            new WithdrawalRequest(1, EPOCH, W),
            new ThawRequest(1, EPOCH, THAW),
            new ThawReceiptRequest(1, 0, acknowledged(NOW, 3)),
            new RecertifyRequest(1, FIRST.certificate(A, 0, 1, 2)),
            confirmation,
            Settlement.sign(
                GATEWAY, NOW.context(), 0, Outcome.VOIDED, NOW.certificate(W, 0, 1, 2), 1),
            new AccountInfoRequest(1, BOB),
            new ConflictRequest(1, BOB))) {
      assertRefused(ErrorCode.NOT_VOTING, request);
    }

    authority.receive(authority.pipeline.catchUpReceiver(), confirmation);
    authority.receive(authority.pipeline.coordinatorReceiver(), new TransferRequest(1, EPOCH, A));
    authority.finish();
    for (int i = 0; i < 2; i++) {
      assertEquals(
          ErrorCode.NOT_VOTING,
          assertInstanceOf(ErrorMessage.class, authority.link().take()).code());
    }
    authority.receive(authority.pipeline.coordinatorReceiver(), confirmation);
    authority.finish();
    assertInstanceOf(ConfirmationResponse.class, authority.link().take());
    restart();
    assertEquals(1, authority.ledger().journalPosition());
  }

  @Test
  void everySignedResponsePrecedesTheStopCallback() throws Exception {
    List<Message> requests =
        IntStream.range(0, 8)
            .<Message>mapToObj(i ->
                new ConfirmationRequest(i, NOW.certificate(NOW.order(ALICE, BOB, 1, i), 0, 1, 2)))
            .toList();
    for (int stopAt = 0; stopAt < requests.size(); stopAt++) {
      SteppedAuthority stopping = new SteppedAuthority(NOW, List.of(), random);
      int[] sentAtCallback = {-1};
      for (int i = 0; i < requests.size(); i++) {
        if (i == stopAt) {
          assertTrue(
              stopping.pipeline.stopEpoch(() -> sentAtCallback[0] = stopping.link().waiting()));
        }
        stopping.receive(requests.get(i));
        for (int steps = random.nextInt(8); steps > 0; steps--) {
          stopping.step();
        }
      }
      stopping.finish();
      assertTrue(sentAtCallback[0] >= 0, "the callback has run");
      int acknowledged = 0;
      for (int i = 0; i < requests.size(); i++) {
        if (stopping.link().take() instanceof ConfirmationResponse) {
          assertTrue(i < sentAtCallback[0]);
          acknowledged++;
        }
      }
      assertEquals(acknowledged, stopping.ledger().journalPosition());
      assertTrue(acknowledged <= stopAt);
    }
  }
}
