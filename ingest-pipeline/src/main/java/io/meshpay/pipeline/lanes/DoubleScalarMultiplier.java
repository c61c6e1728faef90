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
 * share the table for S, so that table can be larger: each of its rows covers two columns.
 */
final class DoubleScalarMultiplier {
  /** The number of field elements that this class allocates. */
  static final int ELEMENTS = Points.AFFINE_ELEMENTS;

  /** The index of the last tooth of each comb. */
  private static final int KEY_LAST = SignedDigits.PARTS - 1;

  private static final int BASE_LAST = 2 * SignedDigits.PARTS - 1;

  private static final int LANES = LaneField.LANES;

  private final LaneField field;
  private final Points points;
  private final Tables tables;
  private final long baseTable;
  private final int summand;
  private final long[] rows = new long[LANES];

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
    points.setNeutral(result);
    for (int column = KeyTableBuilder.COLUMNS - 1; column >= 0; column--) {
      if (column < KeyTableBuilder.COLUMNS - 1) {
        points.doublePoint(result, result, true);
      }
      addKeyRows(result, keyScalars, keyTables, column);
      if (column % 2 == 0) {
        addBaseRows(result, baseScalars, column);
      }
    }
    subtractOneMore(result, keyScalars.evenLanes(), keyTables);
  }

  private void addKeyRows(int result, SignedDigits scalars, long[] keyTables, int column) {
    int negated = 0;
    for (int lane = 0; lane < LANES; lane++) {
      negated |= selectRow(lane, keyTables[lane], scalars.column(lane, column), KEY_LAST);
    }
    add(result, negated, column % 2 == 0);
  }

  private void addBaseRows(int result, SignedDigits scalars, int column) {
    int negated = 0;
    for (int lane = 0; lane < LANES; lane++) {
      int signs =
          scalars.column(lane, column) | scalars.column(lane, column + 1) << SignedDigits.PARTS;
      negated |= selectRow(lane, baseTable, signs, BASE_LAST);
    }
    add(result, negated, column == 0);
  }

  /**
   * Selects the row that adds the teeth whose bits are set in {@code signs}. If the last tooth must
   * be subtracted, selects the row with all signs inverted, to be negated.
   *
   * @return the lane's bit if the row must be negated, otherwise 0
   */
  private int selectRow(int lane, long table, int signs, int last) {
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
      rows[lane] =
          isEven
              ? keyTables[lane] + KeyTableBuilder.POINT_ROW * Tables.ROW_BYTES
              : baseTable + BaseTable.NEUTRAL_ROW * Tables.ROW_BYTES;
    }
    add(result, evenLanes, false);
  }

  private void add(int result, int negated, boolean withT) {
    field.loadSummand(summand, tables, rows, negated);
    points.addAffine(result, summand, withT);
  }
}
