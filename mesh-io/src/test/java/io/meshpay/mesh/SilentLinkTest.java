package io.meshpay.mesh;

import static io.meshpay.mesh.LoopbackNetworkFixture.ANY_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.mesh.link.AuthorityLink;
import io.meshpay.mesh.link.NodeConnector;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.transport.MeshTransport;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Context;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an {@link AuthorityLink} whose server stops answering without closing anything. */
@Tag("slow")
final class SilentLinkTest {
  private static final byte[] REQUEST = MessageCodec.encode(new LinkRequest(7, 0, 0));

  private final LoopbackNetworkFixture node = LoopbackNetworkFixture.on(MeshTransport.NIO);
  private final Context context = node.network.loops().getFirst();
  private final AtomicInteger responses = new AtomicInteger();
  private final AtomicInteger disconnections = new AtomicInteger();
  private volatile int port;

  @AfterEach
  void close() {
    node.close();
  }

  private int serve(boolean isUdp, FrameHandler receiver) {
    return isUdp
        ? Futures.result(node.network.bindUdp(ANY_PORT, receiver, MeshLimits.DEFAULT))
            .address()
            .getPort()
        : Futures.result(node.network.listenTcp(ANY_PORT, receiver, MeshLimits.DEFAULT)).port();
  }

  /** Opens a link that repeats a request. */
  private void connect(boolean isUdp) {
    AuthorityLink link =
        new AuthorityLink(
            0,
            () -> new Endpoint("127.0.0.1", port),
            isUdp,
            new NodeConnector(node.network, MeshLimits.DEFAULT, null),
            Seed.random(),
            context,
            new AuthorityLink.Events() {
              @Override
              public void onFrame(int authority, DirectBuffer buffer, int offset, int length) {
                responses.incrementAndGet();
              }

              @Override
              public void onDisconnected(int authority) {
                disconnections.incrementAndGet();
              }
            });
    context.runOnContext(_ -> {
      link.open();
      context
          .owner()
          .setPeriodic(
              100,
              _ -> {
                link.send(Buffers.of(REQUEST), REQUEST.length, false);
                link.flush();
              });
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followsAServerThatVanishesAndReturnsAtAnotherAddress(boolean isUdp) {
    AtomicInteger swallowed = new AtomicInteger();
    port =
        serve(
            isUdp,
            (link, _, _, _) -> {
              swallowed.incrementAndGet();
              link.completed(1);
            });
    connect(isUdp);
    Await.until(() -> swallowed.get() > 0);

    port = serve(isUdp, new EchoReceiver()::onFrame);

    Await.until(() -> responses.get() > 0);
    assertEquals(isUdp ? 0 : 1, disconnections.get());
  }

  @Test
  void keepsAConnectionThatAnswersOnlyProbesAndHidesTheAnswers() {
    AtomicInteger probes = new AtomicInteger();
    FrameReceiver echo = new EchoReceiver();
    port =
        serve(
            false,
            (link, buffer, offset, length) -> {
              if (Arrays.equals(REQUEST, TestFrames.bytes(buffer, offset, length))) {
                link.completed(1);
              } else {
                probes.incrementAndGet();
                echo.onFrame(link, buffer, offset, length);
              }
            });
    connect(false);

    Await.until(() -> probes.get() >= 3);
    assertEquals(0, disconnections.get());
    assertEquals(0, responses.get());
  }

  @Test
  void closesAnEncryptedConnectionWhoseKeyRequestIsNeverAnswered() {
    InetSocketAddress silent =
        new InetSocketAddress(
            InetAddress.getLoopbackAddress(), serve(false, (link, _, _, _) -> link.completed(1)));
    MeshSecurity security =
        MeshSecurity.of(TestCommittee.atPorts(silent.getPort()).committee(), null);

    Await.until(
        security.connectTcp(0, node.network, silent, new EchoReceiver(), MeshLimits.DEFAULT)
            ::failed);
  }
}
