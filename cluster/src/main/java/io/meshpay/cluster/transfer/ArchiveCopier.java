package io.meshpay.cluster.transfer;

import io.meshpay.authority.data.ArchiveMount;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Area;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.read.JournalReader;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Extends a replica's journal backwards with the segments that another replica has archived. Each
 * segment's header names its predecessor, so the files alone say what is missing, and the archive
 * never has a gap. Not thread-safe.
 *
 * <p>It does not take the archive's lock, which would make the replica's own archiving fail. That
 * adds only newer segments, through another temporary file.
 */
public final class ArchiveCopier {
  private static final String TEMP_FILE = "copying.part";

  /** The source has answered that it has not archived a segment. */
  public static final class NotArchivedException extends IOException {
    private static final long serialVersionUID = 1;

    NotArchivedException(String name) {
      super("it has not archived " + name);
    }
  }

  private final Disk journal;
  private final Disk archive;
  private final JournalIdentity identity;
  private final SourceFiles source;
  private SegmentHeader oldest;

  /** Finds the oldest segment of the journal and its archive, which must be mounted. */
  public ArchiveCopier(
      ReplicaDirectory directory,
      Path archive,
      JournalIdentity identity,
      ReplicaCopier.Connection source)
      throws IOException {
    journal = FileDisk.existing(directory.journal());
    this.archive = ArchiveMount.background(archive).disk();
    this.identity = identity;
    this.source = new SourceFiles(directory.shard(), identity, source);
    oldest = findOldest();
  }

  /** Lists the journal first, because segments move from there to the archive. */
  private SegmentHeader findOldest() throws IOException {
    long inJournal = firstPosition(journal);
    long archived = firstPosition(archive);
    String name = SegmentName.of(Math.min(inJournal, archived));
    try (ReadableFile file = (archived <= inJournal ? archive : journal).openToRead(name)) {
      return SegmentHeader.read(file, name, identity);
    }
  }

  private static long firstPosition(Disk folder) throws IOException {
    return JournalReader.segmentAfter(folder, 0).orElse(Long.MAX_VALUE);
  }

  /** Returns the first position that this replica has. */
  public long firstPosition() {
    return oldest.firstPosition();
  }

  /**
   * Copies and verifies the segment that ends before {@link #firstPosition}, which must exceed 1.
   *
   * @throws IOException leaving the archive's segments unchanged
   */
  public void copyPrevious() throws IOException, InterruptedException {
    String name = SegmentName.of(oldest.previousFirstPosition());
    archive.delete(TEMP_FILE);
    try {
      SegmentScan copied =
          source.copySegment(Area.ARCHIVE, name, oldest.firstPosition(), archive, TEMP_FILE);
      archive.rename(TEMP_FILE, name);
      oldest = copied.header();
    } catch (InvalidChangeException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      archive.delete(TEMP_FILE);
    }
  }
}
