package io.meshpay.mesh.security;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.security.LinkSessions.Session;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The server side of encryption: wraps a receiver, manages the sessions of all clients, and passes
 * decrypted frames to that receiver. Plaintext frames are accepted only if there is no mesh key, or
 * the keyset still has the {@link NullKey}.
 */
final class DecryptingReceiver implements FrameReceiver {
  private final FrameReceiver receiver;
  private final RotatingPrekeys prekeys;
  private final @Nullable MeshKeys mesh;
  private final FrameRejectionCounts refusals;
  private final LongSupplier nanoClock;

  /** One entry per link with a session or a one-time key, until the link closes. */
  private final Map<Link, LinkSessions> sessionsByLink = new ConcurrentHashMap<>();

  private final HandshakeLimiter handshakes = new HandshakeLimiter();

  /**
   * Creates a receiver.
   *
   * @param mesh the mesh keys; null to accept any client
   */
  DecryptingReceiver(
      FrameReceiver receiver,
      RotatingPrekeys prekeys,
      @Nullable MeshKeys mesh,
      FrameRejectionCounts refusals,
      LongSupplier nanoClock) {
    this.receiver = receiver;
    this.prekeys = prekeys;
    this.mesh = mesh;
    this.refusals = refusals;
    this.nanoClock = nanoClock;
  }

