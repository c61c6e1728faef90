package io.meshpay.mesh.security;

import java.security.SecureRandom;
import java.util.function.Function;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/** A server's X25519 key pair, with the KEY envelope that publishes it. */
final class PrekeyPair {
  final SignedPrekey key;
  final byte[] envelope;
  final long createdNanos;

  private final byte[] secret = new byte[SessionCipher.X25519_BYTES];
  private final SecureRandom random;

  PrekeyPair(Function<SignedPrekey, byte[]> publish, SecureRandom random, long nowNanos) {
    this.random = random;
    X25519.generatePrivateKey(random, secret);
    byte[] publicKey = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePublicKey(secret, 0, publicKey, 0);
    key = SignedPrekey.of(publicKey);
    envelope = publish.apply(key);
    createdNanos = nowNanos;
  }

  /** Creates the server side of a client's session; returns null if the client's key is invalid. */
  @Nullable SessionCipher agree(byte[] client, MeshKeys.@Nullable Key mesh) {
    return SessionCipher.ofNode(secret, key.key(), client, mesh, random.nextLong());
  }
}
