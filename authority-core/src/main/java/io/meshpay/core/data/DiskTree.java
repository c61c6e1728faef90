package io.meshpay.core.data;

import io.meshpay.state.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The disk port for a tree of directories, each of which is a {@link Disk}. A path is only a name
 * in the tree. Every change is durable when its method returns, unless the method says otherwise.
 */
public interface DiskTree {
  /** A file that this process has locked. Closing it releases the lock. */
  interface LockedFile extends Closeable {
    byte[] read() throws IOException;

    /** Overwrites the file in place, from its start. A crash may tear the write. */
    void write(byte[] content) throws IOException;
  }

  /** Returns a directory without creating it. A missing directory appears empty. */
  Disk folder(Path folder);

  /** Creates a directory and its missing parents. */
  void createFolders(Path folder) throws IOException;

  /** Returns the names in a directory, including subdirectories; none if it does not exist. */
  List<String> entries(Path folder) throws IOException;

  /** Returns whether a file or a directory exists. */
  boolean exists(Path path);

  boolean isFile(Path path);

  /** Follows symbolic links. The result need not exist. */
  Path target(Path file);

  boolean isSameFile(Path first, Path second) throws IOException;

  byte[] read(Path file) throws IOException;

  /** Atomically creates or replaces a file, by renaming its draft. */
  void replace(Path file, byte[] content) throws IOException;

  default void replace(Path file, String text) throws IOException {
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Creates a small file's draft, not durably, so that {@link #replace} works on a full disk. */
  void reserve(Path file) throws IOException;

  /** Creates a file if necessary and locks it. Returns null if it is already locked. */
  @Nullable LockedFile tryLock(Path file) throws IOException;

  /** Returns whether an existing file is locked. */
  boolean isLocked(Path file) throws IOException;
}
