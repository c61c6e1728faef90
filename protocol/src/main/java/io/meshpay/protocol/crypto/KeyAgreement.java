package io.meshpay.protocol.crypto;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.subtle.X25519;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * X25519 (RFC 7748) between an ephemeral key and the holder of an Ed25519 key, so that a sender
 * needs only the committee file to encrypt for a member.
 */
@AccessesPartialKey
public final class KeyAgreement {
  /** Length of an X25519 key or shared secret. */
  public static final int BYTES = 32;

  private static final BigInteger P = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));

  private KeyAgreement() {}

  /** Returns the public key of an ephemeral secret of {@link #BYTES} bytes. */
  public static byte[] publicKey(byte[] ephemeralSecret) {
    try {
      return X25519.publicFromPrivate(ephemeralSecret);
    } catch (InvalidKeyException e) {
      throw new IllegalArgumentException("an X25519 secret has " + BYTES + " bytes", e);
    }
  }

  /** Returns the sender's copy of the shared secret, or null if the key has small order. */
  public static byte @Nullable [] withRecipient(byte[] ephemeralSecret, PublicKey recipient) {
    // The birational map of RFC 7748, section 4.1: u = (1 + y) / (1 - y).
    BigInteger y = new BigInteger(1, reversed(recipient.toBytes())).clearBit(255);
    BigInteger inverse = BigInteger.ONE.subtract(y).mod(P).modPow(P.subtract(BigInteger.TWO), P);
    BigInteger u = BigInteger.ONE.add(y).multiply(inverse).mod(P);
    return agree(ephemeralSecret, Arrays.copyOf(reversed(u.toByteArray()), BYTES));
  }

  /** Returns the recipient's copy of the shared secret, or null if the key has small order. */
  public static byte @Nullable [] withSender(SigningKey recipient, byte[] ephemeralPublicKey) {
    byte[] seed =
        recipient.privateKey().getPrivateKeyBytes().toByteArray(InsecureSecretKeyAccess.get());
    try {
      // The scalar of RFC 8032, section 5.1.5. X25519 clamps it in the same way.
      byte[] scalar = Arrays.copyOf(MessageDigest.getInstance("SHA-512").digest(seed), BYTES);
      return agree(scalar, ephemeralPublicKey);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java platform lacks SHA-512", e);
    }
  }

  private static byte @Nullable [] agree(byte[] secret, byte[] other) {
    try {
      return X25519.computeSharedSecret(secret, other);
    } catch (InvalidKeyException | IllegalStateException smallOrder) {
      return null;
    }
  }

  private static byte[] reversed(byte[] bytes) {
    byte[] result = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      result[i] = bytes[bytes.length - 1 - i];
    }
    return result;
  }
}
