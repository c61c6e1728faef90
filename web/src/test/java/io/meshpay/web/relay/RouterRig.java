package io.meshpay.web.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A router on a virtual clock, connected to four model authorities and a model gateway. */
final class RouterRig implements Upstream.Links {
  static final TestCommittee COMMITTEE =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(99).publicKey());
  static final int GATEWAY = 4;
  static final int NODES = 5;
  static final String ORIGIN = "https://pay.example.org";
  static final ReadPolicy OWNER_ONLY = new ReadPolicy(true, URI.create(ORIGIN), false);

  final List<ModelNode> nodes = Stream.generate(ModelNode::new).limit(NODES).toList();
  final RelayRouter router;
  int changesSuspected;
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private long nowMillis = -1_000_000; // System.nanoTime may be negative.
  private int phones;

  /** A response as a phone receives it. */
  record Received(int node, Message message) {}

  final class TestPhone implements Phone.Socket {
    private final List<Received> inbox = new ArrayList<>();
    private final List<ReadMessage> readMessages = new ArrayList<>();
    private @Nullable Phone phone;
    boolean isReading = true;
    boolean answersPings = true;
    @Nullable CloseReason closedFor;

    Phone phone() {
      return Objects.requireNonNull(phone, "the phone was not admitted");
    }

    boolean isAdmitted() {
      return phone != null;
    }

    void request(int node, Message message) {
      sendFrame(RelayFrame.of(node, message));
    }

    void request(ReadMessage message) {
      sendFrame(RelayFrame.of(0, ReadMessageCodec.encode(message)));
    }

    Digest challenge() {
      request(new ReadMessage.ChallengeRequest(8));
      return ((ReadMessage.ChallengeResponse) takeReadMessages().getLast()).challenge();
    }

    List<ReadMessage> takeReadMessages() {
      List<ReadMessage> taken = List.copyOf(readMessages);
      readMessages.clear();
      return taken;
    }

    void sendFrame(byte[] frame) {
      if (router.phones().onHeard(phone())) {
        router.onRequest(phone(), frame);
      }
    }

    void leave() {
      router.phones().onClosed(phone());
    }

    /** Returns and clears the responses received so far. */
    List<Received> take() {
      List<Received> taken = List.copyOf(inbox);
      inbox.clear();
      return taken;
    }

    Message takeOne() {
      List<Received> taken = take();
      assertEquals(1, taken.size(), taken::toString);
      return taken.getFirst().message();
    }

    @Override
    public void send(byte[] frame) {
      if (isReading) {
        ReadMessage readMessage = ReadMessageCodec.decode(RelayFrame.message(frame));
        if (readMessage == null) {
          inbox.add(new Received(RelayFrame.address(frame), decode(RelayFrame.message(frame))));
        } else {
          readMessages.add(readMessage);
        }
        router.phones().onWritten(phone(), frame.length);
      }
    }

    @Override
    public void ping() {
      if (answersPings) {
        router.phones().onHeard(phone());
      }
    }

    @Override
    public void close(CloseReason reason) {
      closedFor = reason;
    }
  }

  RouterRig(RelayLimits limits, long seed) {
    this(COMMITTEE.committee(), limits, seed);
  }

  RouterRig(Committee committee, RelayLimits limits, long seed) {
    this(committee, limits, ReadPolicy.PUBLIC, seed);
  }

  RouterRig(Committee committee, RelayLimits limits, ReadPolicy policy, long seed) {
    router =
        new RelayRouter(
            committee,
            limits,
            policy,
            this,
            () -> nowMillis,
            new SplittableRandom(seed),
            new RelayMetrics(registry));
    for (int node = 0; node < NODES; node++) {
      router.onConnected(node);
    }
  }

  static RouterRig withOwnerReads(long seed) {
    return new RouterRig(COMMITTEE.committee(), RelayLimits.DEFAULT, OWNER_ONLY, seed);
  }

  static ErrorMessage withheld(Message.Request request, ErrorCode code) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), ReadMessage.WITHHELD);
  }

  static PublicKey account(int number) {
    return PublicKey.of(ByteBuffer.allocate(PublicKey.BYTES).putInt(number).array());
  }

  /** A request that every node serves, and that a model node answers with {@link #answer}. */
  static SettlementRequest query(long requestId, long mark) {
    return new SettlementRequest(requestId, account(0), mark);
  }

  static ErrorMessage answer(long requestId, long mark) {
    return new ErrorMessage(requestId, ErrorCode.NOT_ENDED, query(0, 0).templateId(), mark);
  }

  static ErrorMessage refusal(Message.Request request, ErrorCode code) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), 0);
  }

  static Message decode(byte[] bytes) {
    try {
      return MessageCodec.decode(Buffers.of(bytes), 0, bytes.length);
    } catch (MalformedMessageException e) {
      throw new AssertionError("the relay sent a malformed message", e);
    }
  }

  TestPhone phone() {
    return phone("source-" + phones++);
  }

  TestPhone phone(String source) {
    TestPhone socket = new TestPhone();
    socket.phone = router.phones().admit(source, socket);
    return socket;
  }

  @Override
  public void send(int node, byte[] message) {
    nodes.get(node).receive((Message.Request) decode(message), nowMillis);
  }

  @Override
  public void reset(int node) {
    nodes.get(node).dropConnection();
    nodes.get(node).resets++;
  }

  @Override
  public void switchTo(Committee committee) {
    nodes.forEach(ModelNode::dropConnection);
  }

  @Override
  public void suspectChange() {
    changesSuspected++;
  }

  void disconnect(int node) {
    nodes.get(node).dropConnection();
    router.onDisconnected(node);
  }

  /** Lets every node answer once, without advancing the clock. */
  void roundTrip() {
    for (int i = 0; i < NODES; i++) {
      int node = i;
      nodes
          .get(node)
          .respond(nowMillis, response -> router.onResponse(node, MessageCodec.encode(response)));
    }
  }

  void advance(long millis) {
    for (long passed = 0; passed < millis; passed += RelayRouter.TICK_MILLIS) {
      nowMillis += RelayRouter.TICK_MILLIS;
      router.onTick();
      roundTrip();
    }
  }

  long count(String name, String... tags) {
    return (long) registry.get("meshpay.web.relay." + name).tags(tags).counter().count();
  }

  long forwarded() {
    return nodes.stream().mapToLong(node -> node.received.size()).sum();
  }
}
