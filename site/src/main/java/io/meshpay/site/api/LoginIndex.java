package io.meshpay.site.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks up login codes in a file. It reads the file only after a change, so wrong logins cost
 * almost nothing. Thread-safe.
 */
public final class LoginIndex {
  /** Reads the file. */
  @FunctionalInterface
  public interface Loader {
    Map<String, String> namesByHash() throws IOException;
  }

  private record Snapshot(List<?> fileVersion, Map<String, String> namesByHash) {}

  private final Path file;
  private final Loader loader;
  private volatile Snapshot snapshot = new Snapshot(List.of(), Map.of());

  public LoginIndex(Path file, Loader loader) {
    this.file = file;
    this.loader = loader;
  }

  /** Returns the name that has this login code, or null. */
  public @Nullable String nameOf(String code) throws IOException {
    List<?> version = versionOf(file);
    if (version.isEmpty()) {
      return null;
    }
    Snapshot known = snapshot;
    if (!known.fileVersion().equals(version)) {
      known = new Snapshot(version, loader.namesByHash());
      snapshot = known;
    }
    // Comparing hashes in variable time reveals nothing about a code.
    return known.namesByHash().get(LoginCodes.hash(code));
  }

  /** Returns a value that changes whenever a file does, and that is empty if there is none. */
  public static List<?> versionOf(Path file) throws IOException {
    try {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return Arrays.asList(now.fileKey(), now.lastModifiedTime(), now.size());
    } catch (NoSuchFileException _) {
      return List.of();
    }
  }
}
