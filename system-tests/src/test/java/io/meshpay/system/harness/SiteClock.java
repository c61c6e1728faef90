package io.meshpay.system.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The wall clock of a site, which is the real one until it is set. Embedded authorities read it
 * directly. Processes that start after it was first set follow it within two seconds, through
 * libfaketime. Embedded gateways, web nodes and commands keep the real time.
 */
final class SiteClock {
  private final Path file;
  private volatile long offsetSeconds;

  SiteClock(Path file) {
    this.file = file;
  }

  Instant now() {
    return Instant.now().plusSeconds(offsetSeconds);
  }

  long micros() {
    return System.currentTimeMillis() * 1_000 + offsetSeconds * 1_000_000;
  }

  void set(Instant time) throws IOException {
    offsetSeconds = Duration.between(Instant.now(), time).toSeconds();
    Path draft =
        Files.writeString(file.resolveSibling("clock.draft"), "%+d".formatted(offsetSeconds));
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** The variables are those of libfaketime's README, sections 2 and 4. */
  Map<String, String> environment() throws IOException {
    if (!Files.exists(file)) {
      return Map.of();
    }
    return Map.of(
        "LD_PRELOAD", libfaketime().toString(),
        "FAKETIME_TIMESTAMP_FILE", file.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0",
        "NO_FAKE_STAT", "1");
  }

  private static Path libfaketime() throws IOException {
    try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
      return directories
          .map(each -> each.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new IOException("install the Debian package libfaketime"));
    }
  }
}
