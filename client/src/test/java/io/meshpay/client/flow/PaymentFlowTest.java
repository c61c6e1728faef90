package io.meshpay.client.flow;

import static io.meshpay.client.flow.PaymentFixture.ALICE;
import static io.meshpay.client.flow.PaymentFixture.BOB;
import static io.meshpay.client.flow.PaymentFixture.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.client.testing.FlowHarness;
import io.meshpay.client.testing.FlowHarness.AuthorityStub;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a payment through an honest committee that may be slow or unreachable. */
final class PaymentFlowTest {
  private final PaymentFixture payment = new PaymentFixture();
  private final TestCommittee committee = payment.committee;
  private final TransferOrder order = payment.order;
  private final List<FakeAuthority> authorities = payment.authorities;

  @Test
  void anHonestCommitteeConfirmsAndEveryAuthorityExecutes() {
    FlowHarness harness = payment.run(payment.flow());
    payment.assertConfirmed(harness);
    for (FakeAuthority authority : authorities) {
      assertEquals(70, authority.balance(ALICE.publicKey()));
      assertEquals(30, authority.balance(BOB.publicKey()));
    }
    assertEquals(1_000_000, harness.nowMicros(), "nothing is waited for");
  }

  @Test
  void theCertificateIsPersistedBeforeAnyConfirmationIsSent() {
    FlowHarness harness = payment.run(payment.flow());
    int persist = -1;
    for (int i = 0; i < harness.effects().size(); i++) {
      switch (harness.effects().get(i)) {
        case Effect.Persist _ -> persist = i;
        case Effect.Send send when send.request() instanceof ConfirmationRequest ->
            assertTrue(persist >= 0, "effect " + i);
        default -> {}
      }
    }
  }

  @Test
  void oneUnresponsiveAuthorityCausesNoDelay() {
    payment.replace(3, AuthorityStub.SILENT);
    FlowHarness harness = payment.start(payment.flow());
    payment.assertConfirmed(harness);
    assertEquals(1_000_000, harness.nowMicros());
    harness.finish();
    assertEquals(1_000_000 + SETTINGS.deliveryMicros(), harness.nowMicros(), "delivery is bounded");
  }

  @Test
  void twoUnresponsiveAuthoritiesGiveNoQuorumAtDeadline() {
    payment.replace(0, AuthorityStub.SILENT);
    payment.replace(3, AuthorityStub.SILENT);
    FlowHarness harness = payment.run(payment.flow());
    PaymentOutcome.NoQuorum outcome =
        assertInstanceOf(PaymentOutcome.NoQuorum.class, harness.payment());
    assertEquals(2, outcome.votedPower());
    assertEquals(3, outcome.quorum());
    assertEquals(AuthorityAnswer.State.SILENT, outcome.answers().get(0).state());
    assertEquals(AuthorityAnswer.State.AGREED, outcome.answers().get(1).state());
    assertEquals(1_000_000 + SETTINGS.deadlineMicros(), harness.nowMicros());
    assertNull(harness.persisted());
  }

  @Test
  void retriesLostRequest() {
    for (int i = 0; i < 4; i++) {
      FakeAuthority honest = authorities.get(i);
      int[] lost = {0};
      payment.replace(
          i, request -> lost[0]++ % 3 < 2 ? List.of() : List.of(honest.answer(request)));
    }
    FlowHarness harness = payment.run(payment.flow());
    payment.assertConfirmed(harness);
    for (FakeAuthority authority : authorities) {
      assertEquals(30, authority.balance(BOB.publicKey()));
    }
  }

  @Test
  void retriesOverloadedAuthorityAfterBackoff() {
    for (int i = 0; i < 4; i++) {
      FakeAuthority honest = authorities.get(i);
      int[] asked = {0};
      payment.replace(
          i,
          request ->
              List.of(
                  asked[0]++ % 3 < 2
                      ? FakeAuthority.error(request, ErrorCode.OVERLOADED, 0)
                      : honest.answer(request)));
    }
    FlowHarness harness = payment.start(payment.flow());
    harness.untilOutcome();
    payment.assertConfirmed(harness);
    assertTrue(harness.nowMicros() > 1_000_000 + SETTINGS.pauseMicros());
    assertTrue(harness.nowMicros() < 1_000_000 + SETTINGS.deadlineMicros());
  }

  @Test
  void usesTcpForMessageTooLargeForDatagram() {
    FakeAuthority honest = authorities.get(0);
    List<Boolean> overStream = new ArrayList<>();
    payment.replace(
        0,
        request ->
            List.of(
                request instanceof ConfirmationRequest && overStream.isEmpty()
                    ? tooLarge(request, overStream)
                    : honest.answer(request)));
    FlowHarness harness = payment.run(payment.flow());
    payment.assertConfirmed(harness);
    List<Effect.Send> sent =
        harness.effects().stream()
            .filter(Effect.Send.class::isInstance)
            .map(Effect.Send.class::cast)
            .filter(send -> send.authority() == 0)
            .toList();
    assertFalse(sent.get(1).overStream());
    assertTrue(sent.get(2).overStream());
  }

  private static Message.Response tooLarge(Message.Request request, List<Boolean> asked) {
    asked.add(true);
    return FakeAuthority.error(request, ErrorCode.MESSAGE_TOO_LARGE, 1_400);
  }

  @Test
  void resendsImmediatelyAfterReconnect() {
    FakeAuthority honest = authorities.get(3);
    boolean[] isBack = {false};
    payment.replace(2, AuthorityStub.SILENT);
    payment.replace(3, request -> isBack[0] ? List.of(honest.answer(request)) : List.of());
    PaymentFlow flow = payment.flow();
    FlowHarness harness = payment.start(flow);
    assertFalse(flow.isEnded());
    isBack[0] = true;
    List<Effect> effects = flow.onReachable(3, harness.nowMicros());
    assertEquals(1, effects.size());
    assertEquals(3, assertInstanceOf(Effect.Send.class, effects.getFirst()).authority());
  }

  @Test
  void ignoresResponsesToOtherFlows() {
    PaymentFlow flow =
        PaymentFlow.ofOrder(
            committee.committee(),
            AnswerCheck.of(committee.committee()),
            Evidence.NONE,
            SETTINGS,
            Flow.REQUEST_IDS,
            order);
    flow.start(0);
    Message.Response foreign =
        new TransferResponse(0, order.digest(), committee.vote(0, order.digest()));
    assertEquals(List.of(), flow.onMessage(0, foreign, 0));
    assertEquals(0, flow.progress().havePower());
    assertEquals(List.of(), flow.onMessage(-1, foreign, 0));
    assertEquals(List.of(), flow.onMessage(4, foreign, 0));
  }
}
