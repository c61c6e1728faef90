package io.meshpay.site.setup.install;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tells a mounted disk from its empty mount point, which belongs to the machine's own disk. */
public final class RemovableDisk {
  /** Where people and udisks mount disks (hier(7); udisks uses /run/media on some systems). */
  private static final List<String> MOUNT_PARENTS = List.of("/media", "/mnt", "/run/media");

  private RemovableDisk() {}

  /** Refuses a directory that is named like a mounted disk, but is not on one. */
  public static void requireMounted(Path directory) throws IOException {
    Path real = Files.exists(directory) ? directory.toRealPath() : directory.toAbsolutePath();
    for (String parent : MOUNT_PARENTS) {
      if (real.startsWith(parent)
          && !(Files.isDirectory(real) && isOtherFileSystem(real, Path.of(parent, "..")))) {
        throw new IOException("no disk is mounted at " + directory + "; plug it in and mount it");
      }
    }
  }

  static boolean isOtherFileSystem(Path one, Path other) throws IOException {
    return !Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
  }
}
