package io.meshpay.node.config;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.text.Spelling;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.node.StringNode;

/**
 * The strictly typed settings of a table in a {@link TomlDocument}. {@link #rejectUnknownKeys()}
 * rejects every key that was never read, and every error names the source, the key and the value.
 * {@link EnvironmentSettings} take precedence over the document, and pass the same checks.
 */
public final class TomlTable {
  private static final String PATH = "(?s).+";
  private static final String PATH_FORM = "a path";

  private final String source;
  private final String prefix;
  private final @Nullable JsonNode node;
  private final EnvironmentSettings environment;
  private final Set<String> known = new TreeSet<>();
  private final List<TomlTable> sections = new ArrayList<>();

  private TomlTable(
      String source, String prefix, @Nullable JsonNode node, EnvironmentSettings environment) {
    this.environment = environment;
    this.source = source;
    this.prefix = prefix;
    this.node = node;
  }

  /** Reads a TOML file; errors include the file name. */
  public static TomlTable read(Path file) throws OperatorException, IOException {
    try {
      return parse(SavedText.decode(Files.readAllBytes(file)), file.toString());
    } catch (CharacterCodingException e) {
      throw OperatorException.configuration(file + " is not UTF-8 text");
    }
  }

  public static TomlTable parse(String toml, String source) throws OperatorException {
    return parse(toml, source, EnvironmentSettings.NONE);
  }

  public static TomlTable parse(String toml, String source, EnvironmentSettings environment)
      throws OperatorException {
    TomlDocument document = new TomlDocument(toml);
    if (!document.errors().isEmpty()) {
      TomlDocument.SyntaxError error = document.errors().getFirst();
      String advice = Objects.requireNonNullElse(error.hint(), error.reason());
      throw OperatorException.configuration(
          "%s, line %d: not TOML: %s".formatted(source, error.line(), advice));
    }
    return new TomlTable(source, "", document.root(), environment);
  }

  /** Returns a nested table, which is empty if the key is absent. */
  public TomlTable section(String key) throws OperatorException {
    JsonNode value = take(key);
    if (value != null && !value.isObject()) {
      throw wrong(key, value, "a table, [" + prefix + key + "]");
    }
    String written = value == null ? findMisspelling(key) : null;
    if (written != null) {
      throw unknown(written, key);
    }
    TomlTable section = new TomlTable(source, prefix + key + ".", value, environment);
    sections.add(section);
    return section;
  }

  /** Returns the tables of an array of tables, which is empty if the key is absent. */
  public List<TomlTable> sections(String key) throws OperatorException {
    JsonNode value = take(key);
    if (value == null) {
      return List.of();
    }
    if (!value.isArray() || !value.valueStream().allMatch(JsonNode::isObject)) {
      throw wrong(key, value, "an array of tables, [[" + prefix + key + "]]");
    }
    List<TomlTable> tables = new ArrayList<>();
    for (JsonNode each : value) {
      tables.add(
          new TomlTable(
              source,
              prefix + key + "[" + (tables.size() + 1) + "].",
              each,
              EnvironmentSettings.NONE));
    }
    sections.addAll(tables);
    return List.copyOf(tables);
  }

  /**
   * Returns whether the table is in the file, even if it is empty, or a variable sets one of its
   * keys.
   *
   * @param unreadKeys its keys that have not been read yet
   */
  public boolean isPresent(String... unreadKeys) {
    known.addAll(List.of(unreadKeys));
    return node != null || known.stream().anyMatch(key -> environment.value(prefix + key) != null);
  }

  public String text(String key, String form, String pattern) throws OperatorException {
    String value = optionalText(key, form, pattern);
    if (value == null) {
      throw missing(key, form);
    }
    return value;
  }

  /** Returns a string setting, or null if the key is absent. */
  public @Nullable String optionalText(String key, String form, String pattern)
      throws OperatorException {
    JsonNode value = take(key, StringNode::valueOf);
    if (value == null) {
      return null;
    }
    if (!value.isString() || !value.asString().matches(pattern)) {
      throw wrong(key, value, value.isString() ? form : form + ", in quotes");
    }
    return value.asString();
  }

  public String text(String key, String form, String pattern, String defaultValue)
      throws OperatorException {
    String value = optionalText(key, form, pattern);
    return value == null ? defaultValue : value;
  }

