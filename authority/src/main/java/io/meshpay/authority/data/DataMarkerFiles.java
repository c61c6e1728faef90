package io.meshpay.authority.data;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the small marker files in a data directory. They tell the next start whether
 * voting was ever enabled, which ids the data has, whether the last stop was clean, and which
 * archive is used. {@link DataDirectory} lists the files. Each write is durable when its method
 * returns.
 */
final class DataMarkerFiles {
  private static final Logger LOG = LoggerFactory.getLogger(DataMarkerFiles.class);
  static final String NEW = "new";
  private static final String IDS = DataLossGuard.IDS;

  private final Path folder;
  private final boolean isWritable;

  private DataMarkerFiles(Path folder, boolean isWritable) {
    this.folder = folder;
    this.isWritable = isWritable;
  }

  /** Returns a writable instance, for the authority that owns the directory. */
  static DataMarkerFiles writable(Path folder) {
    return new DataMarkerFiles(folder, true);
  }

  /** Returns a read-only instance. */
  static DataMarkerFiles readOnly(Path folder) {
    return new DataMarkerFiles(folder, false);
  }

  private void requireWritable() {
    if (!isWritable) {
      throw new IllegalStateException(folder + " is open read-only");
    }
  }

  /** Returns whether voting has never been enabled with this data. */
  boolean isNew() {
    return Files.exists(folder.resolve(NEW));
  }

  /** Records that voting has not been enabled yet. */
  void markNew() throws IOException {
    requireWritable();
    DurableFiles.replace(
        folder.resolve(NEW),
        "Voting has not been enabled with this data. The next start begins again from"
            + " genesis.\n");
  }

  /** Records that voting is enabled, so the directory is no longer new. */
  void markVoting() throws IOException {
    requireWritable();
    if (isNew()) {
      Files.delete(folder.resolve(NEW));
      DurableFiles.forceFolder(folder);
    }
  }

  /** Returns the archive in use, or null if there is none. */
  @Nullable ArchiveIdentity archive() throws OperatorException, IOException {
    Path file = folder.resolve(ArchiveIdentity.FILE);
    return Files.exists(file) ? ArchiveIdentity.read(file) : null;
  }

  /** Records the archive to use from now on. */
  void writeArchive(ArchiveIdentity archive) throws IOException {
    requireWritable();
    DurableFiles.replace(folder.resolve(ArchiveIdentity.FILE), archive.toToml());
  }

  /** Returns the data's most recent ids, or an empty list. */
  List<String> ids() throws IOException {
    Path file = folder.resolve(IDS);
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  /** Records the data's new ids, and reserves space for the next update. */
  void writeIds(List<String> ids) throws IOException {
    requireWritable();
    DurableFiles.replace(folder.resolve(IDS), String.join("\n", ids) + "\n");
    reserveSpace(IDS);
  }

  /** Returns the clean-stop marker, or null if there is none. */
  @Nullable CleanStop cleanStop() throws OperatorException, IOException {
    Path file = folder.resolve(DataDirectory.CLEAN_STOP);
    try {
      return Files.exists(file) ? CleanStop.read(file) : null;
    } catch (OperatorException corrupt) {
      throw OperatorException.configuration(
          corrupt.getMessage() + ". Delete the file; the next start rebuilds the account map");
    }
  }

  /** Records a clean stop. This succeeds even on a full disk, because space was reserved. */
  void writeCleanStop(CleanStop stop) throws IOException {
    requireWritable();
    DurableFiles.replace(folder.resolve(DataDirectory.CLEAN_STOP), stop.toToml());
  }

  /**
   * Removes the clean-stop marker and reserves space for the next one. Call before modifying any
   * data.
   */
  void removeCleanStop() throws IOException {
    requireWritable();
    Path marker = folder.resolve(DataDirectory.CLEAN_STOP);
    if (Files.exists(marker)) {
      Files.move(marker, DurableFiles.draftOf(marker), StandardCopyOption.ATOMIC_MOVE);
      DurableFiles.forceFolder(folder);
    } else {
      reserveSpace(DataDirectory.CLEAN_STOP);
    }
  }

  /** Reserves space, so that the marker can be replaced on a full disk. */
  private void reserveSpace(String marker) {
    try {
      DurableFiles.keepRoom(folder.resolve(marker));
    } catch (IOException e) {
      LOG.info("cannot reserve disk space for the next {}: {}", marker, FailureText.describe(e));
    }
  }
}
