package io.meshpay.authority.status;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.history.HistoryService;
import io.meshpay.authority.maintenance.JournalScrubber;
import io.meshpay.authority.maintenance.SnapshotScheduler;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.state.journal.write.Journal;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.List;

/**
 * The pipeline and storage metrics of one replica on a cluster's machine, with the label {@code
 * shard}. They end with the replica's pipeline, so counters restart from zero after a rebuild.
 */
public final class ReplicaMetrics implements AutoCloseable {
  private static final String LABEL = "shard";

  private final MeterRegistry parent;
  private final HistogramMetrics histograms;
  private final String shard;
  private final CompositeMeterRegistry labelled = new CompositeMeterRegistry();

  ReplicaMetrics(MeterRegistry parent, HistogramMetrics histograms, int shard) {
    this.parent = parent;
    this.histograms = histograms;
    this.shard = Integer.toString(shard);
    labelled.config().commonTags(LABEL, this.shard);
    labelled.add(parent);
  }

  public void addPipeline(Pipeline pipeline, int ringSlots) {
    new AuthorityMetrics(labelled).addPipeline(pipeline, ringSlots);
    TimingMetrics.add(pipeline.timings(), histograms, LABEL, shard);
  }

  public void addStorage(
      Journal journal,
      DataDirectory directory,
      HistoryService history,
      JournalScrubber scrubber,
      SnapshotScheduler snapshots) {
    StorageMetrics storage = new StorageMetrics(labelled);
    storage.addJournal(journal);
    storage.addDirectory(directory.folder(), directory.accounts());
    storage.addHistory(history);
    storage.addScrubber(scrubber);
    storage.addSnapshots(snapshots);
  }

  @Override
  public void close() {
    histograms.remove(LABEL, shard);
    List.copyOf(labelled.getMeters()).forEach(meter -> parent.remove(meter.getId()));
  }
}
