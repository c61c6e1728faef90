package io.meshpay.mesh.security;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A server's source of X25519 key pairs. A client that sends a challenge gets a one-time key. All
 * others share a key that is rotated every hour; the previous one is kept for clients that fetched
 * it just before the rotation. Thread-safe.
 *
 * <p>Rotation provides forward secrecy. One to two hours after a session, an attacker can no longer
 * decrypt its recorded traffic, even by stealing every key.
 *
 * <p>A shared key remembers the sessions that it has started, so that none can be replayed. Like
 * the key, that memory does not survive a restart.
 */
final class RotatingPrekeys {
  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(1);

  /** A shared key that has started this many sessions is discarded early. */
  static final int SESSIONS_PER_KEY_MAX = 32_768;

  /**
   * @param clients the first eight bytes of each client key that has started a session
   */
  private record SharedKey(PrekeyPair pair, Set<Long> clients) {}

  private final BiFunction<SignedPrekey, byte[], byte[]> envelope;
  private final @Nullable Committee committee;
  private final SecureRandom random;
  private final LongSupplier nanoClock;
  private @Nullable SharedKey newest;
  private @Nullable SharedKey previous;

  RotatingPrekeys(
      Committee committee, int node, Signer signer, SecureRandom random, LongSupplier nanoClock) {
    envelope = (key, challenge) -> key.signed(committee, node, signer, challenge);
    this.committee = committee;
    this.random = random;
    this.nanoClock = nanoClock;
  }

  /** Creates the keys of a server that has no committee key to sign them with. */
  RotatingPrekeys(SecureRandom random, LongSupplier nanoClock) {
    envelope = (key, _) -> key.anonymous();
    committee = null;
    this.random = random;
    this.nanoClock = nanoClock;
  }

  /** Returns whether a client in this epoch can verify the keys. */
  boolean signsFor(long epoch) {
    return committee != null && committee.epoch() == epoch;
  }

  /** Returns a new key whose signature covers the challenge. */
  synchronized PrekeyPair generate(byte[] challenge) {
    return new PrekeyPair(key -> envelope.apply(key, challenge), random, nanoClock.getAsLong());
  }

  /** Returns the KEY envelope of the current shared key, generating a key if needed. */
  synchronized byte[] signed() {
    expire();
    if (newest == null) {
      newest = new SharedKey(generate(SignedPrekey.NO_CHALLENGE), new HashSet<>());
    }
    return newest.pair.envelope;
  }

  /** Stops offering a key after one lifetime, and discards it after two. */
  synchronized void expire() {
    long now = nanoClock.getAsLong();
    if (newest != null && now - newest.pair.createdNanos > LIFETIME_NANOS) {
      previous = newest;
      newest = null;
    }
    if (previous != null && now - previous.pair.createdNanos > 2 * LIFETIME_NANOS) {
      previous = null;
    }
  }

  /** Returns the shared key with this ID, or null if it has expired. */
  synchronized @Nullable PrekeyPair find(int id) {
    SharedKey found = shared(id);
    return found == null ? null : found.pair;
  }

  /** Records an authentic HELLO, and returns false unless it may start a session. */
  synchronized boolean claim(int id, byte[] client) {
    SharedKey key = shared(id);
    if (key == null || !key.clients.add(ByteBuffer.wrap(client).getLong())) {
      return false;
    }
    if (key.clients.size() == SESSIONS_PER_KEY_MAX) {
      if (has(newest, id)) {
        newest = null;
      } else {
        previous = null;
      }
    }
    return true;
  }

  private @Nullable SharedKey shared(int id) {
    expire();
    if (has(newest, id)) {
      return newest;
    }
    return has(previous, id) ? previous : null;
  }

  private static boolean has(@Nullable SharedKey shared, int id) {
    return shared != null && shared.pair.key.id() == id;
  }
}
