package io.meshpay.simulator.world;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A simulated payer that tries to double-spend. It signs several orders with the same sequence
 * number, some of which exceed its balance. It sends different orders to different authorities, and
 * builds certificates from any votes it gets. Where thaws are allowed, it also thaws arbitrary
 * subsets of its orders.
 */
final class DoubleSpender implements Node {
  private static final int ORDERS_PER_NUMBER = 3;

  private final SimulatedWorld world;
  private final SplittableRandom random;
  private final SigningKey key;
  private final Signer signer;
  private final VoteCollector votes;
  private final Map<Digest, Order> orders = new LinkedHashMap<>();

  /** The certificates that only a payee has seen. */
  private final List<Certificate> hidden = new ArrayList<>();

  /** The unverified acknowledgements of each thaw. */
  private final Map<Digest, Map<Integer, SignedLeaf>> acknowledgements = new HashMap<>();

  private long number;

  DoubleSpender(SimulatedWorld world, SplittableRandom random) {
    this.world = world;
    this.random = random;
    key = world.genesis().doubleSpender();
    signer = world.scenario().signatures().signer(key);
    votes = new VoteCollector(world);
  }

  @Override
  public String name() {
    return "thief";
  }

  @Override
  public int id() {
    return world.topology().attackerId();
  }

  /** Makes one randomly chosen attempt. */
  void attack() {
    Committee committee = world.epoch().committee();
    int authorities = committee.members().size();
    TransferOrder order = anyOrder();
    if (random.nextInt(4) == 0) {
      forge(authorities, order);
    }
    if (random.nextInt(4) == 0) {
      // The votes may belong to this order or to another.
      List<SignedLeaf> given = List.copyOf(votes.of(anyOrder()).values());
      send(random.nextInt(authorities), new ChainRequest(0, committee.epoch(), order, given));
    }
    if (!hidden.isEmpty() && random.nextInt(4) == 0) {
      Certificate old = hidden.get(random.nextInt(hidden.size()));
      if (old.epoch() < committee.epoch()) {
        sendToMost(
            random.nextBoolean()
                ? new RecertifyRequest(-1, old)
                : new ConfirmationRequest(-1, old));
      }
    }
    if (committee.requiresEpochs() && random.nextInt(4) == 0) {
      sendToMost(new ThawRequest(-1, committee.epoch(), signThaw(order)));
    } else if (world.has(Fault.WITHDRAWAL_CONFLICT)
        && !world.has(Fault.FULL_ACCOUNT_MAP)
        && random.nextInt(3) == 0) {
      WithdrawalOrder withdrawal =
          WithdrawalOrder.sign(
              signer,
              committee.signingContext(),
              new UUID(0, number),
              1,
              1,
              number,
              0,
              Long.MAX_VALUE,
              WithdrawalChecker.ABANDONED);
      orders.put(withdrawal.digest(), withdrawal);
      sendToMost(new WithdrawalRequest(number, committee.epoch(), withdrawal));
    } else {
      sendToMost(new TransferRequest(number, committee.epoch(), order));
    }
  }

  private void sendToMost(Message request) {
    for (int authority = 0; authority < world.epoch().members().size(); authority++) {
      if (random.nextInt(3) != 0) {
        send(authority, request);
      }
    }
  }

  private ThawOrder signThaw(TransferOrder order) {
    Set<TransferOrder> listed = new LinkedHashSet<>(List.of(order));
    for (TransferOrder other : signedOrders()) {
      if (listed.size() < ThawOrder.ORDERS_MAX && random.nextInt(4) != 0) {
        listed.add(other);
      }
    }
    ThawOrder thaw =
        ThawOrder.signMerged(signer, world.genesis().committee().signingContext(), listed);
    orders.put(thaw.digest(), thaw);
    return thaw;
  }

  /** Submits a certificate in which most votes are forged. */
  private void forge(int authorities, TransferOrder order) {
    byte[] signature = new byte[Signature.BYTES];
    signature[0] = (byte) random.nextInt();
    List<SignedLeaf> forged = new ArrayList<>();
    for (int authority = 0; authority < authorities; authority++) {
      SignedLeaf vote = votes.of(order).get(authority);
      forged.add(
          vote != null
              ? vote
              : new SignedLeaf(authority, 0, 1, Signature.of(signature), List.of()));
    }
    Certificate certificate =
        new TransferCertificate(world.epoch().committee().epoch(), order, forged);
    send(random.nextInt(authorities), new ConfirmationRequest(-1, certificate));
  }

