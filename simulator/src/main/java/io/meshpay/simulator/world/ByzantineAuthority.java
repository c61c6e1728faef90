package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Balance;
import io.meshpay.protocol.message.ChainRequest;
import io.meshpay.protocol.message.ChainResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ConflictRequest;
import io.meshpay.protocol.message.ConflictResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem.EquivocationProof;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.RecertifyRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.message.ThawReceiptRequest;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.message.WithdrawalResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.simulator.engine.BatchMessage;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.BatchEvent;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A simulated Byzantine authority. It holds a valid committee key and deviates from the protocol in
 * randomly chosen ways.
 */
final class ByzantineAuthority {
  /** How the authority reacts to a request. */
  enum Behaviour {
    SILENCE,

    /** Votes for every order and acknowledges every certificate. */
    ACCEPT_ALL,

    /** Returns a signature over a different digest. */
    WRONG_SIGNATURE,

    /** Signs the digest as part of a batch, but returns an invalid Merkle proof. */
    FORGED_PATH,

    /** Accepts the request after a long random delay. */
    DELAY,

    /** Refuses with a random error code. */
    REFUSAL,

    /** Replays an earlier response. */
    REPLAY,

    /** Replays many earlier responses. */
    FLOOD,

    GARBAGE
  }

  private static final int FLOOD_MESSAGES = 30;

  private final SimulatedWorld world;
  private final AuthorityHost host;
  private final Committee committee;
  private final int index;
  private final SplittableRandom random;
  private final Signer signer;
  private final Behaviour[] behaviours;
  private final List<byte[]> sentResponses = new ArrayList<>();
  private final List<TransferOrder> orders = new ArrayList<>();
  private final ByzantineChangeMember changes;

  ByzantineAuthority(
      SimulatedWorld world, SimulatedEpoch epoch, AuthorityHost host, SplittableRandom random) {
    this.world = world;
    this.host = host;
    committee = epoch.committee();
    index = epoch.indexOf(host);
    this.random = random;
    signer = world.signerOf(committee.members().get(index).key());
    changes = new ByzantineChangeMember(committee, signer, orders, random.split());
    Behaviour[] all = Behaviour.values();
    behaviours =
        random
            .ints(1 + random.nextInt(3), 0, all.length)
            .mapToObj(i -> all[i])
            .toArray(Behaviour[]::new);
  }

  /** Returns the index in the committee. */
  int index() {
    return index;
  }

  ByzantineChangeMember changes() {
    return changes;
  }

  /**
   * Handles a message in a run with changes, in which the member also runs production code to have
   * a plausible state. Returns whether that code gets the message, too.
   */
  boolean receiveOrPass(Node from, byte[] message) {
    if (BatchMessage.decodeOrNull(message) instanceof BatchMessage.Request batch
        && random.nextInt(4) != 0) {
      receive(from, message);
      return batch instanceof BatchMessage.Confirmation;
    }
    Message decoded = SimulatorMessages.decodeOrNull(message);
    boolean isFromAccomplice = from instanceof AuthorityHost other && other.isByzantine();
    if (decoded == null
        || decoded instanceof Message.Response
        || isFromAccomplice
        || random.nextInt(4) == 0) {
      return true;
    }
    if (decoded instanceof TransferRequest asked) {
      orders.add(asked.order());
    }
    receive(from, message);
    return !(decoded instanceof Message.Request)
        || decoded instanceof ConfirmationRequest
        || decoded instanceof Settlement;
  }

  void receive(Node from, byte[] message) {
    switch (behaviours[random.nextInt(behaviours.length)]) {
      case SILENCE -> {}
      case ACCEPT_ALL -> answer(from, message, Behaviour.ACCEPT_ALL);
      case WRONG_SIGNATURE -> answer(from, message, Behaviour.WRONG_SIGNATURE);
      case FORGED_PATH -> answer(from, message, Behaviour.FORGED_PATH);
      case DELAY ->
          world
              .scheduler()
              .after(
                  random.nextLong(world.pauseMicrosMax()),
                  () -> answer(from, message, Behaviour.ACCEPT_ALL));
      case REFUSAL -> answer(from, message, Behaviour.REFUSAL);
      case REPLAY -> replay(from, 1);
      case FLOOD -> replay(from, FLOOD_MESSAGES);
      case GARBAGE -> {
        byte[] nonsense = message.clone();
        for (int i = random.nextInt(4); i >= 0; i--) {
          nonsense[random.nextInt(nonsense.length)] = (byte) random.nextInt();
        }
        world.network().send(host, from, nonsense);
      }
    }
  }

  private void replay(Node to, int times) {
    for (int i = 0; i < times && !sentResponses.isEmpty(); i++) {
      byte[] response = sentResponses.get(random.nextInt(sentResponses.size()));
      // An authority answers a batch response with an error, which would start the next flood.
      if (!(to instanceof AuthorityHost) || SimulatorMessages.isResponse(response)) {
        world.network().send(host, to, response);
      }
    }
  }

