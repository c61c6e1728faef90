package io.meshpay.cluster.replica;

import io.meshpay.cluster.transfer.ArchiveCopier;
import io.meshpay.cluster.transfer.ReplicaDirectory;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.journal.format.JournalIdentity;
import java.io.IOException;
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

  private boolean isShortfallLogged;
  private int source;

  /** The first position so far while segments are arriving, and otherwise 0. */
  private volatile long reachedPosition;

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

  /** Says what is being copied, or returns an empty text. Thread-safe. */
  String activity() {
    long position = reachedPosition;
    return position == 0
        ? ""
        : "it is still copying the archive of another replica, %,d positions to go"
            .formatted(position - 1);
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
      for (int machine : host.copySources().apply(directory.shard())) {
        copyFrom(machine, copier);
      }
      if (reachedPosition > 0) {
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
    } finally {
      reachedPosition = 0;
    }
  }

  private void copyFrom(int machine, ArchiveCopier copier) throws InterruptedException {
    source = machine;
    try {
      while (copier.firstPosition() > 1 && !isClosing()) {
        copier.copyPrevious();
        reachedPosition = copier.firstPosition();
      }
    } catch (IOException e) {
      if (!isShortfallLogged && !isClosing()) {
        isShortfallLogged = true;
        LOG.info(
            "shard {} cannot copy the segments before position {} from {}, and keeps asking the other replicas: {}",
            directory.shard(),
            copier.firstPosition(),
            host.context().machines().get(machine),
            FailureText.describe(e));
      }
    }
  }

  void close(long millis) throws InterruptedException, TimeoutException {
    closing.countDown();
    thread.join(millis);
    if (thread.isAlive()) {
      throw new TimeoutException("an archived segment is still being copied");
    }
  }
}
