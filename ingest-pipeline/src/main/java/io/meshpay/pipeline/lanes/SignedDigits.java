package io.meshpay.pipeline.lanes;

import static io.meshpay.pipeline.lanes.LaneConversions.setWord;
import static io.meshpay.pipeline.lanes.LaneConversions.word;

import java.util.stream.LongStream;

/**
 * Recodes eight scalars, one per SIMD lane, into binary digits that are all +1 or −1. Each scalar
 * is written as Σ ± 2^i over all i below n, a form that every odd number below 2^n has. Because no
 * digit is zero, the precomputed tables are half as large (Hamburg, "Fast and compact
 * elliptic-curve cryptography", 2012).
 *
 * <p>Let b be the number whose bit i is set if 2^i is added. The sum is then 2 b − (2^n − 1), so a
 * scalar e is recoded as b = ⌊e / 2⌋ + 2^(n − 1).
 *
 * <p>The digits are split into {@link #PARTS} parts. A column consists of one digit from each part.
 */
final class SignedDigits {
  static final int PARTS = 5;

  private static final int LANES = LaneField.LANES;

  /**
   * The bits of each byte value, one per byte. {@link Long#expand} is one instruction only on x86,
   * and AMD processors before Zen 3 run it in microcode.
   */
  private static final long[] SPREAD_BITS =
      LongStream.range(0, 256).map(bits -> Long.expand(bits, 0x0101010101010101L)).toArray();

  private final int columns;

  /** The bytes per lane: one per column, rounded up to whole words. */
  private final int laneBytes;

  /** Bit j of a column's byte is set if the column's power in part j is added. */
  private final byte[] bits;

  /** The value b of the current scalar, padded for reads past its end. */
  private final byte[] signs = new byte[6 * Long.BYTES];

  private int evenLanes;

  /**
   * Creates the recoder.
   *
   * @param columns the number of columns per part; all parts together must cover more than 254 bits
   */
  SignedDigits(int columns) {
    this.columns = columns;
    laneBytes = (columns + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
    bits = new byte[laneBytes * LANES];
  }

  /**
   * Returns a bit mask of the lanes with an even scalar, which is represented as the scalar plus
   * one.
   */
  int evenLanes() {
    return evenLanes;
  }

  /** Recodes a 32-byte scalar, which must be below the group order, into a lane. */
  void set(int lane, byte[] scalar, int offset) {
    long word0 = word(scalar, offset, 0);
    evenLanes = (evenLanes & ~(1 << lane)) | (int) (~word0 & 1) << lane;
    set(lane, word0, word(scalar, offset, 1), word(scalar, offset, 2), word(scalar, offset, 3));
  }

  /**
   * Like {@code set}, but makes an even scalar odd by adding the group order. Valid only for
   * multiplying a point of that order.
   */
  void setModuloOrder(int lane, byte[] scalar, int offset) {
    long word0 = word(scalar, offset, 0);
    long word1 = word(scalar, offset, 1);
    long word2 = word(scalar, offset, 2);
    long word3 = word(scalar, offset, 3);
    if ((word0 & 1) == 0) {
      // A sum smaller than its addend has overflowed, and carries.
      word0 += ScalarReducer.ORDER_0;
      long added1 = ScalarReducer.ORDER_1 + ScalarReducer.isBelow(word0, ScalarReducer.ORDER_0);
      word1 += added1;
      long added2 = ScalarReducer.isBelow(word1, added1);
      word2 += added2;
      word3 += ScalarReducer.ORDER_3 + ScalarReducer.isBelow(word2, added2);
    }
    set(lane, word0, word1, word2, word3);
  }

  private void set(int lane, long word0, long word1, long word2, long word3) {
    setWord(signs, 0, 0, word0 >>> 1 | word1 << 63);
    setWord(signs, 0, 1, word1 >>> 1 | word2 << 63);
    setWord(signs, 0, 2, word2 >>> 1 | word3 << 63);
    setWord(signs, 0, 3, word3 >>> 1);
    setWord(signs, 0, 4, 0);
    int top = PARTS * columns - 1;
    signs[top / Byte.SIZE] |= (byte) (1 << top % Byte.SIZE);
    for (int first = 0; first < columns; first += Byte.SIZE) {
      long word = 0;
      for (int part = 0; part < PARTS; part++) {
        int bit = part * columns + first;
        long here = word(signs, bit / Byte.SIZE, 0) >>> (bit % Byte.SIZE);
        word |= SPREAD_BITS[(int) here & 0xff] << part;
      }
      setWord(bits, lane * laneBytes + first, 0, word);
    }
  }

  /** Returns a bit mask, one bit per part, of the powers in a column that are added. */
  int column(int lane, int column) {
    return bits[lane * laneBytes + column];
  }
}
