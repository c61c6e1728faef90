package io.meshpay.web.relay;

import static io.meshpay.web.relay.RouterRig.answer;
import static io.meshpay.web.relay.RouterRig.query;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.mesh.FreePorts;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.MeshServer;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The relay between real sockets: the JDK's WebSocket client and a node on loopback. */
class RelayTest {
  private static final long TIMEOUT_MILLIS = 60_000;
  private static final long RESEND_MILLIS = 500;
  private static final RelayLimits TWO_PHONES = new RelayLimits(2, 2, 64, 100);

  private final MeshVertx mesh;
  private final MeshNetwork nodeNetwork;
  private final HttpClient http = HttpClient.newHttpClient();
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final Set<Link> nodeLinks = ConcurrentHashMap.newKeySet();
  private final int nodePort;
  private final TestCommittee committee;
  private @Nullable Relay relay;
  private int port;

  RelayTest() throws Exception {
    mesh = MeshVertx.open(Vertx.builder(), TransportChoice.AUTO, null);
    nodeNetwork = new MeshNetwork(mesh, 1);
    nodePort = FreePorts.onLoopback(1).getFirst();
    committee = TestCommittee.atPorts(nodePort);
  }

  @AfterEach
  void close() throws Exception {
    http.shutdownNow();
    if (relay != null) {
      await(relay.close());
    }
    await(nodeNetwork.close());
    await(mesh.close());
  }

  private static <T> T await(Future<T> future) throws Exception {
    return VertxFutures.await(future, TIMEOUT_MILLIS);
  }

  private MeshServer startNode(@Nullable MeshKeys keys) throws Exception {
    FrameReceiver receiver =
        MeshSecurity.of(committee.committee(), keys).serve(0, committee.memberKey(0), new Node());
    return await(
        nodeNetwork.listenTcp(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), nodePort),
            receiver,
            MeshLimits.DEFAULT));
  }

  private Relay startRelay(@Nullable MeshKeys keys) throws Exception {
    Relay opened =
        Relay.open(mesh, committee.committee(), keys, TWO_PHONES, ReadPolicy.PUBLIC, registry);
    relay = opened;
    Promise<HttpServer> listening = Promise.promise();
    opened
        .context()
        .runOnContext(_ ->
            mesh.vertx()
                .createHttpServer(opened.configure(new HttpServerOptions()))
                .requestHandler(opened::accept)
                .listen(0, "127.0.0.1")
                .onComplete(listening));
    port = await(listening.future()).actualPort();
    Await.until(() -> opened.status().hasQuorum());
    return opened;
  }

  private final class Node implements FrameReceiver {
    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      byte[] bytes = new byte[length];
      buffer.getBytes(offset, bytes);
      byte[] response = MessageCodec.encode(respond(link, RouterRig.decode(bytes)));
      link.send(Buffers.of(response), 0, response.length);
      link.flush();
      link.completed(1);
    }

    private Message respond(Link link, Message message) {
      if (message instanceof LinkRequest request) {
        return LinkResponse.of(committee.committee().chain(), request);
      }
      nodeLinks.add(link);
      SettlementRequest request = (SettlementRequest) message;
      return answer(request.requestId(), request.sequenceNumber());
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {
      throw new AssertionError("the relay sent an invalid frame");
    }
  }

  private final class Browser implements WebSocket.Listener {
    private final CompletableFuture<Integer> closed = new CompletableFuture<>();
    private final ByteBuffer received = ByteBuffer.allocate(1_024);
    private volatile CompletableFuture<byte[]> response = new CompletableFuture<>();
    final WebSocket socket =
        http.newWebSocketBuilder().buildAsync(URI.create("ws://127.0.0.1:" + port), this).join();

    /** Sends a request in two fragments, and resends it as a client does until it is answered. */
    void assertServed(long requestId) {
      byte[] frame = RelayFrame.of(0, query(requestId, 42));
      byte[] expected = RelayFrame.of(0, answer(requestId, 42));
      Await.until(() -> {
        response = new CompletableFuture<>();
        socket.sendBinary(ByteBuffer.wrap(frame, 0, 1), false).join();
        socket.sendBinary(ByteBuffer.wrap(frame, 1, frame.length - 1), true).join();
        return Arrays.equals(
            expected,
            response.completeOnTimeout(new byte[0], RESEND_MILLIS, TimeUnit.MILLISECONDS).join());
      });
    }

    int closeStatus() throws Exception {
      return closed.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean isLast) {
      received.put(data);
      if (isLast) {
        byte[] frame = new byte[received.flip().remaining()];
        received.get(frame).clear();
        response.complete(frame);
      }
      from.request(1);
      return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
      closed.complete(status);
      return null;
    }

    @Override
    public void onError(WebSocket from, Throwable cause) {
      closed.completeExceptionally(cause);
    }
  }

  private double closed(String reason) {
    return registry.get("meshpay.web.relay.closed").tag("reason", reason).counter().count();
  }

  @Test
  void relaysOverAnEncryptedSessionAndReconnects() throws Exception {
    MeshKeys keys = MeshKeys.generate();
    MeshServer node = startNode(keys);
    Relay started = startRelay(keys);
    Browser browser = new Browser();
    browser.assertServed(1);

    await(node.close());
    Await.until(() -> !started.status().hasQuorum());
    startNode(keys);
    Await.until(() -> started.status().hasQuorum());
    browser.assertServed(2);
    // The restarted node refused the old session. The relay must not have waited for a timeout.
    assertEquals(0, registry.get("meshpay.web.relay.link.resets").counter().count());

    await(started.close());
    assertEquals(1001, browser.closeStatus());
  }

  @Test
  void reportsAMissingMeshKey() throws Exception {
    startNode(MeshKeys.generate());
    Relay started = startRelay(null);
    new Browser().socket.sendBinary(ByteBuffer.wrap(RelayFrame.of(0, query(1, 1))), true).join();
    Await.until(() -> started.status().isExcluded());
    assertEquals(Set.of(), nodeLinks);
  }

  @Test
  void invalidFramesCloseOnlyTheirOwnSocket() throws Exception {
    startNode(null);
    startRelay(null);
    Browser bystander = new Browser();
    bystander.assertServed(1);

    Browser texting = new Browser();
    texting.socket.sendText("hello", true).join();
    assertEquals(1003, texting.closeStatus());
    Browser oversized = new Browser();
    oversized.socket.sendBinary(ByteBuffer.allocate(4_000), true).join();
    assertEquals(1009, oversized.closeStatus());
    Browser fragmented = new Browser();
    fragmented.socket.sendBinary(ByteBuffer.allocate(1_000), false).join();
    fragmented.socket.sendBinary(ByteBuffer.allocate(1_000), false).join();
    assertEquals(1009, fragmented.closeStatus());

    bystander.assertServed(2);
    assertEquals(1, nodeLinks.size());
    assertEquals(1, closed("text"));
    assertEquals(2, closed("oversized"));
  }

  @Test
  void refusesAHandshakeAtTheLimitUntilAPhoneLeaves() throws Exception {
    startNode(null);
    Relay started = startRelay(null);
    Browser leaving = new Browser();
    new Browser().assertServed(1);
    Await.until(() -> started.status().phones() == 2);
    Throwable refusal = assertThrows(CompletionException.class, Browser::new).getCause();
    assertEquals(
        503,
        assertInstanceOf(WebSocketHandshakeException.class, refusal).getResponse().statusCode());

    leaving.socket.abort();
    Await.until(() -> started.status().phones() == 1);
    new Browser().assertServed(2);
  }
}
