package io.meshpay.pipeline.lanes;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

/**
 * Writes affine summands (see {@link Points}) to the rows of eight tables, one table per lane.
 *
 * <p>A <i>full</i> row is what an addition reads: the 15 limbs of u = (y + x) / 2, v = (y − x) / 2
 * and d x y, on two cache lines. A <i>packed</i> row is what is kept for a key: only u and v, as
 * two 255-bit numbers on one cache line. Unpacking recomputes d x y = d (u² − v²). A verification
 * reads each row three times on average, so it unpacks the whole table first.
 *
 * <p>A packed number is the canonical value of the element plus 2^50 in every limb. Subtracting
 * 2^50 from each group of 51 bits therefore gives a carried element without any carries.
 */
final class TableRows {
  /** The number of field elements that this class allocates. */
  static final int ELEMENTS = Points.AFFINE_ELEMENTS + 4;

  static final long PACKED_ROW_BYTES = 64;

  private static final int NUMBER_BYTES = 32;
  private static final long HALF_LIMB = 1L << (LaneField.LIMB_BITS - 1);

  private final LaneField field;
  private final Tables tables;
  private final int u;
  private final int v;
  private final int product;
  private final int scratch;
  private final int d;
  private final int halfLimbs;
  private final long[] rows = new long[LaneField.LANES];
  private final long[] words = new long[4];

  /** Keeps the JIT compiler from eliminating the prefetch reads. */
  @SuppressWarnings("UnusedVariable")
  private long prefetchSink;

  TableRows(LaneField field, Tables tables) {
    this.field = field;
    this.tables = tables;
    u = field.allocate(Points.AFFINE_ELEMENTS + 1);
    v = u + LaneField.ELEMENT_BYTES;
    product = v + LaneField.ELEMENT_BYTES;
    scratch = field.allocate(1);
    d = field.allocate(1);
    halfLimbs = field.allocate(1);
    LaneConversions.broadcast(field, d, Points.D);
    for (int limb = 0; limb < LaneField.LIMBS; limb++) {
      for (int lane = 0; lane < LaneField.LANES; lane++) {
        field.set(halfLimbs, limb, lane, (double) HALF_LIMB);
      }
    }
  }

  /**
   * Writes a full row.
   *
   * @param summand u and v, both carried
   * @param addresses the table address for each lane
   */
  void writeFull(int summand, long[] addresses, int row) {
    field.copy(u, summand, 2);
    completeAndWrite(addresses, row);
  }

  /** Like {@link #writeFull}, for a packed row. */
  void writePacked(int summand, long[] addresses, int row) {
    pack(summand, addresses, row * PACKED_ROW_BYTES);
    pack(summand + LaneField.ELEMENT_BYTES, addresses, row * PACKED_ROW_BYTES + NUMBER_BYTES);
  }

  /** Converts each lane's table of packed rows to a table of full rows. */
  void unpack(long[] packed, long[] full, int rowCount) {
    prefetch(packed, rowCount);
    for (int row = 0; row < rowCount; row++) {
      for (int lane = 0; lane < LaneField.LANES; lane++) {
        rows[lane] = packed[lane] + row * PACKED_ROW_BYTES;
      }
      field.unpack(u, tables, rows);
      completeAndWrite(full, row);
    }
  }

  /** Reads all rows in a tight loop, so that their cache misses overlap. */
  private void prefetch(long[] packed, int rowCount) {
    long sum = 0;
    for (long table : packed) {
      for (int row = 0; row < rowCount; row++) {
        sum += tables.touch(table + row * PACKED_ROW_BYTES);
      }
    }
    prefetchSink = sum;
  }

  private void completeAndWrite(long[] addresses, int row) {
    field.square(product, u);
    field.square(scratch, v);
    field.subtract(product, product, scratch);
    field.multiply(product, product, d);
    for (int lane = 0; lane < LaneField.LANES; lane++) {
      rows[lane] = addresses[lane] + row * Tables.ROW_BYTES;
    }
    field.storeSummand(u, tables, rows);
  }

  private void pack(int element, long[] addresses, long offset) {
    field.add(scratch, element, halfLimbs);
    for (int lane = 0; lane < LaneField.LANES; lane++) {
      LaneConversions.get(field, scratch, lane, words);
      for (int word = 0; word < words.length; word++) {
        long address = addresses[lane] + offset + (long) word * Long.BYTES;
        tables.memory().set(JAVA_LONG, address, words[word]);
      }
    }
  }
}
