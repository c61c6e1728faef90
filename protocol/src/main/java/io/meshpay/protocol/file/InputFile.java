package io.meshpay.protocol.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads user-specified files with a size limit, and with errors that include the file name. */
public final class InputFile {
  private InputFile() {}

  /** Reads a whole file, and refuses one of more than {@code bytesMax} bytes. */
  public static byte[] readWhole(Path file, int bytesMax) throws IOException {
    byte[] bytes = read(file, bytesMax + 1);
    if (bytes.length > bytesMax) {
      throw new FileSystemException(
          file.toString(), null, "it is larger than the limit of " + bytesMax + " bytes");
    }
    return bytes;
  }

  /**
   * Reads at most {@code bytesMax} bytes from the start of a file, so the caller must detect a
   * longer one. The limit applies while reading, because devices and pipes have no size to check
   * beforehand.
   */
  public static byte[] read(Path file, int bytesMax) throws IOException {
    requireNoFolder(file);
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(bytesMax);
    }
  }

  /**
   * Rejects a directory with an error that names it. Reading it would fail with "Is a directory"
   * and no name.
   */
  public static void requireNoFolder(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new FileSystemException(file.toString(), null, "is a directory");
    }
  }
}
