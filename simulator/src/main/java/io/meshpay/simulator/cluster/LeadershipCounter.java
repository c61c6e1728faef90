package io.meshpay.simulator.cluster;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** A replicated file that each leader of a shard increments, to check that none misses a change. */
final class LeadershipCounter {
  private static final String FILE = "leaderships";

  private long committed;

  /** Returns the highest count that a leader has been told is committed. */
  long committed() {
    return committed;
  }

  /**
   * Reads the count and proposes the next.
   *
   * @param countMin what was committed before the leadership began
   */
  void increment(String who, ReplicatedFiles files, long countMin) {
    long count = read(files.disk());
    if (count < countMin) {
      throw Invariant.NOTHING_FORGOTTEN.violation(
          "%s leads with version %d of a replicated file, but version %d was committed"
              .formatted(who, count, countMin));
    }
    var _ =
        files
            .put(FILE, ByteBuffer.allocate(Long.BYTES).putLong(count + 1).array())
            .thenRun(() -> committed = Math.max(committed, count + 1));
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
