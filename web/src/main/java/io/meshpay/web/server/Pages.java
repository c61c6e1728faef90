package io.meshpay.web.server;

import io.meshpay.node.run.OperatorException;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The built pages, loaded into memory at startup. A request's path is only ever a key of this
 * table, so it cannot reach the file system.
 */
public final class Pages {
  private static final String ROOT = "io/meshpay/web/pages/";
  private static final String INDEX = "index.html";
  private static final String HTML = ".html";

  private final Map<String, StaticFile> byPath = new HashMap<>();

  /**
   * @param files the contents by name, such as {@code till.html}, which is also served as {@code
   *     /till}
   */
  public Pages(Map<String, byte[]> files) {
    files.forEach((name, contents) -> {
      StaticFile file = new StaticFile(name, contents);
      byPath.put("/" + name, file);
      if (name.equals(INDEX)) {
        byPath.put("/", file);
      } else if (name.endsWith(HTML)) {
        byPath.put("/" + name.substring(0, name.length() - HTML.length()), file);
      }
    });
  }

  /**
   * Loads the pages that the build put on the class path.
   *
   * @throws OperatorException if MeshPay was built without them
   */
  public static Pages load(ClassLoader classPath) throws OperatorException, IOException {
    URL index = classPath.getResource(ROOT + INDEX);
    if (index == null) {
      throw OperatorException.configuration(
          "this build has no browser pages, because Node.js was missing when it was made. Install"
              + " Node.js 26 or newer and run \"mvn package -DskipTests\", or install a MeshPay"
              + " package, which includes the pages");
    }
    return new Pages(
        index.openConnection() instanceof JarURLConnection jar
            ? readJar(jar)
            : readDirectory(Path.of(URI.create(index.toString()).resolve("."))));
  }

  private static Map<String, byte[]> readJar(JarURLConnection connection) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    connection.setUseCaches(false); // A cached JarFile is shared, and must not be closed.
    try (JarFile jar = connection.getJarFile()) {
      for (JarEntry entry : jar.stream().toList()) {
        if (!entry.isDirectory() && entry.getName().startsWith(ROOT)) {
          try (InputStream in = jar.getInputStream(entry)) {
            files.put(entry.getName().substring(ROOT.length()), in.readAllBytes());
          }
        }
      }
    }
    return files;
  }

  private static Map<String, byte[]> readDirectory(Path root) throws IOException {
    List<Path> paths;
    try (Stream<Path> tree = Files.walk(root)) {
      paths = tree.filter(Files::isRegularFile).toList();
    }
    Map<String, byte[]> files = new HashMap<>();
    for (Path path : paths) {
      files.put(root.relativize(path).toString(), Files.readAllBytes(path));
    }
    return files;
  }

  @Nullable StaticFile find(String path) {
    return byPath.get(path);
  }
}
