package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A double spender who has all keys of the earlier epochs, and forges their certificates. It stays
 * within the known limits: it shows them only to nodes that have left that epoch, and forges none
 * for an order that can be carried. It also has the keys of revoked gateways.
 */
final class RetiredKeyForger implements Node {
  private static final int ATTACKS_PER_EPOCH = 3;
  private static final long DELAY_MICROS_MIN = TimeUnit.MILLISECONDS.toMicros(10);

  private final SimulatedWorld world;
  private final SplittableRandom random;

  RetiredKeyForger(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  @Override
  public String name() {
    return "forger";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  @Override
  public void receive(Node from, byte[] message) {}

  void scheduleAttacks() {
    for (int i = 0; i < ATTACKS_PER_EPOCH && world.changes().completed() > 0; i++) {
      long micros = SeededRandom.logUniform(DELAY_MICROS_MIN, world.pauseMicrosMax(), random);
      world.scheduler().after(micros, this::attack);
    }
  }

  private void attack() {
    if (!world.isInFaultPhase()) {
      return;
    }
    SimulatedEpoch newest = world.epoch();
    newest.committee().retiredGateways().forEach(gateway -> misuseGateway(newest, gateway));
    Committee retired = world.epochs().get(random.nextInt(world.changes().completed())).committee();
    Certificate forged = forge(retired, newest);
    world.checker().signed(forged.order());
    WalletNode payee = world.payee(forged);
    if (payee != null && payee.committee().epoch() > retired.epoch() && random.nextBoolean()) {
      payee.owner().offerForgery(forged);
      return;
    }
    send(
        newest,
        random.nextBoolean()
            ? new ConfirmationRequest(0, forged)
            : new RecertifyRequest(0, forged));
  }

  /** Tries to issue money, and to settle the withdrawals that have no receipt yet. */
  private void misuseGateway(SimulatedEpoch newest, int gateway) {
    Signer signer = world.scenario().signatures().signer(world.genesis().gatewayKey(gateway));
    SigningContext context = newest.committee().signingContext();
    // An order beside a carried one would be an equivocation of the gateway's honest wallet.
    if (newest.start().carried().stream()
        .noneMatch(each -> each.payer().equals(signer.publicKey()))) {
      long number = newest.start().nextSequenceNumber(signer.publicKey());
      PublicKey thief = world.genesis().doubleSpender().publicKey();
      TransferOrder order =
          TransferOrder.sign(signer, context, new UUID(0, 0), thief, 1, 1, number, 0);
      world.checker().signed(order);
      send(newest, new TransferRequest(0, newest.committee().epoch(), order));
    }
    for (Certificate certificate : world.checker().certificates()) {
      if (certificate instanceof WithdrawalCertificate withdrawal
          && world.checker().withdrawals().receipts(withdrawal.order()).isEmpty()) {
        Settlement receipt =
            Settlement.sign(signer, context, gateway, Outcome.SETTLED, withdrawal, 0);
        world.checker().withdrawals().issued(receipt);
        send(newest, receipt);
      }
    }
  }

  private void send(SimulatedEpoch newest, Message message) {
    byte[] request = SimulatorMessages.encode(message);
    for (AuthorityHost member : newest.members()) {
      if (member.authorityIn(newest) != null) {
        world.network().send(this, member, request);
      }
    }
  }

  /** The amount exceeds the payer's funds, so the order can never be certified honestly. */
  private Certificate forge(Committee retired, SimulatedEpoch newest) {
    SigningKey payer = world.genesis().doubleSpender();
    List<SigningKey> wallets = world.genesis().wallets();
    long next = newest.start().nextSequenceNumber(payer.publicKey());
    TransferOrder order =
        TransferOrder.sign(
            world.scenario().signatures().signer(payer),
            retired.signingContext(),
            new UUID(random.nextLong(), random.nextLong()),
            wallets.get(random.nextInt(wallets.size())).publicKey(),
            1,
            SimulatedGenesis.FUNDS + 1,
            random.nextInt(4) == 0 ? random.nextLong(next + 1) : next,
            0);
    List<SignedLeaf> votes = new ArrayList<>();
    for (int member = 0; member < retired.members().size(); member++) {
      Signer signer = world.signerOf(retired.members().get(member).key());
      votes.addAll(
          SignedLeaf.sign(
              signer, retired.signingContext(), Domain.VOTE_ROOT, member, List.of(order.digest())));
    }
    return Certificate.of(retired, order, votes, 0);
  }
}
