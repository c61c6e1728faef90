package io.meshpay.pipeline.lanes;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;

/**
 * SIMD arithmetic on eight elements of GF(p), p = 2^255 − 19, at a time. It works like a register
 * machine: its memory holds vectors of eight lanes, and operations refer to them by address.
 *
 * <p>An element consists of five limbs of radix 2^51, which are signed integers stored in doubles.
 * Each limb has its eight lanes side by side on its own cache line: limb {@code i} of lane {@code
 * l} is at byte {@code address + 64 i + 8 l}. Representations are not unique. An element is
 * <i>carried</i> if every limb is at most {@link #CARRIED_MAX} in magnitude. Products, squares and
 * the results of {@link #carry} are carried; sums and differences are not. The package
 * documentation explains which operands may be multiplied.
 *
 * <p>Two fused multiply-adds compute the high and low halves of a limb product exactly
 * (two-product, Shewchuk 1997; for big integers, Emmart, Zheng, Weems, "Faster modular
 * exponentiation using double precision floating point arithmetic on the GPU", ARITH 2018). Adding
 * {@link #HIGH} = 1.5 · 2^103, whose last bit has the weight 2^51, leaves the product's multiple of
 * 2^51 in the significand. The second operation recovers the rounding error, at most 2^50 in
 * magnitude, and adds it to {@link #LOW} = 1.5 · 2^52. Read as integers, the bits of each result
 * are a constant plus that half, so columns are summed as integers and all constants are subtracted
 * at once.
 *
 * <p>Results may overwrite operands unless a method says otherwise.
 */
abstract class LaneField {
  /** The number of elements in a vector, regardless of the hardware's vector width. */
  static final int LANES = 8;

  static final int LIMBS = 5;

  static final int LIMB_BITS = 51;

  /** The size of a limb in bytes, across all lanes. */
  static final int LIMB_BYTES = LANES * Double.BYTES;

  /** The size of an element in bytes. */
  static final int ELEMENT_BYTES = LIMBS * LIMB_BYTES;

  /** The largest product of two limbs that is split exactly: half of 2^103, minus one ulp. */
  static final double LIMB_PRODUCT_MAX = 0x1p102 - 0x1p51;

  /** The largest magnitude of a limb after a multiplication or a carry. */
  static final double CARRIED_MAX = 0x1p50 + 0x1p10;

  static final double HIGH = 1.5 * 0x1p103;
  static final double LOW = 1.5 * 0x1p52;

  static final long LIMB_MASK = (1L << LIMB_BITS) - 1;

  /**
   * The bits of 2^52 + 2^50. An integer between −2^50 and 2^52 − 2^50 can be added to them with
   * integer addition, because the sum stays within the 52-bit significand. At that point a limb is
   * between 0 and 2^51 − 1, and the carry into it may have either sign.
   */
  static final long INTEGER_BITS = Double.doubleToRawLongBits(0x1p52 + 0x1p50);

  /**
   * Added to each column before the carry shift so that no column is negative, because 256-bit
   * vectors have no arithmetic shift for 64-bit integers.
   */
  private static final long COLUMN_BIAS = 1L << 63;

  /**
   * {@link #INTEGER_BITS} minus the bias's contribution to the carry into limb 0, which is
   * multiplied by 19.
   */
  static final long FIRST_BITS = INTEGER_BITS - 19 * (COLUMN_BIAS >>> LIMB_BITS);

  /** Like {@link #FIRST_BITS}, for the other limbs. */
  static final long OTHER_BITS = INTEGER_BITS - (COLUMN_BIAS >>> LIMB_BITS);

  /**
   * Subtracted from the resulting double: 2^52 + 2^50, plus the half limb that makes carries round
   * to nearest.
   */
  static final double INTEGER = 0x1p52 + 0x1p51;

