package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import io.meshpay.state.rules.QuotaSettings;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A simulated attacker that passes the same money along fresh keys for as long as it gets votes,
 * and checks that the authorities' quotas end this. It first gives away most of its money, and with
 * it all but a few units of quota, which keeps the run short.
 */
final class CentRecycler implements Node {
  /** So tight that honest wallets wait in the shared queues too, and must still finish. */
  static final QuotaSettings QUOTAS = new QuotaSettings(1, 500_000, 0, 20_000, 0, 5_000_000);

  private static final long KEPT_MONEY = 1;
  private static final int KEPT_SPARE_UNITS = 7;
  private static final int LANES = 2;
  private static final int ENTRIES_PER_ACCOUNT = 3;

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final VoteCollector votes;
  private SigningKey payee = SimulatedGenesis.SPAMMER;
  private TransferOrder order;
  private @Nullable Certificate funding;
  private int accounts = -1;

  CentRecycler(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    votes = new VoteCollector(world);
    PublicKey sink = world.keys().fresh().publicKey();
    order = sign(SimulatedGenesis.SPAMMER, sink, SimulatedGenesis.FUNDS - KEPT_MONEY, 0);
  }

  @Override
  public String name() {
    return "recycler";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  private TransferOrder sign(SigningKey payer, PublicKey recipient, long amount, long number) {
    return TransferOrder.sign(
        world.scenario().signatures().signer(payer),
        world.genesis().committee().signingContext(),
        new UUID(random.nextLong(), random.nextLong()),
        recipient,
        1,
        amount,
        number,
        0);
  }

  /** Shows the last certificate, and requests the votes that the current order is still missing. */
  void requestVotes() {
    if (!world.isInFaultPhase()) {
      return;
    }
    if (funding != null) {
      send(new ConfirmationRequest(0, funding));
    }
    send(new TransferRequest(0, world.epoch().committee().epoch(), order));
  }

  private void send(Message request) {
    byte[] message = SimulatorMessages.encode(request);
    world.checker().onRequest(message);
    for (int authority = 0; authority < world.epoch().members().size(); authority++) {
      if (!votes.hasVote(order, authority)) {
        world.sendToMember(this, authority, message);
      }
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (world.isInFaultPhase()
        && SimulatorMessages.isResponse(message)
        && SimulatorMessages.response(message) instanceof TransferResponse vote
        && vote.orderDigest().equals(order.digest())) {
      Certificate certificate = votes.add(order, vote.vote());
      if (certificate != null) {
        passOn(certificate);
      }
    }
  }

  private void passOn(Certificate certificate) {
    if (++accounts > accountsMax()) {
      throw Invariant.BOUNDED_QUOTA.violation(
          "one unit of money has created %d accounts, but its quota allows %d"
              .formatted(accounts, accountsMax()));
    }
    funding = certificate;
    votes.clear();
    SigningKey payer = payee;
    payee = world.keys().fresh();
    order = sign(payer, payee.publicKey(), KEPT_MONEY, accounts == 0 ? 1 : 0);
    requestVotes();
  }

  /**
   * An honest authority votes for the spare units, one more in each later epoch, and the turns that
   * have come. More than half of the honest voting power is behind each certificate.
   */
  private long accountsMax() {
    long turns = world.scheduler().nowMicros() / QUOTAS.sharedEntryMicros() / ENTRIES_PER_ACCOUNT;
    return 2 * (KEPT_SPARE_UNITS + world.epochs().size() - 1 + LANES * turns);
  }
}
