package io.meshpay.client.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.client.testing.FlowHarness;
import io.meshpay.client.testing.FlowHarness.AuthorityStub;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.VoidRequest;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the settlement of a withdrawal with four authorities and two gateways. */
final class SettlementFlowTest {
  private static final SigningKey ALICE = TestCommittee.key(1);
  private static final List<SigningKey> GATEWAYS =
      List.of(TestCommittee.key(50), TestCommittee.key(51));
  private static final int AUTHORITIES = 4;

  private final TestCommittee committee =
      TestCommittee.of(1, 1, 1, 1)
          .withGateways(GATEWAYS.getFirst().publicKey(), GATEWAYS.getLast().publicKey());
  private final WithdrawalCertificate withdrawal =
      committee.certificate(committee.withdrawal(ALICE, 2_000, 0), 0, 1, 2);
  private final List<AuthorityStub> nodes = new ArrayList<>();

  /** The receipts delivered to the authorities. */
  private final List<Settlement> delivered = new ArrayList<>();

  SettlementFlowTest() {
    for (int i = 0; i < AUTHORITIES; i++) {
      int authority = i;
      nodes.add(request -> List.of(authority(authority, request)));
    }
    nodes.add(this::payOut);
    nodes.add(AuthorityStub.SILENT);
  }

  private Message.Response authority(int index, Message.Request request) {
    if (request instanceof Settlement receipt) {
      delivered.add(receipt);
      return new ConfirmationResponse(
          receipt.requestId(),
          receipt.digest(),
          committee.acknowledgement(index, receipt.digest()));
    }
    return FakeAuthority.error(request, ErrorCode.NOT_ENDED, 0);
  }

  private List<Message.Response> payOut(Message.Request request) {
    return request instanceof ConfirmationRequest
        ? List.of(signed(request, 0, Outcome.SETTLED))
        : List.of(signed(request, 0, Outcome.VOIDED));
  }

  private SettlementResponse signed(Message.Request request, int gateway, Outcome outcome) {
    return new SettlementResponse(receipt(gateway, outcome).withRequestId(request.requestId()));
  }

  private Settlement receipt(int gateway, Outcome outcome) {
    return Settlement.sign(
        GATEWAYS.get(gateway),
        committee.context(),
        gateway,
        outcome,
        withdrawal,
        TestCommittee.NOW_MICROS);
  }

  private FlowHarness run(@Nullable Signature voiding) {
    return run(
        SettlementFlow.of(
            committee.committee(),
            AnswerCheck.of(committee.committee()),
            FlowSettings.DEFAULT,
            0,
            withdrawal,
            voiding));
  }

  private FlowHarness run(SettlementFlow flow) {
    return new FlowHarness(flow, nodes).run();
  }

  private static Settlement ended(FlowHarness harness) {
    return assertInstanceOf(SettlementOutcome.Ended.class, harness.settlement()).receipt();
  }

  /** Makes an authority one that acknowledged {@code first} and now applies {@code held}. */
  private void hold(int index, Settlement first, Settlement held) {
    nodes.set(
        index,
        request -> {
          if (!(request instanceof Settlement receipt)) {
            return List.of(new SettlementResponse(held.withRequestId(request.requestId())));
          }
          return List.of(
              receipt.contradicts(first)
                  ? FakeAuthority.error(
                      request, ErrorCode.UNKNOWN_WITHDRAWAL, Settlement.CONTRADICTED)
                  : authority(index, request));
        });
  }

  private void holdAll(Settlement first, Settlement held) {
    for (int i = 0; i < AUTHORITIES; i++) {
      hold(i, first, held);
    }
  }

  private AnswerCheck check() {
    return AnswerCheck.of(committee.committee());
  }

  private <T> @Nullable T outcomeOf(ReceiptInquiry<T> flow) {
    var _ = new FlowHarness(flow, nodes).run();
    return flow.outcome();
  }

  private @Nullable ReceiptLookup find() {
    return outcomeOf(
        new ReceiptQuery(
            committee.committee(), check(), FlowSettings.DEFAULT, 0, ALICE.publicKey(), 0));
  }

  private @Nullable ReceiptConfirmation confirm(Settlement receipt) {
    return outcomeOf(
        new ReceiptConfirmationFlow(
            committee.committee(), check(), FlowSettings.DEFAULT, 0, receipt));
  }

