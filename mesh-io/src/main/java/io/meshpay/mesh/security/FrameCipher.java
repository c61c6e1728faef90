package io.meshpay.mesh.security;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.modes.CCMBlockCipher;
import org.bouncycastle.crypto.params.AEADParameters;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Authenticated encryption of frames with AES-128-CCM (NIST SP 800-38C) under one key. Not
 * thread-safe.
 *
 * <p>Authentication tags have 8 bytes, as in Wi-Fi's CCMP. That is enough because a forger must
 * transmit a frame for each guess, and every nearby radio observes the attempts.
 *
 * <p>A 300-byte frame takes 2.4 µs. A custom construction from the JDK's CBC and CTR modes would
 * take 0.6 µs, but the saving is irrelevant on a mesh where each hop takes a millisecond.
 */
final class FrameCipher {
  static final int KEY_BYTES = 16;
  static final int TAG_BYTES = 8;

  private static final int NONCE_BYTES = 12;

  private final KeyParameter key;

  /** Only processPacket is used, because processBytes keeps a buffer of the longest frame. */
  private final CCMBlockCipher ccm = (CCMBlockCipher) CCMBlockCipher.newInstance(new HardwareAes());

  private final ByteBuffer nonce = ByteBuffer.allocate(NONCE_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  /**
   * Creates a cipher.
   *
   * @param key a key of {@link #KEY_BYTES} bytes
   */
  FrameCipher(byte[] key) {
    this.key = new KeyParameter(key);
  }

  /**
   * Encrypts a frame. The nonce, consisting of prefix and counter, must never be reused.
   *
   * @param associatedData the header, which is authenticated but not encrypted
   * @return the number of bytes written, including the tag
   */
  int encrypt(
      long prefix,
      int counter,
      byte[] associatedData,
      byte[] frame,
      int length,
      byte[] out,
      int at) {
    prepare(true, prefix, counter, associatedData);
    try {
      return ccm.processPacket(frame, 0, length, out, at);
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("unexpected authentication failure during encryption", e);
    }
  }

  /**
   * Decrypts a frame.
   *
   * @return the frame's length, or -1 if authentication fails
   */
  int decrypt(
      long prefix, int counter, byte[] associatedData, byte[] ciphertext, int length, byte[] out) {
    prepare(false, prefix, counter, associatedData);
    try {
      return ccm.processPacket(ciphertext, 0, length, out, 0);
    } catch (InvalidCipherTextException forged) {
      return -1;
    }
  }

  private void prepare(boolean isEncrypting, long prefix, int counter, byte[] associatedData) {
    nonce.clear().putLong(prefix).putInt(counter);
    ccm.init(
        isEncrypting,
        new AEADParameters(key, TAG_BYTES * Byte.SIZE, nonce.array().clone(), associatedData));
  }
}
