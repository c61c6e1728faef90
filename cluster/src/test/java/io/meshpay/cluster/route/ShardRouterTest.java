package io.meshpay.cluster.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.meshpay.cluster.route.ModelCluster.Machine;
import io.meshpay.cluster.route.ModelCluster.Received;
import io.meshpay.cluster.route.RouterCounters.Event;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.pipeline.admission.RequestOrigin;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.protocol.message.SurveyRequest;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.Seed;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ShardRouterTest {
  private static final Heartbeat HEARTBEAT =
      new Heartbeat(
          1,
          3,
          1,
          1,
          0,
          Digest.of(new byte[Digest.BYTES]),
          Signature.of(new byte[Signature.BYTES]));

  private final ModelCluster cluster = new ModelCluster();
  private final Machine primary = cluster.machines.get(0);
  private final Machine entry = cluster.machines.get(1);
  private final Machine other = cluster.machines.get(2);
  private final Client client = new Client();

  /** A client's link, which checks that frames are completed once and after their responses. */
  private static class Client implements Link {
    final List<Message> responses = new ArrayList<>();
    boolean isConnection = true;
    boolean isShared;
    boolean needsFlush;
    int inFlight;

    void request(FrameReceiver receiver, Message message) {
      sendBytes(receiver, MessageCodec.encode(message));
    }

    void sendBytes(FrameReceiver receiver, byte[] bytes) {
      inFlight++;
      receiver.onFrame(this, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    @Override
    public int messageBytesMax() {
      return 1_400;
    }

    @Override
    public boolean isConnection() {
      return isConnection;
    }

    @Override
    public Object source() {
      return InetAddress.getLoopbackAddress();
    }

    @Override
    public void allowConcurrentResponses() {
      isShared = true;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      responses.add(ModelCluster.decode(buffer, offset, length));
      needsFlush = true;
    }

    @Override
    public void flush() {
      needsFlush = false;
    }

    @Override
    public void completed(int frames) {
      assertFalse(needsFlush);
      inFlight -= frames;
      assertTrue(inFlight >= 0);
    }
  }

  @BeforeEach
  void connect() throws ProtocolException {
    cluster.deliver();
  }

  private static PublicKey account(int shard) {
    byte[] key = new byte[PublicKey.BYTES];
    key[0] = (byte) shard;
    return PublicKey.of(key);
  }

  private static AccountInfoRequest query(long id, int shard) {
    return new AccountInfoRequest(id, account(shard));
  }

  private static Message retry(Message.Request request) {
    return new ErrorMessage(request.requestId(), ErrorCode.OVERLOADED, request.templateId(), 0);
  }

  private Received forward(Message message, Machine to) throws ProtocolException {
    client.request(entry.router, message);
    cluster.deliver();
    Received received = to.received.remove();
    assertEquals(message, received.message());
    return received;
  }

  @Test
  void localFrameKeepsItsLink() throws ProtocolException {
    assertSame(client, forward(query(1, 1), entry).link());
    assertTrue(client.isShared);
  }

  @Test
  void forwardedFrameKeepsItsSenderAndStaysInFlightUntilTheLeaderCompletesIt()
      throws ProtocolException {
    client.isConnection = false;
    Received first = forward(query(1, 2), other);
    assertEquals(client.source(), first.link().source());
    assertEquals(1_400, first.link().messageBytesMax());
    assertFalse(first.link().isConnection());
    assertSame(first.link(), forward(query(2, 2), other).link());
    assertEquals(2, client.inFlight);

    first.respondAndComplete();
    cluster.deliver();
    assertEquals(List.of(ModelCluster.answer(query(1, 2))), client.responses);
    assertEquals(1, client.inFlight);
  }

  @Test
  void responseUsesTheSessionOfItsRequest() throws ProtocolException {
    final class Session extends Client {
      @Override
      public boolean equals(@Nullable Object that) {
        return that instanceof Session;
      }

      @Override
      public int hashCode() {
        return 1;
      }
    }
    Session old = new Session();
    Session renewed = new Session();
    old.request(entry.router, query(1, 2));
    renewed.request(entry.router, query(2, 2));
    cluster.deliver();
    other.received.remove().respond();
    cluster.deliver();
    assertEquals(List.of(ModelCluster.answer(query(1, 2))), old.responses);
    assertEquals(List.of(), renewed.responses);
  }

  @Test
  void frameWithoutALeaderIsRefusedAndNeverForwardedTwice() throws ProtocolException {
    other.leadership.close();
    other.leaders[2] = 1;
    client.request(entry.router, query(1, 2));
    cluster.deliver();
    entry.leaders[2] = Shards.NO_LEADER;
    client.request(entry.router, query(2, 2));
    entry.leaders[2] = 1;
    client.request(entry.router, query(3, 2));
    assertEquals(
        List.of(retry(query(1, 2)), retry(query(2, 2)), retry(query(3, 2))), client.responses);
    assertEquals(0, client.inFlight);
    assertEquals(0, other.router.counters().count(Event.FORWARDED));
    cluster.machines.forEach(machine -> assertTrue(machine.received.isEmpty()));
  }

  @Test
  void lostMachineEndsOpenRequestsAndLongPolls() throws ProtocolException {
    ArrivalRequest poll = new ArrivalRequest(1, account(2), 1, 30_000);
    Received waiting = forward(poll, other);
    waiting.link().completed(1);
    cluster.deliver();
    assertEquals(0, client.inFlight);
    forward(query(2, 2), other).respondAndComplete();

    cluster.pipe(1, 2).cut();
    assertEquals(Set.of(retry(poll), retry(query(2, 2))), Set.copyOf(client.responses));
    assertEquals(0, client.inFlight);
    assertEquals(Set.of(waiting.link()), other.closed);
    assertEquals(1, entry.router.counters().count(Event.LOST));
  }

  @Test
  void closingALinkReachesItsLeaders() throws ProtocolException {
    Received received = forward(query(1, 2), other);
    entry.router.onClosed(client);
    received.respondAndComplete();
    cluster.deliver();
    assertEquals(Set.of(received.link()), other.closed);
    assertEquals(Set.of(client), entry.closed);
    assertEquals(0, client.inFlight);
  }

  @Test
  void memberLevelMessagesGoToThePrimaryButLinksAndTheMapAreLocal() throws ProtocolException {
    client.request(entry.router, HEARTBEAT);
    cluster.deliver();
    assertEquals(0, client.inFlight);
    Arrays.stream(MemberWideService.values()).forEach(primary::serve);
    entry.serve(MemberWideService.LINKS);
    assertEquals("PEERS", forward(HEARTBEAT, primary).by());
    assertEquals("EXECUTIONS", forward(new ExecutionsRequest(1, 1), primary).by());
    assertEquals("CHANGE", forward(new ChangeRequest(2, new byte[1]), primary).by());
    assertEquals("LINKS", forward(new LinkRequest(3, 1, 0), entry).by());
    entry.leaders[2] = Shards.NO_LEADER;
    client.request(entry.router, new ShardMapRequest(4));
    assertEquals(
        List.of(new ShardMapResponse(4, 5, List.of(0, 1, ShardMapResponse.NO_LEADER))),
        client.responses);
  }

  @Test
  void submittedRequestsKeepTheirOrigin() throws ProtocolException {
    for (RequestOrigin origin : RequestOrigin.values()) {
      CompletableFuture<Message.Response> response = entry.router.submit(origin, query(1, 2));
      cluster.deliver();
      Received received = other.received.remove();
      assertEquals(origin.name(), received.by());
      received.respondAndComplete();
      cluster.deliver();
      assertEquals(ModelCluster.answer(query(1, 2)), response.getNow(null));
      cluster.deliver();
      assertTrue(other.closed.contains(received.link()));
    }
    CompletableFuture<Message.Response> dropped =
        entry.router.submit(RequestOrigin.CLIENT, query(2, 1));
    entry.received.remove().link().completed(1);
    assertEquals(retry(query(2, 1)), dropped.getNow(null));
  }

  @Test
  void peersAreRecognizedInEveryShardAndHaveReservedCapacity() throws ProtocolException {
    primary.serve(MemberWideService.PEERS);
    Link peer = forward(HEARTBEAT, primary).link();
    Registration recognition = primary.router.recognizeMembers(link -> link.equals(peer) ? 3 : -1);
    primary.router.tick();
    cluster.deliver();
    assertEquals(3, entry.router.memberOf(client));

    cluster.pipe(1, 2).requests.backlogBytes = Envelope.CLIENT_QUEUE_BYTES_MAX;
    assertEquals(3, other.router.memberOf(forward(query(1, 2), other).link()));
    Client stranger = new Client();
    stranger.request(entry.router, query(2, 2));
    assertEquals(List.of(retry(query(2, 2))), stranger.responses);
    stranger.request(entry.router.receiver(RequestOrigin.CATCH_UP), query(3, 2));
    cluster.deliver();
    assertEquals(query(3, 2), other.received.remove().message());

    recognition.close();
    for (int tick = 0; tick <= MemberLinks.LIFETIME_TICKS; tick++) {
      cluster.machines.forEach(machine -> machine.router.tick());
      cluster.deliver();
    }
    assertEquals(-1, entry.router.memberOf(client));
  }

  @Test
  void invalidFramesAreRefusedAsOnASingleMachine() {
    client.sendBytes(entry.router, Arrays.copyOf(MessageCodec.encode(query(1, 1)), 20));
    client.sendBytes(entry.router, Arrays.copyOf(MessageCodec.encode(query(2, 1)), 1_401));
    client.request(entry.router, new SurveyRequest(3, 0));
    client.request(entry.router, retry(query(4, 1)));
    assertEquals(
        List.of(ErrorCode.MALFORMED, ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.UNSUPPORTED),
        client.responses.stream().map(response -> ((ErrorMessage) response).code()).toList());
    assertEquals(0, client.inFlight);
    assertTrue(entry.received.isEmpty());
  }

  @Test
  void everyRequestIsAnsweredAndCompletedOnceDespiteFailures() throws ProtocolException {
    Random random = Seed.random();
    int requests = 0;
    for (int step = 0; step < 5_000 * Seed.ROUNDS; step++) {
      Machine machine = cluster.machines.get(random.nextInt(3));
      switch (random.nextInt(8)) {
        case 0 -> cluster.deliver();
        case 1 -> cluster.pipe(1, 2 * random.nextInt(2)).cut();
        case 2 -> entry.leaders[random.nextInt(3)] = random.nextInt(4) - 1;
        case 3, 4 -> client.request(entry.router, query(requests++, random.nextInt(3)));
        default -> {
          if (!machine.received.isEmpty()) {
            machine.received.remove().respondAndComplete();
          }
        }
      }
    }
    cluster.deliver();
    cluster.machines.forEach(machine -> machine.received.forEach(Received::respondAndComplete));
    cluster.deliver();
    assertEquals(0, client.inFlight);
    assertEquals(
        LongStream.range(0, requests).boxed().toList(),
        client.responses.stream().map(each -> ((ErrorMessage) each).requestId()).sorted().toList());
  }

  @Test
  void corruptedStreamIsClosedWithoutLosingAFrame() throws ProtocolException {
    Random random = Seed.random();
    int refused = 0;
    for (int round = 0; round < 2_000 * Seed.ROUNDS; round++) {
      ModelCluster.Pipe pipe = cluster.pipe(1, 2);
      client.request(entry.router, query(round, 2));
      Deque<byte[]> target = pipe.requests.messages;
      if (random.nextBoolean()) {
        cluster.deliver();
        other.received.remove().link().completed(1);
        target = pipe.responses.messages;
      }
      byte[] message = random.nextBoolean() ? target.removeFirst() : target.removeLast();
      if (message[0] == Envelope.MessageType.COMPLETED.ordinal()) {
        // A RESPONSE is left out, because the model client accepts only valid messages.
        message[1 + random.nextInt(message.length - 1)] = (byte) random.nextInt(-2, 8);
      } else {
        message[random.nextInt(Envelope.HEADER_BYTES)] = (byte) random.nextInt(-2, 8);
      }
      target.addFirst(
          random.nextInt(4) > 0 ? message : Arrays.copyOf(message, random.nextInt(message.length)));
      try {
        cluster.deliver();
      } catch (ProtocolException expected) {
        refused++;
      }
      pipe.cut();
      other.received.clear();
      assertEquals(0, client.inFlight);
    }
    assertTrue(refused > 0);
  }

  @Test
  void localPathDoesNotAllocate() {
    AtomicLong delivered = new AtomicLong();
    FrameReceiver counter =
        new FrameReceiver() {
          @Override
          public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            delivered.incrementAndGet();
          }

          @Override
          public void onUnframed(Link link, long claimedBytes) {}
        };
    entry.router.attach(1, new ShardReceivers(counter, counter, counter));
    UnsafeBuffer frame = new UnsafeBuffer(MessageCodec.encode(query(1, 1)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    entry.router.onFrame(client, frame, 0, frame.capacity());
    long before = threads.getCurrentThreadAllocatedBytes();
    int frames = 100_000;
    for (int i = 0; i < frames; i++) {
      entry.router.onFrame(client, frame, 0, frame.capacity());
    }
    assertTrue(threads.getCurrentThreadAllocatedBytes() - before < frames);
    assertEquals(1 + frames, delivered.get());
  }
}
