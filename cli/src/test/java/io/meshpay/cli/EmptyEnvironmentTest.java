package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher with no environment variables, as services and cron jobs may run it. */
@Tag("system")
final class EmptyEnvironmentTest {
  @TempDir private Path folder;

  @Test
  void launcherRunsWithEmptyEnvironment() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/env")), "no env here");
    Path launcher = InstalledCopy.in(Files.createDirectory(folder.resolve("install")));
    Path wallet = folder.resolve("Z\u00fcrich.wallet");
    ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "wallet", "create", "--wallet", wallet.toString());
    builder.environment().clear();
    Process process = builder.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
    assertTrue(said.startsWith("mp1"), said);
    assertTrue(Files.exists(wallet), said);
  }
}
