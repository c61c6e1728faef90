package io.meshpay.mesh.security;

import static io.meshpay.mesh.security.Envelopes.seal;
import static io.meshpay.mesh.security.SignedPrekey.NO_CHALLENGE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests the server side of encryption without sockets, by delivering the frames of clients and
 * attackers directly.
 */
final class DecryptingReceiverTest {
  private static final byte[] ORDER = "pay the baker 3.50".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] VOTE = "you may, says one".getBytes(StandardCharsets.US_ASCII);

  private final EnvelopeBuffer opened = new EnvelopeBuffer();
  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final List<byte[]> arrived = new ArrayList<>();
  private final CapturingLink wire = new CapturingLink();
  private long nowNanos;

  private MeshSecurity security(@Nullable MeshKeys keys) {
    return new MeshSecurity(
        committee.committee(),
        keys,
        SignatureVerifiers.ready(),
        new SecureRandom(),
        () -> nowNanos);
  }

  /** Returns a server that responds to every message with a vote. */
  private FrameReceiver node(MeshSecurity security) {
    return security.serve(
        1,
        committee.memberKey(1),
        new FrameReceiver() {
          @Override
          public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            byte[] frame = new byte[length];
            buffer.getBytes(offset, frame);
            arrived.add(frame);
            link.send(Buffers.of(VOTE), 0, VOTE.length);
            link.flush();
            link.completed(1);
          }

          @Override
          public void onUnframed(Link link, long claimedBytes) {}
        });
  }

  private void deliver(FrameReceiver node, Link link, byte[] frame) {
    node.onFrame(link, Buffers.of(frame), 0, frame.length);
  }

  /** Requests the node's shared key, as a client that sends no challenge would. */
  private SignedPrekey keyOf(FrameReceiver node, MeshSecurity client) {
    deliver(node, wire, EnvelopeType.KEY_REQUEST.newBuffer().putLong(1).array());
    byte[] answer = wire.sent.removeLast();
    assertEquals(EnvelopeType.KEY, EnvelopeType.at(Buffers.of(answer), 0, answer.length));
    assertNull(client.readKey(2, Buffers.of(answer), 0, NO_CHALLENGE), "it is another node's");
    SignedPrekey key = client.readKey(1, Buffers.of(answer), 0, NO_CHALLENGE);
    assertNotNull(key);
    answer[EnvelopeType.FIELDS_OFFSET + 20] ^= 1;
    assertNull(client.readKey(1, Buffers.of(answer), 0, NO_CHALLENGE), "it was changed");
    return key;
  }

  private SessionCipher session(FrameReceiver node, MeshSecurity client) {
    SessionCipher session = client.newClientSession(keyOf(node, client));
    assertNotNull(session);
    return session;
  }

  private SessionCipher.Outcome open(SessionCipher session, byte[] frame) {
    EnvelopeType kind = EnvelopeType.at(Buffers.of(frame), 0, frame.length);
    assertNotNull(kind);
    return session.decrypt(kind, Buffers.of(frame), 0, frame.length, opened);
  }

  private static boolean contains(byte[] frame, byte[] secret) {
    return new String(frame, StandardCharsets.ISO_8859_1)
        .contains(new String(secret, StandardCharsets.ISO_8859_1));
  }

  @Test
  void framesContainNoPlaintext() {
    MeshSecurity own = security(null);
    FrameReceiver node = node(own);
    SessionCipher client = session(node, security(null));
    for (int i = 0; i < 3; i++) {
      byte[] sealed = seal(client, ORDER);
      assertFalse(contains(sealed, ORDER));
      deliver(node, wire, sealed);
      assertArrayEquals(ORDER, arrived.getLast());
      byte[] answer = wire.sent.removeLast();
      assertFalse(contains(answer, VOTE));
      assertEquals(SessionCipher.Outcome.OPENED, open(client, answer));
      assertEquals(VOTE.length, opened.length());
      // Only the first frame in each direction carries handshake data.
      assertEquals(
          i == 0 ? EnvelopeType.HELLO.bytes() : EnvelopeType.SEALED.bytes(),
          sealed.length - ORDER.length);
    }
    assertEquals(4, wire.completed);
  }

  @Test
  void replayedOrModifiedFramesAreDropped() {
    MeshSecurity own = security(null);
    FrameReceiver node = node(own);
    SessionCipher client = session(node, security(null));
    byte[] sealed = seal(client, ORDER);
    deliver(node, wire, sealed);
    deliver(node, wire, sealed);
    assertEquals(1, arrived.size());
    assertEquals(1, own.refusals().of(FrameRejection.REPLAYED));

    byte[] next = seal(client, ORDER);
    next[next.length - 1] ^= 1;
    deliver(node, wire, next);
    assertEquals(1, arrived.size());
    assertEquals(1, own.refusals().of(FrameRejection.FORGED));
    assertEquals(4, wire.completed, "each frame is dealt with once");

    byte[] answer = wire.sent.getFirst();
    assertEquals(SessionCipher.Outcome.OPENED, open(client, answer));
    assertEquals(SessionCipher.Outcome.REPLAYED, open(client, answer));
  }

  /** An order that was refused for funds must not get a vote after a top-up. */
  @Test
  void aSessionWithTheSharedKeyCannotBeReplayed() {
    FrameReceiver node = node(security(null));
    SessionCipher client = session(node, security(null));
    List<byte[]> recorded = List.of(exchange(node, client), exchange(node, client));
    assertReplayIsRefused(node, new CapturingLink(), recorded);
    node.onClosed(wire);
    nowNanos = RotatingPrekeys.LIFETIME_NANOS + 1;
    assertReplayIsRefused(node, wire, recorded);
  }

  private void assertReplayIsRefused(FrameReceiver node, CapturingLink link, List<byte[]> frames) {
    int before = arrived.size();
    frames.forEach(frame -> deliver(node, link, frame));
    assertEquals(before, arrived.size());
    byte[] answer = link.sent.getLast();
    assertEquals(EnvelopeType.REFUSED, EnvelopeType.at(Buffers.of(answer), 0, answer.length));
  }

  @Test
  void aOneTimeKeyStartsOneSessionOnItsOwnLink() {
    MeshSecurity client = security(null);
    FrameReceiver node = node(security(null));
    byte[] challenge = client.newChallenge();
    byte[] request = keyRequest(challenge);
    deliver(node, wire, request);
    deliver(node, wire, request);
    byte[] answer = wire.sent.removeLast();
    assertArrayEquals(answer, wire.sent.removeLast(), "a retry gets the same key");
    SignedPrekey key = client.readKey(1, Buffers.of(answer), 0, challenge);
    assertNotNull(key);

    SessionCipher session = client(key);
    List<byte[]> withheld = List.of(request, seal(session, ORDER));
    assertReplayIsRefused(node, new CapturingLink(), withheld);
    List<byte[]> recorded = List.of(request, exchange(node, session), exchange(node, session));
    assertEnded(node, client(key));
    node.onClosed(wire);
    assertReplayIsRefused(node, wire, recorded);
  }

  @Test
  void anUnusedOneTimeKeyExpires() {
    FrameReceiver node = node(security(null));
    deliver(node, wire, keyRequest(security(null).newChallenge()));
    SignedPrekey key = SignedPrekey.readUnverified(Buffers.of(wire.sent.removeLast()), 0);
    nowNanos = LinkSessions.LIFETIME_NANOS;
    assertEnded(node, client(key));
  }

  @Test
  void aClientAcceptsNoRecordedKeyOfACurrentNode() {
    MeshSecurity client = security(null);
    FrameReceiver node = node(security(null));
    deliver(node, wire, keyRequest(client.newChallenge()));
    deliver(node, wire, keyRequest(NO_CHALLENGE));
    assertEquals(2, wire.sent.size());
    for (byte[] recorded : wire.sent) {
      assertNull(client.readKey(1, Buffers.of(recorded), 0, client.newChallenge()));
    }
  }

  private static byte[] keyRequest(byte[] challenge) {
    byte[] head = EnvelopeType.KEY_REQUEST.newBuffer().putLong(1).array();
    return Arrays.concatenate(head, challenge);
  }

  @Test
  void aSharedKeyIsDiscardedBeforeItCouldForgetASession() {
    RotatingPrekeys prekeys = new RotatingPrekeys(new SecureRandom(), () -> nowNanos);
    int id = SignedPrekey.readUnverified(Buffers.of(prekeys.signed()), 0).id();
    for (long i = 0; i <= RotatingPrekeys.SESSIONS_PER_KEY_MAX; i++) {
      byte[] client = ByteBuffer.allocate(SessionCipher.X25519_BYTES).putLong(i).array();
      assertEquals(i < RotatingPrekeys.SESSIONS_PER_KEY_MAX, prekeys.claim(id, client));
    }
    assertNull(prekeys.find(id));
    assertNotNull(prekeys.find(SignedPrekey.readUnverified(Buffers.of(prekeys.signed()), 0).id()));
  }

  @Test
  void aHundredSourcesCannotUseUpTheHandshakesOfASecond() {
    HandshakeLimiter limiter = new HandshakeLimiter();
    int granted = 0;
    for (int source = 0; source < 100; source++) {
      CapturingLink flooder = new CapturingLink();
      for (int i = 0; i < 1_000; i++) {
        granted += limiter.tryAcquire(flooder, 0) ? 1 : 0;
      }
    }
    assertTrue(granted <= 2_000, "the rate is still limited");
    assertTrue(limiter.tryAcquire(wire, 0), "a newcomer gets its key");
    assertTrue(limiter.tryAcquire(wire, 0), "and its session");
  }

  @Test
  void keyedMeshRejectsNonMembers() {
    MeshKeys keys = MeshKeys.generate();
    MeshSecurity own = security(keys);
    FrameReceiver node = node(own);
    deliver(node, wire, ORDER);
    deliver(node, wire, seal(session(node, security(null)), ORDER));
    deliver(node, wire, seal(session(node, security(MeshKeys.generate())), ORDER));
    assertEquals(List.of(), arrived);
    assertEquals(3, own.refusals().of(FrameRejection.STRANGER));
    for (byte[] answer : wire.sent) {
      assertEquals(EnvelopeType.REFUSED, EnvelopeType.at(Buffers.of(answer), 0, answer.length));
      assertEquals(FrameRejection.STRANGER.ordinal(), answer[EnvelopeType.FIELDS_OFFSET]);
    }
    deliver(node, wire, seal(session(node, security(keys)), ORDER));
    assertEquals(1, arrived.size());
  }

  @Test
  void meshWithoutKeyAcceptsPlaintext() {
    FrameReceiver node = node(security(null));
    deliver(node, wire, ORDER);
    assertArrayEquals(ORDER, arrived.getFirst());
    assertArrayEquals(VOTE, wire.sent.getFirst());
  }

  @Test
  void meshKeyRotatesWithoutInterruption() {
    MeshKeys old = MeshKeys.generate();
    MeshKeys both = MeshKeys.parse(old.withNext().toText());
    MeshKeys next = both.withNewestAsPrimary();
    MeshKeys alone = next.withOnlyPrimary();
    assertEquals(old.primaryId(), both.primaryId());
    assertEquals(List.of(old.primaryId(), next.primaryId()), next.ids());
    assertEquals(List.of(next.primaryId()), alone.ids());
    // Nodes that are one rotation step apart can still communicate.
    assertTrue(isAccepted(old, both) && isAccepted(both, old));
    assertTrue(isAccepted(both, next) && isAccepted(next, both));
    assertTrue(isAccepted(next, alone) && isAccepted(alone, next));
    assertFalse(isAccepted(old, alone));
  }

  private boolean isAccepted(MeshKeys client, MeshKeys node) {
    arrived.clear();
    FrameReceiver receiver = node(security(node));
    deliver(receiver, new CapturingLink(), seal(session(receiver, security(client)), ORDER));
    return arrived.size() == 1;
  }

  @Test
  void nodeKeyRotatesAfterOneHourAndExpiresAfterTwo() {
    MeshSecurity own = security(null);
    FrameReceiver node = node(own);
    SignedPrekey first = keyOf(node, security(null));
    nowNanos = RotatingPrekeys.LIFETIME_NANOS + 1;
    SignedPrekey second = keyOf(node, security(null));
    assertFalse(first.equals(second));
    deliver(node, new CapturingLink(), seal(client(first), ORDER));
    assertEquals(1, arrived.size());
    nowNanos = 2 * RotatingPrekeys.LIFETIME_NANOS + 2;
    deliver(node, new CapturingLink(), seal(client(first), ORDER));
    assertEquals(1, arrived.size());
    assertEquals(1, own.refusals().of(FrameRejection.ENDED));
  }

  /** Sends a request, checks that the client can decrypt the response, and returns the request. */
  private byte[] exchange(FrameReceiver node, SessionCipher client) {
    byte[] request = seal(client, ORDER);
    deliver(node, wire, request);
    assertEquals(SessionCipher.Outcome.OPENED, open(client, wire.sent.removeLast()));
    return request;
  }

  private void assertEnded(FrameReceiver node, SessionCipher client) {
    int before = arrived.size();
    deliver(node, wire, seal(client, ORDER));
    byte[] answer = wire.sent.removeLast();
    assertEquals(EnvelopeType.REFUSED, EnvelopeType.at(Buffers.of(answer), 0, answer.length));
    assertEquals(FrameRejection.ENDED.ordinal(), answer[EnvelopeType.FIELDS_OFFSET]);
    assertEquals(before, arrived.size());
  }

  @Test
  void replayedHellosDoNotEndTheLiveSession() {
    FrameReceiver node = node(security(null));
    SignedPrekey key = keyOf(node, security(null));
    List<byte[]> hellos = new ArrayList<>();
    for (int i = 0; i < 3 * LinkSessions.SESSIONS_MAX; i++) {
      SessionCipher earlier = client(key);
      hellos.add(exchange(node, earlier));
      exchange(node, earlier);
    }
    SessionCipher live = client(key);
    exchange(node, live);
    exchange(node, live);
    hellos.forEach(hello -> deliver(node, wire, hello));
    exchange(node, live);
  }

  @Test
  void aSessionReplayedInFullDoesNotEndTheLiveSession() {
    FrameReceiver node = node(security(null));
    SessionCipher earlier = session(node, security(null));
    List<byte[]> recorded = List.of(exchange(node, earlier), exchange(node, earlier));
    node.onClosed(wire);
    SessionCipher live = session(node, security(null));
    exchange(node, live);
    recorded.forEach(frame -> deliver(node, wire, frame));
    exchange(node, live);
  }

  @Test
  void aClientIsToldWhenItsSessionWasEvicted() {
    FrameReceiver node = node(security(null));
    SignedPrekey key = keyOf(node, security(null));
    SessionCipher first = client(key);
    exchange(node, first);
    for (int i = 0; i < LinkSessions.SESSIONS_MAX; i++) {
      exchange(node, client(key));
    }
    assertEnded(node, first);
  }

  @Test
  void anOpenSessionEndsAfterAnHour() {
    FrameReceiver node = node(security(null));
    SessionCipher client = session(node, security(null));
    exchange(node, client);
    nowNanos = LinkSessions.LIFETIME_NANOS - 1;
    exchange(node, client);
    nowNanos++;
    assertEnded(node, client);
    exchange(node, session(node, security(null)));
  }

  @Test
  void anIdleNodeDiscardsItsKeys() {
    MeshSecurity own = security(null);
    FrameReceiver node = node(own);
    SignedPrekey key = keyOf(node, security(null));
    SessionCipher client = client(key);
    exchange(node, client);
    nowNanos = 2 * RotatingPrekeys.LIFETIME_NANOS + 1;
    own.expireKeys();
    nowNanos = 0; // With the clock set back, only keys that were really discarded remain unusable.
    assertEnded(node, client);
    assertEnded(node, client(key));
  }

  @Test
  void oneLinkCannotUseUpTheHandshakesOfASecond() {
    MeshSecurity own = security(null);
    FrameReceiver node = node(own);
    SessionCipher client = session(node, security(null));
    byte[] forged = seal(client, ORDER);
    forged[EnvelopeType.FIELDS_OFFSET] ^= 1;
    CapturingLink flooder = new CapturingLink();
    for (int i = 0; i < 2_000; i++) {
      deliver(node, flooder, forged);
    }
    assertTrue(own.refusals().of(FrameRejection.DROPPED) > 0);
    exchange(node, client);
  }

  private SessionCipher client(SignedPrekey key) {
    SessionCipher session = security(null).newClientSession(key);
    assertNotNull(session);
    return session;
  }

  @Test
  void randomInputIsRejectedSafely() {
    Random random = Seed.random();
    MeshSecurity own = security(MeshKeys.generate());
    FrameReceiver node = node(own);
    int frames = 20_000 * Seed.ROUNDS;
    for (int i = 0; i < frames; i++) {
      byte[] frame = new byte[8 + random.nextInt(140)];
      random.nextBytes(frame);
      frame[0] = -1;
      frame[1] = -1;
      frame[2] = (byte) random.nextInt(9);
      nowNanos += 2_000_000;
      deliver(node, wire, frame);
    }
    assertEquals(frames, wire.completed);
    assertEquals(List.of(), arrived);
  }
}
