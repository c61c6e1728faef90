package io.meshpay.state.snapshot;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.DiskFile;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.AccountStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes, loads, copies and prunes one authority's snapshots in a dedicated directory. A file is
 * named after its position, such as {@code 00000000000000001234.snapshot}, and gets that name only
 * once it is complete and durable. {@link SnapshotFormat} specifies the layout.
 */
public final class SnapshotStore {
  private static final String SUFFIX = ".snapshot";
  private static final String TEMP_FILE = "draft.part";
  private static final int COPY_BYTES = 1 << 20;
  private static final int VERIFY_BYTES = 1 << 16;

  private final Disk disk;
  private final JournalIdentity identity;

  public SnapshotStore(Disk disk, JournalIdentity identity) {
    this.disk = disk;
    this.identity = identity;
  }

  /** Returns the size of a snapshot with this many entries. */
  public static long fileBytes(long entries) {
    return SnapshotFormat.fileBytes(entries);
  }

  /** Returns the positions of all snapshots, newest first. */
  public List<Long> positions() throws IOException {
    List<Long> positions = new ArrayList<>();
    for (String name : disk.list()) {
      if (name.matches("0[0-8][0-9]{18}\\" + SUFFIX)) {
        positions.add(Long.parseLong(name.substring(0, name.length() - SUFFIX.length())));
      }
    }
    return positions.reversed();
  }

  /**
   * Writes a snapshot of a store that is not being modified. On failure, deletes the partial file,
   * because the disk may be full.
   *
   * @param position the position of the last included change
   */
  public Snapshot write(AccountStore store, long position, Digest stateDigest) throws IOException {
    return write(new Snapshot(position, store.entries(), stateDigest), store::forEach);
  }

  /** The source of a snapshot's entries. An exception prevents the snapshot. */
  @FunctionalInterface
  interface Entries {
    void forEach(AccountStore.Visitor visitor) throws IOException;
  }

  Snapshot write(Snapshot snapshot, Entries source) throws IOException {
    disk.delete(TEMP_FILE);
    try {
      writeTempFile(source, snapshot);
      disk.rename(TEMP_FILE, name(snapshot.position()));
      return snapshot;
    } catch (IOException | RuntimeException failure) {
      try {
        disk.delete(TEMP_FILE);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
      throw failure;
    }
  }

  private void writeTempFile(Entries source, Snapshot snapshot) throws IOException {
    try (DiskFile file = disk.create(TEMP_FILE, 0)) {
      ByteBuffer header = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);
      SnapshotFormat.putHeader(header, identity, snapshot);
      file.writeFully(header, 0);
      // A snapshot is read rarely or never, so a large one reuses its own pages of the page cache.
      SnapshotEntryWriter entries =
          new SnapshotEntryWriter(file, snapshot.entries(), () -> disk.evict(TEMP_FILE));
      source.forEach(entries);
      entries.end();
      file.force();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Loads a snapshot into an empty store. The caller must verify the resulting state digest.
   *
   * @param progress periodically receives the number of entries loaded
   * @throws SnapshotCorruptException if the file is corrupt; the store must then be discarded
   * @throws IOException also if the snapshot belongs to another authority
   */
  public Snapshot load(long position, AccountStore store, LongConsumer progress)
      throws IOException {
    String name = name(position);
    try (ReadableFile file = disk.openToRead(name)) {
      Snapshot snapshot = header(file, name);
      if (snapshot.position() != position
          || snapshot.entries() < 0
          || snapshot.entries() > file.length() / SnapshotFormat.ENTRY_BYTES
          || file.length() != SnapshotFormat.fileBytes(snapshot.entries())) {
        throw new SnapshotCorruptException(name + " is truncated or misnamed");
      }
      readEntries(file, name, snapshot.entries(), store, progress);
      return snapshot;
    }
  }

  /**
   * Reads only a snapshot's header.
   *
   * @throws SnapshotCorruptException if the header is corrupt
   * @throws IOException also if the snapshot belongs to another authority
   */
  public Snapshot describe(long position) throws IOException {
    String name = name(position);
    try (ReadableFile file = disk.openToRead(name)) {
      return header(file, name);
    }
  }

  private Snapshot header(ReadableFile file, String name) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SnapshotFormat.HEADER_BYTES);
    int version =
        file.readFully(bytes, 0) < SnapshotFormat.HEADER_BYTES ? 0 : SnapshotFormat.version(bytes);
    if (version > SnapshotFormat.VERSION) {
      throw new SnapshotCorruptException(name + " was made by a newer MeshPay");
    }
    if (version != SnapshotFormat.VERSION) {
      throw new SnapshotCorruptException(name + " has no valid header");
    }
    SnapshotFormat.Header header = SnapshotFormat.readHeader(bytes);
    if (!header.identity().equals(identity)) {
      throw new IOException(
          "snapshot "
              + name
              + " belongs to another authority or committee; move it out of the directory");
    }
    return header.snapshot();
  }

