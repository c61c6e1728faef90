package io.meshpay.site.desk;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The desk's write-ahead journal: a header line, then one checksummed line per {@link
 * JournalEntry}. Each line is fsynced before the next is written, so a crash can tear only the
 * last. Not thread-safe.
 */
final class DeskJournal implements AutoCloseable {
  static final String FILE = "desk.journal";

  private static final String FORMAT = "meshpay-desk-journal 1 ";
  private static final int CHECKSUM_DIGITS = 8;
  private static final int LINE_BYTES_MAX = 1_024;

  private final Path file;
  private final FileChannel channel;
  private final @Nullable Object fileKey;

  /** The latest entry of each operation by key, in the order in which the operations started. */
  private final Map<String, JournalEntry> entries = new LinkedHashMap<>();

  private long endBytes;
  private boolean hasFailed;

  private DeskJournal(Path file, FileChannel channel) throws IOException {
    this.file = file;
    this.channel = channel;
    fileKey = fileKey();
  }

  /** Opens or creates the journal for this process alone, and drops a torn last line. */
  static DeskJournal open(Path directory, Committee committee)
      throws IOException, OperatorException {
    Path file = directory.resolve(FILE);
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        throw OperatorException.refused(
            file + " is in use by another web node; give each node its own directory");
      }
      DeskJournal journal = new DeskJournal(file, channel);
      journal.load(committee);
      channel.truncate(journal.endBytes);
      if (journal.endBytes == 0) {
        journal.write(header(committee));
      }
      channel.force(true);
      DurableFiles.forceFolderOf(file);
      return journal;
    } catch (IOException | OperatorException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Returns the latest entry of each operation. A web node may be appending meanwhile. */
  static List<JournalEntry> read(Path directory, Committee committee)
      throws IOException, OperatorException {
    Path file = directory.resolve(FILE);
    try (FileChannel channel = FileChannel.open(file)) {
      DeskJournal journal = new DeskJournal(file, channel);
      journal.load(committee);
      return List.copyOf(journal.entries());
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }

  /** Names the genesis, not the committee id, because the network outlives an epoch. */
  private static String header(Committee committee) {
    return FORMAT + committee.ledgerId().toHex() + "\n";
  }

  private void load(Committee committee) throws IOException, OperatorException {
    // Not closed, and not a second descriptor: either would release the lock (fcntl(2), "Record
    // locks").
    InputStream in = new BufferedInputStream(Channels.newInputStream(channel));
    long sizeBytes = channel.size();
    String first = new String(readLine(in), StandardCharsets.UTF_8);
    if (!first.equals(header(committee))) {
      if (header(committee).startsWith(first)) {
        return; // The journal is new, or its creation was interrupted.
      }
      throw unusable(
          first.startsWith(FORMAT)
              ? "it belongs to another committee"
              : "it is not a desk journal of version 1");
    }
    endBytes = first.length();
    for (int number = 2; endBytes < sizeBytes; number++) {
      byte[] line = readLine(in);
      String json = verified(line);
      if (json == null) {
        boolean isTorn = line.length == 0 || line[line.length - 1] != '\n';
        if (isTorn && endBytes + line.length >= sizeBytes) {
          return;
        }
        throw unusable("line " + number + " is corrupt");
      }
      try {
        remember(JournalEntry.parse(json, committee));
      } catch (IllegalArgumentException e) {
        throw unusable("line " + number + " is invalid: " + e.getMessage());
      }
      endBytes += line.length;
    }
  }

  /** Returns the next line with its line feed, if it has one. */
  private static byte[] readLine(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = 0; next != '\n' && line.size() < LINE_BYTES_MAX && (next = in.read()) >= 0; ) {
      line.write(next);
    }
    return line.toByteArray();
  }

  /** Returns the JSON of a line, or null if the line is incomplete or fails its checksum. */
  private static @Nullable String verified(byte[] line) {
    String text = new String(line, StandardCharsets.UTF_8);
    if (text.length() < CHECKSUM_DIGITS + 2) {
      return null;
    }
    String json = text.substring(CHECKSUM_DIGITS + 1, text.length() - 1);
    return text.equals(line(json)) ? json : null;
  }

  private static String line(String json) {
    CRC32C checksum = new CRC32C();
    checksum.update(json.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) checksum.getValue()) + " " + json + "\n";
  }

  private OperatorException unusable(String reason) {
    return OperatorException.configuration(
        "cannot use %s: %s. Restore it from a backup or move it aside, then restart the web node; docs/reference/event-rules.md describes the consequences"
            .formatted(file, reason));
  }

  @Nullable JournalEntry find(String key) {
    return entries.get(key);
  }

  /** Returns a view of the latest entry of each operation, oldest first. */
  Collection<JournalEntry> entries() {
    return Collections.unmodifiableCollection(entries.values());
  }

  /**
   * Returns once the entry is durable. After a failure, nothing more is written; see {@link
   * DurableFiles#writeAndForce}.
   */
  void append(JournalEntry entry) throws IOException {
    if (hasFailed) {
      throw new IOException(
          "an earlier write to " + file + " failed; check the disk, then restart the web node");
    }
    if (!Files.exists(file) || !Objects.equals(fileKey, fileKey()) || channel.size() != endBytes) {
      throw new IOException(file + " was moved or changed while in use; restart the web node");
    }
    hasFailed = true;
    write(line(entry.toJson().toString()));
    channel.force(true);
    hasFailed = false;
    remember(entry);
  }

  private void remember(JournalEntry entry) {
    entries.put(entry.operation().key(), entry);
  }

  private void write(String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      endBytes += channel.write(bytes, endBytes);
    }
  }

  private @Nullable Object fileKey() throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
