package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.maintenance.DiskFullMonitor;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.PruneGuard;
import io.meshpay.authority.maintenance.SegmentRetention;
import io.meshpay.authority.maintenance.SnapshotBuilder;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.authority.peer.sync.ReplicationTracker;
import io.meshpay.authority.probe.CommitteeFileWatcher;
import io.meshpay.authority.status.ClockSkewMonitor;
import io.meshpay.authority.status.Telemetry;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.apply.SigningTime;
import io.meshpay.protocol.committee.Committee;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets up an authority's background maintenance: clock, disk and lock monitoring, journal
 * scrubbing, snapshots and segment retention.
 */
public final class MaintenanceComponent {
  private static final long LOCK_PERIOD_MILLIS = 1_000;

  private final StorageComponent storage;
  private final LedgerServices ledger;
  private final Telemetry telemetry;
  private volatile @Nullable SnapshotScheduler scheduler;

  /**
   * @param telemetry exposes the results
   */
  MaintenanceComponent(StorageComponent storage, LedgerServices ledger, Telemetry telemetry) {
    this.storage = storage;
    this.ledger = ledger;
    this.telemetry = telemetry;
  }

  /** Monitors the clock, the disk and the directory lock until Vert.x is closed. */
  void startMonitors(Vertx vertx, EpochContext context) {
    watchClock(
        vertx, context, storage.writtenMicros(), ledger.pipeline()::takeSigningTime, telemetry);
    DiskFullMonitor.start(
        vertx, ledger.state().journal(), ledger.pipeline(), context.serviceState());
    vertx.setPeriodic(
        LOCK_PERIOD_MILLIS, _ -> requireLock(storage.directory(), context.onFailure()));
  }

  /**
   * Creates the monitor of this machine's clock.
   *
   * @param writtenMicros the time of the last journal write before this start
   * @param signingTimes supplies the payers' signing timestamps, one at a time
   */
  static ClockSkewMonitor clockWatch(
      AuthorityConfig config,
      LongSupplier clockMicros,
      long writtenMicros,
      Supplier<@Nullable SigningTime> signingTimes) {
    long skewMicros = TimeUnit.MILLISECONDS.toMicros(config.limits().clockSkewMillis());
    return new ClockSkewMonitor(
        clockMicros, System::nanoTime, skewMicros, writtenMicros, signingTimes);
  }

  /** Runs a {@link #clockWatch} until Vert.x is closed. */
  public static void watchClock(
      Vertx vertx,
      EpochContext context,
      long writtenMicros,
      Supplier<@Nullable SigningTime> signingTimes,
      Telemetry telemetry) {
    ClockSkewMonitor clock =
        clockWatch(context.config(), context.clockMicros(), writtenMicros, signingTimes);
    vertx.setPeriodic(0, ClockSkewMonitor.PERIOD_MILLIS, _ -> clock.check());
    telemetry.add(clock);
  }

  /** Watches the committee file for new endpoints and later epochs until the epoch is closed. */
  public static void watchCommitteeFile(
      Vertx vertx,
      EpochContext context,
      Committee committee,
      Consumer<Committee> onMoved,
      Consumer<Committee> onLaterEpoch) {
    CommitteeFileWatcher watcher =
        new CommitteeFileWatcher(context.config().committee(), committee, onMoved, onLaterEpoch);
    long timer =
        vertx.setPeriodic(
            CommitteeFileWatcher.PERIOD_MILLIS,
            _ -> {
              var _ = vertx.executeBlocking(Executors.callable(watcher::reload));
            });
    // A closing Vert.x still runs timers, but rejects blocking tasks.
    context.shutdownSteps().add("committee file", _ -> vertx.cancelTimer(timer));
  }

  /**
   * Stops the authority if the lock is lost: two authorities on one data directory could vote
   * twice.
   */
  private static void requireLock(DataDirectory directory, Consumer<Throwable> onFailure) {
    try {
      directory.requireLock();
    } catch (IOException lost) {
      onFailure.accept(lost);
    }
  }

  /** Creates the service that keeps, archives or deletes journal segments covered by snapshots. */
  public SegmentRetention segments(
      HistoryService history, AuthorityFiles files, ReplicationTracker replicas) {
    PruneGuard guard =
        new PruneGuard(
            files.committee(),
            files.index(),
            ledger.config().journal().segments().deleteWithout(),
            replicas,
            ledger.state().rebuild().journal(),
            ledger.state().rebuild().identity(),
            System::nanoTime);
    SegmentRetention segments =
        ledger.retention(storage.identity(), telemetry.segments(), history, guard);
    segments.refreshStats();
    return segments;
  }

  /** Creates the background journal scrubber. The caller starts it. */
  public JournalScrubber journalCheck(EarlierEpochs earlier) {
    JournalScrubber check = ledger.scrubber(earlier);
    check.onDamage(this::cover);
    telemetry.add(check);
    return check;
  }

  /** Keeps the authority able to restart although a segment that recovery needs is corrupt. */
  private void cover(long corruptPosition) {
    SnapshotScheduler snapshots = scheduler;
    if (snapshots != null) {
      snapshots.cover(
          corruptPosition, SnapshotBuilder.copies(ledger.pipeline(), ledger.state().store()));
    }
  }

  /** Creates the snapshot scheduler. The caller starts it. */
  public SnapshotScheduler snapshots(SegmentRetention segments) throws OperatorException {
    SnapshotScheduler snapshots;
    try {
      snapshots = ledger.snapshots(segments);
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
    scheduler = snapshots;
    telemetry.add(snapshots);
    return snapshots;
  }
}
