package io.meshpay.system.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.system.harness.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the launcher and JVM add nothing to a command's standard output, which scripts parse.
 */
final class LauncherIT {
  private static final Path LAUNCHER = Launcher.ROOT.resolve("meshpay");

  @TempDir private Path folder;

  private String version(String command) throws Exception {
    Process process =
        new ProcessBuilder(LAUNCHER.toString(), command, "--version")
            .redirectError(folder.resolve("err").toFile())
            .start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(1, TimeUnit.MINUTES));
    assertEquals(0, process.exitValue(), this::err);
    return out;
  }

  private String err() {
    try {
      return Files.readString(folder.resolve("err"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"bench", "demo", "wallet"})
  void jvmPrintsNoWarnings(String command) throws Exception {
    assertTrue(version(command).startsWith("MeshPay "));
    assertEquals("", err());
  }

  /** An authority uses the incubating Vector API, about which the JVM warns on stderr. */
  @Test
  void authorityStdoutHasNoJvmWarnings() throws Exception {
    assertTrue(version("authority").startsWith("MeshPay "));
  }
}
