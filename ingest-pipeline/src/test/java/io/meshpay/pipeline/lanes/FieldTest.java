package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the field arithmetic with {@link BigInteger}, especially at the limits of the limb
 * ranges.
 */
@Tag("system")
final class FieldTest {
  private static final int LANES = LaneField.LANES;
  private static final int LIMBS = LaneField.LIMBS;

  /** Limb values at the boundaries of rounding, carries and ranges. */
  private static final double[] EDGES = {
    0,
    1,
    -1,
    0x1p50 - 1,
    0x1p50,
    0x1p50 + 1,
    -0x1p50,
    -0x1p50 - 1,
    -0x1p50 + 1,
    LaneField.CARRIED_MAX,
    -LaneField.CARRIED_MAX,
    0x1p25,
    -0x1p25
  };

  static List<LaneField> fields() {
    List<LaneField> fields = new ArrayList<>();
    for (LaneWidth width : LaneWidth.values()) {
      fields.add(width.field(8));
    }
    return fields;
  }

  @ParameterizedTest
  @MethodSource("fields")
  void productsOfExtremeLimbsAreExact(LaneField field) {
    Random random = Seed.random();
    int a = field.allocate(1);
    int b = field.allocate(1);
    int c = field.allocate(1);
    for (int round = 0; round < 3000; round++) {
      fill(field, a, random, 1);
      // A sum of two carried elements may be multiplied by a carried element.
      fill(field, b, random, 2);
      field.multiply(c, a, b);
      for (int lane = 0; lane < LANES; lane++) {
        BigInteger expected = number(field, a, lane).multiply(number(field, b, lane));
        assertSame(expected, field, c, lane);
      }
      field.square(c, a);
      for (int lane = 0; lane < LANES; lane++) {
        assertSame(number(field, a, lane).pow(2), field, c, lane);
      }
      field.carry(c, b);
      for (int lane = 0; lane < LANES; lane++) {
        assertSame(number(field, b, lane), field, c, lane);
      }
    }
  }

  /** Fused operations give the same results as the individual steps. */
  @ParameterizedTest
  @MethodSource("fields")
  void fusedSumsEqualIndividualSums(LaneField field) {
    Random random = Seed.random();
    int operands = field.allocate(4);
    int a = operands;
    int b = operands + LaneField.ELEMENT_BYTES;
    int c = operands + 2 * LaneField.ELEMENT_BYTES;
    int z = operands + 3 * LaneField.ELEMENT_BYTES;
    int results = field.allocate(4);
    int e = results;
    int f = results + LaneField.ELEMENT_BYTES;
    int g = results + 2 * LaneField.ELEMENT_BYTES;
    int h = results + 3 * LaneField.ELEMENT_BYTES;
    for (int round = 0; round < 200; round++) {
      fill(field, a, random, 1);
      fill(field, b, random, 1);
      fill(field, c, random, 1);
      fill(field, z, random, 1);
      field.sumsOfAddition(e, f, g, h, a, b, z, c);
      for (int lane = 0; lane < LANES; lane++) {
        BigInteger numberA = number(field, a, lane);
        BigInteger numberB = number(field, b, lane);
        BigInteger numberC = number(field, c, lane);
        BigInteger numberZ = number(field, z, lane);
        assertSame(numberB.subtract(numberA), field, e, lane);
        assertSame(numberZ.add(numberC), field, g, lane);
        assertEquals(numberZ.subtract(numberC), number(field, f, lane));
        assertEquals(numberB.add(numberA), number(field, h, lane));
      }
      field.sumsOfDoubling(f, g, h, a, b, c);
      for (int lane = 0; lane < LANES; lane++) {
        BigInteger numberA = number(field, a, lane);
        BigInteger numberB = number(field, b, lane);
        BigInteger doubleC = number(field, c, lane).shiftLeft(1);
        assertSame(numberB.subtract(numberA), field, g, lane);
        assertEquals(number(field, g, lane).subtract(doubleC), number(field, f, lane));
        assertEquals(numberB.add(numberA).negate(), number(field, h, lane));
      }
    }
  }

