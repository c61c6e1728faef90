package io.meshpay.node.config;

import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * The reader of all TOML text: it yields the values, the line of each setting, and the syntax
 * errors. The parser keeps no positions, so a second pass finds them. Paths look like {@code
 * stall.2.products.0.price}.
 */
public final class TomlDocument {
  private static final TomlMapper MAPPER =
      TomlMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();
  private static final int SYNTAX_ERRORS_MAX = 50;
  private static final String NO_VALUE = " = []";

  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile(
          "(?s)\"\"\".*?\"\"\"|'''.*?'''|\"(?:[^\"\\\\\n]|\\\\.)*+\"|'[^'\n]*+'|#[^\n]*+");
  private static final Pattern HEADER = Pattern.compile("\\s*\\[(\\[?)\\s*([\\w.-]+)\\s*]]?\\s*");
  private static final Pattern KEY = Pattern.compile("\\s*([\\w.-]+)\\s*=.*");

  /**
   * A line that is not TOML.
   *
   * @param line counted from 1
   * @param text the contents of that line
   * @param reason the parser's message
   */
  public record SyntaxError(int line, String text, String reason) {
    public boolean isDuplicateKey() {
      return reason.startsWith("Duplicate");
    }

    /** Returns a correction, or null if the line matches no common mistake. */
    public @Nullable String hint() {
      return isDuplicateKey() || reason.startsWith("Table") ? null : TomlSyntaxHints.hintFor(text);
    }
  }

  private final List<SyntaxError> errors = new ArrayList<>();
  private final Map<String, Integer> lines = new HashMap<>();
  private JsonNode root = MissingNode.getInstance();

  /**
   * Parses a document. After a syntax error in a line that stands alone, it tries again without
   * that line's value, to find the later errors and values too.
   */
  public TomlDocument(String text) {
    List<String> remaining = new ArrayList<>(SavedText.withoutMark(text).lines().toList());
    while (errors.size() < SYNTAX_ERRORS_MAX) {
      String toml = String.join("\n", remaining) + "\n";
      try {
        root = MAPPER.readTree(toml);
        locate(toml);
        return;
      } catch (JacksonException e) {
        String reason = e.getOriginalMessage().lines().findFirst().orElse("cannot be parsed");
        int reported = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
        int number = reason.startsWith("Duplicate") ? duplicate(remaining, reported) : reported;
        number = Math.clamp(number, 1, remaining.size());
        String line = remaining.set(number - 1, "");
        if (line.endsWith(NO_VALUE) && !errors.isEmpty() && errors.getLast().line() == number) {
          continue; // The key is at fault too.
        }
        SyntaxError error = new SyntaxError(number, line, reason);
        errors.add(error);
        if (!line.contains("=") || count(line, '[') != count(line, ']')) {
          return;
        }
        Matcher key = KEY.matcher(line);
        if (key.matches() && !error.isDuplicateKey()) {
          remaining.set(number - 1, key.group(1) + NO_VALUE);
        }
      }
    }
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

  /** Returns the syntax errors, in the order in which they were found. */
  public List<SyntaxError> errors() {
    return List.copyOf(errors);
  }

  /**
   * Returns the values, or a missing node if an {@linkplain #errors error} has ended the parse. A
   * setting whose value has a syntax error is an empty array.
   */
  public JsonNode root() {
    return root;
  }

  /**
   * Returns the line of a setting or, if it is absent, of the table that should contain it; 0 if
   * that is absent too.
   */
  public int line(String path) {
    int dot = path.lastIndexOf('.');
    return lines.containsKey(path) || dot < 0
        ? lines.getOrDefault(path, 0)
        : line(path.substring(0, dot));
  }
}
