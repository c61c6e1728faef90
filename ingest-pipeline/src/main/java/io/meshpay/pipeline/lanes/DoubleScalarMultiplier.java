package io.meshpay.pipeline.lanes;

/**
 * Computes the point S·B − k·A, the core of Ed25519 verification, for a group of eight signatures,
 * one per SIMD lane. S is the signature's scalar, B the base point, k the hash and A the public
 * key.
 *
 * <p>It uses the comb method. Each scalar is recoded as signed powers of two and split into five
 * parts. A column consists of one digit from each part. The signs in a column select a row of the
 * comb table and determine whether that row is added or subtracted. The running sum is doubled
 * between columns. This takes 50 doublings instead of 252, and 51 additions for k. All signatures
 * share the table for S, so that table can be larger: each of its rows covers three columns.
 */
final class DoubleScalarMultiplier {
  /** The number of field elements that this class allocates. */
  static final int ELEMENTS = Points.AFFINE_ELEMENTS;

  /** The index of the last tooth of each comb. */
  private static final int KEY_LAST = SignedDigits.PARTS - 1;

  private static final int BASE_LAST = BaseTable.TEETH - 1;

  private static final int BASE_ADDITIONS = BaseTable.COLUMNS / BaseTable.ROW_COLUMNS;

  private static final int LANES = LaneField.LANES;

  private final LaneField field;
  private final Points points;
  private final Tables tables;
  private final long baseTable;
  private final int summand;
  private final long[] keyRows = new long[LANES];

  /** The rows of each addition for S, and the lanes in which they are negated. */
  private final long[][] baseRows = new long[BASE_ADDITIONS][LANES];

  private final int[] negatedBaseRows = new int[BASE_ADDITIONS];

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private long prefetchSink;

  DoubleScalarMultiplier(LaneField field, Points points, Tables tables, long baseTable) {
    this.field = field;
    this.points = points;
    this.tables = tables;
    this.baseTable = baseTable;
    summand = field.allocate(ELEMENTS);
  }

  /**
   * Computes S B − k A in each lane.
   *
   * @param result receives the points
   * @param keyScalars k of each lane
   * @param baseScalars S of each lane, modulo the order of B
   * @param keyTables the address of each lane's table of −A, with full rows
   */
  void compute(int result, SignedDigits keyScalars, SignedDigits baseScalars, long[] keyTables) {
    selectBaseRows(baseScalars);
    points.setNeutral(result);
    for (int column = KeyTableBuilder.COLUMNS - 1; column >= 0; column--) {
      if (column < KeyTableBuilder.COLUMNS - 1) {
        points.doublePoint(result, result, true);
      }
      boolean hasBaseRows = column % BaseTable.ROW_COLUMNS == 0;
      add(result, keyRows, selectKeyRows(keyScalars, keyTables, column), hasBaseRows);
      if (hasBaseRows) {
        int addition = column / BaseTable.ROW_COLUMNS;
        add(result, baseRows[addition], negatedBaseRows[addition], column == 0);
      }
    }
    subtractOneMore(result, keyScalars.evenLanes(), keyTables);
  }

  /** Returns a bit mask of the lanes whose row must be negated. */
  private int selectKeyRows(SignedDigits scalars, long[] keyTables, int column) {
    int negated = 0;
    for (int lane = 0; lane < LANES; lane++) {
      negated |= selectRow(keyRows, lane, keyTables[lane], scalars.column(lane, column), KEY_LAST);
    }
    return negated;
  }

  /** Selects all rows for S, and reads them in a tight loop so that their cache misses overlap. */
  private void selectBaseRows(SignedDigits scalars) {
    for (int addition = 0; addition < BASE_ADDITIONS; addition++) {
      int negated = 0;
      for (int lane = 0; lane < LANES; lane++) {
        int signs = 0;
        for (int i = 0; i < BaseTable.ROW_COLUMNS; i++) {
          int column = addition * BaseTable.ROW_COLUMNS + i;
          signs |= scalars.column(lane, column) << (i * SignedDigits.PARTS);
        }
        negated |= selectRow(baseRows[addition], lane, baseTable, signs, BASE_LAST);
      }
      negatedBaseRows[addition] = negated;
    }
    long sum = 0;
    for (long[] rows : baseRows) {
      for (long row : rows) {
        sum += tables.touch(row) + tables.touch(row + Tables.ROW_BYTES - 1);
      }
    }
    prefetchSink = sum;
  }

  /**
   * Selects the row that adds the teeth whose bits are set in {@code signs}. If the last tooth must
   * be subtracted, selects the row with all signs inverted, to be negated.
   *
   * @return the lane's bit if the row must be negated, otherwise 0
   */
  private static int selectRow(long[] rows, int lane, long table, int signs, int last) {
    int isAdded = signs >>> last;
    int subtracted = (signs ^ -isAdded) & ((1 << last) - 1);
    rows[lane] = table + subtracted * Tables.ROW_BYTES;
    return (1 - isAdded) << lane;
  }

  /**
   * Corrects for an even k, which is represented as k + 1. Adding the group order to k instead
   * would be wrong, because A may have a different order.
   */
  private void subtractOneMore(int result, int evenLanes, long[] keyTables) {
    for (int lane = 0; lane < LANES; lane++) {
      boolean isEven = (evenLanes >> lane & 1) == 1;
      keyRows[lane] =
          isEven
              ? keyTables[lane] + KeyTableBuilder.POINT_ROW * Tables.ROW_BYTES
              : baseTable + BaseTable.NEUTRAL_ROW * Tables.ROW_BYTES;
    }
    add(result, keyRows, evenLanes, false);
  }

  private void add(int result, long[] rows, int negated, boolean withT) {
    field.loadSummand(summand, tables, rows, negated);
    points.addAffine(result, summand, withT);
  }
}
