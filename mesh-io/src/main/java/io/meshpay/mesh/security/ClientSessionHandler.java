package io.meshpay.mesh.security;

import static java.util.Objects.requireNonNull;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.delivery.Backoff;
import io.meshpay.protocol.sbe.LinkRequestDecoder;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The client side of encryption on one link to a node. It requests a key for each session, with a
 * challenge that the node signs, so neither side accepts a recording. The client renews its session
 * before the node would expire it, and renewal loses no frames.
 *
 * <p>If the node loses the session, the client starts a new one. In that case, frames sent in the
 * meantime are lost.
 *
 * <p>The key of a node in another epoch cannot be verified. The link then opens with an
 * unauthenticated session that carries only link requests and their responses, which are
 * self-authenticating. It keeps requesting the key, and starts a normal session once that is
 * authentic. An unverified key never replaces an authenticated session.
 */
final class ClientSessionHandler implements FrameReceiver {
  private static final long KEY_RETRY_MILLIS_MIN = 250;
  private static final long KEY_RETRY_MILLIS_MAX = 4_000;

  /** The minimum interval between the key requests that bypass the backoff. */
  private static final long EARLY_KEY_REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A connection that has not answered the key request by then is closed, and so redialled. */
  private static final long FIRST_FRAME_MILLIS_MAX = 10_000;

