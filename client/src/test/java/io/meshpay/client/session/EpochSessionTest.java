package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests a wallet that meets certificates and receipts of earlier epochs. */
final class EpochSessionTest extends ScriptedSessionFixture {
  private final TransferOrder fromBob = genesis.order(BOB, ALICE.publicKey(), 300, 0);
  private final Certificate oldReceipt = genesis.certificate(fromBob, 0, 1, 2);

  private void sleepThroughTwoChanges() {
    flows.members = genesis.next().next();
  }

  @Test
  void pendingOrderIsResumedUnchanged() throws Exception {
    TransferOrder order = leavePending(700);
    sleepThroughTwoChanges();
    reopen();
    PaymentResult.Confirmed paid =
        assertInstanceOf(PaymentResult.Confirmed.class, session().resume());
    assertEquals(flows.committee().epoch(), paid.certificate().epoch());
    assertEquals(List.of(order), flows.submitted);
    assertEquals(List.of(order), sent());
  }

  @Test
  void ownCertificateIsCertifiedAgain() throws Exception {
    TransferOrder order = leavePending(700);
    wallet.certified(flows.certificate(order));
    sleepThroughTwoChanges();
    assertEquals(new PaymentResult.Confirmed(flows.certificate(order), true), session().resume());
    assertEquals(List.of(order), sent());
  }

  @Test
  void unexecutedCertificateOfAnEarlierEpochIsCompletedBeforeTheNextOrder() throws Exception {
    wallet.certified(flows.certificate(leavePending(700)));
    wallet.finish(false);
    TransferOrder next = leavePending(100);
    sleepThroughTwoChanges();
    flows.onOrder = _ -> ScriptedFlows.refused(ErrorCode.SEQUENCE_TOO_HIGH);
    flows.onCertificate =
        previous -> {
          flows.onOrder = flows::confirmed;
          return flows.confirmed(previous.order());
        };
    assertEquals(new PaymentResult.Confirmed(flows.certificate(next), true), session().resume());
  }

  @Test
  void ownExecutedCertificateNeedsNoHistory() throws Exception {
    Certificate certificate = flows.certificate(leavePending(700));
    wallet.certified(certificate);
    sleepThroughTwoChanges();
    flows.next = 1;
    flows.onCertificate = _ -> ScriptedFlows.NO_QUORUM;
    assertEquals(new PaymentResult.Confirmed(certificate, true), session().resume());
    assertNull(wallet.pendingOrder());
  }

  @Test
  void receiptAcceptedOfflineCountsOnceInBothEpochs() throws Exception {
    flows.onCertificate =
        each -> new PaymentOutcome.Certified(each, ScriptedFlows.TIMES, 0, 3, List.of());
    assertInstanceOf(PaymentResult.Certified.class, session().receive(oldReceipt, "sale 1"));
    sleepThroughTwoChanges();
    flows.onCertificate = each -> flows.confirmed(each.order());
    assertInstanceOf(PaymentResult.Confirmed.class, session().receive(oldReceipt, "sale 1"));
    Certificate newReceipt = flows.certificate(fromBob);
    assertRefused("ALREADY_RECEIVED", session().receive(newReceipt, "sale 2"));
    assertEquals(0, wallet.receive(flows.committee(), List.of(newReceipt)));
    assertEquals(List.of(oldReceipt), received());
  }

  @Test
  void oldReceiptIsRecordedOnlyAfterTheCommitteeConfirmsIt() throws Exception {
    sleepThroughTwoChanges();
    flows.onCertificate = _ -> ScriptedFlows.NO_QUORUM;
    assertInstanceOf(PaymentResult.NoQuorum.class, session().receive(oldReceipt, "sale"));
    flows.onCertificate = _ -> ScriptedFlows.refused(ErrorCode.SEQUENCE_ALREADY_USED);
    assertRefused("NOT_VALID", session().receive(oldReceipt, "sale"));
    assertEquals(List.of(), received());
    flows.onCertificate = each -> new PaymentOutcome.Confirmed(each, ScriptedFlows.TIMES);
    assertInstanceOf(PaymentResult.Confirmed.class, session().receive(oldReceipt, "sale"));
    assertEquals(List.of(oldReceipt), received());
  }

  @Test
  void forgedOldReceiptIsNotRefunded() throws Exception {
    sleepThroughTwoChanges();
    flows.onCertificate = _ -> ScriptedFlows.refused(ErrorCode.SEQUENCE_ALREADY_USED);
    assertRefused(
        "NOT_VALID",
        new Refunds(wallet, this::session).give(ALICE, oldReceipt, Refunds.REST, 1).payment());
    assertEquals(0, wallet.nextSequenceNumber());
    assertEquals(List.of(), received());
  }

