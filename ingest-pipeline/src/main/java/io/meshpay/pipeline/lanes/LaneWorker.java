package io.meshpay.pipeline.lanes;

import static io.meshpay.pipeline.lanes.LaneConversions.word;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * One thread's worker for SIMD signature verification. For one group of a {@link SignatureChunk}
 * after another, it computes the point S·B − k·A of the Ed25519 verification equation. It compares
 * the results with the signatures' R values only at the end, so that all groups share one field
 * inversion.
 */
final class LaneWorker {
  private static final int LANES = LaneField.LANES;
  private static final int HASH_BYTES = 64;

  /** The scratch memory that a worker needs in {@link Tables}. */
  static final long SCRATCH_BYTES = LANES * KeyTableBuilder.FULL_BYTES;

  /** The total number of field elements that a worker allocates. */
  private static final int ELEMENTS =
      FieldExponentiation.ELEMENTS
          + Points.ELEMENTS
          + PointDecoder.ELEMENTS
          + TableRows.ELEMENTS
          + KeyTableBuilder.ELEMENTS
          + DoubleScalarMultiplier.ELEMENTS
          + SignatureChunk.GROUPS_MAX * (Points.POINT_ELEMENTS + 1)
          + 4;

  private final LaneField field;
  private final FieldExponentiation powers;
  private final TableRows rows;
  private final KeyTableBuilder keyTable;
  private final DoubleScalarMultiplier groupVerifier;
  private MessageDigest sha512 = newSha512();
  private long groupsHashed;
  private final ScalarReducer scalars = new ScalarReducer();

  private final int results;
  private final int partialProducts;
  private final int inverse;
  private final int inverseOfZ;
  private final int x;
  private final int y;

  /** The groups that have been computed but not yet compared. */
  private final int[] groups = new int[SignatureChunk.GROUPS_MAX];

  private int groupCount;

  /** For each of those groups, a bit mask of the lanes with an invalid key. */
  private final int[] invalidKeys = new int[SignatureChunk.GROUPS_MAX];

  private final SignedDigits keyScalars = new SignedDigits(KeyTableBuilder.COLUMNS);
  private final SignedDigits baseScalars = new SignedDigits(BaseTable.COLUMNS);
  private final long[] packedTables = new long[LANES];
  private final long[] fullTables = new long[LANES];
  private final int[] keyOffsets = new int[LANES];
  private final byte[] hash = new byte[HASH_BYTES];
  private final long[] words = new long[4];

  /**
   * Creates a worker.
   *
   * @param tables holds the base point table and the key tables
   * @param scratch the address of {@link #SCRATCH_BYTES} that no other thread uses
   */
  LaneWorker(LaneWidth width, Tables tables, long baseTable, long scratch) {
    field = width.field(ELEMENTS);
    powers = new FieldExponentiation(field);
    Points points = new Points(field);
    PointDecoder decoder = new PointDecoder(field, powers, points);
    rows = new TableRows(field, tables);
    keyTable = new KeyTableBuilder(field, powers, points, decoder, rows);
    Arrays.setAll(fullTables, lane -> scratch + lane * KeyTableBuilder.FULL_BYTES);
    groupVerifier = new DoubleScalarMultiplier(field, points, tables, baseTable);
    results = field.allocate(SignatureChunk.GROUPS_MAX * Points.POINT_ELEMENTS);
    partialProducts = field.allocate(SignatureChunk.GROUPS_MAX);
    inverse = field.allocate(1);
    inverseOfZ = field.allocate(1);
    x = field.allocate(1);
    y = field.allocate(1);
  }

  private static MessageDigest newSha512() {
    try {
      return MessageDigest.getInstance("SHA-512");
    } catch (NoSuchAlgorithmException everyJvmHasIt) {
      throw new IllegalStateException(everyJvmHasIt);
    }
  }

