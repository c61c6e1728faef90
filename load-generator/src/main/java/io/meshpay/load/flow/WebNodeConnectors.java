package io.meshpay.load.flow;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.transport.FrameReceiver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects clients as phones: all links of a client share one WebSocket to a web node. See
 * "WebSocket" in docs/protocol.md.
 */
final class WebNodeConnectors {
  private static final int NODE_BYTES = Short.BYTES;

  private final URI relay;
  private final int phones;
  private @Nullable WebSocketClient client;

  WebNodeConnectors(URI relay, int phones) {
    this.relay = relay;
    this.phones = phones;
  }

  /** Returns the connector of one more phone. */
  LinkConnector newPhone(Committee committee) {
    return new Phone(committee);
  }

  /** Returns the first two bytes of a frame, little-endian: the node index and the epoch tag. */
  static int address(Committee committee, int node) {
    return node
        | Byte.toUnsignedInt((byte) (committee.epoch() - committee.genesisEpoch())) << Byte.SIZE;
  }

  /** Called on the phone's event loop, on which the WebSocket then runs. */
  private synchronized Future<WebSocket> connect() {
    if (client == null) {
      client =
          Vertx.currentContext()
              .owner()
              .createWebSocketClient(new WebSocketClientOptions().setMaxConnections(phones));
    }
    return client.connect(new WebSocketConnectOptions().setAbsoluteURI(relay.toString()));
  }

  private final class Phone implements LinkConnector {
    private final Map<Integer, NodeLink> links = new HashMap<>();
    private final Committee committee;
    private @Nullable Future<WebSocket> socket;

    Phone(Committee committee) {
      this.committee = committee;
    }

    @Override
    public LinkConnector forCommittee(Committee next) {
      return new Phone(next);
    }

    @Override
    public Future<CloseableLink> connectTcp(
        int node, InetSocketAddress address, FrameReceiver receiver) {
      if (socket == null || socket.failed()) {
        socket = connect().map(this::listen);
      }
      return socket.map(
          opened -> {
            NodeLink link = new NodeLink(address(committee, node), opened, receiver);
            links.put(link.address, link);
            return link;
          });
    }

    @Override
    public Future<CloseableLink> connectUdp(
        int node, InetSocketAddress address, FrameReceiver receiver) {
      return Future.failedFuture("a web node does not relay datagrams");
    }

    private WebSocket listen(WebSocket opened) {
      opened.binaryMessageHandler(this::onMessage);
      opened.exceptionHandler(_ -> {}); // The close handler follows, and the links reconnect.
      return opened.closeHandler(_ -> onClosed());
    }

    private void onMessage(Buffer frame) {
      NodeLink link = frame.length() < NODE_BYTES ? null : links.get(frame.getUnsignedShortLE(0));
      if (link != null) {
        link.receiver.onFrame(
            link, Buffers.of(frame.getBytes()), NODE_BYTES, frame.length() - NODE_BYTES);
      }
    }

    private void onClosed() {
      List<NodeLink> closed = List.copyOf(links.values());
      links.clear();
      socket = null;
      closed.forEach(link -> link.receiver.onClosed(link));
    }
  }

  private record NodeLink(int address, WebSocket socket, FrameReceiver receiver)
      implements CloseableLink {
    @Override
    public int messageBytesMax() {
      return MeshLimits.DEFAULT.frameBytesMax();
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      byte[] frame = new byte[NODE_BYTES + length];
      buffer.getBytes(offset, frame, NODE_BYTES, length);
      var _ = socket.writeBinaryMessage(Buffer.buffer(frame).setUnsignedShortLE(0, address));
    }

    /** Does nothing, because Vert.x flushes each message. */
    @Override
    public void flush() {}

    /** Does nothing, because a phone handles each response as it arrives. */
    @Override
    public void completed(int frames) {}

    @Override
    public Future<Void> close() {
      return socket.close();
    }
  }
}
