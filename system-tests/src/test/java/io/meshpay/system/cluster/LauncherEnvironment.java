package io.meshpay.system.cluster;

import io.meshpay.committee.local.ClassArchive;
import io.meshpay.committee.local.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Configures the test JVM as the launcher script would, so that it can start MeshPay child
 * processes.
 */
public final class LauncherEnvironment {
  /** Set by the build once the classes under test are on the launcher's class path. */
  private static final String PACKAGED_PROPERTY = "meshpay.packaged";

  private LauncherEnvironment() {}

  /**
   * Sets the launcher's system properties. With the launcher's exact class path, child processes
   * use the {@link ClassArchive}, which halves their startup cost.
   */
  public static void emulate() {
    System.setProperty(JavaCommand.HOME_PROPERTY, StartupCaches.ROOT.toString());
    if (Boolean.getBoolean(PACKAGED_PROPERTY)) {
      StartupCaches.prepare();
      System.setProperty("java.class.path", classPath(StartupCaches.BUILT.resolve("lib")));
    }
  }

  /** Returns the class path in the launcher's order. */
  private static String classPath(Path libraries) {
    try (Stream<Path> files = Files.list(libraries)) {
      return files
          .map(Path::toString)
          .filter(file -> file.endsWith(".jar"))
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
