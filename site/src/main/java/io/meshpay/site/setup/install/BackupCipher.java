package io.meshpay.site.setup.install;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.HybridDecrypt;
import com.google.crypto.tink.HybridEncrypt;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.Key;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.hybrid.HpkeParameters;
import com.google.crypto.tink.hybrid.HpkePrivateKey;
import com.google.crypto.tink.hybrid.HpkePublicKey;
import com.google.crypto.tink.hybrid.HybridConfig2026;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.Random;
import com.google.crypto.tink.subtle.X25519;
import com.google.crypto.tink.util.Bytes;
import com.google.crypto.tink.util.SecretBytes;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.setup.bundle.Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;

/**
 * Encrypts a backup with a random data key (streaming AEAD), and that key to the site's public key
 * (HPKE, RFC 9180).
 *
 * <p>The key pair is derived from the site secret, so every copy of the organiser's directory opens
 * every backup, and a refund host needs no new bundle. A separate key could be lost, and would
 * protect nothing more: the machine that has the secret also has all that is in its backups.
 */
public final class BackupCipher {
  public static final String SECRET_FILE = "site.secret";

  private static final byte[] CONTEXT = "MeshPay site backup".getBytes(StandardCharsets.US_ASCII);
  private static final int KEY_BYTES = 32;
  private static final int SEGMENT_BYTES = 1 << 20;

  private final CustodialKeys keys;

  private BackupCipher(CustodialKeys keys) {
    this.keys = keys;
  }

  /** Reads a site secret, or the one in the desk machine's bundle. */
  public static BackupCipher read(Path file) throws IOException {
    try {
      if (!Bundle.isBundle(file)) {
        return new BackupCipher(CustodialKeys.read(file));
      }
      Bundle bundle = Bundle.read(file);
      byte[] secret =
          bundle.content(SiteBackup.gatewayOf(bundle.manifest()).directory() + "/" + SECRET_FILE);
      return new BackupCipher(CustodialKeys.parse(new String(secret, StandardCharsets.US_ASCII)));
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "cannot use %s as the site secret: %s".formatted(file, FailureText.describe(e)), e);
    }
  }

  /** Returns the key with which a machine encrypts, without needing the site secret. */
  public byte[] publicKey() {
    try {
      return X25519.publicFromPrivate(keys.backupKey());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("any 32 bytes are an X25519 key", e);
    }
  }

  /** Encrypts a file to a new one, and returns the encrypted data key. */
  static byte[] encrypt(byte[] publicKey, Path plain, Path encrypted) throws IOException {
    byte[] dataKey = Random.randBytes(KEY_BYTES);
    try (OutputStream file = Files.newOutputStream(encrypted);
        OutputStream out = streaming(dataKey).newEncryptingStream(file, CONTEXT)) {
      Files.copy(plain, out);
      return keyset(hpkeKey(publicKey))
          .getPrimitive(HybridConfig2026.get(), HybridEncrypt.class)
          .encrypt(dataKey, CONTEXT);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt with HPKE and AES-GCM", e);
    }
  }

  /**
   * Decrypts and verifies a file.
   *
   * @throws GeneralSecurityException if the data key was encrypted for another site
   */
  void decrypt(byte[] encryptedKey, Path encrypted, Path plain)
      throws IOException, GeneralSecurityException {
    byte[] dataKey =
        keyset(privateKey())
            .getPrimitive(HybridConfig2026.get(), HybridDecrypt.class)
            .decrypt(encryptedKey, CONTEXT);
    try (InputStream file = Files.newInputStream(encrypted);
        InputStream in = streaming(dataKey).newDecryptingStream(file, CONTEXT)) {
      Files.copy(in, plain);
    }
  }

  private static StreamingAead streaming(byte[] dataKey) throws GeneralSecurityException {
    return new AesGcmHkdfStreaming(dataKey, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
  }

  @AccessesPartialKey
  private static HpkePublicKey hpkeKey(byte[] publicKey) throws GeneralSecurityException {
    HpkeParameters parameters =
        HpkeParameters.builder()
            .setVariant(HpkeParameters.Variant.NO_PREFIX)
            .setKemId(HpkeParameters.KemId.DHKEM_X25519_HKDF_SHA256)
            .setKdfId(HpkeParameters.KdfId.HKDF_SHA256)
            .setAeadId(HpkeParameters.AeadId.AES_256_GCM)
            .build();
    return HpkePublicKey.create(parameters, Bytes.copyFrom(publicKey), null);
  }

  @AccessesPartialKey
  private HpkePrivateKey privateKey() throws GeneralSecurityException {
    return HpkePrivateKey.create(
        hpkeKey(publicKey()),
        SecretBytes.copyFrom(keys.backupKey(), InsecureSecretKeyAccess.get()));
  }

  private static KeysetHandle keyset(Key key) throws GeneralSecurityException {
    return KeysetHandle.newBuilder()
        .addEntry(KeysetHandle.importKey(key).withRandomId().makePrimary())
        .build();
  }
}
