package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests messages as UDP datagrams over real sockets. */
@Tag("slow")
final class UdpTest {
  private static final MeshLimits LIMITS = MeshLimits.DEFAULT;

  @ParameterizedTest
  @EnumSource
  void echoesDatagramsToTheirSenders(MeshTransport transport) throws Exception {
    Random random = Seed.random();
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket one = socket();
        DatagramSocket two = socket()) {
      UdpServer server = bind(node, new EchoReceiver(), LIMITS);
      for (int number = 0; number < 500; number++) {
        byte[] first = TestFrames.message(number, 8 + random.nextInt(1_400 - 8 + 1));
        byte[] second = TestFrames.message(-number, 8 + random.nextInt(1_400 - 8 + 1));
        send(one, server, first);
        send(two, server, second);
        assertArrayEquals(first, receive(one));
        assertArrayEquals(second, receive(two));
      }
      assertEquals(1_000, node.network.udpCounters().framesIn());
      assertEquals(1_000, node.network.udpCounters().framesOut());
      assertEquals(node.network.udpCounters().bytesIn(), node.network.udpCounters().bytesOut());
    }
  }

  @ParameterizedTest
  @EnumSource
  void otherThreadRespondsInBursts(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver server = new QueueingReceiver();
      QueueingReceiver client = new QueueingReceiver();
      UdpServer bound = bind(node, server, LIMITS);
      UdpLink link = Futures.result(node.network.connectUdp(bound.address(), client, LIMITS));
      AtomicBoolean stopped = new AtomicBoolean();
      Thread answering =
          Thread.ofPlatform()
              .start(() -> {
                while (!stopped.get()) {
                  if (!server.respondToOne()) {
                    LockSupport.parkNanos(10_000);
                  }
                }
              });
      for (int burst = 0; burst < 100; burst++) {
        long first = burst * 20L;
        for (long number = first; number < first + 20; number++) {
          link.send(TestFrames.buffer(TestFrames.message(number, 200)), 0, 200);
        }
        link.flush();
        Await.until(() -> client.received.get() == first + 20, () -> client.received + " answers");
        for (long number = first; number < first + 20; number++) {
          assertArrayEquals(TestFrames.message(number, 200), client.held.element().bytes());
          client.completeOne();
        }
      }
      stopped.set(true);
      answering.join();
      Futures.result(link.close());
      assertEquals(1, client.closed.get());
    }
  }

  @ParameterizedTest
  @EnumSource
  void oversizedDatagramIsDetected(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket()) {
      QueueingReceiver holding = new QueueingReceiver();
      UdpServer server = bind(node, holding, LIMITS);
      send(peer, server, TestFrames.message(1, 1_400));
      send(peer, server, TestFrames.message(2, 1_401));
      send(peer, server, TestFrames.message(3, 20_000));
      send(peer, server, TestFrames.message(4, 8));
      Await.until(() -> holding.received.get() == 4, () -> holding.received + " received");
      assertArrayEquals(TestFrames.message(1, 1_400), holding.held.remove().bytes());
      QueueingReceiver.Held longer = holding.held.remove();
      assertArrayEquals(TestFrames.message(2, 1_401), longer.bytes());
      assertTrue(longer.bytes().length > longer.link().messageBytesMax());
      byte[] much = holding.held.remove().bytes();
      assertTrue(much.length > 1_400 && much.length < 1_600, () -> much.length + " bytes");
      assertArrayEquals(Arrays.copyOf(TestFrames.message(3, 20_000), much.length), much);
      assertArrayEquals(TestFrames.message(4, 8), holding.held.remove().bytes());
    }
  }

  @ParameterizedTest
  @EnumSource
  void amplificationLimitCapsResponses(MeshTransport transport) throws Exception {
    int answerBytes = 1_400;
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket()) {
      FrameReceiver generous =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              byte[] answer = TestFrames.message(buffer.getLong(offset), answerBytes);
              link.send(TestFrames.buffer(answer), 0, answer.length);
              link.flush();
              link.completed(1);
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}
          };
      UdpServer server = bind(node, generous, LIMITS);
      MeshCounters counters = node.network.udpCounters();
      long startedNanos = System.nanoTime();
      for (long number = 1; counters.droppedOut() < 10; number++) {
        long asked = number;
        send(peer, server, TestFrames.message(number, 8));
        Await.until(() -> counters.framesIn() == asked, () -> counters.framesIn() + " received");
      }
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedNanos) + 1;
      long bytesMax = AmplificationLimit.BYTES_MAX + seconds * AmplificationLimit.BYTES_PER_SECOND;
      long answersMax = bytesMax / (answerBytes - 8 * AmplificationLimit.AMPLIFICATION_FACTOR) + 1;
      assertTrue(
          counters.framesOut() <= answersMax,
          () -> counters.framesOut() + " answers, of " + answersMax);
    }
  }

  @ParameterizedTest
  @EnumSource
  void datagramShorterThanHeaderIsDroppedAndCounted(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket()) {
      EchoReceiver echo = new EchoReceiver();
      UdpServer server = bind(node, echo, LIMITS);
      send(peer, server, new byte[0]);
      send(peer, server, new byte[7]);
      send(peer, server, TestFrames.message(1, 8));
      assertArrayEquals(TestFrames.message(1, 8), receive(peer));
      assertEquals(2, node.network.udpCounters().unframed());
      assertEquals(1, node.network.udpCounters().framesIn());
      assertEquals(0, echo.unframed.get());
    }
  }

  @ParameterizedTest
  @EnumSource
  void datagramsBeyondWindowAreDroppedAndCounted(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket()) {
      QueueingReceiver holding = new QueueingReceiver();
      UdpServer server = bind(node, holding, LIMITS.withDatagramsUnderWayMax(5, 5));
      for (int number = 0; number < 9; number++) {
        send(peer, server, TestFrames.message(number, 30));
      }
      Await.until(() -> node.network.udpCounters().droppedIn() == 4, () -> "dropped");
      assertEquals(5, holding.received.get());
      for (int number = 0; number < 5; number++) {
        holding.respondToOne();
        assertArrayEquals(TestFrames.message(number, 30), receive(peer));
      }
      send(peer, server, TestFrames.message(9, 30));
      Await.until(() -> holding.received.get() == 6, () -> "received after answering");
    }
  }

  @ParameterizedTest
  @EnumSource
  void oneAddressGetsHalfOfWindowAcrossAllPorts(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket first = socket();
        DatagramSocket second = socket()) {
      QueueingReceiver holding = new QueueingReceiver();
      UdpServer server = bind(node, holding, LIMITS.withDatagramsUnderWayMax(40, 40));
      for (int number = 0; number < 30; number++) {
        send(number % 2 == 0 ? first : second, server, TestFrames.message(number, 30));
      }
      Await.until(() -> node.network.udpCounters().droppedIn() == 10, () -> "dropped");
      assertEquals(20, holding.received.get());
      holding.completeOne();
      send(first, server, TestFrames.message(30, 30));
      Await.until(() -> holding.received.get() == 21, () -> "received after completing");
    }
  }

  @ParameterizedTest
  @EnumSource
  void peerTableIsBoundedAndEvictsOnlyIdlePeers(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket owed = socket()) {
      AtomicInteger forgotten = new AtomicInteger();
      QueueingReceiver holding = new QueueingReceiver();
      EchoReceiver echo = new EchoReceiver();
      FrameReceiver receiver =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              FrameReceiver one = TestFrames.number(buffer, offset) == 77 ? holding : echo;
              one.onFrame(link, buffer, offset, length);
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}

            @Override
            public void onClosed(Link link) {
              forgotten.incrementAndGet();
            }
          };
      UdpServer server = bind(node, receiver, LIMITS.withDatagramsUnderWayMax(3, 3));
      send(owed, server, TestFrames.message(77, 30));
      List<DatagramSocket> peers = new ArrayList<>();
      try {
        for (int number = 0; number < 10; number++) {
          // Keep all sockets open, so that none reuses the port of an earlier one.
          DatagramSocket peer = socket();
          peers.add(peer);
          send(peer, server, TestFrames.message(number, 30));
          assertArrayEquals(TestFrames.message(number, 30), receive(peer));
        }
      } finally {
        peers.forEach(DatagramSocket::close);
      }
      assertEquals(8, forgotten.get());
      Link link = holding.held.element().link();
      assertTrue(holding.respondToOne());
      assertArrayEquals(TestFrames.message(77, 30), receive(owed));
      Futures.result(server.close());
      assertEquals(11, forgotten.get());
      link.send(TestFrames.buffer(TestFrames.message(1, 8)), 0, 8);
      link.flush();
      assertEquals(1, node.network.udpCounters().droppedOut());
    }
  }

  @ParameterizedTest
  @EnumSource
  void clientReceivesOnlyFromConnectedAddress(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket();
        DatagramSocket stranger = socket()) {
      QueueingReceiver holding = new QueueingReceiver();
      UdpLink link =
          Futures.result(
              node.network.connectUdp(
                  (InetSocketAddress) peer.getLocalSocketAddress(), holding, LIMITS));
      link.send(TestFrames.buffer(TestFrames.message(1, 20)), 0, 20);
      link.flush();
      DatagramPacket packet = new DatagramPacket(new byte[2_000], 2_000);
      peer.receive(packet);
      byte[] forged = TestFrames.message(2, 20);
      stranger.send(new DatagramPacket(forged, forged.length, packet.getSocketAddress()));
      byte[] answer = TestFrames.message(3, 20);
      peer.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      Await.until(() -> holding.received.get() > 0, () -> "the answer");
      assertArrayEquals(answer, holding.held.remove().bytes());
      assertEquals(1, node.network.udpCounters().droppedIn());
    }
  }

  @ParameterizedTest
  @EnumSource
  void sendingToClosedPortKeepsSocketUsable(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      InetSocketAddress address;
      try (DatagramSocket gone = socket()) {
        address = (InetSocketAddress) gone.getLocalSocketAddress();
      }
      QueueingReceiver holding = new QueueingReceiver();
      UdpLink link = Futures.result(node.network.connectUdp(address, holding, LIMITS));
      for (int number = 0; number < 20; number++) {
        link.send(TestFrames.buffer(TestFrames.message(number, 20)), 0, 20);
        link.flush();
      }
      Await.until(() -> node.network.udpCounters().framesOut() == 20, () -> "sent");
      try (DatagramSocket back = new DatagramSocket(address)) {
        back.setSoTimeout(30_000);
        link.send(TestFrames.buffer(TestFrames.message(99, 20)), 0, 20);
        link.flush();
        byte[] last = receive(back);
        while (TestFrames.number(TestFrames.buffer(last), 0) != 99) {
          last = receive(back); // an earlier datagram that was still in flight
        }
        assertArrayEquals(TestFrames.message(99, 20), last);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void oversizedMessageIsNotSent(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        DatagramSocket peer = socket()) {
      UdpLink link =
          Futures.result(
              node.network.connectUdp(
                  (InetSocketAddress) peer.getLocalSocketAddress(),
                  new QueueingReceiver(),
                  LIMITS));
      assertThrows(
          IllegalArgumentException.class,
          () -> link.send(TestFrames.buffer(new byte[1_401]), 0, 1_401));
    }
  }

  private static UdpServer bind(
      LoopbackNetworkFixture node, FrameReceiver receiver, MeshLimits limits) {
    return Futures.result(node.network.bindUdp(LoopbackNetworkFixture.ANY_PORT, receiver, limits));
  }

  private static DatagramSocket socket() throws IOException {
    DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static void send(DatagramSocket from, UdpServer to, byte[] message) throws IOException {
    from.send(new DatagramPacket(message, message.length, to.address()));
  }

  private static byte[] receive(DatagramSocket socket) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
    socket.receive(packet);
    return Arrays.copyOf(packet.getData(), packet.getLength());
  }
}
