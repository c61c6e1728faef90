package io.meshpay.authority.index;

import io.meshpay.state.journal.format.JournalIdentity;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Reads and writes the history index manifest, which lists the live runs, oldest first. Numbers are
 * little-endian.
 *
 * <pre>
 *  0  "MPHISTMF"
 *  8  format version, u32: 1
 * 12  number of runs, u32
 * 16  epoch, i64
 * 24  committee id, 32 bytes
 * 56  authority key, 32 bytes
 * 88  per run: first position, last position, entries (i64 each), level (u32), 0 (u32)
 *  …  CRC32C of all preceding bytes, u32
 * </pre>
 *
 * <p>The first run starts at position 1, or at the journal's first position when the index was
 * created. Every other run starts directly after its predecessor.
 */
final class HistoryManifest {
  static final String FILE_NAME = "manifest";

  private static final byte[] MAGIC = "MPHISTMF".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 88;
  private static final int RUN_BYTES = 32;

  private HistoryManifest() {}

  static ByteBuffer write(JournalIdentity identity, List<RunRange> runs) {
    ByteBuffer buffer =
        ByteBuffer.allocate(HEADER_BYTES + runs.size() * RUN_BYTES + Integer.BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    buffer.put(MAGIC).putInt(VERSION).putInt(runs.size());
    HistoryIdentityCodec.put(identity, buffer);
    for (RunRange run : runs) {
      buffer.putLong(run.firstPosition()).putLong(run.lastPosition()).putLong(run.entries());
      buffer.putInt(run.level()).putInt(0);
    }
    return buffer.putInt(checksum(buffer, buffer.position())).flip();
  }

  /**
   * Parses the output of {@link #write}.
   *
   * @throws HistoryCorruptException if the manifest is corrupt or has a different identity
   */
  static List<RunRange> read(ByteBuffer bytes, JournalIdentity identity)
      throws HistoryCorruptException {
    ByteBuffer buffer = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    int checked = buffer.limit() - Integer.BYTES;
    check(checked >= HEADER_BYTES && (checked - HEADER_BYTES) % RUN_BYTES == 0, "invalid length");
    check(buffer.getInt(checked) == checksum(buffer, checked), "checksum mismatch");
    byte[] magic = new byte[MAGIC.length];
    buffer.get(magic);
    check(Arrays.equals(magic, MAGIC), "the file does not start with MPHISTMF");
    check(buffer.getInt() == VERSION, "the format version is not " + VERSION);
    check(
        buffer.getInt() == (checked - HEADER_BYTES) / RUN_BYTES,
        "the run count does not match the file length");
    check(
        HistoryIdentityCodec.matches(identity, buffer),
        "the file belongs to another authority, committee or epoch");
    List<RunRange> runs = new ArrayList<>();
    while (buffer.position() < checked) {
      RunRange run = readRun(buffer);
      check(
          runs.isEmpty() || run.firstPosition() == runs.getLast().lastPosition() + 1,
          "a gap before position " + run.firstPosition());
      runs.add(run);
    }
    return runs;
  }

  private static RunRange readRun(ByteBuffer buffer) throws HistoryCorruptException {
    try {
      RunRange run =
          new RunRange(buffer.getLong(), buffer.getLong(), buffer.getLong(), buffer.getInt());
      buffer.getInt();
      return run;
    } catch (IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  private static int checksum(ByteBuffer buffer, int length) {
    CRC32C crc = new CRC32C();
    crc.update(buffer.slice(0, length));
    return (int) crc.getValue();
  }

  private static void check(boolean holds, String what) throws HistoryCorruptException {
    if (!holds) {
      throw damaged(what);
    }
  }

  private static HistoryCorruptException damaged(String what) {
    return new HistoryCorruptException(FILE_NAME, 0, what);
  }
}
