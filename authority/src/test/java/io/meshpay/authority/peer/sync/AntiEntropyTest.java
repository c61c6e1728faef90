package io.meshpay.authority.peer.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.peer.sync.FakePeerEnvironment.Sent;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.rules.AccountView;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests anti-entropy on one of four authorities, with scripted peer messages. */
final class AntiEntropyTest {
  private static final long BEAT = 1_000;
  private static final PeerSettings SETTINGS = PeerSettings.of(BEAT, false);

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final FakePeerEnvironment around = new FakePeerEnvironment();
  private LocalState.StateSummary own = new LocalState.StateSummary(10, digest(1));

  /** The local progress of the only account. The next field collects what was applied for it. */
  private LocalState.AccountProgress progress = new LocalState.AccountProgress(0, AccountView.NONE);

  private final List<Object> taken = new ArrayList<>();
  private boolean isStopped;
  private AntiEntropy peers = peers(0);

  @BeforeEach
  void start() {
    peers.start();
  }

  private static Digest digest(int value) {
    byte[] bytes = new byte[Digest.BYTES];
    bytes[0] = (byte) value;
    return Digest.of(bytes);
  }

  private AntiEntropy peers(int index) {
    return peers(index, SETTINGS);
  }

  private AntiEntropy peers(int index, PeerSettings settings) {
    return new AntiEntropy(
        committee.committee(),
        index,
        committee.memberKey(index),
        SignatureVerifiers.best(),
        new Own(),
        settings,
        around);
  }

  private final class Own implements LocalState {
    @Override
    public boolean isStopped() {
      return isStopped;
    }

    @Override
    public void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use) {
      use.accept(List.of());
    }

    @Override
    public void read(Consumer<StateSummary> use) {
      use.accept(own);
    }

