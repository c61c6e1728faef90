package io.meshpay.simulator.world;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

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
    if (world.changes().count() == 0 || random.nextBoolean()) {
      long micros = SeededRandom.logUniform(RETRY_MICROS, world.pauseMicrosMax(), random);
      world.scheduler().after(micros, this::payOnBoth);
    }
    world.changes().beforeEveryChange(this::payOnBoth);
  }

  /** A transfer that races with a thaw can stall both until the next epoch, a known limit. */
  private void payOnBoth() {
    if (!devices.stream().allMatch(WalletOwner::hasFinished)) {
      return;
    }
    List<SigningKey> payees = world.genesis().wallets();
    for (WalletOwner device : devices) {
      device.payNow(
          new PlannedPayment(
              payees.get(random.nextInt(payees.size())).publicKey(),
              world.genesis().committee().tokens().getFirst(),
              1 + random.nextLong(AMOUNT_MAX)));
    }
  }
}
