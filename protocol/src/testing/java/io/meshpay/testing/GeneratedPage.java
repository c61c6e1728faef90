package io.meshpay.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a generated region of a page of the manual in step with the code. The region lies between
 * the lines {@code <!-- generated: NAME -->} and {@code <!-- end generated -->}. A test fails if
 * the region is stale, or rewrites it if {@code -Dmeshpay.docs=write} is set.
 */
public final class GeneratedPage {
  /** The directory of the manual. */
  public static final Path DOCS = Path.of(System.getProperty("meshpay.root", ".."), "docs");

  private static final boolean WRITE = "write".equals(System.getProperty("meshpay.docs"));
  private static final String END = "<!-- end generated -->";

  private GeneratedPage() {}

  /**
   * Checks or rewrites a region. It is synchronized because tests that run in parallel may share a
   * page.
   *
   * @param page the path below {@code docs/}, such as {@code reference/metrics.md}
   */
  public static synchronized void check(String page, String region, String markdown)
      throws IOException {
    Path file = DOCS.resolve(page);
    String text = Files.readString(file);
    String begin = "<!-- generated: " + region + " -->";
    int marker = text.indexOf(begin);
    int end = text.indexOf(END, marker);
    assertTrue(
        marker >= 0 && end >= 0,
        "docs/%s has no region \"%s\". Add the lines %s and %s."
            .formatted(page, region, begin, END));
    int start = marker + begin.length();
    // The blank lines keep a table or a list from absorbing a marker.
    String expected = "\n\n" + markdown.strip() + "\n\n";
    if (WRITE) {
      Files.writeString(file, text.substring(0, start) + expected + text.substring(end));
    } else {
      assertEquals(
          expected,
          text.substring(start, end),
          "The region \"%s\" of docs/%s is stale. Run this test with -Dmeshpay.docs=write."
              .formatted(region, page));
    }
  }
}
