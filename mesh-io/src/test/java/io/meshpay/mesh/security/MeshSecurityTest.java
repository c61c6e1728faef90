package io.meshpay.mesh.security;

import static io.meshpay.mesh.Futures.result;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.transport.MeshVertx;
import io.meshpay.mesh.transport.TransportChoice;
import io.meshpay.mesh.transport.TransportUnavailableException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests encrypted sessions over real sockets. */
final class MeshSecurityTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int NODE = 1;
  private static final long SECONDS_MAX = 20;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final MeshKeys keys = MeshKeys.generate();
  private final LinkedBlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final LinkedBlockingQueue<Link> served = new LinkedBlockingQueue<>();
  private final AtomicLong skippedNanos = new AtomicLong();
  private MeshVertx vertx;
  private MeshNetwork network;

  @BeforeEach
  void open() throws TransportUnavailableException {
    vertx = MeshVertx.open(Vertx.builder(), TransportChoice.AUTO, null);
    network = new MeshNetwork(vertx, 2);
  }

  @AfterEach
  void close() {
    result(network.close());
    result(vertx.close());
  }

  private MeshSecurity security(@Nullable MeshKeys mesh) {
    return new MeshSecurity(
        committee.committee(),
        mesh,
        SignatureVerifiers.ready(),
        new SecureRandom(),
        () -> System.nanoTime() + skippedNanos.get());
  }

  /** Returns a server that echoes every message. */
  private FrameReceiver node(int signer) {
    return security(keys)
        .serve(
            NODE,
            committee.memberKey(signer),
            new FrameReceiver() {
              @Override
              public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
                served.add(link);
                link.send(buffer, offset, length);
                link.flush();
                link.completed(1);
              }

              @Override
              public void onUnframed(Link link, long claimedBytes) {}
            });
  }

  /** Collects the responses. */
  private final class Client implements FrameReceiver {
    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      answers.add(
          MeshSecurity.isExclusion(buffer, offset, length)
              ? "excluded"
              : buffer.getStringWithoutLengthAscii(offset, length));
      link.completed(1);
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {
      answers.add("unframed");
    }
  }

  private static void say(Link link, String text) {
    byte[] frame = text.getBytes(StandardCharsets.US_ASCII);
    link.send(Buffers.of(frame), 0, frame.length);
    link.flush();
  }

  private @Nullable String answer() throws InterruptedException {
    return answers.poll(SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Test
  void connectionsCarryFramesBothWays() throws InterruptedException {
    MeshLimits limits = MeshSecurity.withEncryptionOverhead(MeshLimits.DEFAULT);
    InetSocketAddress address = result(network.listenTcp(ANY_PORT, node(NODE), limits)).address();
    MeshSecurity own = security(keys);
    CloseableLink link =
        result(own.connectTcp(NODE, network, address, new Client(), MeshLimits.DEFAULT));
    for (int i = 0; i < 100; i++) {
      say(link, "number " + i);
    }
    for (int i = 0; i < 100; i++) {
      assertEquals("number " + i, answer());
    }
    String longest = "x".repeat(MeshLimits.DEFAULT.frameBytesMax());
    say(link, longest);
    assertEquals(longest, answer());
    CloseableLink other =
        result(own.connectTcp(NODE, network, address, new Client(), MeshLimits.DEFAULT));
    say(other, "once more");
    assertEquals("once more", answer());
  }

  @Test
  void anOpenConnectionRekeysWithoutLosingAFrame() throws InterruptedException {
    MeshLimits limits = MeshLimits.DEFAULT;
    InetSocketAddress address = result(network.listenTcp(ANY_PORT, node(NODE), limits)).address();
    CloseableLink link =
        result(security(keys).connectTcp(NODE, network, address, new Client(), limits));
    for (int renewal = 0; renewal < 6; renewal++) {
      for (int i = 0; i < 3; i++) {
        say(link, "number " + i);
        assertEquals("number " + i, answer());
      }
      skippedNanos.addAndGet(ClientSessionHandler.RENEW_NANOS);
    }
  }

  /**
   * Needed because a machine's connections share limits, and some requests are not accepted over
   * UDP.
   */
  @Test
  void serverSeesTransportAndSourceOfEncryptedLink() throws InterruptedException {
    MeshLimits limits = MeshLimits.DEFAULT;
    InetSocketAddress tcp = result(network.listenTcp(ANY_PORT, node(NODE), limits)).address();
    InetSocketAddress udp = result(network.bindUdp(ANY_PORT, node(NODE), limits)).address();

    say(result(security(keys).connectTcp(NODE, network, tcp, new Client(), limits)), "connected");
    assertEquals("connected", answer());
    say(result(security(keys).connectUdp(NODE, network, udp, new Client(), limits)), "datagram");
    assertEquals("datagram", answer());

    assertEquals(List.of(true, false), served.stream().map(Link::isConnection).toList());
    assertEquals(InetAddress.getLoopbackAddress(), served.element().source());
  }

  /** A restarted node has lost all sessions, so some messages are lost. */
  @Test
  void udpSessionRecoversAfterNodeRestart() throws InterruptedException {
    var first = result(network.bindUdp(ANY_PORT, node(NODE), MeshLimits.DEFAULT));
    InetSocketAddress address = first.address();
    CloseableLink link =
        result(security(keys).connectUdp(NODE, network, address, new Client(), MeshLimits.DEFAULT));
    say(link, "datagram");
    assertEquals("datagram", answer());
    result(first.close());
    result(network.bindUdp(address, node(NODE), MeshLimits.DEFAULT));
    String answer = null;
    for (int i = 0; i < 200 && answer == null; i++) {
      say(link, "and again");
      answer = answers.poll(100, TimeUnit.MILLISECONDS);
    }
    assertEquals("and again", answer);
  }

  /**
   * An older node ignores challenges. It also starts a session anew, with another prefix, if it has
   * forgotten it and gets its HELLO again; this one does so for the second request.
   */
  @Test
  void clientWorksWithAnOlderNodeAndLeavesASessionThatItRestarted() throws InterruptedException {
    byte[] secret = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePrivateKey(new SecureRandom(), secret);
    byte[] own = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePublicKey(secret, 0, own, 0);
    byte[] key =
        new SignedPrekey(7, own)
            .signed(
                committee.committee(), NODE, committee.memberKey(NODE), SignedPrekey.NO_CHALLENGE);
    AtomicLong keyRequests = new AtomicLong();
    FrameReceiver older =
        new FrameReceiver() {
          private final byte[] client = new byte[SessionCipher.X25519_BYTES];
          private long prefix;

          @Override
          public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            EnvelopeType kind = EnvelopeType.at(buffer, offset, length);
            byte[] answer = key;
            if (kind == EnvelopeType.KEY_REQUEST) {
              keyRequests.incrementAndGet();
            } else {
              if (kind == EnvelopeType.HELLO) {
                buffer.getBytes(offset + EnvelopeType.FIELDS_OFFSET + 2 * Integer.BYTES, client);
              }
              SessionCipher session =
                  requireNonNull(SessionCipher.ofNode(secret, own, client, null, ++prefix));
              byte[] text = "welcome!".getBytes(StandardCharsets.US_ASCII);
              answer = Envelopes.seal(session, text);
            }
            link.send(Buffers.of(answer), 0, answer.length);
            link.flush();
            link.completed(1);
          }

          @Override
          public void onUnframed(Link link, long claimedBytes) {}
        };
    InetSocketAddress address =
        result(network.listenTcp(ANY_PORT, older, MeshLimits.DEFAULT)).address();
    CloseableLink link =
        result(security(null).connectTcp(NODE, network, address, new Client(), MeshLimits.DEFAULT));
    say(link, "the first");
    assertEquals("welcome!", answer());
    long before = keyRequests.get();
    say(link, "the second");
    Await.until(() -> keyRequests.get() > before);
    assertEquals(List.of(), List.copyOf(answers));
  }

  @Test
  void clientWithoutMeshKeyIsToldItIsExcluded() throws InterruptedException {
    InetSocketAddress address =
        result(network.listenTcp(ANY_PORT, node(NODE), MeshLimits.DEFAULT)).address();
    MeshSecurity stranger = security(null);
    CloseableLink link =
        result(stranger.connectTcp(NODE, network, address, new Client(), MeshLimits.DEFAULT));
    say(link, "let me in");
    assertEquals("excluded", answer());
  }

  /** An impostor, here another committee member, listens at a node's address. */
  @Test
  void clientRejectsImpostorNode() {
    InetSocketAddress address =
        result(network.listenTcp(ANY_PORT, node(2), MeshLimits.DEFAULT)).address();
    MeshSecurity own = security(keys);
    Future<CloseableLink> link =
        own.connectTcp(NODE, network, address, new Client(), MeshLimits.DEFAULT);
    Await.until(
        () -> own.refusals().of(FrameRejection.FORGED) > 0, () -> "no forged key was refused");
    assertEquals(1, own.refusals().of(FrameRejection.FORGED));
    assertFalse(link.isComplete());
  }
}
