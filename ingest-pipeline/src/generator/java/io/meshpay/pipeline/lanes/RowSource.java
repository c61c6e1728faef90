package io.meshpay.pipeline.lanes;

/**
 * The part of {@link FieldSource} that generates the code to move table rows into and out of SIMD
 * lanes, by transposing square blocks of vectors.
 */
final class RowSource {
  private static final int LIMBS = FieldText.LIMBS;
  private static final int LIMB_BITS = 51;
  private static final int NUMBER_WORDS = 4;

  private final FieldText text;
  private final int lanes;

  RowSource(FieldText text, int lanes) {
    this.text = text;
    this.lanes = lanes;
  }

  /**
   * Emits the constants of a transposition step: a shuffle that moves lane i ^ distance to lane i,
   * and masks of the lanes with and without that bit.
   */
  void constants(int distance) {
    text.append(
        """
          private static final VectorShuffle<Double> SWAP_%1$d =
              VectorShuffle.fromOp(SPECIES, lane -> lane ^ %1$d);
          private static final VectorMask<Double> UPPER_%1$d = VectorMask.fromLong(SPECIES, 0x%2$xL);
          private static final VectorMask<Double> LOWER_%1$d = UPPER_%1$d.not();
        """
            .formatted(distance, upperLanes(distance)));
  }

  /** Emits the kernels that move rows between tables and lanes. */
  void kernels() {
    loadSummandLanes();
    storeSquare();
    unpackLanes();
  }

  private int upperLanes(int distance) {
    int upper = 0;
    for (int lane = 0; lane < lanes; lane++) {
      upper |= (lane & distance) != 0 ? 1 << lane : 0;
    }
    return upper;
  }

  void operations() {
    text.append(
        """

          @Override
          void loadSummand(int to, Tables tables, long[] rows, int negated) {
            long summand = absolute(to, Points.AFFINE_ELEMENTS);
            checkRows(tables, rows, Tables.ROW_BYTES);
            for (int lane = 0; lane < LANES; lane += SPECIES.length()) {
              long part = summand + (long) lane * Double.BYTES;
              loadSummandLanes(part, tables.memory().address(), rows, lane, negated >>> lane);
            }
            Reference.reachabilityFence(this);
            Reference.reachabilityFence(tables);
          }

          @Override
          void unpack(int to, Tables tables, long[] rows) {
            long first = absolute(to, 2);
            checkRows(tables, rows, TableRows.PACKED_ROW_BYTES);
            for (int lane = 0; lane < LANES; lane += SPECIES.length()) {
              unpackLanes(first + (long) lane * Double.BYTES, tables.memory().address(), rows, lane);
            }
            Reference.reachabilityFence(this);
            Reference.reachabilityFence(tables);
          }

          @Override
          void storeSummand(int from, Tables tables, long[] rows) {
            long first = absolute(from, Points.AFFINE_ELEMENTS + 1);
            checkRows(tables, rows, Tables.ROW_BYTES);
            for (int lane = 0; lane < LANES; lane += SPECIES.length()) {
              for (int limb = 0; limb < Points.AFFINE_ELEMENTS * LIMBS; limb += SPECIES.length()) {
                int square = limb * LIMB_BYTES + lane * Double.BYTES;
                long skipped = (long) limb * Double.BYTES;
                storeSquare(first + square, tables.memory().address() + skipped, rows, lane);
              }
            }
            Reference.reachabilityFence(this);
            Reference.reachabilityFence(tables);
          }
        """);
  }

  /**
   * Emits the load kernel. Up to constant factors, limbs 0 to 4 are y + x, 5 to 9 are y − x, and 10
   * to 14 are x y.
   */
  private void loadSummandLanes() {
    text.append(
        """

          private static void loadSummandLanes(
              long to, long tables, long[] rows, int lane, int negated) {
            long toAt = to & ADDRESSES;
            VectorMask<Double> isNegated = VectorMask.fromLong(SPECIES, negated);
        """);
    addressesOfRows();
    for (int limb = 0; limb < 3 * LIMBS; limb += lanes) {
      for (int i = 0; i < lanes; i++) {
        text.load("a" + (limb + i), "row" + i, limb * Double.BYTES);
      }
      transpose(limb, 3 * LIMBS);
    }
    char limbs = transposed();
    for (int k = 0; k < 2 * LIMBS; k++) {
      int other = (k + LIMBS) % (2 * LIMBS);
      text.line("DoubleVector s%d = %s%d.blend(%s%d, isNegated);", k, limbs, k, limbs, other);
    }
    for (int k = 2 * LIMBS; k < 3 * LIMBS; k++) {
      text.line("DoubleVector s%d = %s%d.blend(%s%d.neg(), isNegated);", k, limbs, k, limbs, k);
    }
    for (int k = 0; k < 3 * LIMBS; k++) {
      text.store("s" + k, "toAt", k * FieldText.LIMB_BYTES);
    }
    text.append("  }\n");
  }

