package io.meshpay.command.file;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;

/** Durably writes files that only their owner may read. */
public final class PrivateFiles {
  private PrivateFiles() {}

  /**
   * Atomically writes a file and its directory, unless it has this content. Returns whether it
   * wrote.
   */
  public static boolean update(Path file, byte[] content) throws IOException {
    if (Files.isRegularFile(file)
        && Files.size(file) == content.length
        && Arrays.equals(Files.readAllBytes(file), content)) {
      return false;
    }
    createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    Path draft = DurableFiles.draftOf(file);
    Files.deleteIfExists(draft);
    OwnerOnlyFiles.write(draft, content);
    try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    DurableFiles.move(draft, file);
    DurableFiles.forceFolderOf(file);
    return true;
  }

  /** Appends to a file, or creates it. A crash can leave a part of the text. */
  public static void append(Path file, String text) throws IOException {
    boolean isNew = !Files.exists(file);
    try (FileChannel channel =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      DurableFiles.writeAndForce(channel, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
    if (isNew) {
      DurableFiles.forceFolderOf(file);
    }
  }

  private static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectories(Objects.requireNonNull(directory.getParent()));
      try {
        OwnerOnlyFiles.createDirectory(directory);
      } catch (FileAlreadyExistsException e) {
        // The writer of another file may just have created it.
        if (!Files.isDirectory(directory)) {
          throw e;
        }
      }
      DurableFiles.forceFolderOf(directory);
    }
  }
}
