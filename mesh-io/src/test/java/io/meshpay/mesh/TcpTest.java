package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests framing and connection handling over real sockets. */
@Tag("slow")
final class TcpTest {
  private static final MeshLimits LIMITS = MeshLimits.DEFAULT.withFrameBytesMax(4 * 1024);

  @ParameterizedTest
  @EnumSource
  void echoesFramesHoweverBytesAreSplit(MeshTransport transport) throws Exception {
    Random random = Seed.random();
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS);
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        // One byte at a time.
        for (byte each : TestFrames.framed(TestFrames.message(1, 40))) {
          peer.out.write(each);
        }
        assertArrayEquals(TestFrames.message(1, 40), peer.receive());
        // Many frames in one write, and then the same bytes split at random.
        List<byte[]> parts = new ArrayList<>();
        List<byte[]> messages = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
          byte[] message = TestFrames.message(i, 8 + random.nextInt(4 * 1024 - 8 + 1));
          messages.add(message);
          parts.add(TestFrames.framed(message));
        }
        byte[] all = TestFrames.concatenated(parts);
        Thread.ofVirtual()
            .start(() -> {
              try {
                peer.out.write(all);
                for (int at = 0; at < all.length; ) {
                  int length = Math.min(all.length - at, 1 + random.nextInt(9_000));
                  peer.out.write(all, at, length);
                  at += length;
                }
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
        for (int round = 0; round < 2; round++) {
          for (byte[] message : messages) {
            assertArrayEquals(message, peer.receive());
          }
        }
      }
      assertEquals(401, node.network.tcpCounters().framesIn());
      assertEquals(401, node.network.tcpCounters().framesOut());
      assertEquals(node.network.tcpCounters().bytesIn(), node.network.tcpCounters().bytesOut());
    }
  }

  @ParameterizedTest
  @EnumSource
  void invalidLengthGetsResponseAndClosesOnlyItsConnection(MeshTransport transport)
      throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      EchoReceiver echo = new EchoReceiver();
      MeshServer server = listen(node, echo, LIMITS);
      try (RawTcpClient good = new RawTcpClient(server.port())) {
        for (long claimed : new long[] {0, 7, 4 * 1024 + 1, 0x7fffffffL, 0xffffffffL}) {
          try (RawTcpClient bad = new RawTcpClient(server.port())) {
            bad.send(TestFrames.message(1, 8));
            bad.out.write(TestFrames.prefix(claimed));
            // The following bytes are not decoded, and do not cause the response to be lost.
            bad.out.write(new byte[100_000]);
            assertArrayEquals(TestFrames.message(1, 8), bad.receive());
            assertArrayEquals(EchoReceiver.UNFRAMED, bad.receive());
            bad.assertEnd();
          }
          good.send(TestFrames.message(claimed, 100));
          assertArrayEquals(TestFrames.message(claimed, 100), good.receive());
        }
      }
      assertEquals(5, echo.unframed.get());
      assertEquals(5, node.network.tcpCounters().unframed());
      assertEquals(10, node.network.tcpCounters().framesIn());
      Await.until(() -> server.connections() == 0, () -> server.connections() + " connections");
      assertEquals(6, echo.closed.get());
      assertEquals(0, node.network.tcpCounters().connectionsOpen());
    }
  }

  @ParameterizedTest
  @EnumSource
  void invalidLengthWaitsForResponsesInFlight(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server = listen(node, holding, LIMITS);
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        peer.send(TestFrames.message(1, 50));
        peer.out.write(TestFrames.prefix(3));
        Await.until(() -> node.network.tcpCounters().unframed() == 1, () -> "unframed");
        holding.respondToOne();
        assertArrayEquals(TestFrames.message(1, 50), peer.receive());
        peer.assertEnd();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void receiverExceptionClosesOnlyItsConnection(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      EchoReceiver echo = new EchoReceiver();
      FrameReceiver throwing =
          new FrameReceiver() {
            @Override
            public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
              if (TestFrames.number(buffer, offset) == 13) {
                throw new IllegalStateException("thrown by the test");
              }
              echo.onFrame(link, buffer, offset, length);
            }

            @Override
            public void onUnframed(Link link, long claimedBytes) {}
          };
      MeshServer server = listen(node, throwing, LIMITS);
      try (RawTcpClient good = new RawTcpClient(server.port());
          RawTcpClient bad = new RawTcpClient(server.port())) {
        echoOnce(good);
        bad.send(TestFrames.message(13, 20));
        bad.assertEnd();
        echoOnce(good);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void connectionBeyondLimitIsClosedAndCounted(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS.withConnectionsMax(2));
      try (RawTcpClient one = new RawTcpClient(server.port());
          RawTcpClient two = new RawTcpClient(server.port())) {
        echoOnce(one);
        echoOnce(two);
        try (RawTcpClient three = new RawTcpClient(server.port())) {
          three.assertEnd();
        }
        assertEquals(1, node.network.tcpCounters().connectionsRefused());
        echoOnce(one);
        two.hangUp();
        Await.until(() -> server.connections() == 1, () -> server.connections() + " connections");
        try (RawTcpClient four = new RawTcpClient(server.port())) {
          echoOnce(four);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void addressWithMostConnectionsCannotLockOutOthers(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS.withConnectionsMax(3));
      try (RawTcpClient first = new RawTcpClient(server.port());
          RawTcpClient second = new RawTcpClient(server.port());
          RawTcpClient third = new RawTcpClient(server.port())) {
        echoOnce(first);
        echoOnce(second);
        echoOnce(third);
        try (RawTcpClient neighbour = RawTcpClient.at("127.0.0.2", server.port())) {
          echoOnce(neighbour);
          first.assertEnd();
          echoOnce(second);
          echoOnce(third);
        }
      }
    }
  }

  @Test
  void fullServerAdmitsAPeerAndNeverEvictsIt() throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS.withConnectionsMax(2));
      MeshServer peer =
          Futures.result(
              node.network.listenTcp(
                  new InetSocketAddress("127.0.0.9", 0), new EchoReceiver(), LIMITS));
      Futures.result(node.network.connectTcp(peer.address(), new EchoReceiver(), LIMITS));
      try (RawTcpClient one = RawTcpClient.at("127.0.0.2", server.port());
          RawTcpClient two = RawTcpClient.at("127.0.0.3", server.port())) {
        echoOnce(one);
        echoOnce(two);
        try (RawTcpClient first = RawTcpClient.at("127.0.0.9", server.port());
            RawTcpClient second = RawTcpClient.at("127.0.0.9", server.port());
            RawTcpClient stranger = RawTcpClient.at("127.0.0.4", server.port())) {
          one.assertEnd();
          two.assertEnd();
          stranger.assertEnd();
          echoOnce(first);
          echoOnce(second);
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void closingServerRespondsToRequestsInFlight(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server = listen(node, holding, LIMITS);
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        peer.send(TestFrames.message(1, 50));
        Await.until(() -> holding.received.get() == 1, () -> "the frame");
        var closing = server.close();
        // The server has stopped listening, so shutdown has started.
        Await.until(() -> !canConnect(server.port()), () -> "still listening");
        assertFalse(closing.isComplete());
        holding.respondToOne();
        assertArrayEquals(TestFrames.message(1, 50), peer.receive());
        peer.assertEnd();
        peer.hangUp();
        Futures.result(closing);
      }
      assertEquals(1, holding.closed.get());
    }
  }

  @ParameterizedTest
  @EnumSource
  void idleConnectionIsClosedAndCounted(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS.withIdleTimeoutMillis(50));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        peer.assertEnd();
      }
      assertEquals(1, node.network.tcpCounters().idleClosed());
    }
  }

  /**
   * Returns whether the connection is still open, waiting up to the socket's timeout for it to
   * close.
   */
  private static boolean isOpen(RawTcpClient peer) throws IOException {
    try {
      return peer.in.read() != -1;
    } catch (SocketTimeoutException stillOpen) {
      return true;
    } catch (SocketException reset) {
      return false;
    }
  }

  @Tag("system")
  @ParameterizedTest
  @EnumSource
  void trickledPartialFrameDoesNotPreventIdleTimeout(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS.withIdleTimeoutMillis(1_000));
      try (RawTcpClient peer = new RawTcpClient(server.port())) {
        peer.send(TestFrames.message(1, 50));
        assertArrayEquals(TestFrames.message(1, 50), peer.receive());
        peer.out.write(TestFrames.prefix(1_000));
        peer.socket.setSoTimeout(20);
        for (int bytes = 0; isOpen(peer); bytes++) {
          assertTrue(bytes < 900, "the frame never ends");
          peer.out.write(40);
        }
      }
      assertEquals(1, node.network.tcpCounters().idleClosed());
    }
  }

  @ParameterizedTest
  @EnumSource
  void linksCommunicateAcrossSeveralEventLoops(MeshTransport transport) {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport, 2, null)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS);
      List<QueueingReceiver> answers = new ArrayList<>();
      List<TcpLink> links = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        QueueingReceiver answer = new QueueingReceiver();
        answers.add(answer);
        links.add(Futures.result(node.network.connectTcp(server.address(), answer, LIMITS)));
      }
      for (int i = 0; i < 6; i++) {
        for (int number = 0; number < 500; number++) {
          links.get(i).send(TestFrames.buffer(TestFrames.message(number, 64)), 0, 64);
        }
        links.get(i).flush();
      }
      for (QueueingReceiver answer : answers) {
        Await.until(() -> answer.received.get() == 500, () -> answer.received + " answers");
        for (int number = 0; number < 500; number++) {
          assertArrayEquals(TestFrames.message(number, 64), answer.held.remove().bytes());
        }
      }
      links.forEach(link -> Futures.result(link.close()));
      Await.until(() -> server.connections() == 0, () -> server.connections() + " connections");
      assertFalse(links.get(0).isOpen());
    }
  }

  @ParameterizedTest
  @EnumSource
  void connectingToClosedPortFails(MeshTransport transport) throws IOException {
    InetSocketAddress address;
    try (ServerSocket gone = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      address = (InetSocketAddress) gone.getLocalSocketAddress();
    }
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      Throwable cause =
          Futures.failure(node.network.connectTcp(address, new QueueingReceiver(), LIMITS));
      assertInstanceOf(ConnectException.class, cause);
    }
  }

  @ParameterizedTest
  @EnumSource
  void listeningOnUsedPortFails(MeshTransport transport) {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport);
        LoopbackNetworkFixture other = LoopbackNetworkFixture.on(transport)) {
      MeshServer server = listen(node, new EchoReceiver(), LIMITS);
      Futures.failure(other.network.listenTcp(server.address(), new EchoReceiver(), LIMITS));
    }
  }

  private static MeshServer listen(
      LoopbackNetworkFixture node, FrameReceiver receiver, MeshLimits limits) {
    return Futures.result(
        node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, receiver, limits));
  }

  private static void echoOnce(RawTcpClient peer) throws Exception {
    peer.send(TestFrames.message(7, 77));
    assertArrayEquals(TestFrames.message(7, 77), peer.receive());
  }

  private static boolean canConnect(int port) {
    try {
      return RawTcpClient.canConnect(port);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