  private void answer(Node from, byte[] bytes, Behaviour behaviour) {
    if (BatchMessage.decodeOrNull(bytes) instanceof BatchMessage.Request batch) {
      world.checker().batches().count(BatchEvent.BYZANTINE_RESPONSE);
      boolean isError = behaviour == Behaviour.REFUSAL && random.nextBoolean();
      respond(
          from,
          isError
              ? SimulatorMessages.encode(
                  requireNonNull(SimulatorMessages.refusal(bytes, anyCode())))
              : answerBatch(batch, behaviour).encode());
      return;
    }
    Message message;
    try {
      message = MessageCodec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      throw Invariant.NO_EXCEPTION.violation(from.name() + " sent a malformed message", e);
    }
    if (message instanceof TransferRequest asked) {
      orders.add(asked.order());
    }
    if (message instanceof Heartbeat heard) {
      world.network().send(host, from, SimulatorMessages.encode(beat(heard, behaviour)));
      if (!orders.isEmpty()) {
        world.network().send(host, from, SimulatorMessages.encode(accusePayer(behaviour)));
      }
    } else if (message instanceof Message.Request request) {
      respond(
          from,
          SimulatorMessages.encode(
              behaviour == Behaviour.REFUSAL ? refusal(request) : acceptAll(request, behaviour)));
    }
  }

  private void respond(Node to, byte[] response) {
    sentResponses.add(response);
    world.network().send(host, to, response);
  }

  /**
   * Refuses any orders, also some that the batch does not have, and states any limit. Only {@link
   * Behaviour#ACCEPT_ALL} and {@link Behaviour#REFUSAL} sign the orders that remain.
   */
  private BatchMessage answerBatch(BatchMessage.Request request, Behaviour behaviour) {
    SortedMap<Integer, ErrorCode> refusals = new TreeMap<>();
    while (behaviour != Behaviour.ACCEPT_ALL && random.nextInt(3) != 0) {
      refusals.put(random.nextInt(request.size() + 1), anyCode());
    }
    List<TransferOrder> asked = world.checker().batches().ordersOf(request);
    orders.addAll(asked);
    List<TransferOrder> signed =
        switch (behaviour) {
          case WRONG_SIGNATURE -> List.of();
          case FORGED_PATH -> asked.stream().filter(_ -> random.nextBoolean()).toList();
          default -> BatchMessage.accepted(asked, refusals);
        };
    Domain domain =
        request instanceof BatchMessage.Transfers ? Domain.VOTE_ROOT : Domain.ACKNOWLEDGEMENT_ROOT;
    List<Digest> leaves =
        signed.isEmpty() ? List.of(committee.id()) : BatchMessage.leaves(request, signed);
    return new BatchMessage.Response(
        request.requestId(),
        random.nextInt(4) == 0 ? random.nextInt(8) : BatchShape.ORDERS_MAX,
        sign(domain, leaves).getFirst().rootSignature(),
        refusals);
  }

  /** Accuses a payer of equivocation with a proof that is forged or, by chance, genuine. */
  private Gossip accusePayer(Behaviour behaviour) {
    TransferOrder order = orders.get(random.nextInt(orders.size()));
    TransferOrder other =
        random.nextBoolean() ? orders.get(random.nextInt(orders.size())) : withOtherAmount(order);
    long epoch = committee.epoch() + (behaviour == Behaviour.REFUSAL ? 1 : 0);
    return new Gossip(epoch, index, List.of(new EquivocationProof(order, other)));
  }

  /** Returns an order that its payer has not signed. */
  static TransferOrder withOtherAmount(TransferOrder order) {
    return new TransferOrder(
        order.orderId(),
        order.sender(),
        order.recipient(),
        order.token(),
        order.amount() + 1,
        order.sequenceNumber(),
        order.timestampMicros(),
        order.signature());
  }

  /**
   * Returns a heartbeat with a random journal position, and either the peer's state digest or a
   * false digest.
   */
  private Heartbeat beat(Heartbeat heard, Behaviour behaviour) {
    long position = SeededRandom.logUniform(1, Long.MAX_VALUE, random);
    Digest state = random.nextBoolean() ? heard.stateDigest() : Digest.of(new byte[Digest.BYTES]);
    Heartbeat unsigned = beat(heard, position, state, Signature.of(new byte[Signature.BYTES]));
    byte[] message = committee.signingContext().message(Domain.HEARTBEAT, unsigned.signedBody());
    return behaviour == Behaviour.WRONG_SIGNATURE
        ? unsigned
        : beat(heard, position, state, signer.sign(message));
  }

  private Heartbeat beat(Heartbeat heard, long position, Digest state, Signature signature) {
    long counter = heard.counter();
    return new Heartbeat(heard.epoch(), index, counter, counter, position, state, signature);
  }

  private Message refusal(Message.Request request) {
    return new ErrorMessage(
        request.requestId(), anyCode(), request.templateId(), random.nextInt(5));
  }

  private ErrorCode anyCode() {
    ErrorCode[] codes = ErrorCode.values();
    return codes[random.nextInt(codes.length)];
  }

