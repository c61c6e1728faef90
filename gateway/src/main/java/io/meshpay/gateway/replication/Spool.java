package io.meshpay.gateway.replication;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pieces of a transfer until they are needed. All but the first megabyte go to a file
 * without a name, so that the heap is bounded and a crash leaves nothing behind. Not thread-safe.
 */
final class Spool implements Closeable {
  private static final int HEAP_BYTES_MAX = 1 << 20;

  /** Reads a piece again, while the spool is open. */
  @FunctionalInterface
  interface Piece {
    byte[] read() throws IOException;
  }

  private final Path directory;
  private @Nullable RandomAccessFile file;
  private long bytes;

  Spool(Path directory) {
    this.directory = directory;
  }

  Piece add(byte[] piece) throws IOException {
    int length = piece.length;
    bytes += length;
    if (bytes <= HEAP_BYTES_MAX) {
      return () -> piece;
    }
    if (file == null) {
      Path name = Files.createTempFile(directory, "spool", null);
      file = new RandomAccessFile(name.toFile(), "rw");
      Files.delete(name);
    }
    RandomAccessFile stored = file;
    long offset = stored.length();
    stored.seek(offset);
    stored.write(piece);
    return () -> {
      byte[] copy = new byte[length];
      stored.seek(offset);
      stored.readFully(copy);
      return copy;
    };
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
