package io.meshpay.node.config;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Suggests a correction for a line with a TOML syntax error. The parser reports only where it
 * stopped, and most errors are habits from other configuration formats.
 */
final class TomlSyntaxHints {
  private static final Set<String> TRUE = Set.of("true", "yes", "on");
  private static final Set<String> FALSE = Set.of("false", "no", "off");
  private static final Pattern SETTING =
      Pattern.compile("(?<key>[\\w.-]+)\\s*(?<sign>[=:]?)\\s*(?<value>.*?)(\\s+#.*)?");
  private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}.*|.*:.*");
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?\\d[\\d.,_' ]*\\s*\\p{Alpha}{0,12}%?");
  private static final Pattern TEXT = Pattern.compile("[\\p{L}\\d/.~$\\\\].*");
  private static final Pattern OTHER_QUOTES = Pattern.compile("[\u2018-\u201F\u00AB\u00BB`].*");

  /** Matches a non-ASCII space or an invisible character before the first quote. */
  private static final Pattern OTHER_SPACE = Pattern.compile("[^\"'#]*[\\p{Z}\\p{Cf}&&[^ ]].*");

  private TomlSyntaxHints() {}

  /** Returns a hint, or null if the line matches no common mistake. */
  static @Nullable String hintFor(String line) {
    String text = line.strip();
    if (text.startsWith(";") || text.startsWith("//")) {
      return "a comment begins with #";
    }
    if (OTHER_SPACE.matcher(text).matches()) {
      return "the line contains a non-standard space, possibly copied from a web page: retype"
          + " the line";
    }
    Matcher setting = SETTING.matcher(text);
    if (!setting.matches()) {
      return null;
    }
    String key = setting.group("key");
    String value = setting.group("value");
    if (value.isEmpty()) {
      return key + " has no value";
    }
    return setting.group("sign").equals("=")
        ? hintForValue(key + " = ", value)
        : "write the setting as " + key + " = VALUE";
  }

  private static @Nullable String hintForValue(String before, String value) {
    String word = value.toLowerCase(Locale.ROOT);
    if (TRUE.contains(word) || FALSE.contains(word)) {
      return "write " + before + TRUE.contains(word);
    }
    if (value.startsWith("\"")) {
      return hintForQuotedValue(value);
    }
    if (OTHER_QUOTES.matcher(value).matches()) {
      return "use straight double quotes (\")";
    }
    if (!ADDRESS.matcher(value).matches() && NUMBER.matcher(value).matches()) {
      return "write numbers with digits only, such as 1000 or 1_000: no unit, decimal point or"
          + " leading zeros";
    }
    return TEXT.matcher(value).matches()
        ? "strings must be quoted: " + before + quoted(value)
        : null;
  }

  private static String hintForQuotedValue(String value) {
    if (value.indexOf('"', 1) < 0) {
      return "the value has no closing quote";
    }
    return value.contains("\\")
        ? "a backslash starts an escape sequence in double quotes: use single quotes (')"
            + " instead"
        : "nothing may follow the value but a comment, which begins with #";
  }

  private static String quoted(String value) {
    String bare = value.replace("\"", "");
    return bare.contains("\\") ? "'" + bare + "'" : "\"" + bare + "\"";
  }
}
