package io.meshpay.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Builds the JVM startup caches of {@code meshpay prepare} once, for all tests that start
 * processes.
 */
public final class StartupCaches {
  static final Path ROOT = Path.of(System.getProperty("meshpay.root", "..")).toAbsolutePath();

  /** The build output directory, which holds the launcher's libraries and the caches. */
  public static final Path BUILT = ROOT.resolve("cli/target");

  /** The authority's class archive, the record of its JDK, and the AOT cache of commands. */
  public static final List<String> FILES =
      List.of("authority.jsa", "authority.jsa.release", "commands.aot");

  private StartupCaches() {}

  /** Builds the caches unless they are newer than the last build. */
  public static synchronized void prepare() {
    try (FileChannel lock =
            FileChannel.open(
                BUILT.resolve("prepare.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        var _ = lock.lock()) { // Other tests may run in another JVM.
      if (!areUpToDate()) {
        ProcessBuilder launcher = new ProcessBuilder(ROOT.resolve("meshpay").toString(), "prepare");
        launcher.environment().put("MESHPAY_JAVA_HOME", System.getProperty("java.home"));
        Path said = BUILT.resolve("prepare.log");
        launcher.redirectErrorStream(true).redirectOutput(Redirect.to(said.toFile()));
        assertEquals(0, launcher.start().waitFor(), () -> "see " + said);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean areUpToDate() throws IOException {
    Path build = BUILT.resolve("built");
    if (!Files.exists(build)) {
      return false;
    }
    for (String file : FILES) {
      Path made = BUILT.resolve(file);
      if (!Files.exists(made)
          || Files.getLastModifiedTime(made).compareTo(Files.getLastModifiedTime(build)) < 0) {
        return false;
      }
    }
    return true;
  }
}
