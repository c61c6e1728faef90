package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.value.PublicKey;
import java.util.Arrays;

/**
 * Precomputes the verification tables of public keys before they sign anything, so that a key's
 * first signature is verified as fast as later ones.
 */
final class KeyTablePrecomputer {
  private static final int LANES = LaneField.LANES;

  /**
   * The most keys scanned in one call, which bounds its duration when most keys already have a
   * table.
   */
  private static final int KEYS_SCANNED_MAX = 64;

  private final KeyTableStore keyTables;
  private final int[] offsets = new int[LANES];

  /** Scratch memory in which tables are built before they are cached. */
  private final long[] addresses = new long[LANES];

  KeyTablePrecomputer(Tables tables, KeyTableStore keyTables) {
    this.keyTables = keyTables;
    Arrays.setAll(addresses, lane -> tables.allocate(KeyTableBuilder.PACKED_BYTES));
  }

  /**
   * Precomputes up to eight tables.
   *
   * @param keys 32 bytes each; invalid keys get no table
   * @param next the index of the first key to scan
   * @return the index at which the next call should continue
   */
  int precompute(LaneWorker worker, byte[] keys, int next) {
    int end = Math.min(keys.length / PublicKey.BYTES, next + KEYS_SCANNED_MAX);
    int index = next;
    int found = 0;
    for (; index < end && found < LANES; index++) {
      if (keyTables.hasFreeRoomFor(keys, index * PublicKey.BYTES)) {
        offsets[found++] = index * PublicKey.BYTES;
      }
    }
    if (found > 0) {
      Arrays.fill(offsets, found, LANES, offsets[0]);
      int decoded = worker.buildTables(keys, offsets, addresses);
      for (int lane = 0; lane < found; lane++) {
        if ((decoded >> lane & 1) != 0) {
          keyTables.offer(keys, offsets[lane], addresses[lane]);
        }
      }
    }
    return index;
  }
}