  static final long PRODUCT_OFFSETS_0 = offsets(0, false);
  static final long PRODUCT_OFFSETS_1 = offsets(1, false);
  static final long PRODUCT_OFFSETS_2 = offsets(2, false);
  static final long PRODUCT_OFFSETS_3 = offsets(3, false);
  static final long PRODUCT_OFFSETS_4 = offsets(4, false);
  static final long SQUARE_OFFSETS_0 = offsets(0, true);
  static final long SQUARE_OFFSETS_1 = offsets(1, true);
  static final long SQUARE_OFFSETS_2 = offsets(2, true);
  static final long SQUARE_OFFSETS_3 = offsets(3, true);
  static final long SQUARE_OFFSETS_4 = offsets(4, true);

  /**
   * The address of the scratch element for a multiplication's lower columns; the first element in
   * memory.
   */
  static final int COLUMNS = 0;

  /**
   * A segment that spans the whole address space. For each vector load, the JVM checks that the
   * segment is off-heap, alive and large enough, which costs a quarter of a verification. For a
   * constant, unbounded segment the JIT compiler removes these checks. Each operation checks its
   * elements once instead, in {@link #absolute}.
   */
  static final MemorySegment ALL = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  /**
   * A mask for absolute addresses. It changes no address, but proves to the JIT compiler that an
   * address is neither negative nor near the end of the segment.
   */
  static final long ADDRESSES = (1L << 62) - 1;

  /**
   * The absolute address of five vectors: {@link #HIGH}, {@link #HIGH} + {@link #LOW}, {@link
   * #LIMB_MASK}, {@link #OTHER_BITS} and {@link #INTEGER}. The JIT compiler reloads a constant for
   * every use, but keeps a variable in a register.
   */
  static final long CONSTANTS = constants();

  /**
   * Off-heap, because array elements are offset from cache lines by 16 bytes, and a vector access
   * across two lines takes twice as long.
   */
  private final MemorySegment memory;

  private final long start;

  /** One past the last address at which an element can start. */
  private final int elementsEnd;

  private int allocated = ELEMENT_BYTES;

  /**
   * Creates a field.
   *
   * @param elements the number of elements that can be allocated
   */
  LaneField(int elements) {
    memory = Arena.ofAuto().allocate((1L + elements) * ELEMENT_BYTES, LIMB_BYTES);
    start = memory.address();
    elementsEnd = elements * ELEMENT_BYTES + 1;
  }

  private static long constants() {
    long[] values = {
      Double.doubleToRawLongBits(HIGH),
      Double.doubleToRawLongBits(HIGH + LOW),
      LIMB_MASK,
      OTHER_BITS,
      Double.doubleToRawLongBits(INTEGER)
    };
    MemorySegment constants =
        Arena.global().allocate((long) values.length * LIMB_BYTES, LIMB_BYTES);
    for (int index = 0; index < values.length * LANES; index++) {
      constants.setAtIndex(ValueLayout.JAVA_LONG, index, values[index / LANES]);
    }
    return constants.address();
  }

  /**
   * Returns the absolute address of an element, given its offset in this field's memory. The caller
   * must keep the field reachable while using the address.
   *
   * @throws IndexOutOfBoundsException if the element is outside this field's memory
   */
  final long absolute(int element) {
    return start + Objects.checkIndex(element, elementsEnd);
  }

  /**
   * Returns the absolute address of the first of several consecutive elements, checking all of
   * them.
   */
  final long absolute(int element, int elements) {
    Objects.checkIndex(element + (elements - 1) * ELEMENT_BYTES, elementsEnd);
    return absolute(element);
  }

  /**
   * Checks that each lane's row lies within the tables.
   *
   * @throws IndexOutOfBoundsException if a row does not
   */
  static void checkRows(Tables tables, long[] rows, long rowBytes) {
    long end = tables.memory().byteSize() - rowBytes + 1;
    for (int lane = 0; lane < LANES; lane++) {
      Objects.checkIndex(rows[lane], end);
    }
  }

