package io.meshpay.site.setup.install;

import io.meshpay.command.file.OwnerOnlyFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The directory or disk that holds backups. A disk is mounted only while it is in use, so that it
 * survives a power cut and can be unplugged. Backups are numbered, because the clock may be wrong.
 */
final class BackupPlace implements AutoCloseable {
  static final String DIRECTORY_PREFIX = "meshpay-backups-";
  private static final String NAME = "backup-\\d{8}\\.zip";

  /** The group is the pool, whose disks its datasets share. */
  private static final String ZFS_DATASET = "^([^/:]+)/.*";

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final LinuxHost host;
  private final Path root;
  private final boolean isMounted;

  private BackupPlace(LinuxHost host, Path root, boolean isMounted) {
    this.host = host;
    this.root = root;
    this.isMounted = isMounted;
  }

  /** Opens a directory, or mounts a device. The caller holds the host's lock. */
  static BackupPlace open(LinuxHost host, Path place) throws IOException {
    if (!place.startsWith("/dev") || Files.isDirectory(place) || Files.isRegularFile(place)) {
      return new BackupPlace(host, place, false);
    }
    if (!Files.exists(place)) {
      throw new IOException(
          place.startsWith("/dev/disk/by-label")
              ? "the backup disk is missing; plug in a USB disk with the name "
                  + place.getFileName()
              : "the backup disk " + place + " is missing; plug it in");
    }
    // FAT has no permissions, so a private parent keeps other users out.
    Path parent = host.path("/run/meshpay-backup");
    if (!Files.exists(parent)) {
      OwnerOnlyFiles.createDirectory(parent);
    }
    Path mountPoint = Files.createDirectories(parent.resolve("disk"));
    if (RemovableDisk.isOtherFileSystem(mountPoint, parent)) {
      host.run("umount", mountPoint); // Left behind by a command that was killed.
    }
    host.run("mount", "-o", "nodev,noexec,nosuid", place, mountPoint);
    return new BackupPlace(host, mountPoint, true);
  }

  /** Opens the place for new backups, whose disk may appear late after a boot. */
  static BackupPlace await(LinuxHost host, Path place, Duration timeout) throws IOException {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      try {
        RemovableDisk.requireMounted(place);
        return open(host, place);
      } catch (IOException e) {
        if (System.nanoTime() - deadlineNanos >= 0) {
          throw e;
        }
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  Path root() {
    return root;
  }

  /**
   * Returns whether the backups survive both the loss and the rollback of the machine's own disk.
   * Another partition or logical volume of that disk does not, and nor does memory.
   */
  boolean isOnOtherDevice() throws IOException {
    List<String> devices = devicesOf(root);
    return !devices.contains("tmpfs") && Collections.disjoint(devices, devicesOf(host.data()));
  }

  /** Returns the source of a path's file system, and the block devices beneath it. */
  private List<String> devicesOf(Path path) throws IOException {
    Path existing = path.toAbsolutePath();
    while (!Files.exists(existing)) {
      existing = existing.resolve("..").normalize();
    }
    // The last line is the mount that hides the others.
    String source =
        host.run("findmnt", "--noheadings", "--nofsroot", "--output=SOURCE", "--target", existing)
            .replaceFirst("(?s).*\n", "");
    // It fails for a file system without a block device, such as NFS.
    LinuxHost.Exit beneath =
        host.programs()
            .run(List.of("lsblk", "--noheadings", "--inverse", "--raw", "--output=KNAME", source));
    return Stream.concat(
            Stream.of(source.replaceFirst(ZFS_DATASET, "$1")),
            beneath.code() == 0 ? beneath.output().lines() : Stream.empty())
        .toList();
  }

  Path directoryOf(String siteId) {
    return root.resolve(DIRECTORY_PREFIX + siteId.substring(0, 8));
  }

  /** Returns the backups in a site's directory, oldest first. */
  static List<Path> backups(Path directory) throws IOException {
    return LinuxHost.list(directory).stream()
        .filter(file -> String.valueOf(file.getFileName()).matches(NAME))
        .toList();
  }

  static long numberOf(Path backup) {
    return Long.parseLong(String.valueOf(backup.getFileName()).replaceAll("\\D", ""));
  }

  @Override
  public void close() throws IOException {
    if (isMounted) {
      host.run("umount", root);
    }
  }
}
