package io.meshpay.site.setup.plan;

import io.meshpay.gateway.document.XlsxWorkbook;
import io.meshpay.gateway.list.StallList;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.protocol.text.Spelling;
import io.meshpay.site.setup.plan.Mistakes.Place;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The values of a TOML table or a spreadsheet row. Unlike {@code TomlTable}, it records a mistake
 * with its line and continues. Every value is parsed from text, so quotes around a number do not
 * matter. A parser rejects a value with an {@link IllegalArgumentException} that gives the remedy.
 */
final class Fields {
  /** Allows the longest path. Some parsers take quadratic time. */
  private static final int VALUE_CHARS_MAX = 4_096;

  private static final int QUOTED_CHARS_MAX = 80;

  private final JsonNode node;
  private final String path;
  private final Function<String, Place> places;
  private final Map<String, String> columnTitles;
  private final Mistakes mistakes;
  private final Set<String> known = new LinkedHashSet<>();
  private final List<String> missing = new ArrayList<>();
  private final List<Fields> children = new ArrayList<>();

  Fields(JsonNode node, String path, Function<String, Place> places, Mistakes mistakes) {
    this(node, path, places, Map.of(), mistakes);
  }

  private Fields(
      JsonNode node,
      String path,
      Function<String, Place> places,
      Map<String, String> columnTitles,
      Mistakes mistakes) {
    this.node = node;
    this.path = path;
    this.places = places;
    this.columnTitles = columnTitles;
    this.mistakes = mistakes;
  }

  static Fields ofRow(StallList.Line line, Place place, Mistakes mistakes) {
    ObjectNode cells = JsonTrees.object();
    line.settings().forEach(cells::put);
    return new Fields(cells, "", _ -> place, line.titles(), mistakes);
  }

  boolean has(String key) {
    return node.has(key);
  }

  /** Returns a text as it is written; empty for any other value. */
  String text(String key) {
    return node.path(key).stringValue("");
  }

  /** Returns the length of a list, including its wrong values. */
  int size(String key) {
    return node.path(key).size();
  }

  Place place(String key) {
    return places.apply(pathOf(key));
  }

  void reject(String key, String text) {
    mistakes.add(place(key), text);
  }

  /** Returns a value, or null if it is absent or wrong. */
  <T> @Nullable T optional(String key, Function<String, T> parser) {
    JsonNode value = take(key);
    return value.isMissingNode() ? null : parse(key, value, parser);
  }

  <T> T optional(String key, Function<String, T> parser, T otherwise) {
    return Objects.requireNonNullElse(optional(key, parser), otherwise);
  }

  /** Returns a value, or a stand-in after recording that it is absent or wrong. */
  <T> T required(String key, Function<String, T> parser, T standIn) {
    if (!has(key)) {
      missing.add(key);
    }
    return optional(key, parser, standIn);
  }

  /** Returns the correct values of a required list. A single value counts as a list. */
  <T> List<T> list(String key, Function<String, T> parser) {
    JsonNode value = take(key);
    if (value.isMissingNode()) {
      missing.add(key);
      return List.of();
    }
    if (value.isArray() && value.isEmpty()) {
      reject(key, key + " is empty; list at least one");
    }
    List<T> values = new ArrayList<>();
    for (JsonNode each : value.isArray() ? value : List.of(value)) {
      T parsed = parse(key, each, parser);
      if (parsed != null && values.contains(parsed)) {
        reject(key, key + " lists " + each + " twice; delete one");
      } else if (parsed != null) {
        values.add(parsed);
      }
    }
    return List.copyOf(values);
  }

  /** Like {@link #list}, for a list that may be absent or empty. */
  <T> List<T> optionalList(String key, Function<String, T> parser) {
    JsonNode value = take(key);
    return value.isMissingNode() || (value.isArray() && value.isEmpty())
        ? List.of()
        : list(key, parser);
  }

  Fields table(String key) {
    JsonNode value = take(key);
    if (!value.isObject() && !value.isMissingNode()) {
      reject(key, "write %s as the heading [%<s], with its settings below".formatted(key));
    }
    return child(value, pathOf(key));
  }

  List<Fields> tables(String key, String example) {
    JsonNode value = take(key);
    List<Fields> tables = new ArrayList<>();
    if (value.isArray() && value.valueStream().allMatch(JsonNode::isObject)) {
      value.forEach(each -> tables.add(child(each, pathOf(key) + "." + tables.size())));
    } else if (!value.isMissingNode()) {
      reject(key, "write " + key + " like this: " + example);
    }
    return tables;
  }

  /** Reports unknown and missing keys, here and in all nested tables. Call it last. */
  void finish() {
    List<String> unused = known.stream().filter(key -> !has(key)).toList();
    for (String key : node.propertyNames()) {
      if (!known.contains(key)) {
        String meant = Spelling.nearest(shortened(key), unused);
        missing.remove(meant);
        children.removeIf(child -> meant != null && child.path.equals(pathOf(meant)));
        reject(
            key,
            "unknown setting %s; %s"
                .formatted(
                    shortened(key),
                    meant == null
                        ? "this part of the file can have " + String.join(", ", known)
                        : "did you mean " + meant + "?"));
      }
    }
    for (String key : missing) {
      reject(key, missingText(key));
    }
    children.forEach(Fields::finish);
  }

  private String missingText(String key) {
    if (columnTitles.containsKey(key)) {
      return "the cell under %s is empty; fill it in, or delete the line"
          .formatted(columnTitles.get(key));
    }
    return node.isMissingNode()
        ? "%s is missing; add the heading [%s] with it".formatted(key, path)
        : key + " is missing; add it here";
  }

  private <T> @Nullable T parse(String key, JsonNode value, Function<String, T> parser) {
    if (!value.isString()
        && !value.isNumber()
        && !(value.isBoolean() && parser.equals(Values.FLAG))) {
      reject(key, key + " must be a number, or text in quotes");
      return null;
    }
    String text = value.isNumber() ? value.numberValue().toString() : value.asString();
    if (text.length() > VALUE_CHARS_MAX) {
      reject(key, "%s is longer than %d characters; shorten it".formatted(key, VALUE_CHARS_MAX));
      return null;
    }
    try {
      return parser.apply(cleaned(text));
    } catch (IllegalArgumentException e) {
      String typed = XlsxWorkbook.withoutDecimalMarker(text);
      reject(key, "%s \"%s\": %s".formatted(key, shortened(typed), e.getMessage()));
      return null;
    }
  }

  /** Returns a text as parsers get it: with ordinary spaces, and none around it. */
  static String cleaned(String text) {
    return text.replaceAll("\\h", " ").strip();
  }

  private JsonNode take(String key) {
    known.add(key);
    return node.path(key);
  }

  private Fields child(JsonNode value, String childPath) {
    Fields child = new Fields(value, childPath, places, mistakes);
    children.add(child);
    return child;
  }

  private String pathOf(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  private static String shortened(String text) {
    return text.length() > QUOTED_CHARS_MAX ? text.substring(0, QUOTED_CHARS_MAX) + "..." : text;
  }
}
