package io.meshpay.load.machine;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class FreeSpaceTest {
  @Test
  void tmpfsGetsAtMostHalfOfTheMemory() throws Exception {
    Path shared = Path.of("/dev/shm");
    assumeTrue(Files.isDirectory(shared) && Files.getFileStore(shared).type().equals("tmpfs"));
    FreeSpace free = FreeSpace.of(Files.getFileStore(shared));
    assertTrue(free.bytes() <= MachineInfo.current().memoryBytes() / 2, free.toString());
    assertTrue(free.explanation().contains("tmpfs"), free.toString());
  }
}
