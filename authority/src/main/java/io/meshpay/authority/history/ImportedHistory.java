package io.meshpay.authority.history;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalFailedException;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.Executors;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The certificates of all epochs before one opening, as downloaded from other members. They are
 * stored in {@code epochs/N/earlier-history/} as a journal of executions, which is served like that
 * of epoch N - 1. The file {@code complete} is written last.
 */
final class ImportedHistory {
  private static final String FOLDER = "earlier-history";
  private static final int SEGMENT_BYTES_MAX = 1 << 25;

  private final Committee opened;
  private final Path folder;

  /**
   * @param opened the committee of the epoch that follows the history
   */
  ImportedHistory(EpochDirectories directories, Committee opened) {
    this.opened = opened;
    folder = directories.folder(opened.epoch()).resolve(FOLDER);
  }

  boolean isComplete() {
    return Files.exists(folder.resolve(EpochDirectories.COMPLETE));
  }

  Path folder() {
    return folder;
  }

  /** The authority's own key changes with every epoch, so the journal names a fixed member. */
  private JournalIdentity identity() {
    return new JournalIdentity(opened.epoch(), opened.id(), opened.members().getFirst().key());
  }

  /**
   * Opens the complete history.
   *
   * @param index the directory of its index, which only one reader may use
   */
  HistoryReader open(Path index) throws IOException {
    FileDisk journal = FileDisk.existing(folder.resolve(DataDirectory.JOURNAL));
    try (JournalReader reader = JournalReader.open(journal, identity())) {
      // A journal that has lost a segment would otherwise pass for a shorter history.
      if (reader.firstPosition() != 1
          || !Arrays.equals(
              marker(reader.findEnd(0).position()),
              Files.readAllBytes(folder.resolve(EpochDirectories.COMPLETE)))) {
        throw new IOException(folder + " is damaged: delete it, and restart the authority");
      }
    }
    return HistoryReader.openEnded(
        FileDisk.open(Files.createDirectories(index)),
        journal,
        null,
        identity(),
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("earlier-history-index").factory()));
  }

  private static byte[] marker(long certificates) {
    return (certificates + " certificates\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Discards an interrupted import, and begins one of at most so many certificates. */
  Writer begin(int certificatesMax) throws IOException {
    DataDirectory.deleteTree(folder);
    DurableFiles.createFolders(folder);
    return new Writer(certificatesMax);
  }

  /**
   * Spools certificates in their order of arrival, and then journals them by time. The order in
   * which a peer executed them is not available, and differs between peers anyway.
   */
  final class Writer implements Closeable {
    /** The heap that each certificate takes while they are sorted. */
    static final int HEAP_BYTES_PER_CERTIFICATE = 32;

    private final long[] sortKeys;
    private final long[] offsets;
    private final FileChannel spool;
    private int count;

    private Writer(int certificatesMax) throws IOException {
      sortKeys = new long[certificatesMax];
      offsets = new long[certificatesMax + 1];
      spool =
          FileChannel.open(
              folder.resolve("spool"),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Returns the size of the certificates so far, which the journal will need again. */
    long bytes() {
      return offsets[count];
    }

    void add(Certificate certificate, long sortKey) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(certificate.toBytes());
      while (bytes.hasRemaining()) {
        spool.write(bytes);
      }
      sortKeys[count] = sortKey;
      offsets[count + 1] = offsets[count] + bytes.capacity();
      count++;
    }

    /** Writes the journal, and marks the history as complete. */
    void commit() throws IOException {
      int segmentBytes =
          Math.clamp(
              Long.highestOneBit(bytes() / 8),
              JournalSettings.SEGMENT_BYTES_MIN,
              SEGMENT_BYTES_MAX);
      JournalEnvironment environment =
          new JournalEnvironment(
              FileDisk.open(folder.resolve(DataDirectory.JOURNAL)),
              () -> 0,
              new SecureRandom()::nextLong,
              Runnable::run);
      JournalSettings settings =
          new JournalSettings(
              segmentBytes, JournalSettings.DEFAULT.groupBytesMax(), JournalSync.COMMIT);
      try (Journal journal = Journal.open(environment, identity(), settings, 0)) {
        for (int each : sortedIndexes()) {
          byte[] certificate = read(each);
          journal.appendExecution(new UnsafeBuffer(certificate), 0, certificate.length);
        }
        journal.commit();
      } catch (JournalFailedException e) {
        throw new IOException(FailureText.describe(e), e);
      }
      DurableFiles.replace(folder.resolve(EpochDirectories.COMPLETE), marker(count));
    }

    /** A stable sort without boxing, so that a payer's certificates stay in sequence. */
    private int[] sortedIndexes() {
      long[] sorted = Arrays.copyOf(sortKeys, count);
      Arrays.sort(sorted);
      int[] placed = new int[count];
      int[] indexes = new int[count];
      for (int each = 0; each < count; each++) {
        int first = firstNotBelow(sorted, sortKeys[each]);
        indexes[first + placed[first]++] = each;
      }
      return indexes;
    }

    private static int firstNotBelow(long[] sorted, long key) {
      int low = 0;
      for (int high = sorted.length; low < high; ) {
        int middle = (low + high) >>> 1;
        if (sorted[middle] < key) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    private byte[] read(int index) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate((int) (offsets[index + 1] - offsets[index]));
      while (bytes.hasRemaining()) {
        if (spool.read(bytes, offsets[index] + bytes.position()) < 0) {
          throw new EOFException("the downloaded certificates are truncated");
        }
      }
      return bytes.array();
    }

    @Override
    public void close() throws IOException {
      spool.close();
    }
  }
}