  /** Retries repeat a challenge for this long, so that a late response still counts. */
  private static final long CHALLENGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Ten minutes before {@link LinkSessions#LIFETIME_NANOS}. */
  static final long RENEW_NANOS = TimeUnit.MINUTES.toNanos(50);

  private final MeshSecurity security;
  private final int node;
  private final FrameReceiver receiver;
  private final ClientSession.Timers timers;
  private final Promise<CloseableLink> opened = Promise.promise();
  private volatile @Nullable ClientLink encryptedLink;
  private boolean isClosed;
  private volatile boolean isAnswered;

  /** The session before the last renewal, in which responses may still arrive. */
  private volatile @Nullable SessionCipher previous;

  private volatile long sessionStartNanos;

  /** Whether a request for the node's key is outstanding. */
  private boolean isKeyRequested;

  private long keyRequestedNanos;
  private volatile byte[] challenge = SignedPrekey.NO_CHALLENGE;
  private long challengeCreatedNanos;

  /** The ID of the key of the unauthenticated session, if there is one. */
  private int unverifiedKeyId;

  /** Whether the link has dropped a message because the node was in another epoch. */
  private boolean hasWithheld;

  /**
   * Creates a handler.
   *
   * @param node the node index: authorities first, then gateways; or {@link MeshSecurity#ANY_NODE}
   */
  ClientSessionHandler(
      MeshSecurity security, int node, FrameReceiver receiver, ClientSession.Timers timers) {
    this.security = security;
    this.node = node;
    this.receiver = receiver;
    this.timers = timers;
  }

  private final class ClientLink extends EncryptedLink implements CloseableLink {
    private final CloseableLink plain;

    /** Has a session only while the node is in another epoch. */
    private final EncryptedLink unauthenticated;

    ClientLink(CloseableLink plain) {
      super(plain);
      this.plain = plain;
      unauthenticated = new EncryptedLink(plain);
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      if (unauthenticated.session() != null) {
        if (isOfTemplate(buffer, offset, length, LinkRequestDecoder.TEMPLATE_ID)) {
          unauthenticated.send(buffer, offset, length);
        } else {
          onWithheld(this);
        }
        return;
      }
      if (security.nowNanos() - sessionStartNanos >= RENEW_NANOS) {
        renew(this);
      }
      super.send(buffer, offset, length);
    }

    @Override
    public Future<Void> close() {
      return plain.close();
    }
  }

  /**
   * Starts encryption on a link whose frames are delivered to this handler.
   *
   * @return the encrypted link, once the node's key is available
   */
  Future<CloseableLink> start(CloseableLink plain) {
    ClientLink begun = new ClientLink(plain);
    encryptedLink = begun;
    startSession(begun, null);
    if (plain.isConnection()) {
      timers.schedule(FIRST_FRAME_MILLIS_MAX, () -> closeIfUnanswered(plain));
    }
    return opened.future();
  }

  private void closeIfUnanswered(CloseableLink plain) {
    if (!isAnswered && !opened.future().isComplete()) {
      var _ = plain.close();
    }
  }

  private synchronized void startSession(ClientLink link, @Nullable SignedPrekey key) {
    SessionCipher session = key == null ? null : security.newClientSession(key);
    previous = link.session();
    sessionStartNanos = security.nowNanos();
    link.use(session);
    if (session != null) {
      isKeyRequested = false;
      link.unauthenticated.use(null);
      opened.tryComplete(link);
    } else {
      renew(link);
    }
  }

  /** Requests the node's current key. The present session stays in use until the key arrives. */
  private synchronized void renew(ClientLink link) {
    if (!isKeyRequested) {
      isKeyRequested = true;
      replaceChallenge();
      requestKey(link, 0);
    }
  }

  /** Requests the key, retrying with exponential backoff because datagrams can be lost. */
  private synchronized void requestKey(ClientLink link, int attempt) {
    if (!isKeyRequested || isClosed) {
      return;
    }
    sendKeyRequest(link);
    long delayMillis = Backoff.doubled(KEY_RETRY_MILLIS_MIN, KEY_RETRY_MILLIS_MAX, attempt);
    timers.schedule(delayMillis, () -> requestKey(link, attempt + 1));
  }

  private void sendKeyRequest(ClientLink link) {
    keyRequestedNanos = security.nowNanos();
    if (keyRequestedNanos - challengeCreatedNanos >= CHALLENGE_NANOS) {
      replaceChallenge();
    }
    byte[] head =
        EnvelopeType.KEY_REQUEST.newBuffer().putLong(security.committee().epoch()).array();
    byte[] request = Arrays.concatenate(head, challenge);
    link.plain.send(Buffers.of(request), 0, request.length);
    link.plain.flush();
  }

  /** A link to any node sends no challenge, because it cannot verify the answer. */
  private void replaceChallenge() {
    challengeCreatedNanos = security.nowNanos();
    if (node != MeshSecurity.ANY_NODE) {
      challenge = security.newChallenge();
    }
  }

  /** Checks whether the node has reached this epoch, because a message is waiting for that. */
  private synchronized void onWithheld(ClientLink link) {
    hasWithheld = true;
    requestKeyEarly(link);
  }

  private void requestKeyEarly(ClientLink link) {
    if (!isClosed && security.nowNanos() - keyRequestedNanos >= EARLY_KEY_REQUEST_NANOS) {
      sendKeyRequest(link);
    }
  }

  private static boolean isOfTemplate(DirectBuffer buffer, int offset, int length, int template) {
    int at = offset + MessageHeaderDecoder.templateIdEncodingOffset();
    return length >= MessageHeaderDecoder.ENCODED_LENGTH
        && buffer.getShort(at, ByteOrder.LITTLE_ENDIAN) == template;
  }

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    ClientLink current = encryptedLink;
    if (current == null) {
      link.completed(1); // No request has been sent yet.
      return;
    }
    if (!isAnswered) {
      isAnswered = true;
    }
    EnvelopeType kind =
        EnvelopeType.isAt(buffer, offset) ? EnvelopeType.at(buffer, offset, length) : null;
    SessionCipher session = current.session();
    SessionCipher unauthenticated = current.unauthenticated.session();
    boolean isEncrypted = kind == EnvelopeType.WELCOME || kind == EnvelopeType.SEALED;
    if (kind == EnvelopeType.KEY) {
      onKeyEnvelope(current, buffer, offset);
    } else if (kind == EnvelopeType.REFUSED) {
      if (MeshSecurity.isExclusion(buffer, offset, length)) {
        receiver.onFrame(current, buffer, offset, length);
        return;
      }
      onSessionLost(current);
    } else if (kind != null && isEncrypted && (session != null || unauthenticated != null)) {
      try (EnvelopeBuffer frame = EnvelopeBuffer.borrow()) {
        boolean isAccepted =
            session != null
                ? decrypt(current, session, kind, buffer, offset, length, frame)
                : decrypt(
                        current,
                        requireNonNull(unauthenticated),
                        kind,
                        buffer,
                        offset,
                        length,
                        frame)
                    && isOfTemplate(
                        frame.contents(), 0, frame.length(), LinkResponseDecoder.TEMPLATE_ID);
        if (isAccepted) {
          receiver.onFrame(current, frame.contents(), 0, frame.length());
          return;
        }
      }
    } else {
      // A plaintext frame is unauthenticated.
      security.refusals().add(FrameRejection.STRANGER);
    }
    link.completed(1);
  }

