package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The disk of an authority that runs as a process. Its data directory is a small tmpfs, which can
 * be filled. A preloaded library (LD_PRELOAD in ld.so(8)) makes its fsyncs slow, hang or fail while
 * a file says so. It needs root and a C compiler.
 */
public final class FaultyDisk implements AutoCloseable {
  private static final String LIBRARY =
      """
      #define _GNU_SOURCE
      #include <errno.h>
      #include <sys/syscall.h>
      #include <unistd.h>
      static int sync_file(long call, int fd) {
        while (access(HANG, F_OK) == 0) usleep(50000);
        if (access(SLOW, F_OK) == 0) usleep(100000);
        if (access(FAIL, F_OK) == 0) { errno = EIO; return -1; }
        return syscall(call, fd);
      }
      int fsync(int fd) { return sync_file(SYS_fsync, fd); }
      int fdatasync(int fd) { return sync_file(SYS_fdatasync, fd); }
      """;

  private final Path data;
  private final Path slow;
  private final Path hang;
  private final Path fail;

  /** Equips an authority that has not run yet. */
  public FaultyDisk(Server authority) throws IOException, InterruptedException {
    data = Files.createDirectories(authority.settings().data());
    slow = authority.file("fsync-is-slow");
    hang = authority.file("fsync-hangs");
    fail = authority.file("fsync-fails");
    Path library = authority.file("fsync.so");
    Path source = Files.writeString(authority.file("fsync.c"), LIBRARY);
    run(
        "cc",
        "-shared",
        "-fPIC",
        "-DSLOW=\"" + slow + '"',
        "-DHANG=\"" + hang + '"',
        "-DFAIL=\"" + fail + '"',
        "-o",
        library,
        source);
    authority.setEnvironment(Map.of("LD_PRELOAD", library.toString()));
    run("mount", "-t", "tmpfs", "-o", "size=128m,mode=700", "tmpfs", data);
  }

  /** Makes every fsync take 100 ms. */
  public void slowDown() throws IOException {
    Files.createFile(slow);
  }

  public void hang() throws IOException {
    Files.createFile(hang);
  }

  public void fail() throws IOException {
    Files.createFile(fail);
  }

  public void fill() throws IOException {
    try (OutputStream out =
        Files.newOutputStream(
            data.resolve("filler"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      byte[] page = new byte[4_096];
      for (long pages = Files.getFileStore(data).getUsableSpace() / page.length;
          pages > 0;
          pages--) {
        out.write(page);
      }
    } catch (IOException e) {
      // The authority may have taken the last pages.
      assertTrue(String.valueOf(e.getMessage()).contains("No space left"), e::toString);
    }
  }

  public void repair() throws IOException {
    for (Path file : List.of(slow, hang, fail, data.resolve("filler"))) {
      Files.deleteIfExists(file);
    }
  }

  /** Runs a system command, which must succeed. */
  public static void run(Object... words) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(Stream.of(words).map(String::valueOf).toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  @Override
  public void close() {
    assertDoesNotThrow(() -> run("umount", "--lazy", data));
  }
}
