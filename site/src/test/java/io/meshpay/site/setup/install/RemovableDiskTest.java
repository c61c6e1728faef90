package io.meshpay.site.setup.install;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RemovableDiskTest {
  @Test
  void anEmptyMountPointIsRefusedAlsoThroughALink(@TempDir Path directory) throws IOException {
    Path mountPoint = Path.of("/media");
    assumeTrue(
        Files.isDirectory(mountPoint)
            && !RemovableDisk.isOtherFileSystem(mountPoint, Path.of("/")));
    Path link = Files.createSymbolicLink(directory.resolve("usb"), mountPoint);

    for (Path each : List.of(mountPoint, link, mountPoint.resolve("no such disk"))) {
      assertEquals(
          "no disk is mounted at " + each + "; plug it in and mount it",
          assertThrows(IOException.class, () -> RemovableDisk.requireMounted(each)).getMessage());
    }
    assertDoesNotThrow(() -> RemovableDisk.requireMounted(directory));
  }
}
