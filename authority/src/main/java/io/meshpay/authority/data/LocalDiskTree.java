package io.meshpay.authority.data;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.meshpay.core.data.DiskTree;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machine's file system. */
final class LocalDiskTree implements DiskTree {
  @Override
  public Disk folder(Path folder) {
    return FileDisk.forInspection(folder);
  }

  @Override
  public void createFolders(Path folder) throws IOException {
    DurableFiles.createFolders(folder);
  }

  @Override
  public List<String> entries(Path folder) throws IOException {
    try (Stream<Path> paths = Files.isDirectory(folder) ? Files.list(folder) : Stream.empty()) {
      return paths.map(path -> String.valueOf(path.getFileName())).toList();
    }
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public boolean isFile(Path path) {
    return Files.isRegularFile(path);
  }

  @Override
  public Path target(Path file) {
    return DurableFiles.target(file);
  }

  @Override
  public boolean isSameFile(Path first, Path second) throws IOException {
    return Files.isSameFile(first, second);
  }

  @Override
  public byte[] read(Path file) throws IOException {
    return Files.readAllBytes(file);
  }

  @Override
  public void replace(Path file, byte[] content) throws IOException {
    DurableFiles.replace(file, content);
  }

  @Override
  public void reserve(Path file) throws IOException {
    DurableFiles.keepRoom(file);
  }

  @Override
  public @Nullable LockedFile tryLock(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE);
    boolean isOurs = false;
    try {
      isOurs = tryLock(channel);
      return isOurs ? new LockedChannel(file, channel) : null;
    } finally {
      if (!isOurs) {
        channel.close();
      }
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // Another authority in this process has the lock.
    }
  }

  @Override
  public boolean isLocked(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, WRITE)) {
      return !tryLock(channel);
    }
  }

  private record LockedChannel(Path file, FileChannel channel) implements LockedFile {
    @Override
    public byte[] read() throws IOException {
      return Channels.newInputStream(channel.position(0)).readAllBytes();
    }

    @Override
    public void write(byte[] content) throws IOException {
      DurableFiles.writeAndForce(channel, ByteBuffer.wrap(content));
      DurableFiles.forceFolderOf(file);
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
