package io.meshpay.client;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Checks the source compatibility that japicmp does not: a new record component breaks record
 * patterns, and a new subtype or enum constant breaks exhaustive switches (JLS 13.4.2.1, 13.4.26
 * and 13.4.27). It also checks the manual's list of API packages.
 */
final class ReleasedApiTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));
  private static final List<String> MODULES = List.of("protocol", "client");

  private static final String RECORD = "src/test/resources/released/1.3.0/public-api.jar";

  @Test
  void recordsSealedTypesAndEnumsKeepTheirReleasedShapes() throws IOException {
    List<Executable> checks = new ArrayList<>();
    for (String module : MODULES) {
      try (ZipFile jar = new ZipFile(ROOT.resolve(module).resolve(RECORD).toFile())) {
        for (ZipEntry entry : jar.stream().toList()) {
          Shape released = Shape.of(jar.getInputStream(entry));
          checks.add(() ->
              assertEquals(
                  released,
                  Shape.of(ClassLoader.getSystemResourceAsStream(entry.getName())),
                  entry.getName()));
        }
      }
    }
    assertTrue(checks.size() > 400, "the recorded classes are missing");
    assertAll(checks);
  }

  private record Shape(List<String> components, Set<String> subtypes, Set<String> constants) {
    static Shape of(InputStream classFile) throws IOException {
      try (classFile) {
        ClassModel type = ClassFile.of().parse(classFile.readAllBytes());
        return new Shape(
            type.findAttribute(Attributes.record()).stream()
                .flatMap(each -> each.components().stream())
                .map(each -> each.descriptor() + " " + each.name())
                .toList(),
            type.findAttribute(Attributes.permittedSubclasses()).stream()
                .flatMap(each -> each.permittedSubclasses().stream())
                .map(ClassEntry::asInternalName)
                .collect(Collectors.toSet()),
            type.fields().stream()
                .filter(each -> each.flags().has(AccessFlag.ENUM))
                .map(each -> each.fieldName().stringValue())
                .collect(Collectors.toSet()));
      }
    }
  }

  @Test
  void everyPackageIsListedAsApiOrMarkedInternal() throws IOException {
    Set<String> unmarked = new TreeSet<>();
    for (String module : MODULES) {
      Path sources = ROOT.resolve(module + "/src/main/java");
      try (Stream<Path> files = Files.walk(sources)) {
        for (Path info : files.filter(each -> each.endsWith("package-info.java")).toList()) {
          if (!Files.readString(info).contains("@Internal")) {
            unmarked.add(sources.relativize(info.getParent()).toString().replace('/', '.'));
          }
        }
      }
    }
    String section =
        Files.readString(ROOT.resolve("docs/reference/java.md"))
            .split("## API packages")[1]
            .split("\n## ")[0];
    assertEquals(
        unmarked,
        Pattern.compile("(?m)^\\| `(io\\.meshpay[a-z.]+)`")
            .matcher(section)
            .results()
            .map(each -> each.group(1))
            .collect(Collectors.toCollection(TreeSet::new)));
  }
}
