package io.meshpay.state.disk;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.meshpay.protocol.file.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A {@link Disk} backed by a file system directory.
 *
 * <p>Syncs with fdatasync, which also writes the metadata needed to read the data back. New files
 * are filled with zeros instead of being left sparse. With a sparse file, a full disk would be
 * detected only when data is written, and every fsync would have to update the file's block map.
 */
public final class FileDisk implements Disk {
  private final Path directory;
  private final boolean mayBeMissing;

  private FileDisk(Path directory, boolean mayBeMissing) {
    this.directory = directory;
    this.mayBeMissing = mayBeMissing;
  }

  /**
   * Opens a directory for writing, and creates it if necessary (the parent must exist). Also fsyncs
   * it, so that the last changes of a killed process become durable.
   */
  public static FileDisk open(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectory(directory);
    }
    DurableFiles.forceFolderOf(directory);
    DurableFiles.forceFolder(directory);
    return new FileDisk(directory, false);
  }

  /**
   * Opens an existing directory. Never creates it, because its volume may just be unmounted. A
   * writer must fsync it first, as {@link #open} does.
   *
   * @throws NotDirectoryException if the directory does not exist
   */
  public static FileDisk existing(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new NotDirectoryException(directory.toString());
    }
    return new FileDisk(directory, false);
  }

  /** Opens a directory for inspection without modifying it. A missing directory appears empty. */
  public static FileDisk forInspection(Path directory) {
    return new FileDisk(directory, true);
  }

  @Override
  public DiskFile create(String name, long bytes) throws IOException {
    Path path = resolve(name);
    // Otherwise each retry on a full disk would use up the remaining space.
    if (bytes > 0 && !Files.exists(path) && !hasFreeSpace(bytes)) {
      throw new IOException("No space left on device: %d bytes are needed".formatted(bytes));
    }
    FileChannel channel = FileChannel.open(path, READ, WRITE, CREATE_NEW);
    ChannelFile file = new ChannelFile(channel);
    try {
      file.fillWithZeros(bytes);
      channel.force(true);
      DurableFiles.forceFolder(directory);
    } catch (IOException e) {
      discard(file, path, e);
      throw e;
    }
    return file;
  }

  @Override
  public boolean hasFreeSpace(long bytes) {
    // Unlike FileStore, this needs no mount point, which a directory under chroot may not have.
    File store = directory.toFile();
    return store.getUsableSpace() >= bytes || store.getTotalSpace() <= 0;
  }

  private static void discard(ChannelFile file, Path path, IOException cause) {
    try (file) {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return new ChannelFile(FileChannel.open(resolve(name), READ, WRITE));
  }

  @Override
  public ReadableFile openToRead(String name) throws IOException {
    return new ChannelFile(FileChannel.open(resolve(name), READ));
  }

  @Override
  public ReadableFile openUncached(String name) throws IOException {
    try {
      return DirectIoFile.open(resolve(name));
    } catch (IOException notSupported) {
      return openToRead(name);
    }
  }

  @Override
  public void evict(String name) {
    NativeFile.evict(resolve(name).toFile());
  }

  @Override
  public boolean exists(String name) {
    return Files.exists(resolve(name));
  }

  @Override
  public List<String> list() throws IOException {
    if (mayBeMissing && !Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          // Include symbolic links, even dangling links: a file omitted here counts as never
          // written.
          .filter(path -> !Files.isDirectory(path))
          .map(path -> String.valueOf(path.getFileName()))
          .sorted()
          .toList();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    if (Files.deleteIfExists(resolve(name))) {
      DurableFiles.forceFolder(directory);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Path source = resolve(from);
    if (!Files.exists(source)) {
      throw new NoSuchFileException(source.toString());
    }
    Files.move(source, resolve(to), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.forceFolder(directory);
  }

  private Path resolve(String name) {
    FileNames.requireSimple(name);
    return directory.resolve(name);
  }

  @Override
  public String toString() {
    return directory.toString();
  }

  private record ChannelFile(FileChannel channel) implements DiskFile {
    private static final int ZEROS_PER_WRITE = 1 << 15;
    private static final int ZEROS_PER_FSYNC = 1 << 20;

    /**
     * Writes in small pieces, because Linux sizes the page cache's folios by the write that creates
     * them. On ext4, every later write and fsync of a few bytes visits all blocks of its folio.
     */
    @Override
    public void fillWithZeros(long bytes) throws IOException {
      ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(bytes, ZEROS_PER_WRITE));
      long offset = 0;
      while (offset < bytes) {
        zeros.clear().limit((int) Math.min(bytes - offset, zeros.capacity()));
        writeFully(zeros, offset);
        offset += zeros.limit();
        if (offset % ZEROS_PER_FSYNC == 0 || offset == bytes) {
          force();
        }
      }
    }

    @Override
    public long length() throws IOException {
      return channel.size();
    }

    @Override
    public int read(ByteBuffer into, long offset) throws IOException {
      return channel.read(into, offset);
    }

    @Override
    public int write(ByteBuffer from, long offset) throws IOException {
      return channel.write(from, offset);
    }

    @Override
    public void truncate(long bytes) throws IOException {
      channel.truncate(bytes);
    }

    @Override
    public void force() throws IOException {
      channel.force(false);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
