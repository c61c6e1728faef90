package io.meshpay.state.journal.write;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.journal.format.SegmentName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Preallocates the next journal segment in the background while the current segment fills. Filling
 * a segment with zeros is too slow to do while payments wait, and preallocation detects a full disk
 * one segment early. Only the appending thread uses this class. Writing the zeros with direct I/O
 * does not help: it only moves their cost to the journal's own writes.
 *
 * <p>The preallocated file is longer than a segment. The extra space is released just before the
 * file is renamed, because a rename may need disk space: if a directory block is full, ext4 adds up
 * to three blocks for a new name (ext4_add_entry in Linux, fs/ext4/namei.c). Other file systems may
 * do the same. The journal could not recover from a full disk during the rename, because the ledger
 * has already applied changes that are not yet in the journal.
 */
final class SegmentPreallocator {
  private static final int DIRECTORY_RESERVE_BYTES_MAX = 1 << 18;

  /**
   * How much of the newest journal stays in the page cache, for the history index and for peers
   * that catch up. Otherwise the journal would fill all memory, and the kernel would have to
   * reclaim each further page, or a hypervisor to provide it.
   */
  private static final long CACHED_BYTES_MAX = 1L << 28;

  private final Queue<String> cachedSegments = new ConcurrentLinkedQueue<>();
  private final Disk disk;
  private final Executor background;
  private final int segmentBytes;
  private volatile @Nullable AllocationTask next;
  private volatile @Nullable IOException failure;

  SegmentPreallocator(Disk disk, Executor background, int segmentBytes) {
    this.disk = disk;
    this.background = background;
    this.segmentBytes = segmentBytes;
  }

  /** Starts the allocation, unless it has already started. */
  void prepare() {
    if (next == null) {
      AllocationTask task = new AllocationTask();
      next = task;
      background.execute(task);
    }
  }

  /** Allocates one file, on whichever thread runs the task first. */
  private final class AllocationTask implements Runnable {
    final CompletableFuture<DiskFile> made = new CompletableFuture<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();

    @Override
    public void run() {
      if (isStarted.compareAndSet(false, true)) {
        try {
          made.complete(create());
        } catch (RuntimeException failed) {
          made.completeExceptionally(failed);
        }
      }
    }

    /** Cancels the task; returns false if it has already started. */
    boolean cancel() {
      return isStarted.compareAndSet(false, true);
    }
  }

  /** Notes a segment that has ended. A later allocation reuses its pages of the page cache. */
  void onEnded(String segment) {
    cachedSegments.add(segment);
  }

  private DiskFile create() {
    while (cachedSegments.size() > Math.max(1, CACHED_BYTES_MAX / segmentBytes)) {
      disk.evict(cachedSegments.remove());
    }
    try {
      DiskFile left = reuse();
      DiskFile made = left == null ? disk.create(SegmentName.SPARE, fileBytes()) : left;
      failure = null;
      return made;
    } catch (IOException e) {
      failure = e;
      throw new UncheckedIOException(e);
    }
  }

  private int fileBytes() {
    return segmentBytes + Math.min(DIRECTORY_RESERVE_BYTES_MAX, segmentBytes / 4);
  }

  /**
   * Zero-fills a file left by an earlier process in place, because a full disk has no other space.
   * The file is used even if the extra space for renaming is unavailable.
   */
  private @Nullable DiskFile reuse() throws IOException {
    if (!disk.exists(SegmentName.SPARE)) {
      return null;
    }
    DiskFile left = disk.open(SegmentName.SPARE);
    try {
      long length = left.length();
      if (length >= segmentBytes && length <= fileBytes()) {
        left.fillWithZeros(disk.hasFreeSpace(fileBytes() - length) ? fileBytes() : length);
        return left;
      }
    } catch (IOException e) {
      left.close();
      throw e;
    }
    left.close();
    disk.delete(SegmentName.SPARE);
    return null;
  }

  /** Returns why the last allocation failed, or null if it succeeded. Thread-safe. */
  @Nullable IOException failure() {
    return failure;
  }

  /** Retries a failed allocation, in case space has been freed. */
  void retry() {
    AllocationTask last = next;
    if (last != null && last.made.isCompletedExceptionally()) {
      next = null;
      prepare();
    }
  }

  /** Returns whether the file is allocated. Thread-safe. */
  boolean isReady() {
    AllocationTask last = next;
    return last != null && last.made.isDone() && !last.made.isCompletedExceptionally();
  }

  /**
   * Waits for the file and returns it, still under its spare name and truncated to the segment
   * length; the next fsync frees the space for renaming it. Retries a failed allocation once.
   * Allocates on the calling thread if the task has not started, because the background executor
   * may be paused until space is available.
   */
  DiskFile take() throws IOException {
    retry();
    prepare();
    AllocationTask task = next;
    next = null;
    if (task == null) {
      throw new IllegalStateException("unreachable: prepare() always sets a task");
    }
    task.run();
    try {
      DiskFile file = task.made.join();
      file.truncate(segmentBytes);
      return file;
    } catch (CompletionException e) {
      throw new IOException("cannot allocate a new journal segment: " + e.getCause(), e);
    }
  }

  /** Waits for any allocation in progress and closes the file. Ignores a failed allocation. */
  void close() throws IOException {
    AllocationTask last = next;
    next = null;
    if (last != null && !last.cancel()) {
      DiskFile file = last.made.exceptionally(notMade -> null).join();
      if (file != null) {
        file.close();
      }
    }
  }
}
