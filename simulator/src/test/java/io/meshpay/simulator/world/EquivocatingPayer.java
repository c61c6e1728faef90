package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A test payer that signs several orders with one sequence number, and on request submits any order
 * that reached a quorum.
 */
final class EquivocatingPayer implements Node {
  private final SimulatedWorld world;
  private final List<TransferOrder> orders = new ArrayList<>();
  private final List<Map<Integer, SignedLeaf>> votes = new ArrayList<>();

  /** Signs orders with timestamps one microsecond apart. */
  EquivocatingPayer(SimulatedWorld world, int count) {
    this.world = world;
    Signer signer = world.scenario().signatures().signer(world.genesis().doubleSpender());
    PublicKey payee = world.genesis().wallets().getFirst().publicKey();
    for (int i = 0; i < count; i++) {
      orders.add(
          TransferOrder.sign(
              signer,
              world.genesis().committee().signingContext(),
              new UUID(0, i),
              payee,
              1,
              1 + i,
              0,
              i));
      votes.add(new TreeMap<>());
    }
  }

  @Override
  public String name() {
    return "payer";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  /** Requests an authority's vote for one of the orders. */
  void requestVote(int authority, int order) {
    send(authority, new TransferRequest(order, 1, orders.get(order)));
  }

  private void send(int authority, Message message) {
    byte[] bytes = SimulatorMessages.encode(message);
    world.checker().onRequest(bytes);
    world.sendToMember(this, authority, bytes);
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (SimulatorMessages.response(message) instanceof TransferResponse vote) {
      int order = (int) vote.requestId();
      var _ = votes.get(order).put(from.id(), vote.vote());
    }
  }

  /** Sends every available certificate to all authorities. */
  void confirm() {
    Committee committee = world.genesis().committee();
    for (int order : certified()) {
      Certificate certificate =
          Certificate.of(committee, orders.get(order), votes.get(order).values(), 0);
      for (AuthorityNode authority : world.honestAuthorities()) {
        send(authority.index(), new ConfirmationRequest(0, certificate));
      }
    }
  }

  /** Returns the orders that have a quorum of votes. */
  List<Integer> certified() {
    List<Integer> certified = new ArrayList<>();
    for (int order = 0; order < orders.size(); order++) {
      if (votes.get(order).size() >= world.genesis().committee().quorum()) {
        certified.add(order);
      }
    }
    return certified;
  }
}
