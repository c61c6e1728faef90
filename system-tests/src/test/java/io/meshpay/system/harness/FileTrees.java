package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Copies, deletes and edits the files of stopped servers. */
public final class FileTrees {
  private FileTrees() {}

  /** Returns a file or directory and all that it contains, sorted; nothing if it is missing. */
  public static List<Path> walk(Path root) throws IOException {
    try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
      return files.sorted().toList();
    }
  }

  /** Replaces a file or directory by a copy of another. */
  public static void copy(Path from, Path to) throws IOException {
    delete(to);
    for (Path file : walk(from)) {
      Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  public static void delete(Path root) throws IOException {
    for (Path file : walk(root).reversed()) {
      Files.delete(file);
    }
  }

  /** Returns a hash of every file, except the locks, which record the last process. */
  public static Map<Path, Integer> hashes(Path root) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    for (Path file : walk(root)) {
      if (Files.isRegularFile(file) && !file.endsWith("lock") && !file.endsWith("in-use")) {
        CRC32C hash = new CRC32C();
        hash.update(Files.readAllBytes(file));
        hashes.put(root.relativize(file), (int) hash.getValue());
      }
    }
    return hashes;
  }

  /** Changes the first setting with this key in a TOML file. */
  public static void set(Path toml, String key, Object value) throws IOException {
    Matcher setting = Pattern.compile("(?m)^" + key + " = .*").matcher(Files.readString(toml));
    assertTrue(setting.find(), () -> toml + " has no setting " + key);
    Files.writeString(toml, setting.replaceFirst(Matcher.quoteReplacement(key + " = " + value)));
  }
}
