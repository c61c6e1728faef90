package io.meshpay.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Keeps a generated region of a page of the manual in step with the code. The region lies between
 * the lines {@code <!-- generated: NAME -->} and {@code <!-- end generated -->}. A test fails if
 * the region is stale, or rewrites it if {@code -Dmeshpay.docs=write} is set. Give such a test the
 * tag "docs", by which one command runs them all.
 */
public final class GeneratedPage {
  /** The directory of the manual. */
  public static final Path DOCS = Path.of(System.getProperty("meshpay.root", ".."), "docs");

  private static final boolean WRITE = "write".equals(System.getProperty("meshpay.docs"));
  private static final String END = "<!-- end generated -->";

  /** It builds one module at a time, because several modules write to one page. */
  private static final String COMMAND =
      "mvn -T1 test -Dgroups=docs -Dtest='*Test,*IT' -Dmeshpay.docs=write";

  /** Code spans, options, URLs and words with characters that Markdown would interpret. */
  private static final Pattern LITERAL =
      Pattern.compile(
          "`[^`]*`|<\\([^)]*\\)|(?<![\\w-])--\\w[\\w-]*|[^\\s(\"]*(://|[<*\\[{\\\\])([^\\s\"]*[^\\s\".,;:)])?");

  private GeneratedPage() {}

  /**
   * Checks or rewrites a region. It is synchronized because tests that run in parallel may share a
   * page.
   *
   * @param page the path below {@code docs/}, such as {@code reference/metrics.md}
   */
  public static synchronized void check(String page, String region, String markdown)
      throws IOException {
    String actual = read(page, region);
    // The blank lines keep a table or a list from absorbing a marker.
    String expected = "\n\n" + markdown.strip() + "\n\n";
    if (WRITE) {
      Path file = DOCS.resolve(page);
      String begin = begin(region);
      Files.writeString(file, Files.readString(file).replace(begin + actual, begin + expected));
    } else {
      assertEquals(
          expected,
          actual,
          "The region \"%s\" of docs/%s is stale. Regenerate the reference with:%n%s%n"
              .formatted(region, page, COMMAND));
    }
  }

  /** Checks or rewrites a whole generated file, whose path starts at the repository's root. */
  public static void checkFile(String path, String text) throws IOException {
    Path file = DOCS.resolveSibling(path);
    if (WRITE) {
      Files.writeString(file, text);
    } else {
      assertEquals(
          text,
          Files.readString(file),
          "%s is stale. Regenerate it with:%n%s%n".formatted(path, COMMAND));
    }
  }

  /** Returns the current text of a region. */
  public static synchronized String read(String page, String region) throws IOException {
    String text = Files.readString(DOCS.resolve(page));
    String begin = begin(region);
    int marker = text.indexOf(begin);
    int end = text.indexOf(END, marker);
    assertTrue(
        marker >= 0 && end >= 0,
        "docs/%s has no region \"%s\". Add the lines %s and %s."
            .formatted(page, region, begin, END));
    return text.substring(marker + begin.length(), end);
  }

  /** Converts a message of the program to one line of Markdown, which also fits a table cell. */
  public static String prose(String text) {
    return LITERAL
        .matcher(text.strip().replaceAll("\\s+", " "))
        .replaceAll(found -> found.group().startsWith("`") ? "$0" : "`$0`")
        .replace("|", "\\|");
  }

  private static String begin(String region) {
    return "<!-- generated: " + region + " -->";
  }
}