  /**
   * Tests limbs at the top or bottom of their range that receive a carry of either sign.
   * Multiplying by one passes them to the reduction unchanged.
   */
  @ParameterizedTest
  @MethodSource("fields")
  void carryIntoBoundaryLimbIsExact(LaneField field) {
    int one = field.allocate(1);
    int a = field.allocate(1);
    int c = field.allocate(1);
    LaneConversions.broadcast(field, one, BigInteger.ONE);
    double[] limbs = {
      0x1p50 - 1, 0x1p50, -0x1p50, -0x1p50 - 1, 0x1p51 - 1, -0x1p51, 0x1p52, -0x1p52
    };
    int combinations = (int) Math.pow(limbs.length, LIMBS);
    for (int first = 0; first < combinations; first += LANES) {
      for (int lane = 0; lane < LANES; lane++) {
        int rest = first + lane;
        for (int limb = 0; limb < LIMBS; limb++) {
          field.set(a, limb, lane, limbs[rest % limbs.length]);
          rest /= limbs.length;
        }
      }
      field.multiply(c, a, one);
      for (int lane = 0; lane < LANES; lane++) {
        assertSame(number(field, a, lane), field, c, lane);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("fields")
  void numbersRoundTripThroughLanes(LaneField field) {
    Random random = Seed.random();
    int a = field.allocate(1);
    long[] words = new long[4];
    for (int round = 0; round < 2000; round++) {
      BigInteger number =
          round < 80
              ? LaneConversions.P.add(BigInteger.valueOf(round - 40))
              : new BigInteger(255, random);
      number = round < 160 && round >= 80 ? BigInteger.valueOf(round - 80) : number;
      if (number.bitLength() <= 255) {
        byte[] bytes = LaneConversions.littleEndian(number);
        LaneConversions.set(field, a, round % LANES, bytes, 0);
        assertEquals(number.compareTo(LaneConversions.P) < 0, LaneConversions.isBelowP(bytes, 0));
        LaneConversions.get(field, a, round % LANES, words);
        assertEquals(number.mod(LaneConversions.P), number(words));
      }
    }
  }

  /** Operations access memory by raw address, so these are the only bounds checks. */
  @ParameterizedTest
  @MethodSource("fields")
  void rejectsOutOfBoundsAddresses(LaneField field) {
    int element = field.allocate(8);
    int outside = element + 8 * LaneField.ELEMENT_BYTES;
    for (int wrong : new int[] {-1, outside - LaneField.ELEMENT_BYTES + 1, outside}) {
      assertOutside(() -> field.multiply(wrong, element, element));
      assertOutside(() -> field.multiply(element, wrong, element));
      assertOutside(() -> field.multiply(element, element, wrong));
      assertOutside(() -> field.square(wrong, element));
      assertOutside(() -> field.carry(element, wrong));
      assertOutside(() -> field.addAndSubtract(element, wrong, element, element));
    }
    Tables tables = new Tables(2 * Tables.ROW_BYTES);
    long[] rows = new long[LANES];
    int lastButOne = outside - 2 * LaneField.ELEMENT_BYTES;
    assertOutside(() -> field.loadSummand(lastButOne, tables, rows, 0));
    assertOutside(() -> field.storeSummand(lastButOne, tables, rows));
    for (long wrong : new long[] {-1, Tables.ROW_BYTES + 1, 2 * Tables.ROW_BYTES}) {
      rows[LANES - 1] = wrong;
      assertOutside(() -> field.loadSummand(element, tables, rows, 0));
      assertOutside(() -> field.storeSummand(element, tables, rows));
    }
    for (long wrong : new long[] {-1, 2 * Tables.ROW_BYTES - TableRows.PACKED_ROW_BYTES + 1}) {
      rows[LANES - 1] = wrong;
      assertOutside(() -> field.unpack(element, tables, rows));
    }
  }

  @ParameterizedTest
  @EnumSource(LaneWidth.class)
  void packedRowsOfExtremeLimbsUnpackToTheSameSummands(LaneWidth width) {
    Random random = Seed.random();
    LaneField field = width.field(TableRows.ELEMENTS + Points.AFFINE_ELEMENTS);
    Tables tables = new Tables(LANES * (TableRows.PACKED_ROW_BYTES + Tables.ROW_BYTES));
    TableRows rows = new TableRows(field, tables);
    long[] packed = new long[LANES];
    long[] full = new long[LANES];
    Arrays.setAll(packed, _ -> tables.allocate(TableRows.PACKED_ROW_BYTES));
    Arrays.setAll(full, _ -> tables.allocate(Tables.ROW_BYTES));
    int u = field.allocate(Points.AFFINE_ELEMENTS);
    int v = u + LaneField.ELEMENT_BYTES;
    BigInteger[][] expected = new BigInteger[LANES][];
    for (int round = 0; round < 500; round++) {
      fill(field, u, random, 1);
      fill(field, v, random, 1);
      for (int lane = 0; lane < LANES; lane++) {
        BigInteger first = number(field, u, lane);
        BigInteger second = number(field, v, lane);
        BigInteger product = first.pow(2).subtract(second.pow(2)).multiply(Points.D);
        expected[lane] = new BigInteger[] {first, second, product};
      }
      rows.writePacked(u, packed, 0);
      rows.unpack(packed, full, 1);
      field.loadSummand(u, tables, full, 0);
      for (int lane = 0; lane < LANES; lane++) {
        for (int i = 0; i < Points.AFFINE_ELEMENTS; i++) {
          assertSame(expected[lane][i], field, u + i * LaneField.ELEMENT_BYTES, lane);
        }
      }
    }
  }

  private static void assertOutside(Executable operation) {
    assertThrows(IndexOutOfBoundsException.class, operation);
  }

  private static void fill(LaneField field, int element, Random random, int factor) {
    for (int at = 0; at < LIMBS * LANES; at++) {
      double edge = EDGES[random.nextInt(EDGES.length)];
      double any = (random.nextLong() >> 13) * (random.nextBoolean() ? 1 : 0x1p-20);
      double limb = random.nextInt(4) > 0 ? edge : Math.rint(any);
      field.set(element, at / LANES, at % LANES, factor * limb);
    }
  }

  private static BigInteger number(LaneField field, int element, int lane) {
    BigInteger number = BigInteger.ZERO;
    for (int limb = LIMBS - 1; limb >= 0; limb--) {
      long value = (long) field.get(element, limb, lane);
      number = number.shiftLeft(LaneField.LIMB_BITS).add(BigInteger.valueOf(value));
    }
    return number;
  }

  private static BigInteger number(long[] words) {
    BigInteger number = BigInteger.ZERO;
    for (int index = words.length - 1; index >= 0; index--) {
      number = number.shiftLeft(64).add(new BigInteger(Long.toUnsignedString(words[index])));
    }
    return number;
  }

  private static void assertSame(BigInteger expected, LaneField field, int element, int lane) {
    for (int limb = 0; limb < LIMBS; limb++) {
      double value = field.get(element, limb, lane);
      assertTrue(Math.abs(value) <= LaneField.CARRIED_MAX && value == Math.rint(value));
    }
    assertEquals(
        expected.mod(LaneConversions.P), number(field, element, lane).mod(LaneConversions.P));
  }
}
