package io.meshpay.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;

/**
 * Installs the launcher and the classes under test in a directory, as on a machine without sources.
 */
public final class InstalledCopy {
  public static final Path ROOT =
      Path.of(System.getProperty("meshpay.root", "..")).toAbsolutePath();

  private InstalledCopy() {}

  /** Creates the installation and returns the launcher's path. */
  public static Path in(Path folder) throws IOException {
    Path libraries = Files.createDirectories(folder.resolve("cli/target/lib"));
    int folders = 0;
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path path = Path.of(entry);
      if (Files.isRegularFile(path)) {
        Path _ = Files.copy(path, libraries.resolve(path.getFileName()));
      } else if (Files.isDirectory(path) && !path.endsWith("test-classes")) {
        String jar = libraries.resolve("classes-" + folders++ + ".jar").toString();
        int failed =
            ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "--create", "--file", jar, "-C", entry, ".");
        if (failed != 0) {
          throw new IOException("no archive could be made of " + entry);
        }
      }
    }
    return launcherIn(folder);
  }

  /** Copies only the launcher and the flags that it reads. */
  public static Path launcherIn(Path folder) throws IOException {
    Path _ = Files.createDirectories(folder.resolve(".mvn"));
    for (String file : new String[] {".mvn/meshpay.jvmargs", "meshpay"}) {
      Path _ = Files.copy(ROOT.resolve(file), folder.resolve(file));
    }
    Path launcher = folder.resolve("meshpay");
    if (!launcher.toFile().setExecutable(true, false)) {
      throw new IOException(launcher + " can't be made executable");
    }
    return launcher;
  }
}
