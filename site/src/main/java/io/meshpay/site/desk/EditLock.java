package io.meshpay.site.desk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Excludes other commands from the read-modify-write of a file. The lock is on a sibling, because
 * the file itself is replaced by a rename. Readers need no lock.
 */
public final class EditLock {
  private EditLock() {}

  /** Waits until no other process edits {@code file}. Closing the result releases the lock. */
  public static Closeable acquire(Path file) throws IOException {
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      var _ = channel.lock();
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }
}