  /**
   * Returns a required path setting.
   *
   * @param folder the base directory for relative paths
   */
  public Path path(String key, Path folder) throws OperatorException {
    return resolve(key, folder, text(key, PATH_FORM, PATH));
  }

  /** Returns a path setting, or null if the key is absent. */
  public @Nullable Path optionalPath(String key, Path folder) throws OperatorException {
    String text = optionalText(key, PATH_FORM, PATH);
    return text == null ? null : resolve(key, folder, text);
  }

  private Path resolve(String key, Path folder, String text) throws OperatorException {
    try {
      return folder.resolve(text).normalize();
    } catch (InvalidPathException e) {
      throw wrong(key, TomlText.quoted(text), PATH_FORM);
    }
  }

  /** Returns an integer setting. The key is required if {@code defaultValue} is null. */
  public long number(String key, long low, long high, @Nullable Long defaultValue)
      throws OperatorException {
    String form = "a whole number from " + low + " to " + high;
    JsonNode value = take(key, TomlTable::literal);
    if (value == null && defaultValue != null) {
      return defaultValue;
    }
    if (value == null) {
      throw missing(key, form);
    }
    if (!value.isIntegralNumber()
        || !value.canConvertToLong()
        || value.asLong() < low
        || value.asLong() > high) {
      throw wrong(key, value, value.isString() ? form + ", without quotes" : form);
    }
    return value.asLong();
  }

  public boolean flag(String key, boolean defaultValue) throws OperatorException {
    JsonNode value = take(key, TomlTable::literal);
    if (value != null && !value.isBoolean()) {
      throw wrong(key, value, value.isString() ? "true or false, without quotes" : "true or false");
    }
    return value == null ? defaultValue : value.asBoolean();
  }

  public OperatorException wrong(String key, Object value, String form) {
    String setting =
        environment.value(prefix + key) == null
            ? source + ": " + prefix + key
            : "environment variable " + environment.variable(prefix + key);
    return OperatorException.configuration(
        setting + " = " + value + " is wrong: it must be " + form);
  }

  /**
   * Rejects any key that was not read, and warns about such variables. Call this after reading all
   * settings.
   */
  public void rejectUnknownKeys() throws OperatorException {
    List<String> paths = new ArrayList<>();
    rejectUnknownKeys(paths);
    environment.warnAboutUnknown(paths);
  }

  private void rejectUnknownKeys(List<String> paths) throws OperatorException {
    if (node != null) {
      for (String key : node.propertyNames()) {
        if (!known.contains(key)) {
          throw unknown(key, Spelling.nearest(key, known));
        }
      }
    }
    known.forEach(key -> paths.add(prefix + key));
    for (TomlTable section : sections) {
      // A table is not a setting, so no variable can stand for it.
      paths.removeIf(path -> section.prefix.equals(path + "."));
      section.rejectUnknownKeys(paths);
    }
  }

  /** Returns a variable's text as a boolean or an integer, or else as a value of no valid type. */
  private static JsonNode literal(String text) {
    if (text.matches("true|false")) {
      return BooleanNode.valueOf(Boolean.parseBoolean(text));
    }
    return text.matches("-?[0-9]{1,18}")
        ? LongNode.valueOf(Long.parseLong(text))
        : new POJONode(text);
  }

  private @Nullable JsonNode take(String key, Function<String, JsonNode> parser) {
    JsonNode inFile = take(key);
    String text = environment.value(prefix + key);
    return text == null ? inFile : parser.apply(text);
  }

  private @Nullable JsonNode take(String key) {
    known.add(key);
    return node == null ? null : node.get(key);
  }

  private OperatorException missing(String key, String form) {
    String written = findMisspelling(key);
    return written == null
        ? OperatorException.configuration(
            source + ": " + prefix + key + " is missing: it must be " + form)
        : unknown(written, key);
  }

  /**
   * Returns the unread key that is probably a misspelling of {@code key}, or null if none is
   * similar.
   */
  private @Nullable String findMisspelling(String key) {
    return node == null
        ? null
        : Spelling.nearest(
            key, node.propertyNames().stream().filter(name -> !known.contains(name)).toList());
  }

  /**
   * @param suggestion the likely intended key, or null to list all valid keys
   */
  private OperatorException unknown(String key, @Nullable String suggestion) {
    return OperatorException.configuration(
        source
            + ": unknown key "
            + prefix
            + key
            + (suggestion == null
                ? "; valid keys are " + String.join(", ", known)
                : "; did you mean " + prefix + suggestion + "?"));
  }
}