  /** Returns whether this session or the previous one has decrypted the frame. */
  private boolean decrypt(
      ClientLink link,
      SessionCipher session,
      EnvelopeType kind,
      DirectBuffer buffer,
      int offset,
      int length,
      EnvelopeBuffer frame) {
    SessionCipher.Outcome outcome = session.decrypt(kind, buffer, offset, length, frame);
    if (outcome == SessionCipher.Outcome.OPENED) {
      return true;
    }
    if (outcome == SessionCipher.Outcome.ENDED) {
      onSessionLost(link);
      return false;
    }
    SessionCipher before = previous;
    return before != null
        && before.decrypt(kind, buffer, offset, length, frame) == SessionCipher.Outcome.OPENED;
  }

  private void onSessionLost(ClientLink link) {
    onEnded(link);
    if (receiver instanceof SessionListener listener) {
      listener.onSessionLost();
    }
  }

  private void onKeyEnvelope(ClientLink link, DirectBuffer buffer, int offset) {
    if (node == MeshSecurity.ANY_NODE) {
      var _ = onKey(link, SignedPrekey.readUnverified(buffer, offset));
    } else if (SignedPrekey.epochAt(buffer, offset) != security.committee().epoch()) {
      onKeyOfOtherEpoch(link, SignedPrekey.readUnverified(buffer, offset));
    } else if (onKey(link, security.readKey(node, buffer, offset, challenge))
        && receiver instanceof SessionListener listener) {
      listener.onAuthenticated();
    }
  }

  /** Returns whether withheld messages can now be sent again. */
  private synchronized boolean onKey(ClientLink link, @Nullable SignedPrekey key) {
    if (key == null) {
      security.refusals().add(FrameRejection.FORGED);
      return false;
    }
    if (!isKeyRequested) {
      return false;
    }
    startSession(link, key);
    boolean hasResumed = hasWithheld && !isKeyRequested;
    hasWithheld &= !hasResumed;
    return hasResumed;
  }

  private synchronized void onKeyOfOtherEpoch(ClientLink link, SignedPrekey key) {
    boolean isKnown = link.unauthenticated.session() != null && key.id() == unverifiedKeyId;
    if (link.session() != null || isKnown) {
      return;
    }
    SessionCipher session = security.newClientSession(key);
    if (session != null) {
      unverifiedKeyId = key.id();
      link.unauthenticated.use(session);
      opened.tryComplete(link);
    }
  }

  /**
   * Restarts the session after a rejection. Rejections are unauthenticated, so restarts are
   * rate-limited to a few per second.
   */
  private synchronized void onEnded(ClientLink link) {
    if (link.unauthenticated.session() != null) {
      unverifiedKeyId = ~unverifiedKeyId; // Even the same key must start a new session.
      requestKeyEarly(link);
    } else if (node == MeshSecurity.ANY_NODE) {
      if (!isKeyRequested && security.nowNanos() - sessionStartNanos > pauseNanos()) {
        startSession(link, null);
      }
    } else if (!isKeyRequested && security.mayRestartSession(node)) {
      startSession(link, null);
    }
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {
    receiver.onUnframed(link, claimedBytes);
  }

  @Override
  public synchronized void onClosed(Link link) {
    isClosed = true;
    opened.tryFail("the connection closed before the encrypted session was established");
    ClientLink current = encryptedLink;
    receiver.onClosed(current == null ? link : current);
  }

  /** Returns the minimum interval between session restarts caused by rejections. */
  static long pauseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(KEY_RETRY_MILLIS_MIN);
  }
}
