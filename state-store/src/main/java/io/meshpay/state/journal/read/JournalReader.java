package io.meshpay.state.journal.read;

import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.CertificateDecompressor;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.format.RecordCursor;
import io.meshpay.state.journal.format.RecordKind;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.SegmentPageCache;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the write-ahead journal, concurrently with its writer. The caller specifies the last
 * durable position, and nothing after it is read. Every record is verified; corruption causes an
 * exception and is never skipped.
 *
 * <p>Not thread-safe: open one reader per thread. Caches a few megabytes of the current segment,
 * regardless of the journal's length.
 */
public final class JournalReader implements Closeable {
  private static final long NONE = 0;

  private final ReadableDisk disk;
  private final SegmentList segments;
  private final SegmentPageCache pages;
  private final JournalRecord record;
  private @Nullable RecordCursor cursor;
  private @Nullable ReadableFile file;

  /** The first position of the open segment. */
  private long open = NONE;

  /** Whether the open segment may have grown since the last read, making the cached pages stale. */
  private boolean wasWritten;

  private JournalReader(
      ReadableDisk disk, SegmentList segments, long epoch, SegmentPageCache pages) {
    this.pages = pages;
    this.disk = disk;
    this.segments = segments;
    record = new JournalRecord(new CertificateDecompressor(epoch, pages));
  }

  /**
   * Opens the journal in a directory, which may still be empty.
   *
   * @throws JournalCorruptException if a segment header is corrupt, or there is a gap between
   *     segments
   * @throws JournalIdentityException if the journal belongs to another authority
   */
  public static JournalReader open(ReadableDisk disk, JournalIdentity identity) throws IOException {
    return open(disk, identity, new SegmentPageCache());
  }

  /** Opens the journal with the memory of an earlier reader, which must be closed. */
  public static JournalReader open(
      ReadableDisk disk, JournalIdentity identity, SegmentPageCache pages) throws IOException {
    return new JournalReader(disk, SegmentList.read(disk, identity), identity.epoch(), pages);
  }

  /**
   * Returns the first position that this reader found: 1, unless the first segments were archived
   * or deleted.
   */
  public long firstPosition() {
    return segments.firstPosition();
  }

  /**
   * Returns the last position in the completed segments known to this reader, or 0 if there are
   * none.
   */
  public long endedPosition() {
    return segments.size() == 0 ? 0 : segments.get(segments.size() - 1).firstPosition() - 1;
  }

  /**
   * Finds the position at which an authority would resume, without modifying anything. There must
   * be no concurrent writer.
   *
   * @param knownDurable as in {@code Journal.open}
   * @throws JournalCorruptException if the last segment is corrupt, or ends before {@code
   *     knownDurable}
   */
  public JournalEnd findEnd(long knownDurable) throws IOException {
    segments.readNew();
    JournalMerkleTree tree = new JournalMerkleTree();
    if (segments.size() == 0) {
      if (knownDurable > 0) {
        throw new JournalCorruptException(
            SegmentName.of(1),
            0,
            "there is no journal, but " + knownDurable + " records were durable");
      }
      return new JournalEnd(0, SegmentName.of(1), 0, 0, false, tree.root());
    }
    SegmentHeader last = segments.get(segments.size() - 1);
    try (ReadableFile lastFile = disk.openToRead(last.fileName())) {
      TailRecovery tail = new TailRecovery(lastFile, last);
      tail.find(tree, knownDurable);
      return new JournalEnd(
          tree.size(),
          last.fileName(),
          tail.endOffset(),
          tail.tornBytes(),
          tail.isEnded(),
          tree.root());
    }
  }

  /** Returns whether a directory has no segments, ignoring the spare file. */
  public static boolean isEmpty(ReadableDisk disk) throws IOException {
    return disk.list().stream().allMatch(name -> SegmentName.firstPosition(name) < 0);
  }

