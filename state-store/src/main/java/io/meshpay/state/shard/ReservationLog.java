package io.meshpay.state.shard;

import java.util.concurrent.CompletableFuture;

/** Where one leadership of a shard records the entries that it reserves for other shards' votes. */
public interface ReservationLog {
  /**
   * Appends records. Called on the ledger's thread, so it must not block.
   *
   * @return completes once every later leader will find these and all earlier records
   */
  CompletableFuture<Void> append(byte[] records);

  /** Returns whether the leadership has ended, so that another may have appended records. */
  boolean hasEnded();
}
