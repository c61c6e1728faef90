package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.ValueLayout;

/**
 * An interval-arithmetic field that computes with bounds instead of numbers: its memory holds the
 * maximum magnitude of each limb. Every operation asserts that its inputs keep all steps exact, and
 * stores the bounds of its result. Code that runs on it without a failure is therefore exact for
 * all inputs within the initial bounds.
 */
final class IntervalField extends LaneField {
  /** Integers up to this value are exact in a double. */
  private static final double EXACT = 0x1p53;

  private static final double LIMB = 0x1p51;

  private double largestProduct;
  private double largestCarried;

  IntervalField(int elements) {
    super(elements);
  }

  /** Returns the largest product of two limbs so far. */
  double largestProduct() {
    return largestProduct;
  }

  /** Returns the largest limb that a multiplication or a carry has produced. */
  double largestCarried() {
    return largestCarried;
  }

  /** Sets all limbs of the elements to the maximum for a carried element. */
  void setCarried(int element, int elements) {
    for (int limb = 0; limb < elements * LIMBS; limb++) {
      set(element, limb, CARRIED_MAX);
    }
  }

  @Override
  void multiply(int product, int left, int right) {
    double[] columns = new double[2 * LIMBS];
    for (int i = 0; i < LIMBS; i++) {
      for (int j = 0; j < LIMBS; j++) {
        addProduct(columns, i + j, bound(left, i) * bound(right, j));
      }
    }
    reduce(product, columns);
  }

  @Override
  void square(int square, int root) {
    double[] columns = new double[2 * LIMBS];
    for (int i = 0; i < LIMBS; i++) {
      addProduct(columns, 2 * i, bound(root, i) * bound(root, i));
      for (int j = i + 1; j < LIMBS; j++) {
        addProduct(columns, i + j, 2 * bound(root, i) * bound(root, j));
      }
    }
    reduce(square, columns);
  }

  /**
   * Adds the two halves of a product to the columns: the nearest multiple of 2^51, and the
   * remainder.
   */
  private void addProduct(double[] columns, int column, double product) {
    double rounded = product * (1 + 0x1p-50);
    largestProduct = Math.max(largestProduct, rounded);
    assertTrue(
        rounded <= LIMB_PRODUCT_MAX, () -> "a product of " + Math.scalb(product, -102) + " 2^102");
    columns[column] += Math.min(rounded, 0x1p50);
    columns[column + 1] += Math.ceil(rounded / LIMB + 0.5);
  }

  private void reduce(int result, double[] columns) {
    double[] carries = new double[LIMBS];
    for (int k = 0; k < LIMBS; k++) {
      double sum = columns[k] + 19 * columns[k + LIMBS] + 0x1p50;
      assertTrue(sum < 0x1p62, () -> "a column of " + sum);
      carries[k] = Math.ceil(sum * (1 + 0x1p-40) / LIMB);
    }
    for (int k = 0; k < LIMBS; k++) {
      double carry = k == 0 ? 19 * carries[LIMBS - 1] : carries[k - 1];
      // A limb from 0 to 2^51 − 1 and the carry, added to the last 52 bits of 2^52 + 2^50.
      assertTrue(
          0x1p50 - carry >= 0 && 0x1p51 - 1 + 0x1p50 + carry < 0x1p52, () -> "a carry " + carry);
      setCarriedLimb(result, k, 0x1p50 + carry);
    }
  }

  @Override
  void carry(int carried, int element) {
    double[] carries = new double[LIMBS];
    double[] rests = new double[LIMBS];
    for (int k = 0; k < LIMBS; k++) {
      assertTrue(bound(element, k) <= 0x1p102 - LIMB);
      carries[k] = Math.floor(bound(element, k) / LIMB + 0.5);
      rests[k] = Math.min(bound(element, k), 0x1p50);
    }
    for (int k = 0; k < LIMBS; k++) {
      double carry = k == 0 ? 19 * carries[LIMBS - 1] : carries[k - 1];
      setCarriedLimb(carried, k, rests[k] + carry);
    }
  }

  @Override
  void add(int result, int left, int right) {
    for (int k = 0; k < LIMBS; k++) {
      set(result, k, bound(left, k) + bound(right, k));
    }
  }

  @Override
  void subtract(int result, int left, int right) {
    add(result, left, right);
  }

  @Override
  void addAndSubtract(int sum, int difference, int left, int right) {
    double[] bounds = new double[LIMBS];
    for (int k = 0; k < LIMBS; k++) {
      bounds[k] = bound(left, k) + bound(right, k);
    }
    for (int k = 0; k < LIMBS; k++) {
      set(sum, k, bounds[k]);
      set(difference, k, bounds[k]);
    }
  }

  @Override
  void sumsOfAddition(int e, int f, int g, int h, int a, int b, int z, int c) {
    addAndSubtract(h, e, b, a);
    addAndSubtract(g, f, z, c);
    carry(e, e);
    carry(g, g);
  }

  @Override
  void sumsOfDoubling(int f, int g, int h, int a, int b, int c) {
    addAndSubtract(h, g, b, a);
    carry(g, g);
    subtract(f, g, c);
    subtract(f, f, c);
  }

  /** Any lane may be negated, so the first two elements both get the larger of their bounds. */
  @Override
  void loadSummand(int to, Tables tables, long[] rows, int negated) {
    for (int limb = 0; limb < Points.AFFINE_ELEMENTS * LIMBS; limb++) {
      double bound = bound(tables, rows, limb);
      if (limb < 2 * LIMBS) {
        bound = Math.max(bound, bound(tables, rows, (limb + LIMBS) % (2 * LIMBS)));
      }
      set(to, limb, bound);
    }
  }

  private static double bound(Tables tables, long[] rows, int limb) {
    double bound = 0;
    for (long row : rows) {
      double value = tables.memory().get(ValueLayout.JAVA_DOUBLE, row + (long) limb * Double.BYTES);
      bound = Math.max(bound, Math.abs(value));
    }
    return bound;
  }

  /** Zero bits give the limbs of the largest magnitude. */
  @Override
  void unpack(int to, Tables tables, long[] rows) {
    for (int limb = 0; limb < 2 * LIMBS; limb++) {
      set(to, limb, 0x1p50);
    }
  }

  @Override
  void storeSummand(int from, Tables tables, long[] rows) {
    for (int limb = 0; limb < Points.AFFINE_ELEMENTS * LIMBS; limb++) {
      for (long row : rows) {
        tables
            .memory()
            .set(ValueLayout.JAVA_DOUBLE, row + (long) limb * Double.BYTES, bound(from, limb));
      }
    }
  }

  private double bound(int element, int limb) {
    double bound = 0;
    for (int lane = 0; lane < LANES; lane++) {
      bound = Math.max(bound, Math.abs(get(element, limb, lane)));
    }
    return bound;
  }

  private void setCarriedLimb(int element, int limb, double bound) {
    largestCarried = Math.max(largestCarried, bound);
    assertTrue(bound <= CARRIED_MAX, () -> "a limb of 2^50 + " + (bound - 0x1p50));
    set(element, limb, bound);
  }

  private void set(int element, int limb, double bound) {
    assertTrue(bound <= EXACT, () -> "a limb of " + bound);
    for (int lane = 0; lane < LANES; lane++) {
      set(element, limb, lane, bound);
    }
  }
}