  @Test
  void completesWithPrevailingReceiptInSplitCommittee() {
    Settlement paid = receipt(0, Outcome.SETTLED);
    Settlement voided = receipt(1, Outcome.VOIDED);
    holdAll(voided, voided);
    hold(0, paid, voided);
    hold(1, paid, voided);
    FlowHarness harness =
        run(
            SettlementFlow.ofReceipt(
                committee.committee(), check(), FlowSettings.DEFAULT, 0, paid));
    assertEquals(voided, ended(harness));
    assertTrue(harness.effects().contains(new Effect.PersistReceipt(voided)));
  }

  @Test
  void notEndedRequiresQuorum() {
    nodes.set(0, AuthorityStub.SILENT);
    assertEquals(new ReceiptLookup.NotEnded(), find());
    nodes.set(
        1, request -> List.of(FakeAuthority.error(request, ErrorCode.HISTORY_UNAVAILABLE, 0)));
    assertInstanceOf(ReceiptLookup.Unknown.class, find());
    Settlement paid = receipt(0, Outcome.SETTLED);
    hold(2, paid, paid);
    assertEquals(new ReceiptLookup.Found(paid), find());
  }

  @Test
  void aLookupIgnoresAForgedReceipt() {
    Settlement forged =
        Settlement.sign(ALICE, committee.context(), 0, Outcome.VOIDED, withdrawal, 1);
    hold(0, forged, forged);
    assertEquals(new ReceiptLookup.NotEnded(), find());
  }

  @Test
  void aReceiptIsConfirmedByAQuorumThatAcknowledgesAndHoldsIt() {
    Settlement paid = receipt(0, Outcome.SETTLED);
    assertInstanceOf(ReceiptConfirmation.Unknown.class, confirm(paid));
    holdAll(paid, paid);
    nodes.set(0, AuthorityStub.SILENT);
    assertEquals(new ReceiptConfirmation.Acknowledged(), confirm(paid));
  }

  @Test
  void aConfirmationDoesNotWaitForAuthoritiesThatHavePrunedTheReceipt() {
    Settlement paid = receipt(0, Outcome.SETTLED);
    holdAll(paid, paid);
    for (int i = 0; i < 2; i++) {
      AuthorityStub holding = nodes.get(i);
      nodes.set(
          i,
          request ->
              request instanceof SettlementRequest
                  ? List.of(FakeAuthority.error(request, ErrorCode.HISTORY_UNAVAILABLE, 0))
                  : holding.answer(request));
    }
    ReceiptConfirmationFlow flow =
        new ReceiptConfirmationFlow(committee.committee(), check(), FlowSettings.DEFAULT, 0, paid);
    FlowHarness harness = new FlowHarness(flow, nodes);
    long deadlineMicros = harness.nowMicros() + FlowSettings.DEFAULT.deadlineMicros();

    assertTrue(harness.run().nowMicros() < deadlineMicros);
    List<AuthorityAnswer> answers =
        assertInstanceOf(ReceiptConfirmation.Unknown.class, flow.outcome()).answers();
    assertEquals(2, ReceiptQuery.prunedPower(committee.committee(), answers));
  }

  @Test
  void aSecondPayoutIsNeverConfirmed() {
    Settlement paid = receipt(1, Outcome.SETTLED);
    holdAll(paid, paid);
    Settlement signedAgain =
        Settlement.sign(GATEWAYS.get(1), committee.context(), 1, Outcome.SETTLED, withdrawal, 1);
    assertEquals(new ReceiptConfirmation.Contradicted(paid), confirm(signedAgain));

    Settlement superseding = receipt(0, Outcome.SETTLED);
    holdAll(paid, superseding);
    assertEquals(new ReceiptConfirmation.Contradicted(superseding), confirm(superseding));

    // Older authorities acknowledge every receipt of an ended withdrawal.
    holdAll(superseding, paid);
    assertEquals(new ReceiptConfirmation.Contradicted(paid), confirm(superseding));
  }

  @Test
  void persistsReceiptAndThenDeliversItToAll() {
    FlowHarness harness = run((Signature) null);
    Settlement receipt = receipt(0, Outcome.SETTLED);
    assertEquals(receipt, ended(harness));
    assertEquals(AUTHORITIES, delivered.size());
    int kept = harness.effects().indexOf(new Effect.PersistReceipt(receipt));
    int firstSent = harness.effects().indexOf(new Effect.Send(0, receipt.withRequestId(1), false));
    assertTrue(kept >= 0 && kept < firstSent, kept + " " + firstSent);
  }

  @Test
  void voidsCancelledWithdrawal() {
    Signature wish = VoidRequest.sign(0, withdrawal, ALICE, committee.context()).signature();
    List<Message.Request> asked = new ArrayList<>();
    nodes.set(
        AUTHORITIES,
        request -> {
          asked.add(request);
          return payOut(request);
        });
    assertEquals(Outcome.VOIDED, ended(run(wish)).outcome());
    assertEquals(List.of(new VoidRequest(0, wish, withdrawal)), asked);
  }

