package io.meshpay.mesh.security;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.Objects;
import javax.crypto.Cipher;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Authenticated encryption of envelopes in place, with AES-128-CCM (NIST SP 800-38C) under one key.
 * An envelope is a header, which is only authenticated, a frame and a tag. Not thread-safe.
 *
 * <p>Tags have 8 bytes, as in Wi-Fi's CCMP. That is enough because a forger must transmit a frame
 * for each guess.
 *
 * <p>The JDK has no CCM, and Bouncy Castle's calls AES once per block and allocates for each frame.
 * This class gives the JDK's CBC and ECB modes many blocks per call. Neither is ever initialized
 * again, so a frame allocates nothing.
 */
final class FrameCipher {
  static final int KEY_BYTES = 16;
  static final int TAG_BYTES = 8;

  private static final int BLOCK_BYTES = 16;
  private static final int CHUNK_BYTES = 24 * BLOCK_BYTES;

  /** A 12-byte nonce leaves three bytes for the length of the frame. */
  private static final int LENGTHS = 1 << 24;

  /** The first byte of a counter block, and of the MAC's first block (appendices A.3 and A.2.1). */
  private static final long COUNTER_FLAGS = 0x02;

  private static final long MAC_FLAGS = 0x5a;

  private static final VarHandle WORD =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** HotSpot reports "emulated-client" if it runs without its optimising compiler. */
  private static final boolean HAS_INTRINSICS =
      !System.getProperty("java.vm.info", "").contains("emulated-client");

  private final Cipher cbc;
  private final Cipher ecb;
  private final byte[] input = new byte[CHUNK_BYTES];
  private final byte[] output = new byte[CHUNK_BYTES];

  /** The last block that {@link #cbc} has produced, with which it masks the next. */
  private long chainLow;

  private long chainHigh;

  /**
   * Without the optimising compiler, as in an authority with the small profile, the JDK's AES uses
   * table lookups, whose timing leaks the key. Conscrypt's is then used if it is loaded.
   */
  FrameCipher(byte[] key) {
    this(key, HAS_INTRINSICS ? null : Security.getProvider("Conscrypt"));
  }

  /**
   * Creates a cipher.
   *
   * @param key a key of {@link #KEY_BYTES} bytes
   * @param provider null for the JDK's AES
   */
  FrameCipher(byte[] key, @Nullable Provider provider) {
    SecretKeySpec spec = new SecretKeySpec(key, "AES");
    try {
      cbc = aes("AES/CBC/NoPadding", provider);
      cbc.init(Cipher.ENCRYPT_MODE, spec, new IvParameterSpec(new byte[BLOCK_BYTES]));
      ecb = aes("AES/ECB/NoPadding", provider);
      ecb.init(Cipher.ENCRYPT_MODE, spec);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide AES-128", e);
    }
  }

  private static Cipher aes(String mode, @Nullable Provider provider)
      throws GeneralSecurityException {
    return provider == null ? Cipher.getInstance(mode) : Cipher.getInstance(mode, provider);
  }

  /**
   * Encrypts the frame that follows the header, and appends the tag. The nonce, consisting of
   * prefix and counter, must never be reused.
   */
  void encrypt(long prefix, int counter, byte[] envelope, int headerBytes, int frameBytes) {
    long mac = mac(prefix, counter, envelope, headerBytes, frameBytes);
    long mask = applyKeystream(prefix, counter, envelope, headerBytes, frameBytes);
    WORD.set(envelope, headerBytes + frameBytes, mac ^ mask);
  }

  /** Decrypts the frame, and returns whether it is authentic. If not, it must be discarded. */
  boolean decrypt(long prefix, int counter, byte[] envelope, int headerBytes, int frameBytes) {
    long mask = applyKeystream(prefix, counter, envelope, headerBytes, frameBytes);
    long mac = mac(prefix, counter, envelope, headerBytes, frameBytes);
    return (mac ^ mask) == word(envelope, headerBytes + frameBytes);
  }

  /** Returns the first half of the CBC-MAC of the nonce, the header and the frame. */
  private long mac(long prefix, int counter, byte[] envelope, int headerBytes, int frameBytes) {
    putNonceBlock(0, MAC_FLAGS, prefix, counter, Objects.checkIndex(frameBytes, LENGTHS));
    // This cancels the previous MAC's last block, so the chain starts from zero.
    WORD.set(input, 0, word(input, 0) ^ chainLow);
    WORD.set(input, Long.BYTES, word(input, Long.BYTES) ^ chainHigh);
    input[BLOCK_BYTES] = 0;
    input[BLOCK_BYTES + 1] = (byte) headerBytes;
    chainPadded(envelope, 0, headerBytes, BLOCK_BYTES + Short.BYTES);

    int end = headerBytes + frameBytes;
    int at = headerBytes;
    for (; end - at > CHUNK_BYTES; at += CHUNK_BYTES) {
      update(cbc, envelope, at, CHUNK_BYTES);
    }
    if (at < end) {
      chainPadded(envelope, at, end - at, 0);
    }
    return chainLow;
  }

  /** Adds the start of {@link #input}, these bytes and zeros up to a whole block to the MAC. */
  private void chainPadded(byte[] bytes, int offset, int length, int inputBytes) {
    int padded = roundUpToBlock(inputBytes + length);
    System.arraycopy(bytes, offset, input, inputBytes, length);
    Arrays.fill(input, inputBytes + length, padded, (byte) 0);
    update(cbc, input, 0, padded);
    chainLow = word(output, padded - BLOCK_BYTES);
    chainHigh = word(output, padded - Long.BYTES);
  }

  /** Masks the frame with the keystream from block 1 on, and returns the tag's mask, of block 0. */
  private long applyKeystream(long prefix, int counter, byte[] bytes, int offset, int length) {
    long tagMask = 0;
    int block = 0;
    for (int done = -BLOCK_BYTES; done < length; done += CHUNK_BYTES) {
      int chunk = Math.min(CHUNK_BYTES, length - done);
      for (int i = 0; i < chunk; i += BLOCK_BYTES) {
        putNonceBlock(i, COUNTER_FLAGS, prefix, counter, block++);
      }
      update(ecb, input, 0, roundUpToBlock(chunk));
      int i = 0;
      if (done < 0) {
        tagMask = word(output, 0);
        i = BLOCK_BYTES;
      }
      int start = offset + done;
      for (; i <= chunk - Long.BYTES; i += Long.BYTES) {
        WORD.set(bytes, start + i, word(bytes, start + i) ^ word(output, i));
      }
      for (; i < chunk; i++) {
        bytes[start + i] ^= output[i];
      }
    }
    return tagMask;
  }

  /** Writes a byte of flags, the little-endian nonce, and a big-endian number of three bytes. */
  private void putNonceBlock(int offset, long flags, long prefix, int counter, int number) {
    long tail = Integer.toUnsignedLong(counter) << Byte.SIZE | Long.reverseBytes(number);
    WORD.set(input, offset, flags | prefix << Byte.SIZE);
    WORD.set(input, offset + Long.BYTES, prefix >>> (Long.SIZE - Byte.SIZE) | tail);
  }

  private void update(Cipher mode, byte[] blocks, int offset, int length) {
    try {
      if (mode.update(blocks, offset, length, output, 0) != length) {
        throw new IllegalStateException(mode.getProvider() + " has withheld an AES block");
      }
    } catch (ShortBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private static int roundUpToBlock(int bytes) {
    return (bytes + BLOCK_BYTES - 1) & -BLOCK_BYTES;
  }

  private static long word(byte[] bytes, int offset) {
    return (long) WORD.get(bytes, offset);
  }
}
