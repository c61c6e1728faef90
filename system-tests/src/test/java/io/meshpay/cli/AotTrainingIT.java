package io.meshpay.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.committee.local.LocalCommittee;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the AOT training run reports whether its commands succeeded, which decides whether
 * their cache is kept.
 */
final class AotTrainingIT {
  @TempDir private Path folder;

  @BeforeAll
  static void launch() {
    Launcher.emulate();
  }

  @Test
  void commandsAndArchiveFailIndependently() throws Exception {
    LocalCommittee.Size size = new LocalCommittee.Size(1, 2, 100);
    try (LocalCommittee committee =
        LocalCommittee.start(folder.resolve("committee"), size, Commands.SILENT)) {
      assertTrue(
          AotTraining.isDone(use -> {
            use.of(committee);
            throw new IOException("the authority was killed while it wrote");
          }));
      // The commands fail this time, because the wallet to create already exists.
      boolean[] isArchived = new boolean[1];
      assertFalse(
          AotTraining.isDone(use -> {
            use.of(committee);
            isArchived[0] = true;
          }));
      assertTrue(isArchived[0], "the archive is made all the same");
    }
    assertFalse(AotTraining.isDone(_ -> {}), "without a committee nothing was called");
  }
}