  @Test
  void voidsExpiredWithdrawalWithoutKey() {
    nodes.set(
        AUTHORITIES,
        request ->
            request instanceof VoidRequest asked && asked.signature().equals(VoidRequest.UNSIGNED)
                ? List.of(signed(request, 0, Outcome.VOIDED))
                : List.of(FakeAuthority.error(request, ErrorCode.WITHDRAWAL_EXPIRED, 0)));
    assertEquals(Outcome.VOIDED, ended(run((Signature) null)).outcome());
  }

  /** Errors are unsigned, so anyone on the path may have forged this one. */
  @Test
  void settlesDespiteForgedExpiryError() {
    int[] answers = {0};
    nodes.set(
        AUTHORITIES,
        request ->
            request instanceof VoidRequest
                ? List.of(FakeAuthority.error(request, ErrorCode.BAD_SIGNATURE, 0))
                : answers[0]++ == 0
                    ? List.of(FakeAuthority.error(request, ErrorCode.WITHDRAWAL_EXPIRED, 0))
                    : payOut(request));
    assertEquals(Outcome.SETTLED, ended(run((Signature) null)).outcome());
  }

  @Test
  void triesNextGatewayIfFirstDoesNotRespond() {
    nodes.set(AUTHORITIES, AuthorityStub.SILENT);
    nodes.set(AUTHORITIES + 1, request -> List.of(signed(request, 1, Outcome.SETTLED)));
    assertEquals(1, ended(run((Signature) null)).gateway());
  }

  @Test
  void obtainsReceiptFromAuthority() {
    nodes.set(AUTHORITIES, AuthorityStub.SILENT);
    AuthorityStub usual = nodes.get(2);
    nodes.set(
        2,
        request ->
            request instanceof SettlementRequest
                ? List.of(signed(request, 1, Outcome.VOIDED))
                : usual.answer(request));
    assertEquals(receipt(1, Outcome.VOIDED), ended(run((Signature) null)));
  }

  @Test
  void acceptsOnlyGatewayReceiptForThisWithdrawal() {
    Settlement forged =
        Settlement.sign(
            ALICE, committee.context(), 0, Outcome.VOIDED, withdrawal, TestCommittee.NOW_MICROS);
    Settlement ofAnother =
        Settlement.sign(
            GATEWAYS.getFirst(),
            committee.context(),
            0,
            Outcome.VOIDED,
            committee.certificate(committee.withdrawal(ALICE, 2_000, 1), 0, 1, 2),
            TestCommittee.NOW_MICROS);
    nodes.set(
        AUTHORITIES,
        request ->
            List.of(
                new SettlementResponse(forged.withRequestId(request.requestId())),
                new SettlementResponse(ofAnother.withRequestId(request.requestId()))));
    FlowHarness harness = run((Signature) null);
    List<AuthorityAnswer> answers =
        assertInstanceOf(SettlementOutcome.NoReceipt.class, harness.settlement()).answers();
    assertEquals(AUTHORITIES + GATEWAYS.size(), answers.size());
    assertEquals(AuthorityAnswer.State.INVALID, answers.get(AUTHORITIES).state());
    assertEquals(AuthorityAnswer.State.SILENT, answers.getLast().state());
    assertEquals(List.of(), delivered);
  }

  @Test
  void reportsAcknowledgementsWithoutQuorum() {
    nodes.set(0, AuthorityStub.SILENT);
    nodes.set(1, AuthorityStub.SILENT);
    SettlementOutcome.Receipted outcome =
        assertInstanceOf(SettlementOutcome.Receipted.class, run((Signature) null).settlement());
    assertEquals(receipt(0, Outcome.SETTLED), outcome.receipt());
    assertEquals(2, outcome.acknowledgedPower());
    assertEquals(AuthorityAnswer.State.AGREED, outcome.answers().getLast().state());
  }

  @Test
  void deliversExistingReceiptWithoutGateway() {
    nodes.set(AUTHORITIES, AuthorityStub.SILENT);
    Settlement receipt = receipt(1, Outcome.SETTLED);
    SettlementFlow flow =
        SettlementFlow.ofReceipt(
            committee.committee(),
            AnswerCheck.of(committee.committee()),
            FlowSettings.DEFAULT,
            0,
            receipt);
    assertEquals(receipt, ended(run(flow)));
    assertEquals(AUTHORITIES, delivered.size());
  }
}
