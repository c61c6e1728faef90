package io.meshpay.authority.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The current runs and memtables of the history index, published to concurrent readers by
 * read-copy-update (RCU).
 *
 * <p>A change installs a new view while existing readers keep the old view. Before reusing or
 * closing a removed run, the writer waits for those readers ({@link #replaceAndAwaitReaders}).
 * Readers share a lock that writers hold only momentarily.
 */
final class HistoryRunSet {
  private volatile View view;
  private final ReentrantReadWriteLock readers = new ReentrantReadWriteLock();
  private boolean isClosed;

  /**
   * @param firstPosition the first position of an index that has no runs
   */
  HistoryRunSet(List<SortedRun> runs, HistoryMemtable active, long firstPosition) {
    view = new View(List.copyOf(runs), null, active, firstPosition);
  }

  /** Returns the current view, for threads that will not use it after its runs are closed. */
  View view() {
    return view;
  }

  /** Passes the current view to a reader, which must not retain it. */
  void read(Reader reader) throws IOException {
    readers.readLock().lock();
    try {
      if (isClosed) {
        throw new HistoryIndexFailedException("the history index is closed", null);
      }
      reader.read(view);
    } finally {
      readers.readLock().unlock();
    }
  }

  /** Replaces the view; readers may continue with the old view. */
  synchronized void replace(UnaryOperator<View> change) {
    view = change.apply(view);
  }

  /** Replaces the view, and returns once no reader uses the old view. */
  void replaceAndAwaitReaders(UnaryOperator<View> change) {
    readers.writeLock().lock();
    try {
      replace(change);
    } finally {
      readers.writeLock().unlock();
    }
  }

  /** Closes the runs and rejects later reads. */
  void close() throws IOException {
    readers.writeLock().lock();
    try {
      isClosed = true;
      HistoryDirectory.closeAll(view.runs());
    } finally {
      readers.writeLock().unlock();
    }
  }

  /**
   * An immutable view of the index. Its parts cover consecutive position ranges, oldest first.
   *
   * @param runs the runs on disk
   * @param sealed the memtable being written to disk, if any
   * @param active the memtable that receives new payments
   * @param begin the first position of an index that has no runs
   */
  record View(
      List<SortedRun> runs, @Nullable HistoryMemtable sealed, HistoryMemtable active, long begin) {
    /**
     * Returns the last position in a run file, or the position before the first if there are no
     * runs.
     */
    long indexedPosition() {
      return runs.isEmpty() ? begin - 1 : runs.getLast().range().lastPosition();
    }

    /** Returns the first position that the index covers. */
    long firstPosition() {
      return runs.isEmpty() ? begin : runs.getFirst().range().firstPosition();
    }

    View sealed(HistoryMemtable next) {
      if (sealed != null) {
        throw new IllegalStateException("a memtable is already being flushed");
      }
      return new View(runs, active, next, begin);
    }

    View written(List<SortedRun> longer) {
      return new View(longer, null, active, begin);
    }

    View merged(List<SortedRun> shorter) {
      return new View(shorter, sealed, active, begin);
    }

    List<SortedRun> runsWith(SortedRun last) {
      List<SortedRun> longer = new ArrayList<>(runs);
      longer.add(last);
      return List.copyOf(longer);
    }

    /** Returns the runs with the adjacent inputs replaced by their merged run. */
    List<SortedRun> runsWith(SortedRun merged, List<SortedRun> inputs) {
      List<SortedRun> shorter = new ArrayList<>(runs);
      int place = shorter.indexOf(inputs.getFirst());
      shorter.removeAll(inputs);
      shorter.add(place, merged);
      return List.copyOf(shorter);
    }
  }

  /** A callback that reads from a view. */
  @FunctionalInterface
  interface Reader {
    void read(View view) throws IOException;
  }
}
