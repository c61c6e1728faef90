package io.meshpay.authority.data;

import io.meshpay.node.file.DirectoryLock;
import io.meshpay.node.run.OperatorException;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Read-only access to an authority's journal archive, under a shared lock that keeps writers out.
 */
record OfflineArchive(DirectoryLock lock, ReadableDisk segments) implements AutoCloseable {
  /**
   * Opens an archive.
   *
   * @throws OperatorException if the directory is not this authority's archive, or is being written
   *     to
   */
  static OfflineArchive open(Path wanted, DataIdentity owner)
      throws OperatorException, IOException {
    Path file = wanted.resolve(ArchiveIdentity.FILE);
    if (!Files.exists(file)) {
      throw OperatorException.configuration(
          "archive %s has no %s to identify its owner".formatted(wanted, ArchiveIdentity.FILE));
    }
    ArchiveIdentity found = ArchiveIdentity.read(file);
    if (!owner.isSame(found.owner())) {
      throw OperatorException.configuration(
          "archive %s: %s".formatted(wanted, owner.difference(found.owner())));
    }
    Path folder = wanted.toRealPath();
    return DirectoryLock.shared(folder, "archive")
        .openOrRelease(lock -> new OfflineArchive(lock, FileDisk.existing(folder)));
  }

  @Override
  public void close() {
    lock.close();
  }
}
