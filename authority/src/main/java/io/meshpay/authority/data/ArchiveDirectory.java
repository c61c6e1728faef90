package io.meshpay.authority.data;

import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory to which old journal segments are archived. It is opened and locked exclusively
 * only during writes, so its disk can be unmounted in between. The directory must already exist:
 * creating it under an empty mount point would fill the wrong disk.
 *
 * <ul>
 *   <li>{@code archive.toml}: identifies the owner, see {@link ArchiveIdentity};
 *   <li>{@code lock}: locked by the process that writes or audits the archive, and contains its
 *       process id;
 *   <li>the segments, under their original names.
 * </ul>
 */
public final class ArchiveDirectory implements Closeable {
  private static final String WHAT = "archive";
  private static final String SEGMENTS = "[0-9]{20}\\.journal";
  private static final int ID_BYTES = 16;

  private final ArchiveMount mount;
  private final Locked locked;

  private record Locked(DirectoryLock lock, FileDisk segments, ArchiveIdentity identity)
      implements Closeable {
    @Override
    public void close() {
      lock.close();
    }
  }

  private ArchiveDirectory(ArchiveMount mount, Locked locked) {
    this.mount = mount;
    this.locked = locked;
  }

  /**
   * Opens the archive of a data directory. If the data has no archive yet, a directory without
   * segments is initialised as one. Nothing is written if the directory is rejected.
   *
   * @throws ArchiveUnavailableException if the directory is missing, hangs, or is not the archive
   *     used before
   * @throws OperatorException if the directory is inside the data directory, belongs to another
   *     authority, is in use, or never existed
   * @throws IOException if its disk fails
   */
  public static ArchiveDirectory open(ArchiveMount mount, DataDirectory data, DataIdentity owner)
      throws OperatorException, IOException {
    Locked locked = mount.<Locked, OperatorException>call(() -> lock(mount.folder(), data, owner));
    try {
      if (data.archive() == null) {
        data.markers().write(ArchiveIdentity.FILE, locked.identity().toToml());
      }
    } catch (OperatorException | IOException | RuntimeException e) {
      mount.release(locked);
      throw e;
    }
    return new ArchiveDirectory(mount, locked);
  }

  private static Locked lock(Path wanted, DataDirectory data, DataIdentity owner)
      throws OperatorException, IOException {
    try {
      if (isStillToCreate(wanted, data)) {
        DurableFiles.createFolders(wanted);
      }
      Path folder = realPath(wanted, data);
      var _ = find(folder, data.archive(), owner);
      return DirectoryLock.exclusive(folder, WHAT)
          .openOrRelease(lock -> identify(folder, lock, data, owner));
    } catch (AccessDeniedException e) {
      throw new ArchiveUnavailableException(
          "archive " + wanted + ": permission denied: " + e.getMessage());
    }
  }

  private static Locked identify(
      Path folder, DirectoryLock lock, DataDirectory data, DataIdentity owner)
      throws OperatorException, IOException {
    // A killed process may have left a directory entry that was never fsynced.
    DurableFiles.forceFolder(folder);
    ArchiveIdentity found = find(folder, data.archive(), owner);
    if (found == null) {
      found = new ArchiveIdentity(owner, newId());
      DurableFiles.replace(folder.resolve(ArchiveIdentity.FILE), found.toToml());
    }
    return new Locked(lock, FileDisk.existing(folder), found);
  }

  /**
   * Runs the checks of {@link #open} without changing anything.
   *
   * @throws ArchiveUnavailableException if the directory is missing, or is not the archive used
   *     before
   */
  static void preflight(Path wanted, DataDirectory data, DataIdentity owner)
      throws OperatorException, IOException {
    if (isStillToCreate(wanted, data)) {
      return;
    }
    Path folder = realPath(wanted, data);
    var _ = find(folder, data.archive(), owner);
    String lockHolder = DirectoryLock.holder(folder);
    if (lockHolder != null) {
      throw OperatorException.refused(
          "%s %s is in use by process %s".formatted(WHAT, folder, lockHolder));
    }
  }

