package io.meshpay.mesh.security;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/**
 * A server's X25519 key pairs for key agreement with clients, rotated every hour. It holds the
 * current pair, and keeps the previous pair for clients that fetched its public key just before the
 * rotation. Thread-safe.
 *
 * <p>Rotation provides forward secrecy. One to two hours after a session, an attacker can no longer
 * decrypt its recorded traffic, even by stealing every key.
 */
final class RotatingPrekeys {
  static final long LIFETIME_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final class PrekeyPair {
    private final SignedPrekey key;
    private final byte[] secret;
    private final byte[] signed;
    private final long createdNanos;

    PrekeyPair(SignedPrekey key, byte[] secret, byte[] signed, long createdNanos) {
      this.key = key;
      this.secret = secret;
      this.signed = signed;
      this.createdNanos = createdNanos;
    }
  }

  private final Function<SignedPrekey, byte[]> envelope;
  private final SecureRandom random;
  private final LongSupplier nanoClock;
  private @Nullable PrekeyPair newest;
  private @Nullable PrekeyPair previous;

  RotatingPrekeys(
      Committee committee, int node, Signer signer, SecureRandom random, LongSupplier nanoClock) {
    this(key -> key.signed(committee, node, signer), random, nanoClock);
  }

  /** Creates keys that are published in the KEY envelope that the function returns. */
  RotatingPrekeys(
      Function<SignedPrekey, byte[]> envelope, SecureRandom random, LongSupplier nanoClock) {
    this.envelope = envelope;
    this.random = random;
    this.nanoClock = nanoClock;
  }

  /** Returns the signed KEY envelope of the current key, generating a key if needed. */
  synchronized byte[] signed() {
    expire();
    PrekeyPair current = newest;
    if (current == null) {
      current = generate(nanoClock.getAsLong());
      newest = current;
    }
    return current.signed;
  }

  /** Stops offering a key after one lifetime, and discards it after two. */
  synchronized void expire() {
    long now = nanoClock.getAsLong();
    if (newest != null && now - newest.createdNanos > LIFETIME_NANOS) {
      previous = newest;
      newest = null;
    }
    if (previous != null && now - previous.createdNanos > 2 * LIFETIME_NANOS) {
      previous = null;
    }
  }

  private PrekeyPair generate(long now) {
    byte[] secret = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePrivateKey(random, secret);
    byte[] key = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePublicKey(secret, 0, key, 0);
    SignedPrekey made = new SignedPrekey(random.nextInt(), key);
    return new PrekeyPair(made, secret, envelope.apply(made), now);
  }

  /**
   * Creates the server side of a client's session.
   *
   * @return null if the key with this ID has expired or the client's key is invalid
   */
  @Nullable SessionCipher agree(int id, byte[] client, MeshKeys.@Nullable Key mesh) {
    PrekeyPair own = find(id);
    return own == null
        ? null
        : SessionCipher.ofNode(own.secret, own.key.key(), client, mesh, random.nextLong());
  }

  private synchronized @Nullable PrekeyPair find(int id) {
    expire();
    if (newest != null && newest.key.id() == id) {
      return newest;
    }
    return previous != null && previous.key.id() == id ? previous : null;
  }
}
