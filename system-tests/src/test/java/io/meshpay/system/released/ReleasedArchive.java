package io.meshpay.system.released;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Unpacks the data that a released version wrote. */
public final class ReleasedArchive {
  private ReleasedArchive() {}

  /** Unpacks a ZIP file from the directory of a version. */
  public static void unpack(String version, String name, Path into) throws IOException {
    String resource = "/released/" + version + "/" + name;
    unpack(
        Objects.requireNonNull(ReleasedArchive.class.getResourceAsStream(resource), resource),
        into);
  }

  /** Unpacks a ZIP file, and closes the stream. */
  static void unpack(InputStream packed, Path into) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(packed)) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = into.resolve(entry.getName());
        Files.createDirectories(entry.isDirectory() ? file : file.resolveSibling(""));
        if (!entry.isDirectory()) {
          Files.copy(zip, file);
          // Keys and passphrases are refused if others can read them.
          Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
      }
    }
  }
}
