package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.opentest4j.AssertionFailedError;

/**
 * Machine-checks the exactness argument in the package documentation by running every operation
 * sequence of a verification on the largest possible limbs. {@link FieldTest} runs the real
 * arithmetic at the limits of these ranges.
 */
final class LimbRangeTest {
  private static final int ELEMENTS = 1000;

  private final IntervalField field = new IntervalField(ELEMENTS);
  private final FieldExponentiation powers = new FieldExponentiation(field);
  private final Points points = new Points(field);
  private final PointDecoder decoder = new PointDecoder(field, powers, points);

  private int carriedPoint() {
    int point = field.allocate(Points.POINT_ELEMENTS);
    field.setCarried(point, Points.POINT_ELEMENTS);
    return point;
  }

  @Test
  void decodingIsExact() {
    int point = carriedPoint();
    decoder.squareRoots(point + Points.Y);
    points.complete(point);
    points.negate(point);
    assertNothingExceeded();
  }

  @Test
  void invertingIsExact() {
    int x = field.allocate(1);
    field.setCarried(x, 1);
    int inverse = field.allocate(1);
    powers.invert(inverse, x);
    field.multiply(inverse, inverse, x);
    assertNothingExceeded();
  }

  /** Covers everything from table building to the last addition, for any choice of rows. */
  @Test
  void verifyingIsExact() {
    Tables tables = new Tables(BaseTable.BYTES + (1 << 20));
    TableRows rows = new TableRows(field, tables);
    KeyTableBuilder keyTable = new KeyTableBuilder(field, powers, points, decoder, rows);
    long baseTable = writeBaseTable(tables);
    long[] packed = new long[LaneField.LANES];
    Arrays.fill(packed, tables.allocate(KeyTableBuilder.PACKED_BYTES));
    keyTable.write(new byte[32], new int[LaneField.LANES], packed);
    long[] keyTableOfLane = new long[LaneField.LANES];
    Arrays.fill(keyTableOfLane, tables.allocate(KeyTableBuilder.FULL_BYTES));
    rows.unpack(packed, keyTableOfLane, KeyTableBuilder.ROWS);
    DoubleScalarMultiplier verifier = new DoubleScalarMultiplier(field, points, tables, baseTable);
    SignedDigits keyScalars = new SignedDigits(KeyTableBuilder.COLUMNS);
    SignedDigits baseScalars = new SignedDigits(BaseTable.COLUMNS);
    Random random = Seed.random();
    int result = field.allocate(Points.POINT_ELEMENTS);
    for (int round = 0; round < 100; round++) {
      for (int lane = 0; lane < LaneField.LANES; lane++) {
        keyScalars.set(lane, SignedDigitsTest.scalar(random), 0);
        baseScalars.setModuloOrder(lane, SignedDigitsTest.scalar(random), 0);
      }
      verifier.compute(result, keyScalars, baseScalars, keyTableOfLane);
    }
    assertTrue(field.largestProduct() > 0x1p101, "sums are multiplied");
    assertNothingExceeded();
  }

  private static long writeBaseTable(Tables tables) {
    IntervalField own = new IntervalField(BaseTable.ELEMENTS + 100);
    FieldExponentiation ownPowers = new FieldExponentiation(own);
    Points ownPoints = new Points(own);
    PointDecoder ownDecoder = new PointDecoder(own, ownPowers, ownPoints);
    return BaseTable.write(own, ownPowers, ownPoints, ownDecoder, tables);
  }

  /** Without a carry between a sum and its product, the bound would be narrowly exceeded. */
  @Test
  void aProductOfTwoSumsIsRefused() {
    int sum = field.allocate(1);
    int carried = field.allocate(1);
    field.setCarried(carried, 1);
    field.add(sum, carried, carried);
    int product = field.allocate(1);
    field.multiply(product, sum, carried);
    field.carry(carried, sum);
    field.multiply(product, sum, carried);
    assertNothingExceeded();
    assertThrows(AssertionFailedError.class, () -> field.multiply(product, sum, sum));
  }

  private void assertNothingExceeded() {
    assertTrue(field.largestProduct() <= LaneField.LIMB_PRODUCT_MAX);
    assertEquals(Math.min(field.largestCarried(), LaneField.CARRIED_MAX), field.largestCarried());
  }
}
