package io.meshpay.protocol.order;

import com.google.crypto.tink.subtle.Bytes;
import com.google.crypto.tink.subtle.Hkdf;
import com.google.crypto.tink.subtle.Random;
import io.meshpay.protocol.crypto.KeyAgreement;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a withdrawal is paid out, such as an IBAN and a name. The order, which every authority
 * stores, has only a salted hash of the details; the gateway gets them encrypted to its key.
 *
 * <p>The encryption is ECIES with an XOR key stream, because pages that are served without TLS have
 * no cipher. It needs no MAC: the hash in the signed order covers every byte of the plaintext.
 *
 * @param code the salt, as 32 lowercase hexadecimal digits. It also proves the details to the
 *     operator of a gateway that has lost them
 * @param text 1 to 128 bytes in UTF-8
 */
public record PayoutDetails(String code, String text) {
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 16;

  /** The salt, the text's length, and the zero-padded text. */
  private static final int PLAIN_BYTES =
      SALT_BYTES + 1 + WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX;

  /** Length of the sealed details: an ephemeral X25519 key, then the ciphertext. */
  public static final int SEALED_BYTES = KeyAgreement.BYTES + PLAIN_BYTES;

  private static final Pattern CODE = Pattern.compile("[0-9a-f]{32}");

  /** Longer hashes are reserved, so that no gateway takes one for an account number. */
  private static final Pattern COMMITMENT = Pattern.compile("bank:[0-9a-f]{32,}");

  private static final Pattern CASH = Pattern.compile("cash:[0-9a-f]{32}");

  /** Rejects values that cannot be encoded. */
  public PayoutDetails {
    if (!CODE.matcher(code).matches()) {
      throw new IllegalArgumentException("the payout code must be 32 hexadecimal digits");
    }
    WithdrawalOrder.checkExternalRecipient(text);
  }

  /** Returns the details with a random salt, or null if the text is already a hash. */
  public static @Nullable PayoutDetails conceal(String text) {
    return isCommitment(text) || CASH.matcher(text).matches()
        ? null
        : new PayoutDetails(HexFormat.of().formatHex(Random.randBytes(SALT_BYTES)), text);
  }

  /** Returns whether an external recipient stands for details that are not in the order. */
  public static boolean isCommitment(String recipient) {
    return COMMITMENT.matcher(recipient).matches();
  }

  /** Returns the external recipient of the order: {@code bank:HASH}. */
  public String commitment() {
    return commitment(plaintext());
  }

  private static String commitment(byte[] plaintext) {
    return "bank:" + HexFormat.of().formatHex(hash("MeshPay payout\0", plaintext), 0, HASH_BYTES);
  }

  private byte[] plaintext() {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(PLAIN_BYTES)
        .put(HexFormat.of().parseHex(code))
        .put((byte) bytes.length)
        .put(bytes)
        .array();
  }

  /**
   * Encrypts the details for one gateway and one order. The ephemeral key is derived from the
   * secret salt, so a repeated request has the same bytes. A gateway whose key has small order gets
   * zeros, because anyone could decrypt for it.
   */
  public byte[] seal(WithdrawalOrder order, PublicKey gateway) {
    return seal(order.digest(), gateway);
  }

  /** Encrypts the details for an order or another request, which has this digest. */
  public byte[] seal(Digest subject, PublicKey gateway) {
    byte[] plaintext = plaintext();
    byte[] secret = hash("MeshPay payout key\0", plaintext, gateway.toBytes(), subject.toBytes());
    byte[] ephemeral = KeyAgreement.publicKey(secret);
    byte[] shared = KeyAgreement.withRecipient(secret, gateway);
    return shared == null
        ? new byte[SEALED_BYTES]
        : ByteBuffer.allocate(SEALED_BYTES)
            .put(ephemeral)
            .put(Bytes.xor(plaintext, keyStream(shared, ephemeral, gateway, subject)))
            .array();
  }

  /**
   * Decrypts {@link #SEALED_BYTES} untrusted bytes.
   *
   * @return null unless they are the details that the order commits to
   */
  public static @Nullable PayoutDetails open(
      byte[] sealed, WithdrawalOrder order, SigningKey gateway) {
    return open(sealed, order.digest(), order.externalRecipient(), gateway);
  }

  /** Decrypts the details of any request; null unless they have this commitment. */
  public static @Nullable PayoutDetails open(
      byte[] sealed, Digest subject, String commitment, SigningKey gateway) {
    byte[] ephemeral = Arrays.copyOf(sealed, KeyAgreement.BYTES);
    byte[] shared = KeyAgreement.withSender(gateway, ephemeral);
    if (shared == null || sealed.length != SEALED_BYTES) {
      return null;
    }
    byte[] plaintext =
        Bytes.xor(
            Arrays.copyOfRange(sealed, KeyAgreement.BYTES, SEALED_BYTES),
            keyStream(shared, ephemeral, gateway.publicKey(), subject));
    if (!commitment(plaintext).equals(commitment)) {
      return null;
    }
    try {
      PayoutDetails details =
          new PayoutDetails(
              HexFormat.of().formatHex(plaintext, 0, SALT_BYTES),
              new String(
                  plaintext, SALT_BYTES + 1, plaintext[SALT_BYTES] & 0xFF, StandardCharsets.UTF_8));
      return Arrays.equals(details.plaintext(), plaintext) ? details : null;
    } catch (IllegalArgumentException | IndexOutOfBoundsException payerCommittedToGarbage) {
      return null;
    }
  }

  private static byte[] keyStream(
      byte[] shared, byte[] ephemeral, PublicKey gateway, Digest subject) {
    byte[] info = hash("MeshPay payout stream\0", ephemeral, gateway.toBytes(), subject.toBytes());
    try {
      return Hkdf.computeHkdf("HmacSha256", shared, new byte[0], info, PLAIN_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HmacSHA256", e);
    }
  }

  private static byte[] hash(String label, byte[]... parts) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update(label.getBytes(StandardCharsets.US_ASCII));
    for (byte[] part : parts) {
      sha256.update(part);
    }
    return sha256.digest();
  }

  /** Omits the details, so that they reach no log. */
  @Override
  public String toString() {
    return commitment();
  }
}
