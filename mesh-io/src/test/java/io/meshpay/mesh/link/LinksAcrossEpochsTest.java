package io.meshpay.mesh.link;

import static io.meshpay.mesh.Futures.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.security.SessionListener;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests encrypted links to nodes of other epochs, over real sockets and with a mesh key. */
@Tag("slow")
final class LinksAcrossEpochsTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final TestCommittee FIRST = TestCommittee.of(1, 1, 1, 1);
  private static final TestCommittee SECOND = FIRST.next();
  private static final Message LINK = new LinkRequest(1, FIRST.committee().epoch(), 0);
  private static final Message QUERY = new AccountInfoRequest(2, TestCommittee.key(1).publicKey());

  private final MeshKeys keys = MeshKeys.generate();
  private final List<Message> served = new CopyOnWriteArrayList<>();
  private final Client client = new Client();
  private volatile @Nullable FrameReceiver server;
  private MeshVertx vertx;
  private MeshNetwork network;
  private InetSocketAddress address;

  @BeforeEach
  void open() throws TransportUnavailableException {
    vertx = MeshVertx.open(Vertx.builder(), TransportChoice.AUTO, null);
    network = new MeshNetwork(vertx, 1);
    Receiver current =
        (link, buffer, offset, length) ->
            Objects.requireNonNull(server).onFrame(link, buffer, offset, length);
    address = result(network.listenTcp(ANY_PORT, current, MeshLimits.DEFAULT)).address();
  }

  @AfterEach
  void close() {
    result(network.close());
    result(vertx.close());
  }

  private interface Receiver extends FrameReceiver {
    @Override
    default void onUnframed(Link link, long claimedBytes) {}
  }

  private static final class Client implements Receiver, SessionListener {
    final List<Message> responses = new CopyOnWriteArrayList<>();
    volatile boolean isAuthenticated;

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      responses.add(decode(buffer, offset, length));
      link.completed(1);
    }

    @Override
    public void onSessionLost() {}

    @Override
    public void onAuthenticated() {
      isAuthenticated = true;
    }
  }

  private static Message decode(DirectBuffer buffer, int offset, int length) {
    try {
      return MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      throw new AssertionError(e);
    }
  }

  private static void send(Link link, Message message) {
    byte[] frame = MessageCodec.encode(message);
    link.send(Buffers.of(frame), 0, frame.length);
    link.flush();
  }

  /** Returns a node that refuses every request, and then also answers it if it asks for a link. */
  private Receiver node(TestCommittee committee, boolean refusesLinks) {
    return (link, buffer, offset, length) -> {
      Message.Request request = (Message.Request) decode(buffer, offset, length);
      served.add(request);
      if (refusesLinks || !(request instanceof LinkRequest)) {
        send(
            link,
            new ErrorMessage(request.requestId(), ErrorCode.NOT_VOTING, request.templateId(), 0));
      }
      if (request instanceof LinkRequest asked) {
        send(link, LinkResponse.of(committee.committee().chain(), asked));
      }
      link.completed(1);
    };
  }

  private void serve(TestCommittee committee, boolean refusesLinks) {
    server =
        MeshSecurity.of(committee.committee(), keys)
            .serve(0, committee.memberKey(0), node(committee, refusesLinks));
  }

  private CloseableLink connect(TestCommittee known, int node) {
    return result(
        MeshSecurity.of(known.committee(), keys)
            .connectTcp(node, network, address, client, MeshLimits.DEFAULT));
  }

  @Test
  void aSessionWithALaterEpochCarriesOnlyLinks() {
    serve(SECOND, true);
    CloseableLink link = connect(FIRST, 0);
    send(link, QUERY);
    send(link, LINK);
    Await.until(() -> !client.responses.isEmpty());
    assertEquals(List.of(LINK), served);
    assertTrue(assertInstanceOf(LinkResponse.class, client.responses.getFirst()).totalBytes() > 0);
  }

  @Test
  void aSessionWithAnEarlierEpochIsAuthenticatedOnceTheNodeCatchesUp() {
    serve(FIRST, false);
    CloseableLink link = connect(SECOND, 0);
    send(link, QUERY);
    serve(SECOND, false);
    Await.until(() -> client.isAuthenticated);
    send(link, QUERY);
    Await.until(() -> !client.responses.isEmpty());
    assertEquals(List.of(QUERY), served);
  }

  @Test
  void aStandbyMemberGetsOtherRequestsOnlyFromThoseWhoAcceptAnyNode() {
    server = MeshSecurity.of(FIRST.committee(), keys).serveAnonymously(node(FIRST, false));
    CloseableLink wallet = connect(FIRST, 0);
    send(wallet, QUERY);
    send(wallet, LINK);
    Await.until(() -> client.responses.size() == 1);
    send(connect(FIRST, MeshSecurity.ANY_NODE), QUERY);
    Await.until(() -> client.responses.size() == 2);
    assertEquals(List.of(LINK, QUERY), served);
  }

  @Test
  void aWatcherFollowsSeveralLinks() throws Exception {
    int port = address.getPort();
    TestCommittee first = TestCommittee.atPorts(port, port, port, port);
    TestCommittee third = first.next().next();
    serve(third, false);
    List<Committee> changes = new CopyOnWriteArrayList<>();
    try (CommitteeWatcher watcher =
        CommitteeWatcher.start(first.committee(), network, keys, null, changes::add)) {
      assertEquals(third.committee(), watcher.synced().get(20, TimeUnit.SECONDS));
      assertEquals(third.committee().chain().committees().subList(1, 3), changes);
    }
  }
}