  /**
   * Returns whether this is the directory of a later epoch that has not used the archive yet. No
   * operator is present when an epoch starts, so the authority creates it.
   *
   * @throws ArchiveUnavailableException if the configured archive is missing, or is an empty mount
   *     point
   */
  private static boolean isStillToCreate(Path wanted, DataDirectory data)
      throws OperatorException, IOException {
    if (Files.isDirectory(wanted)
        || !Files.exists(data.folder().resolve(EpochDirectories.OPENING))
        || data.archive() != null) {
      return false;
    }
    Path archive = EpochDirectories.rootOf(wanted);
    if (!Files.isDirectory(archive)
        || (hasIdentity(EpochDirectories.rootOf(data.folder())) && !hasIdentity(archive))) {
      throw new ArchiveUnavailableException("archive " + archive + " is missing: is it mounted?");
    }
    return true;
  }

  /** Returns whether any epoch in a data directory or an archive has an archive identity. */
  private static boolean hasIdentity(Path root) throws IOException {
    return Stream.concat(
            Stream.of(root), EpochDirectories.laterFolders(DataDirectory.DISK, root).stream())
        .anyMatch(folder -> Files.exists(folder.resolve(ArchiveIdentity.FILE)));
  }

  private static Path realPath(Path wanted, DataDirectory data)
      throws OperatorException, IOException {
    if (!Files.isDirectory(wanted)) {
      if (data.archive() == null) {
        throw OperatorException.configuration(
            "archive %s does not exist: create the directory on the intended disk"
                .formatted(wanted));
      }
      throw new ArchiveUnavailableException("archive " + wanted + " is missing: is it mounted?");
    }
    Path folder = wanted.toRealPath();
    if (data.contains(folder)) {
      throw OperatorException.configuration(
          "archive %s is inside the data directory: use a separate directory".formatted(wanted));
    }
    return folder;
  }

  /**
   * Reads and validates the directory's identity.
   *
   * @param known the archive that the data used before, if any
   * @return null if the directory is unused and may become the archive
   */
  private static @Nullable ArchiveIdentity find(
      Path folder, @Nullable ArchiveIdentity known, DataIdentity owner)
      throws OperatorException, IOException {
    Path file = folder.resolve(ArchiveIdentity.FILE);
    if (!Files.exists(file)) {
      if (known != null) {
        throw new ArchiveUnavailableException(
            "archive %s has no %s, so it is not the archive used before: is it mounted?"
                .formatted(folder, ArchiveIdentity.FILE));
      }
      requireNoSegments(folder);
      return null;
    }
    ArchiveIdentity found = ArchiveIdentity.read(file);
    if (!owner.isSame(found.owner())) {
      throw OperatorException.configuration(
          "cannot use archive %s: %s. Give this authority its own archive"
              .formatted(folder, owner.difference(found.owner())));
    }
    if (known != null && !known.id().equals(found.id())) {
      throw new ArchiveUnavailableException(
          ("archive %s belongs to this authority, but is not the archive used before. To"
                      + " switch to it, stop")
                  .formatted(folder)
              + " the authority and delete archive.toml in its data directory");
    }
    return found;
  }

  private static void requireNoSegments(Path folder) throws OperatorException, IOException {
    try (Stream<Path> files = Files.list(folder)) {
      if (files.anyMatch(file -> String.valueOf(file.getFileName()).matches(SEGMENTS))) {
        throw OperatorException.configuration(
            "cannot use archive %s: it has segments, but no %s to identify their owner"
                .formatted(folder, ArchiveIdentity.FILE));
      }
    }
  }

  private static String newId() {
    byte[] id = new byte[ID_BYTES];
    new SecureRandom().nextBytes(id);
    return HexFormat.of().formatHex(id);
  }

  public Disk segments() {
    return new ArchiveDisk(mount, locked.segments());
  }

  @Override
  public void close() throws IOException {
    mount.release(locked);
  }
}