    @Override
    public void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use) {
      use.accept(accounts.stream().map(_ -> progress).toList());
    }

    @Override
    public void execute(Certificate certificate, Consumer<Message.Response> answer) {
      Order order = certificate.order();
      if (order instanceof WithdrawalOrder && progress.openWithdrawal() != AccountView.NONE) {
        answer.accept(
            new ErrorMessage(0, ErrorCode.WITHDRAWAL_UNDER_WAY, 3, progress.openWithdrawal()));
        return;
      }
      taken.add(order);
      progress =
          new AccountProgress(
              order.sequenceNumber() + 1,
              order instanceof WithdrawalOrder
                  ? order.sequenceNumber()
                  : progress.openWithdrawal());
      answer.accept(
          new ConfirmationResponse(
              0, order.digest(), committee.acknowledgement(0, order.digest())));
    }

    @Override
    public void settle(Settlement receipt, Consumer<Message.Response> answer) {
      taken.add(receipt);
      progress = new AccountProgress(progress.nextSequenceNumber(), AccountView.NONE);
      answer.accept(
          new ConfirmationResponse(
              0, receipt.digest(), committee.acknowledgement(0, receipt.digest())));
    }
  }

  private Heartbeat beat(int authority, long counter, LocalState.StateSummary standing) {
    return new HeartbeatAuthenticator(
            committee.committee(),
            authority,
            committee.memberKey(authority),
            SignatureVerifiers.ready())
        .sign(counter, around.nowMicros, standing);
  }

  private void pass(long micros) {
    around.nowMicros += micros;
    peers.onTime();
  }

  private List<Sent> questions() {
    return around.sent.stream().filter(one -> one.message() instanceof ExecutionsRequest).toList();
  }

  @Test
  void sendsHeartbeatToAllPeers() {
    List<Integer> told = around.sent.stream().map(Sent::authority).toList();
    assertEquals(List.of(1, 2, 3), told);
    Heartbeat beat = (Heartbeat) around.sent.getFirst().message();
    assertEquals(own.digest(), beat.stateDigest());
    assertTrue(peersOf(1).onHeartbeat(beat));
  }

  @Test
  void stoppedAuthorityAbandonsCatchUpAndSendsNothing() {
    LocalState.StateSummary ahead = new LocalState.StateSummary(20, digest(2));
    assertTrue(peers.onHeartbeat(beat(1, 1, ahead)));
    assertEquals(1, questions().size());
    isStopped = true;
    around.sent.clear();
    for (int counter = 2; counter < 2_000; counter += 100) {
      assertTrue(peers.onHeartbeat(beat(1, counter, ahead)));
      pass(SETTINGS.retryMicros());
      assertTrue(peers.wakeAtMicros() > around.nowMicros);
    }
    assertEquals(List.of(), around.sent);
  }

  @Test
  void reportsLaterEpochAtMostOncePerHeartbeatInterval() {
    Heartbeat later = new Heartbeat(2, 1, 1, 0, 0, own.digest(), beat(1, 1, own).signature());
    peers.onResponse(1, new ErrorMessage(0, ErrorCode.WRONG_EPOCH, later.templateId(), 1));
    assertEquals(0, around.laterEpochHints);
    assertFalse(peers.onHeartbeat(later));
    assertFalse(peers.onHeartbeat(later));
    assertEquals(1, around.laterEpochHints);
    assertFalse(peers.isAlive(1));
    pass(BEAT);
    peers.onResponse(1, new ErrorMessage(0, ErrorCode.WRONG_EPOCH, later.templateId(), 2));
    assertEquals(2, around.laterEpochHints);
  }

  private AntiEntropy peersOf(int index) {
    AntiEntropy other = peers(index);
    other.start();
    return other;
  }

  @Test
  void ignoresInvalidHeartbeats() {
    Heartbeat good = beat(1, 5, own);
    Signature other = beat(1, 6, own).signature();
    assertFalse(
        peers.onHeartbeat(
            new Heartbeat(
                good.epoch(),
                good.authority(),
                good.counter(),
                good.timestampMicros(),
                good.journalPosition(),
                good.stateDigest(),
                other)));
    assertFalse(
        peers.onHeartbeat(
            new Heartbeat(
                good.epoch() + 1,
                good.authority(),
                good.counter(),
                good.timestampMicros(),
                good.journalPosition(),
                good.stateDigest(),
                good.signature())));
    assertFalse(
        peers.onHeartbeat(
            new Heartbeat(
                good.epoch(),
                4,
                good.counter(),
                good.timestampMicros(),
                good.journalPosition(),
                good.stateDigest(),
                good.signature())));
    assertFalse(peers.onHeartbeat(beat(0, 5, own)), "its own, sent back");
    assertEquals(ContactState.PARTITIONED, peers.view().contact());
    assertEquals(List.of("authority-2", "authority-3", "authority-4"), peers.view().unheard());
  }

  @Test
  void ignoresReplayedHeartbeat() {
    Heartbeat first = beat(1, 5, own);
    assertTrue(peers.onHeartbeat(first));
    assertFalse(peers.onHeartbeat(first));
    assertTrue(peers.onHeartbeat(beat(1, 6, new LocalState.StateSummary(12, own.digest()))));
    around.nowMicros += SETTINGS.timeoutMicros();
    assertFalse(peers.onHeartbeat(first), "its journal was shorter then");
    // The peer's clock went back while it was down.
    assertTrue(peers.onHeartbeat(beat(1, 2, new LocalState.StateSummary(12, own.digest()))));
  }

  @Test
  void echoesFurthestHeartbeatOnReconnect() {
    peers.onHeartbeat(beat(1, 5, new LocalState.StateSummary(15, digest(1))));
    Heartbeat furthest = beat(1, 6, new LocalState.StateSummary(20, digest(2)));
    peers.onHeartbeat(furthest);
    peers.onHeartbeat(beat(1, 90, new LocalState.StateSummary(12, digest(3))));
    Message ownLast = around.sent.getLast().message();
    around.sent.clear();
    peers.connected(1);
    assertEquals(List.of(new Sent(1, furthest), new Sent(1, ownLast)), around.sent);
  }

  @Test
  void detectsDataLossFromEchoedHeartbeat() {
    Heartbeat told = beat(0, 5, new LocalState.StateSummary(11, digest(2)));
    peers.onHeartbeat(beat(0, 5, own));
    pass(BEAT);
    assertEquals(List.of(), around.outdated);
    peers.onHeartbeat(told);
    assertEquals(List.of(List.of(11L, 10L)), around.outdated);
  }

  @Test
  void firstVoteWaitsForQuorumOfHeartbeats() {
    assertFalse(peers.isInformed());
    peers.onHeartbeat(beat(1, 1, own));
    assertFalse(peers.isInformed());
    peers.onHeartbeat(beat(2, 1, own));
    assertTrue(peers.isInformed());
  }

  @Test
  void firstVoteDoesNotWaitForUnreachablePeers() {
    peers.unreachable(1);
    peers.onResponse(
        2, new ErrorMessage(0, ErrorCode.UNSUPPORTED, beat(2, 1, own).templateId(), 0));
    assertFalse(peers.isInformed());
    peers.unreachable(3);
    assertTrue(peers.isInformed());
  }

  @Test
  void firstVoteWaitTimesOut() {
    pass(SETTINGS.firstVoteMicros() - 1);
    assertFalse(peers.isInformed());
    pass(1);
    assertTrue(peers.isInformed());
  }

  @Test
  void contactStateFollowsLivenessAndSync() {
    LocalState.StateSummary ahead = new LocalState.StateSummary(20, digest(2));
    assertEquals(ContactState.PARTITIONED, peers.view().contact());
    peers.onHeartbeat(beat(1, 1, own));
    assertEquals(ContactState.PARTITIONED, peers.view().contact());
    peers.onHeartbeat(beat(2, 1, ahead));
    assertEquals(ContactState.RECOVERING, peers.view().contact());
    peers.onHeartbeat(beat(2, 2, own));
    assertEquals(ContactState.DEGRADED, peers.view().contact());
    peers.onHeartbeat(beat(3, 1, own));
    assertEquals(ContactState.CONNECTED, peers.view().contact());
    around.nowMicros += SETTINGS.timeoutMicros();
    assertEquals(ContactState.PARTITIONED, peers.view().contact());
  }

  @Test
  void startsNoCatchUpWhileInSync() {
    for (int counter = 1; counter < 10; counter++) {
      for (int authority = 1; authority < 4; authority++) {
        peers.onHeartbeat(beat(authority, counter, own));
      }
      pass(BEAT);
    }
    assertEquals(List.of(), questions());
  }

  @Test
  void startsNoCatchUpForDifferingDigestsUnderLoad() {
    for (int counter = 1; counter < 10; counter++) {
      peers.onHeartbeat(beat(1, counter, own));
      own = new LocalState.StateSummary(10 + counter, digest(10 + counter));
      pass(BEAT);
      peers.onHeartbeat(
          beat(1, 100L * counter, new LocalState.StateSummary(20 + counter, digest(50 + counter))));
    }
    assertEquals(List.of(), questions());
  }

  @Test
  void catchesUpWithIdleDivergentPeerFromLastEqualPosition() {
    peers.onHeartbeat(beat(1, 1, own));
    LocalState.StateSummary other = new LocalState.StateSummary(12, digest(2));
    peers.onHeartbeat(beat(1, 2, other));
    assertEquals(List.of(), questions());
    pass(BEAT);
    peers.onHeartbeat(beat(1, 3, other));
    assertEquals(1, questions().size());
    Sent request = questions().getFirst();
    assertEquals(1, request.authority());
    assertEquals(11, ((ExecutionsRequest) request.message()).firstPosition());
  }

  @Test
  void movesOnFromUnresponsivePeer() {
    LocalState.StateSummary ahead = new LocalState.StateSummary(20, digest(2));
    for (int counter = 1; counter < 40; counter++) {
      peers.onHeartbeat(beat(1, counter, ahead));
      peers.onHeartbeat(beat(2, counter, ahead));
      pass(BEAT);
    }
    List<Integer> asked = questions().stream().map(Sent::authority).distinct().toList();
    assertEquals(List.of(1, 2), asked);
  }

  @Test
  void movesOnAsSoonAsPeerIsDown() {
    LocalState.StateSummary ahead = new LocalState.StateSummary(20, digest(2));
    peers.onHeartbeat(beat(1, 1, ahead));
    for (int counter = 1; counter <= PeerSettings.BEATS_MISSED_MAX; counter++) {
      assertEquals(1, questions().getLast().authority());
      peers.onHeartbeat(beat(2, counter, ahead));
      pass(BEAT);
    }
    assertEquals(2, questions().getLast().authority());
  }

  /** Responds as authority 1 with one payer's certificates and withdrawal receipts. */
  private void answer(List<Certificate> certificates, List<Settlement> receipts) {
    PublicKey payer = TestCommittee.key(1).publicKey();
    for (int i = 0; i < around.sent.size(); i++) {
      switch (around.sent.get(i).message()) {
        case ExecutionsRequest asked ->
            peers.onResponse(
                1,
                new ExecutionsResponse(
                    asked.requestId(),
                    21,
                    List.of(new Execution(payer, certificates.size() - 1L))));
        case SyncRequest asked ->
            peers.onResponse(
                1,
                new SyncResponse(
                    asked.requestId(),
                    payer,
                    certificates.size(),
                    certificates.subList((int) asked.firstSequenceNumber(), certificates.size())));
        case SettlementRequest asked ->
            peers.onResponse(
                1,
                receipts.stream()
                    .filter(each -> each.sequenceNumber() == asked.sequenceNumber())
                    .findFirst()
                    .<Message.Response>map(
                        found -> new SettlementResponse(found.withRequestId(asked.requestId())))
                    .orElseGet(() ->
                        new ErrorMessage(
                            asked.requestId(), ErrorCode.NOT_ENDED, asked.templateId(), 0)));
        default -> {}
      }
    }
  }

  @Test
  void fetchesBlockingReceiptsAndLastReceipt() {
    SigningKey payer = TestCommittee.key(1);
    List<Certificate> certificates = new ArrayList<>();
    List<Settlement> receipts = new ArrayList<>();
    List<Object> expected = new ArrayList<>();
    for (int number = 0; number < 3; number++) {
      WithdrawalCertificate certificate =
          committee.certificate(committee.withdrawal(payer, 5, number), 0, 1, 2);
      certificates.add(certificate);
      receipts.add(
          Settlement.sign(payer, committee.context(), 0, Outcome.SETTLED, certificate, number));
      expected.add(certificate.order());
      expected.add(receipts.getLast());
    }
    peers.onHeartbeat(beat(1, 1, new LocalState.StateSummary(20, digest(2))));
    answer(certificates, receipts);
    assertEquals(expected, taken.stream().map(AntiEntropyTest::withoutRequestId).toList());
  }

  @Test
  void doesNotKeepRequestingReceiptOfOpenWithdrawal() {
    Certificate certificate =
        committee.certificate(committee.withdrawal(TestCommittee.key(1), 5, 0), 0, 1, 2);
    peers.onHeartbeat(beat(1, 1, new LocalState.StateSummary(20, digest(2))));
    answer(List.of(certificate), List.of());
    assertEquals(List.of(certificate.order()), taken);
    assertEquals(1, peers.view().certificatesFetched());
  }

  /**
   * Responds as authority 1, listing only the payer's first payment and returning one certificate
   * per request.
   */
  private void answerOneByOne(List<Certificate> certificates, long claimedNext) {
    PublicKey payer = TestCommittee.key(1).publicKey();
    for (int i = 0; i < around.sent.size(); i++) {
      switch (around.sent.get(i).message()) {
        case ExecutionsRequest asked ->
            peers.onResponse(
                1, new ExecutionsResponse(asked.requestId(), 21, List.of(new Execution(payer, 0))));
        case SyncRequest asked ->
            peers.onResponse(
                1,
                new SyncResponse(
                    asked.requestId(),
                    payer,
                    claimedNext,
                    certificates.stream().skip(asked.firstSequenceNumber()).limit(1).toList()));
        default -> {}
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {3, 4, Long.MAX_VALUE})
  void fetchesAllAvailableCertificatesRegardlessOfClaimedSequenceNumber(long claimedNext) {
    List<Certificate> certificates = new ArrayList<>();
    for (int number = 0; number < 3; number++) {
      certificates.add(
          committee.certificate(
              committee.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 5, number),
              0,
              1,
              2));
    }
    peers.onHeartbeat(beat(1, 1, new LocalState.StateSummary(20, digest(2))));

    answerOneByOne(certificates, claimedNext);

    assertEquals(certificates.stream().map(Certificate::order).toList(), taken);
    assertEquals(20, peers.completePosition(1));
  }

  private static Object withoutRequestId(Object taken) {
    return taken instanceof Settlement receipt ? receipt.withRequestId(0) : taken;
  }

  @Test
  void skipsHistoryDeletedByPeer() {
    peers.onHeartbeat(beat(1, 1, new LocalState.StateSummary(20, digest(2))));
    ExecutionsRequest first = (ExecutionsRequest) questions().getFirst().message();
    assertEquals(1, first.firstPosition());
    peers.onResponse(
        1,
        new ErrorMessage(first.requestId(), ErrorCode.HISTORY_UNAVAILABLE, first.templateId(), 15));
    ExecutionsRequest second = (ExecutionsRequest) questions().getLast().message();
    assertEquals(15, second.firstPosition());
  }

  /**
   * Returns the number of heartbeats sent to authority 1 in this many intervals, while all are in
   * sync.
   */
  private long beatsIn(int turns) {
    around.sent.clear();
    for (int turn = 0; turn < turns; turn++) {
      for (int other = 1; other < 4; other++) {
        assertTrue(peers.onHeartbeat(beat(other, around.nowMicros / BEAT, own)));
      }
      pass(BEAT);
    }
    return around.sent.stream().filter(one -> one.authority() == 1).count();
  }

  @Test
  void heartbeatsSlowDownOnRadioWhileIdle() {
    assertEquals(40, beatsIn(40));

    peers = peers(0, PeerSettings.of(BEAT, true));
    peers.start();
    assertEquals(3 + 4 + 4, beatsIn(3 + 4 * 2 + 4 * 3));
    assertEquals(10, beatsIn(40));

    own = new LocalState.StateSummary(11, digest(2));
    assertEquals(4, beatsIn(4));

    peers.connected(1);
    assertEquals(4, beatsIn(4));
  }

  @Test
  void extendsTimeoutForSlowHeartbeatsUpToLimit() {
    long counter = 0;
    for (int beats : new int[] {1, 1, 3, 9}) {
      pass(beats * BEAT);
      assertTrue(peers.onHeartbeat(beat(1, ++counter, own)));
    }

    pass(15 * BEAT);
    assertTrue(peers.isAlive(1));
    pass(BEAT);
    assertFalse(peers.isAlive(1));
  }

  @Test
  void doesNotMistakeLostHeartbeatsForSlowOnes() {
    assertTrue(peers.onHeartbeat(beat(1, 1, own)));
    pass(3 * BEAT);
    assertTrue(peers.onHeartbeat(beat(1, 4, own)));

    pass(4 * BEAT);
    assertFalse(peers.isAlive(1));
  }

  @Test
  void fetchesGapUnderLoad() {
    assertTrue(peers.onHeartbeat(beat(1, 1, own)));
    assertTrue(peers.onHeartbeat(beat(1, 2, new LocalState.StateSummary(12, digest(2)))));
    peers.fetchFrom(0xFFFF);
    pass(BEAT);
    assertEquals(List.of(), questions());

    peers.fetchFrom(1);
    pass(BEAT);
    assertEquals(List.of(1), questions().stream().map(Sent::authority).toList());
  }

  @Test
  void fetchesDeadPeersCertificatesFromAnotherUnderLoad() {
    peers.expectGossip();
    assertTrue(peers.onHeartbeat(beat(1, 0, own)));
    assertTrue(peers.onHeartbeat(beat(2, 0, own)));
    for (int turn = 1; turn <= 4; turn++) {
      assertEquals(List.of(), questions());
      assertTrue(
          peers.onHeartbeat(beat(1, turn, new LocalState.StateSummary(10 + turn, digest(2)))));
      pass(BEAT);
    }

    assertEquals(List.of(1), questions().stream().map(Sent::authority).toList());
  }

  @Test
  void fetchesCertificatesLostWithHeartbeat() {
    peers.expectGossip();
    assertTrue(peers.onHeartbeat(beat(1, 1, own)));
    assertTrue(peers.onHeartbeat(beat(1, 3, new LocalState.StateSummary(12, digest(2)))));

    assertEquals(List.of(1), questions().stream().map(Sent::authority).toList());
  }
}
