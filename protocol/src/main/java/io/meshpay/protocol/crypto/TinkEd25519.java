package io.meshpay.protocol.crypto;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.PublicKeySign;
import com.google.crypto.tink.PublicKeyVerify;
import com.google.crypto.tink.signature.Ed25519PrivateKey;
import com.google.crypto.tink.signature.Ed25519PublicKey;
import com.google.crypto.tink.subtle.Ed25519Sign;
import com.google.crypto.tink.subtle.Ed25519Verify;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

/**
 * Creates Tink Ed25519 signers and verifiers. They use a native library if one loads, and Tink's
 * pure Java code otherwise. Signers prefer the Amazon Corretto Crypto Provider (ACCP), which is
 * faster, to Conscrypt. Tink uses Conscrypt only when called through Tink's key-object API, and
 * only if Conscrypt is a registered security provider. Conscrypt is registered as the last
 * provider, so that other code does not use it by default.
 *
 * <p>Loading a library takes 0.3 seconds of CPU time, as much as a few hundred pure Java
 * signatures, so the pure Java implementations are also offered directly.
 */
@AccessesPartialKey
final class TinkEd25519 {
  private static final String ALGORITHM = "Ed25519";

  /** The DER encoding of a private key up to its seed (RFC 8410, section 10.3). */
  private static final byte[] PKCS8_PREFIX =
      HexFormat.of().parseHex("302e020100300506032b657004220420");

  /** Lazy holder that registers Conscrypt on first use. */
  private static final class Registration {
    static final @Nullable String OBSTACLE = registerConscrypt();
  }

  private TinkEd25519() {}

  /**
   * Returns the name of the signer: {@code tink-accp}, {@code tink-conscrypt} or {@code tink-java}.
   */
  static String implementation() {
    if (Accp.providerOrNull() != null) {
      return "tink-accp";
    }
    return obstacle() == null ? "tink-conscrypt" : "tink-java";
  }

  /**
   * Returns an operator-facing explanation of why Conscrypt is unavailable, or null if it is
   * available.
   */
  static @Nullable String obstacle() {
    return Registration.OBSTACLE;
  }

  static PublicKeySign signer(Ed25519PrivateKey key) throws GeneralSecurityException {
    return signer(key, Accp.providerOrNull());
  }

  static PublicKeySign signer(Ed25519PrivateKey key, @Nullable Provider accp)
      throws GeneralSecurityException {
    // Conscrypt is registered in any case, because encrypted sessions use its AES if it is there.
    String _ = obstacle();
    return accp != null ? providerSigner(key, accp) : Ed25519Sign.create(key);
  }

  /** Tink's public API cannot select a provider, so this calls the provider directly. */
  private static PublicKeySign providerSigner(Ed25519PrivateKey key, Provider provider)
      throws GeneralSecurityException {
    byte[] seed = key.getPrivateKeyBytes().toByteArray(InsecureSecretKeyAccess.get());
    byte[] encoded =
        ByteBuffer.allocate(PKCS8_PREFIX.length + seed.length).put(PKCS8_PREFIX).put(seed).array();
    PrivateKey imported =
        KeyFactory.getInstance(ALGORITHM, provider)
            .generatePrivate(new PKCS8EncodedKeySpec(encoded));
    return data -> {
      java.security.Signature signer = java.security.Signature.getInstance(ALGORITHM, provider);
      signer.initSign(imported);
      signer.update(data);
      return signer.sign();
    };
  }

  static PublicKeySign javaSigner(Ed25519PrivateKey key) throws GeneralSecurityException {
    return new Ed25519Sign(key.getPrivateKeyBytes().toByteArray(InsecureSecretKeyAccess.get()));
  }

  static PublicKeyVerify verifier(Ed25519PublicKey key) throws GeneralSecurityException {
    String _ = obstacle();
    return Ed25519Verify.create(key);
  }

  static PublicKeyVerify javaVerifier(Ed25519PublicKey key) {
    return new Ed25519Verify(key.getPublicKeyBytes().toByteArray());
  }

  private static @Nullable String registerConscrypt() {
    try {
      Conscrypt.checkAvailability();
      Security.addProvider(Conscrypt.newProvider());
      return null;
    } catch (LinkageError noNativeLibrary) {
      return NativeLoadErrors.explain("conscrypt", noNativeLibrary);
    }
  }
}
