package io.meshpay.authority;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.authority.history.EarlierEpochs;
import io.meshpay.authority.history.HistoryReader;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.maintenance.HistoryScrubber;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.RemovalGuard;
import io.meshpay.authority.maintenance.SegmentRetention;
import io.meshpay.authority.maintenance.SegmentStats;
import io.meshpay.authority.maintenance.SnapshotBuilder;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.node.run.OperatorException;
import io.meshpay.pipeline.Pipeline;
import java.io.IOException;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Creates the background services of an opened ledger, on a single machine or in a replica. The
 * caller starts and closes each.
 *
 * @param config the configuration with the ledger's directory
 */
public record LedgerServices(
    AuthorityConfig config, DataDirectory directory, OpenedStorage state, Pipeline pipeline) {
  /** Creates the history service, which responds on the pipeline's threads. */
  public HistoryService history(EarlierEpochs earlier, int messageBytesMax)
      throws OperatorException {
    try {
      return new HistoryService(
          config.name(),
          this::openReader,
          earlier,
          pipeline::readForResponse,
          pipeline::isStopped,
          state.tokens(),
          messageBytesMax,
          System::nanoTime);
    } catch (IOException e) {
      throw DataDirectory.unusable(e);
    }
  }

  private HistoryReader openReader() throws IOException {
    return HistoryReader.open(
        directory.history(),
        state.rebuild().journal(),
        config.journal().segments().archive(),
        state.rebuild().identity(),
        state.journal(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name(config.name() + "-index").factory()));
  }

  /** Creates the service that keeps, archives or deletes journal segments covered by snapshots. */
  public SegmentRetention retention(
      DataIdentity owner, SegmentStats stats, HistoryService history, RemovalGuard guard) {
    SegmentRetention.Source source =
        new SegmentRetention.Source(
            state.rebuild().journal(), state.rebuild().identity(), history::flush);
    return new SegmentRetention(
        config.journal().segments(), directory, owner, stats, source, guard, System::nanoTime);
  }

  /**
   * Creates the scrubber of the journal, the snapshots and the archive.
   *
   * @param earlier the earlier epochs if it must scrub them too; an instance of its own
   */
  public JournalScrubber scrubber(@Nullable EarlierEpochs earlier) {
    return new JournalScrubber(
        config.name(),
        state.rebuild().journal(),
        state.rebuild().identity(),
        state.journal()::durablePosition,
        config.journal().segments().keepsAll(),
        new HistoryScrubber(
            config.name(),
            directory.folder(),
            config.journal().segments().archive(),
            state.rebuild().identity(),
            state.rebuild().snapshots(),
            earlier),
        System::nanoTime);
  }

  public SnapshotScheduler snapshots(SegmentRetention retention) throws IOException {
    SnapshotScheduler snapshots =
        new SnapshotScheduler(
            config,
            state.journal(),
            state.rebuild().journal(),
            new SnapshotBuilder(state.rebuild(), directory, config.limits()),
            SnapshotBuilder.points(pipeline, state.store(), config.journal().segments()),
            retention,
            System::nanoTime);
    snapshots.open();
    return snapshots;
  }
}