  @Test
  void oldReceiptIsNotAcceptedIfItsDeliveryRevealsTheChange() throws Exception {
    flows.onCertificate =
        _ -> {
          sleepThroughTwoChanges();
          return ScriptedFlows.NO_QUORUM;
        };
    assertInstanceOf(PaymentResult.NoQuorum.class, session().receive(oldReceipt, "sale"));
    assertInstanceOf(PaymentResult.NoQuorum.class, session().receive(oldReceipt, "sale"));
    flows.onCertificate = each -> flows.confirmed(each.order());
    assertInstanceOf(PaymentResult.Confirmed.class, session().receive(oldReceipt, "sale"));
  }

  @Test
  void forgedOldReceiptIsNotRefundedByAWalletThatMissedTheChange() throws Exception {
    flows.onCertificate =
        _ -> {
          sleepThroughTwoChanges();
          return ScriptedFlows.refused(ErrorCode.SEQUENCE_ALREADY_USED);
        };
    assertRefused(
        "NOT_VALID",
        new Refunds(wallet, this::session).give(ALICE, oldReceipt, Refunds.REST, 1).payment());
    assertEquals(0, wallet.nextSequenceNumber());
    assertEquals(List.of(), flows.submitted);
  }

  @Test
  void forgedReceiptThatWasAcceptedOfflineIsNotRefunded() throws Exception {
    flows.onCertificate =
        each -> new PaymentOutcome.Certified(each, ScriptedFlows.TIMES, 0, 3, List.of());
    assertInstanceOf(PaymentResult.Certified.class, session().receive(oldReceipt, "sale"));
    flows.beforeQuery = this::sleepThroughTwoChanges;
    flows.onCertificate = _ -> ScriptedFlows.refused(ErrorCode.SEQUENCE_ALREADY_USED);
    assertRefused(
        "NOT_VALID",
        new Refunds(wallet, this::session).give(ALICE, oldReceipt, Refunds.REST, 1).payment());
    assertEquals(0, wallet.nextSequenceNumber());
    assertEquals(List.of(), flows.submitted);
  }

  @Test
  void receiptsOfTwoEpochsAreRefundedOnce() throws Exception {
    Refunds refunds = new Refunds(wallet, this::session);
    assertFalse(refunds.give(ALICE, oldReceipt, Refunds.REST, 1).wasMadeBefore());
    sleepThroughTwoChanges();
    flows.next = 1;
    assertTrue(refunds.give(ALICE, flows.certificate(fromBob), Refunds.REST, 1).wasMadeBefore());
    assertRefused(
        "MORE_THAN_PAID", refunds.give(ALICE, flows.certificate(fromBob), 1, 2).payment());
    assertEquals(1, sent().size());
  }

  @Test
  void revokedGatewayIsNotPaid() throws Exception {
    flows.members =
        genesis.next(genesis.committee().gateways(), Set.of(0), genesis.committee().tokens());
    assertRefused(
        "PAYEE_REVOKED", session().pay(ALICE, FIRST_GATEWAY.publicKey(), TestCommittee.USD, 1));
    assertEquals(0, wallet.nextSequenceNumber());
    assertEquals(List.of(), flows.submitted);
    assertInstanceOf(
        PaymentResult.Confirmed.class,
        session().pay(ALICE, SECOND_GATEWAY.publicKey(), TestCommittee.USD, 1));
  }

  @Test
  void cancellationOutlivesTheReceiptOfARevokedGateway() throws Exception {
    WithdrawalOrder order =
        wallet.signWithdrawal(
            ALICE, flows.committee(), 0, new UUID(1, 2), "desk", TestCommittee.USD, 5, 1, 2);
    WithdrawalCertificate certificate = genesis.certificate(order, 0, 1, 2);
    wallet.certified(certificate);
    wallet.finish(true);
    wallet.cancelWithdrawal(ALICE, flows.committee());
    wallet.receipted(
        Settlement.sign(FIRST_GATEWAY, genesis.context(), 0, Outcome.VOIDED, certificate, 1));
    reopen();
    flows.members =
        genesis.next(genesis.committee().gateways(), Set.of(0), genesis.committee().tokens());
    Settlement other =
        Settlement.sign(SECOND_GATEWAY, genesis.context(), 1, Outcome.VOIDED, certificate, 1);
    flows.receipt = other;
    assertEquals(new SettlementOutcome.Ended(other), session().settle());
    assertNotNull(flows.voidings.getFirst(), "the other gateway must not be asked to pay it out");
    assertNull(wallet.openWithdrawal());
  }

  @Test
  void executedWithdrawalWithoutHistoryIsNotLost() throws Exception {
    WithdrawalOrder order =
        wallet.signWithdrawal(
            ALICE, flows.committee(), 0, new UUID(1, 2), "desk", TestCommittee.USD, 5, 1, 2);
    sleepThroughTwoChanges();
    flows.next = 1;
    flows.locked = 5;
    flows.onOrder = _ -> ScriptedFlows.NO_QUORUM;
    assertInstanceOf(PaymentResult.NoQuorum.class, session().resume());
    assertNotNull(wallet.pendingOrder());
    flows.onOrder = flows::confirmed;
    assertInstanceOf(PaymentResult.Confirmed.class, session().resume());
    assertEquals(order, Objects.requireNonNull(wallet.openWithdrawal()).certificate().order());
  }
}
