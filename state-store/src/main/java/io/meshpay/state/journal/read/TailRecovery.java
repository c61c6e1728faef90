package io.meshpay.state.journal.read;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.CertificateDecompressor;
import io.meshpay.state.journal.format.JournalCorruptException;
import io.meshpay.state.journal.format.JournalFormat;
import io.meshpay.state.journal.format.JournalMerkleTree;
import io.meshpay.state.journal.format.RecordCursor;
import io.meshpay.state.journal.format.RecordKind;
import io.meshpay.state.journal.format.SegmentHeader;
import io.meshpay.state.journal.format.SegmentPageCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Recovers the last journal segment after a stop or crash: finds the last valid record, makes the
 * segment durable up to that record, and clears any torn write after it.
 *
 * <p>A crash may leave any part of an unsynced write on disk; no response depends on such data.
 * Each GROUP record states how far the segment was durable when the group was written. If a later
 * GROUP or END record shows that an invalid record had been durable, the segment is corrupt and is
 * left untouched. Otherwise everything from the first invalid record is overwritten with zeros.
 *
 * <p>A readable record is not necessarily durable. Linux marks a page clean after a failed write:
 * reads still return the new data, but the next fsync succeeds without writing the page (Rebello et
 * al., Can Applications Recover from fsync Failures?, USENIX ATC 2020). Recovery therefore rewrites
 * a record before the fsync, unless a later group confirms that it was durable.
 *
 * <p>Corruption of the last fsynced groups looks like a torn write. Only {@code knownDurable} tells
 * them apart: the journal's {@code DurableMark} provides it, and covers every response.
 */
public final class TailRecovery {
  /** Large enough for any record. */
  private static final int CHUNK_BYTES_MAX = 1 << 17;

