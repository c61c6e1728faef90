package io.meshpay.pipeline.lanes;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * Precomputed multiples of the Ed25519 base point B (RFC 8032, section 5.1), which speed up
 * signature verification. They form a comb table (see {@link CombBuilder}) in which one lookup
 * covers three columns of scalar digits: the tooth with index 5 c + j is the point 2^(51 j + c) B,
 * for column c and scalar part j. It takes 2 MiB; four columns would take 64 MiB and save only four
 * more additions. The neutral point is stored after the last row.
 */
final class BaseTable {
  /** The number of columns of a scalar, a multiple of {@link #ROW_COLUMNS}. */
  static final int COLUMNS = KeyTableBuilder.COLUMNS;

  /** The number of columns that one row covers. */
  static final int ROW_COLUMNS = 3;

  static final int TEETH = ROW_COLUMNS * SignedDigits.PARTS;

  /** The row of the neutral point. */
  static final int NEUTRAL_ROW = CombBuilder.rows(TEETH);

  static final long BYTES = (NEUTRAL_ROW + 1) * Tables.ROW_BYTES;

  /**
   * The number of teeth in the part of the comb that each lane builds. A part has the comb's first
   * teeth; its last tooth is the sum of all remaining teeth, with signs given by the bits of the
   * lane number.
   */
  private static final int PART_TEETH = TEETH - Integer.numberOfTrailingZeros(LaneField.LANES);

  private static final int SHARED_TEETH = PART_TEETH - 1;

  /** The number of scratch field elements needed to build the table. */
  static final int ELEMENTS =
      CombBuilder.elements(PART_TEETH)
          + TableRows.ELEMENTS
          + 3 * Points.POINT_ELEMENTS
          + Points.PROJECTIVE_ELEMENTS;

  private final LaneField field;
  private final Points points;
  private final CombBuilder part;
  private final int power;
  private final int signed;
  private final int neutral;
  private final int summand;

  private BaseTable(LaneField field, FieldExponentiation powers, Points points, Tables tables) {
    this.field = field;
    this.points = points;
    part =
        new CombBuilder(field, powers, points, new TableRows(field, tables)::writeFull, PART_TEETH);
    power = field.allocate(Points.POINT_ELEMENTS);
    signed = field.allocate(Points.POINT_ELEMENTS);
    neutral = field.allocate(Points.POINT_ELEMENTS);
    summand = field.allocate(Points.PROJECTIVE_ELEMENTS);
    points.setNeutral(neutral);
  }

  /** Writes the table, and returns its address. */
  static long write(
      LaneField field,
      FieldExponentiation powers,
      Points points,
      PointDecoder decoder,
      Tables tables) {
    BaseTable base = new BaseTable(field, powers, points, tables);
    decoder.decode(base.power, encodedBase(), new int[LaneField.LANES]);
    base.placeTeeth();
    long table = tables.allocate(BYTES);
    long[] addresses = new long[LaneField.LANES];
    for (int lane = 0; lane < LaneField.LANES; lane++) {
      addresses[lane] = table + lane * CombBuilder.bytes(PART_TEETH);
    }
    base.part.write(addresses);
    Arrays.fill(addresses, table);
    base.part.writePoint(base.neutral, addresses, NEUTRAL_ROW);
    return table;
  }

  private void placeTeeth() {
    field.copy(part.tooth(SHARED_TEETH), neutral, Points.POINT_ELEMENTS);
    for (int exponent = 0; exponent < SignedDigits.PARTS * COLUMNS; exponent++) {
      int column = exponent % COLUMNS;
      if (column < ROW_COLUMNS) {
        placeTooth(column * SignedDigits.PARTS + exponent / COLUMNS);
      }
      points.doublePoint(power, power, true);
    }
  }

  private void placeTooth(int tooth) {
    if (tooth < SHARED_TEETH) {
      field.copy(part.tooth(tooth), power, Points.POINT_ELEMENTS);
      return;
    }
    field.copy(signed, power, Points.POINT_ELEMENTS);
    for (int lane = 0; lane < LaneField.LANES; lane++) {
      if ((lane >> (tooth - SHARED_TEETH) & 1) == 1) {
        points.negate(signed, lane);
      }
    }
    points.toProjective(summand, signed);
    points.addProjective(part.tooth(SHARED_TEETH), part.tooth(SHARED_TEETH), summand, true);
  }

  /** y = 4 / 5, x even. */
  private static byte[] encodedBase() {
    BigInteger y =
        BigInteger.valueOf(4).multiply(BigInteger.valueOf(5).modInverse(LaneConversions.P));
    return LaneConversions.littleEndian(y.mod(LaneConversions.P));
  }
}
