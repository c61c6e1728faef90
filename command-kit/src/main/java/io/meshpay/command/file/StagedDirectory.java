package io.meshpay.command.file;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates a directory atomically: files are written to a temporary sibling, which is then renamed.
 * The destination may already exist if it is empty.
 */
public final class StagedDirectory implements AutoCloseable {
  private final Path destination;
  private final Path draft;
  private boolean isPublished;

  private StagedDirectory(Path destination, Path draft) {
    this.destination = destination;
    this.draft = draft;
  }

  /**
   * Creates the staging directory.
   *
   * @throws FileAlreadyExistsException if the destination is a file or a non-empty directory
   */
  public static StagedDirectory at(Path destination) throws IOException {
    requireFree(destination);
    Path absolute = DurableFiles.target(destination).toAbsolutePath().normalize();
    Path parent = absolute.getParent();
    if (parent == null) {
      throw new FileAlreadyExistsException(destination.toString());
    }
    Files.createDirectories(parent);
    Path draft = Files.createTempDirectory(parent, "." + absolute.getFileName() + ".");
    return new StagedDirectory(absolute, draft);
  }

  /** Returns the staging directory to write into. */
  public Path draft() {
    return draft;
  }

  /** Renames the staging directory to the destination, with the default directory permissions. */
  public void publish() throws IOException {
    requireFree(destination);
    // A temporary directory is owner-only; secret files inside have their own permissions.
    Files.setPosixFilePermissions(draft, defaultPermissions());
    try {
      Files.move(draft, destination, StandardCopyOption.ATOMIC_MOVE);
    } catch (DirectoryNotEmptyException e) {
      throw new FileAlreadyExistsException(destination.toString());
    }
    isPublished = true;
  }

  private java.util.Set<java.nio.file.attribute.PosixFilePermission> defaultPermissions()
      throws IOException {
    Path probe = Files.createDirectory(draft.resolve(".probe"));
    try {
      return Files.getPosixFilePermissions(probe);
    } finally {
      Files.delete(probe);
    }
  }

  /**
   * Checks that the destination is unused.
   *
   * @throws FileAlreadyExistsException if it is a file or a non-empty directory
   */
  public static void requireFree(Path destination) throws IOException {
    if (!Files.exists(destination)) {
      return;
    }
    if (!Files.isDirectory(destination)) {
      throw new FileAlreadyExistsException(destination.toString());
    }
    try (Stream<Path> content = Files.list(destination)) {
      if (content.findAny().isPresent()) {
        throw new FileAlreadyExistsException(destination + ", and is not empty");
      }
    }
  }

  /** Deletes the staging directory unless it was published. */
  @Override
  public void close() throws IOException {
    if (!isPublished) {
      deleteTree(draft);
    }
  }

  /** Deletes a directory recursively, if it exists. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.delete(folder);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
