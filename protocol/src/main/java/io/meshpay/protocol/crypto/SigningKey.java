package io.meshpay.protocol.crypto;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.PublicKeySign;
import com.google.crypto.tink.signature.Ed25519PrivateKey;
import com.google.crypto.tink.signature.Ed25519PublicKey;
import com.google.crypto.tink.subtle.Ed25519Sign;
import com.google.crypto.tink.util.Bytes;
import com.google.crypto.tink.util.SecretBytes;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/**
 * An Ed25519 key pair, backed by Tink. Signatures are plain RFC 8032 (Tink's variant without an
 * output prefix), so the same key and message give the same 64 bytes everywhere. The first few
 * signatures use Tink's pure Java code; later ones use a native library if one loads.
 *
 * <p>Thread-safe. Use {@link KeyDocument} to serialize a key.
 */
@AccessesPartialKey
public final class SigningKey implements Signer {
  /** Length of a seed: an RFC 8032 private key, section 5.1.5. */
  public static final int SEED_BYTES = 32;

  private final Ed25519PrivateKey privateKey;
  private final PublicKeySign signer;
  private final PublicKey publicKey;

  SigningKey(Ed25519PrivateKey privateKey) throws GeneralSecurityException {
    this.privateKey = privateKey;
    signer = new LazyNativeSigner(privateKey);
    publicKey = PublicKey.of(privateKey.getPublicKey().getPublicKeyBytes().toByteArray());
  }

  /** Generates a new key using Tink's random source. */
  public static SigningKey generate() {
    try {
      return of(Ed25519Sign.KeyPair.newKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Tink cannot create an Ed25519 key on this machine", e);
    }
  }

  /**
   * Derives the key pair from an RFC 8032 private key.
   *
   * @param seed {@link #SEED_BYTES} secret bytes, which are copied
   */
  public static SigningKey fromSeed(byte[] seed) {
    if (seed.length != SEED_BYTES) {
      throw new IllegalArgumentException(
          "a seed must be " + SEED_BYTES + " bytes long, not " + seed.length);
    }
    try {
      return of(Ed25519Sign.KeyPair.newKeyPairFromSeed(seed));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Tink cannot create an Ed25519 key on this machine", e);
    }
  }

  private static SigningKey of(Ed25519Sign.KeyPair pair) throws GeneralSecurityException {
    return new SigningKey(
        Ed25519PrivateKey.create(
            Ed25519PublicKey.create(Bytes.copyFrom(pair.getPublicKey())),
            SecretBytes.copyFrom(pair.getPrivateKey(), InsecureSecretKeyAccess.get())));
  }

  /** Returns the secret from which {@link #fromSeed} derives this key, for a backup. */
  public byte[] exportSeed() {
    return privateKey.getPrivateKeyBytes().toByteArray(InsecureSecretKeyAccess.get());
  }

  Ed25519PrivateKey privateKey() {
    return privateKey;
  }

  /**
   * Returns the name of the signing implementation on this machine: {@code tink-accp}, {@code
   * tink-conscrypt} or {@code tink-java}.
   */
  public static String implementation() {
    return TinkEd25519.implementation();
  }

  /**
   * Returns an operator-facing explanation of why Conscrypt is unavailable, or null if it is
   * available. Conscrypt signs where ACCP does not load, and also provides a native AES.
   */
  public static @Nullable String obstacle() {
    return TinkEd25519.obstacle();
  }

  @Override
  public PublicKey publicKey() {
    return publicKey;
  }

  @Override
  public Signature sign(byte[] message) {
    try {
      return Signature.of(signer.sign(message));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Tink cannot sign with " + this, e);
    }
  }

  /** Includes the public key, never the private key. */
  @Override
  public String toString() {
    return "SigningKey of " + publicKey.toHex();
  }
}
