package io.meshpay.simulator.cluster;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A replicated file that each leader of a shard increments, to check that none misses a change. */
final class LeadershipCounter {
  private static final String FILE = "leaderships";

  /** By fencing token, the counts that leaders have been told are committed. */
  private final NavigableMap<Long, Long> committed = new TreeMap<>();

  /**
   * Reads the count and proposes the next. A leader must see the changes of all earlier tokens. It
   * need not see later ones: a slow replica can start a leadership that has already been
   * superseded.
   */
  void increment(String who, ReplicatedFiles files, long fencingToken) {
    long countMin = committed.headMap(fencingToken).values().stream().reduce(0L, Math::max);
    long count = read(files.disk());
    if (count < countMin) {
      throw Invariant.NOTHING_FORGOTTEN.violation(
          "%s leads with version %d of a replicated file, but version %d was committed"
              .formatted(who, count, countMin));
    }
    var _ =
        files
            .put(FILE, ByteBuffer.allocate(Long.BYTES).putLong(count + 1).array())
            .thenRun(() -> committed.put(fencingToken, count + 1));
  }

  static long read(ReadableDisk disk) {
    ByteBuffer count = ByteBuffer.allocate(Long.BYTES);
    try {
      if (disk.exists(FILE)) {
        try (ReadableFile file = disk.openToRead(FILE)) {
          file.readFully(count, 0);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return count.getLong(0);
  }
}
