package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * A simulated attacker that tries to be paid twice: it repeatedly presents withdrawal certificates
 * to random gateways, and forwards the resulting receipts to random authorities.
 */
final class CertificateReplayer implements Node {
  private static final int REPLAYS = 3;
  private static final long DELAY_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(10);

  private final SimulatedWorld world;
  private final SplittableRandom random;

  CertificateReplayer(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  @Override
  public String name() {
    return "replayer";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  void onCertified(WithdrawalCertificate withdrawal) {
    byte[] request = SimulatorMessages.encode(new ConfirmationRequest(0, withdrawal));
    for (int i = 0; i < REPLAYS; i++) {
      long micros = SeededRandom.logUniform(DELAY_MICROS_MIN, 4 * world.pauseMicrosMax(), random);
      world.scheduler().after(micros, () -> present(request));
    }
  }

  private void present(byte[] request) {
    if (world.isInFaultPhase()) {
      world.anyGateway(random, gateway -> world.network().send(this, gateway, request));
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (from instanceof GatewayNode
        && SimulatorMessages.response(message) instanceof SettlementResponse given
        && world.isInFaultPhase()) {
      int authority = random.nextInt(world.epoch().members().size());
      world.sendToMember(this, authority, SimulatorMessages.encode(given.receipt()));
    }
  }
}
