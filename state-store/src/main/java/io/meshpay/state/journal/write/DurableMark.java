package io.meshpay.state.journal.write;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Records the journal's durable position in a file beside it. Without that, recovery cannot tell a
 * corrupt last group from a torn write, and would discard votes that it has already sent.
 *
 * <p>The file holds the position and its complement, as two little-endian 64-bit integers. It is
 * written after each fsync of the journal and before the responses, but is itself never fsynced,
 * which would double the latency of a commit. It is therefore exact after a crash of the process,
 * and after a power failure it lags by the kernel's writeback delay (30 s by default; see
 * dirty_expire_centisecs in Linux's Documentation/admin-guide/sysctl/vm.rst). It is never ahead, so
 * a missing, stale or corrupt mark only weakens the check.
 */
public final class DurableMark implements Closeable {
  public static final String FILE = "durable";

  private static final int BYTES = 2 * Long.BYTES;

  private final DiskFile file;
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private long position = -1;

  private DurableMark(DiskFile file) {
    this.file = file;
  }

  /** Opens the mark in a directory for writing, and creates it if necessary. */
  public static DurableMark open(Disk disk) throws IOException {
    return new DurableMark(disk.exists(FILE) ? disk.open(FILE) : disk.create(FILE, BYTES));
  }

  /** Returns the recorded position, or 0 if the mark is missing or corrupt. */
  public static long read(ReadableDisk disk) throws IOException {
    if (!disk.exists(FILE)) {
      return 0;
    }
    ByteBuffer stored = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (ReadableFile file = disk.openToRead(FILE)) {
      boolean isIntact =
          file.readFully(stored, 0) == BYTES && stored.getLong(0) == ~stored.getLong(Long.BYTES);
      return isIntact ? Math.max(0, stored.getLong(0)) : 0;
    }
  }

  /** Records a position that the journal has fsynced. Thread-safe. */
  synchronized void advance(long durablePosition) {
    if (durablePosition <= position) {
      return;
    }
    position = durablePosition;
    try {
      file.writeFully(bytes.clear().putLong(0, position).putLong(Long.BYTES, ~position), 0);
    } catch (IOException _) {
      // The votes are durable without the mark, and the next commit writes it again.
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
