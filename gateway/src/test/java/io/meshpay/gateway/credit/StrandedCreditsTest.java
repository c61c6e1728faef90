package io.meshpay.gateway.credit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what happens to the credit that a gateway was paying when it was revoked. */
final class StrandedCreditsTest {
  private static final SigningKey REVOKED = TestCommittee.key(50);
  private static final PublicKey PAYEE = TestCommittee.key(1).publicKey();
  private static final String OTHER_GATEWAY = Address.format(TestCommittee.key(51).publicKey());

  private final TestCommittee genesis =
      TestCommittee.of(1, 1, 1, 1).withGateways(REVOKED.publicKey());
  private final TestCommittee current =
      genesis.next(genesis.committee().gateways(), Set.of(0), genesis.committee().tokens());
  private final TransferOrder credit =
      TransferOrder.sign(
          REVOKED, genesis.context(), CreditOrderId.of("a"), PAYEE, TestCommittee.USD, 500, 0, 1);
  @TempDir private Path folder;
  private PrimaryLedger ledger;

  @BeforeEach
  void assignCredit() throws Exception {
    ledger = LedgerTemplate.openFile(folder.resolve("ledger"), () -> 1);
    var _ = ledger.book(List.of(new Credit("a", Address.format(PAYEE), "USD", 500, "")));
    assertTrue(
        ledger.assign(
            ledger.owed(OTHER_GATEWAY, 1).getFirst().id(), Address.format(REVOKED.publicKey()), 0));
  }

  @AfterEach
  void closeLedger() {
    ledger.close();
  }

  /** Recovers against a committee that reports this state of the revoked gateway's account. */
  private void recover(long next, List<Order> pending, List<ExecutedPayment> history)
      throws Exception {
    QueryOutcome.Answered state =
        new QueryOutcome.Answered(REVOKED.publicKey(), true, next, List.of(), pending, 4);
    StrandedCredits.recover(
        ledger,
        FixedMesh.reporting(current.committee(), state, history),
        current.committee().gateways().getFirst());
  }

  private List<ExecutedPayment> executed(TransferOrder order) {
    return List.of(new ExecutedPayment(1, genesis.certificate(order, 0, 1, 2)));
  }

  private void assertCredit(boolean isPaid, boolean isReleased) throws Exception {
    assertEquals(isPaid, Objects.requireNonNull(ledger.find("a")).paidMillis() != null);
    assertEquals(isReleased, !ledger.owed(OTHER_GATEWAY, 1).isEmpty());
  }

  @Test
  void orderThatWasNotCarriedIsReleased() throws Exception {
    recover(0, List.of(), List.of());
    assertCredit(false, true);
  }

  @Test
  void carriedOrderIsAwaitedAndRecorded() throws Exception {
    recover(0, List.of(credit), List.of());
    assertCredit(false, false);
    recover(1, List.of(), executed(credit));
    assertCredit(true, false);
  }

  @Test
  void unknownOutcomeIsNotGuessed() throws Exception {
    recover(1, List.of(), List.of());
    assertCredit(false, false);
  }

  @Test
  void numberThatAThiefUsedIsReleased() throws Exception {
    recover(1, List.of(), executed(genesis.order(REVOKED, TestCommittee.key(2).publicKey(), 9, 0)));
    assertCredit(false, true);
  }
}
