package io.meshpay.raft;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides how much of a Raft log to keep. Ratis's own policies keep either everything that an
 * absent peer lacks, without limit, or nothing (StateMachineUpdater.takeSnapshot).
 *
 * @param bytesMin kept in any case, for peers whose progress is not known exactly
 * @param bytesMax the most that is kept for a lagging peer, which then needs a copy of the shard
 */
record LogRetention(long bytesMin, long bytesMax) {
  static final LogRetention DEFAULT = new LogRetention(64L << 20, 4L << 30);

  /**
   * Keeps little before the checkpoint, because each entry has a record on the heap
   * (LogSegment.records).
   */
  static final LogRetention COMPACT = new LogRetention(1L << 20, 1L << 20);

  /** The name of a closed segment, as in LogSegmentStartEnd. */
  private static final Pattern CLOSED_SEGMENT = Pattern.compile("log_\\d+-(\\d+)");

  /** A log file that is no longer written. */
  record Segment(long lastIndex, long bytes) {}

  /**
   * Lists the closed segments in ascending order. LogSegmentPath.getLogSegmentPaths is not safe on
   * a running log, because it deletes an open segment that is still empty.
   */
  static List<Segment> closedSegments(Path directory) throws IOException {
    List<Segment> segments = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Matcher name = CLOSED_SEGMENT.matcher(file.getFileName().toString());
        if (name.matches()) {
          segments.add(new Segment(Long.parseLong(name.group(1)), file.toFile().length()));
        }
      }
    }
    segments.sort(Comparator.comparingLong(Segment::lastIndex));
    return segments;
  }

  /**
   * Returns the index up to which the log may be purged, or -1.
   *
   * @param segments in ascending order
   * @param checkpointIndex the last entry whose effects are durable on this replica
   * @param slowestPeerIndex the last entry that all peers have
   */
  long purgeIndex(List<Segment> segments, long checkpointIndex, long slowestPeerIndex) {
    long keptBytes = 0;
    for (Segment segment : segments.reversed()) {
      long limitBytes = segment.lastIndex() <= slowestPeerIndex ? bytesMin : bytesMax;
      if (keptBytes >= limitBytes && segment.lastIndex() <= checkpointIndex) {
        return segment.lastIndex();
      }
      keptBytes += segment.bytes();
    }
    return -1;
  }
}