  private final ReadableFile file;
  private final SegmentHeader header;
  private final SegmentPageCache pages = new SegmentPageCache();
  private final RecordCursor cursor;
  private final JournalRecord record;
  private final ChangeDigest changeDigest = new ChangeDigest();
  private final UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);

  private final ByteBuffer chunk;
  private final UnsafeBuffer chunkBuffer;

  private final UnsafeBuffer candidate = new UnsafeBuffer(new byte[JournalFormat.GROUP_BYTES]);

  private boolean isEnded;

  /** The offset up to which the last GROUP record states that the segment was durable. */
  private long durableOffset = JournalFormat.HEADER_BYTES;

  /** The amount and start of non-zero data after the last valid record. */
  private long usedBytes;

  private long usedStart;

  public TailRecovery(ReadableFile file, SegmentHeader header) {
    this.file = file;
    this.header = header;
    chunk = ByteBuffer.allocateDirect(Math.min(CHUNK_BYTES_MAX, header.segmentBytes()));
    chunkBuffer = new UnsafeBuffer(chunk);
    pages.use(file, header.segmentBytes());
    cursor = new RecordCursor(pages, header);
    record = new JournalRecord(new CertificateDecompressor(header.identity().epoch(), pages));
  }

  /**
   * Finds the end of the segment and advances the tree to it, without modifying the file.
   *
   * @throws JournalCorruptException if data that had been durable is corrupt
   */
  public void find(JournalMerkleTree tree, long knownDurable) throws IOException {
    header.restoreTree(tree);
    RecordKind kind;
    while ((kind = cursor.next()) != null && kind != RecordKind.END) {
      if (kind.isChange()) {
        record.set(kind, cursor.position(), cursor);
        changeDigest.compute(record, digest);
        tree.append(record.kind(), cursor.position(), digest, 0);
      } else {
        durableOffset =
            cursor.record().getInt(JournalFormat.GROUP_DURABLE_OFFSET, JournalFormat.ORDER);
      }
    }
    isEnded = kind == RecordKind.END;
    if (cursor.position() < knownDurable) {
      throw damaged(
          "no valid record "
              + (cursor.position() + 1)
              + ", but "
              + knownDurable
              + " records were durable");
    }
    if (!isEnded) {
      scan();
    }
  }

  /**
   * Makes the valid records durable and clears any torn write after them.
   *
   * @param writable the same file, opened for writing
   */
  public void repair(DiskFile writable) throws IOException {
    rewrite(writable);
    if (usedBytes > 0) {
      clear(writable);
    }
    writable.force();
  }

  /** Rewrites the records that may not have been fsynced. */
  private void rewrite(DiskFile writable) throws IOException {
    // Verify each record again, because a page evicted from the cache may read back differently.
    RecordCursor again = new RecordCursor(pages, header);
    int length = 0;
    while (again.nextOffset() < cursor.nextOffset()) {
      if (again.next() == null) {
        throw new IOException(
            "%s lost data at byte %d during recovery: the disk is failing"
                .formatted(header.fileName(), again.nextOffset()));
      }
      if (again.offset() >= durableOffset) {
        int recordBytes = JournalFormat.aligned(again.length());
        if (length + recordBytes > chunk.capacity()) {
          writable.writeFully(chunk.limit(length).position(0), again.offset() - length);
          length = 0;
        }
        chunkBuffer.putBytes(length, again.record(), 0, recordBytes);
        length += recordBytes;
      }
    }
    writable.writeFully(chunk.limit(length).position(0), cursor.nextOffset() - length);
  }

  /**
   * Returns the size in bytes of the torn write after the end, counting only non-zero 8-byte words.
   */
  public long tornBytes() {
    return usedBytes;
  }

  /**
   * Scans everything after the last valid record.
   *
   * @throws JournalCorruptException if a later GROUP or END record shows that the invalid record
   *     had been durable
   */
  private void scan() throws IOException {
    RecordCursor probe = new RecordCursor(pages, header);
    for (long start = cursor.nextOffset();
        start < header.segmentBytes();
        start += chunk.capacity()) {
      int length = readChunk(start);
      for (int i = 0; i < length; i += JournalFormat.ALIGNMENT) {
        if (chunkBuffer.getLong(i) != 0) {
          usedStart = usedBytes == 0 ? start + i : usedStart;
          usedBytes += Long.BYTES;
          if (isCandidate(i) && isEvidence(probe, start + i)) {
            throw damaged(
                "no valid record " + (cursor.position() + 1) + ", but later records exist");
          }
        }
      }
    }
  }

  private boolean isCandidate(int index) {
    int length = chunkBuffer.getInt(index + JournalFormat.RECORD_LENGTH, JournalFormat.ORDER);
    return length == JournalFormat.GROUP_BYTES || length == JournalFormat.END_BYTES;
  }

  private boolean isEvidence(RecordCursor probe, long at) throws IOException {
    if (!pages.read(at, JournalFormat.END_BYTES, candidate, 0)) {
      return false;
    }
    int kind = candidate.getByte(JournalFormat.RECORD_KIND);
    if (kind == RecordKind.END.number()) {
      long last = candidate.getLong(JournalFormat.END_POSITION, JournalFormat.ORDER);
      return probe.read(at, last + 1) == RecordKind.END;
    }
    if (kind != RecordKind.GROUP.number()
        || !pages.read(at, JournalFormat.GROUP_BYTES, candidate, 0)) {
      return false;
    }
    long first = candidate.getLong(JournalFormat.GROUP_POSITION, JournalFormat.ORDER);
    int durable = candidate.getInt(JournalFormat.GROUP_DURABLE_OFFSET, JournalFormat.ORDER);
    return durable > cursor.nextOffset() && probe.read(at, first) == RecordKind.GROUP;
  }

  /**
   * Zero-fills to the end of the segment, clearing the first non-zero word last. If this fails, the
   * rest may read as zeros without being zero on disk, and that word tells the next start to clear
   * again.
   */
  private void clear(DiskFile writable) throws IOException {
    chunkBuffer.setMemory(0, chunk.capacity(), (byte) 0);
    long end = header.segmentBytes();
    for (long start = usedStart + Long.BYTES; start < end; start += chunk.capacity()) {
      int length = (int) Math.min(chunk.capacity(), end - start);
      writable.writeFully(chunk.limit(length).position(0), start);
    }
    writable.force();
    writable.writeFully(chunk.limit(Long.BYTES).position(0), usedStart);
  }

  private int readChunk(long start) throws IOException {
    int length = (int) Math.min(chunk.capacity(), header.segmentBytes() - start);
    if (file.readFully(chunk.limit(length).position(0), start) < length) {
      throw damaged("the file was truncated during recovery");
    }
    return length;
  }

  private JournalCorruptException damaged(String what) {
    return new JournalCorruptException(header.fileName(), cursor.nextOffset(), what);
  }

  /** Returns whether the segment has an END record, which means that another segment follows. */
  public boolean isEnded() {
    return isEnded;
  }

  /** Returns the offset for the next record. */
  public int endOffset() {
    return (int) cursor.nextOffset();
  }

  long lastPosition() {
    return cursor.position();
  }

  public long nextGroup() {
    return cursor.nextGroup();
  }
}
