import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * Rewrites the jars on the launcher's class path so that they load faster. The argument is their
 * directory. Behaviour is unchanged, and the manifest of a rewritten jar records the changes.
 *
 * <ul>
 *   <li>Jar signatures are removed. The JVM verifies the manifest of a signed jar and a digest for
 *       each class that it loads, which costs 0.3 seconds of CPU time for a single Bouncy Castle
 *       class. Maven has already verified the checksum of the whole file on download.
 *   <li>Classes compiled for Java 5 or older get stack map tables, which the JVM uses to verify
 *       newer classes.
 * </ul>
 *
 * <p>The JVM would also exclude both kinds of classes from its class caches ({@code Signed JAR} and
 * {@code Old class has been linked} in the {@code -Xlog:aot} output when a cache is created).
 */
final class LeanLibraries {
  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)");
  private static final Attributes.Name CHANGES = new Attributes.Name("Changed-For-MeshPay");

  /** The first class file version that requires stack map tables. */
  private static final int TARGET_VERSION = ClassFile.JAVA_7_VERSION;

  /**
   * Corretto's provider is not rewritten: doing so reduces an authority's throughput by a third to
   * a half on two cores. Nor are Ratis's shaded libraries: their only old classes are two unused
   * annotations, and rewriting 18 MB would add seconds to every build.
   */
  private static final List<String> EXCLUDED_PREFIXES =
      List.of("AmazonCorrettoCryptoProvider-", "ratis-thirdparty-");

  private LeanLibraries() {}

  public static void main(String[] arguments) throws IOException {
    List<Path> jars;
    try (var files = Files.list(Path.of(arguments[0]))) {
      jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
    }
    for (Path jar : jars) {
      if (needsRewrite(jar)) {
        rewrite(jar);
      }
    }
  }

  private static boolean needsRewrite(Path jar) throws IOException {
    if (EXCLUDED_PREFIXES.stream().anyMatch(jar.getFileName().toString()::startsWith)) {
      return false;
    }
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      for (JarEntry entry : file.stream().toList()) {
        if (SIGNATURE.matcher(entry.getName()).matches() || isLegacyClass(entry, file)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isLegacyClass(JarEntry entry, JarFile file) throws IOException {
    if (!entry.getName().endsWith(".class")) {
      return false;
    }
    try (var in = file.getInputStream(entry)) {
      return isLegacyClass(in.readNBytes(8));
    }
  }

  /** Checks the major version, in the seventh and eighth bytes of the class file. */
  private static boolean isLegacyClass(byte[] type) {
    return type[6] == 0 && type[7] < ClassFile.JAVA_6_VERSION;
  }

  private static void rewrite(Path jar) throws IOException {
    Path draft = jar.resolveSibling(jar.getFileName() + ".draft");
    try (JarFile file = new JarFile(jar.toFile(), false);
        URLClassLoader types = new URLClassLoader(new URL[] {jar.toUri().toURL()});
        JarOutputStream lean = new JarOutputStream(Files.newOutputStream(draft))) {
      ClassFile writer =
          ClassFile.of(
              StackMapsOption.GENERATE_STACK_MAPS,
              ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(types)));
      for (JarEntry entry : file.stream().toList()) {
        if (SIGNATURE.matcher(entry.getName()).matches()) {
          continue;
        }
        byte[] content = file.getInputStream(entry).readAllBytes();
        if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
          content = withoutDigests(content);
        } else if (isLegacyClass(entry, file)) {
          content = upgraded(content, writer);
        }
        JarEntry copy = new JarEntry(entry.getName());
        copy.setTime(entry.getTime()); // for reproducible builds
        lean.putNextEntry(copy);
        lean.write(content);
      }
    }
    Files.move(draft, jar, StandardCopyOption.REPLACE_EXISTING);
  }

  private static byte[] withoutDigests(byte[] content) throws IOException {
    Manifest manifest = new Manifest(new ByteArrayInputStream(content));
    manifest
        .getEntries()
        .values()
        .forEach(entry -> entry.keySet().removeIf(LeanLibraries::isDigest));
    manifest.getEntries().values().removeIf(Attributes::isEmpty);
    manifest.getMainAttributes().put(CHANGES, "jar signature removed, Java 5 classes upgraded");
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    manifest.write(written);
    return written.toByteArray();
  }

  private static boolean isDigest(Object attribute) {
    return attribute.toString().endsWith("-Digest");
  }

  private static byte[] upgraded(byte[] type, ClassFile writer) {
    ClassTransform version =
        (upgraded, element) -> {
          if (element instanceof ClassFileVersion) {
            upgraded.withVersion(TARGET_VERSION, 0);
          } else {
            upgraded.with(element);
          }
        };
    // Stack maps are generated only for code that is rewritten instruction by instruction.
    ClassTransform code =
        ClassTransform.transformingMethodBodies((body, element) -> body.with(element));
    return writer.transformClass(writer.parse(type), version.andThen(code));
  }
}
