package io.meshpay.authority.maintenance;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.pipeline.metrics.SingleWriterCounter;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.snapshot.LedgerCorruptException;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a snapshot when enough time has passed or the journal has grown enough, and then triggers
 * segment retention. Runs on a dedicated thread. For each snapshot it rotates the journal's current
 * segment, which does not pause the ledger.
 *
 * <p>Failures are logged, counted and retried with backoff (see {@link RetrySchedule}). Payments do
 * not wait for snapshots; a missing snapshot only makes the next recovery take longer. A failed
 * snapshot is retried at the same journal position, because creating a new segment for every
 * attempt would use more space on a disk that may already be full. The ledger has moved on by then,
 * so the retry replays the journal.
 */
public final class SnapshotScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);
  private static final long POLL_MILLIS = 1_000;
  private static final long FSYNC_POLL_MILLIS = 1;

  /** Generous, because a rotation takes several fsyncs, and each abandoned one wastes a segment. */
  private static final long ROTATION_TIMEOUT_MILLIS = 60_000;

  private static final String SEGMENT_SUFFIX = ".journal";

  private final JournalConfig settings;
  private final Journal journal;
  private final Disk journalDisk;
  private final SnapshotBuilder builder;
  private final Supplier<CompletableFuture<SnapshotPoint>> rotateJournal;
  private final SegmentRetention segments;
  private final LongSupplier nanoClock;
  private final RetrySchedule retry;
  private final Thread thread;

  /** Null unless a snapshot is in progress. */
  private @Nullable SnapshotPoint point;

  /** The size of the last snapshot since startup, or 0. */
  private long lastBytes;

  /** Starts the snapshot that {@link #cover} has requested, or null. */
  private volatile @Nullable Supplier<CompletableFuture<SnapshotPoint>> requested;

  private volatile boolean isClosing;
  private volatile long lastPosition;
  private volatile long lastNanos;
  private final SingleWriterCounter created = new SingleWriterCounter();
  private final SingleWriterCounter failed = new SingleWriterCounter();

  /**
   * @param journalDisk the journal directory
   * @param rotateJournal closes the current segment; see {@link SnapshotBuilder#points}
   * @param segments notified of each snapshot, and run on the same thread
   * @param nanoClock a monotonic clock, in nanoseconds
   */
  public SnapshotScheduler(
      AuthorityConfig config,
      Journal journal,
      Disk journalDisk,
      SnapshotBuilder builder,
      Supplier<CompletableFuture<SnapshotPoint>> rotateJournal,
      SegmentRetention segments,
      LongSupplier nanoClock) {
    settings = config.journal();
    this.journal = journal;
    this.journalDisk = journalDisk;
    this.builder = builder;
    this.rotateJournal = rotateJournal;
    this.segments = segments;
    this.nanoClock = nanoClock;
    retry = new RetrySchedule(nanoClock);
    lastNanos = nanoClock.getAsLong();
    thread = Thread.ofPlatform().name(config.name() + "-snapshots").unstarted(this::run);
  }

  /** Discards unfinished snapshots and finds the newest one. Call before {@link #start}. */
  public void open() throws IOException {
    builder.discardDrafts();
    lastPosition = builder.newestPosition();
    segments.refreshStats();
  }

  public void start() {
    thread.start();
  }

  /**
   * Takes a snapshot now, unless the newest one covers a corrupt position. The next start then does
   * not need that segment, and the journal continues in a new one. Thread-safe.
   *
   * @param copyLedger see {@link SnapshotBuilder#copies}
   */
  public void cover(long position, Supplier<CompletableFuture<SnapshotPoint>> copyLedger) {
    if (position > lastPosition) {
      requested = copyLedger;
    }
  }

  /** Returns the position of the newest snapshot, or 0 if there is none. */
  public long lastPosition() {
    return lastPosition;
  }

  /**
   * Returns the time since the last snapshot or startup, or 0 if nothing has changed since that
   * snapshot.
   */
  public long ageMillis() {
    return lastPosition == journal.durablePosition()
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - lastNanos);
  }

  /** Returns the number of snapshots created. */
  public long created() {
    return created.get();
  }

  /** Returns the number of failed attempts. */
  public long failed() {
    return failed.get();
  }

  private void run() {
    try {
      while (!isClosing) {
        TimeUnit.MILLISECONDS.sleep(isAwaitingFsync() ? FSYNC_POLL_MILLIS : POLL_MILLIS);
        runIfDue();
      }
    } catch (InterruptedException closing) {
      // Interrupted by close().
    }
  }

  /** Runs the work that is due. Failures are logged and retried by a later call. */
  void runIfDue() throws InterruptedException {
    if (retry.isDue()) {
      trySnapshot();
    }
    segments.runIfDue();
    segments.refreshStats();
  }

  private void trySnapshot() throws InterruptedException {
    try {
      Supplier<CompletableFuture<SnapshotPoint>> copyLedger = requested;
      if (copyLedger != null && !journal.isBroken() && (point == null || point.copy() == null)) {
        point = rotate(copyLedger);
        requested = null;
      } else if (point == null && isDue()) {
        point = rotate(rotateJournal);
      }
      if (point != null && journal.durablePosition() >= point.position()) {
        createSnapshot(point);
      }
    } catch (ExecutionException | TimeoutException busy) {
      // The pipeline is too busy to rotate the segment; the next call retries.
      LOG.info("snapshot postponed: {}", busy.toString());
    } catch (LedgerCorruptException corrupt) {
      point = null;
      failed.add(1);
      var _ = retry.failed();
      LOG.error("cannot create a snapshot, and voting stops: {}", corrupt.getMessage());
    } catch (IOException | RuntimeException | Error failure) {
      // A memory-mapped file throws an Error when its disk fails, and lack of memory may be
      // temporary.
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException(); // The authority is stopping, and the interrupt closed the
        // files.
      }
      point = point == null ? null : point.withoutCopy();
      failed.add(1);
      LOG.error(
          "cannot create a snapshot: {}; payments are not affected. Retrying in {} s."
              + " If the disk is full, voting will stop at the end of the current journal"
              + " segment",
          FailureText.describe(failure),
          retry.failed());
      LOG.debug("cannot create a snapshot", failure);
    }
  }

  private SnapshotPoint rotate(Supplier<CompletableFuture<SnapshotPoint>> start)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<SnapshotPoint> rotated = start.get();
    try {
      return rotated.get(ROTATION_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      var _ = rotated.thenApply(SnapshotPoint::withoutCopy);
      throw late;
    }
  }

  /** Returns whether the snapshot is waiting only for an imminent fsync. */
  private boolean isAwaitingFsync() {
    return point != null && journal.durablePosition() < point.position() && !journal.isBroken();
  }

  /**
   * Returns whether a snapshot is due. None is while the journal is broken, which requires a
   * restart.
   */
  private boolean isDue() throws IOException {
    if (journal.durablePosition() == lastPosition || journal.isBroken()) {
      return false;
    }
    long seconds = TimeUnit.NANOSECONDS.toSeconds(nanoClock.getAsLong() - lastNanos);
    // With many millions of accounts, snapshots would otherwise write more than the journal does.
    long bytes = Math.max(settings.snapshotBytes(), lastBytes);
    // The open segment counts in full, so a lower limit would be reached by the first record.
    bytes = Math.max(bytes, 2L * settings.segmentBytes());
    return seconds >= settings.snapshotSeconds() || journalledBytes() >= bytes;
  }

  /** Returns the journal's growth since the last snapshot, in whole segments' bytes. */
  private long journalledBytes() throws IOException {
    String first = "%020d".formatted(lastPosition + 1);
    long count =
        journalDisk.list().stream()
            .filter(name -> name.endsWith(SEGMENT_SUFFIX) && name.compareTo(first) > 0)
            .count();
    return count * settings.segmentBytes();
  }

  private void createSnapshot(SnapshotPoint durable) throws IOException {
    long startedNanos = nanoClock.getAsLong();
    SnapshotBuilder.Result result = builder.create(durable);
    lastPosition = durable.position();
    lastBytes = SnapshotStore.fileBytes(result.snapshot().entries());
    lastNanos = nanoClock.getAsLong();
    point = null;
    retry.succeeded();
    created.add(1);
    LOG.info(
        "created a snapshot at position {} with {} entries in {} ms, {}",
        lastPosition,
        result.snapshot().entries(),
        TimeUnit.NANOSECONDS.toMillis(lastNanos - startedNanos),
        durable.copy() == null ? "by replaying the journal" : "by copying the ledger");
    segments.allowRemovalUpTo(result.covered());
  }

  /** Stops the thread, waiting at most the given time. */
  public void close(long millisLeft) throws InterruptedException, TimeoutException {
    isClosing = true;
    thread.interrupt();
    thread.join(millisLeft);
    if (thread.isAlive()) {
      throw new TimeoutException("a snapshot is still being written");
    }
  }
}
