package io.meshpay.cluster.log;

import io.meshpay.state.disk.ReadableDisk;
import java.util.concurrent.CompletableFuture;

/**
 * A small directory that is replicated with a shard's journal, for state that must survive a
 * failover but is not part of the ledger. An instance belongs to one leadership.
 *
 * <p>Changes are applied in the order of the calls. A future completes when the change is committed
 * and readable. If it fails, the leadership has ended and the change may still be committed.
 */
public interface ReplicatedFiles {
  /** The maximum number of bytes in one change. */
  int CHANGE_BYTES_MAX = 4 << 20;

  /** Returns the directory, with everything that any earlier leader has committed. */
  ReadableDisk disk();

  /** Returns whether the leadership has ended, after which every change fails. */
  boolean hasEnded();

  /** Creates or replaces a file atomically. */
  CompletableFuture<Void> put(String name, byte[] bytes);

  /** Writes at an offset, and creates the file if it does not exist. */
  CompletableFuture<Void> write(String name, long offset, byte[] bytes);

  /** Deletes a file if it exists. */
  CompletableFuture<Void> delete(String name);
}
