package io.meshpay.authority.data;

import io.meshpay.core.data.CleanStop;
import io.meshpay.core.data.DataLossGuard;
import io.meshpay.core.data.DataMarkerFiles;
import io.meshpay.core.data.DataRefusedException;
import io.meshpay.core.data.DiskTree;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.config.TomlTable;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.write.DurableMark;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authority's data directory, locked exclusively while open.
 *
 * <ul>
 *   <li>{@code lock} and {@code in-use}: locked by the process that uses the directory, and contain
 *       its process id;
 *   <li>{@code identity.toml}: identifies the owner, see {@link DataIdentity};
 *   <li>{@code journal/}: the write-ahead journal of all votes and executions, from which
 *       everything else can be rebuilt;
 *   <li>{@code snapshots/}: the state at certain journal positions, to speed up recovery;
 *   <li>{@code history/}: an index from accounts to their payments in the journal;
 *   <li>{@code accounts.map}: the account map, an index;
 *   <li>{@code archive.toml}: present if old segments are archived, see {@link ArchiveIdentity};
 *   <li>{@code clean-stop.toml}: present after a clean stop, see {@link CleanStop}; while the
 *       authority runs, {@code clean-stop.toml.draft} reserves space for it;
 *   <li>{@code durable}: the journal position that covers every response, see {@link DurableMark};
 *       it stays after a clean stop, so that a start needs no free space for it;
 *   <li>{@code ids}: identifies the data with which the key last voted, see {@link DataLossGuard};
 *       {@code ids.draft} reserves space for the next update;
 *   <li>{@code new}: present until the authority may first vote; the other files can then be
 *       discarded;
 *   <li>{@code backup}: marks a backup, which disables voting, see {@link DataBackup};
 *   <li>{@code read-only/}: holds the derived files in read-only mode. The data itself stays
 *       unchanged, so a later start trusts it no more than before.
 * </ul>
 *
 * <p>Each epoch has such a directory; see {@link EpochDirectories}.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  public static final DiskTree DISK = new LocalDiskTree();
  static final String ACCOUNTS = DataMarkerFiles.ACCOUNTS;
  private static final String SNAPSHOT_MAP = "snapshot.map";
  public static final String JOURNAL = DataMarkerFiles.JOURNAL;
  public static final String SNAPSHOTS = "snapshots";
  public static final String IDENTITY = DataMarkerFiles.IDENTITY;
  public static final String HISTORY = "history";
  public static final String CLEAN_STOP = DataMarkerFiles.CLEAN_STOP;

  public static final String BACKUP = DataMarkerFiles.BACKUP;

  /** Marks one replica's directory in the data of a cluster's machine. */
  public static final String REPLICA = "replica";

  public static final String READ_ONLY = "read-only";

  private final Path folder;
  private final DirectoryLock lock;

  /** Whether the directory is only inspected and must not be modified. */
  private final boolean isInspectOnly;

  /** The location of the files that can be rebuilt from the journal. */
  private final Path derived;

  private final DataMarkerFiles markers;

  /** The subdirectories that this instance created. */
  private final Set<Path> createdDirectories = ConcurrentHashMap.newKeySet();

  private DataDirectory(
      Path folder, DirectoryLock lock, boolean isReadOnly, boolean isInspectOnly) {
    this.folder = folder;
    this.lock = lock;
    this.isInspectOnly = isInspectOnly;
    derived = isReadOnly ? folder.resolve(READ_ONLY) : folder;
    markers = new DataMarkerFiles(DISK, folder, !isReadOnly && !isInspectOnly);
  }

  /** Returns the guard for the marker beside a key file. */
  public static DataLossGuard guard(Path keyFile, PublicKey key) {
    return new DataLossGuard(DISK, keyFile, key, UUID::randomUUID);
  }

  /** Returns the markers of a directory that is not open, for reading. */
  public static DataMarkerFiles markers(Path folder) {
    return new DataMarkerFiles(DISK, folder, false);
  }

  /** Returns whether the directory shows no sign of ever having held data. */
  public static boolean isUninitialised(Path wanted) {
    return markers(wanted).isUninitialised();
  }

  /**
   * Refuses to run a cluster's data on a single machine, which could vote against the other
   * replicas.
   */
  public static void requireStandalone(Path wanted) throws OperatorException {
    if (Files.isRegularFile(wanted.resolve(JOURNAL)) || Files.exists(wanted.resolve(REPLICA))) {
      throw OperatorException.configuration(
          ("data directory %s belongs to a cluster and must never run alone, because it could vote"
                  + " against the other replicas. Start the machine with the authority.toml that"
                  + " has its [cluster] section. If `meshpay cluster create` was interrupted, run it"
                  + " again; see docs/clusters/setup.md")
              .formatted(wanted));
    }
  }

  /**
   * Opens and locks a directory, creating it if necessary. A backup is opened read-only.
   *
   * @throws OperatorException if the directory is in use, belongs to another authority, or is not
   *     writable
   */
  public static DataDirectory open(Path wanted, DataIdentity identity) throws OperatorException {
    return open(wanted, identity, false);
  }

  /**
   * Opens and locks an existing directory in read-only mode.
   *
   * @throws OperatorException if the directory cannot be opened or has no data
   */
  public static DataDirectory openToRead(Path wanted, DataIdentity identity)
      throws OperatorException {
    if (isUninitialised(wanted)) {
      throw OperatorException.configuration("data directory " + wanted + " has nothing to read");
    }
    return open(wanted, identity, true);
  }

  private static DataDirectory open(Path wanted, DataIdentity identity, boolean isReadOnly)
      throws OperatorException {
    try {
      DurableFiles.createFolders(wanted);
      Path folder = wanted.toRealPath();
      return DirectoryLock.exclusive(folder, "data directory")
          .openOrRelease(lock -> open(folder, lock, identity, isReadOnly));
    } catch (IOException e) {
      throw unusable(wanted, e);
    }
  }

  private static DataDirectory open(
      Path folder, DirectoryLock lock, DataIdentity identity, boolean isReadOnly)
      throws OperatorException, IOException {
    // A killed process may have left a directory change that was never fsynced.
    DurableFiles.forceFolder(folder);
    DataDirectory directory =
        new DataDirectory(folder, lock, isReadOnly || isBackup(folder), false);
    directory.checkIdentity(identity);
    directory.deleteScratch();
    Files.createDirectories(directory.derived);
    return directory;
  }

  /**
   * Opens an existing directory for inspection, without modifying it. A shared lock keeps
   * authorities out.
   *
   * @throws OperatorException if {@link #open} would reject it
   */
  public static DataDirectory inspect(Path wanted, DataIdentity identity) throws OperatorException {
    try {
      Path folder = wanted.toRealPath();
      return DirectoryLock.shared(folder, "data directory")
          .openOrRelease(lock -> {
            DataDirectory directory = new DataDirectory(folder, lock, isBackup(folder), true);
            directory.checkIdentity(identity);
            return directory;
          });
    } catch (IOException e) {
      throw unusable(wanted, e);
    }
  }

  /**
   * Locks the configured data directory, creating it if necessary, for a process that does not use
   * the genesis epoch's data.
   *
   * @throws OperatorException if the directory is in use or is not writable
   */
  public static DirectoryLock lockRoot(Path wanted) throws OperatorException {
    try {
      DurableFiles.createFolders(wanted);
      return DirectoryLock.exclusive(wanted.toRealPath(), "data directory");
    } catch (IOException e) {
      throw unusable(wanted, e);
    }
  }

  /**
   * Returns the process that has locked a directory, or null if it is unlocked.
   *
   * @throws OperatorException if the directory cannot be locked at all
   */
  public static @Nullable String lockHolder(Path wanted) throws OperatorException {
    try {
      return Files.isDirectory(wanted) ? DirectoryLock.holder(wanted.toRealPath()) : null;
    } catch (IOException e) {
      throw unusable(wanted, e);
    }
  }

  static OperatorException unusable(Path wanted, IOException failure) {
    return switch (failure) {
      case DataRefusedException _ -> unusable(failure);
      case AccessDeniedException _ ->
          OperatorException.configuration("data directory " + wanted + ": no write permission");
      case FileAlreadyExistsException _, NotDirectoryException _, NoSuchFileException _ ->
          OperatorException.configuration(
              "data directory " + wanted + ": " + FailureText.describe(failure));
      case FileSystemException e when e.getReason() != null ->
          OperatorException.refused("data directory %s: %s".formatted(wanted, e.getReason()));
      default ->
          OperatorException.refused(
              "data directory " + wanted + ": " + FailureText.describe(failure));
    };
  }

  /** Converts a refusal or a disk failure into the error that the operator sees. */
  public static OperatorException unusable(IOException failure) {
    if (failure instanceof DataRefusedException refusal) {
      String message = String.valueOf(refusal.getMessage());
      return refusal.isTransient()
          ? OperatorException.refused(message)
          : OperatorException.configuration(message);
    }
    return OperatorException.refused("data directory: " + FailureText.describe(failure));
  }

  private void checkIdentity(DataIdentity identity) throws OperatorException, IOException {
    Path file = folder.resolve(IDENTITY);
    if (Files.exists(file)) {
      DataIdentity found;
      try {
        found = DataIdentity.read(file);
      } catch (OperatorException corrupt) {
        throw OperatorException.configuration(
            corrupt.getMessage() + ". " + identity.restoreAdvice());
      }
      if (!identity.isSame(found)) {
        throw OperatorException.configuration(
            "cannot use data directory %s: %s. %s"
                .formatted(folder, identity.difference(found), identity.remedy(found)));
      }
    } else if (isReadOnly() || !isUninitialised(folder)) {
      throw OperatorException.configuration(
          ("cannot use data directory %s: it has data, but no identity.toml to identify"
                  + " the owner. %s")
              .formatted(folder, identity.restoreAdvice()));
    } else {
      markers.initialise(identity.toToml());
    }
  }

  /** Deletes the read-only scratch directory, which a killed process may also have left. */
  private void deleteScratch() throws IOException {
    deleteTree(folder.resolve(READ_ONLY));
  }

  /** Deletes a directory with all its contents, if it exists. The deletion is not fsynced. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.exists(root)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Returns whether the data was opened read-only or is a backup. */
  public boolean isReadOnly() {
    return !derived.equals(folder);
  }

  /** Returns whether a directory is marked as a backup, and so may be missing later votes. */
  public static boolean isBackup(Path folder) {
    return markers(folder).isBackup();
  }

  /**
   * Verifies that this process still holds the exclusive lock.
   *
   * @throws IOException if a lock file was removed or replaced, or is inaccessible
   */
  public void requireLock() throws IOException {
    Path lost = lock.lostLockFile();
    if (lost != null) {
      throw new IOException(
          lost + " was removed or replaced: another process may now be using this data");
    }
  }

  /** Returns whether a path is this directory or inside it. */
  boolean contains(Path realPath) {
    return realPath.startsWith(folder);
  }

  /** Returns the marker files that the next start reads. */
  public DataMarkerFiles markers() {
    return markers;
  }

  /** Returns whether voting has never been enabled with this data. */
  public boolean isNew() {
    return markers.isNew();
  }

  /** Returns the clean-stop marker in a directory, or null if there is none. */
  static @Nullable CleanStop cleanStop(Path folder) throws IOException {
    Path file = folder.resolve(CLEAN_STOP);
    if (!Files.exists(file)) {
      return null;
    }
    try {
      TomlTable table = TomlTable.read(file);
      return new CleanStop(
          table.number("journalPosition", 0, Long.MAX_VALUE, null),
          Digest.fromHex(table.text("stateDigest", "64 hexadecimal digits", "[0-9a-f]{64}")),
          // The default for a marker without a checksum matches no map.
          Long.parseUnsignedLong(
              table.text("records", "16 hexadecimal digits", "[0-9a-f]{16}", "0".repeat(16)), 16));
    } catch (OperatorException corrupt) {
      throw new DataRefusedException(
          corrupt.getMessage() + ". Delete the file; the next start rebuilds the account map");
    }
  }

  /** Returns the archive in use, or null if there is none. */
  @Nullable ArchiveIdentity archive() throws OperatorException, IOException {
    Path file = folder.resolve(ArchiveIdentity.FILE);
    return Files.exists(file) ? ArchiveIdentity.read(file) : null;
  }

  /** Returns the journal directory, creating it if necessary. */
  public FileDisk journal() throws IOException {
    return subdirectory(JOURNAL);
  }

  private FileDisk subdirectory(String name) throws IOException {
    Path path = folder.resolve(name);
    if (isInspectOnly) {
      return FileDisk.forInspection(path);
    }
    boolean isMissing = !Files.exists(path);
    FileDisk disk = FileDisk.open(path);
    if (isMissing) {
      createdDirectories.add(path);
    }
    return disk;
  }

  /** Returns the scratch directory that a read-only journal needs. */
  FileDisk journalScratch() throws IOException {
    return FileDisk.open(derived.resolve(JOURNAL));
  }

  /** Returns the path of the journal directory. */
  public Path journalDirectory() {
    return folder.resolve(JOURNAL);
  }

  /** Returns the snapshot directory, creating it if necessary. */
  FileDisk snapshots() throws IOException {
    return subdirectory(SNAPSHOTS);
  }

  /** Returns the history index directory, creating it if necessary. */
  public FileDisk history() throws IOException {
    return FileDisk.open(derived.resolve(HISTORY));
  }

  /** Returns the temporary account map in which a snapshot is built. */
  public Path draft() {
    return derived.resolve(SNAPSHOT_MAP);
  }

  /** Returns the path of the data directory. */
  public Path folder() {
    return folder;
  }

  /** Returns the account map's file. */
  public Path accounts() {
    return derived.resolve(ACCOUNTS);
  }

  /** Deletes a map, if it exists, with Chronicle Map's auxiliary files. */
  public void deleteMap(Path map) throws IOException {
    deleteMap(derived, String.valueOf(map.getFileName()));
  }

  /** Deletes the account maps of an ended epoch, which nothing reads again. */
  public static void deleteMaps(Path folder) throws IOException {
    deleteMap(folder, ACCOUNTS);
    deleteMap(folder, SNAPSHOT_MAP);
  }

  private static void deleteMap(Path folder, String name) throws IOException {
    for (Path file : files(folder)) {
      if (String.valueOf(file.getFileName()).startsWith(name)) {
        Files.delete(file);
      }
    }
  }

  /** Deletes the leftovers of an aborted first start. */
  void clear() throws IOException {
    if (!isNew()) {
      throw new IllegalStateException(folder + " is not new");
    }

    deleteMap(accounts());
    for (String subdirectory : List.of(JOURNAL, SNAPSHOTS, HISTORY)) {
      for (Path file : files(Files.createDirectories(folder.resolve(subdirectory)))) {
        Files.delete(file);
      }
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /**
   * Releases the lock, and deletes empty subdirectories created by this instance, which would
   * obstruct a restore.
   */
  @Override
  public void close() throws IOException {
    try (lock) {
      if (isInspectOnly) {
        return;
      }
      deleteScratch();
      for (Path path : createdDirectories) {
        deleteIfEmpty(path);
      }
    }
  }

  private static void deleteIfEmpty(Path path) throws IOException {
    try {
      Files.deleteIfExists(path);
    } catch (DirectoryNotEmptyException e) {
      LOG.debug("keeping {}, which is not empty", path);
    }
  }
}
