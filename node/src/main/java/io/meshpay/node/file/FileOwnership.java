package io.meshpay.node.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.stream.Stream;

/** Hands files that root has written to the service user, who must be able to use them. */
public final class FileOwnership {
  private FileOwnership() {}

  /**
   * Gives a file, or a directory with its contents, the owner and group of {@code model}. Symbolic
   * links in the directory are not followed.
   *
   * @throws FileSystemException if the owners differ and this process is not root
   */
  public static void copy(Path model, Path to) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(model, PosixFileAttributeView.class);
    if (view == null) {
      return;
    }
    PosixFileAttributes wanted = view.readAttributes();
    try (Stream<Path> files = Files.walk(to)) {
      for (Path file : files.toList()) {
        PosixFileAttributeView own =
            Files.getFileAttributeView(
                file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try {
          if (!own.getOwner().equals(wanted.owner())) {
            own.setOwner(wanted.owner());
            own.setGroup(wanted.group());
          }
        } catch (NoSuchFileException removed) {
          // The running service has renamed or deleted one of its own files.
        }
      }
    }
  }
}
