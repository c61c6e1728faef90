package io.meshpay.state.journal.write;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.journal.format.CertificateCompressor;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes commit groups to the journal's segments and rotates to a new segment when one is full.
 * Each segment reserves space for its END record.
 *
 * <p>Only the appending thread may use this class, except for {@link #force()} and {@link
 * #durablePosition()}, so that the next group can be written while the previous group is being
 * fsynced.
 */
final class SegmentWriter implements Closeable {
  private static final int END_RECORD_BYTES = JournalFormat.aligned(JournalFormat.END_BYTES);
  private static final int GROUP_RECORD_BYTES = JournalFormat.aligned(JournalFormat.GROUP_BYTES);

  private final Disk disk;
  private final LongSupplier salts;
  private final JournalSettings settings;
  private final JournalMerkleTree tree;
  private final CertificateCompressor packing;

  /**
   * One in this many parts of a segment is reserved for executions while the next segment is
   * unavailable.
   */
  private static final int RESERVE_SHARE = 4;

  /** The maximum size of one change in its own group. */
  private final int changeBytesMax;

  /** Changes up to this position are guaranteed to fit in this segment, whatever their size. */
  private volatile long guaranteedPosition;

  /**
   * The same guarantee for the next segment, if allocated; a snapshot may trigger rotation at any
   * time.
   */
  private volatile long nextGuaranteedPosition;

  private final SegmentPreallocator spare;
  private final GroupCommitBuffer group;

  private @Nullable DiskFile file;
  private SegmentHeader header;
  private long nextGroup;

  /**
   * Held during fsync and while switching segments. The appending thread needs no lock to read
   * fields that only it modifies.
   */
  private final Object fsyncLock = new Object();

  /** The segment offset and the position up to which records have been written. */
  private volatile int writtenOffset;

  private volatile long writtenPosition;

  /** The segment offset and the position up to which records are durable. */
  private volatile int durableOffset;

  private volatile long durablePosition;

  private @Nullable Exception failure;

  private long writtenBytes;

  /**
   * @param tree the Merkle tree over all records, maintained by the journal
   * @param last the most recent segment, or {@link SegmentHeader#none}
   * @param nextGroup the number of the next group
   */
  SegmentWriter(
      JournalEnvironment environment,
      JournalSettings settings,
      JournalMerkleTree tree,
      CertificateCompressor packing,
      SegmentHeader last,
      long nextGroup) {
    disk = environment.disk();
    salts = environment.salts();
    this.settings = settings;
    this.tree = tree;
    this.packing = packing;
    this.nextGroup = nextGroup;
    header = last;
    changeBytesMax =
        GROUP_RECORD_BYTES
            + JournalFormat.aligned(
                JournalFormat.executionBytesMax(settings.certificateBytesMax())
                    + (last.identity().isSharded() ? JournalFormat.TRAILER_BYTES_MAX : 0));
    spare = new SegmentPreallocator(disk, environment.background(), settings.segmentBytes());
    group = new GroupCommitBuffer(settings.groupBytesMax());
    writtenPosition = tree.size();
    durablePosition = tree.size();
  }

  /**
   * Resumes the last segment, whose records are durable and end at {@code offset}. A segment in an
   * older format is rotated, or atomically replaced if it is empty.
   */
  void resume(DiskFile lastFile, int offset) throws IOException {
    startAt(lastFile, header, offset);
    if (header.isWritable()) {
      return;
    }
    if (tree.size() >= header.firstPosition()) {
      rotate(tree.size());
    } else {
      try (DiskFile _ = lastFile) {
        SegmentHeader next = nextHeader(header.previousFirstPosition());
        startAt(create(next), next, JournalFormat.HEADER_BYTES);
      }
    }
  }

  private void startAt(DiskFile newFile, SegmentHeader newHeader, int offset) {
    synchronized (fsyncLock) {
      file = newFile;
      header = newHeader;
      writtenOffset = offset;
      durableOffset = offset;
    }
    group.moveTo(newHeader.salt(), offset);
    packing.clear();
    updateGuaranteedPositions();
    spare.prepare();
  }

  /** Starts a new segment after the last change in the tree. */
  void openNext() throws IOException {
    SegmentHeader next = nextHeader(header.firstPosition());
    startAt(create(next), next, JournalFormat.HEADER_BYTES);
  }

  private SegmentHeader nextHeader(long previousFirstPosition) {
    byte[] peaks = new byte[JournalMerkleTree.peaksBytes(tree.size())];
    UnsafeBuffer peaksBuffer = new UnsafeBuffer(peaks);
    tree.copyPeaks(peaksBuffer, 0);
    return new SegmentHeader(
        header.identity().formatVersion(),
        header.identity(),
        settings.segmentBytes(),
        tree.size() + 1,
        nextGroup,
        salts.getAsLong(),
        previousFirstPosition,
        peaksBuffer);
  }

  /** Creates a segment and returns once the file and its header are durable. */
  private DiskFile create(SegmentHeader next) throws IOException {
    DiskFile opened = spare.take();
    try {
      opened.writeFully(next.toBytes(), 0);
      opened.force();
      boolean replacesLast = next.firstPosition() == header.firstPosition();
      if (!replacesLast && disk.exists(next.fileName())) {
        throw new FileAlreadyExistsException(next.fileName());
      }
      disk.rename(SegmentName.SPARE, next.fileName());
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  /**
   * Returns the buffer for the next record, ensuring that both the group and the segment have space
   * for it.
   *
   * @param recordBytes the maximum size of the record
   * @param lastPosition the position of the previous record
   */
  GroupCommitBuffer group(int recordBytes, long lastPosition) throws IOException {
    if (!group.hasCapacity(recordBytes)) {
      write(lastPosition);
    }
    int needed = JournalFormat.aligned(recordBytes) + (group.isEmpty() ? GROUP_RECORD_BYTES : 0);
    if (header.segmentBytes() - group.nextOffset() < needed + END_RECORD_BYTES) {
      write(lastPosition);
      rotate(lastPosition);
      if (group.nextOffset() != JournalFormat.HEADER_BYTES) {
        throw new IllegalStateException("the record does not fit in an empty segment");
      }
    }
    if (group.isEmpty()) {
      group.addGroup(nextGroup, lastPosition + 1, durableOffset);
      nextGroup++;
    }
    return group;
  }

  /**
   * Writes the buffered group, if any.
   *
   * @param lastPosition the position of its last record
   */
  void write(long lastPosition) throws IOException {
    if (!group.isEmpty()) {
      writtenBytes += group.writeTo(open());
      writtenOffset = group.nextOffset();
      writtenPosition =
          lastPosition; // Set last, so that a thread that reads the position sees an offset at
      // least as recent.
      updateGuaranteedPositions();
    }
  }

  /** Assumes the maximum size for every change, so the guarantee never decreases. */
  private void updateGuaranteedPositions() {
    int next = settings.segmentBytes() - JournalFormat.HEADER_BYTES - END_RECORD_BYTES;
    guaranteedPosition = tree.size() + (bytesLeft() - END_RECORD_BYTES) / changeBytesMax;
    nextGuaranteedPosition = tree.size() + next / changeBytesMax;
  }

  private int bytesLeft() {
    return header.segmentBytes() - group.nextOffset();
  }

  /** Returns whether space is guaranteed for another change after a position. Thread-safe. */
  boolean hasSpaceAfter(long position) {
    return position < guaranteedPosition || (spare.isReady() && position < nextGuaranteedPosition);
  }

  /** Returns whether space is guaranteed beyond the reserve for executions. Thread-safe. */
  boolean hasReserveAfter(long position) {
    return hasSpaceAfter(position + settings.segmentBytes() / RESERVE_SHARE / changeBytesMax);
  }

  /** Returns the number of bytes written since this writer was created. */
  long writtenBytes() {
    return writtenBytes;
  }

  /** Fsyncs everything written before the call. Thread-safe. */
  void force() throws IOException {
    synchronized (fsyncLock) {
      if (failure != null) {
        // A second fsync would succeed without the data that the failed fsync lost.
        throw new IOException("the disk has failed: " + failure.getMessage(), failure);
      }
      long position = writtenPosition;
      int offset = writtenOffset;
      if (durableOffset != offset) {
        forceFile();
        durableOffset = offset;
      }
      durablePosition = position;
    }
  }

  private void forceFile() throws IOException {
    try {
      open().force();
    } catch (IOException | RuntimeException e) {
      failure = e;
      throw e;
    }
  }

  /** Returns the last durable position. Thread-safe. */
  long durablePosition() {
    return durablePosition;
  }

  /** Ends the current segment and starts the next. Does nothing if the segment is empty. */
  void rotate(long lastPosition) throws IOException {
    if (lastPosition < header.firstPosition()) {
      return;
    }
    force(); // Other threads now have nothing to fsync, so they do not touch the file.
    DiskFile ended = open();
    SegmentHeader next = nextHeader(header.firstPosition());
    file = create(next);
    // END is written last, so it proves that the records and the next segment were durable.
    try (ended) {
      group.addEnd(lastPosition);
      writtenBytes += group.writeTo(ended);
      ended.force();
    }
    spare.onEnded(header.fileName());
    startAt(open(), next, JournalFormat.HEADER_BYTES);
  }

  private DiskFile open() {
    DiskFile current = file;
    if (current == null) {
      throw new IllegalStateException("no segment is open");
    }
    return current;
  }

  JournalIdentity identity() {
    return header.identity();
  }

  long firstPosition() {
    return header.firstPosition();
  }

  /**
   * Returns why the next segment could not be allocated; null unless the disk is full or failing.
   */
  @Nullable IOException allocationFailure() {
    return spare.failure();
  }

  /** Retries a failed allocation of the next segment. */
  void retry() {
    spare.retry();
  }

  /**
   * Returns whether the next segment is allocated and is at least as large as the space that
   * rotation abandons.
   */
  boolean canRotate() {
    return spare.isReady() && bytesLeft() <= settings.segmentBytes() - JournalFormat.HEADER_BYTES;
  }

  long freeBytes() {
    long here = bytesLeft();
    return spare.isReady() ? here + settings.segmentBytes() : here;
  }

  @Override
  public void close() throws IOException {
    DiskFile closing = file;
    file = null;
    try (DiskFile _ = closing) {
      spare.close();
    }
  }
}