  /**
   * Returns one lane of a limb. A limb index past the element's last limb refers to the next
   * element.
   */
  final double get(int element, int limb, int lane) {
    return memory.get(ValueLayout.JAVA_DOUBLE, element + limb * LIMB_BYTES + lane * Double.BYTES);
  }

  final void set(int element, int limb, int lane, double value) {
    memory.set(ValueLayout.JAVA_DOUBLE, element + limb * LIMB_BYTES + lane * Double.BYTES, value);
  }

  /** Allocates consecutive elements and returns the address of the first. */
  final int allocate(int elements) {
    int address = allocated;
    allocated += elements * ELEMENT_BYTES;
    if (allocated > memory.byteSize()) {
      throw new IllegalStateException(
          "field memory of " + memory.byteSize() + " bytes is exhausted");
    }
    return address;
  }

  /**
   * Multiplies two elements. Limb products must not exceed {@link #LIMB_PRODUCT_MAX}; the result is
   * carried.
   */
  abstract void multiply(int product, int left, int right);

  /**
   * Equivalent to {@code multiply(square, root, root)}. Every limb must be at most 2^50.5 in
   * magnitude.
   */
  abstract void square(int square, int root);

  abstract void add(int result, int left, int right);

  abstract void subtract(int result, int left, int right);

  abstract void addAndSubtract(int sum, int difference, int left, int right);

  /**
   * Propagates carries, giving the same numbers with small limbs. Input limbs must be below 2^102
   * in magnitude.
   */
  abstract void carry(int carried, int element);

  /**
   * Computes the intermediate sums of a point addition: e = b − a and g = z + c, both carried, f =
   * z − c, and h = b + a. The results must not alias the operands.
   */
  abstract void sumsOfAddition(int e, int f, int g, int h, int a, int b, int z, int c);

  /**
   * Computes the intermediate sums of a point doubling: g = b − a, carried, f = g − 2 c, and h =
   * −(b + a). The results must not alias the operands.
   */
  abstract void sumsOfDoubling(int f, int g, int h, int a, int b, int c);

  final void copy(int to, int from, int elements) {
    MemorySegment.copy(memory, from, memory, to, (long) elements * ELEMENT_BYTES);
  }

  /**
   * Loads a table row into each lane: the three elements of an affine summand (see {@link Points}).
   *
   * @param to the destination, three elements long
   * @param rows the byte address of each lane's row
   * @param negated a bit mask of the lanes that get the negated point, which swaps the first two
   *     elements and negates the third
   */
  abstract void loadSummand(int to, Tables tables, long[] rows, int negated);

  /**
   * Loads a packed row into each lane of two consecutive elements; see {@link TableRows}.
   *
   * @param rows the byte address of each lane's row
   */
  abstract void unpack(int to, Tables tables, long[] rows);

  /**
   * Stores each lane of an affine summand in a table row. The rest of the row is padded with the
   * memory that follows the summand.
   *
   * @param from three elements, followed by one more for padding
   * @param rows the byte address of each lane's row
   */
  abstract void storeSummand(int from, Tables tables, long[] rows);

  /**
   * Returns the sum of the bits of {@link #HIGH} and {@link #LOW} in limb {@code k} of a product,
   * minus the half limb that makes division by 2^51 round to nearest, and minus {@link
   * #COLUMN_BIAS}.
   */
  private static long offsets(int k, boolean isSquare) {
    return columnOffset(k, isSquare)
        + 19 * columnOffset(k + LIMBS, isSquare)
        - (1L << 50)
        - COLUMN_BIAS;
  }

  private static long columnOffset(int column, boolean isSquare) {
    long low = Double.doubleToRawLongBits(LOW) * products(column, isSquare);
    return low + Double.doubleToRawLongBits(HIGH) * products(column - 1, isSquare);
  }

  /** Returns the number of products of limbs {@code i} and {@code column − i}. */
  private static int products(int column, boolean isSquare) {
    int all = Math.max(0, Math.min(column + 1, 2 * LIMBS - 1 - column));
    return isSquare ? (all + 1) / 2 : all;
  }
}
