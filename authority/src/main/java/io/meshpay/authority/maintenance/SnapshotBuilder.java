package io.meshpay.authority.maintenance;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.AccountMap;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.RebuildLog;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.state.recovery.StateRebuilder;
import io.meshpay.state.snapshot.Snapshot;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Creates snapshots in one of two ways. Temporary files are removed whether or not it succeeds.
 *
 * <p>Normally it copies the live ledger (see {@link PacedCopy}), at a cost that depends only on the
 * number of entries. Otherwise it replays the journal onto the previous snapshot in a second
 * account map. That takes a core for as long as a crash recovery, but it proves that the state can
 * be recovered from that snapshot and the journal. Segments are removed only after such a proof.
 */
public final class SnapshotBuilder {
  /** One more than necessary, so that a corrupt snapshot does not force a replay from genesis. */
  private static final int SNAPSHOTS_KEPT = 2;

  private final StateRebuilder rebuild;
  private final DataDirectory directory;
  private final AuthorityConfig.Limits limits;

  /**
   * A new snapshot.
   *
   * @param covered the position of the oldest retained snapshot if it was validated, otherwise 0
   */
  record Result(Snapshot snapshot, long covered) {}

  public SnapshotBuilder(
      StateRebuilder rebuild, DataDirectory directory, AuthorityConfig.Limits limits) {
    this.rebuild = rebuild;
    this.directory = directory;
    this.limits = limits;
  }

  /**
   * Returns the function that rotates the journal of a running pipeline for a snapshot. It also
   * starts a copy of the ledger, unless the policy removes segments or the store cannot be copied.
   */
  public static Supplier<CompletableFuture<SnapshotPoint>> points(
      Pipeline pipeline, AccountStore store, SegmentPolicy policy) {
    return policy.keepsAll() ? copies(pipeline, store) : rotations(pipeline);
  }

  /** Like {@link #points}, but copies the ledger under every policy, so the journal is not read. */
  public static Supplier<CompletableFuture<SnapshotPoint>> copies(
      Pipeline pipeline, AccountStore store) {
    return store instanceof WriteBackAccountStore copyable
        ? () -> PacedCopy.start(pipeline, copyable)
        : rotations(pipeline);
  }

  private static Supplier<CompletableFuture<SnapshotPoint>> rotations(Pipeline pipeline) {
    return () -> pipeline.rotateJournal().thenApply(position -> new SnapshotPoint(position, null));
  }

  /** Returns the position of the newest snapshot, or 0 if there is none. */
  long newestPosition() throws IOException {
    return rebuild.snapshots().positions().stream().findFirst().orElse(0L);
  }

  /** Deletes the temporary files left by a crash. */
  void discardDrafts() throws IOException {
    directory.deleteMap(directory.draft());
    rebuild.snapshots().deleteTempFile();
  }

  /**
   * Creates a snapshot.
   *
   * @param point a durable position
   */
  Result create(SnapshotPoint point) throws IOException {
    try {
      PacedCopy copy = point.copy();
      Result result = copy == null ? replay(point.position()) : write(copy);
      directory.deleteMap(directory.draft());
      return result;
    } catch (IOException | RuntimeException | Error failure) {
      try {
        discardDrafts();
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  private Result write(PacedCopy copy) throws IOException {
    Snapshot snapshot = copy.write(rebuild.snapshots());
    rebuild.snapshots().prune(SNAPSHOTS_KEPT);
    return new Result(snapshot, 0);
  }

  private Result replay(long to) throws IOException {
    StateRebuilder.RebuiltState built =
        rebuild.rebuildAt(to, () -> AccountMap.openDraft(directory, limits), new RebuildLog());
    try {
      Snapshot snapshot =
          rebuild.snapshots().write(built.store(), to, StateRebuilder.digestOf(built.ledger()));
      rebuild.snapshots().prune(SNAPSHOTS_KEPT);
      return new Result(snapshot, covered(built.snapshotPosition()));
    } finally {
      built.store().close();
    }
  }

  /**
   * Returns the position up to which segments may be removed without making a retained snapshot
   * useless. That is certain only if the new snapshot was built from the oldest retained one, which
   * validated it and the journal after it. After a corrupt snapshot, removal waits for the next
   * round.
   */
  private long covered(long builtFrom) throws IOException {
    return rebuild.snapshots().positions().getLast() == builtFrom ? builtFrom : 0;
  }
}