  /** Returns whether a directory has the first segment and no other. */
  public static boolean hasOnlyFirstSegment(ReadableDisk disk) throws IOException {
    List<Long> positions =
        disk.list().stream().map(SegmentName::firstPosition).filter(first -> first > 0).toList();
    return positions.equals(List.of(1L));
  }

  /**
   * Returns the first position of the segment after the segment that contains a position, if any.
   */
  public static OptionalLong segmentAfter(ReadableDisk disk, long position) throws IOException {
    return disk.list().stream()
        .mapToLong(SegmentName::firstPosition)
        .filter(first -> first > position)
        .min();
  }

  /**
   * Visits the changes in a range of positions, in order. Starts reading at the beginning of the
   * first segment, or continues from the previous call, so tailing a journal reads each record
   * once.
   *
   * @param from the first position, 1 or more
   * @param to the last position, which must be durable, such as {@code Journal.durablePosition()};
   *     nothing is visited if it is less than {@code from}
   * @throws SegmentsMissingException if the journal starts after {@code from}
   * @throws JournalCorruptException if a record in the range is corrupt or missing
   */
  public void forEach(long from, long to, JournalVisitor visitor) throws IOException {
    if (from < 1) {
      throw new IllegalArgumentException("positions start at 1: " + from);
    }
    if (from > to) {
      return;
    }
    requireSegments();
    if (segments.indexOf(to) == segments.size() - 1 && !continuesAt(from)) {
      segments.readNew();
    }
    long next = from;
    while (next <= to) {
      next = 1 + visitSegment(next, to, visitor);
    }
  }

  /**
   * Lets the next {@link #forEach} start near a durable position instead of at the beginning of its
   * segment. The records that this skips are not verified.
   *
   * @throws SegmentsMissingException if the journal starts after the position
   */
  public void seek(long position) throws IOException {
    if (continuesAt(position)) {
      return;
    }
    requireSegments();
    segments.readNew();
    requireAvailable(position);
    RecordCursor walk = use(segments.indexOf(position));
    walk.start();
    walk.skipTowards(position);
  }

  /**
   * Returns whether the previous call ended just before this position. If so, the segment's END
   * record reveals any new segment.
   */
  private boolean continuesAt(long from) {
    return cursor != null && cursor.position() + 1 == from;
  }

  /**
   * Visits the requested records in the segment that contains {@code from}, and returns the last
   * position read.
   */
  private long visitSegment(long from, long to, JournalVisitor visitor) throws IOException {
    requireAvailable(from);
    int index = segments.indexOf(from);
    RecordCursor walk = use(index);
    if (walk.position() >= from || walk.kind() == RecordKind.END) {
      walk.start();
    }
    while (walk.position() < to) {
      RecordKind kind = walk.next();
      if (kind == null) {
        throw damaged(index, walk.nextOffset(), "no valid record " + (walk.position() + 1));
      }
      if (kind == RecordKind.END) {
        requireSuccessor(walk.position() + 1);
        return walk.position();
      }
      if (kind.isChange() && walk.position() >= from) {
        record.set(kind, walk.position(), walk);
        visitor.visit(record);
      }
    }
    return walk.position();
  }

  /** Requires a segment that starts at this position, where the previous segment ended. */
  private void requireSuccessor(long position) throws IOException {
    if (endedPosition() + 1 < position && !segments.readNew()) {
      throw missing(position);
    }
    requireAvailable(position);
    if (segments.get(segments.indexOf(position)).firstPosition() != position) {
      throw new JournalCorruptException(
          SegmentName.of(position), 0, "no segment starts where the previous segment ends");
    }
  }

