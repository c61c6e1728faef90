package io.meshpay.load.corpus;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.raw.Nat;
import org.bouncycastle.math.raw.Nat256;
import org.bouncycastle.util.Pack;

/**
 * Signs load test orders with the keys of {@link SeededKeys}, several times as fast as a library.
 * Allocation-free and not thread-safe.
 *
 * <p>Nearly all the time of Ed25519 signing (RFC 8032, section 5.1.6) goes into multiplying the
 * base point by a fresh nonce. This class takes nonces from a precomputed pool instead. The
 * signatures are valid and cost as much to verify as any other, but <b>a reused nonce reveals the
 * private key</b>. That is acceptable only because anyone can already derive these keys.
 */
final class OrderSigner {
  static final int SCALAR_WORDS = 8;

  private static final int SCALAR_BYTES = 32;
  private static final int HASH_WORDS = 16;
  private static final int NONCE_COUNT = 256;

  /** The order L of the base point (RFC 8032, section 5.1). */
  private static final BigInteger GROUP_ORDER =
      BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

  private static final int[] ORDER_WORDS = Nat256.fromBigInteger(GROUP_ORDER);

  /** −1/L modulo 2^32. */
  private static final int NEGATED_INVERSE =
      -GROUP_ORDER.modInverse(BigInteger.ONE.shiftLeft(Integer.SIZE)).intValue();

  private static final List<Nonce> NONCES =
      IntStream.range(0, NONCE_COUNT).mapToObj(OrderSigner::nonce).toList();

  /** A scalar and its multiple of the base point, as in any key pair. */
  @SuppressWarnings("ArrayRecordComponent") // private, and never compared or changed
  private record Nonce(int[] scalar, byte[] point) {}

  private final TestAccountKeys accounts;
  private final MessageDigest sha512 = sha512();
  private final byte[] publicKey = new byte[PublicKey.BYTES];
  private final byte[] challenge = new byte[HASH_WORDS * Integer.BYTES];
  private final int[] secret = new int[SCALAR_WORDS];
  private final int[] sum = new int[HASH_WORDS + SCALAR_WORDS];

  OrderSigner(TestAccountKeys accounts) {
    this.accounts = accounts;
  }

  /** Writes an account's 64-byte signature of a message at {@code offset}. */
  void sign(int account, byte[] message, byte[] signature, int offset) {
    Nonce nonce = NONCES.get(Math.floorMod(Arrays.hashCode(message), NONCE_COUNT));
    accounts.copyPublicKey(account, publicKey, 0);
    accounts.copyScalar(account, secret);
    sha512.update(nonce.point());
    sha512.update(publicKey);
    sha512.update(message);
    try {
      sha512.digest(challenge, 0, challenge.length);
    } catch (DigestException e) {
      throw new IllegalStateException("cannot write a SHA-512 digest into 64 bytes", e);
    }
    multiplyAdd(nonce.scalar());
    System.arraycopy(nonce.point(), 0, signature, offset, PublicKey.BYTES);
    for (int i = 0; i < SCALAR_WORDS; i++) {
      Pack.intToLittleEndian(
          sum[HASH_WORDS + i], signature, offset + PublicKey.BYTES + i * Integer.BYTES);
    }
  }

  /**
   * Computes (nonce + challenge × secret) / 2^512 modulo L into the upper words of the sum, by
   * Montgomery multiplication. The division cancels the factor in both scalars. Each step adds the
   * multiple of L that clears the lowest word, and leaves a value below 2 L above that word.
   */
  private void multiplyAdd(int[] nonce) {
    Nat256.copy(nonce, sum);
    for (int i = 0; i < HASH_WORDS; i++) {
      int word = Pack.littleEndianToInt(challenge, i * Integer.BYTES);
      int carry = Nat.mulWordAddTo(SCALAR_WORDS, word, secret, 0, sum, i);
      sum[i + SCALAR_WORDS] =
          carry + Nat.mulWordAddTo(SCALAR_WORDS, sum[i] * NEGATED_INVERSE, ORDER_WORDS, 0, sum, i);
    }
    if (Nat256.gte(sum, HASH_WORDS, ORDER_WORDS, 0)) {
      var _ = Nat256.sub(sum, HASH_WORDS, ORDER_WORDS, 0, sum, HASH_WORDS);
    }
  }

  private static Nonce nonce(int index) {
    byte[] seed = ByteBuffer.allocate(SigningKey.SEED_BYTES).putInt(index).array();
    byte[] point = new byte[PublicKey.BYTES];
    Ed25519.generatePublicKey(seed, 0, point, 0);
    return new Nonce(scalar(seed), point);
  }

  /**
   * Hashes and clamps a private key (RFC 8032, section 5.1.5). Returns it in Montgomery form:
   * multiplied by 2^512 modulo L, in little-endian words.
   */
  static int[] scalar(byte[] seed) {
    byte[] scalar = Arrays.copyOf(sha512().digest(seed), SCALAR_BYTES);
    scalar[0] = (byte) (scalar[0] & 0xf8);
    scalar[SCALAR_BYTES - 1] = (byte) ((scalar[SCALAR_BYTES - 1] & 0x7f) | 0x40);
    BigInteger value = new BigInteger(1, org.bouncycastle.util.Arrays.reverse(scalar));
    return Nat256.fromBigInteger(value.shiftLeft(HASH_WORDS * Integer.SIZE).mod(GROUP_ORDER));
  }

  private static MessageDigest sha512() {
    try {
      return MessageDigest.getInstance("SHA-512");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-512 is unavailable in this JDK", e);
    }
  }
}
