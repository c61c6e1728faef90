package io.meshpay.web.relay;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageLimits;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.PayoutDetails;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.ConfirmationResponseDecoder;
import io.meshpay.protocol.sbe.PayoutRequestDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests from phones to nodes, and responses back. It forwards only well-formed client
 * requests within the committee's size limit, so no phone can make a node close the shared link.
 * The clock, randomness and all sockets are ports. Not thread-safe.
 */
final class RelayRouter {
  /** The interval at which the driver calls {@link #onTick}. */
  static final long TICK_MILLIS = 100;

  private static final long SWEEP_MILLIS = 500;

  /** The memory for the payment queues of all nodes, if every request has the maximum size. */
  private static final int QUEUED_BYTES_MAX = 32 << 20;

  private static final int QUEUED_MIN = 64;
  private static final int QUEUED_MAX = 4_096;

  private final RelayLimits limits;
  private final ReadPolicy policy;
  private final Upstream.Links links;
  private final LongSupplier milliClock;
  private final RandomGenerator random;
  private final RelayMetrics metrics;
  private final PhoneTable phones;
  private final ReadProofs proofs;
  private final List<Upstream> upstreams = new ArrayList<>();

  /** One for each authority. */
  private final List<ArrivalHub> hubs = new ArrayList<>();

  private final BitSet excludingNodes = new BitSet();
  private Committee committee;
  private int messageBytesMax;
  private int requestsInFlight;
  private long sweepAtMillis;

  /**
   * Creates a router whose links are all disconnected.
   *
   * @param milliClock a monotonic clock
   * @param random draws challenges and the ids of the relay's own requests, which phones must not
   *     predict
   */
  RelayRouter(
      Committee committee,
      RelayLimits limits,
      ReadPolicy policy,
      Upstream.Links links,
      LongSupplier milliClock,
      RandomGenerator random,
      RelayMetrics metrics) {
    this.committee = committee;
    this.limits = limits;
    this.policy = policy;
    this.links = links;
    this.milliClock = milliClock;
    this.metrics = metrics;
    this.random = random;
    phones = new PhoneTable(limits, milliClock, metrics);
    proofs = new ReadProofs(policy, committee.signingContext(), phones, milliClock, random);
    sweepAtMillis = milliClock.getAsLong();
    createUpstreams();
  }

  private void createUpstreams() {
    messageBytesMax = MessageLimits.of(committee).messageBytesMax();
    int nodes = committee.members().size() + committee.gateways().size();
    phones.resize(nodes, messageBytesMax);
    int queuedMax = Math.clamp(QUEUED_BYTES_MAX / nodes / messageBytesMax, QUEUED_MIN, QUEUED_MAX);
    for (int node = 0; node < nodes; node++) {
      Upstream upstream = new Upstream(node, queuedMax, links, milliClock, metrics);
      upstreams.add(upstream);
      if (isAuthority(node)) {
        int address = RelayFrame.address(committee, node);
        hubs.add(new ArrivalHub(address, limits.phonesMax(), upstream, phones, milliClock, random));
      }
    }
  }

  /** Moves to a later epoch. The phones stay connected, and resend their open requests. */
  void switchTo(Committee next) {
    hubs.forEach(hub -> hub.close(next.epoch()));
    upstreams.forEach(Upstream::onDisconnected);
    hubs.clear();
    upstreams.clear();
    excludingNodes.clear();
    committee = next;
    createUpstreams();
    links.switchTo(next);
  }

  PhoneTable phones() {
    return phones;
  }

  /** Returns the length of the longest WebSocket message that a phone may send. */
  int frameBytesMax() {
    return RelayFrame.NODE_BYTES + messageBytesMax + PayoutDetails.SEALED_BYTES;
  }

  /**
   * Only gateways accept more than the committee's longest message, and only for payout details.
   */
  private boolean isOversized(byte[] frame) {
    boolean isPayout =
        Layout.template(Buffers.of(frame), RelayFrame.NODE_BYTES, frame.length)
            == PayoutRequestDecoder.TEMPLATE_ID;
    return frame.length > frameBytesMax() - (isPayout ? 0 : PayoutDetails.SEALED_BYTES);
  }

  private boolean isAuthority(int node) {
    return node < committee.members().size();
  }

  /** Handles a complete binary message from a phone. */
  void onRequest(Phone phone, byte[] frame) {
    if (frame.length < RelayFrame.NODE_BYTES) {
      phones.close(phone, CloseReason.MALFORMED);
    } else if (isOversized(frame)) {
      phones.close(phone, CloseReason.OVERSIZED);
    } else if (!phone.isClosed) {
      int address = RelayFrame.address(frame);
      byte[] message = RelayFrame.message(frame);
      metrics.requests.increment();
      RelayRefusal refusal = admit(phone, address, message);
      if (refusal != null) {
        long detail =
            switch (refusal) {
              case WRONG_EPOCH -> committee.epoch();
              case NOT_OWNER -> ReadMessage.WITHHELD;
              default -> 0;
            };
        phones.refuse(phone, address, message, refusal, detail);
      }
    }
  }

