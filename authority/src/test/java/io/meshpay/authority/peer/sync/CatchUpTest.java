package io.meshpay.authority.peer.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.meshpay.authority.peer.sync.FakePeerEnvironment.Sent;
import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.protocol.certificate.Certificate;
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
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests catch-up of one of four authorities from peers that refuse, lag or have deleted history.
 */
@Tag("system")
final class CatchUpTest {
  private static final long BEAT = 1_000;
  private static final long END = 20;
  private static final SigningKey PAYER = TestCommittee.key(1);
  private static final SigningKey OTHER = TestCommittee.key(2);
  private static final List<String> PEERS = List.of("authority-2", "authority-3", "authority-4");

  private record DelayedRead(long dueAtMicros, Runnable completion) {}

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final FakePeerEnvironment around = new FakePeerEnvironment();
  private final Map<PublicKey, Long> nextNumbers = new HashMap<>();
  private StateSummary own = standing(10, 1);
  private StateSummary theirs = standing(END, 2);
  private long openWithdrawal = AccountView.NONE;
  private @Nullable ErrorCode ownRefusal;
  private boolean hasEnded;
  private int contradictions;
  private final Deque<DelayedRead> delayedReads = new ArrayDeque<>();
  private long readDelayMicros;
  private final AntiEntropy peers = peers();

  @BeforeEach
  void start() {
    peers.start();
  }

  private AntiEntropy peers() {
    return new AntiEntropy(
        committee.committee(),
        0,
        committee.memberKey(0),
        SignatureVerifiers.best(),
        new Own(),
        PeerSettings.of(BEAT, false),
        around);
  }

  private static StateSummary standing(long position, int state) {
    byte[] bytes = new byte[Digest.BYTES];
    bytes[0] = (byte) state;
    return new StateSummary(position, Digest.of(bytes));
  }

  private Heartbeat beat(int authority, StateSummary standing) {
    return new HeartbeatAuthenticator(
            committee.committee(),
            authority,
            committee.memberKey(authority),
            SignatureVerifiers.ready())
        .sign(around.nowMicros / BEAT, around.nowMicros, standing);
  }

  /** Runs heartbeat intervals in which all three peers respond identically. */
  private void run(int beats, Function<Message.Request, Message.Response> server) {
    for (int i = 0; i < beats; i++) {
      for (int authority = 1; authority < 4; authority++) {
        peers.onHeartbeat(beat(authority, theirs));
      }
      while (!delayedReads.isEmpty() && delayedReads.getFirst().dueAtMicros() <= around.nowMicros) {
        delayedReads.removeFirst().completion().run();
      }
      while (!around.sent.isEmpty()) {
        Sent sent = around.sent.removeFirst();
        if (!(sent.message() instanceof Heartbeat)) {
          peers.onResponse(sent.authority(), server.apply((Message.Request) sent.message()));
        }
      }
      around.nowMicros += BEAT;
      peers.onTime();
    }
  }

