package io.meshpay.client.net;

import static io.meshpay.client.net.ChangingNetwork.refusing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ChangingNetwork.Node;
import io.meshpay.client.net.ChangingNetwork.Payment;
import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests payments whose sequence number is spent, by an earlier epoch or by a thaw. */
final class SpentNumberTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final PublicKey BOB = TestCommittee.key(2).publicKey();
  private static final TestCommittee FIRST = TestCommittee.of(1, 1, 1, 1).withEpochs();
  private static final TestCommittee SECOND = FIRST.next();
  private static final TransferOrder ORDER = FIRST.order(ALICE, BOB, 30, 0);
  private static final TransferOrder RIVAL = FIRST.order(ALICE, BOB, 40, 0);
  private static final Certificate OLD = FIRST.certificate(ORDER, 0, 1, 2);
  private static final Certificate OLD_RIVAL = FIRST.certificate(RIVAL, 1, 2, 3);
  private static final ThawOrder THAW =
      ThawOrder.sign(ALICE, FIRST.context(), List.of(ORDER, RIVAL));
  private static final PaymentOutcome SPENT =
      new PaymentOutcome.Refused(ErrorCode.SEQUENCE_ALREADY_USED, 1, null);
  private static final long HALF_DEADLINE_MILLIS = FlowSettings.DEFAULT.deadlineMicros() / 2_000;

  private final ChangingNetwork network = new ChangingNetwork(SECOND);
  private final Payment payment = new Payment();

  private static Certificate certificate(TestCommittee committee, Order order) {
    List<SignedLeaf> votes =
        IntStream.range(0, 3).mapToObj(i -> committee.vote(i, order.digest())).toList();
    return Certificate.of(committee.committee(), order, votes, 0);
  }

  /** Returns an authority that has executed these certificates, and serves one per page. */
  private static Node executed(int index, Certificate... history) {
    long next = history.length == 0 ? 1 : history[history.length - 1].order().sequenceNumber() + 1;
    return request ->
        switch (request) {
          case SyncRequest _ when history.length == 0 ->
              FakeAuthority.error(request, ErrorCode.HISTORY_UNAVAILABLE, 0);
          case SyncRequest sync ->
              new SyncResponse(
                  sync.requestId(),
                  sync.account(),
                  next,
                  Arrays.stream(history)
                      .filter(each -> each.order().sequenceNumber() >= sync.firstSequenceNumber())
                      .limit(1)
                      .toList());
          case ConfirmationRequest confirmation -> acknowledge(index, confirmation);
          case ThawReceiptRequest receipt -> {
            assertEquals(3, receipt.acknowledged().votes().size());
            for (SignedLeaf leaf : receipt.acknowledged().votes()) {
              assertTrue(
                  SECOND.certificateCheck().checkAcknowledgement(THAW.digest(), leaf).isValid());
            }
            yield vote(index, receipt, receipt.order());
          }
          default -> FakeAuthority.error(request, ErrorCode.SEQUENCE_ALREADY_USED, next);
        };
  }

  private static Message.Response acknowledge(int index, ConfirmationRequest request) {
    assertTrue(SECOND.certificateCheck().check(request.certificate()).isValid());
    Digest digest = request.certificate().order().digest();
    return new ConfirmationResponse(
        request.requestId(), digest, SECOND.acknowledgement(index, digest));
  }

  private static Message.Response vote(int index, Message.Request request, Order order) {
    return new TransferResponse(
        request.requestId(), order.digest(), SECOND.vote(index, order.digest()));
  }

  private PaymentOutcome deliver(Certificate certificate) {
    network.runner.deliver(certificate, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(20_000);
    return payment.outcome();
  }

  private PaymentOutcome pay() {
    network.runner.pay(ORDER, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(20_000);
    return payment.outcome();
  }

  private static Certificate confirmed(PaymentOutcome outcome) {
    return assertInstanceOf(PaymentOutcome.Confirmed.class, outcome).certificate();
  }

  @Test
  void aCertificateThatAnEarlierEpochExecutedIsConfirmed() {
    network.setMembers(SECOND, i -> i < 2 ? executed(i) : executed(i, OLD));
    assertEquals(OLD, confirmed(deliver(OLD)));
    assertEquals(0, network.count(ConfirmationRequest.class));
  }

  @Test
  void oneAuthorityCannotVouchForAForgedCertificate() {
    network.setMembers(SECOND, i -> executed(i, i == 0 ? OLD : OLD_RIVAL));
    assertEquals(
        new PaymentOutcome.Refused(ErrorCode.SEQUENCE_ALREADY_USED, 1, RIVAL), deliver(OLD));
  }

  @Test
  void withoutEnoughHistoryACertificateIsUnconfirmed() {
    network.setMembers(SECOND, i -> i == 0 ? executed(i, OLD) : executed(i));
    assertInstanceOf(PaymentOutcome.NoQuorum.class, deliver(OLD));
  }

  @Test
  void oneCertificateOfTheirOwnOrderConvincesThePayer() {
    network.setMembers(SECOND, i -> i == 0 ? executed(i, OLD) : executed(i));
    assertEquals(OLD, confirmed(pay()));
    assertEquals(List.of(OLD), payment.certified);
  }

  @Test
  void aCertificateWithoutAQuorumIsNoEvidence() {
    network.setMembers(SECOND, i -> executed(i, FIRST.certificate(ORDER, 0, 1)));
    assertEquals(SPENT, pay());
    assertEquals(List.of(), payment.certified);
  }

  static Stream<Node> faultyAuthorities() {
    return Stream.of(
        _ -> null,
        refusing(ErrorCode.NOT_VOTING, 0),
        refusing(ErrorCode.SEQUENCE_ALREADY_USED, 1),
        request ->
            request instanceof SyncRequest sync
                ? new SyncResponse(sync.requestId(), sync.account(), 1, List.of())
                : FakeAuthority.error(request, ErrorCode.SEQUENCE_ALREADY_USED, 1));
  }

  @ParameterizedTest
  @MethodSource("faultyAuthorities")
  void aFaultyAuthorityDelaysARejectionByHalfOfTheDeadline(Node faulty) {
    network.setMembers(SECOND, i -> i == 0 ? faulty : executed(i));
    Payment thaw = new Payment();
    network.runner.pay(ORDER, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runner.thaw(THAW, Evidence.NONE, FlowSettings.DEFAULT, thaw);
    network.runMillis(HALF_DEADLINE_MILLIS - 100);
    assertEquals(List.of(), payment.outcomes, "a slow authority may still have the proof");
    network.runMillis(200);
    assertEquals(SPENT, payment.outcome());
    assertEquals(
        new PaymentOutcome.Refused(ErrorCode.SEQUENCE_ALREADY_USED, 2, null), thaw.outcome());
  }

  @Test
  void aRejectionLeavesPartOfAShortDeadline() {
    network.setMembers(SECOND, i -> i == 0 ? _ -> null : executed(i));
    network.runner.pay(
        ORDER, Evidence.NONE, FlowSettings.DEFAULT.withDeadlineMicros(400_000), payment);
    network.runMillis(250);
    assertEquals(SPENT, payment.outcome());
  }

  @Test
  void aLateProofRestoresTheFullDeadline() {
    Certificate finished = certificate(SECOND, ORDER);
    network.setMembers(SECOND, i -> i == 0 ? _ -> null : executed(i));
    network.runner.pay(ORDER, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(100);
    network.setMembers(SECOND, i -> i == 0 ? executed(i, finished) : _ -> null);
    network.runMillis(HALF_DEADLINE_MILLIS + 1_000);
    assertEquals(List.of(finished), payment.certified);
    assertEquals(List.of(), payment.outcomes);
    network.setMembers(SECOND, i -> executed(i, finished));
    network.runMillis(20_000);
    assertEquals(finished, confirmed(payment.outcome()));
  }

  @Test
  void aPayeeWaitsForASlowAuthorityThatHasTheHistory() {
    network.setMembers(SECOND, i -> i == 0 ? _ -> null : i == 1 ? executed(i, OLD) : executed(i));
    network.runner.deliver(OLD, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(HALF_DEADLINE_MILLIS + 1_000);
    network.set(0, executed(0, OLD));
    network.runMillis(20_000);
    assertEquals(OLD, confirmed(payment.outcome()));
  }

  @Test
  void anOrderThatTheCoordinatorFinishedYieldsItsCertificate() {
    Certificate finished = certificate(SECOND, ORDER);
    network.setMembers(SECOND, i -> executed(i, finished));
    assertEquals(finished, confirmed(pay()));
    assertEquals(List.of(finished), payment.certified);
  }

  @Test
  void anotherOrderUnderAThawedNumberIsNoForgery() {
    network.setMembers(SECOND, i -> executed(i, OLD_RIVAL, certificate(FIRST, THAW)));
    assertEquals(OLD, confirmed(deliver(OLD)));
  }

  @Test
  void anOrderThatAnEarlierThawPaidIsConfirmedWithTheThaw() {
    Certificate thaw = certificate(FIRST, THAW);
    network.setMembers(SECOND, i -> executed(i, thaw));
    assertEquals(thaw, confirmed(pay()));
    assertEquals(List.of(), payment.certified);
  }

  @Test
  void aListedOrderGetsAnOrdinaryCertificateAfterTheThaw() {
    network.setMembers(SECOND, i -> executed(i, certificate(SECOND, THAW)));
    network.set(1, _ -> null);
    Certificate receipt = confirmed(pay());
    assertEquals(ORDER, receipt.order());
    assertTrue(SECOND.certificateCheck().check(receipt).isValid());
  }

  @Test
  void aThawWithoutAQuorumOfAcknowledgementsYieldsNoReceipt() {
    network.setMembers(SECOND, i -> i < 2 ? executed(i, certificate(SECOND, THAW)) : _ -> null);
    assertInstanceOf(PaymentOutcome.NoQuorum.class, pay());
    assertEquals(0, network.count(ThawReceiptRequest.class));
  }

  @Test
  void aThawOfAnEarlierEpochNeedsNewVotes() {
    network.setMembers(
        SECOND,
        i ->
            request ->
                request instanceof ConfirmationRequest confirmation
                    ? acknowledge(i, confirmation)
                    : vote(i, request, ((ThawRequest) request).order()));
    assertEquals(SECOND.committee().epoch(), confirmed(deliver(certificate(FIRST, THAW))).epoch());
  }

  @Test
  void membersThatMissedTheChangeCannotRefuseAnOldCertificate() {
    network.setMembers(SECOND, _ -> refusing(ErrorCode.UNSUPPORTED, 0));
    network.runner.deliver(OLD, Evidence.NONE, FlowSettings.DEFAULT, payment);
    network.runMillis(1_000);
    network.setMembers(
        SECOND, i -> i < 2 ? refusing(ErrorCode.INSUFFICIENT_BALANCE, 0) : _ -> null);
    network.runMillis(10_000);
    assertInstanceOf(PaymentOutcome.NoQuorum.class, payment.outcome());
  }

  @Test
  void aQuorumCanRefuseAnOldCertificate() {
    network.setMembers(SECOND, _ -> refusing(ErrorCode.INSUFFICIENT_BALANCE, 0));
    assertEquals(new PaymentOutcome.Refused(ErrorCode.INSUFFICIENT_BALANCE, 0, null), deliver(OLD));
  }

  @Test
  void aPendingThawRefusesAnUnlistedOrder() {
    network.setMembers(SECOND, _ -> refusing(ErrorCode.THAW_PENDING, 0));
    assertEquals(new PaymentOutcome.Refused(ErrorCode.THAW_PENDING, 0, null), pay());
  }

  @Test
  void certificatesOfEarlierEpochsAreNotSentAsEvidence() {
    network.setMembers(SECOND, _ -> refusing(ErrorCode.SEQUENCE_TOO_HIGH, 0));
    Evidence evidence =
        new Evidence() {
          @Override
          public @Nullable Certificate sent(PublicKey payer, long sequenceNumber) {
            return sequenceNumber == 0 ? OLD : null;
          }

          @Override
          public int receivedCount() {
            return 0;
          }

          @Override
          public @Nullable Certificate received(int index) {
            return null;
          }
        };
    network.runner.pay(FIRST.order(ALICE, BOB, 1, 1), evidence, FlowSettings.DEFAULT, payment);
    network.runMillis(100);
    assertInstanceOf(PaymentOutcome.Refused.class, payment.outcome());
    assertEquals(0, network.count(ConfirmationRequest.class));
  }
}
