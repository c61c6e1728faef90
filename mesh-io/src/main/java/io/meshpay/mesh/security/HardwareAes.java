package io.meshpay.mesh.security;

import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.BlockCipher;
import org.bouncycastle.crypto.CipherParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the JDK's hardware-accelerated AES to Bouncy Castle's cipher modes. Bouncy Castle's own
 * AES is slower, and its table lookups leak key information through timing.
 *
 * <p>The JDK's AES uses tables too in a JVM without the optimising compiler, such as an authority
 * with the small profile. Conscrypt's native AES is used there if it is loaded, as in every
 * authority where it can be.
 */
final class HardwareAes implements BlockCipher {
  private static final int BLOCK_BYTES = 16;
  private static final String MODE = "AES/ECB/NoPadding";

  /** HotSpot reports "emulated-client" if it runs without its optimising compiler. */
  private static final boolean HAS_INTRINSICS =
      !System.getProperty("java.vm.info", "").contains("emulated-client");

  private final Cipher aes;
  private @Nullable KeyParameter key;

  HardwareAes() {
    this(HAS_INTRINSICS ? null : Security.getProvider("Conscrypt"));
  }

  /**
   * @param provider null for the JDK's
   */
  HardwareAes(@Nullable Provider provider) {
    try {
      aes = provider == null ? Cipher.getInstance(MODE) : Cipher.getInstance(MODE, provider);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide AES", e);
    }
  }

  @Override
  public void init(boolean isEncrypting, CipherParameters parameters) {
    if (!isEncrypting) {
      throw new IllegalArgumentException(
          "block decryption is not supported: CCM only encrypts blocks");
    }
    KeyParameter wanted = (KeyParameter) parameters;
    if (!wanted.equals(key)) {
      key = wanted;
      try {
        aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(wanted.getKey(), "AES"));
      } catch (GeneralSecurityException e) {
        throw new IllegalArgumentException("invalid AES key", e);
      }
    }
  }

  @Override
  public String getAlgorithmName() {
    return "AES";
  }

  @Override
  public int getBlockSize() {
    return BLOCK_BYTES;
  }

  @Override
  public int processBlock(byte[] in, int inOffset, byte[] out, int outOffset) {
    try {
      return aes.update(in, inOffset, BLOCK_BYTES, out, outOffset);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the output buffer is too small for an AES block", e);
    }
  }

  /** Does nothing, because no state is kept between blocks. */
  @Override
  public void reset() {}
}
