package io.meshpay.authority;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A small ext4 file system on a loop device, which tests can fill or break. */
final class LoopDisk {
  private static final int CHUNK_BYTES = 4096;

  private final Path image;
  final Path folder;

  private LoopDisk(Path image, Path folder) {
    this.image = image;
    this.folder = folder;
  }

  /** Creates and mounts the file system. Skips the test if privileges or tools are missing. */
  static LoopDisk make(Path temporary, int mebibytes) throws IOException, InterruptedException {
    Path image = temporary.resolve("disk.ext4");
    LoopDisk disk = new LoopDisk(image, Files.createDirectory(temporary.resolve("disk")));
    boolean isMade =
        tries("truncate", "--size", mebibytes + "M", image.toString())
            && tries("mkfs.ext4", "-q", "-m", "0", image.toString())
            && tries(disk.mounting());
    Assumptions.assumeTrue(
        isMade, "needs root, mkfs.ext4 and loop devices to mount a file system of its own");
    return disk;
  }

  private String[] mounting() {
    String options = "loop,errors=remount-ro";
    return new String[] {"mount", "-o", options, image.toString(), folder.toString()};
  }

  /** Flushes the test's own writes to disk. */
  void sync() throws IOException, InterruptedException {
    assertEquals(0, run("sync", "--file-system", folder.toString()));
  }

  private Path filler() {
    return folder.resolve("filler");
  }

  /** Fills the file system to the last byte. */
  void fill() throws IOException {
    try (OutputStream out = Files.newOutputStream(filler(), CREATE, APPEND)) {
      for (int bytes = CHUNK_BYTES; bytes > 0; ) {
        try {
          out.write(new byte[bytes]);
        } catch (IOException full) {
          bytes /= 2;
        }
      }
    }
  }

  /** Frees the space used by {@link #fill}. */
  void empty() throws IOException {
    Files.delete(filler());
  }

  /** Triggers a file system error, after which the kernel rejects writes. */
  void fail() throws IOException, InterruptedException {
    Path device =
        Path.of(output("findmnt", "--noheadings", "--output", "SOURCE", folder.toString()));
    Files.writeString(
        Path.of("/sys/fs/ext4", device.getFileName().toString(), "trigger_fs_error"), "1");
  }

  /** Runs fsck and remounts. The file system must not be in use. */
  void repair() throws IOException, InterruptedException {
    assertEquals(0, run("umount", folder.toString()));
    // A mount namespace that another test has created keeps the failed file system alive, and
    // mounting the same file would reuse its loop device (mount(8), "Loop-device support").
    Path copy = Files.copy(image, image.resolveSibling("repaired.ext4"));
    Files.move(copy, image, REPLACE_EXISTING);
    run("e2fsck", "-y", image.toString());
    assertEquals(0, run(mounting()));
  }

  /** Unmounts the file system, keeping its image file. */
  void unmount() throws IOException, InterruptedException {
    run("umount", folder.toString());
  }

  private static boolean tries(String... command) throws InterruptedException {
    try {
      return run(command) == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  private static int run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      throw new IOException(List.of(command) + " doesn't end");
    }
    return process.exitValue();
  }

  private static String output(String... command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }
}
