package io.meshpay.web;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads the tables of docs/reference/exposure.md that list what a stranger can request. */
public final class SecurityDocument {
  public static final Path ROOT = Path.of(System.getProperty("meshpay.root", ".."));

  private static final Pattern NAME = Pattern.compile("`([^`]+)`");

  private SecurityDocument() {}

  /** Returns the other cells of a table's rows, by each name in backticks in the first cell. */
  public static Map<String, List<String>> table(String heading) throws IOException {
    String document = Files.readString(ROOT.resolve("docs/reference/exposure.md"));
    int start = document.indexOf("\n### " + heading + "\n");
    Map<String, List<String>> rows = new TreeMap<>();
    for (String line :
        document.substring(start, document.indexOf("\n#", start + 1)).lines().toList()) {
      if (line.startsWith("| `")) {
        List<String> cells = Arrays.stream(line.split("\\|")).skip(1).map(String::strip).toList();
        NAME.matcher(cells.getFirst())
            .results()
            .forEach(name -> assertNull(rows.put(name.group(1), cells.subList(1, cells.size()))));
      }
    }
    return rows;
  }
}
