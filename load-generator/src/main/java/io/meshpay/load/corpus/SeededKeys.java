package io.meshpay.load.corpus;

import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Derives the keys of a throwaway load test committee and its accounts. Each key is the SHA-256 of
 * a name, a number and the run's seed. The same seed gives the same keys, so a corpus of pre-signed
 * orders can be reused. Anyone can compute the keys, so they protect nothing.
 */
public final class SeededKeys {
  private static final String ACCOUNT = "MeshPay bench account";
  private static final String AUTHORITY = "MeshPay bench authority";
  private static final String MESH = "MeshPay bench mesh";

  private final long seed;

  public SeededKeys(long seed) {
    this.seed = seed;
  }

  /** The private key (RFC 8032, section 5.1.5) of an account, counted from 0. */
  public byte[] account(int number) {
    return secret(ACCOUNT, number);
  }

  /** The key of an authority, by its index. */
  public SigningKey authority(int index) {
    return SigningKey.fromSeed(secret(AUTHORITY, index));
  }

  /** The committee's mesh key. */
  public MeshKeys mesh() {
    return MeshKeys.fromSecret(secret(MESH, 0));
  }

  private byte[] secret(String name, int number) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(name.getBytes(StandardCharsets.US_ASCII));
    sha256.update(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(seed).putInt(number).flip());
    return sha256.digest();
  }
}
