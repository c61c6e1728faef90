package io.meshpay.load.flow;

import io.meshpay.client.relay.ReadMessage;
import io.meshpay.client.relay.ReadMessage.ChallengeRequest;
import io.meshpay.client.relay.ReadMessage.ChallengeResponse;
import io.meshpay.client.relay.ReadMessage.ProofRequest;
import io.meshpay.client.relay.ReadMessageCodec;
import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.link.LinkConnector;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.MessageAccount;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Connects clients as phones: all links of a client share one WebSocket to a web node. See
 * "WebSocket" in docs/spec/transport.md. At a web node with private reads, a phone proves each
 * account before its first request about it.
 */
final class WebNodeConnectors {
  private static final int NODE_BYTES = Short.BYTES;

  private final URI relay;
  private final int phones;
  private final Map<PublicKey, Signer> keys;
  private volatile boolean hasLostPhone;
  private @Nullable WebSocketClient client;

  WebNodeConnectors(URI relay, int phones, Map<PublicKey, Signer> keys) {
    this.relay = relay;
    this.keys = keys;
    this.phones = phones;
  }

  /** Returns the connector of one more phone. */
  LinkConnector newPhone(Committee committee) {
    return new Phone(committee);
  }

  /** Returns whether a WebSocket has closed while it was in use. */
  boolean hasLostPhone() {
    return hasLostPhone;
  }

  /** Returns the first two bytes of a frame, little-endian: the node index and the epoch tag. */
  static int address(Committee committee, int node) {
    return node
        | Byte.toUnsignedInt((byte) (committee.epoch() - committee.genesisEpoch())) << Byte.SIZE;
  }

  /** Returns the origin of a relay's pages as browsers serialize it (RFC 6454, 6.2). */
  static String origin(URI relay) {
    boolean isSecure = relay.getScheme().equals("wss");
    String port = relay.getPort() == (isSecure ? 443 : 80) ? "" : ":" + relay.getPort();
    return (isSecure ? "https://" : "http://") + relay.getHost().toLowerCase(Locale.ROOT) + port;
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
    private final Set<PublicKey> proven = new HashSet<>();
    private @Nullable Future<WebSocket> socket;

    /** Null if the web node has public reads. */
    private @Nullable Digest challenge;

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
        socket = connect().compose(this::requestChallenge);
      }
      return socket.map(opened -> {
        NodeLink link = new NodeLink(this, address(committee, node), opened, receiver);
        links.put(link.address, link);
        return link;
      });
    }

    @Override
    public Future<CloseableLink> connectUdp(
        int node, InetSocketAddress address, FrameReceiver receiver) {
      return Future.failedFuture("a web node does not relay datagrams");
    }

    /** Completes on the first response, which is an ERROR at a web node with public reads. */
    private Future<WebSocket> requestChallenge(WebSocket opened) {
      Promise<WebSocket> answered = Promise.promise();
      opened.binaryMessageHandler(frame -> {
        challenge =
            ReadMessageCodec.decode(message(frame)) instanceof ChallengeResponse response
                ? response.challenge()
                : null;
        opened.binaryMessageHandler(this::onMessage);
        var _ = answered.tryComplete(opened);
      });
      opened.exceptionHandler(_ -> {}); // The close handler follows, and the links reconnect.
      opened.closeHandler(_ -> {
        var _ = answered.tryFail("the web node closed the WebSocket");
        onClosed();
      });
      write(opened, new ChallengeRequest(0));
      return answered.future();
    }

    private static byte[] message(Buffer frame) {
      return frame.getBytes(Math.min(NODE_BYTES, frame.length()), frame.length());
    }

    private static void write(WebSocket opened, ReadMessage message) {
      Buffer frame = Buffer.buffer(new byte[NODE_BYTES]);
      var _ = opened.writeBinaryMessage(frame.appendBytes(ReadMessageCodec.encode(message)));
    }

    /** Does not wait for the response, because the web node normally verifies a proof at once. */
    void proveAccountOf(WebSocket opened, DirectBuffer request, int offset, int length) {
      Digest issued = challenge;
      int position = MessageAccount.find(request, offset, length);
      if (issued == null || position == MessageAccount.NONE) {
        return;
      }
      Signer key = keys.get(PublicKey.read(request, position));
      if (key != null && proven.add(key.publicKey())) {
        write(opened, ProofRequest.sign(0, key, committee.signingContext(), issued, origin(relay)));
      }
    }

    private void onMessage(Buffer frame) {
      NodeLink link = frame.length() < NODE_BYTES ? null : links.get(frame.getUnsignedShortLE(0));
      byte[] message = message(frame);
      if (link != null && ReadMessageCodec.decode(message) == null) {
        byte[] response = retryIfWithheld(message);
        link.receiver.onFrame(link, Buffers.of(response), 0, response.length);
      }
    }

    /** A proof was late, lost or displaced. OVERLOADED makes the client repeat its request. */
    private byte[] retryIfWithheld(byte[] response) {
      DirectBuffer buffer = Buffers.of(response);
      try {
        if (Layout.template(buffer, 0, response.length) == ErrorDecoder.TEMPLATE_ID
            && MessageCodec.decode(buffer, 0, response.length) instanceof ErrorMessage error
            && error.detail() == ReadMessage.WITHHELD) {
          proven.clear();
          return MessageCodec.encode(
              new ErrorMessage(
                  error.requestId(), ErrorCode.OVERLOADED, error.requestTemplateId(), 0));
        }
        return response;
      } catch (MalformedMessageException e) {
        return response; // The client counts it.
      }
    }

    private void onClosed() {
      List<NodeLink> closed = List.copyOf(links.values());
      if (!closed.isEmpty()) {
        hasLostPhone = true;
      }
      links.clear();
      proven.clear();
      socket = null;
      closed.forEach(link -> link.receiver.onClosed(link));
    }
  }

  private record NodeLink(Phone phone, int address, WebSocket socket, FrameReceiver receiver)
      implements CloseableLink {
    @Override
    public int messageBytesMax() {
      return MeshLimits.DEFAULT.frameBytesMax();
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      phone.proveAccountOf(socket, buffer, offset, length);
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
