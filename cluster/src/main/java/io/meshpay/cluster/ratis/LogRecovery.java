package io.meshpay.cluster.ratis;

import static java.nio.file.StandardOpenOption.WRITE;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;

/** Prepares a group's log files after a crash or a copy, before Ratis opens them. */
final class LogRecovery {
  private static final int SECTOR_BYTES = 512;

  /** LogSegmentStartEnd names segments log_FIRST-LAST, and the open one log_inprogress_FIRST. */
  private static final String OPEN_PREFIX = "log_inprogress_";

  private LogRecovery() {}

  /**
   * Makes the log continue the given checkpoint.
   *
   * @throws IOException if the log is damaged, or entries between the two are missing
   */
  static void recover(RaftStorage storage, TermIndex checkpoint) throws IOException {
    List<LogSegmentPath> segments = LogSegmentPath.getLogSegmentPaths(storage);
    if (segments.isEmpty()) {
      return;
    }
    if (nameOf(segments.getLast()).startsWith(OPEN_PREFIX)) {
      recoverOpenSegment(segments.getLast());
    }
    long firstIndex = firstIndexOf(segments.getFirst());
    if (firstIndex > checkpoint.getIndex() + 1) {
      throw new IOException(
          "the Raft log starts at entry %d, but the shard's data ends at entry %d, so the data is an older copy; run 'meshpay cluster replace' for this machine"
              .formatted(firstIndex, checkpoint.getIndex()));
    }
    if (firstIndex <= checkpoint.getIndex() && !contains(segments, checkpoint)) {
      discard(segments);
    }
  }

  /**
   * Handles a write that a crash interrupted. Ratis ignores a last entry that the end of the file
   * cuts off (SegmentedRaftLogReader.readEntry). But it extends the file with zeros before each
   * write (SegmentedRaftLogOutputStream.write), so a partial entry fails its checksum instead.
   * Without the sectors of zeros it is cut off; any other damage is still an error.
   */
  private static void recoverOpenSegment(LogSegmentPath segment) throws IOException {
    try (FileChannel file = FileChannel.open(segment.getPath(), WRITE)) {
      try {
        read(segment);
      } catch (ChecksumException torn) {
        byte[] bytes = Files.readAllBytes(segment.getPath());
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
          end--;
        }
        file.truncate((long) Math.ceilDiv(end, SECTOR_BYTES) * SECTOR_BYTES);
      }
      // SegmentedRaftLogWorker.start treats all that it finds as flushed, although after a kill the
      // last entries may be only in the page cache.
      file.force(true);
    }
  }

  private static boolean contains(List<LogSegmentPath> segments, TermIndex entry)
      throws IOException {
    for (LogSegmentPath segment : segments.reversed()) {
      if (firstIndexOf(segment) <= entry.getIndex()) {
        return read(segment).contains(entry);
      }
    }
    return false;
  }

  /**
   * Discards a log that a copied checkpoint supersedes, and keeps the term and vote (Raft paper,
   * figure 13, step 7). SegmentedRaftLog.loadLogSegments would keep the open segment and any
   * conflicting entries. The last segment goes first, so that a crash leaves no gap.
   */
  private static void discard(List<LogSegmentPath> segments) throws IOException {
    for (LogSegmentPath segment : segments.reversed()) {
      Path file = segment.getPath();
      Files.delete(file);
      DurableFiles.forceFolderOf(file);
    }
  }

  private static String nameOf(LogSegmentPath segment) {
    return segment.getPath().toFile().getName();
  }

  private static long firstIndexOf(LogSegmentPath segment) {
    String name = nameOf(segment);
    return Long.parseLong(name.substring(name.lastIndexOf('_') + 1).split("-")[0]);
  }

  private static List<TermIndex> read(LogSegmentPath segment) throws IOException {
    List<TermIndex> entries = new ArrayList<>();
    LogSegment.readSegmentFile(
        segment.getPath().toFile(),
        segment.getStartEnd(),
        RatisProperties.ENTRY_SIZE_MAX,
        CorruptionPolicy.EXCEPTION,
        null,
        entry -> entries.add(TermIndex.valueOf(entry)));
    return entries;
  }
}
