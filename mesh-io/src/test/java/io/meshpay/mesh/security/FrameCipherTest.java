package io.meshpay.mesh.security;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.Seed;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.modes.CCMBlockCipher;
import org.bouncycastle.crypto.modes.CCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FrameCipherTest {
  private static final byte[] KEY = HexFormat.of().parseHex("c0c1c2c3c4c5c6c7c8c9cacbcccdcecf");

  @Test
  void matchesBouncyCastleWithTheJdksAes() throws InvalidCipherTextException {
    assertMatchesBouncyCastle(null);
  }

  @Test
  void matchesBouncyCastleWithConscryptsAes() throws InvalidCipherTextException {
    assumeTrue(SigningKey.obstacle() == null, "Conscrypt does not load on this machine");
    assertMatchesBouncyCastle(requireNonNull(Security.getProvider("Conscrypt")));
  }

  /** One cipher handles every length, and a forgery between them, because it keeps state. */
  private static void assertMatchesBouncyCastle(@Nullable Provider provider)
      throws InvalidCipherTextException {
    Random random = Seed.random();
    FrameCipher cipher = new FrameCipher(KEY, provider);
    for (int length :
        IntStream.concat(IntStream.range(0, 1_200), IntStream.of(65_535, 65_536, 1_100_000))
            .toArray()) {
      int header = random.nextInt(1, SessionCipher.OVERHEAD_BYTES_MAX);
      long prefix = random.nextLong();
      int counter = random.nextInt();
      byte[] plain = new byte[header + length + FrameCipher.TAG_BYTES];
      random.nextBytes(plain);
      byte[] expected = plain.clone();
      byte[] nonce =
          ByteBuffer.allocate(12)
              .order(ByteOrder.LITTLE_ENDIAN)
              .putLong(prefix)
              .putInt(counter)
              .array();
      CCMModeCipher ccm = CCMBlockCipher.newInstance(AESEngine.newInstance());
      ccm.init(
          true, new AEADParameters(new KeyParameter(KEY), 64, nonce, Arrays.copyOf(plain, header)));
      ccm.doFinal(expected, header + ccm.processBytes(plain, header, length, expected, header));

      byte[] envelope = plain.clone();
      cipher.encrypt(prefix, counter, envelope, header, length);

      assertArrayEquals(expected, envelope, length + " bytes");
      assertFalse(cipher.decrypt(prefix + 1, counter, expected, header, length));
      assertTrue(cipher.decrypt(prefix, counter, envelope, header, length));
      assertTrue(Arrays.equals(plain, 0, header + length, envelope, 0, header + length));
    }
  }

  @Test
  void anyFlippedBitFailsAuthentication() {
    FrameCipher cipher = new FrameCipher(KEY);
    byte[] sealed = new byte[7 + 20 + FrameCipher.TAG_BYTES];
    cipher.encrypt(7, 1, sealed, 7, 20);

    assertTrue(cipher.decrypt(7, 1, sealed.clone(), 7, 20));
    assertFalse(cipher.decrypt(8, 1, sealed.clone(), 7, 20));
    assertFalse(cipher.decrypt(7, 2, sealed.clone(), 7, 20));
    for (int bit = 0; bit < sealed.length * Byte.SIZE; bit++) {
      byte[] changed = sealed.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      assertFalse(cipher.decrypt(7, 1, changed, 7, 20));
    }
  }
}
