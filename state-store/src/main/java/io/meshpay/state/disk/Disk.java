package io.meshpay.state.disk;

import java.io.IOException;

/**
 * A directory of files with explicit durability guarantees. Creating, renaming or deleting a file
 * is durable when the call returns; file contents are durable after {@link DiskFile#force}. A crash
 * during a call may or may not apply it. A file system that cannot write its own journal rejects
 * all further changes, so directory operations, unlike file writes, never succeed out of order.
 *
 * <p>File names are simple: letters, digits, '.', '-' and '_', not starting with a dot. An {@link
 * IOException} means that the disk is full or has failed; after a failed write or fsync, the
 * contents on disk are unknown.
 */
public interface Disk extends ReadableDisk {
  /**
   * Creates a zero-filled, fsynced file, so that a full disk is detected now and not at a later
   * write.
   *
   * @param bytes the file length, 0 or more
   * @throws java.nio.file.FileAlreadyExistsException if the file exists
   * @throws IOException also if there is no space; the partial file is then deleted if possible
   */
  DiskFile create(String name, long bytes) throws IOException;

  /**
   * Opens a file for reading and writing.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  DiskFile open(String name) throws IOException;

  /**
   * Opens a file for reading, bypassing the page cache. After a failed fsync, the cache may show
   * data that is not on disk until the machine restarts; see {@link io.meshpay.state.journal}.
   * Falls back to a normal read where bypassing is unsupported.
   *
   * @throws java.nio.file.NoSuchFileException if the file does not exist
   */
  default ReadableFile openUncached(String name) throws IOException {
    return openToRead(name);
  }

  /**
   * Returns whether the given number of bytes is free, as a hint for optional writes. Other writers
   * may use the space at any time. Returns true if free space is unknown.
   */
  default boolean hasFreeSpace(long bytes) throws IOException {
    return true;
  }

  /** Hints that a file will not be read soon, so that its cached pages can be reused. */
  default void evict(String name) {}

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /**
   * Atomically renames a file, replacing any file with the target name. A new name may need
   * directory space, so the call can fail on a full disk; nothing has changed in that case.
   */
  void rename(String from, String to) throws IOException;
}
