package io.meshpay.cluster.transfer;

import io.meshpay.cluster.transfer.ReplicaFileRequest.Area;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Kind;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentPageCache;
import io.meshpay.state.journal.write.GroupCommitBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Downloads files of another machine's replica from its {@link TransferService}. */
final class SourceFiles {
  private record SegmentEnd(long offset, int segmentBytes) {}

  private final int shard;
  private final JournalIdentity identity;
  private final ReplicaCopier.Connection source;
  private final SegmentPageCache pages = new SegmentPageCache();

  SourceFiles(int shard, JournalIdentity identity, ReplicaCopier.Connection source) {
    this.shard = shard;
    this.identity = identity;
    this.source = source;
  }

  /** Downloads the start of a file, and returns whether the source still has it. */
  boolean download(Area area, String name, DiskFile to, long bytesMax)
      throws IOException, InterruptedException {
    long offset = 0;
    while (offset < bytesMax) {
      byte[] chunk =
          source.call(new ReplicaFileRequest(Kind.CHUNK, shard, area, name, offset).toBytes());
      if (chunk.length == 0 || chunk[0] == 0) {
        return false;
      }
      int length = (int) Math.min(chunk.length - 1, bytesMax - offset);
      to.writeFully(ByteBuffer.wrap(chunk, 1, length), offset);
      offset += length;
      if (length < ReplicaFileRequest.CHUNK_BYTES) {
        break;
      }
    }
    return true;
  }

  /**
   * Copies the valid records of a segment, and returns them as the source has them.
   *
   * @param next the first position of the next segment, or 0 for the last segment
   * @param copyName the name of the new file
   */
  SegmentScan copySegment(Area area, String name, long next, Disk to, String copyName)
      throws IOException, InterruptedException, InvalidChangeException {
    ReplicaFileRequest request = new ReplicaFileRequest(Kind.SEGMENT_END, shard, area, name, 0);
    byte[] response = source.call(request.toBytes());
    if (response.length == 0) {
      throw new ArchiveCopier.NotArchivedException(name);
    }
    SegmentEnd end =
        FieldReader.parse(response, "segment end", in -> new SegmentEnd(in.i64(), in.i32()));
    // The journal continues to write to the last segment, so only that one needs its space
    // reserved.
    try (DiskFile file = to.create(copyName, next == 0 ? end.segmentBytes() : 0)) {
      file.writeFully(ByteBuffer.allocate(1), end.segmentBytes() - 1L);
      boolean exists = download(area, name, file, end.offset());
      SegmentScan scan = SegmentScan.of(file, name, identity, pages);
      if (!exists
          || scan.endOffset() != end.offset()
          || (next > 0 && scan.position() + 1 != next)) {
        throw new IOException("segment " + name + " is damaged, here or at the source");
      }
      if (next > 0 && !scan.isEnded()) {
        // The source writes the END record only after it has started the next segment.
        GroupCommitBuffer.writeEnd(
            file, scan.header().salt(), (int) scan.endOffset(), scan.position());
      }
      file.force();
      return scan;
    }
  }
}
