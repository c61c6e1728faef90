package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * A simulated attacker with a compromised gateway key. It signs both outcomes of a withdrawal, and
 * sends each authority one of the receipts or neither.
 */
final class EquivocatingGateway implements Node {
  private static final long DELAY_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(1);

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final int gateway;
  private final Signer signer;

  EquivocatingGateway(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    gateway = random.nextInt(world.genesis().committee().gateways().size());
    signer = world.scenario().signatures().signer(world.genesis().gatewayKey(gateway));
  }

  @Override
  public String name() {
    return "equivocator";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  /**
   * Schedules an attack on a withdrawal, before or long after an honest gateway has settled or
   * voided it.
   */
  void onCertified(WithdrawalCertificate withdrawal) {
    world
        .scheduler()
        .after(
            SeededRandom.logUniform(DELAY_MICROS_MIN, 2 * world.pauseMicrosMax(), random),
            () -> equivocate(withdrawal));
  }

  private void equivocate(WithdrawalCertificate withdrawal) {
    if (!world.isInFaultPhase()) {
      return;
    }
    List<byte[]> receipts =
        List.of(sign(Outcome.SETTLED, withdrawal), sign(Outcome.VOIDED, withdrawal));
    for (int authority = 0; authority < world.epoch().members().size(); authority++) {
      if (random.nextInt(4) != 0) {
        byte[] receipt = receipts.get(random.nextInt(receipts.size()));
        world.checker().onRequest(receipt);
        world.sendToMember(this, authority, receipt);
      }
    }
  }

  private byte[] sign(Outcome outcome, WithdrawalCertificate withdrawal) {
    SigningContext context = world.genesis().committee().signingContext();
    return SimulatorMessages.encode(
        Settlement.sign(signer, context, gateway, outcome, withdrawal, 0));
  }

  @Override
  public void receive(Node from, byte[] message) {}
}
