package io.meshpay.pipeline.lanes;

/**
 * Precomputes the verification table of an Ed25519 public key A. The table is a comb table (see
 * {@link CombBuilder}) with the teeth 2^(51 j) (−A) for j = 0 … 4, followed by the point −A itself.
 * Building it takes longer than all other steps of verifying a signature.
 */
final class KeyTableBuilder {
  /** The number of columns of a scalar. */
  static final int COLUMNS = 51;

  private static final int TEETH = SignedDigits.PARTS;

  /** The row that holds −A itself. */
  static final int POINT_ROW = CombBuilder.rows(TEETH);

  static final int ROWS = POINT_ROW + 1;

  /** The size of a key's table as it is built and cached, with packed rows. */
  static final long PACKED_BYTES = ROWS * TableRows.PACKED_ROW_BYTES;

  /** The size of a key's table during a verification, with full rows. */
  static final long FULL_BYTES = ROWS * Tables.ROW_BYTES;

  /** The number of field elements that this class allocates. */
  static final int ELEMENTS = CombBuilder.elements(TEETH);

  private final Points points;
  private final PointDecoder decoder;
  private final CombBuilder comb;

  KeyTableBuilder(
      LaneField field,
      FieldExponentiation powers,
      Points points,
      PointDecoder decoder,
      TableRows rows) {
    this.points = points;
    this.decoder = decoder;
    comb = new CombBuilder(field, powers, points, rows::writePacked, TEETH);
  }

  /**
   * Builds the packed tables of eight keys.
   *
   * @param offsets the offset of each lane's key
   * @param addresses the destination of each lane's table
   * @return a bit mask of the lanes with a valid key; the other lanes get the table of the neutral
   *     point
   */
  int write(byte[] keys, int[] offsets, long[] addresses) {
    int decoded = decoder.decode(comb.tooth(0), keys, offsets);
    points.negate(comb.tooth(0));
    comb.writePoint(comb.tooth(0), addresses, POINT_ROW);
    for (int part = 1; part < TEETH; part++) {
      int tooth = comb.tooth(part);
      points.doublePoint(tooth, comb.tooth(part - 1), false);
      for (int column = 1; column < COLUMNS; column++) {
        points.doublePoint(tooth, tooth, column == COLUMNS - 1);
      }
    }
    comb.write(addresses);
    return decoded;
  }
}
