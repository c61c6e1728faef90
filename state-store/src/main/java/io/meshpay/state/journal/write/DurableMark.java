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
 * <p>The mark is fsynced after the records that it covers, and before any response that depends on
 * them. So a record up to the mark must be valid, and no response depends on a later one. The mark
 * is never ahead: a missing or corrupt one loses nothing by itself.
 *
 * <p>A slot holds the position and its complement, as two little-endian 64-bit integers. Two slots
 * take turns, so a power failure can tear only one on which no response depends yet.
 *
 * <p>A mark among the records would share their next fsync. It was rejected because it would also
 * share their sector, and be lost with them. A mark that is fsynced beside its records could be
 * ahead after a power failure, which would prevent the start. Acknowledging a certificate before
 * the mark would save a payment one fsync, but a corrupt commit could then undo its execution.
 */
public final class DurableMark implements Closeable {
  public static final String FILE = "durable";

  private static final int BYTES = 2 * Long.BYTES;

  /** The slots share no page and no sector, so a torn write cannot damage both. */
  private static final int SECOND_SLOT = 4096;

  private final DiskFile file;
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private int nextSlot;
  private volatile long position;

  private DurableMark(DiskFile file) {
    this.file = file;
  }

  /** Opens the mark in a directory, creates it if necessary, and records a durable position. */
  static DurableMark open(Disk disk, long durablePosition) throws IOException {
    DiskFile file = disk.exists(FILE) ? disk.open(FILE) : disk.create(FILE, BYTES);
    try {
      DurableMark mark = new DurableMark(file);
      // The newer slot must be on disk, and stay intact, while the older one is overwritten.
      file.force();
      mark.nextSlot = read(file, 0) < read(file, SECOND_SLOT) ? 0 : SECOND_SLOT;
      // Writing both slots now allocates their space, so no commit meets a full disk.
      mark.write(durablePosition);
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

  /** Durably records a position that the journal has fsynced. Thread-safe. */
  synchronized void advance(long durablePosition) throws IOException {
    if (durablePosition > position) {
      write(durablePosition);
    }
  }

  private void write(long durablePosition) throws IOException {
    bytes.clear().putLong(0, durablePosition).putLong(Long.BYTES, ~durablePosition);
    file.writeFully(bytes, nextSlot);
    file.force();
    nextSlot = SECOND_SLOT - nextSlot;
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
