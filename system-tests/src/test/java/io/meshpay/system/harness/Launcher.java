package io.meshpay.system.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.committee.local.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code ./meshpay} launcher of this checkout, for tests that start processes. */
public final class Launcher {
  public static final Path ROOT =
      Path.of(System.getProperty("meshpay.root", "..")).toAbsolutePath();

  /** The build output directory, which holds the launcher's libraries and the caches. */
  public static final Path BUILT = ROOT.resolve("cli/target");

  /** The authority's class archive, the record of its JDK, and the AOT cache of commands. */
  public static final List<String> CACHES =
      List.of("authority.jsa", "authority.jsa.release", "commands.aot");

  private Launcher() {}

  /**
   * Sets the launcher's system properties, which the product needs to start processes. With the
   * launcher's exact class path they use the {@link ClassArchive}, which halves their startup cost.
   */
  public static void emulate() {
    System.setProperty(JavaCommand.HOME_PROPERTY, ROOT.toString());
    // The build sets this once the classes under test are on the launcher's class path.
    if (Boolean.getBoolean("meshpay.packaged")) {
      prepare();
      System.setProperty("java.class.path", classPath());
    }
  }

  /** Returns the class path in the launcher's order. */
  private static String classPath() {
    try (Stream<Path> files = Files.list(BUILT.resolve("lib"))) {
      return files
          .map(Path::toString)
          .filter(file -> file.endsWith(".jar"))
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the command line of a MeshPay process that ends with the test's JVM. */
  public static List<String> java(List<String> jvmOptions, List<String> arguments) {
    emulate();
    return JavaCommand.of(arguments, jvmOptions);
  }

  /** Builds the startup caches unless they are newer than the last build. */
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
    for (String file : CACHES) {
      Path made = BUILT.resolve(file);
      if (!Files.exists(made)
          || Files.getLastModifiedTime(made).compareTo(Files.getLastModifiedTime(build)) < 0) {
        return false;
      }
    }
    return true;
  }
}
