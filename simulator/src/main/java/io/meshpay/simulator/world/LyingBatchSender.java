package io.meshpay.simulator.world;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.BatchMessage.Confirmation;
import io.meshpay.simulator.engine.BatchMessage.RootSignature;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A Byzantine sender of batches, whose payers equivocate. It mixes valid, conflicting, forged and
 * uncovered orders, gives members different batches, and falsifies, withholds and replays
 * confirmations.
 */
final class LyingBatchSender implements Node {
  private static final int ORDERS_MAX = 4;

  /** What a signature on a root is about. */
  private record Subset(long epoch, List<TransferOrder> orders) {}

  private final SimulatedWorld world;
  private final SplittableRandom random;

  /** The valid orders that the payers have signed. */
  private final Map<OrderNumber, List<TransferOrder>> signed = new HashMap<>();

  private final Map<Long, BatchMessage.Transfers> batches = new HashMap<>();

  /** Unverified, by authority. */
  private final Map<Subset, SortedMap<Integer, RootSignature>> signatures = new HashMap<>();

  private final List<Confirmation> genuine = new ArrayList<>();

  LyingBatchSender(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  @Override
  public String name() {
    return "liar";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  /** Sends a batch to most members, or replays a confirmation of any epoch. */
  void attack() {
    if (!genuine.isEmpty() && SeededRandom.oneIn(3, random)) {
      sendToMost(genuine.get(random.nextInt(genuine.size())));
      return;
    }
    BatchMessage.Transfers batch = newBatch();
    for (int member = 0; member < world.epoch().members().size(); member++) {
      batch = SeededRandom.oneIn(12, random) ? newBatch() : batch;
      send(member, batch);
    }
  }

  private BatchMessage.Transfers newBatch() {
    List<TransferOrder> orders =
        Stream.generate(this::anyOrder).limit(1 + random.nextInt(ORDERS_MAX)).toList();
    var batch =
        new BatchMessage.Transfers(random.nextLong(), world.epoch().committee().epoch(), orders);
    batches.put(batch.requestId(), batch);
    return batch;
  }

  /** Returns an order with its payer's lowest sequence number that has no certificate. */
  TransferOrder anyOrder() {
    List<SigningKey> payers = SimulatedGenesis.EQUIVOCATING_BATCH_PAYERS;
    SigningKey payer = payers.get(random.nextInt(payers.size()));
    long number = 0;
    while (!world.checker().certificates(new OrderNumber(payer.publicKey(), number)).isEmpty()) {
      number++;
    }
    List<TransferOrder> rivals =
        signed.computeIfAbsent(new OrderNumber(payer.publicKey(), number), _ -> new ArrayList<>());
    if (rivals.isEmpty() || SeededRandom.oneIn(5, random)) {
      rivals.add(BatchSender.sign(world, payer, 1 + random.nextInt(5), number, random));
    }
    TransferOrder order = rivals.get(random.nextInt(rivals.size()));
    return switch (random.nextInt(10)) {
      case 0 -> ByzantineAuthority.withOtherAmount(order);
      case 1 -> BatchSender.sign(world, payer, 2 * SimulatedGenesis.FUNDS, number, random);
      default -> order;
    };
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (BatchMessage.decodeOrNull(message) instanceof BatchMessage.Response response
        && batches.containsKey(response.requestId())) {
      BatchMessage.Transfers batch = batches.get(response.requestId());
      var accepted = BatchMessage.accepted(batch.orders(), response.refusals());
      int authority = world.epoch(batch.epoch()).indexOf(from);
      if (!accepted.isEmpty() && authority >= 0) {
        onSignature(batch, accepted, new RootSignature(authority, response.signature()));
      }
    }
  }

  private void onSignature(
      BatchMessage.Transfers batch, List<TransferOrder> accepted, RootSignature signature) {
    Committee committee = world.epoch(batch.epoch()).committee();
    SortedMap<Integer, RootSignature> given =
        signatures.computeIfAbsent(new Subset(batch.epoch(), accepted), _ -> new TreeMap<>());
    if (given.put(signature.authority(), signature) != null) {
      return;
    }
    List<RootSignature> signers = List.copyOf(given.values());
    Confirmation whole = confirmation(batch.epoch(), accepted, signers, accepted);
    boolean isQuorum = VoteCollector.isQuorum(committee, given.keySet());
    if (isQuorum || random.nextBoolean()) {
      send(random.nextInt(world.epoch().members().size()), falsify(whole, batch.orders()));
    }
    if (isQuorum) {
      world.checker().batches().onRequest(whole); // Its certificates exist, even if it is withheld.
      genuine.add(whole);
      if (random.nextBoolean()) {
        sendToMost(
            random.nextBoolean()
                ? whole
                : confirmation(batch.epoch(), accepted, signers, List.of()));
      }
    }
  }

  /**
   * Changes one part of a confirmation, which may already have too few signatures.
   *
   * @param asked the whole batch, including the refused orders
   */
  private Confirmation falsify(Confirmation whole, List<TransferOrder> asked) {
    List<RootSignature> signers = new ArrayList<>(whole.signatures());
    List<TransferOrder> orders = new ArrayList<>(whole.orders());
    long epoch = whole.epoch();
    int signer = random.nextInt(signers.size());
    int authority = signers.get(signer).authority();
    switch (random.nextInt(9)) {
      case 0 -> signers.remove(signer);
      case 1 -> signers.addAll(signer, Collections.nCopies(2, signers.get(signer)));
      case 2, 3 -> signers.set(signer, new RootSignature(authority, orders.getFirst().signature()));
      case 4 ->
          signers.add(
              new RootSignature(
                  random.nextInt(Scenario.AUTHORITIES_MAX), signers.getFirst().signature()));
      case 5 -> epoch += random.nextBoolean() ? 1 : -1;
      case 6 -> orders = asked;
      case 7 -> orders.set(random.nextInt(orders.size()), anyOrder());
      default -> {
        // Either the root or the orders are not those that the members have signed.
        List<TransferOrder> other = Stream.generate(this::anyOrder).limit(orders.size()).toList();
        return random.nextBoolean()
            ? confirmation(epoch, orders, signers, other)
            : confirmation(epoch, other, signers, orders);
      }
    }
    return confirmation(epoch, orders, signers, random.nextInt(3) == 0 ? List.of() : orders);
  }

  private Confirmation confirmation(
      long epoch,
      List<TransferOrder> named,
      List<RootSignature> signers,
      List<TransferOrder> included) {
    Digest root = BatchMessage.tree(BatchMessage.digests(named)).root();
    return new Confirmation(random.nextLong(), epoch, named.size(), root, signers, included);
  }

  private void sendToMost(Confirmation confirmation) {
    for (int member = 0; member < world.epoch().members().size(); member++) {
      if (random.nextInt(4) != 0) {
        send(member, confirmation);
      }
    }
  }

  private void send(int member, BatchMessage.Request request) {
    byte[] message = request.encode();
    world.checker().onRequest(message);
    world.sendToMember(this, member, message);
  }
}
