package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.SplittableRandom;
import java.util.UUID;

/**
 * A simulated attacker that fills the authorities' account maps by paying one unit to each of many
 * new accounts. When an authority first reports a full map, this node sends a gateway credit to
 * another new account, to check that the authorities have reserved capacity for credits.
 */
final class AccountSpammer implements Node {
  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final VoteCollector votes;
  private TransferOrder order;
  private boolean isCrediting;
  private boolean hasFinished;

  AccountSpammer(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    votes = new VoteCollector(world);
    order = sign(SimulatedGenesis.SPAMMER, 0);
  }

  @Override
  public String name() {
    return "spammer";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  private TransferOrder sign(SigningKey payer, long sequenceNumber) {

    return TransferOrder.sign(
        world.scenario().signatures().signer(payer),
        world.genesis().committee().signingContext(),
        new UUID(random.nextLong(), random.nextLong()),
        world.keys().fresh().publicKey(),
        1,
        1,
        sequenceNumber,
        0);
  }

  /** Requests the votes that the current order is still missing. */
  void requestVotes() {
    if (!hasFinished && world.isInFaultPhase()) {
      send(new TransferRequest(requestId(), world.epoch().committee().epoch(), order));
    }
  }

  private long requestId() {
    return order.orderId().getLeastSignificantBits();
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
    if (hasFinished || !world.isInFaultPhase() || !SimulatorMessages.isResponse(message)) {
      return;
    }
    switch (SimulatorMessages.response(message)) {
      case TransferResponse vote when vote.orderDigest().equals(order.digest()) ->
          count(vote.vote());
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.ACCOUNTS_FULL && refusal.requestId() == requestId() ->
          onFull(from);
      default -> {}
    }
  }

  private void count(SignedLeaf vote) {
    Certificate certificate = votes.add(order, vote);
    if (certificate != null) {
      votes.clear();
      send(new ConfirmationRequest(0, certificate));
      hasFinished = isCrediting;
      order = sign(SimulatedGenesis.SPAMMER, order.sequenceNumber() + 1);
      requestVotes();
    }
  }

  private void onFull(Node authority) {
    if (!isCrediting) {
      isCrediting = true;
      votes.clear();
      order = sign(world.genesis().gatewayKey(1), 0);
      requestVotes();
    } else if (world.epochs().stream().allMatch(epoch -> epoch.isHonest(authority))) {
      throw Invariant.RESERVED_CAPACITY.violation(
          authority.name() + " has no capacity for a gateway's credit");
    }
  }
}
