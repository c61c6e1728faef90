package io.meshpay.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.fair.Limit;
import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the limit on the buffers of all connections, each of which keeps its own limits. */
@Tag("system")
final class BufferBudgetTest {
  private static final int FRAME_BYTES = 60_000;
  private static final MeshLimits LIMITS = MeshLimits.DEFAULT.withOutboundBytesMax(256 * 1024);
  private static final long BUDGET_BYTES = 4 * 1024 * 1024;

  private final List<RawTcpClient> clients = new ArrayList<>();
  private final long closedBefore = Limit.TCP_MEMORY.count();

  @AfterEach
  void closeClients() throws IOException {
    for (RawTcpClient client : clients) {
      client.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void incompleteFramesCloseOnlyTheSourceThatHoldsTheMost(MeshTransport transport)
      throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      MeshServer server =
          Futures.result(
              node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, new EchoReceiver(), LIMITS));
      // The neighbour's connection is the oldest, and holds more than any other.
      RawTcpClient neighbour = sendPart(server, "127.0.0.2", FRAME_BYTES);
      for (int i = 0; i < 400; i++) {
        sendPart(server, "127.0.0.3", 20_000);
      }
      Await.until(() -> node.network.tcpCounters().bytesIn() == FRAME_BYTES + 400 * 20_000L);

      Await.until(() -> server.connections() == 401 - closed());
      assertTrue(server.connections() * 20_000L <= BUDGET_BYTES * 9 / 8, closed() + " closed");
      assertTrue(server.connections() * 64L * 1024 >= BUDGET_BYTES, closed() + " closed");
      assertCompletes(neighbour);
    }
  }

  @ParameterizedTest
  @EnumSource
  void unreadResponsesStayWithinTheBudget(MeshTransport transport) throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(transport)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server =
          Futures.result(node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, holding, LIMITS));
      List<TcpLink> links = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        connect(server, "127.0.0.3").send(TestFrames.message(i, 8));
        Await.until(() -> !holding.held.isEmpty());
        TcpLink link = (TcpLink) holding.held.remove().link();
        links.add(link);
        // The kernel takes the first responses.
        while (link.isOpen() && link.bufferedBytes() < 150_000) {
          long written = node.network.tcpCounters().framesOut();
          link.send(TestFrames.buffer(TestFrames.message(i, FRAME_BYTES)), 0, FRAME_BYTES);
          link.flush();
          Await.until(() -> !link.isOpen() || node.network.tcpCounters().framesOut() > written);
        }
        long heldBytes = links.stream().mapToLong(TcpLink::bufferedBytes).sum();
        assertTrue(heldBytes <= BUDGET_BYTES * 9 / 8 + FRAME_BYTES, heldBytes + " bytes");
      }

      Await.until(() -> server.connections() == 40 - closed());
      assertTrue(closed() > 0);
      assertEquals(0, node.network.tcpCounters().slowReadersClosed());
    }
  }

  @Test
  void requestsBehindAFullWindowCount() throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      QueueingReceiver holding = new QueueingReceiver();
      MeshServer server =
          Futures.result(
              node.network.listenTcp(
                  LoopbackNetworkFixture.ANY_PORT, holding, LIMITS.withFramesUnderWayMax(1)));
      byte[] frame = TestFrames.framed(TestFrames.message(1, 500));
      connect(server, "127.0.0.3")
          .out
          .write(ByteBuffer.allocate(1_008).put(frame).put(frame).array());
      Await.until(() -> !holding.held.isEmpty());
      TcpLink link = (TcpLink) holding.held.remove().link();

      Await.until(() -> link.bufferedBytes() >= frame.length);
      link.completed(1);
      Await.until(() -> holding.received.get() == 2 && link.bufferedBytes() == 0);
    }
  }

  @Test
  void peerKeepsItsConnectionThoughItHoldsTheMost() throws Exception {
    try (LoopbackNetworkFixture node = LoopbackNetworkFixture.on(MeshTransport.NIO)) {
      MeshServer server =
          Futures.result(
              node.network.listenTcp(LoopbackNetworkFixture.ANY_PORT, new EchoReceiver(), LIMITS));
      MeshServer peer =
          Futures.result(
              node.network.listenTcp(
                  new InetSocketAddress("127.0.0.9", 0), new EchoReceiver(), LIMITS));
      Futures.result(node.network.connectTcp(peer.address(), new EchoReceiver(), LIMITS));
      RawTcpClient fromPeer = sendPart(server, "127.0.0.9", FRAME_BYTES);
      for (int i = 1; i <= 250; i++) {
        sendPart(server, "127.0.1." + i, 25_000);
      }
      Await.until(() -> node.network.tcpCounters().bytesIn() == FRAME_BYTES + 250 * 25_000L);

      Await.until(() -> closed() > 0);
      assertCompletes(fromPeer);
    }
  }

  private long closed() {
    return Limit.TCP_MEMORY.count() - closedBefore;
  }

  private RawTcpClient connect(MeshServer server, String source) throws IOException {
    RawTcpClient client = new RawTcpClient(server.port(), 4_096, InetAddress.ofLiteral(source));
    clients.add(client);
    return client;
  }

  private RawTcpClient sendPart(MeshServer server, String source, int bytes) throws IOException {
    RawTcpClient client = connect(server, source);
    client.out.write(TestFrames.framed(TestFrames.message(1, FRAME_BYTES)), 0, bytes);
    return client;
  }

  private static void assertCompletes(RawTcpClient client) throws IOException {
    byte[] message = TestFrames.message(1, FRAME_BYTES);
    client.out.write(TestFrames.framed(message), FRAME_BYTES, TcpOutbox.PREFIX_BYTES);
    assertArrayEquals(message, client.receive());
  }
}
