package io.meshpay.authority;

import io.meshpay.authority.data.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the journal's files in a data directory. */
public final class JournalFiles {
  private JournalFiles() {}

  /** Returns the segments, oldest first. */
  public static List<Path> segments(Path data) {
    try (Stream<Path> files = Files.list(data.resolve(DataDirectory.JOURNAL))) {
      return files.filter(file -> file.toString().endsWith(".journal")).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
