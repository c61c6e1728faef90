package io.meshpay.cluster.replica;

import io.meshpay.cluster.admin.ReplicaStatus;
import io.meshpay.cluster.transfer.ArchiveCopier;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the archive of a replica that was copied after its source had archived segments. It
 * runs beside the replica, because an archive can take hours to copy, and the shard needs its
 * redundancy back first. It ends once the replica has the whole journal of its epoch.
 */
final class ArchiveBackfill {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveBackfill.class);

  private final ReplicaHost host;
  private final ReplicaDirectory directory;
  private final ReplicaRetention retention;
  private final JournalIdentity identity;
  private final Runnable onExtended;
  private final ReplicaFetcher fetcher;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread;

  /** The machines that have answered that they lack the next segment. */
  private final Set<Integer> lacking = new HashSet<>();

  private int source;
  private volatile String problem = "";

  /**
   * @param onExtended called when no further segments arrive for now
   */
  ArchiveBackfill(
      ReplicaHost host,
      ReplicaDirectory directory,
      ReplicaRetention retention,
      JournalIdentity identity,
      Runnable onExtended) {
    this.host = host;
    this.directory = directory;
    this.retention = retention;
    this.identity = identity;
    this.onExtended = onExtended;
    fetcher = new ReplicaFetcher(host.context(), directory, identity, this::isClosing);
    thread =
        Thread.ofPlatform()
            .name(host.context().config().name() + "-archive-" + directory.shard())
            .unstarted(this::run);
  }

  void start() {
    if (retention.archiveFolder() != null && host.cluster().replicas() > 1) {
      thread.start();
    }
  }

  /**
   * Says why no other machine should be replaced yet, or returns an empty text. Thread-safe. Before
   * an upgrade is finalized, the sources may be unable to answer, which must not stop the upgrade.
   */
  String problem() {
    return host.context().process().formats().level().allows(FormatLevel.V1_3) ? problem : "";
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  private void run() {
    RetrySchedule retry = new RetrySchedule(System::nanoTime);
    try {
      while (!attempt() && !closing.await(retry.failed(), TimeUnit.SECONDS)) {
        LOG.debug("shard {} looks for its earlier segments again", directory.shard());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Copies what the other replicas have, and returns whether the journal is complete. */
  private boolean attempt() throws InterruptedException {
    try {
      ArchiveCopier copier =
          new ArchiveCopier(
              directory,
              retention.requireArchive(),
              identity,
              request -> fetcher.call(source, request));
      long firstPosition = copier.firstPosition();
      report(copier, "it is looking for a source");
      for (int machine : host.copySources().apply(directory.shard())) {
        copyFrom(machine, copier);
      }
      if (copier.firstPosition() < firstPosition) {
        LOG.info(
            "shard {} has copied archived segments, and now starts at position {}",
            directory.shard(),
            copier.firstPosition());
        onExtended.run();
      }
      return copier.firstPosition() == 1;
    } catch (IOException e) {
      LOG.debug("shard {} cannot read its archive", directory.shard(), e); // Retention reports it.
      return false;
    }
  }

  private void copyFrom(int machine, ArchiveCopier copier) throws InterruptedException {
    source = machine;
    String name = host.context().machines().get(machine);
    try {
      while (copier.firstPosition() > 1 && !isClosing()) {
        copier.copyPrevious();
        lacking.clear();
        report(copier, "it is copying them from " + name);
      }
    } catch (ArchiveCopier.NotArchivedException e) {
      if (lacking.add(machine) && !mayHaveSource()) {
        problem = "";
        LOG.warn(
            "shard {} cannot serve the history before position {}, because no other replica has archived the preceding segment",
            directory.shard(),
            copier.firstPosition());
      }
    } catch (IOException e) {
      report(copier, "it cannot copy them from %s: %s".formatted(name, FailureText.describe(e)));
    }
  }

  private boolean mayHaveSource() {
    return lacking.size() < host.cluster().replicas() - 1;
  }

  private void report(ArchiveCopier copier, String activity) {
    problem =
        copier.firstPosition() == 1 || !mayHaveSource()
            ? ""
            : "%s%,d positions are missing, and %s"
                .formatted(ReplicaStatus.INCOMPLETE_ARCHIVE, copier.firstPosition() - 1, activity);
  }

  void close(long millis) throws InterruptedException, TimeoutException {
    closing.countDown();
    thread.interrupt(); // It may be waiting for a hung mount.
    thread.join(millis);
    if (thread.isAlive()) {
      throw new TimeoutException("an archived segment is still being copied");
    }
  }
}
