package io.meshpay.cluster.setup;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.stream.Stream;

/** Operations on files and directory trees. Copies are fsynced, and keep files' permissions. */
final class FileTrees {
  private FileTrees() {}

  static void copyIfExists(Path source, Path target) throws IOException {
    if (Files.exists(source)) {
      copy(source, target);
    }
  }

  /** Copies a file or a tree. Symbolic links are followed, because the copy leaves this host. */
  static void copy(Path source, Path target) throws IOException {
    DurableFiles.createFolders(Objects.requireNonNull(target.toAbsolutePath().getParent()));
    if (Files.isDirectory(source)) {
      Files.createDirectory(target);
      try (Stream<Path> children = Files.list(source)) {
        for (Path child : children.toList()) {
          copy(child, target.resolve(String.valueOf(child.getFileName())));
        }
      }
    } else {
      Files.copy(source, target);
      try (FileChannel copy = FileChannel.open(target, StandardOpenOption.READ)) {
        copy.force(true);
      }
    }
    DurableFiles.forceFolderOf(target);
  }

  /** Creates a directory that only its owner can enter. */
  static void createOwnerOnly(Path folder) throws IOException {
    Files.createDirectory(folder);
    if (folder.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwx------"));
    }
  }

  /** Requires that the path of a {@code --dir} option does not exist, or is an empty directory. */
  static void requireFree(Path folder) throws OperatorException, IOException {
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      try (Stream<Path> children = Files.list(folder)) {
        if (children.findAny().isPresent()) {
          throw OperatorException.configuration(
              "directory %s is not empty; choose another --dir".formatted(folder));
        }
      }
    } else if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw OperatorException.configuration(
          "%s exists and is not a directory; choose another --dir".formatted(folder));
    }
  }

  /** Returns the size of a file or a tree, or 0 if it does not exist. */
  static long bytes(Path source) throws IOException {
    if (!Files.exists(source)) {
      return 0;
    }
    long bytes = 0;
    try (Stream<Path> files = Files.walk(source, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        bytes += Files.size(file);
      }
    }
    return bytes;
  }
}
