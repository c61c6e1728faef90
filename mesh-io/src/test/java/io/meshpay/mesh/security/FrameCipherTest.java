package io.meshpay.mesh.security;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.protocol.crypto.SigningKey;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.CCMBlockCipher;
import org.bouncycastle.crypto.modes.CCMModeCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.junit.jupiter.api.Test;

final class FrameCipherTest {
  private static final byte[] KEY = HexFormat.of().parseHex("c0c1c2c3c4c5c6c7c8c9cacbcccdcecf");
  private static final byte[] CLEAR = {1, 2, 3};

  /** Packet vector 1 of RFC 3610, section 8. */
  @Test
  void hardwareAesMatchesRfc3610Vector() throws InvalidCipherTextException {
    assertMatchesRfc3610Vector(new HardwareAes(null));
  }

  @Test
  void conscryptAesMatchesRfc3610Vector() throws InvalidCipherTextException {
    assumeTrue(SigningKey.obstacle() == null, "Conscrypt does not load on this machine");
    assertMatchesRfc3610Vector(new HardwareAes(requireNonNull(Security.getProvider("Conscrypt"))));
  }

  private static void assertMatchesRfc3610Vector(HardwareAes aes)
      throws InvalidCipherTextException {
    byte[] packet =
        HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e");
    CCMModeCipher ccm = CCMBlockCipher.newInstance(aes);
    ccm.init(
        true,
        new AEADParameters(
            new KeyParameter(KEY),
            64,
            HexFormat.of().parseHex("00000003020100a0a1a2a3a4a5"),
            Arrays.copyOf(packet, 8)));
    byte[] out = new byte[packet.length];
    int written = ccm.processBytes(packet, 8, packet.length - 8, out, 0);
    written += ccm.doFinal(out, written);
    assertEquals(
        "588c979a61c663d2f066d0c2c0f989806d5f6b61dac38417e8d12cfdf926e0",
        HexFormat.of().formatHex(out, 0, written));
  }

  @Test
  void anyFlippedBitFailsAuthentication() {
    FrameCipher cipher = new FrameCipher(KEY);
    byte[] frame = "a payment".getBytes(StandardCharsets.US_ASCII);
    byte[] sealed = new byte[frame.length + FrameCipher.TAG_BYTES];
    assertEquals(sealed.length, cipher.encrypt(7, 1, CLEAR, frame, frame.length, sealed, 0));

    byte[] out = new byte[sealed.length];
    assertEquals(frame.length, cipher.decrypt(7, 1, CLEAR, sealed, sealed.length, out));
    assertArrayEquals(frame, Arrays.copyOf(out, frame.length));

    assertEquals(-1, cipher.decrypt(8, 1, CLEAR, sealed, sealed.length, out));
    assertEquals(-1, cipher.decrypt(7, 2, CLEAR, sealed, sealed.length, out));
    assertEquals(-1, cipher.decrypt(7, 1, new byte[3], sealed, sealed.length, out));
    for (int i = 0; i < sealed.length; i++) {
      sealed[i] ^= 1;
      assertEquals(-1, cipher.decrypt(7, 1, CLEAR, sealed, sealed.length, out));
      sealed[i] ^= 1;
    }
  }
}
