package io.meshpay.authority.history;

import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.FileDisk;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.zip.CRC32C;

/**
 * Sorts any number of records in bounded memory, and survives restarts: an external merge sort
 * (Knuth, <i>The Art of Computer Programming</i>, volume 3, section 5.4).
 *
 * <p>Records collect in memory until the caller takes a checkpoint, which writes them as a sorted
 * <i>run</i>. The file {@code checkpoint} lists the runs with the caller's position, and replacing
 * it is the commit point. Whenever the last {@link #FAN_IN} runs have the same level, they are
 * merged into one of the next, so the number of runs grows logarithmically. Only neighbours are
 * merged, so records with equal keys keep their order. Not thread-safe.
 */
final class ExternalSorter {
  static final int FAN_IN = 32;

  private static final String CHECKPOINT = "checkpoint";
  private static final int BUFFER_BYTES = 32 << 10;
  private static final int RECORD_BYTES_MAX = 1 << 20;

  /** A file does not have the contents that were written to it. */
  static final class DamagedException extends IOException {
    private static final long serialVersionUID = 1;

    DamagedException(Path file, Throwable cause) {
      super(file + " is damaged", cause);
    }
  }

  /** Receives records in the order of their keys. */
  interface Sink {
    void add(long key, byte[] record) throws IOException;
  }

  @SuppressWarnings("ArrayRecordComponent") // Entries are never compared for equality.
  private record Entry(long key, byte[] record) {}

  private record Run(long number, int level, long records, long bytes) {
    static Run read(FieldReader in) {
      return new Run(in.i64(), in.u8(), in.i64(), in.i64());
    }

    void write(FieldWriter out) {
      out.i64(number).u8(level).i64(records).i64(bytes);
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Checkpoints are never compared.
  private record Checkpoint(List<Run> runs, byte[] position) {}

  private final Path folder;
  private final ChangeStorage files;
  private final List<Run> runs = new ArrayList<>();
  private final List<Entry> buffered = new ArrayList<>();
  private byte[] position = new byte[0];
  private long bufferedBytes;

  /** Continues from the last checkpoint in a directory, which is created if necessary. */
  ExternalSorter(Path folder) throws IOException {
    this.folder = folder;
    DurableFiles.createFolders(folder);
    files = ChangeStorage.of(FileDisk.open(folder));
    Checkpoint stored;
    try {
      stored =
          ChangeFiles.readDocument(
              files,
              CHECKPOINT,
              in -> new Checkpoint(in.list(Short.MAX_VALUE, Run::read), in.bytes()));
    } catch (IOException e) {
      throw new DamagedException(folder.resolve(CHECKPOINT), e);
    }
    if (stored != null) {
      runs.addAll(stored.runs);
      position = stored.position;
    }
    deleteUnlisted();
  }

  /** Returns the caller's position at the last checkpoint, which is empty before the first. */
  byte[] position() {
    return position.clone();
  }

  long bufferedBytes() {
    return bufferedBytes;
  }

  /** Returns the size of all records so far. */
  long bytes() {
    return bufferedBytes + runs.stream().mapToLong(Run::bytes).sum();
  }

  void add(long key, byte[] record) {
    buffered.add(new Entry(key, record));
    bufferedBytes += record.length;
  }

  /**
   * Durably stores the records so far, together with the position from which the caller resumes.
   */
  void checkpoint(byte[] next) throws IOException {
    position = next.clone();
    if (!buffered.isEmpty()) {
      buffered.sort(Comparator.comparingLong(Entry::key));
      runs.add(
          write(
              0,
              sink -> {
                for (Entry each : buffered) {
                  sink.add(each.key, each.record);
                }
              }));
      buffered.clear();
      bufferedBytes = 0;
    }
    commit();
    while (runs.size() >= FAN_IN && runs.get(runs.size() - FAN_IN).level == runs.getLast().level) {
      List<Run> inputs = runs.subList(runs.size() - FAN_IN, runs.size());
      Run merged = write(runs.getLast().level + 1, sink -> merge(inputs, sink));
      inputs.clear();
      runs.add(merged);
      commit();
    }
  }

  /** Passes on all records up to the last checkpoint. */
  void drainTo(Sink sink) throws IOException {
    merge(runs, sink);
  }

  private void commit() throws IOException {
    ChangeFiles.writeDocument(
        files, CHECKPOINT, new FieldWriter().list(runs, Run::write).bytes(position));
    deleteUnlisted();
  }

  private void deleteUnlisted() throws IOException {
    for (String name : files.list()) {
      if (!name.equals(CHECKPOINT)
          && runs.stream().noneMatch(run -> name.equals(nameOf(run.number)))) {
        files.delete(name);
      }
    }
  }

  private static String nameOf(long number) {
    return "run-" + number;
  }

  private interface Source {
    void drainTo(Sink sink) throws IOException;
  }

  private Run write(int level, Source source) throws IOException {
    long number = runs.isEmpty() ? 0 : runs.getLast().number + 1;
    long[] totals = new long[2];
    try (FileOutputStream file = new FileOutputStream(folder.resolve(nameOf(number)).toFile())) {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file, BUFFER_BYTES));
      source.drainTo((key, record) -> {
        out.writeLong(key);
        out.writeInt(record.length);
        out.write(record);
        out.writeInt(checksum(key, record));
        totals[0]++;
        totals[1] += record.length;
      });
      out.flush();
      file.getFD().sync();
    }
    DurableFiles.forceFolder(folder);
    return new Run(number, level, totals[0], totals[1]);
  }

  private static int checksum(long key, byte[] record) {
    CRC32C checksum = new CRC32C();
    checksum.update(ByteBuffer.allocate(12).putLong(key).putInt(record.length).flip());
    checksum.update(record);
    return (int) checksum.getValue();
  }

  private void merge(List<Run> inputs, Sink sink) throws IOException {
    List<Cursor> cursors = new ArrayList<>();
    try {
      Queue<Cursor> heads =
          new PriorityQueue<>(
              Comparator.comparingLong((Cursor each) -> each.key)
                  .thenComparingLong(each -> each.run.number));
      for (Run run : inputs) {
        cursors.add(new Cursor(run));
        if (cursors.getLast().advance()) {
          heads.add(cursors.getLast());
        }
      }
      for (Cursor next = heads.poll(); next != null; next = heads.poll()) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted while sorting");
        }
        sink.add(next.key, next.record);
        if (next.advance()) {
          heads.add(next);
        }
      }
    } finally {
      for (Cursor each : cursors) {
        each.in.close();
      }
    }
  }

  private final class Cursor {
    final Run run;
    final Path file;
    final DataInputStream in;
    long key;
    byte[] record = new byte[0];
    private long read;

    Cursor(Run run) throws IOException {
      this.run = run;
      file = folder.resolve(nameOf(run.number));
      try {
        in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
      } catch (NoSuchFileException e) {
        throw new DamagedException(file, e);
      }
    }

    boolean advance() throws IOException {
      if (read++ == run.records) {
        return false;
      }
      try {
        key = in.readLong();
        record = new byte[Objects.checkIndex(in.readInt(), RECORD_BYTES_MAX)];
        in.readFully(record);
        if (in.readInt() != checksum(key, record)) {
          throw new EOFException("wrong checksum");
        }
        return true;
      } catch (EOFException | IndexOutOfBoundsException e) {
        throw new DamagedException(file, e);
      }
    }
  }
}