  private @Nullable RelayRefusal admit(Phone phone, int address, byte[] bytes) {
    if (!phone.requestRate.tryTake(milliClock.getAsLong())) {
      return RelayRefusal.RATE;
    }
    ReadMessage proofStep = ReadMessageCodec.decode(bytes);
    if (proofStep != null) {
      return proofs.admit(phone, address, proofStep);
    }
    Message message;
    try {
      message = MessageCodec.decode(Buffers.of(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      return RelayRefusal.MALFORMED;
    }
    if (message instanceof LinkRequest request) {
      // A phone asks when its requests fail, which may be the first sign of a change.
      if (request.epoch() >= committee.epoch()) {
        links.suspectChange();
      }
      phones.send(phone, RelayFrame.of(address, LinkResponse.of(committee.chain(), request)));
      return null;
    }
    int node = RelayFrame.node(address);
    if (address != RelayFrame.address(committee, node)) {
      return RelayRefusal.WRONG_EPOCH;
    }
    Route route = node < upstreams.size() ? route(node, message) : null;
    if (route == null) {
      return RelayRefusal.UNSUPPORTED;
    }
    UnaryOperator<byte[]> disclosure = UnaryOperator.identity();
    if (policy.isOwnerOnly() && !phone.provenAccounts.contains(route.account())) {
      UnaryOperator<Message> filter = OwnerOnlyFilter.of(phone, route, message);
      if (filter == null) {
        return RelayRefusal.NOT_OWNER;
      }
      disclosure =
          response -> MessageCodec.encode(filter.apply(RelayFrame.decodeValidated(response)));
    }
    if (message instanceof ArrivalRequest poll && poll.waitMillis() > 0) {
      return hubs.get(node).admit(phone, poll);
    }
    PublicKey payee = isAuthority(node) ? payee(message) : null;
    return forward(phone, node, route.lane(), bytes, payee, disclosure);
  }

  private @Nullable Route route(int node, Message message) {
    return isAuthority(node) ? Route.toAuthority(message) : Route.toGateway(message);
  }

  /** Returns the account that a message credits, if any. */
  private static @Nullable PublicKey payee(Message message) {
    if (!(message instanceof ConfirmationRequest confirmation)) {
      return null;
    }
    return switch (confirmation.certificate().order()) {
      case TransferOrder transfer -> transfer.recipient();
      case DepositOrder deposit -> deposit.recipient();
      case WithdrawalOrder _, ThawOrder _ -> null;
    };
  }

  private @Nullable RelayRefusal forward(
      Phone phone,
      int node,
      Lane lane,
      byte[] request,
      @Nullable PublicKey payee,
      UnaryOperator<byte[]> disclosure) {
    Upstream upstream = upstreams.get(node);
    if (!upstream.isConnected()) {
      metrics.requestsDropped.increment();
      return null;
    }
    if (upstream.isPending(phone.sender, request)) {
      return null; // The link is reliable, so a resent request would only add load.
    }
    if (phone.requestsInFlight[node] >= limits.requestsInFlightMax()) {
      return RelayRefusal.IN_FLIGHT;
    }
    Exchange.Listener listener =
        response ->
            onEnded(phone, node, payee, response == null ? null : disclosure.apply(response));
    RelayRefusal refusal = upstream.submit(new Exchange(lane, phone.sender, request, listener));
    if (refusal == null) {
      phone.requestsInFlight[node]++;
      requestsInFlight++;
    }
    return refusal;
  }

  private void onEnded(
      Phone phone, int node, @Nullable PublicKey payee, byte @Nullable [] response) {
    phone.requestsInFlight[node]--;
    requestsInFlight--;
    if (response == null) {
      metrics.requestsDropped.increment();
      return;
    }
    phones.send(phone, RelayFrame.of(RelayFrame.address(committee, node), response));
    if (payee != null && template(response) == ConfirmationResponseDecoder.TEMPLATE_ID) {
      hubs.get(node).onPaid(payee);
    }
  }

  /** Returns the template id, or a negative number if the message is malformed. */
  private static int template(byte[] message) {
    return MessageShape.check(Buffers.of(message), 0, message.length);
  }

  /** Handles a message from a node, which may be Byzantine. */
  void onResponse(int node, byte[] message) {
    // Oversized responses could otherwise get a phone disconnected as a slow reader.
    if (message.length <= messageBytesMax
        && template(message) >= 0
        && upstreams.get(node).onResponse(message)) {
      excludingNodes.clear(node);
    } else {
      metrics.responsesDropped.increment();
    }
  }

  void onConnected(int node) {
    upstreams.get(node).onConnected();
    if (isAuthority(node)) {
      hubs.get(node).onConnected();
    }
  }

  void onDisconnected(int node) {
    upstreams.get(node).onDisconnected();
    if (isAuthority(node)) {
      hubs.get(node).onDisconnected();
    }
  }

  /** Records that a node rejects the relay's mesh key. */
  void onExcluded(int node) {
    excludingNodes.set(node);
  }

  void onTick() {
    proofs.verifyQueued();
    hubs.forEach(ArrivalHub::refresh);
    long nowMillis = milliClock.getAsLong();
    if (nowMillis < sweepAtMillis) {
      return;
    }
    sweepAtMillis = nowMillis + SWEEP_MILLIS;
    phones.checkLiveness();
    for (int node = 0; node < upstreams.size(); node++) {
      if (upstreams.get(node).isStalled()) {
        metrics.linkResets.increment();
        onDisconnected(node);
        links.reset(node);
      }
    }
    hubs.forEach(hub -> hub.expire(sweepAtMillis));
  }

  RelayStatus status() {
    List<Boolean> reachable = upstreams.stream().map(Upstream::isConnected).toList();
    long power = committee.power(node -> reachable.get(node) && !excludingNodes.get(node));
    return new RelayStatus(
        committee,
        phones.size(),
        requestsInFlight,
        hubs.stream().mapToInt(ArrivalHub::size).sum(),
        reachable,
        power >= committee.quorum(),
        !excludingNodes.isEmpty());
  }
}
