package io.meshpay.command.file;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;

/** Replaces files that only their owner may read, atomically and durably. */
public final class PrivateFiles {
  private PrivateFiles() {}

  /** Writes a file and its directory, unless it has this content. Returns whether it wrote. */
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

  private static void createDirectories(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      createDirectories(Objects.requireNonNull(directory.getParent()));
      OwnerOnlyFiles.createDirectory(directory);
      DurableFiles.forceFolderOf(directory);
    }
  }
}
