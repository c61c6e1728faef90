package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ScriptedFlows;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.ThawedPayments;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;

/** Base class for tests of one wallet's session against {@link ScriptedFlows}. */
abstract class ScriptedSessionFixture {
  static final SigningKey ALICE = TestCommittee.key(1);
  static final SigningKey BOB = TestCommittee.key(2);
  static final SigningKey FIRST_GATEWAY = TestCommittee.key(50);
  static final SigningKey SECOND_GATEWAY = TestCommittee.key(51);

  final TestCommittee genesis =
      TestCommittee.of(1, 1, 1, 1)
          .withGateways(FIRST_GATEWAY.publicKey(), SECOND_GATEWAY.publicKey())
          .withEpochs();
  final ScriptedFlows flows = new ScriptedFlows();
  final SimulatedWalletStorage storage = new SimulatedWalletStorage(new SplittableRandom(1));
  final ClientCalls calls =
      new ClientCalls(
          flows, FlowSettings.DEFAULT, () -> 0, Waiting.ASLEEP, ClientCalls.ProgressDisplay.NONE);
  Wallet wallet;

  @BeforeEach
  void confirmEveryOrder() {
    flows.members = genesis;
    flows.onOrder = flows::confirmed;
    flows.onCertificate = each -> flows.confirmed(each.order());
  }

  @BeforeEach
  void createWallet() throws Exception {
    Wallet.create(storage, ALICE, null);
    storage.close();
    wallet = Wallet.open(storage);
  }

  /** Simulates a power failure. */
  void reopen() throws Exception {
    storage.crash();
    storage.startAgain();
    wallet = Wallet.open(storage);
  }

  WalletSession session() {
    return session(UUID::randomUUID);
  }

  WalletSession session(Supplier<UUID> orderIds) {
    return new WalletSession(
        wallet,
        calls,
        () -> TestCommittee.NOW_MICROS,
        orderIds,
        "meshpay wallet resume --wallet a.wallet");
  }

  TransferOrder leavePending(long amount) throws Exception {
    return wallet.sign(
        ALICE,
        flows.committee(),
        0,
        new UUID(1, 2),
        BOB.publicKey(),
        TestCommittee.USD,
        amount,
        1_000);
  }

  List<Order> sent() throws Exception {
    return List.copyOf(ThawedPayments.sent(wallet.view().history(), _ -> true).keySet());
  }

  List<Certificate> received() throws Exception {
    return wallet.view().history().received(_ -> true);
  }

  static PaymentResult.Refused assertRefused(String code, PaymentResult result) {
    PaymentResult.Refused refused = assertInstanceOf(PaymentResult.Refused.class, result);
    assertEquals(code, refused.code(), refused.message());
    return refused;
  }
}