  /** Builds a group's missing tables and computes its S B − k A. */
  void compute(SignatureChunk chunk, int group) {
    // An instance that has run before its intrinsic was compiled clears 640 unused bytes for every
    // later hash (sun.security.provider.SHA5.implReset in OpenJDK 25). A new one does not.
    if (Long.bitCount(++groupsHashed) == 1) {
      sha512 = newSha512();
    }
    int withoutTable = chunk.lanesWithoutTable(group);
    invalidKeys[groupCount] = withoutTable > 0 ? buildTables(chunk, group, withoutTable) : 0;
    for (int lane = 0; lane < LANES; lane++) {
      // Unused lanes repeat the first.
      int filled = lane < chunk.lanes(group) ? lane : 0;
      packedTables[lane] = chunk.table(group, filled);
      prepareScalars(chunk.batch(), chunk.entry(group, filled), lane);
    }
    rows.unpack(packedTables, fullTables, KeyTableBuilder.ROWS);
    groupVerifier.compute(result(groupCount), keyScalars, baseScalars, fullTables);
    groups[groupCount++] = group;
  }

  /** Builds the tables of eight keys; see {@link KeyTableBuilder#write}. */
  int buildTables(byte[] keys, int[] offsets, long[] addresses) {
    return keyTable.write(keys, offsets, addresses);
  }

  /**
   * Builds the tables of a group's first lanes, and returns a bit mask of the lanes with an invalid
   * key. Unused lanes repeat the first.
   */
  private int buildTables(SignatureChunk chunk, int group, int count) {
    for (int lane = 0; lane < LANES; lane++) {
      int filled = lane < count ? lane : 0;
      keyOffsets[lane] = chunk.entry(group, filled) * PublicKey.BYTES;
      packedTables[lane] = chunk.table(group, filled);
    }
    int decoded = keyTable.write(chunk.batch().keys(), keyOffsets, packedTables);
    return ~decoded & ((1 << count) - 1);
  }

  private void prepareScalars(SignatureBatch batch, int entry, int lane) {
    int signature = entry * Signature.BYTES;
    sha512.update(batch.signatures(), signature, SignatureChunk.S_OFFSET);
    sha512.update(batch.keys(), entry * PublicKey.BYTES, PublicKey.BYTES);
    sha512.update(batch.messages(), batch.messageOffset(entry), batch.messageBytes(entry));
    try {
      sha512.digest(hash, 0, HASH_BYTES);
    } catch (DigestException tooShort) {
      throw new IllegalStateException(tooShort);
    }
    scalars.reduce(hash);
    keyScalars.set(lane, hash, 0);
    baseScalars.setModuloOrder(lane, batch.signatures(), signature + SignatureChunk.S_OFFSET);
  }

  /**
   * Marks each signature of the computed groups as valid or invalid in the batch. Makes all results
   * affine with one inversion, as {@link CombBuilder} does.
   */
  void compare(SignatureChunk chunk) {
    field.copy(partialProducts, result(0) + Points.Z, 1);
    for (int i = 1; i < groupCount; i++) {
      field.multiply(partialProduct(i), partialProduct(i - 1), result(i) + Points.Z);
    }
    powers.invert(inverse, partialProduct(groupCount - 1));
    for (int i = groupCount - 1; i >= 0; i--) {
      int from = inverse;
      if (i > 0) {
        field.multiply(inverseOfZ, inverse, partialProduct(i - 1));
        from = inverseOfZ;
      }
      field.multiply(x, result(i) + Points.X, from);
      field.multiply(y, result(i) + Points.Y, from);
      field.multiply(inverse, inverse, result(i) + Points.Z);
      compareLanes(chunk, groups[i], invalidKeys[i]);
    }
    groupCount = 0;
  }

  private void compareLanes(SignatureChunk chunk, int group, int invalidKeyLanes) {
    SignatureBatch batch = chunk.batch();
    for (int lane = 0; lane < chunk.lanes(group); lane++) {
      if ((invalidKeyLanes >> lane & 1) == 0) {
        int entry = chunk.entry(group, lane);
        batch.setValid(entry, isEncoding(lane, batch.signatures(), entry * Signature.BYTES));
      }
    }
  }

  /** Returns whether the 32 bytes encode the point in the given lane of x and y. */
  private boolean isEncoding(int lane, byte[] bytes, int offset) {
    LaneConversions.get(field, x, lane, words);
    long sign = words[0] << 63;
    LaneConversions.get(field, y, lane, words);
    return words[0] == word(bytes, offset, 0)
        && words[1] == word(bytes, offset, 1)
        && words[2] == word(bytes, offset, 2)
        && (words[3] | sign) == word(bytes, offset, 3);
  }

  private int result(int index) {
    return results + index * Points.POINT_BYTES;
  }

  private int partialProduct(int index) {
    return partialProducts + index * LaneField.ELEMENT_BYTES;
  }
}
