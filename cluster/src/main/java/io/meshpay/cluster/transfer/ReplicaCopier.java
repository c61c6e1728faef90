package io.meshpay.cluster.transfer;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.data.DataIdentity;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Area;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/**
 * Copies a running replica from another machine into a staging directory, and verifies every
 * journal record of the copy. The replica's present data stays untouched until {@link
 * ReplicaDirectory#installCopy}.
 */
public final class ReplicaCopier {
  /** Calls the source's TRANSFER service and waits for the response. */
  public interface Connection {
    byte[] call(byte[] request) throws IOException, InterruptedException;
  }

  private final ReplicaDirectory directory;
  private final DataIdentity owner;
  private final JournalIdentity identity;
  private final Connection source;
  private final SourceFiles downloads;

  public ReplicaCopier(
      ReplicaDirectory directory, DataIdentity owner, JournalIdentity identity, Connection source) {
    this.directory = directory;
    this.owner = owner;
    this.identity = identity;
    this.source = source;
    downloads = new SourceFiles(directory.shard(), identity, source);
  }

  /**
   * Makes a complete and durable copy.
   *
   * @param indexMin the index of the replica's present checkpoint, up to which its log may have
   *     been purged; an older copy is refused
   * @return the copy's checkpoint
   * @throws IOException if the copy fails; it can then be repeated, also from another source
   */
  public Checkpoint copy(long indexMin) throws IOException, InterruptedException {
    try {
      Manifest manifest =
          Manifest.parse(source.call(ReplicaFileRequest.manifest(directory.shard()).toBytes()));
      if (manifest.checkpoint().index() < indexMin) {
        throw new IOException("the source is behind this replica");
      }
      Path staging = directory.beginCopy();
      copyFiles(manifest, staging);
      long position = copyJournal(manifest.segments(), staging);
      if (position < manifest.checkpoint().position()) {
        throw new IOException(
            "the source's journal ends at position %d, before its checkpoint at %d"
                .formatted(position, manifest.checkpoint().position()));
      }
      if (manifest.segments().getFirst() > 1) {
        requireSnapshot(staging, manifest.segments().getFirst(), position);
      }
      DurableFiles.replace(staging.resolve(DataDirectory.IDENTITY), owner.toToml());
      directory.commitCopy(manifest.checkpoint(), position);
      return manifest.checkpoint();
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void copyFiles(Manifest manifest, Path staging) throws IOException, InterruptedException {
    FileDisk files = FileDisk.open(Area.FILES.in(staging));
    for (String name : manifest.files()) {
      if (!copyFile(Area.FILES, name, files)) {
        files.delete(name); // An entry after the checkpoint has deleted it.
      }
    }
    FileDisk snapshots = FileDisk.open(Area.SNAPSHOTS.in(staging));
    for (String name : manifest.snapshots()) {
      if (!copyFile(Area.SNAPSHOTS, name, snapshots)) {
        throw new IOException("the source has replaced its snapshot " + name);
      }
    }
  }

  /** Without its first segments, a journal is useless unless an intact snapshot covers them. */
  private void requireSnapshot(Path staging, long firstPosition, long lastPosition)
      throws IOException {
    Path unverified = Files.move(Area.SNAPSHOTS.in(staging), staging.resolve("unverified"));
    SnapshotStore verified = new SnapshotStore(FileDisk.open(Area.SNAPSHOTS.in(staging)), identity);
    new SnapshotStore(FileDisk.existing(unverified), identity).copyTo(verified, lastPosition, 1);
    DataDirectory.deleteTree(unverified);
    if (verified.positions().stream().noneMatch(position -> position >= firstPosition - 1)) {
      throw new IOException(
          "the source's journal starts at position %d, and its newest snapshot is missing or damaged"
              .formatted(firstPosition));
    }
  }

  private boolean copyFile(Area area, String name, FileDisk to)
      throws IOException, InterruptedException {
    try (DiskFile file = to.create(name, 0)) {
      boolean exists = downloads.download(area, name, file, Long.MAX_VALUE);
      file.force();
      return exists;
    }
  }

  /** Returns the last position of the copied journal. */
  private long copyJournal(List<Long> segments, Path staging)
      throws IOException, InterruptedException, InvalidChangeException {
    if (segments.isEmpty()) {
      throw new IOException("the source has no journal");
    }
    Path journal = Area.JOURNAL.in(staging);
    FileDisk to = FileDisk.open(journal);
    List<Long> own = directory.hasData() ? TransferService.segments(directory.folder()) : List.of();
    for (int i = 0; i + 1 < segments.size(); i++) {
      long first = segments.get(i);
      long next = segments.get(i + 1);
      String name = SegmentName.of(first);
      // Sharing the segments of an earlier copy makes a repeated one short, so that a replica
      // cannot fall behind the log again and again. The segment before the last may lack its END.
      int index = Collections.binarySearch(own, first);
      // A segment's header names its predecessor, which two replicas need not have in common.
      boolean follows = i == 0 || (index > 0 && own.get(index - 1).equals(segments.get(i - 1)));
      if (follows && index >= 0 && index + 2 < own.size() && own.get(index + 1) == next) {
        Files.createLink(journal.resolve(name), Area.JOURNAL.in(directory.folder()).resolve(name));
      } else {
        var _ = downloads.copySegment(Area.JOURNAL, name, next, to, name);
      }
    }
    // If the source has rotated since the manifest, the next segment follows the END record.
    String name = SegmentName.of(segments.getLast());
    while (true) {
      SegmentScan scan = downloads.copySegment(Area.JOURNAL, name, 0, to, name);
      if (!scan.isEnded()) {
        return scan.position();
      }
      name = SegmentName.of(scan.position() + 1);
    }
  }
}
