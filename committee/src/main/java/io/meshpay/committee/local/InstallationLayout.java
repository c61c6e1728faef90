package io.meshpay.committee.local;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Locates the files needed to launch MeshPay, at the same paths that the launcher script uses.
 *
 * @param home the launcher's directory: a source tree, or an installed package with its own Java
 *     runtime
 */
record InstallationLayout(Path home) {
  /** Returns the file of JVM flags that the libraries need. */
  Path jvmArguments() {
    return home.resolve(isPackage() ? "lib/meshpay.jvmargs" : ".mvn/meshpay.jvmargs");
  }

  /** Returns the path of the {@link ClassArchive}. */
  Path classArchive() {
    return home.resolve(isPackage() ? "lib/authority.jsa" : "cli/target/authority.jsa");
  }

  private boolean isPackage() {
    return Files.isDirectory(home.resolve("runtime"));
  }
}
