package io.meshpay.state.disk;

import static java.nio.file.StandardOpenOption.READ;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Reads a file with O_DIRECT, bypassing the page cache (see "Notes" in the open(2) manual page).
 * The kernel writes out dirty pages before the read.
 */
final class DirectIoFile implements ReadableFile {
  private static final int CHUNK_BYTES = 1 << 20;

  /** Direct reads must be block-aligned on disk and in memory; no common disk has larger blocks. */
  private static final int BLOCK_BYTES_MIN = 4096;

  private final FileChannel channel;
  private final int blockBytes;

  /** Grows with the reads, so that reading a header does not allocate a whole chunk. */
  private ByteBuffer chunk = ByteBuffer.allocate(0);

  private DirectIoFile(FileChannel channel, int blockBytes) {
    this.channel = channel;
    this.blockBytes = blockBytes;
  }

  /**
   * Opens a file.
   *
   * @throws IOException also if the file system does not support direct I/O, as is the case for
   *     some in-memory file systems
   */
  static DirectIoFile open(Path path) throws IOException {
    int blockBytes = (int) Math.max(BLOCK_BYTES_MIN, Files.getFileStore(path).getBlockSize());
    try {
      return new DirectIoFile(FileChannel.open(path, READ, direct()), blockBytes);
    } catch (UnsupportedOperationException | ClassNotFoundException e) {
      throw new IOException(e);
    }
  }

  /**
   * Looks up the JDK-specific option by reflection, because it is unsupported API and javac warns
   * about direct references.
   */
  private static OpenOption direct() throws ClassNotFoundException {
    return Stream.of(Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants())
        .filter(option -> option.toString().equals("DIRECT"))
        .map(OpenOption.class::cast)
        .findFirst()
        .orElseThrow(ClassNotFoundException::new);
  }

  @Override
  public long length() throws IOException {
    return channel.size();
  }

  @Override
  public synchronized int read(ByteBuffer into, long offset) throws IOException {
    int before = (int) (offset % blockBytes);
    int wanted = Math.min(CHUNK_BYTES, before + into.remaining());
    int aligned = Math.max(1, Math.ceilDiv(wanted, blockBytes)) * blockBytes;
    if (aligned > chunk.capacity()) {
      chunk = ByteBuffer.allocateDirect(aligned + blockBytes).alignedSlice(blockBytes);
    }
    chunk.clear().limit(aligned);
    int count = Math.min(channel.read(chunk, offset - before), wanted) - before;
    if (count <= 0) {
      return into.hasRemaining() ? -1 : 0;
    }
    into.put(into.position(), chunk, before, count).position(into.position() + count);
    return count;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