  private static void readEntries(
      ReadableFile file, String name, long entries, AccountStore store, LongConsumer progress)
      throws IOException {
    ByteBuffer bytes = SnapshotEntryWriter.newBuffer(entries);
    UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    AccountRecord record = new AccountRecord();
    CRC32C crc = new CRC32C();
    long offset = SnapshotFormat.HEADER_BYTES;
    for (long done = 0; done < entries; ) {
      int count = (int) Math.min(bytes.capacity() / SnapshotFormat.ENTRY_BYTES, entries - done);
      read(file, name, bytes.clear().limit(count * SnapshotFormat.ENTRY_BYTES), offset);
      crc.update(bytes.duplicate());
      for (int i = 0; i < count; i++) {
        int entry = i * SnapshotFormat.ENTRY_BYTES;
        record
            .buffer()
            .putBytes(0, buffer, entry + SnapshotFormat.RECORD_OFFSET, AccountRecord.BYTES);
        int slot = buffer.getInt(entry + SnapshotFormat.SLOT_OFFSET, ByteOrder.LITTLE_ENDIAN);
        store.store(buffer, entry, slot, record);
      }
      offset += bytes.limit();
      done += count;
      progress.accept(done);
    }
    read(file, name, bytes.clear().limit(SnapshotFormat.FOOTER_BYTES), offset);
    if (bytes.getInt(0) != (int) crc.getValue() || store.entries() != entries) {
      throw new SnapshotCorruptException(name + ": its entries do not match its checksum");
    }
  }

  /**
   * Copies the newest snapshots that the target is missing, and prunes the target. Skips any
   * snapshot that is corrupt or concurrently deleted.
   *
   * @param target the same authority's snapshots in another directory
   * @param lastPosition newer snapshots are skipped
   * @param keep as in {@link #prune}
   */
  public void copyTo(SnapshotStore target, long lastPosition, int keep) throws IOException {
    List<Long> wanted =
        positions().stream().filter(position -> position <= lastPosition).limit(keep).toList();
    for (long position : wanted) {
      if (!target.disk.exists(name(position))) {
        try {
          copy(position, target.disk);
        } catch (SnapshotCorruptException | NoSuchFileException unusable) {
          target.deleteTempFile();
        }
      }
    }
    target.prune(keep);
  }

  private void copy(long position, Disk to) throws IOException {
    String name = name(position);
    to.delete(TEMP_FILE);
    try (ReadableFile file = disk.openToRead(name);
        DiskFile draft = to.create(TEMP_FILE, 0)) {
      readVerified(file, name, ByteBuffer.allocateDirect(COPY_BYTES), draft::writeFully);
      draft.force();
    }
    to.rename(TEMP_FILE, name);
  }

  /**
   * Verifies a snapshot's checksums, bypassing the page cache.
   *
   * @param onRead receives the size of each read, and may pause
   * @throws SnapshotCorruptException if the file is corrupt
   */
  public void verify(long position, IntConsumer onRead) throws IOException {
    try (ReadableFile file = disk.openUncached(name(position))) {
      ByteBuffer buffer = ByteBuffer.allocate(VERIFY_BYTES);
      readVerified(file, name(position), buffer, (bytes, _) -> onRead.accept(bytes.remaining()));
    }
  }

  @FunctionalInterface
  private interface ChunkConsumer {
    void use(ByteBuffer bytes, long offset) throws IOException;
  }

  private void readVerified(ReadableFile file, String name, ByteBuffer bytes, ChunkConsumer chunks)
      throws IOException {
    long entriesEnd =
        SnapshotFormat.fileBytes(header(file, name).entries()) - SnapshotFormat.FOOTER_BYTES;
    bytes.order(ByteOrder.LITTLE_ENDIAN);
    CRC32C crc = new CRC32C();
    long offset = 0;
    while (offset < entriesEnd) {
      // The header has its own checksum and is excluded from that of the entries.
      long end = offset == 0 ? SnapshotFormat.HEADER_BYTES : entriesEnd;
      read(file, name, bytes.clear().limit((int) Math.min(bytes.capacity(), end - offset)), offset);
      if (offset > 0) {
        crc.update(bytes.duplicate());
      }
      chunks.use(bytes, offset);
      offset += bytes.limit();
    }
    read(file, name, bytes.clear().limit(SnapshotFormat.FOOTER_BYTES), offset);
    if (bytes.getInt(0) != (int) crc.getValue()) {
      throw new SnapshotCorruptException(name + ": its entries do not match its checksum");
    }
    chunks.use(bytes, offset);
  }

  private static void read(ReadableFile file, String name, ByteBuffer into, long offset)
      throws IOException {
    int wanted = into.remaining();
    if (file.readFully(into, offset) < wanted) {
      throw new SnapshotCorruptException(name + " is truncated");
    }
    into.flip();
  }

  /**
   * Deletes all but the newest {@code keep} snapshots (at least 1), and any temporary file left by
   * a crash.
   */
  public void prune(int keep) throws IOException {
    List<Long> positions = positions();
    for (long position : positions.subList(Math.min(keep, positions.size()), positions.size())) {
      disk.delete(name(position));
    }
    deleteTempFile();
  }

  /** Deletes any temporary file left by a crash. */
  public void deleteTempFile() throws IOException {
    disk.delete(TEMP_FILE);
  }

  private static String name(long position) {
    return "%020d%s".formatted(position, SUFFIX);
  }
}
