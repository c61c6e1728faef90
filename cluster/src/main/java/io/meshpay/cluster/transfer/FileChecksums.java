package io.meshpay.cluster.transfer;

import io.meshpay.authority.config.ClusterSection;
import io.meshpay.cluster.log.ReplicaStateMachine.FileWrite;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldReader;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The lengths and checksums of a replica's replicated files. Without them, a replica that has lost
 * the stop or a promise of a committee change could lead as if there had been none.
 *
 * <p>A checksum covers the start of its file, so it stays valid while the file grows. Any other
 * change removes it first. {@link #update} precedes each checkpoint, so the log still repeats every
 * change that no checksum covers. Thread-safe.
 */
public final class FileChecksums {
  private static final String FILE = "checksums";
  private static final int FILES_MAX = 10_000;
  private static final int CHUNK_BYTES = 1 << 16;

  private record Stored(String name, long length, long checksum) {}

  private static final class Prefix {
    final CRC32C checksum = new CRC32C();
    long length;
  }

  private final Path file;
  private final FileDisk files;
  private final Map<String, Prefix> prefixes = new TreeMap<>();
  private boolean isCurrent;

  /** Verifies the files, and changes nothing. */
  public FileChecksums(ReplicaDirectory directory) throws OperatorException, IOException {
    file = directory.folder().resolve(FILE);
    files = FileDisk.forInspection(directory.files());
    for (Stored stored : read()) {
      Prefix found = files.exists(stored.name()) ? extend(stored.name(), stored.length()) : null;
      if (found == null
          || found.length != stored.length()
          || found.checksum.getValue() != stored.checksum()) {
        throw OperatorException.configuration(
            "%s is missing or corrupt. %s"
                .formatted(
                    directory.files().resolve(stored.name()), ClusterSection.REPLACE_ADVICE));
      }
    }
  }

  /** A list that is missing or damaged proves nothing, and is written anew. */
  private List<Stored> read() throws IOException {
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    try {
      return FieldReader.parse(
          bytes,
          FILE,
          in -> {
            List<Stored> all =
                in.list(FILES_MAX, each -> new Stored(each.text(), each.i64(), each.i64()));
            FieldReader.require(in.i64() == checksumOf(all), "its checksum is wrong");
            return all;
          });
    } catch (InvalidChangeException e) {
      return List.of();
    }
  }

  /**
   * Applies a change.
   *
   * @param keptBytes the length of the file's start that the change leaves alone; negative if it
   *     replaces or deletes the file
   */
  public synchronized void change(String name, long keptBytes, FileWrite change)
      throws IOException {
    isCurrent = false;
    Prefix covered = prefixes.get(name);
    if (covered != null && keptBytes < covered.length) {
      prefixes.remove(name);
      write();
    }
    change.run();
  }

  /** Durably covers all that the files contain now. */
  public synchronized void update() throws IOException {
    if (!isCurrent) {
      for (String name : files.list()) {
        if (!name.endsWith(DurableFiles.DRAFT_SUFFIX)) {
          var _ = extend(name, Long.MAX_VALUE);
        }
      }
      write();
      isCurrent = true;
    }
  }

  private Prefix extend(String name, long lengthMax) throws IOException {
    Prefix prefix = prefixes.computeIfAbsent(name, _ -> new Prefix());
    try (ReadableFile in = files.openToRead(name)) {
      long end = Math.min(lengthMax, in.length());
      while (prefix.length < end) {
        ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - prefix.length));
        if (in.readFully(chunk, prefix.length) < chunk.capacity()) {
          throw new IOException("the replicated file " + name + " has become shorter");
        }
        prefix.checksum.update(chunk.array());
        prefix.length += chunk.capacity();
      }
    }
    return prefix;
  }

  private void write() throws IOException {
    List<Stored> all =
        prefixes.entrySet().stream()
            .map(each ->
                new Stored(
                    each.getKey(), each.getValue().length, each.getValue().checksum.getValue()))
            .toList();
    DurableFiles.replace(file, fields(all).i64(checksumOf(all)).toBytes());
  }

  private static FieldWriter fields(List<Stored> all) {
    return new FieldWriter()
        .list(all, (each, out) -> out.text(each.name()).i64(each.length()).i64(each.checksum()));
  }

  private static long checksumOf(List<Stored> all) {
    CRC32C checksum = new CRC32C();
    checksum.update(fields(all).toBytes());
    return checksum.getValue();
  }
}
