package io.meshpay.authority.maintenance;

import io.meshpay.authority.archive.PrunableSegment;
import io.meshpay.authority.archive.SegmentArchive;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.ArchiveDirectory;
import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives or deletes old journal segments according to the {@link SegmentPolicy}, on the snapshot
 * thread. A failure never affects payments: it is logged, counted and retried with backoff (see
 * {@link RetrySchedule}), even if no further payment arrives.
 */
public final class SegmentRetention {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentRetention.class);
  private static final long FLUSH_SECONDS = 60;

  /**
   * The journal whose segments are managed.
   *
   * @param flushHistory persists the history index and returns its position; segments that are not
   *     yet indexed are kept
   */
  public record Source(
      Disk journal, JournalIdentity identity, Supplier<CompletableFuture<Long>> flushHistory) {}

  private final SegmentPolicy policy;
  private final DataDirectory directory;
  private final DataIdentity owner;
  private final SegmentStats stats;
  private final Source source;
  private final RemovalGuard guard;
  private final RetrySchedule retry;

  /** The position up to which segments may be removed, or 0 if none remain to be removed. */
  private long covered;

  /** Where the oldest segment that the guard holds back ends; 0 if none does. */
  private long heldPosition;

  /** Where the newest such segment ends. */
  private long wantedPosition;

  public SegmentRetention(
      SegmentPolicy policy,
      DataDirectory directory,
      DataIdentity owner,
      SegmentStats stats,
      Source source,
      RemovalGuard guard,
      LongSupplier nanoClock) {
    this.policy = policy;
    this.directory = directory;
    this.owner = owner;
    this.stats = stats;
    this.source = source;
    this.guard = guard;
    retry = new RetrySchedule(nanoClock);
  }

  /**
   * Checks at startup that the policy can be applied, and logs its consequences. An unmounted or
   * hung archive does not prevent startup.
   *
   * @throws OperatorException if the archive cannot belong to this authority
   */
  public static void check(
      SegmentPolicy policy, DataDirectory directory, DataIdentity owner, SegmentStats stats)
      throws OperatorException {
    Path archive = policy.archive();
    if (archive != null) {
      try (var _ = ArchiveDirectory.open(ArchiveMount.foreground(archive), directory, owner)) {
        LOG.info("old journal segments will be archived to {}", archive);
      } catch (IOException e) {
        stats.addFailure();
        LOG.error(
            "the archive is unavailable, so old journal segments stay in the data"
                + " directory and archived history cannot be served: {}",
            FailureText.describe(e));
      }
    } else if (policy.deletes()) {
      LOG.warn(
          "journal.segments = \"delete\": old journal segments are deleted once every"
              + " member has applied them. This authority can then no longer list or prove"
              + " their payments, and an audit must trust the oldest snapshot for everything"
              + " before it");
    }
  }

  /** Updates the journal's disk usage statistics. */
  public void refreshStats() {
    try {
      stats.refresh(directory.journalDirectory());
    } catch (IOException e) {
      LOG.debug("cannot list the journal directory", e); // Other components report the cause.
    }
  }

  /**
   * Sets which segments may be removed, after a new snapshot.
   *
   * @param position the position of the oldest snapshot, which has been validated; 0 forbids
   *     removal, overriding earlier calls
   */
  void allowRemovalUpTo(long position) {
    covered = policy.keepsAll() ? 0 : position;
    heldPosition = 0;
  }

  /** Removes the eligible segments, unless it is backing off after a failure. */
  void runIfDue() throws InterruptedException {
    if (covered == 0 || !retry.isDue()) {
      return;
    }
    try {
      if (heldPosition > 0 && deletablePosition() < heldPosition) {
        return;
      }
      if (removeOldSegments()) {
        covered = heldPosition > 0 ? covered : 0;
        retry.succeeded();
      } else {
        retry.failed(); // The history index has not caught up yet.
      }
    } catch (IOException
        | OperatorException
        | ExecutionException
        | TimeoutException
        | RuntimeException
        | Error e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException(); // The authority is stopping, and the interrupt closed the
        // files.
      }
      stats.addFailure();
      LOG.error(
          "cannot archive or delete old journal segments: {}; payments are not"
              + " affected. Retrying in {} s",
          FailureText.describe(e),
          retry.failed());
      LOG.debug("cannot archive or delete old journal segments", e);
    }
  }

  /** Removes the eligible segments, and returns whether none remain. */
  private boolean removeOldSegments()
      throws IOException,
          OperatorException,
          InterruptedException,
          ExecutionException,
          TimeoutException {
    List<PrunableSegment> old =
        PrunableSegment.find(source.journal(), source.identity(), covered, policy.segmentsKept());
    if (guard.appliesTo(policy) && !old.isEmpty()) {
      old = confirmedOf(old);
    }
    if (old.isEmpty()) {
      return true;
    }
    long indexed = source.flushHistory().get().get(FLUSH_SECONDS, TimeUnit.SECONDS);
    List<PrunableSegment> ready =
        old.stream().filter(segment -> segment.lastPosition() <= indexed).toList();
    archiveOrDelete(ready);
    return ready.size() == old.size();
  }

  private List<PrunableSegment> confirmedOf(List<PrunableSegment> old) throws IOException {
    wantedPosition = old.getLast().lastPosition();
    long deletable = deletablePosition();
    List<PrunableSegment> confirmed =
        old.stream().filter(segment -> segment.lastPosition() <= deletable).toList();
    heldPosition = confirmed.size() < old.size() ? old.get(confirmed.size()).lastPosition() : 0;
    return confirmed;
  }

  private long deletablePosition() throws IOException {

    long position = guard.deletablePosition(wantedPosition);
    stats.setHeldBy(guard.heldBy());
    return position;
  }

  private void archiveOrDelete(List<PrunableSegment> old) throws OperatorException, IOException {
    if (old.isEmpty()) {
      return;
    }
    Path archive = policy.archive();
    if (archive == null) {
      for (PrunableSegment segment : old) {
        source.journal().delete(segment.fileName());
        stats.addDeleted();
      }
    } else {
      try (ArchiveDirectory opened =
          ArchiveDirectory.open(ArchiveMount.background(archive), directory, owner)) {
        SegmentArchive moving =
            new SegmentArchive(source.journal(), opened.segments(), source.identity());
        for (PrunableSegment segment : old) {
          moving.move(segment);
          stats.addArchived();
        }
      }
    }
    LOG.info(
        "{} {} journal segments, up to position {}",
        archive == null ? "deleted" : "archived",
        old.size(),
        old.getLast().lastPosition());
  }
}
