package io.meshpay.load.monitor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Lays out a Grafana installation whose server is a shell script. No test runs the real one. */
final class GrafanaStandIn {
  private GrafanaStandIn() {}

  /** Creates a home directory, and returns it. */
  static Path home(Path home) throws IOException {
    Files.createFile(Files.createDirectories(home.resolve("conf")).resolve("defaults.ini"));
    return home;
  }

  /** Creates an executable, and returns it. */
  static Path program(Path directory, String name, String script) throws IOException {
    Path file = Files.createDirectories(directory).resolve(name);
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
