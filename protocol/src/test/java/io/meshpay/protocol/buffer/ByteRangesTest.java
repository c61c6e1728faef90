package io.meshpay.protocol.buffer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ByteRangesTest {
  private static final int BYTES = 48;

  private final byte[] array = new byte[BYTES + 10];
  private final UnsafeBuffer onHeap = new UnsafeBuffer(array, 5, BYTES);
  private final UnsafeBuffer offHeap = new UnsafeBuffer(ByteBuffer.allocateDirect(BYTES));

  @Test
  void noticesEveryByteOfTheRangeAndNoOther() {
    long folded = ByteRanges.fold(1, onHeap, 3, 32);
    for (int changed = 0; changed < BYTES; changed++) {
      onHeap.putByte(changed, (byte) 0x80);
      for (int length = 0; length <= 40; length++) {
        boolean isOutside = changed < 3 || changed >= 3 + length;
        assertEquals(isOutside, ByteRanges.areEqual(onHeap, 3, offHeap, 1, length));
      }
      boolean isOutside = changed < 3 || changed >= 35;
      assertEquals(isOutside, ByteRanges.areEqual32(offHeap, 1, onHeap, 3));
      assertEquals(isOutside, folded == ByteRanges.fold(1, onHeap, 3, 32));
      onHeap.putByte(changed, (byte) 0);
    }
    assertNotEquals(folded, ByteRanges.fold(2, onHeap, 3, 32));
  }

  @Test
  void copiesOnlyTheRange() {
    byte[] expected = new byte[array.length];
    for (int i = 0; i < BYTES; i++) {
      offHeap.putByte(i, (byte) (i + 1));
    }
    offHeap.getBytes(1, expected, 5 + 3, 24);
    ByteRanges.copyWords(offHeap, 1, onHeap, 3, 24);
    assertArrayEquals(expected, array);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, BYTES - 31, Integer.MAX_VALUE})
  void refusesARangeOutsideEitherBuffer(int offset) {
    Class<IndexOutOfBoundsException> refusal = IndexOutOfBoundsException.class;
    offHeap.setMemory(0, BYTES, (byte) 1);
    assertThrows(refusal, () -> ByteRanges.areEqual(onHeap, offset, offHeap, 0, 32));
    assertThrows(refusal, () -> ByteRanges.areEqual(onHeap, 0, offHeap, offset, 32));
    assertThrows(refusal, () -> ByteRanges.areEqual32(onHeap, offset, offHeap, 0));
    assertThrows(refusal, () -> ByteRanges.areEqual32(onHeap, 0, offHeap, offset));
    assertThrows(refusal, () -> ByteRanges.fold(0, onHeap, offset, 32));
    assertThrows(refusal, () -> ByteRanges.copyWords(offHeap, offset, onHeap, 0, 32));
    assertThrows(refusal, () -> ByteRanges.copyWords(offHeap, 0, onHeap, offset, 32));
    assertArrayEquals(new byte[array.length], array);
  }
}
