package io.meshpay.core.data;

import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the small marker files in a data directory. They tell the next start whether
 * voting was ever enabled, which ids the data has, whether it is a backup, and whether the last
 * stop was clean. Each write is durable when its method returns.
 *
 * @param isWritable false unless the caller has locked the directory to vote with it
 */
public record DataMarkerFiles(DiskTree disk, Path folder, boolean isWritable) {
  private static final Logger LOG = LoggerFactory.getLogger(DataMarkerFiles.class);
  public static final String IDENTITY = "identity.toml";
  public static final String ACCOUNTS = "accounts.map";
  public static final String JOURNAL = "journal";
  public static final String NEW = "new";
  public static final String IDS = "ids";
  public static final String BACKUP = "backup";
  public static final String CLEAN_STOP = "clean-stop.toml";

  /** Creates or replaces a marker. */
  public void write(String name, String text) throws IOException {
    requireWritable();
    disk.replace(folder.resolve(name), text);
  }

  private void requireWritable() {
    if (!isWritable) {
      throw new IllegalStateException(folder + " is open read-only");
    }
  }

  /** Returns whether the directory shows no sign of ever having held data. */
  public boolean isUninitialised() {
    return Stream.of(IDENTITY, ACCOUNTS, JOURNAL).map(folder::resolve).noneMatch(disk::exists);
  }

  /** Marks an uninitialised directory as new, and only then names its owner. */
  public void initialise(String identityToml) throws IOException {
    write(
        NEW,
        "Voting has not been enabled with this data. The next start begins again from genesis.\n");
    write(IDENTITY, identityToml);
  }

  /** Returns whether voting has never been enabled with this data. */
  public boolean isNew() {
    return disk.exists(folder.resolve(NEW));
  }

  /** Records that voting is enabled, so the directory is no longer new. */
  public void markVoting() throws IOException {
    requireWritable();
    disk.folder(folder).delete(NEW);
  }

  /** Returns whether the data is marked as a backup, and so may be missing later votes. */
  public boolean isBackup() {
    return disk.isFile(folder.resolve(BACKUP));
  }

  /** Marks the data as a backup, which disables voting from the next start. */
  public void markBackup() throws IOException {
    write(
        BACKUP,
        """
        This directory is a backup, or was restored from one, so later votes are missing. The
        authority must not vote with this data, and will not vote while this file exists.
        """);
  }

  /** Returns the data's most recent ids, or an empty list. */
  List<String> ids() throws IOException {
    Path file = folder.resolve(IDS);
    return disk.exists(file)
        ? new String(disk.read(file), StandardCharsets.ISO_8859_1).lines().toList()
        : List.of();
  }

  /** Records the data's new ids, and reserves space for the next update. */
  void writeIds(List<String> ids) throws IOException {
    write(IDS, String.join("\n", ids) + "\n");
    reserveSpace(IDS);
  }

  /** Records a clean stop. This succeeds even on a full disk, because space was reserved. */
  public void writeCleanStop(CleanStop stop) throws IOException {
    write(CLEAN_STOP, stop.toToml());
  }

  /**
   * Removes the clean-stop marker and reserves space for the next one. Call before modifying any
   * data.
   */
  public void removeCleanStop() throws IOException {
    requireWritable();
    if (disk.exists(folder.resolve(CLEAN_STOP))) {
      disk.folder(folder).rename(CLEAN_STOP, CLEAN_STOP + DurableFiles.DRAFT_SUFFIX);
    } else {
      reserveSpace(CLEAN_STOP);
    }
  }

  /** Reserves space, so that the marker can be replaced on a full disk. */
  private void reserveSpace(String marker) {
    try {
      disk.reserve(folder.resolve(marker));
    } catch (IOException e) {
      LOG.info("cannot reserve disk space for the next {}: {}", marker, FailureText.describe(e));
    }
  }
}
