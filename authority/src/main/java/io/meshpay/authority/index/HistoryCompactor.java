package io.meshpay.authority.index;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the history index's full memtables and merges (compacts) its sorted run files. The work
 * runs in a background task that ends when idle.
 *
 * <p>Merges proceed in steps of a few megabytes. Between steps, the task first flushes any full
 * memtable. It also pauses unless compaction is falling behind, because a large merge takes seconds
 * of CPU time that payments also need.
 *
 * <p>Flushing is asynchronous because sorting and fsyncing a memtable takes tenths of a second, and
 * the thread that adds entries also responds to payments. Memory stays bounded: there are two
 * memtables, and additions are rejected while both are full.
 */
final class HistoryCompactor {
  /** Above this many runs, merges take priority over flushes. */
  private static final int RUNS_MAX = 512;

  /** Several times the duration of one merge step. */
  private static final long THROTTLE_MILLIS = 12;

  private final HistoryDirectory folder;
  private final HistoryRunSet parts;
  private final Executor executor;
  private final HistoryEntrySorter sort;
  private final TieredCompaction merges;
  private final Object monitor = new Object();

  // The fields below are guarded by the monitor, which is held only for a few assignments.
  private @Nullable HistoryMemtable spare;
  private boolean isWorking;
  private boolean isClosed;
  private @Nullable Throwable failure;

  HistoryCompactor(
      HistoryDirectory folder, HistoryRunSet parts, Executor executor, int memoryEntries) {
    this.folder = folder;
    this.parts = parts;
    this.executor = executor;
    sort = new HistoryEntrySorter(memoryEntries + HistoryMemtable.THAW_ENTRIES_MAX);
    merges = new TieredCompaction(folder);
    spare = new HistoryMemtable(memoryEntries);
  }

  /** Starts any work that is already pending. */
  void start() {
    request();
  }

  /** Swaps the active memtable for the empty spare; returns false if no spare is available. */
  boolean seal() {
    synchronized (monitor) {
      HistoryMemtable next = spare;
      if (next == null || failure != null || isClosed) {
        return false;
      }
      spare = null;
      parts.replace(view -> view.sealed(next));
      monitor.notifyAll();
    }
    request();
    return true;
  }

  /** Waits until no memtable is being flushed. */
  void awaitSpare() throws HistoryIndexFailedException, InterruptedException {
    synchronized (monitor) {
      while (spare == null && failure == null && !isClosed) {
        monitor.wait();
      }
      if (failure != null) {
        throw new HistoryIndexFailedException("the history index is broken: " + failure, failure);
      }
      if (isClosed) {
        throw new HistoryIndexFailedException("the history index is closed", null);
      }
    }
  }

  /** Stops permanently. Corruption also marks the index for a rebuild on the next open. */
  void fail(Throwable cause) {
    if (cause instanceof HistoryCorruptException) {
      folder.markCorrupt();
    }
    synchronized (monitor) {
      if (failure == null) {
        failure = cause;
      }
      monitor.notifyAll();
    }
  }

  @Nullable Throwable failure() {
    synchronized (monitor) {
      return failure;
    }
  }

  /** Stops after the current step at the latest. */
  void close() throws IOException {
    boolean isInterrupted = false;
    synchronized (monitor) {
      isClosed = true;
      monitor.notifyAll();
      while (isWorking) {
        try {
          monitor.wait();
        } catch (InterruptedException e) {
          isInterrupted = true;
        }
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    merges.close();
  }

  private void request() {
    synchronized (monitor) {
      if (isWorking || !hasWork()) {
        return;
      }
      isWorking = true;
    }
    boolean isAccepted = false;
    try {
      executor.execute(this::work);
      isAccepted = true;
    } finally {
      if (!isAccepted) {
        stopWorking();
      }
    }
  }

  private void work() {
    boolean hasMore = true;
    try {
      while (hasMore) {
        step();
        synchronized (monitor) {
          hasMore = hasWork();
          if (!hasMore) {
            stopWorking();
          }
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      fail(e); // Also on OutOfMemoryError, or threads waiting for a spare memtable would block
      // forever.
      abortMerges();
    } finally {
      if (hasMore) {
        stopWorking();
      }
    }
  }

  /** Deletes partial merge output, because other writers need the space on a full disk. */
  private void abortMerges() {
    try {
      merges.close();
    } catch (IOException e) {
      // The next open deletes the leftovers.
    }
  }

  private void stopWorking() {
    synchronized (monitor) {
      isWorking = false;
      monitor.notifyAll();
    }
  }

  /** Returns whether work is pending and allowed. The caller must hold the monitor. */
  private boolean hasWork() {
    HistoryRunSet.View view = parts.view();
    return failure == null && !isClosed && (view.sealed() != null || merges.hasWork(view.runs()));
  }

  private void step() throws IOException {
    HistoryRunSet.View view = parts.view();
    HistoryMemtable sealed = view.sealed();
    if (sealed != null && view.runs().size() < RUNS_MAX) {
      write(sealed, view);
      return;
    }
    RunMerge merge = merges.step(view.runs());
    if (merge != null) {
      finish(merge, view);
    } else if (sealed != null && !merges.hasWork(view.runs())) {
      throw new IOException(
          "not enough disk space to merge " + view.runs().size() + " index files");
    } else if (!TieredCompaction.isBehind(view.runs())) {
      throttle();
    }
  }

  /**
   * Pauses until a memtable is full or the time elapses. Under full load, unthrottled merges cost
   * 5% of throughput and greatly increase tail latency.
   */
  @SuppressWarnings("WaitNotInLoop") // a spurious wakeup only shortens the pause
  private void throttle() {
    synchronized (monitor) {
      if (isClosed || parts.view().sealed() != null) {
        return;
      }
      try {
        monitor.wait(THROTTLE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void write(HistoryMemtable sealed, HistoryRunSet.View view) throws IOException {
    int[] order = sort.sort(sealed.entries(), sealed.size());
    SortedRun run = folder.write(sealed, order, view.indexedPosition() + 1);
    List<SortedRun> runs = view.runsWith(run);
    replaceManifest(runs, run);
    parts.replaceAndAwaitReaders(now -> now.written(runs));
    sealed.clear();
    synchronized (monitor) {
      spare = sealed;
      monitor.notifyAll();
    }
  }

  private void replaceManifest(List<SortedRun> runs, SortedRun added) throws IOException {
    try {
      folder.replaceManifest(runs);
    } catch (IOException | RuntimeException failure) {
      try (added) {
        throw failure;
      }
    }
  }

  private void finish(RunMerge merge, HistoryRunSet.View view) throws IOException {
    SortedRun merged = folder.open(merge.range());
    List<SortedRun> runs = view.runsWith(merged, merge.inputs());
    replaceManifest(runs, merged);
    parts.replaceAndAwaitReaders(now -> now.merged(runs));
    for (SortedRun input : merge.inputs()) {
      input.close();
      folder.delete(input.range());
    }
  }
}
