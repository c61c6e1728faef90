package io.meshpay.simulator.world;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RequestId;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * An account that its owner uses on two devices. Both pay at the same moment, so the votes can
 * split and freeze the account, which each device then tries to unfreeze.
 */
final class SharedAccount {
  /** Small enough that the balance covers every thaw. */
  private static final long AMOUNT_MAX = SimulatedGenesis.FUNDS / 20;

  private static final long RETRY_MICROS = TimeUnit.MILLISECONDS.toMicros(5);

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final List<WalletOwner> devices;

  SharedAccount(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    devices =
        world.wallets().stream().map(WalletNode::owner).filter(WalletOwner::isShared).toList();
  }

  void start() {
    boolean splitsWithdrawal =
        world.has(Fault.WITHDRAWAL_CONFLICT)
            && world.changes().count() > 0
            && !world.genesis().committee().gateways().isEmpty();
    if (splitsWithdrawal) {
      world.scheduler().after(RETRY_MICROS, this::splitWithWithdrawal);
      world
          .changes()
          .inEveryEpoch(_ -> {
            if (world.changes().completed() == 1) {
              devices.getFirst().unfreezeNow();
            }
          });
      return;
    }
    if (world.changes().count() == 0 || random.nextBoolean()) {
      long micros = SeededRandom.logUniform(RETRY_MICROS, world.pauseMicrosMax(), random);
      world.scheduler().after(micros, this::payOnBoth);
    }
    world.changes().beforeEveryChange(this::payOnBoth);
  }

  /**
   * Lost copies of the wallet offer a withdrawal to half of the members, and another order to the
   * rest. Only a change and a thaw can help.
   */
  private void splitWithWithdrawal() {
    if (world.changes().completed() > 0) {
      return;
    }
    Committee committee = world.genesis().committee();
    Signer signer = world.scenario().signatures().signer(SimulatedGenesis.SHARED_ACCOUNT);
    int token = committee.tokens().getFirst().id();
    IntFunction<Order> withdrawal =
        amount ->
            WithdrawalOrder.sign(
                signer,
                committee.signingContext(),
                new UUID(0, amount),
                token,
                amount,
                0,
                0,
                Long.MAX_VALUE,
                WithdrawalChecker.ABANDONED);
    Order rival =
        random.nextBoolean()
            ? withdrawal.apply(2)
            : TransferOrder.sign(
                signer,
                committee.signingContext(),
                new UUID(0, 2),
                world.genesis().wallets().getLast().publicKey(),
                token,
                2,
                0,
                0);
    WalletNode device = world.wallets().getLast();
    for (int member = 0; member < committee.members().size(); member++) {
      byte[] request =
          SimulatorMessages.encode(
              SimulatorMessages.voteRequest(
                  committee.epoch(), member % 2 == 0 ? withdrawal.apply(1) : rival));
      world.checker().onRequest(request);
      world.sendToMember(device, member, request);
    }
  }

  /**
   * Both pay one request, or one order id with their own clocks and amounts, as released wallets
   * do.
   */
  private void payOneIntent(PublicKey payee, Token token) {
    UUID id = RequestId.of(new UUID(random.nextLong(), random.nextLong()), 0);
    boolean isRequest = random.nextBoolean();
    if (isRequest) {
      world.checker().intended(id);
    }
    long amount = 2 + random.nextLong(AMOUNT_MAX - 1);
    for (WalletOwner device : devices) {
      device.payNow(
          new PaymentRequest(payee, token, isRequest ? amount : amount - random.nextInt(2), id, ""),
          isRequest);
    }
  }

  /** A transfer that races with a thaw can stall both until the next epoch, a known limit. */
  private void payOnBoth() {
    if (!devices.stream().allMatch(WalletOwner::hasFinished)) {
      return;
    }
    List<SigningKey> payees = world.genesis().wallets();
    if (world.has(Fault.DUPLICATE_ORDERS)) {
      payOneIntent(
          payees.get(random.nextInt(payees.size())).publicKey(),
          world.genesis().committee().tokens().getFirst());
      return;
    }
    for (WalletOwner device : devices) {
      device.payNow(
          new PlannedPayment(
              payees.get(random.nextInt(payees.size())).publicKey(),
              world.genesis().committee().tokens().getFirst(),
              1 + random.nextLong(AMOUNT_MAX)));
    }
  }
}
