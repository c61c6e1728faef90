package io.meshpay.client.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.client.testing.FlowHarness;
import io.meshpay.client.testing.FlowHarness.AuthorityStub;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests withdrawals after the first of two gateways has been retired. */
final class RetiredGatewayTest {
  private static final List<SigningKey> GATEWAYS =
      List.of(TestCommittee.key(50), TestCommittee.key(51));
  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1)
          .withGateways(GATEWAYS.getFirst().publicKey(), GATEWAYS.getLast().publicKey());
  private static final TestCommittee SECOND =
      FIRST.next(FIRST.committee().gateways(), Set.of(0), FIRST.committee().tokens());
  private static final AnswerCheck CHECK = AnswerCheck.of(SECOND.certificateCheck());
  private static final WithdrawalCertificate WITHDRAWAL =
      FIRST.certificate(FIRST.withdrawal(TestCommittee.key(1), 2_000, 0), 0, 1, 2);
  private static final Settlement RETIRED = receipt(0, Outcome.VOIDED);
  private static final Settlement LIVE = receipt(1, Outcome.SETTLED);

  private final List<AuthorityStub> nodes = new ArrayList<>();

  RetiredGatewayTest() {
    for (int i = 0; i < 4; i++) {
      nodes.add(authority(i, null));
    }
    nodes.add(_ -> {
      throw new AssertionError("the retired gateway was asked");
    });
    nodes.add(request -> List.of(new SettlementResponse(LIVE.withRequestId(request.requestId()))));
  }

  private static Settlement receipt(int gateway, Outcome outcome) {
    return Settlement.sign(
        GATEWAYS.get(gateway),
        FIRST.context(),
        gateway,
        outcome,
        WITHDRAWAL,
        TestCommittee.NOW_MICROS);
  }

  private static AuthorityStub authority(int index, @Nullable Settlement held) {
    return request -> {
      if (!(request instanceof Settlement receipt)) {
        return List.of(
            held == null
                ? FakeAuthority.error(request, ErrorCode.NOT_ENDED, 0)
                : new SettlementResponse(held.withRequestId(request.requestId())));
      }
      return List.of(
          receipt.gateway() == 0 && !RETIRED.equals(held)
              ? FakeAuthority.error(request, ErrorCode.UNKNOWN_GATEWAY, 0)
              : new ConfirmationResponse(
                  receipt.requestId(),
                  receipt.digest(),
                  SECOND.acknowledgement(index, receipt.digest())));
    };
  }

  private SettlementOutcome settle() {
    return run(
        SettlementFlow.of(SECOND.committee(), CHECK, FlowSettings.DEFAULT, 0, WITHDRAWAL, null));
  }

  private SettlementOutcome run(Flow flow) {
    return new FlowHarness(flow, nodes).run().settlement();
  }

  @Test
  void oneAuthorityCannotPassOffARetiredGatewaysReceipt() {
    nodes.set(
        0, request -> List.of(new SettlementResponse(RETIRED.withRequestId(request.requestId()))));
    assertEquals(new SettlementOutcome.Ended(LIVE), settle());

    ReceiptQuery query =
        new ReceiptQuery(
            SECOND.committee(), CHECK, FlowSettings.DEFAULT, 0, WITHDRAWAL.order().payer(), 0);
    new FlowHarness(query, nodes).run();
    assertEquals(new ReceiptLookup.NotEnded(), query.outcome());
  }

  @Test
  void oneAuthorityCannotBlockAPayoutWithARetiredGatewaysReceipt() {
    for (int i = 0; i < 4; i++) {
      nodes.set(i, authority(i, i == 0 ? RETIRED : LIVE));
    }
    ReceiptConfirmationFlow flow =
        new ReceiptConfirmationFlow(SECOND.committee(), CHECK, FlowSettings.DEFAULT, 0, LIVE);
    new FlowHarness(flow, nodes).run();
    assertEquals(new ReceiptConfirmation.Acknowledged(), flow.outcome());
  }

  @Test
  void aReceiptThatWasAcceptedBeforeTheRetirementStands() {
    for (int i = 0; i < 4; i++) {
      nodes.set(i, authority(i, RETIRED));
    }
    assertEquals(new SettlementOutcome.Ended(RETIRED), settle());
  }

  @Test
  void anUnacceptedReceiptIsDropped() {
    assertInstanceOf(
        SettlementOutcome.NoReceipt.class,
        run(SettlementFlow.ofReceipt(SECOND.committee(), CHECK, FlowSettings.DEFAULT, 0, RETIRED)));
  }

  @Test
  void aSettlementThatTheChangeInterruptsAsksAnotherGateway() {
    Flow before =
        SettlementFlow.of(
            FIRST.committee(),
            AnswerCheck.of(FIRST.certificateCheck()),
            FlowSettings.DEFAULT,
            0,
            WITHDRAWAL,
            null);
    before.start(0);
    assertEquals(
        new Effect.PersistReceipt(RETIRED),
        before.onMessage(4, new SettlementResponse(RETIRED), 1).getFirst());

    Flow after = before.restart(new NextEpoch(SECOND.committee(), CHECK, Flow.REQUEST_IDS, 2));

    assertEquals(new SettlementOutcome.Ended(LIVE), run(assertInstanceOf(Flow.class, after)));
  }
}