  private static ErrorMessage refuse(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  /** The peers' journals hold one withdrawal and its receipt. */
  private Message.Response serveReceipt(Message.Request request) {
    if (request instanceof SettlementRequest) {
      var certificate = committee.certificate(committee.withdrawal(PAYER, 5, 0), 1, 2, 3);
      return new SettlementResponse(
          Settlement.sign(PAYER, committee.context(), 0, Outcome.VOIDED, certificate, 0)
              .withRequestId(request.requestId()));
    }
    return new ExecutionsResponse(
        request.requestId(), END + 1, List.of(new Execution(PAYER.publicKey(), 0)));
  }

  private Function<Message.Request, Message.Response> refusingReceipts(ErrorCode code) {
    return request ->
        request instanceof SettlementRequest ? refuse(request, code, 1) : serveReceipt(request);
  }

  private void lockWithdrawal() {
    nextNumbers.put(PAYER.publicKey(), 1L);
    openWithdrawal = 0;
  }

  private void assertNoProgressUntilTheReceiptIsApplied() {
    assertEquals(0, openWithdrawal);
    assertEquals(0, peers.completePosition(1));
    ownRefusal = null;
    around.nowMicros += 60_000_000;
    run(30, this::serveReceipt);
    assertEquals(AccountView.NONE, openWithdrawal);
    assertEquals(END, peers.completePosition(1));
  }

  @ParameterizedTest
  @EnumSource(names = {"OVERLOADED", "NOT_VOTING", "HISTORY_UNAVAILABLE", "UNSUPPORTED"})
  void peerErrorIsNotProgress(ErrorCode code) {
    lockWithdrawal();
    run(15, refusingReceipts(code));
    assertNoProgressUntilTheReceiptIsApplied();
  }

  @ParameterizedTest
  @EnumSource(names = {"OVERLOADED", "NOT_VOTING", "BAD_SIGNATURE"})
  void receiptRefusedByPipelineIsNotProgress(ErrorCode code) {
    lockWithdrawal();
    ownRefusal = code;
    run(15, this::serveReceipt);
    assertNoProgressUntilTheReceiptIsApplied();
  }

  @Test
  void fetchesContradictingReceiptOncePerPeer() {
    nextNumbers.put(PAYER.publicKey(), 1L);
    hasEnded = true;
    run(15, this::serveReceipt);
    assertEquals(3, contradictions);
    assertEquals(END, peers.completePosition(1));
    assertEquals(0, peers.view().certificatesFetched());
  }

  @Test
  void rescanFindsWronglyDeniedReceipt() {
    lockWithdrawal();
    run(5, refusingReceipts(ErrorCode.NOT_ENDED));
    run(30, this::serveReceipt);
    assertEquals(AccountView.NONE, openWithdrawal);
  }

  @Test
  void repairsWronglySavedCompletePosition() {
    lockWithdrawal();
    List.of(1, 2, 3).forEach(authority -> peers.resume(authority, END));
    run(30, this::serveReceipt);
    assertEquals(AccountView.NONE, openWithdrawal);
  }

  /** Positions before 15 are deleted, with the payer's first payment. Two pages follow. */
  private Message.Response servePruned(Message.Request request) {
    long id = request.requestId();
    return switch (request) {
      case ExecutionsRequest page when page.firstPosition() < 15 ->
          refuse(request, ErrorCode.HISTORY_UNAVAILABLE, 15);
      case ExecutionsRequest page when page.firstPosition() < 18 ->
          new ExecutionsResponse(id, 18, List.of(new Execution(PAYER.publicKey(), 1)));
      case SyncRequest sync when sync.account().equals(OTHER.publicKey()) ->
          new SyncResponse(
              id,
              sync.account(),
              1,
              List.of(
                  committee.certificate(committee.order(OTHER, PAYER.publicKey(), 5, 0), 1, 2, 3)));
      case SyncRequest _ -> refuse(request, ErrorCode.HISTORY_UNAVAILABLE, 1);
      default -> new ExecutionsResponse(id, END + 1, List.of(new Execution(OTHER.publicKey(), 0)));
    };
  }

  /** The peers' journals hold one payment. */
  private Message.Response servePayment(Message.Request request) {
    return request instanceof SyncRequest
        ? servePruned(request)
        : new ExecutionsResponse(
            request.requestId(), END + 1, List.of(new Execution(OTHER.publicKey(), 0)));
  }

  private Message.Response withholdPayment(Message.Request request) {
    return request instanceof SyncRequest
        ? refuse(request, ErrorCode.OVERLOADED, 0)
        : servePayment(request);
  }

  @Test
  void catchesUpWhileLocalReadsOutlastRetryTimeout() {
    readDelayMicros = 5 * BEAT;
    run(30, this::servePayment);
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
  }

  @Test
  void doesNotPausePeersWhenLocalReadsUseUpSession() {
    readDelayMicros = 9 * BEAT; // A session lasts ten heartbeat intervals.
    run(35, this::withholdPayment);
    assertEquals(Map.of(), nextNumbers);
    readDelayMicros = 0;
    run(15, this::servePayment);
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
  }

  @Test
  void repeatsGapSearchThatRanOutOfTime() {
    theirs = standing(1_000_000, 2);
    Function<Message.Request, Message.Response> gapAtEnd =
        request ->
            request instanceof ExecutionsRequest page
                ? new ExecutionsResponse(
                    page.requestId(),
                    page.firstPosition() + 10,
                    page.firstPosition() < 999_000
                        ? List.of()
                        : List.of(new Execution(OTHER.publicKey(), 0)))
                : servePruned(request);
    readDelayMicros = 6 * BEAT;
    run(33, gapAtEnd); // One session with each peer.
    assertEquals(Map.of(), nextNumbers);
    readDelayMicros = 0;
    run(15, gapAtEnd);
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
  }

  private static boolean isBulk(Message.Request request) {
    return (request.requestId() & AntiEntropy.BULK_REQUEST) != 0;
  }

  @Test
  void asksForBulkResponsesWhileTheyArrive() {
    run(15, request -> isBulk(request) ? servePayment(request) : fail("not bulk: " + request));
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
  }

  @Test
  void catchesUpOverLinkThatIsTooSlowForBulkResponses() {
    List<Long> bulkAtMicros = new ArrayList<>();
    theirs = standing(Long.MAX_VALUE, 2); // The scan never ends.
    run(
        2_000,
        request -> {
          if (isBulk(request)) {
            bulkAtMicros.add(around.nowMicros);
            return refuse(request, ErrorCode.OVERLOADED, 0); // Retried after the timeout.
          }
          return servePayment(request);
        });
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
    assertEquals(END, peers.completePosition(1));
    long lateAttempts =
        bulkAtMicros.stream().filter(at -> at > around.nowMicros - 1_000 * BEAT).count();
    assertTrue(lateAttempts <= 2L * PEERS.size(), bulkAtMicros::toString);
  }

  @Test
  void pausesPeersThatWithholdListedCertificates() {
    run(35, this::withholdPayment);
    run(15, this::servePayment);
    assertEquals(Map.of(), nextNumbers);
    around.nowMicros += 60_000_000;
    run(15, this::servePayment);
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
  }

  @Test
  void skipsAndReportsGapUntilClosed() {
    run(60, this::servePruned);
    assertEquals(Map.of(OTHER.publicKey(), 1L), nextNumbers);
    assertEquals(0, peers.completePosition(1));
    assertEquals(PEERS, peers.view().historyGap());
    assertEquals(ContactState.DEGRADED, peers.view().contact());

    own = standing(END, 2);
    run(2, this::servePruned);
    assertEquals(List.of(), peers.view().historyGap());
    assertEquals(ContactState.CONNECTED, peers.view().contact());
  }

  @Test
  void reportsGapThatNoLaterPaymentReveals() {
    nextNumbers.put(PAYER.publicKey(), 2L);
    run(30, this::servePruned);
    assertEquals(PEERS, peers.view().historyGap());
  }

  @Test
  void unneededDeletedHistoryIsNotGapUnderLoad() {
    nextNumbers.put(PAYER.publicKey(), 2L);
    for (int i = 0; i < 40; i++) {
      own = standing(11 + i, 3 + i);
      run(1, this::servePruned);
    }
    assertEquals(ContactState.CONNECTED, peers.view().contact());
  }

  @Test
  void restartedAuthorityIsConnectedToIdleLaggingPeers() {
    theirs = standing(4, 2);
    run(15, request -> new ExecutionsResponse(request.requestId(), 5, List.of()));
    assertEquals(ContactState.CONNECTED, peers.view().contact());
    assertEquals(0, peers.replicas().confirmedPosition(1));
  }

  @Test
  void oneWayContactIsNotConnected() {
    theirs = own;
    peers.unreachable(3);
    run(3, this::serveReceipt);
    assertEquals(ContactState.DEGRADED, peers.view().contact());
    run(PeerSettings.BEATS_MISSED_MAX, this::serveReceipt);
    assertEquals(List.of("authority-4"), peers.view().unreachable());
    assertTrue(peers.view().describeContact().contains("firewall"));
    peers.connected(3);
    assertEquals(ContactState.CONNECTED, peers.view().contact());
  }

  @Test
  void restartOfAPeerGivesNoFirewallAdvice() {
    theirs = own;
    run(3, this::serveReceipt);
    peers.unreachable(3); // It has stopped, but its last heartbeat is still recent.
    assertFalse(peers.view().describeContact().contains("firewall"));
    run(1, this::serveReceipt); // A heartbeat that was under way.
    around.nowMicros += 100 * BEAT;
    run(1, this::serveReceipt); // It is back, and this authority has yet to reconnect.
    assertFalse(peers.view().describeContact().contains("firewall"));
    assertEquals(List.of(), peers.view().unreachable());
  }

  @Test
  void equalDigestConfirmsJournalUntilPeerLosesData() {
    theirs = standing(END, 1);
    run(1, this::serveReceipt);
    assertEquals(own.position(), peers.replicas().confirmedPosition(1));
    theirs = standing(0, 9);
    run(1, this::serveReceipt);
    assertEquals(0, peers.replicas().confirmedPosition(1));
    assertEquals(PEERS, peers.view().rolledBack());
  }

  @Test
  void restoresPeerJournalEvidenceUnlessForged() {
    Heartbeat furthest = beat(1, theirs);
    AntiEntropy restarted = peers();
    restarted.resume(furthest);
    restarted.resume(
        new Heartbeat(furthest.epoch(), 2, 1, 1, END, own.digest(), furthest.signature()));
    assertEquals(List.of(furthest), restarted.furthestHeartbeats());
    around.sent.clear();
    restarted.connected(1);
    assertTrue(around.sent.contains(new Sent(1, furthest)));
  }

  private final class Own implements LocalState {
    @Override
    public void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use) {
      use.accept(listed.stream().filter(_ -> hasEnded).toList());
    }

    @Override
    public void read(Consumer<StateSummary> use) {
      use.accept(own);
    }

    @Override
    public void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use) {
      List<AccountProgress> found =
          accounts.stream()
              .map(account ->
                  new AccountProgress(nextNumbers.getOrDefault(account, 0L), openWithdrawal))
              .toList();
      if (readDelayMicros == 0) {
        use.accept(found);
      } else {
        delayedReads.add(
            new DelayedRead(around.nowMicros + readDelayMicros, () -> use.accept(found)));
      }
    }

    @Override
    public void execute(Certificate certificate, Consumer<Message.Response> answer) {
      nextNumbers.put(certificate.order().payer(), certificate.order().sequenceNumber() + 1);
      answer.accept(acknowledge(certificate.order().digest()));
    }

    @Override
    public void settle(Settlement receipt, Consumer<Message.Response> answer) {
      if (hasEnded) {
        contradictions++;
        answer.accept(refuse(receipt, ErrorCode.UNKNOWN_WITHDRAWAL, Settlement.CONTRADICTED));
        return;
      }
      if (ownRefusal != null) {
        answer.accept(refuse(receipt, ownRefusal, 0));
        return;
      }
      openWithdrawal = AccountView.NONE;
      answer.accept(acknowledge(receipt.digest()));
    }

    private ConfirmationResponse acknowledge(Digest digest) {
      return new ConfirmationResponse(0, digest, committee.acknowledgement(0, digest));
    }
  }
}
