package io.meshpay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the diagram of modules in {@code architecture.md} with the poms. */
final class ModuleDiagramTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));
  private static final Pattern DEPENDENCY =
      Pattern.compile("<dependency>\\s*<groupId>io\\.meshpay</groupId>\\s*<artifactId>(.+)<");

  @Test
  void aModuleUsesOnlyLowerRows() throws IOException {
    String diagram =
        Files.readString(ROOT.resolve("docs/internals/architecture.md")).split("```", -1)[1];
    Set<String> below = new HashSet<>();
    for (String row : diagram.lines().toList().reversed()) {
      List<String> modules =
          Stream.of(row.split(" "))
              .filter(
                  word -> word.matches("[a-z-]+") && Files.exists(ROOT.resolve(word + "/pom.xml")))
              .toList();
      for (String module : modules) {
        Matcher used = DEPENDENCY.matcher(Files.readString(ROOT.resolve(module + "/pom.xml")));
        while (used.find()) {
          assertTrue(below.contains(used.group(1)), module + " uses " + used.group(1));
        }
      }
      below.addAll(modules);
    }
    assertTrue(below.contains("cli"), diagram);
  }
}
