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
 * Records the journal's durable position in a file of its own. Without that, recovery cannot tell a
 * corrupt last group from a torn write, and would discard votes that it has already sent.
 *
 * <p>A slot holds the position and its complement, as two little-endian 64-bit integers. One is
 * written after each fsync of the journal and before the responses. The mark is never ahead, so a
 * missing, stale or corrupt one only weakens the check.
 *
 * <ul>
 *   <li>With {@link JournalSync#COMMIT_AND_MARK}, two slots take turns, and each write is fsynced.
 *       A power failure can tear only a slot on which no response depends yet.
 *   <li>Otherwise there is one slot, which is never fsynced. It is exact after a crash of the
 *       process, and after a power failure it lags by the kernel's writeback delay (30 s by
 *       default; see dirty_expire_centisecs in Linux's Documentation/admin-guide/sysctl/vm.rst).
 * </ul>
 */
public final class DurableMark implements Closeable {
  public static final String FILE = "durable";

  private static final int BYTES = 2 * Long.BYTES;

  /** The slots share no page and no sector, so a torn write cannot damage both. */
  private static final int SECOND_SLOT = 4096;

  private final DiskFile file;
  private final boolean isFsynced;
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private int nextSlot;
  private volatile long position;

  private DurableMark(DiskFile file, boolean isFsynced) {
    this.file = file;
    this.isFsynced = isFsynced;
  }

  /** Opens the mark in a directory, creates it if necessary, and records a durable position. */
  static DurableMark open(Disk disk, boolean isFsynced, long durablePosition) throws IOException {
    DiskFile file = disk.exists(FILE) ? disk.open(FILE) : disk.create(FILE, BYTES);
    try {
      DurableMark mark = new DurableMark(file, isFsynced);
      if (isFsynced) {
        // The newer slot must be on disk, and stay intact, while the older one is overwritten.
        file.force();
        mark.nextSlot = read(file, 0) < read(file, SECOND_SLOT) ? 0 : SECOND_SLOT;
        // Writing both slots now allocates their space, so no commit meets a full disk.
        mark.write(durablePosition);
      }
      mark.write(durablePosition);
      return mark;
    } catch (IOException e) {
      try (file) {
        throw e;
      }
    }
  }

  /** Returns the recorded position, or 0 if the mark is missing or corrupt. */
  public static long read(ReadableDisk disk) throws IOException {
    if (!disk.exists(FILE)) {
      return 0;
    }
    try (ReadableFile file = disk.openToRead(FILE)) {
      return Math.max(read(file, 0), read(file, SECOND_SLOT));
    }
  }

  private static long read(ReadableFile file, int slot) throws IOException {
    ByteBuffer stored = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    boolean isIntact =
        file.readFully(stored, slot) == BYTES && stored.getLong(0) == ~stored.getLong(Long.BYTES);
    return isIntact ? Math.max(0, stored.getLong(0)) : 0;
  }

  /**
   * Records a position that the journal has fsynced. Thread-safe.
   *
   * @throws IOException only if the mark is fsynced
   */
  synchronized void advance(long durablePosition) throws IOException {
    if (durablePosition > position) {
      write(durablePosition);
    }
  }

  private void write(long durablePosition) throws IOException {
    bytes.clear().putLong(0, durablePosition).putLong(Long.BYTES, ~durablePosition);
    if (isFsynced) {
      file.writeFully(bytes, nextSlot);
      file.force();
      nextSlot = SECOND_SLOT - nextSlot;
    } else {
      try {
        file.writeFully(bytes, 0);
      } catch (IOException _) {
        // The votes are durable without the mark, and the next commit writes it again.
      }
    }
    position = durablePosition;
  }

  /** Returns the last position that was recorded. Thread-safe. */
  long position() {
    return position;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
