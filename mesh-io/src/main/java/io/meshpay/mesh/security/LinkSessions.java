package io.meshpay.mesh.security;

import io.meshpay.protocol.transport.Link;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A server's encrypted sessions on one link, most recently used first, and the one-time keys that
 * it has offered there. Thread-safe.
 *
 * <p>A new session does not replace the existing ones, because anyone can send a datagram under the
 * link's address, and because responses of the previous session may still be due.
 */
final class LinkSessions {
  static final int SESSIONS_MAX = 4;
  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(1);

  /** A client can ask for its next key before it has used the last. */
  private static final int OFFERS_MAX = 2;

  private record Offer(ByteBuffer challenge, PrekeyPair pair) {}

  private final List<Offer> offers = new ArrayList<>();
  private volatile List<Session> sessions = List.of();
  private volatile @Nullable Session latest;
  private volatile boolean hasEndedAny;

  /**
   * The link on which responses of one session are sent. All sessions of a link are equal, because
   * they have the same sender.
   */
  static final class Session extends EncryptedLink {
    private final Link link;
    private final byte[] clientKey;
    private final long startedNanos;

    /** Whether the client has sent a frame other than HELLO. */
    private boolean isConfirmed;

    Session(Link link, byte[] clientKey, SessionCipher keys, long startedNanos) {
      super(link);
      this.link = link;
      this.clientKey = clientKey;
      this.startedNanos = startedNanos;
      use(keys);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Session session && link.equals(session.link);
    }

    @Override
    public int hashCode() {
      return link.hashCode();
    }
  }

  /** Returns the unused key that answered this challenge, which a client repeats after a loss. */
  synchronized @Nullable PrekeyPair offerFor(byte[] challenge) {
    return findOffer(offer -> offer.challenge.equals(ByteBuffer.wrap(challenge)));
  }

  synchronized @Nullable PrekeyPair offerWithId(int id) {
    return findOffer(offer -> offer.pair.key.id() == id);
  }

  private @Nullable PrekeyPair findOffer(Predicate<Offer> test) {
    return offers.stream().filter(test).map(Offer::pair).findFirst().orElse(null);
  }

  synchronized void offer(byte[] challenge, PrekeyPair pair) {
    if (offers.size() == OFFERS_MAX) {
      offers.removeFirst();
    }
    offers.add(new Offer(ByteBuffer.wrap(challenge), pair));
  }

  /** Discards a one-time key that has started its session; returns false if there is none. */
  synchronized boolean claim(int id) {
    return offers.removeIf(offer -> offer.pair.key.id() == id);
  }

  List<Session> all() {
    return sessions;
  }

  /** Returns the most recently started session, even if it has ended; null before the first. */
  @Nullable Session latest() {
    return latest;
  }

  /** Returns whether a frame that no session can decrypt may belong to an ended session. */
  boolean hasEndedAny() {
    return hasEndedAny || latest == null;
  }

  @Nullable Session find(byte[] clientKey) {
    for (Session session : sessions) {
      if (Arrays.equals(session.clientKey, clientKey)) {
        return session;
      }
    }
    return null;
  }

  /** Adds a session. If necessary it ends the least recently used, preferring unconfirmed ones. */
  synchronized void add(Session started) {
    List<Session> next = new ArrayList<>(sessions);
    if (next.size() == SESSIONS_MAX) {
      int evicted = SESSIONS_MAX - 1;
      for (int i = 0; i < SESSIONS_MAX; i++) {
        evicted = next.get(i).isConfirmed ? evicted : i;
      }
      end(next.remove(evicted));
    }
    next.addFirst(started);
    sessions = next;
    latest = started;
  }

  /** Records that a session has decrypted a frame of this type. */
  @SuppressWarnings(
      "ReferenceEquality") // Compares by identity, because all sessions of a link are equal.
  synchronized void used(Session session, EnvelopeType kind) {
    session.isConfirmed |= kind == EnvelopeType.SEALED;
    if (session.session() != null && sessions.getFirst() != session) {
      List<Session> next = new ArrayList<>(sessions);
      next.removeIf(each -> each == session);
      next.addFirst(session);
      sessions = next;
    }
  }

  /** Discards the sessions and one-time keys that have reached their lifetime. */
  synchronized void expire(long nowNanos) {
    while (!offers.isEmpty() && nowNanos - offers.getFirst().pair.createdNanos >= LIFETIME_NANOS) {
      offers.removeFirst();
    }
    for (Session session : sessions) {
      if (nowNanos - session.startedNanos >= LIFETIME_NANOS) {
        end(session);
        sessions = sessions.stream().filter(each -> each.session() != null).toList();
      }
    }
  }

  private void end(Session session) {
    session.use(null);
    hasEndedAny = true;
  }
}
