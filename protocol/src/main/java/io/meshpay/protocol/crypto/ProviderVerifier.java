package io.meshpay.protocol.crypto;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Verifies Ed25519 signatures one at a time with a JCA security provider: the Amazon Corretto
 * Crypto Provider (ACCP) or the JDK's own. Both implement MeshPay's acceptance rule (see {@link
 * SignatureVerifier}) in every known edge case, which a test checks.
 */
final class ProviderVerifier implements SignatureVerifier {
  /** The X.509 prefix that precedes the 32 key bytes (RFC 8410, section 4). */
  private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private static final String ALGORITHM = "Ed25519";

  /** Enough for a committee's keys, which sign most of what an authority verifies at low load. */
  private static final int CACHED_KEYS = 64;

  @SuppressWarnings("ArrayRecordComponent") // Never compared as a record.
  private record ParsedKey(byte[] bytes, java.security.PublicKey parsed) {}

  private final String name;
  private final KeyFactory keys;
  private final java.security.Signature signature;
  private final byte[] x509;

  /** Direct-mapped. Parsing a key allocates native memory that only a collection frees. */
  private final @Nullable ParsedKey[] parsedKeys = new ParsedKey[CACHED_KEYS];

  /**
   * @throws GeneralSecurityException if the provider does not support Ed25519
   */
  ProviderVerifier(String name, Provider provider) throws GeneralSecurityException {
    this.name = name;
    keys = KeyFactory.getInstance(ALGORITHM, provider);
    signature = java.security.Signature.getInstance(ALGORITHM, provider);
    x509 = new byte[X509_PREFIX.length + PublicKey.BYTES];
    System.arraycopy(X509_PREFIX, 0, x509, 0, X509_PREFIX.length);
  }

  @Override
  public void verify(SignatureBatch batch) {
    for (int entry = 0; entry < batch.size(); entry++) {
      batch.setValid(entry, isValid(batch, entry));
    }
  }

  @Override
  public String name() {
    return name;
  }

  // Any exception that the provider throws on untrusted input means that the signature is invalid.
  private boolean isValid(SignatureBatch batch, int entry) {
    int key = entry * PublicKey.BYTES;
    if (!PointEncoding.isCanonical(batch.keys(), key)) {
      return false;
    }
    try {
      signature.initVerify(parse(batch.keys(), key));
      signature.update(batch.messages(), batch.messageOffset(entry), batch.messageBytes(entry));
      return signature.verify(batch.signatures(), entry * Signature.BYTES, Signature.BYTES);
    } catch (GeneralSecurityException | RuntimeException refused) {
      return false;
    }
  }

  private java.security.PublicKey parse(byte[] bytes, int offset) throws GeneralSecurityException {
    int end = offset + PublicKey.BYTES;
    int bucket = bytes[offset] & (CACHED_KEYS - 1);
    ParsedKey key = parsedKeys[bucket];
    if (key == null || !Arrays.equals(key.bytes, 0, PublicKey.BYTES, bytes, offset, end)) {
      System.arraycopy(bytes, offset, x509, X509_PREFIX.length, PublicKey.BYTES);
      key =
          new ParsedKey(
              Arrays.copyOfRange(bytes, offset, end),
              keys.generatePublic(new X509EncodedKeySpec(x509)));
      parsedKeys[bucket] = key;
    }
    return key.parsed;
  }
}
