package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;

/**
 * A portion of a signature batch that is verified in one pass, in groups of eight signatures. It
 * also holds the address of each public key's precomputed table. Signatures whose key has no table
 * yet come first, so that as few groups as possible have to build tables.
 */
final class SignatureChunk {
  static final int GROUPS_MAX = 32;

  private static final int LANES = LaneField.LANES;

  /** The maximum number of batch entries in a chunk. */
  static final int ENTRIES_MAX = GROUPS_MAX * LANES;

  /** The offset of S in a signature, after the bytes of R. */
  static final int S_OFFSET = 32;

  private final KeyTableStore keyTables;

  /** The address of scratch memory for one table per entry. */
  private final long temporaryTables;

  private final int[] entries = new int[ENTRIES_MAX];
  private final long[] tables = new long[ENTRIES_MAX];
  private SignatureBatch batch = new SignatureBatch(0);
  private int size;
  private int withoutTable;

  SignatureChunk(Tables tables, KeyTableStore keyTables) {
    this.keyTables = keyTables;
    temporaryTables = tables.allocate(ENTRIES_MAX * KeyTableBuilder.PACKED_BYTES);
  }

  /** Loads a range of batch entries, skipping those whose S is out of range, which are invalid. */
  void fill(SignatureBatch batch, int from, int to) {
    this.batch = batch;
    withoutTable = 0;
    int firstWith = ENTRIES_MAX;
    keyTables.prefetch(batch.keys(), from, to - from);
    for (int entry = from; entry < to; entry++) {
      batch.setValid(entry, false);
      if (ScalarReducer.isBelowOrder(batch.signatures(), entry * Signature.BYTES + S_OFFSET)) {
        long table = keyTables.find(batch.keys(), entry * PublicKey.BYTES);
        if (table < 0) {
          entries[withoutTable] = entry;
          tables[withoutTable] = temporaryTables + withoutTable * KeyTableBuilder.PACKED_BYTES;
          withoutTable++;
        } else {
          firstWith--;
          entries[firstWith] = entry;
          tables[firstWith] = table;
        }
      }
    }
    int with = ENTRIES_MAX - firstWith;
    System.arraycopy(entries, firstWith, entries, withoutTable, with);
    System.arraycopy(tables, firstWith, tables, withoutTable, with);
    size = withoutTable + with;
  }

  /** Offers the newly built tables to the cache, for keys whose signatures were valid. */
  void cacheTables() {
    for (int i = 0; i < withoutTable; i++) {
      if (batch.isValid(entries[i])) {
        keyTables.offer(batch.keys(), entries[i] * PublicKey.BYTES, tables[i]);
      }
    }
  }

  SignatureBatch batch() {
    return batch;
  }

  int groups() {
    return (size + LANES - 1) / LANES;
  }

  /** Returns the number of leading groups with tables still to build. */
  int groupsWithoutTables() {
    return (withoutTable + LANES - 1) / LANES;
  }

  /** Returns the number of leading lanes of a group that hold a signature. */
  int lanes(int group) {
    return Math.min(LANES, size - group * LANES);
  }

  /** Returns the number of leading lanes of a group whose table is still to build. */
  int lanesWithoutTable(int group) {
    return Math.clamp(withoutTable - (long) group * LANES, 0, LANES);
  }

  /** Returns the index of the batch entry in a lane. */
  int entry(int group, int lane) {
    return entries[group * LANES + lane];
  }

  /** Returns the address of the packed key table for a lane. */
  long table(int group, int lane) {
    return tables[group * LANES + lane];
  }
}
