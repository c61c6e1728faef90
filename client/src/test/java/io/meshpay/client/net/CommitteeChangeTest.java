package io.meshpay.client.net;

import static io.meshpay.client.net.ChangingNetwork.refusing;
import static io.meshpay.client.net.ChangingNetwork.withLinks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.net.ChangingNetwork.Node;
import io.meshpay.client.net.ChangingNetwork.Payment;
import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a runner follows the chain of committees. */
final class CommitteeChangeTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final SigningKey BOB = TestCommittee.key(2);
  private static final FlowSettings PATIENT = FlowSettings.DEFAULT.withDeadlineMicros(60_000_000);
  private static final TestCommittee FIRST = TestCommittee.of(1, 1, 1, 1);
  private static final TestCommittee SECOND = FIRST.next();
  private static final TransferOrder ORDER = FIRST.order(ALICE, BOB.publicKey(), 30, 0);

  private final ChangingNetwork network = new ChangingNetwork(FIRST);
  private final Payment payment = new Payment();

  /** Starts a committee whose authorities treat a recertification like a vote request. */
  private List<FakeAuthority> start(TestCommittee committee) {
    List<FakeAuthority> all = FakeAuthority.all(committee);
    all.forEach(authority -> authority.fund(ALICE.publicKey(), 100));
    long epoch = committee.committee().epoch();
    network.setMembers(
        committee,
        i ->
            request ->
                all.get(i)
                    .answer(
                        request instanceof RecertifyRequest again
                            ? new TransferRequest(
                                again.requestId(),
                                epoch,
                                (TransferOrder) again.certificate().order())
                            : request));
    return all;
  }

  private void stop(TestCommittee newest) {
    network.setMembers(newest, _ -> refusing(ErrorCode.NOT_VOTING, 0));
  }

  private void pay() {
    network.runner.pay(ORDER, Evidence.NONE, PATIENT, payment);
  }

  private void assertConfirmedBy(TestCommittee committee) {
    Certificate certificate =
        assertInstanceOf(PaymentOutcome.Confirmed.class, payment.outcome()).certificate();
    assertEquals(ORDER, certificate.order());
    assertTrue(committee.certificateCheck().check(certificate).isValid());
  }

  @Test
  void aPaymentSendsNoLinkRequestWhileAMinorityIsDownOrNotVoting() {
    for (Node faulty : List.<Node>of(_ -> null, refusing(ErrorCode.NOT_VOTING, 0))) {
      start(FIRST);
      network.set(0, faulty);
      pay();
      network.runMillis(20_000);
    }
    assertEquals(2, payment.ended);
    assertEquals(0, network.count(LinkRequest.class) + network.count(AccountInfoRequest.class));
    assertEquals(Flow.NEVER, network.runner.wakeAtMicros());
  }

  @Test
  void aPaymentWaitsThroughAChangeAndResumesWithoutItsBackoff() {
    stop(FIRST);
    pay();
    network.runMillis(9_000);
    stop(SECOND); // The link exists, but the members are still importing the state.
    network.runMillis(9_000);
    assertEquals(List.of(SECOND.committee()), network.changes);
    assertEquals(List.of(), payment.outcomes);

    List<FakeAuthority> authorities = start(SECOND);
    network.runMillis(250);

    assertConfirmedBy(SECOND);
    authorities.forEach(each -> assertEquals(30, each.balance(BOB.publicKey())));
    assertEquals(1, payment.ended);
  }

  @Test
  void aRestartKeepsTheDeadline() {
    stop(FIRST);
    network.runner.pay(ORDER, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(6_000);
    stop(SECOND);
    network.runMillis(4_000);
    assertInstanceOf(PaymentOutcome.NoQuorum.class, payment.outcome());
  }

  @Test
  void aClientThatSleptFollowsSeveralLinks() {
    TestCommittee fourth = SECOND.next().next();
    start(fourth);
    pay();
    network.runMillis(500);
    assertConfirmedBy(fourth);
    assertEquals(3, network.changes.size());
  }

  @Test
  void aQueryFollowsTheChainWhenNoAnswerVerifies() {
    start(SECOND);
    CompletableFuture<QueryOutcome> outcome = new CompletableFuture<>();
    network.runner.query(
        ALICE.publicKey(),
        PATIENT,
        new QueryListener() {
          @Override
          public void onOutcome(QueryOutcome answered) {
            outcome.complete(answered);
          }

          @Override
          public void onFailed(Exception cause) {
            outcome.completeExceptionally(cause);
          }
        });
    network.runMillis(100);
    assertEquals(
        BigInteger.valueOf(100),
        assertInstanceOf(QueryOutcome.Answered.class, outcome.getNow(null))
            .balance(TestCommittee.USD));
  }

  @Test
  void aHistoryWithLaterCertificatesIsFetchedAgainInTheirEpoch() {
    Certificate later = SECOND.certificate(ORDER, 0, 1, 2);
    start(SECOND).forEach(each -> each.answer(new ConfirmationRequest(1, later)));
    CompletableFuture<HistoryOutcome> outcome = new CompletableFuture<>();
    network.runner.history(
        new HistoryQuestion(BOB.publicKey(), HistoryRoles.BOTH, 2, 0, 10),
        PATIENT,
        new HistoryListener() {
          @Override
          public void onOutcome(HistoryOutcome answered) {
            outcome.complete(answered);
          }

          @Override
          public void onFailed(Exception cause) {
            outcome.completeExceptionally(cause);
          }
        });
    network.runMillis(200);
    HistoryOutcome.Answered page =
        assertInstanceOf(HistoryOutcome.Answered.class, outcome.getNow(null));
    assertEquals(2, page.authority());
    assertEquals(later, page.payments().getFirst().certificate());
  }

  @Test
  void anIdleWatchNoticesTheChangeAndPolls() {
    network.setMembers(SECOND, _ -> _ -> null);
    List<Long> epochs = new ArrayList<>();
    network.runner.watch(
        BOB.publicKey(),
        PATIENT,
        new ArrivalListener() {
          @Override
          public boolean onArrival(int authority) {
            return epochs.add(network.runner.committee().epoch());
          }

          @Override
          public void onFailed(Exception cause) {
            throw new AssertionError(cause);
          }
        });
    network.runMillis(10_200);
    assertEquals(List.of(FIRST.committee().epoch(), SECOND.committee().epoch()), epochs);
    assertEquals(8, network.count(ArrivalRequest.class));
  }

  @Test
  void aCertificateOfTheStoppedEpochIsCertifiedAgainAndNeverConfirmed() {
    List<FakeAuthority> old = start(FIRST);
    network.setMembers(
        FIRST,
        i ->
            request ->
                request instanceof TransferRequest
                    ? old.get(i).answer(request)
                    : FakeAuthority.error(request, ErrorCode.NOT_VOTING, 0));
    pay();
    network.runMillis(100);
    stop(SECOND);
    network.runMillis(300);
    network.sent.clear();
    start(SECOND);
    network.runMillis(300);

    assertConfirmedBy(SECOND);
    long epoch = SECOND.committee().epoch();
    assertEquals(
        List.of(epoch - 1, epoch), payment.certified.stream().map(Certificate::epoch).toList());
    assertEquals(0, network.count(TransferRequest.class));
    for (ChangingNetwork.Sent each : network.sent) {
      if (each.request() instanceof ConfirmationRequest confirmation) {
        assertEquals(epoch, confirmation.certificate().epoch());
      }
    }
  }

  @Test
  void anUnacknowledgedBackgroundDeliveryContinuesWithoutASecondOutcome() {
    network.setMembers(FIRST, _ -> _ -> null);
    network.runner.deliver(
        FIRST.certificate(ORDER, 0, 1, 2), Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(10_100);
    List<FakeAuthority> authorities = start(SECOND);
    network.runner.adopt(SECOND.committee());
    network.runMillis(100);

    assertInstanceOf(PaymentOutcome.Certified.class, payment.outcome());
    authorities.forEach(each -> assertEquals(30, each.balance(BOB.publicKey())));
    assertEquals(1, payment.ended);
  }

  @Test
  void aRecertificationFollowsTheChainWhenTheVotesAreOfALaterEpoch() {
    TestCommittee third = SECOND.next();
    network.runner.adopt(SECOND.committee());
    var _ = start(SECOND);
    network.runMillis(5_000);
    var _ = start(third);

    network.runner.deliver(FIRST.certificate(ORDER, 0, 1, 2), Evidence.NONE, PATIENT, payment);
    network.runMillis(400);

    assertConfirmedBy(third);
  }

  @Test
  void aRecertificationFollowsTheChainWhenNoResponseNamesAnEpoch() {
    TestCommittee third = SECOND.next();
    network.runner.adopt(SECOND.committee());
    var _ = start(SECOND);
    network.runMillis(5_000);
    Node withoutHistory =
        request ->
            request instanceof RecertifyRequest
                ? FakeAuthority.error(request, ErrorCode.SEQUENCE_ALREADY_USED, 1)
                : FakeAuthority.error(request, ErrorCode.HISTORY_UNAVAILABLE, 1);
    network.setMembers(third, _ -> withoutHistory);

    network.runner.deliver(FIRST.certificate(ORDER, 0, 1, 2), Evidence.NONE, PATIENT, payment);
    network.runMillis(400);

    assertInstanceOf(PaymentOutcome.NoQuorum.class, payment.outcome());
    assertEquals(List.of(SECOND.committee(), third.committee()), network.changes);
  }

  @Test
  void refusalsFromTheOldEpochDoNotCountInTheNewOne() {
    network.setMembers(FIRST, _ -> _ -> null);
    pay();
    Message.Request old = network.sent.getFirst().request();
    network.runner.adopt(SECOND.committee());
    network.runMillis(1);
    for (int i = 0; i < 4; i++) {
      network.receive(i, FakeAuthority.error(old, ErrorCode.BAD_SIGNATURE, 0));
    }
    assertEquals(List.of(), payment.outcomes);
    start(SECOND);
    network.runMillis(300);
    assertConfirmedBy(SECOND);
  }

  @Test
  void aPaymentContinuesWithFewerMembers() throws InvalidLinkException {
    TestCommittee grown = TestCommittee.of(1, 1, 1, 1, 1, 1, 1);
    Committee before = grown.committee();
    Committee draft =
        before.successor(
            before.id(),
            grown.next().committee().members().subList(0, 4),
            List.of(),
            Set.of(),
            before.tokens());
    Committee after =
        before
            .chain()
            .extend(grown.link(draft, 0, 1, 2, 3, 4), SignatureVerifiers.ready())
            .current();
    ChangingNetwork shrinking = new ChangingNetwork(grown);
    shrinking.runner.pay(
        grown.order(ALICE, BOB.publicKey(), 1, 0), Evidence.NONE, FlowSettings.DEFAULT, payment);
    shrinking.runner.adopt(after);
    shrinking.sent.clear();
    shrinking.runMillis(10_000);
    shrinking.runner.onReachable(6);

    assertEquals(
        3, shrinking.sent.stream().mapToInt(ChangingNetwork.Sent::node).max().orElseThrow());
    assertEquals(
        4, assertInstanceOf(PaymentOutcome.NoQuorum.class, payment.outcome()).answers().size());
  }

  @Test
  void twoLinksFromTheCurrentEpochStopTheClient() {
    TestCommittee rival =
        FIRST.next(
            List.of(new GatewayMember("rogue", TestCommittee.key(60).publicKey(), null)),
            Set.of(),
            FIRST.committee().tokens());
    stop(SECOND);
    network.set(3, withLinks(rival, refusing(ErrorCode.NOT_VOTING, 0)));
    pay();
    network.runMillis(1_000);
    pay();

    assertEquals(2, payment.failures.size());
    payment.failures.forEach(each -> assertInstanceOf(CommitteeForkException.class, each));
    assertEquals(List.of(), network.changes);
    assertEquals(FIRST.committee(), network.runner.committee());
    assertEquals(Flow.NEVER, network.runner.wakeAtMicros());
  }

  @Test
  void anotherLedgerIsNotAdopted() {
    Committee other = TestCommittee.of(1, 1, 1, 2).next().committee();
    assertThrows(IllegalArgumentException.class, () -> network.runner.adopt(other));
    network.runMillis(1);
    assertEquals(FIRST.committee(), network.runner.committee());
  }

  @Test
  void authoritiesWithoutEpochsOnlyDelayTheirOwnPolls() {
    for (int i = 0; i < 4; i++) {
      network.set(
          i,
          request ->
              request instanceof LinkRequest
                  ? FakeAuthority.error(request, ErrorCode.UNSUPPORTED, 0)
                  : null);
    }
    pay();
    network.runMillis(5_000);
    assertTrue(network.count(LinkRequest.class) > 0);
    start(FIRST);
    network.runMillis(5_000);
    assertConfirmedBy(FIRST);
  }

  @Test
  void aLinkThatIsTooLargeForADatagramIsFetchedOverTcp() {
    for (int i = 0; i < 4; i++) {
      Node member = withLinks(SECOND, refusing(ErrorCode.NOT_VOTING, 0));
      network.set(
          i,
          request ->
              request instanceof LinkRequest && !network.sent.getLast().overStream()
                  ? FakeAuthority.error(request, ErrorCode.MESSAGE_TOO_LARGE, 0)
                  : member.answer(request));
    }
    pay();
    network.runMillis(50);
    assertEquals(List.of(SECOND.committee()), network.changes);
  }
}
