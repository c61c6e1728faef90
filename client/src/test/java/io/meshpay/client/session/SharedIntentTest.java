package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RequestId;
import io.meshpay.client.wallet.PaymentReferences;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that devices sign one intent alike, and that a refused order does not block a wallet. */
final class SharedIntentTest extends ScriptedSessionFixture {
  private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);

  private Wallet device() throws Exception {
    SimulatedWalletStorage other = new SimulatedWalletStorage(new SplittableRandom(2));
    Wallet.create(other, ALICE, null);
    other.close();
    return Wallet.open(other);
  }

  private WalletSession session(Wallet device, long nowMicros) {
    return new WalletSession(device, calls, () -> nowMicros, UUID::randomUUID, "resume");
  }

  private void assertSignedAlike() {
    assertEquals(2, flows.submitted.size());
    assertEquals(flows.submitted.getFirst(), flows.submitted.getLast());
  }

  @Test
  void devicesWithDifferentClocksSignTheSameRefund() throws Exception {
    Certificate receipt = flows.certificate(genesis.order(BOB, ALICE.publicKey(), 300, 0));
    for (long nowMicros : List.of(DAY_MICROS, 2 * DAY_MICROS)) {
      Wallet device = device();
      var _ =
          new Refunds(device, _ -> session(device, nowMicros))
              .give(ALICE, receipt, Refunds.REST, 1);
      assertEquals(
          nowMicros,
          PaymentReferences.read(device.view().history()).signedMicros(flows.submitted.getLast()));
    }
    assertSignedAlike();
    assertEquals(receipt.order().timestampMicros(), flows.submitted.getFirst().timestampMicros());
  }

  @Test
  void devicesWithDifferentClocksSignTheSameRequest() throws Exception {
    UUID id =
        RequestId.of(
            UUID.fromString("00112233-4455-4677-8899-aabbccddeeff"), 1_800_000_000_000_001L);
    assertEquals("00112233-4455-8677-8874-736b49d20000", id.toString());
    PaymentRequest request =
        new PaymentRequest(BOB.publicKey(), flows.committee().tokens().getFirst(), 300, id, "");
    for (long nowMicros : List.of(DAY_MICROS, 2 * DAY_MICROS)) {
      Wallet device = device();
      var _ =
          new RequestPayments(device, flows.committee(), session(device, nowMicros))
              .pay(ALICE, request);
    }
    assertSignedAlike();
    assertEquals(1_800_000_000_000_000L, flows.submitted.getFirst().timestampMicros());
    assertEquals(900_000_000, RequestId.timestampMicros(UUID.randomUUID(), 1_000_000_000));
  }

  private PaymentResult withdrawIntoAFullMap() throws Exception {
    flows.onOrder =
        order ->
            order instanceof TransferOrder
                ? flows.confirmed(order)
                : ScriptedFlows.refused(ErrorCode.ACCOUNTS_FULL);
    return session().withdraw(ALICE, "desk", TestCommittee.USD, 400, DAY_MICROS);
  }

  @Test
  void refusedWithdrawalIsDropped() throws Exception {
    assertTrue(
        assertRefused("ACCOUNTS_FULL", withdrawIntoAFullMap()).message().contains("dropped"));
    reopen();
    assertNull(wallet.pendingOrder());
    assertEquals(ALICE.publicKey(), ((TransferOrder) sent().getFirst()).recipient());
    flows.next = 1;
    assertInstanceOf(
        PaymentResult.Confirmed.class,
        session().pay(ALICE, BOB.publicKey(), TestCommittee.USD, 1_000));
  }

  @Test
  void orderWithVotesIsNotAbandoned() throws Exception {
    TransferOrder pending = leavePending(600);
    flows.pending.add(pending);
    assertFalse(session().abandon(ALICE));
    assertEquals(List.of(), flows.submitted);
  }
}
