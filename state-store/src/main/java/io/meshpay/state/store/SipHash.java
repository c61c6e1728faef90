package io.meshpay.state.store;

import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/** SipHash-2-4 (Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012). Thread-safe. */
public final class SipHash {
  private static final int COMPRESSION_ROUNDS = 2;
  private static final int FINALIZATION_ROUNDS = 4;

  private final long key0;
  private final long key1;

  public SipHash(long key0, long key1) {
    this.key0 = key0;
    this.key1 = key1;
  }

  public long of(DirectBuffer bytes, int offset, int length) {
    long v0 = key0 ^ 0x736f6d6570736575L;
    long v1 = key1 ^ 0x646f72616e646f6dL;
    long v2 = key0 ^ 0x6c7967656e657261L;
    long v3 = key1 ^ 0x7465646279746573L;
    int words = length / Long.BYTES + 1;
    for (int index = 0; index <= words; index++) {
      boolean isFinalization = index == words;
      long word = isFinalization ? 0 : word(bytes, offset, length, index * Long.BYTES);
      v3 ^= word;
      v2 ^= isFinalization ? 0xff : 0;
      for (int left = isFinalization ? FINALIZATION_ROUNDS : COMPRESSION_ROUNDS; left > 0; left--) {
        v0 += v1;
        v2 += v3;
        v1 = Long.rotateLeft(v1, 13) ^ v0;
        v3 = Long.rotateLeft(v3, 16) ^ v2;
        v0 = Long.rotateLeft(v0, 32);
        v2 += v1;
        v0 += v3;
        v1 = Long.rotateLeft(v1, 17) ^ v2;
        v3 = Long.rotateLeft(v3, 21) ^ v0;
        v2 = Long.rotateLeft(v2, 32);
      }
      v0 ^= word;
    }
    return v0 ^ v1 ^ v2 ^ v3;
  }

  /** Returns eight bytes of the input. The last word holds the remaining bytes and the length. */
  private static long word(DirectBuffer bytes, int offset, int length, int at) {
    if (at + Long.BYTES <= length) {
      return bytes.getLong(offset + at, ByteOrder.LITTLE_ENDIAN);
    }
    long word = (long) length << 56;
    for (int i = 0; at + i < length; i++) {
      word |= (bytes.getByte(offset + at + i) & 0xffL) << (i * Byte.SIZE);
    }
    return word;
  }
}
