package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests planning, persisting and resuming an unfreeze. */
final class UnfreezeSessionTest extends ScriptedSessionFixture {
  private final TransferOrder other = genesis.order(ALICE, BOB.publicKey(), 300, 0);

  private TransferOrder freeze() throws Exception {
    TransferOrder own = leavePending(600);
    flows.pending.addAll(List.of(own, other));
    flows.isFrozen = true;
    return own;
  }

  private UnfreezeResult.Planned plan() throws Exception {
    return assertInstanceOf(UnfreezeResult.Planned.class, session().planUnfreeze());
  }

  private static PaymentResult reason(UnfreezeResult result) {
    return assertInstanceOf(UnfreezeResult.Failed.class, result).reason();
  }

  private String assertPlanRefused(String code) throws Exception {
    byte[] before = storage.read();
    String message = assertRefused(code, reason(session().planUnfreeze())).message();
    assertArrayEquals(before, storage.read());
    assertEquals(List.of(), flows.submitted);
    return message;
  }

  /** Makes the committee look as if a copy of the wallet had unfrozen the account. */
  private ThawCertificate thawElsewhere(List<TransferOrder> orders) {
    ThawCertificate thaw =
        (ThawCertificate) flows.certificate(ThawOrder.sign(ALICE, genesis.context(), orders));
    flows.history.add(thaw);
    flows.pending.clear();
    flows.isFrozen = false;
    flows.next = 2;
    return thaw;
  }

  @Test
  void paysAllOrdersAndMovesOn() throws Exception {
    TransferOrder own = freeze();
    assertTrue(
        assertRefused("ACCOUNT_FROZEN", session().resume())
            .message()
            .endsWith("meshpay wallet unfreeze --wallet a.wallet"));
    UnfreezeResult.Planned plan = plan();
    assertEquals(Map.of(TestCommittee.USD, BigInteger.valueOf(900)), plan.totals());
    assertEquals(List.of(), flows.submitted);
    UnfreezeResult.Unfrozen done =
        assertInstanceOf(UnfreezeResult.Unfrozen.class, session().unfreeze(ALICE, plan));
    assertEquals(2, done.receipts().size());
    reopen();
    assertEquals(Set.of(own, other), Set.copyOf(sent()));
    assertEquals(2, wallet.nextSequenceNumber());
    assertNull(wallet.pendingOrder());
    assertNull(wallet.view().thaw());
    assertNull(session().recoverSentHistory());
  }

  @Test
  void survivesACrashAtEveryStorageStep() throws Exception {
    TransferOrder own = freeze();
    UnfreezeResult.Planned plan = plan();
    for (int steps = 1; wallet.nextSequenceNumber() < 2; steps++) {
      storage.killAfter(steps);
      try {
        var _ = wallet.view().thaw() == null ? session().unfreeze(ALICE, plan) : session().resume();
      } catch (SimulatedWalletStorage.KilledError killed) {
        // The wallet is reopened below.
      }
      reopen();
      assertTrue(
          flows.submitted.isEmpty()
              || wallet.view().thaw() != null
              || wallet.nextSequenceNumber() == 2,
          "a thaw was sent before it was stored");
    }
    int entries = 0;
    for (History.Reader reader = wallet.view().history().read(); reader.next() != null; ) {
      entries++;
    }
    assertEquals(3, entries, "two receipts and the thaw");
    assertEquals(Set.of(own, other), Set.copyOf(sent()));
  }

  @Test
  void certificateWithoutAcknowledgementsIsNotFinal() throws Exception {
    TransferOrder own = freeze();
    flows.onOrder =
        order ->
            new PaymentOutcome.Certified(
                flows.certificate(order), ScriptedFlows.TIMES, 0, 3, List.of());
    assertInstanceOf(PaymentResult.NoQuorum.class, reason(session().unfreeze(ALICE, plan())));
    reopen();
    assertEquals(List.of(), sent());
    assertTrue(plan().isStarted());
    assertRefused("PAYMENT_PENDING", session().pay(ALICE, BOB.publicKey(), TestCommittee.USD, 1));
    assertThrows(WalletException.class, () -> leavePending(1));
    flows.members = genesis.next();
    flows.onOrder = flows::confirmed;
    WalletSession session = session();
    assertEquals(new PaymentResult.Confirmed(flows.certificate(own), true), session.resume());
    assertNotNull(session.unfrozen());
  }

  @Test
  void advisesATopUp() throws Exception {
    var _ = freeze();
    flows.balance = 850;
    assertTrue(assertPlanRefused("INSUFFICIENT_BALANCE").contains("0.50 USD short"));
  }

