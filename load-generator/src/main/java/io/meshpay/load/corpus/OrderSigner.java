package io.meshpay.load.corpus;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Signs load test orders with the keys of {@link SeededKeys}, several times as fast as a library.
 * Not thread-safe.
 *
 * <p>Nearly all the time of Ed25519 signing (RFC 8032, section 5.1.6) goes into multiplying the
 * base point by a fresh nonce. This class takes nonces from a precomputed pool instead. The
 * signatures are valid and cost as much to verify as any other, but <b>a reused nonce reveals the
 * private key</b>. That is acceptable only because anyone can already derive these keys.
 */
final class OrderSigner {
  private static final int SCALAR_BYTES = 32;
  private static final int NONCE_COUNT = 256;

  /** The order L of the base point (RFC 8032, section 5.1). */
  private static final BigInteger GROUP_ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

  private static final List<Nonce> NONCES =
      IntStream.range(0, NONCE_COUNT).mapToObj(OrderSigner::nonce).toList();

  /** A scalar and its multiple of the base point, as in any key pair. */
  @SuppressWarnings("ArrayRecordComponent") // private, and never compared or changed
  private record Nonce(BigInteger scalar, byte[] point) {}

  private final TestAccountKeys accounts;
  private final MessageDigest sha512 = sha512();

  OrderSigner(TestAccountKeys accounts) {
    this.accounts = accounts;
  }

  /** Writes an account's 64-byte signature of a message at {@code offset}. */
  void sign(int account, byte[] message, byte[] signature, int offset) {
    BigInteger secret = secretScalar(sha512, accounts.secret(account));
    Nonce nonce = NONCES.get(Math.floorMod(Arrays.hashCode(message), NONCE_COUNT));
    System.arraycopy(nonce.point(), 0, signature, offset, PublicKey.BYTES);
    sha512.update(nonce.point());
    sha512.update(accounts.account(account).toBytes());
    BigInteger challenge = littleEndian(sha512.digest(message));
    byte[] bigEndian =
        challenge.multiply(secret).add(nonce.scalar()).mod(GROUP_ORDER).toByteArray();
    for (int i = 0; i < SCALAR_BYTES; i++) {
      signature[offset + PublicKey.BYTES + i] =
          i < bigEndian.length ? bigEndian[bigEndian.length - 1 - i] : 0;
    }
  }

  private static Nonce nonce(int index) {
    byte[] seed = ByteBuffer.allocate(SigningKey.SEED_BYTES).putInt(index).array();
    byte[] point = new byte[PublicKey.BYTES];
    Ed25519.generatePublicKey(seed, 0, point, 0);
    return new Nonce(secretScalar(sha512(), seed), point);
  }

  /** Hashes and clamps a private key (RFC 8032, section 5.1.5). */
  private static BigInteger secretScalar(MessageDigest sha512, byte[] seed) {
    byte[] scalar = Arrays.copyOf(sha512.digest(seed), SCALAR_BYTES);
    scalar[0] = (byte) (scalar[0] & 0xf8);
    scalar[SCALAR_BYTES - 1] = (byte) ((scalar[SCALAR_BYTES - 1] & 0x7f) | 0x40);
    return littleEndian(scalar);
  }

  private static BigInteger littleEndian(byte[] bytes) {
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return new BigInteger(1, reversed);
  }

  private static MessageDigest sha512() {
    try {
      return MessageDigest.getInstance("SHA-512");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-512 is unavailable in this JDK", e);
    }
  }
}
