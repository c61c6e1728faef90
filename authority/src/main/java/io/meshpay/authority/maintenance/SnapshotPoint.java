package io.meshpay.authority.maintenance;

import org.jspecify.annotations.Nullable;

/**
 * The journal position of a snapshot, at which the journal was rotated.
 *
 * @param copy the live ledger's state at that position; null if it must be rebuilt by replay
 */
public record SnapshotPoint(long position, @Nullable PacedCopy copy) {
  /** Aborts the copy, and returns the same position without it. */
  SnapshotPoint withoutCopy() {
    if (copy != null) {
      copy.abort();
    }
    return new SnapshotPoint(position, null);
  }
}