  @Test
  void cannotPayAWithdrawal() throws Exception {
    var _ = freeze();
    flows.pending.add(genesis.withdrawal(ALICE, 5, 0));
    assertTrue(assertPlanRefused("WITHDRAWAL_CONFLICT").contains("meshpay committee change"));
  }

  @Test
  void needsACommitteeThatHasEnabledIt() throws Exception {
    flows.members = TestCommittee.of(1, 1, 1, 1);
    var _ = freeze();
    assertTrue(assertPlanRefused("UNFREEZE_DISABLED").contains("meshpay committee change"));
  }

  @Test
  void leavesASinglePendingPaymentAlone() throws Exception {
    flows.pending.add(leavePending(1));
    assertInstanceOf(UnfreezeResult.NotFrozen.class, session().planUnfreeze());
  }

  @ParameterizedTest
  @EnumSource(names = {"THAW_INCOMPLETE", "SEVERAL_CARRIED"})
  void dropsAThawThatIsNoLongerNeeded(ErrorCode code) throws Exception {
    var _ = freeze();
    flows.onOrder = _ -> ScriptedFlows.NO_QUORUM;
    var _ = session().unfreeze(ALICE, plan());
    flows.members = genesis.next();
    flows.history.add(flows.certificate(other));
    flows.pending.clear();
    flows.isFrozen = false;
    flows.next = 1;
    flows.onOrder = _ -> ScriptedFlows.refused(code);
    assertRefused("NUMBER_SPENT", session().resume());
    assertNull(wallet.view().thaw());
    assertEquals(List.of(other), sent());
    assertEquals(1, wallet.nextSequenceNumber());
  }

  @Test
  void secondDeviceLearnsThatItsPaymentWasMade() throws Exception {
    TransferOrder own = freeze();
    flows.history.add(flows.certificate(other));
    var _ = thawElsewhere(List.of(own, other));
    assertEquals(new PaymentResult.Confirmed(flows.certificate(own), true), session().resume());
    assertEquals(Set.of(own, other), Set.copyOf(sent()));
    assertEquals(2, wallet.nextSequenceNumber());
  }

  @Test
  void paymentThatIsThawedWhileItsRivalIsCompletedCountsAsPaid() throws Exception {
    TransferOrder own = leavePending(600);
    flows.pending.add(other);
    flows.onOrder =
        order -> {
          var _ = thawElsewhere(List.of(own, other));
          return flows.confirmed(order);
        };
    assertRefused("PAID_WITHOUT_RECEIPT", session().resume());
    assertEquals(Set.of(own, other), Set.copyOf(sent()));
    assertEquals(2, wallet.nextSequenceNumber());
  }

  @Test
  void secondDeviceLearnsThatItsPaymentWasLeftOut() throws Exception {
    TransferOrder own = freeze();
    var _ = thawElsewhere(List.of(other, genesis.order(ALICE, BOB.publicKey(), 5, 0)));
    assertRefused("NUMBER_SPENT", session().resume());
    assertFalse(sent().contains(own));
    assertNull(wallet.pendingOrder());
  }

  @Test
  void secondDeviceIsNotToldToRepeatAPaymentThatAnUnfinishedThawLists() throws Exception {
    TransferOrder own = leavePending(600);
    flows.history.add(flows.certificate(other));
    flows.next = 1;
    flows.thaws.add(ThawOrder.sign(ALICE, genesis.context(), List.of(own, other)));
    assertTrue(
        assertRefused("OUTCOME_UNKNOWN", session().resume()).message().contains("Do not repeat"));
  }

  @Test
  void anotherCertificateAloneDoesNotProveThatAPaymentFailed() throws Exception {
    var _ = leavePending(600);
    flows.history.add(flows.certificate(other));
    flows.next = 2;
    assertRefused("OUTCOME_UNKNOWN", session().resume());
  }

  @Test
  void requestPaidByAThawWithoutReceiptIsNotPaidAgain() throws Exception {
    var _ = thawElsewhere(List.of(other, genesis.order(ALICE, BOB.publicKey(), 5, 0)));
    flows.members = genesis.next();
    PaymentRequest request =
        new PaymentRequest(
            BOB.publicKey(),
            Objects.requireNonNull(flows.committee().token(TestCommittee.USD)),
            300,
            other.orderId(),
            "");
    assertRefused(
        "PAID_WITHOUT_RECEIPT",
        new RequestPayments(wallet, flows.committee(), session(other::orderId))
            .pay(ALICE, request)
            .payment());
    assertEquals(List.of(), flows.submitted);
  }
}