  private Message acceptAll(Message.Request request, Behaviour behaviour) {
    return switch (request) {
      case TransferRequest asked -> vote(asked, asked.order(), behaviour);
      case WithdrawalRequest asked -> vote(asked, asked.order(), behaviour);
      case ThawRequest asked -> vote(asked, asked.order(), behaviour);
      case RecertifyRequest asked -> vote(asked, asked.certificate().order(), behaviour);
      case ThawReceiptRequest asked ->
          vote(asked, asked.acknowledged().order().orders().get(asked.index()), behaviour);
      case ConflictRequest asked -> claimConflict(asked);
      case Settlement asked -> {
        Digest digest = asked.digest();
        yield new ConfirmationResponse(
            asked.requestId(),
            digest,
            sign(Domain.ACKNOWLEDGEMENT_ROOT, new LeafHash().acknowledgement(digest), behaviour));
      }
      case ConfirmationRequest asked -> {
        Digest digest = asked.certificate().order().digest();
        yield new ConfirmationResponse(
            asked.requestId(),
            digest,
            sign(Domain.ACKNOWLEDGEMENT_ROOT, new LeafHash().acknowledgement(digest), behaviour));
      }
      case ChainRequest asked -> endChain(asked, behaviour);
      case AccountInfoRequest asked -> {
        Balance rich = new Balance(1, BigInteger.valueOf(random.nextInt(2000)), BigInteger.ZERO);
        AccountInfo info =
            new AccountInfo(
                asked.requestId(), asked.account(), random.nextInt(5), List.of(rich), null);
        yield new AccountInfoResponse(
            sign(Domain.ACCOUNT_INFO_ROOT, new LeafHash().accountInfo(info.toBytes()), behaviour),
            info);
      }
      case ExecutionsRequest asked -> {
        PublicKey account = world.genesis().wallets().getFirst().publicKey();
        yield new ExecutionsResponse(
            asked.requestId(),
            asked.firstPosition() + random.nextInt(5),
            List.of(new Execution(account, random.nextInt(10))));
      }
      case SyncRequest asked ->
          new SyncResponse(
              asked.requestId(),
              asked.account(),
              random.nextInt(10),
              world.checker().certificates().stream().limit(random.nextInt(3)).toList());
      default -> refusal(request);
    };
  }

  private Message vote(Message.Request request, Order order, Behaviour behaviour) {
    SignedLeaf vote = sign(Domain.VOTE_ROOT, order.digest(), behaviour);
    return order instanceof WithdrawalOrder
        ? new WithdrawalResponse(request.requestId(), order.digest(), vote)
        : new TransferResponse(request.requestId(), order.digest(), vote);
  }

  /** Lists an order that it has seen, or one that the payer has not signed. */
  private Message claimConflict(ConflictRequest asked) {
    for (TransferOrder order : orders.reversed()) {
      if (order.payer().equals(asked.account())) {
        Order claimed = random.nextBoolean() ? order : withOtherAmount(order);
        return new ConflictResponse(
            asked.requestId(), asked.account(), order.sequenceNumber(), List.of(claimed), null);
      }
    }
    return refusal(asked);
  }

  /**
   * Returns a vote chain to the sender, with or without a quorum, and notifies no other authority.
   */
  private ChainResponse endChain(ChainRequest asked, Behaviour behaviour) {
    Digest digest = asked.order().digest();
    SignedLeaf vote = sign(Domain.VOTE_ROOT, digest, behaviour);
    SignedLeaf acknowledgement =
        sign(Domain.ACKNOWLEDGEMENT_ROOT, new LeafHash().acknowledgement(digest), behaviour);
    int times = random.nextBoolean() ? 1 : random.nextInt(4);
    return new ChainResponse(
        asked.requestId(),
        Collections.nCopies(times, vote),
        Collections.nCopies(times, acknowledgement));
  }

  private SignedLeaf sign(Domain domain, Digest leaf, Behaviour behaviour) {
    byte[] bytes = leaf.toBytes();
    bytes[0]++;
    Digest other = Digest.of(bytes);
    return switch (behaviour) {
      case ACCEPT_ALL -> sign(domain, List.of(leaf)).getFirst();
      case FORGED_PATH -> forge(sign(domain, List.of(leaf, other)).getFirst());
      default -> sign(domain, List.of(other)).getFirst();
    };
  }

  private List<SignedLeaf> sign(Domain domain, List<Digest> leaves) {
    return SignedLeaf.sign(signer, committee.signingContext(), domain, index, leaves);
  }

  /** Corrupts the leaf index, the leaf count or the Merkle path. */
  private SignedLeaf forge(SignedLeaf leaf) {
    int wrong = random.nextInt(3);
    return new SignedLeaf(
        leaf.authority(),
        wrong == 0 ? 1 : leaf.leafIndex(),
        wrong == 1 ? random.nextInt(5) : leaf.leafCount(),
        leaf.rootSignature(),
        wrong == 2 ? List.of(Digest.of(new byte[Digest.BYTES])) : List.copyOf(leaf.path()));
  }
}
