package io.meshpay.protocol.buffer;

import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Compares and copies short byte ranges, such as keys and digests, with one bounds check per range.
 * Agrona checks each word and reloads the buffer's address for it, which takes three times as long.
 * For servers only: it needs {@link Buffers#hasUnsafe}.
 */
public final class ByteRanges {
  private static final int ROTATION_BITS = 7;

  private ByteRanges() {}

  public static boolean areEqual(
      DirectBuffer a, int aOffset, DirectBuffer b, int bOffset, int length) {
    long aAt = address(a, aOffset, length);
    long bAt = address(b, bOffset, length);
    byte[] aArray = a.byteArray();
    byte[] bArray = b.byteArray();
    long difference = 0;
    int i = 0;
    for (; i <= length - Long.BYTES; i += Long.BYTES) {
      difference |= UnsafeApi.getLong(aArray, aAt + i) ^ UnsafeApi.getLong(bArray, bAt + i);
    }
    for (; i < length; i++) {
      difference |= UnsafeApi.getByte(aArray, aAt + i) ^ UnsafeApi.getByte(bArray, bAt + i);
    }
    return difference == 0;
  }

  /** Compares two keys or digests, without the overhead of a loop. */
  public static boolean areEqual32(DirectBuffer a, int aOffset, DirectBuffer b, int bOffset) {
    long aAt = address(a, aOffset, 32);
    long bAt = address(b, bOffset, 32);
    byte[] aArray = a.byteArray();
    byte[] bArray = b.byteArray();
    return ((UnsafeApi.getLong(aArray, aAt) ^ UnsafeApi.getLong(bArray, bAt))
            | (UnsafeApi.getLong(aArray, aAt + 8) ^ UnsafeApi.getLong(bArray, bAt + 8))
            | (UnsafeApi.getLong(aArray, aAt + 16) ^ UnsafeApi.getLong(bArray, bAt + 16))
            | (UnsafeApi.getLong(aArray, aAt + 24) ^ UnsafeApi.getLong(bArray, bAt + 24)))
        == 0;
  }

  /**
   * Copies the whole words of a range to one that does not overlap it. For so few bytes, this is
   * faster than the JVM's bulk copy.
   */
  public static void copyWords(
      DirectBuffer from, int fromOffset, UnsafeBuffer into, int intoOffset, int length) {
    long fromAt = address(from, fromOffset, length);
    long intoAt = address(into, intoOffset, length);
    byte[] fromArray = from.byteArray();
    byte[] intoArray = into.byteArray();
    for (int i = 0; i <= length - Long.BYTES; i += Long.BYTES) {
      UnsafeApi.putLong(intoArray, intoAt + i, UnsafeApi.getLong(fromArray, fromAt + i));
    }
  }

  /** Combines the whole words of a range, so that a change within one word changes the result. */
  public static long fold(long seed, DirectBuffer words, int offset, int length) {
    long at = address(words, offset, length);
    byte[] array = words.byteArray();
    long folded = seed;
    for (int i = 0; i <= length - Long.BYTES; i += Long.BYTES) {
      folded = Long.rotateLeft(folded, ROTATION_BITS) + UnsafeApi.getLong(array, at + i);
    }
    return folded;
  }

  private static long address(DirectBuffer buffer, int offset, int length) {
    return buffer.addressOffset() + Objects.checkFromIndexSize(offset, length, buffer.capacity());
  }
}
