package io.meshpay.site.desk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Excludes other commands from the read-modify-write of a file. The lock is on a sibling, because
 * the file itself is replaced by a rename. Readers need no lock.
 */
public final class EditLock implements AutoCloseable {
  private final FileChannel channel;

  private EditLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Waits until no other process edits {@code file}. */
  public static EditLock acquire(Path file) throws IOException {
    Path lock = file.resolveSibling(file.getFileName() + ".lock");
    FileChannel channel =
        FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      var _ = channel.lock();
      return new EditLock(channel);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
