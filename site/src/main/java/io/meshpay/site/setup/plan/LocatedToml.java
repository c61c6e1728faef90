package io.meshpay.site.setup.plan;

import io.meshpay.command.CommandFailure;
import io.meshpay.node.config.TomlSyntaxHints;
import io.meshpay.site.setup.plan.Mistakes.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * A TOML document that knows the line of each setting. The parser keeps no positions, so a second
 * pass finds them. Paths look like {@code stall.2.products.0.price}.
 */
final class LocatedToml {
  private static final TomlMapper MAPPER =
      TomlMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
  private static final int SYNTAX_ERRORS_MAX = 50;

  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile(
          "(?s)\"\"\".*?\"\"\"|'''.*?'''|\"(?:[^\"\\\\\n]|\\\\.)*+\"|'[^'\n]*+'|#[^\n]*+");
  private static final Pattern HEADER = Pattern.compile("\\s*\\[(\\[?)\\s*([\\w.-]+)\\s*]]?\\s*");
  private static final Pattern KEY = Pattern.compile("\\s*([\\w.-]+)\\s*=.*");
  private static final Pattern NUMBER_AS_SPOKEN =
      Pattern.compile("[^#]*=\\s*(\\p{Sc}|[\\d.]++(,\\d|\\s*+[%\\p{Sc}]| [A-Z]{3}\\b)).*");

  private final String file;
  private final JsonNode root;
  private final Map<String, Integer> lines = new HashMap<>();

  private LocatedToml(String file, JsonNode root) {
    this.file = file;
    this.root = root;
  }

  /**
   * Parses a document. After a syntax error in a line that stands alone, it tries again without
   * that line, to report the later errors too.
   */
  static LocatedToml parse(String text, String file) throws CommandFailure {
    List<String> lines = new ArrayList<>(text.lines().toList());
    Mistakes mistakes = new Mistakes();
    for (int errors = 0; errors < SYNTAX_ERRORS_MAX; errors++) {
      String toml = String.join("\n", lines) + "\n";
      try {
        LocatedToml document = new LocatedToml(file, MAPPER.readTree(toml));
        mistakes.requireNone();
        document.locate(toml);
        return document;
      } catch (JacksonException e) {
        String reason = e.getOriginalMessage().lines().findFirst().orElse("");
        int reported = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
        int number = reason.startsWith("Duplicate") ? duplicate(lines, reported) : reported;
        number = Math.clamp(number, 1, lines.size());
        String line = lines.set(number - 1, "");
        mistakes.add(new Place(file, number), advice(line, reason));
        if (!line.contains("=") || count(line, '[') != count(line, ']')) {
          break;
        }
      }
    }
    throw mistakes.failure();
  }

  /** The parser notices a repeated key only at the token after its value. */
  private static int duplicate(List<String> lines, int reported) {
    for (int number = Math.min(reported, lines.size()); number > 0; number--) {
      Matcher key = KEY.matcher(lines.get(number - 1));
      if (key.matches() && isRepeated(lines.subList(0, number - 1), key.group(1))) {
        return number;
      }
    }
    return reported;
  }

  private static boolean isRepeated(List<String> before, String key) {
    return before.reversed().stream()
        .takeWhile(line -> !line.strip().startsWith("["))
        .map(KEY::matcher)
        .anyMatch(each -> each.matches() && each.group(1).equals(key));
  }

  private static String advice(String line, String reason) {
    if (reason.startsWith("Duplicate")) {
      return "this setting occurs twice; delete one, or start the next entry with its heading,"
          + " such as [[stall]]";
    }
    if (reason.startsWith("Table") || reason.startsWith("Path into")) {
      return "this heading conflicts with an earlier one; each machine, cashier and stall has"
          + " double brackets, such as [[stall]], and other headings occur once";
    }
    if (NUMBER_AS_SPOKEN.matcher(line).matches()) {
      return "write a number with a decimal point and without a unit, such as 2.50";
    }
    if (line.matches("[^\"#]*[\u2018-\u201F\u00AB\u00BB].*|[^\"#]*\"[^\"]*[\u201C\u201D][^\"]*")) {
      return "replace the typographic quotes with straight ones (\"), and turn off smart quotes in"
          + " your editor";
    }
    return Objects.requireNonNullElse(
        TomlSyntaxHints.hintFor(line),
        "not TOML (%s); check the quotes, commas and brackets here and just above"
            .formatted(reason));
  }

  private void locate(String toml) {
    String bare =
        STRING_OR_COMMENT.matcher(toml).replaceAll(each -> "\n".repeat(count(each.group(), '\n')));
    Map<String, Integer> lastIndex = new HashMap<>();
    String table = "";
    String key = "";
    int number = 0;
    for (String line : bare.lines().toList()) {
      number++;
      Matcher header = HEADER.matcher(line);
      Matcher setting = KEY.matcher(line);
      if (header.matches()) {
        table = "";
        for (String part : header.group(2).split("\\.", -1)) {
          table += lastIndex.containsKey(table) ? "." + lastIndex.get(table) : "";
          table += (table.isEmpty() ? "" : ".") + part;
        }
        lines.putIfAbsent(table, number);
        table += header.group(1).isEmpty() ? "" : "." + next(lastIndex, table);
        lines.put(table, number);
      } else if (setting.matches()) {
        key = (table.isEmpty() ? "" : table + ".") + setting.group(1);
        lines.put(key, number);
      }
      for (int i = count(line, '{'); i > 0; i--) {
        lines.put(key + "." + next(lastIndex, key), number);
      }
    }
  }

  private static int next(Map<String, Integer> lastIndex, String array) {
    return lastIndex.merge(array, 0, (last, _) -> last + 1);
  }

  private static int count(String text, char wanted) {
    return (int) text.chars().filter(each -> each == wanted).count();
  }

  JsonNode root() {
    return root;
  }

  /** Returns the line of a setting or, if it is absent, of the table that should contain it. */
  Place place(String path) {
    Integer line = lines.get(path);
    int dot = path.lastIndexOf('.');
    return line != null || dot < 0
        ? new Place(file, line == null ? 0 : line)
        : place(path.substring(0, dot));
  }
}