  /** Discards expired keys, including those of idle links. Thread-safe. */
  void expireKeys() {
    prekeys.expire();
    long now = nanoClock.getAsLong();
    sessionsByLink.values().forEach(sessions -> sessions.expire(now));
  }

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    if (!EnvelopeType.isAt(buffer, offset)) {
      if (NullKey.isAcceptedBy(mesh)) {
        receiver.onFrame(link, buffer, offset, length);
      } else {
        refuse(link, FrameRejection.STRANGER);
      }
      return;
    }
    try (EnvelopeBuffer frame = EnvelopeBuffer.borrow()) {
      switch (EnvelopeType.at(buffer, offset, length)) {
        case KEY_REQUEST -> onKeyRequest(link, buffer, offset, length);
        case HELLO -> onHello(link, buffer, offset, length, frame);
        case SEALED -> onSealed(link, buffer, offset, length, frame);
        case null, default -> drop(link, FrameRejection.FORGED);
      }
    }
  }

  private void onKeyRequest(Link link, DirectBuffer buffer, int offset, int length) {
    long epoch = buffer.getLong(offset + EnvelopeType.FIELDS_OFFSET, ByteOrder.LITTLE_ENDIAN);
    int challengeOffset = EnvelopeType.KEY_REQUEST.bytes();
    if (length < challengeOffset + SignedPrekey.CHALLENGE_BYTES || !prekeys.signsFor(epoch)) {
      respond(link, prekeys.signed());
      return;
    }
    byte[] challenge = new byte[SignedPrekey.CHALLENGE_BYTES];
    buffer.getBytes(offset + challengeOffset, challenge);
    LinkSessions sessions = sessionsOf(link);
    PrekeyPair pair = sessions == null ? null : sessions.offerFor(challenge);
    if (pair == null) {
      if (!handshakes.tryAcquire(link, nanoClock.getAsLong())) {
        drop(link, FrameRejection.DROPPED);
        return;
      }
      pair = prekeys.generate(challenge);
      sessionsByLink.computeIfAbsent(link, _ -> new LinkSessions()).offer(challenge, pair);
    }
    respond(link, pair.envelope);
  }

  private @Nullable LinkSessions sessionsOf(Link link) {
    LinkSessions sessions = sessionsByLink.get(link);
    if (sessions != null) {
      sessions.expire(nanoClock.getAsLong());
    }
    return sessions;
  }

  private void onSealed(
      Link link, DirectBuffer buffer, int offset, int length, EnvelopeBuffer frame) {
    LinkSessions sessions = sessionsOf(link);
    if (sessions != null) {
      for (Session session : sessions.all()) {
        if (tryDecrypt(sessions, session, EnvelopeType.SEALED, buffer, offset, length, frame)) {
          return;
        }
      }
    }
    if (sessions == null || sessions.hasEndedAny()) {
      refuse(link, FrameRejection.ENDED);
    } else {
      drop(link, FrameRejection.FORGED);
    }
  }

  private void onHello(
      Link link, DirectBuffer buffer, int offset, int length, EnvelopeBuffer frame) {
    int at = offset + EnvelopeType.FIELDS_OFFSET;
    int keyId = buffer.getInt(at, ByteOrder.LITTLE_ENDIAN);
    int meshId = buffer.getInt(at + Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
    byte[] client = new byte[SessionCipher.X25519_BYTES];
    buffer.getBytes(at + 2 * Integer.BYTES, client);
    LinkSessions sessions = sessionsOf(link);
    Session known = sessions == null ? null : sessions.find(client);
    if (sessions != null && known != null) {
      if (!tryDecrypt(sessions, known, EnvelopeType.HELLO, buffer, offset, length, frame)) {
        drop(link, FrameRejection.FORGED);
      }
      return;
    }
    MeshKeys.@Nullable Key key = mesh == null || meshId == NullKey.ID ? null : mesh.find(meshId);
    if (meshId == NullKey.ID ? !NullKey.isAcceptedBy(mesh) : key == null) {
      refuse(link, FrameRejection.STRANGER);
      return;
    }
    if (!handshakes.tryAcquire(link, nanoClock.getAsLong())) {
      drop(link, FrameRejection.DROPPED);
      return;
    }
    PrekeyPair offered = sessions == null ? null : sessions.offerWithId(keyId);
    PrekeyPair pair = offered == null ? prekeys.find(keyId) : offered;
    SessionCipher begun = pair == null ? null : pair.agree(client, key);
    if (begun == null) {
      refuse(link, FrameRejection.ENDED);
      return;
    }
    if (begun.decrypt(EnvelopeType.HELLO, buffer, offset, length, frame)
        != SessionCipher.Outcome.OPENED) {
      drop(link, FrameRejection.FORGED);
      return;
    }
    if (!((sessions != null && sessions.claim(keyId)) || prekeys.claim(keyId, client))) {
      // The frame is a replay, or its client has not noticed that the session ended.
      refuse(link, FrameRejection.ENDED);
      return;
    }
    Session session = new Session(link, client, begun, nanoClock.getAsLong());
    sessionsByLink.computeIfAbsent(link, _ -> new LinkSessions()).add(session);
    deliver(session, frame);
  }

  /** Handles a frame if it belongs to this session, and returns whether it does. */
  private boolean tryDecrypt(
      LinkSessions sessions,
      Session session,
      EnvelopeType kind,
      DirectBuffer buffer,
      int offset,
      int length,
      EnvelopeBuffer frame) {
    SessionCipher keys = session.session();
    if (keys == null) {
      return false;
    }
    return switch (keys.decrypt(kind, buffer, offset, length, frame)) {
      case OPENED -> {
        sessions.used(session, kind);
        deliver(session, frame);
        yield true;
      }
      case REPLAYED -> {
        drop(session, FrameRejection.REPLAYED);
        yield true;
      }
      case FORGED, ENDED -> false;
    };
  }

  private void deliver(Session session, EnvelopeBuffer frame) {
    if (frame.length() < MeshLimits.FRAME_BYTES_MIN) {
      session.completed(1); // No message is this short.
    } else {
      receiver.onFrame(session, frame.contents(), 0, frame.length());
    }
  }

  private void drop(Link link, FrameRejection reason) {
    refusals.add(reason);
    link.completed(1);
  }

  /** Sends the rejection to the client, which reports it or starts a new session. */
  private void refuse(Link link, FrameRejection reason) {
    refusals.add(reason);
    respond(link, EnvelopeType.REFUSED.newBuffer().put((byte) reason.ordinal()).array());
  }

  private static void respond(Link link, byte[] envelope) {
    link.send(Buffers.of(envelope), 0, envelope.length);
    link.flush();
    link.completed(1);
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {
    receiver.onUnframed(link, claimedBytes);
  }

  @Override
  public void onClosed(Link link) {
    LinkSessions sessions = sessionsByLink.remove(link);
    Session gone = sessions == null ? null : sessions.latest();
    if (gone != null) {
      receiver.onClosed(gone);
    }
    receiver.onClosed(link);
  }
}