  /** Returns the transfers with the current sequence number. */
  private List<TransferOrder> signedOrders() {
    return orders.values().stream()
        .filter(order -> order instanceof TransferOrder && order.sequenceNumber() == number)
        .map(TransferOrder.class::cast)
        .toList();
  }

  private TransferOrder anyOrder() {
    List<TransferOrder> known = signedOrders();
    return known.size() < ORDERS_PER_NUMBER || random.nextInt(4) == 0
        ? sign()
        : known.get(random.nextInt(known.size()));
  }

  private TransferOrder sign() {
    List<SigningKey> victims = world.genesis().wallets();
    PublicKey victim = victims.get(random.nextInt(victims.size())).publicKey();
    UUID id = new UUID(random.nextLong(), random.nextLong());
    List<TransferOrder> known = signedOrders();
    if (world.has(Fault.DUPLICATE_ORDERS) && !known.isEmpty() && random.nextBoolean()) {
      id = known.getLast().orderId();
      victim = known.getLast().recipient();
    }
    TransferOrder order =
        TransferOrder.sign(
            signer,
            world.genesis().committee().signingContext(),
            id,
            victim,
            1,
            SeededRandom.logUniform(1, 2 * SimulatedGenesis.FUNDS, random),
            number,
            random.nextLong(Long.MAX_VALUE));
    orders.put(order.digest(), order);
    return order;
  }

  private void send(int authority, Message request) {
    byte[] message = SimulatorMessages.encode(request);
    world.checker().onRequest(message);
    world.sendToMember(this, authority, message);
  }

  @Override
  public void receive(Node from, byte[] message) {
    switch (SimulatorMessages.decodeOrNull(message)) {
      case TransferResponse vote -> count(vote.orderDigest(), vote.vote());
      case WithdrawalResponse vote -> count(vote.orderDigest(), vote.vote());
      case ConfirmationResponse given
          when orders.get(given.orderDigest()) instanceof ThawOrder thaw ->
          requestReceipts(thaw, given.acknowledgement());
      case ErrorMessage refusal
          when refusal.code() == ErrorCode.SEQUENCE_ALREADY_USED
              && refusal.requestId() == number
              && world.epoch().isHonest(from) ->
          number++;
      case null, default -> {}
    }
  }

  private void count(Digest digest, SignedLeaf vote) {
    Order order = orders.get(digest);
    Certificate certificate = order == null ? null : votes.add(order, vote);
    if (certificate == null) {
      return;
    }
    world.checker().certified(certificate);
    WalletNode payee = world.payee(certificate);
    if (!(order instanceof ThawOrder)
        && world.has(Fault.HIDDEN_CERTIFICATES)
        && random.nextInt(4) != 0) {
      hidden.add(certificate);
      if (payee != null) {
        payee.owner().acceptOffline(certificate);
      }
      return;
    }
    if (certificate instanceof ThawCertificate thaw) {
      // Votes are no proof that the thaw is final.
      sendToMost(new ThawReceiptRequest(-1, 0, thaw));
    } else {
      number = Math.max(number, certificate.order().sequenceNumber() + 1);
    }
    for (int authority = 0; authority < world.epoch().members().size(); authority++) {
      if (random.nextBoolean()) {
        send(authority, new ConfirmationRequest(-1, certificate));
      }
    }
  }

  /** Asks for the certificates of a thaw's orders, with or without a quorum of acknowledgements. */
  private void requestReceipts(ThawOrder thaw, SignedLeaf acknowledgement) {
    Map<Integer, SignedLeaf> given =
        acknowledgements.computeIfAbsent(thaw.digest(), _ -> new TreeMap<>());
    if (given.put(acknowledgement.authority(), acknowledgement) == null) {
      long epoch = world.epoch().committee().epoch();
      ThawCertificate proof = new ThawCertificate(epoch, thaw, List.copyOf(given.values()));
      int index = random.nextInt(thaw.orders().size());
      sendToMost(
          random.nextBoolean()
              ? new ThawReceiptRequest(-1, index, proof)
              : new TransferRequest(-1, epoch, thaw.orders().get(index)));
    }
  }
}