  /**
   * Reads one change.
   *
   * @param offset its offset in the segment, from {@code Journal.offset()} or {@link
   *     JournalRecord#offset()}
   * @return the record, valid until this reader is used again
   * @throws SegmentsMissingException if the journal starts after the position
   * @throws JournalCorruptException if there is no valid record with that position at the offset
   */
  public JournalRecord read(long position, long offset) throws IOException {
    requireSegments();
    requireAvailable(position);
    int index = segments.indexOf(position);
    if (segments.get(index).firstPosition() != open
        && index == segments.size() - 1
        && segments.readNew()) {
      requireAvailable(position); // The former last segment may have been pruned in the meantime.
      index = segments.indexOf(position);
    }
    RecordCursor segmentCursor = use(index);
    RecordKind kind = segmentCursor.read(offset, position);
    if (kind == null && index == segments.size() - 1 && segments.readNew()) {
      requireAvailable(position);
      index = segments.indexOf(position);
      segmentCursor = use(index);
      kind = segmentCursor.read(offset, position);
    }
    if (kind == null || !kind.isChange()) {
      throw damaged(index, offset, "record " + position + " is missing");
    }
    record.set(kind, position, segmentCursor);
    return record;
  }

  /**
   * Builds a Merkle inclusion proof for a change in the tree over the first {@code treeSize}
   * changes. Reads the journal from the change's segment to {@code treeSize}.
   *
   * @param treeSize a durable position, at least {@code position}, which is at least 1
   * @throws SegmentsMissingException if the journal starts after the position
   * @throws JournalCorruptException if a record that is read is corrupt or missing
   */
  public InclusionProof prove(long position, long treeSize) throws IOException {
    if (position < 1 || position > treeSize) {
      throw new IllegalArgumentException(
          "position " + position + " is outside a tree of size " + treeSize);
    }
    return InclusionProofBuilder.build(this, position, treeSize);
  }

  private RecordCursor use(int index) throws IOException {
    SegmentHeader header = segments.get(index);
    RecordCursor walk = cursor;
    if (walk != null && open == header.firstPosition()) {
      if (wasWritten) {
        // The bytes before the cursor are final, and back-references will need them again.
        pages.invalidateFrom(walk.nextOffset());
      }
      wasWritten = isWritten(index);
      return walk;
    }
    close();
    ReadableFile opened = openSegment(header);
    file = opened;
    pages.use(opened, header.segmentBytes());
    walk = new RecordCursor(pages, header);
    cursor = walk;
    open = header.firstPosition();
    wasWritten = isWritten(index);
    return walk;
  }

  /** The last segment is still being written, and its predecessor may get its END record late. */
  private boolean isWritten(int index) {
    return index >= segments.size() - 2;
  }

  private ReadableFile openSegment(SegmentHeader header) throws IOException {
    try {
      return disk.openToRead(header.fileName());
    } catch (NoSuchFileException e) {
      long first = segments.firstPositionNow();
      if (header.firstPosition() < first) {
        throw missingBefore(header.firstPosition(), first);
      }
      throw new JournalCorruptException(header.fileName(), 0, "the file was deleted");
    }
  }

  private void requireAvailable(long position) throws SegmentsMissingException {
    if (position < segments.firstPosition()) {
      throw missingBefore(position, segments.firstPosition());
    }
  }

  private static SegmentsMissingException missingBefore(long wanted, long firstPosition) {
    return new SegmentsMissingException(
        wanted, firstPosition, "position " + wanted + " was requested");
  }

  /** Restores a tree to its state before the segment that contains a position. */
  long restoreTreeBefore(long position, JournalMerkleTree tree) throws IOException {
    requireSegments();
    segments.readNew();
    requireAvailable(position);
    SegmentHeader header = segments.get(segments.indexOf(position));
    header.restoreTree(tree);
    return header.firstPosition();
  }

  private void requireSegments() throws IOException {
    if (segments.size() == 0 && !segments.readNew()) {
      throw new JournalCorruptException(SegmentName.of(1), 0, "there is no journal");
    }
  }

  private JournalCorruptException damaged(int index, long offset, String what) {
    return new JournalCorruptException(segments.get(index).fileName(), offset, what);
  }

  private static JournalCorruptException missing(long position) {
    return new JournalCorruptException(
        SegmentName.of(position), 0, "the journal ends before position " + position);
  }

  @Override
  public void close() throws IOException {
    ReadableFile closing = file;
    file = null;
    cursor = null;
    open = NONE;
    if (closing != null) {
      closing.close();
    }
  }
}