  /**
   * Emits the kernel that transposes a square block of limbs and lanes into rows, one row per
   * vector lane.
   */
  private void storeSquare() {
    text.append(
        """

          private static void storeSquare(long limbs, long tables, long[] rows, int lane) {
            long limbsAt = limbs & ADDRESSES;
        """);
    addressesOfRows();
    for (int i = 0; i < lanes; i++) {
      text.load("a" + i, "limbsAt", i * FieldText.LIMB_BYTES);
    }
    transpose(0, lanes);
    for (int i = 0; i < lanes; i++) {
      text.store(String.valueOf(transposed()) + i, "row" + i, 0);
    }
    text.append("  }\n");
  }

  /** Emits the kernel that cuts the two numbers of each lane's packed row into limbs. */
  private void unpackLanes() {
    text.append(
        """

          private static void unpackLanes(long to, long tables, long[] rows, int lane) {
            long toAt = to & ADDRESSES;
        """);
    addressesOfRows();
    for (int word = 0; word < 2 * NUMBER_WORDS; word += lanes) {
      for (int i = 0; i < lanes; i++) {
        text.load("a" + (word + i), "row" + i, word * Long.BYTES);
      }
      transpose(word, 2 * NUMBER_WORDS);
    }
    for (int word = 0; word < 2 * NUMBER_WORDS; word++) {
      text.line("LongVector w%d = %s%d.viewAsIntegralLanes();", word, transposed(), word);
    }
    for (int k = 0; k < 2 * LIMBS; k++) {
      int bit = k % LIMBS * LIMB_BITS;
      int word = k / LIMBS * NUMBER_WORDS + bit / Long.SIZE;
      int shift = bit % Long.SIZE;
      text.line("LongVector n%d = w%d.lanewise(VectorOperators.LSHR, %d);", k, word, shift);
      if (shift + LIMB_BITS > Long.SIZE) {
        text.line(
            "n%1$d = n%1$d.or(w%2$d.lanewise(VectorOperators.LSHL, %3$d));",
            k, word + 1, Long.SIZE - shift);
      }
      text.line("n%1$d = n%1$d.and(LIMB_MASK).add(INTEGER_BITS);", k);
      text.store("n" + k + ".viewAsFloatingLanes().sub(INTEGER)", "toAt", k * FieldText.LIMB_BYTES);
    }
    text.append("  }\n");
  }

  private void addressesOfRows() {
    for (int row = 0; row < lanes; row++) {
      String index = row == 0 ? "lane" : "lane + " + row;
      text.line("long row%d = (tables + rows[%s]) & ADDRESSES;", row, index);
    }
  }

  /**
   * Emits the transposition of the square block of vectors from a<i>first</i> on, by recursively
   * swapping halves. The results are named with the letter {@link #transposed}; those from {@code
   * end} on are omitted.
   */
  private void transpose(int first, int end) {
    char from = 'a';
    for (int distance = 1; distance < lanes; distance *= 2) {
      char next = (char) (from + 1);
      int wanted = next == transposed() ? Math.min(lanes, end - first) : lanes;
      for (int i = 0; i < wanted; i++) {
        int at = first + i;
        int other = first + (i ^ distance);
        String kept = (i & distance) == 0 ? "UPPER_" : "LOWER_";
        text.line(
            "DoubleVector %s%d = %s%d.rearrange(SWAP_%d);", next + "s", at, from, other, distance);
        text.line(
            "DoubleVector %s%d = %s%d.blend(%s%d, %s%d);",
            next, at, from, at, next + "s", at, kept, distance);
      }
      from = next;
    }
  }

  private char transposed() {
    return (char) ('a' + Integer.numberOfTrailingZeros(lanes));
  }
}
