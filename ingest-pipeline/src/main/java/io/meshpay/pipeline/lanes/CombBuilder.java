package io.meshpay.pipeline.lanes;

import java.math.BigInteger;

/**
 * Builds comb tables, the precomputed points that speed up scalar multiplication (Lim and Lee,
 * "More flexible exponentiation with precomputation", CRYPTO 1994). It builds eight tables at a
 * time.
 *
 * <p>A table is derived from a fixed list of points, called the comb's teeth. Row m holds the sum
 * of all teeth, with tooth i negated if bit i of m is set. The last tooth is never negated, because
 * negating a whole row costs nothing.
 */
final class CombBuilder {
  /** Writes one row of each lane's table; see {@link TableRows}. */
  interface RowWriter {
    void write(int summand, long[] addresses, int row);
  }

  private final LaneField field;
  private final FieldExponentiation powers;
  private final Points points;
  private final RowWriter rowWriter;
  private final int last;
  private final int rowCount;
  private final int teeth;
  private final int sums;
  private final int partialProducts;
  private final int summand;
  private final int affine;
  private final int one;
  private final int half;
  private final int inverse;
  private final int inverseOfZ;
  private final int x;
  private final int y;
  private final int difference;

  CombBuilder(
      LaneField field, FieldExponentiation powers, Points points, RowWriter rowWriter, int teeth) {
    this.field = field;
    this.powers = powers;
    this.points = points;
    this.rowWriter = rowWriter;
    last = teeth - 1;
    rowCount = rows(teeth);
    this.teeth = field.allocate(Points.POINT_ELEMENTS * teeth);
    sums = field.allocate(Points.POINT_ELEMENTS * rowCount);
    partialProducts = field.allocate(rowCount);
    summand = field.allocate(Points.PROJECTIVE_ELEMENTS);
    affine = field.allocate(2);
    one = field.allocate(1);
    half = field.allocate(1);
    inverse = field.allocate(1);
    inverseOfZ = field.allocate(1);
    x = field.allocate(1);
    y = field.allocate(1);
    difference = field.allocate(1);
    LaneConversions.broadcast(field, one, BigInteger.ONE);
    LaneConversions.broadcast(field, half, BigInteger.TWO.modInverse(LaneConversions.P));
  }

  /** Returns the number of field elements that a builder allocates. */
  static int elements(int teeth) {
    return Points.POINT_ELEMENTS * teeth + (Points.POINT_ELEMENTS + 1) * rows(teeth) + 13;
  }

  /** Returns the number of rows in a comb. */
  static int rows(int teeth) {
    return 1 << (teeth - 1);
  }

  /** Returns the size of a comb of full rows in bytes. */
  static long bytes(int teeth) {
    return rows(teeth) * Tables.ROW_BYTES;
  }

  /**
   * Returns the offset at which to store a tooth, with all four coordinates, before calling {@link
   * #write}.
   */
  int tooth(int index) {
    return teeth + index * Points.POINT_BYTES;
  }

  /**
   * Writes the comb of each lane's teeth, destroying the teeth. All rows are made affine with a
   * single inversion (Montgomery's trick: the inverse of a product yields the inverse of each
   * factor for three multiplications).
   *
   * @param combs the destination address for each lane
   */
  void write(long[] combs) {
    addTeeth();
    field.copy(partialProducts, sum(0) + Points.Z, 1);
    for (int row = 1; row < rowCount; row++) {
      field.multiply(partialProduct(row), partialProduct(row - 1), sum(row) + Points.Z);
    }
    powers.invert(inverse, partialProduct(rowCount - 1));
    for (int row = rowCount - 1; row > 0; row--) {
      field.multiply(inverseOfZ, inverse, partialProduct(row - 1));
      field.multiply(inverse, inverse, sum(row) + Points.Z);
      store(sum(row), inverseOfZ, combs, row);
    }
    store(sum(0), inverse, combs, 0);
  }

  /**
   * Computes the rows: the first is the sum of all teeth, and each other row subtracts twice a
   * tooth from an earlier row.
   */
  private void addTeeth() {
    field.copy(sum(0), tooth(last), Points.POINT_ELEMENTS);
    for (int index = 0; index < last; index++) {
      points.toProjective(summand, tooth(index));
      points.addProjective(sum(0), sum(0), summand, true);
    }
    for (int index = 0; index < last; index++) {
      points.doublePoint(tooth(index), tooth(index), true);
      points.negate(tooth(index));
      points.toProjective(summand, tooth(index));
      for (int others = 0; others < 1 << index; others++) {
        points.addProjective(sum(others | 1 << index), sum(others), summand, true);
      }
    }
  }

  /**
   * Writes a point with Z = 1 to a row of its own.
   *
   * @param tables the table address for each lane
   */
  void writePoint(int point, long[] tables, int row) {
    store(point, one, tables, row);
  }

  private void store(int point, int inverseOfZ, long[] addresses, int row) {
    field.multiply(x, point + Points.X, inverseOfZ);
    field.multiply(y, point + Points.Y, inverseOfZ);
    field.addAndSubtract(affine, difference, y, x);
    field.multiply(affine, affine, half);
    field.multiply(affine + LaneField.ELEMENT_BYTES, difference, half);
    rowWriter.write(affine, addresses, row);
  }

  private int sum(int row) {
    return sums + row * Points.POINT_BYTES;
  }

  private int partialProduct(int row) {
    return partialProducts + row * LaneField.ELEMENT_BYTES;
  }
}
