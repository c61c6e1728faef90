package io.meshpay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.simulator.invariant.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that everything that the pages on invariants and the Promela models name exists. */
final class SafetyDocumentTest {
  private static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));
  private static final Path GUARANTEES = ROOT.resolve("docs/safety/invariants.md");
  private static final Path REFERENCE = ROOT.resolve("docs/reference/invariants.md");
  private static final Path MODELS = ROOT.resolve("authority-core/src/model");
  private static final String CLASS = "[A-Z][a-z]\\w*";
  private static final List<Path> SOURCES = new ArrayList<>();

  @BeforeAll
  static void findSources() throws IOException {
    for (String module : matches(read(ROOT.resolve("pom.xml")), "<module>(.+)</module>")) {
      Path sources = ROOT.resolve(module).resolve("src");
      if (Files.notExists(sources)) {
        continue; // The browser module has no Java.
      }
      try (Stream<Path> files = Files.walk(sources)) {
        files.filter(file -> file.toString().endsWith(".java")).forEach(SOURCES::add);
      }
    }
  }

  @Test
  void pageNamesExistingClassesAndMethods() {
    assertAll(matches(pages(), "`(" + CLASS + "(?:\\.\\w+)?)`"), SafetyDocumentTest::exists);
  }

  @Test
  void modelsNameExistingMethods() {
    assertAll(matches(models(), "\\b(" + CLASS + "\\.[a-z]\\w*)"), SafetyDocumentTest::exists);
  }

  @Test
  void pageNamesEveryInvariantAndOnlyExistingBugs() {
    List<String> invariants = Stream.of(Invariant.values()).map(Invariant::name).toList();
    List<String> known = new ArrayList<>(invariants);
    sourcesOf("InjectedBug").forEach(bugs -> known.addAll(matches(bugs, "(?m)^  ([A-Z_]+)\\(")));
    List<String> named = matches(pages(), "`([A-Z_]+)`");

    assertAll(invariants, named::contains);
    assertAll(named, known::contains);
  }

  @Test
  void pageNamesExistingPropertiesAndRules() {
    List<String> declared =
        matches(models(), "mtype = \\{([^}]+)}").stream()
            .flatMap(list -> matches(list, "(\\w+)").stream())
            .toList();

    assertAll(matches(pages(), "`([a-z]+[A-Z]\\w*)`"), declared::contains);
  }

  @Test
  void referenceHasARowForEveryGuarantee() {
    assertEquals(
        matches(read(GUARANTEES), "(?m)^- \\*\\*(.+?)\\.?\\*\\*"),
        matches(read(REFERENCE), "(?m)^\\| ([A-Z].*?) \\|"));
  }

  @Test
  void linksLeadToExistingSections() {
    for (Path page : List.of(GUARANTEES, REFERENCE)) {
      assertAll(matches(read(page), "]\\(([^)]+)\\)"), link -> leadsSomewhere(page, link));
    }
  }

  private static boolean leadsSomewhere(Path page, String link) {
    int hash = link.indexOf('#');
    if (hash < 0) {
      return Files.exists(page.resolveSibling(link));
    }
    Path target = hash == 0 ? page : page.resolveSibling(link.substring(0, hash));
    return matches(read(target), "(?m)^#+ (.+)$").stream()
        .map(title -> title.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-'))
        .anyMatch(link.substring(hash + 1)::equals);
  }

  private static void assertAll(List<String> names, Predicate<String> isFound) {
    assertFalse(names.isEmpty(), "no names were extracted");
    assertEquals(List.of(), names.stream().filter(isFound.negate()).toList(), "not found");
  }

  /** Returns whether a class exists, and declares the method if the name has one. */
  private static boolean exists(String name) {
    int dot = name.indexOf('.');
    if (dot < 0) {
      return sourcesOf(name).findAny().isPresent();
    }
    // A declaration follows a return type, whereas a call follows an operator, a dot or a keyword.
    Pattern method =
        Pattern.compile("[\\w>\\]](?<!return|new|->) " + name.substring(dot + 1) + "\\(");
    return sourcesOf(name.substring(0, dot)).anyMatch(source -> method.matcher(source).find());
  }

  private static Stream<String> sourcesOf(String className) {
    return SOURCES.stream()
        .filter(file -> file.endsWith(className + ".java"))
        .map(SafetyDocumentTest::read);
  }

  private static String pages() {
    return read(GUARANTEES) + read(REFERENCE);
  }

  private static String models() {
    return read(MODELS.resolve("ballots.pml")) + read(MODELS.resolve("ledger.pml"));
  }

  private static List<String> matches(String text, String regex) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
