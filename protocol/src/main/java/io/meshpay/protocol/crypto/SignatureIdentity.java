package io.meshpay.protocol.crypto;

import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.security.MessageDigest;

/**
 * Computes a signature's cache key for {@link VerifiedSignatures}: a SHA-256 over everything that
 * determines its validity, namely key, signature, domain, epoch, committee and body.
 *
 * <p>Reusable, but not thread-safe.
 */
public final class SignatureIdentity {
  private final MessageDigest sha256;

  public SignatureIdentity() {
    sha256 = Digest.newSha256();
  }

  /**
   * Returns the cache key of a signature over {@code prefix} followed by the first {@code
   * bodyBytes} of {@code body}.
   */
  public Digest of(PublicKey key, Signature signature, byte[] prefix, byte[] body, int bodyBytes) {
    // Every part except the body has a fixed length, so the concatenation is unambiguous.
    key.addTo(sha256);
    signature.addTo(sha256);
    sha256.update(prefix);
    sha256.update(body, 0, bodyBytes);
    return Digest.finish(sha256);
  }
}
