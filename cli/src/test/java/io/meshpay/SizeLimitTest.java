package io.meshpay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the size of each part of the project with {@code .ci/size-limits.tsv}. */
final class SizeLimitTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));
  private static final String LIMITS = ".ci/size-limits.tsv";

  private static final String JAVA = ".*\\.java";
  private static final String OTHER_CODE = ".*(?<!\\.test)\\.(ts|tsx|js|css|html|sql)";

  /** The other pages of the manual are the reference and the specification. */
  private static final String GUIDES = "docs/(?!reference/|spec/|target/|node_modules/).*\\.md";

  private static final Pattern ADDED_SOURCES = Pattern.compile("(?s)>add-source<.*?</sources>");
  private static final Pattern SOURCE = Pattern.compile("<source>\\$\\{root\\.dir}/([^<]+)<");

  private static final Pattern BLOCK_COMMENT = Pattern.compile("(?ms)^ */\\*.*?\\*/");
  private static final Pattern NO_CODE = Pattern.compile("(//|-- |import |package ).*|");

  @Test
  void everyPartIsWithinItsLimit() throws IOException {
    List<String> violations = violations(sizes(), Files.readAllLines(ROOT.resolve(LIMITS)));
    assertTrue(
        violations.isEmpty(),
        () ->
            "Delete as much as a part has grown, or see %s for how to raise its limit: %s."
                .formatted(LIMITS, String.join("; ", violations)));
  }

  @Test
  void reportsPartsThatAreTooLargeUnlistedOrGone() {
    assertEquals(
        List.of(
            "guides has 12 words, but may have 10",
            "large has 11 code lines, but may have 10",
            "new has 5 code lines, but no limit",
            "gone has a limit, but does not exist"),
        violations(
            new TreeMap<>(Map.of("full", 10L, "guides", 12L, "large", 11L, "new", 5L)),
            List.of("# A comment.", "", "full\t10", "guides\t10", "large\t10", "gone\t10")));
  }

  @Test
  void countsOnlyLinesOfCode() {
    String source =
        """
        package example;

        import java.util.List;

        /**
         * A comment.
         */
        class Example {
          // A comment.
          String pattern = "/*";
          /** A comment. */
        }
        """;
    assertEquals(3, codeLines(source));
  }

  private static List<String> violations(Map<String, Long> sizes, List<String> table) {
    Map<String, Long> limits = new TreeMap<>();
    for (String row : table) {
      if (!row.isBlank() && !row.startsWith("#")) {
        String[] fields = row.split("\t");
        assertTrue(
            fields.length == 2 && fields[1].matches("\\d+"),
            "A row of %s needs a name, a tab and a number: %s".formatted(LIMITS, row));
        limits.put(fields[0], Long.parseLong(fields[1]));
      }
    }
    List<String> violations = new ArrayList<>();
    sizes.forEach((part, size) -> {
      Long limit = limits.remove(part);
      if (limit == null || size > limit) {
        violations.add(
            "%s has %d %s, but %s"
                .formatted(
                    part,
                    size,
                    part.equals("guides") ? "words" : "code lines",
                    limit == null ? "no limit" : "may have " + limit));
      }
    });
    limits.keySet().forEach(part -> violations.add(part + " has a limit, but does not exist"));
    return violations;
  }

  private static Map<String, Long> sizes() throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (String module : modules()) {
      String sources = module + "/src/main";
      long javaLines = sum(sources, JAVA, SizeLimitTest::codeLines);
      long allJavaLines = javaLines;
      for (String directory : furtherSources(module)) {
        allJavaLines += sum(directory, JAVA, SizeLimitTest::codeLines);
      }
      sizes.put(module, allJavaLines + sum(sources, OTHER_CODE, SizeLimitTest::codeLines));
      sizes.merge("all Java", allJavaLines, Long::sum);
      if (ArchitectureTest.CORE_MODULES.contains(module)) {
        String exempt = ".*/" + ArchitectureTest.RELEASED_CLIENT_CODE + "\\.java";
        sizes.merge("core", javaLines - sum(sources, exempt, SizeLimitTest::codeLines), Long::sum);
      }
    }
    for (String directory : List.of("browser/client/src", "browser/pages")) {
      sizes.put(directory, sum(directory, OTHER_CODE, SizeLimitTest::codeLines));
    }
    sizes.put("guides", sum("docs", GUIDES, text -> text.strip().split("\\s+").length));
    return sizes;
  }

  /** Returns a module's code generators, and the other modules' directories that it ships. */
  private static List<String> furtherSources(String module) throws IOException {
    Stream<String> shipped =
        ADDED_SOURCES
            .matcher(Files.readString(ROOT.resolve(module + "/pom.xml")))
            .results()
            .flatMap(sources -> SOURCE.matcher(sources.group()).results())
            .map(source -> source.group(1));
    return Stream.concat(shipped, Stream.of(module + "/src/generator"))
        .filter(directory -> Files.isDirectory(ROOT.resolve(directory)))
        .toList();
  }

  private static List<String> modules() throws IOException {
    try (Stream<Path> entries = Files.list(ROOT)) {
      return entries
          .filter(entry -> Files.isDirectory(entry.resolve("src/main")))
          .map(entry -> entry.getFileName().toString())
          .toList();
    }
  }

  /** Adds the sizes of the files below a directory whose paths from the root match a pattern. */
  private static long sum(String directory, String paths, ToLongFunction<String> size)
      throws IOException {
    Pattern pattern = Pattern.compile(paths);
    long sum = 0;
    try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
      for (Path file : files.toList()) {
        if (pattern.matcher(ROOT.relativize(file).toString()).matches()) {
          sum += size.applyAsLong(Files.readString(file));
        }
      }
    }
    return sum;
  }

  /** Counts the lines of a formatted source file, without comments, imports and blank lines. */
  private static long codeLines(String source) {
    return BLOCK_COMMENT
        .matcher(source)
        .replaceAll("")
        .lines()
        .filter(line -> !NO_CODE.matcher(line.strip()).matches())
        .count();
  }
}
