package io.meshpay.cluster.transfer;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.run.OperatorException;
import io.meshpay.testing.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileChecksumsTest {
  @TempDir Path folder;
  private ReplicaDirectory directory;
  private FileChecksums checksums;
  private Path ballot;
  private Path stopped;

  @BeforeEach
  void createFiles() throws Exception {
    directory = new ReplicaDirectory(folder, 0);
    Files.createDirectories(directory.files());
    ballot = Files.writeString(directory.files().resolve("1-ballot"), "promise");
    stopped = Files.createFile(directory.files().resolve("stopped"));
    checksums = new FileChecksums(directory);
    checksums.update();
  }

  @Test
  void aLostStopOrPromiseIsRefused() throws Exception {
    for (String damaged : new String[] {"promisd", "promis", ""}) {
      Files.writeString(ballot, damaged);
      assertRefused(ballot);
    }
    Files.writeString(ballot, "promise");
    Files.delete(stopped);
    assertRefused(stopped);
  }

  @Test
  void aCrashBeforeTheNextCheckpointIsNoDamage() throws Exception {
    checksums.change("1-ballot", 7, () -> Files.writeString(ballot, "d", APPEND));
    assertDoesNotThrow(() -> new FileChecksums(directory));
    checksums.change("1-ballot", -1, () -> Files.writeString(ballot, "seal"));
    assertDoesNotThrow(() -> new FileChecksums(directory));
    checksums.change("stopped", -2, () -> Files.delete(stopped));
    assertDoesNotThrow(() -> new FileChecksums(directory));

    checksums.update();
    assertDoesNotThrow(() -> new FileChecksums(directory));
    Files.writeString(ballot, "promise");
    assertRefused(ballot);
  }

  @Test
  void aDamagedListIsWrittenAnew() throws Exception {
    Path list = directory.folder().resolve("checksums");
    byte[] valid = Files.readAllBytes(list);
    Random random = Seed.random();
    for (int i = 0; i < 300 * Seed.ROUNDS; i++) {
      byte[] bytes =
          Arrays.copyOf(
              valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(valid.length));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      Files.write(list, bytes);
      checksums = new FileChecksums(directory);
    }
    checksums.update();
    Files.delete(stopped);
    assertRefused(stopped);
  }

  private void assertRefused(Path file) {
    String message =
        String.valueOf(
            assertThrows(OperatorException.class, () -> new FileChecksums(directory)).getMessage());
    assertTrue(message.startsWith(file + " is missing or corrupt"), message);
  }
}
