package io.meshpay.state.snapshot;

import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the entries of a snapshot file in batches, followed by their checksum. */
final class SnapshotEntryWriter implements AccountStore.Visitor {
  private static final int ENTRIES_PER_WRITE = 4096;

  /** 7.5 MB per fsync, so that the journal's fsyncs never wait behind a whole snapshot. */
  private static final int WRITES_PER_FSYNC = 8;

  private final DiskFile file;
  private final long entries;
  private final Runnable onFsync;
  private final CRC32C crc = new CRC32C();
  private final ByteBuffer bytes;
  private final UnsafeBuffer buffer;
  private long offset = SnapshotFormat.HEADER_BYTES;
  private int writes;

  /**
   * @param entries the total number of entries
   * @param onFsync runs after each fsync but the last
   */
  SnapshotEntryWriter(DiskFile file, long entries, Runnable onFsync) {
    this.onFsync = onFsync;
    this.file = file;
    this.entries = entries;
    bytes = newBuffer(entries);
    buffer = new UnsafeBuffer(bytes);
  }

  /** Returns a buffer large enough for one batch of entries or the footer. */
  static ByteBuffer newBuffer(long entries) {
    int entriesPerBatch = Math.clamp(entries, 1, ENTRIES_PER_WRITE);
    return ByteBuffer.allocateDirect(entriesPerBatch * SnapshotFormat.ENTRY_BYTES)
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void entry(DirectBuffer account, int accountOffset, int slot, AccountRecord record) {
    if (bytes.remaining() < SnapshotFormat.ENTRY_BYTES) {
      write();
    }
    int entry = bytes.position();
    buffer.putBytes(entry, account, accountOffset, SnapshotFormat.SLOT_OFFSET);
    buffer.putInt(entry + SnapshotFormat.SLOT_OFFSET, slot, ByteOrder.LITTLE_ENDIAN);
    buffer.putBytes(entry + SnapshotFormat.RECORD_OFFSET, record.buffer(), 0, AccountRecord.BYTES);
    bytes.position(entry + SnapshotFormat.ENTRY_BYTES);
  }

  private void write() {
    bytes.flip();
    crc.update(bytes.duplicate());
    try {
      int count = bytes.remaining();
      file.writeFully(bytes, offset);
      offset += count;
      if (++writes % WRITES_PER_FSYNC == 0) {
        file.force();
        onFsync.run();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    bytes.clear();
  }

  void end() throws IOException {
    write();
    if (offset + SnapshotFormat.FOOTER_BYTES != SnapshotFormat.fileBytes(entries)) {
      throw new IOException("the account map does not hold the " + entries + " entries it counts");
    }
    bytes.putInt((int) crc.getValue()).flip();
    file.writeFully(bytes, offset);
  }
}
