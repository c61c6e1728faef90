package io.meshpay.site.api;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.json.StrictJson;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * A JSON object whose required fields are all strings. Every method throws {@link
 * IllegalArgumentException} for invalid input.
 */
public final class JsonFields {
  private final Map<String, String> values = new HashMap<>();

  private JsonFields() {}

  /** Reads the object at the parser's position. */
  public static JsonFields read(StrictJson json, String... names) {
    JsonFields fields = new JsonFields();
    json.object(fields.readers(json, List.of(names)));
    return fields;
  }

  /** Parses a document that consists of the object. */
  public static JsonFields parse(String text, String... names) {
    return parse(text, List.of(names), List.of());
  }

  /** Parses a document whose object also has optional fields; see {@link #has}. */
  public static JsonFields parse(String text, List<String> required, List<String> optional) {
    JsonFields fields = new JsonFields();
    StrictJson.read(
        new StringReader(text),
        json -> fields.readers(json, required),
        json -> fields.readers(json, optional));
    return fields;
  }

  /** Reads a file that consists of its format version and one list, which is named {@code list}. */
  public static <T> List<T> readList(
      Path file, int version, String list, Function<StrictJson, T> element) throws IOException {
    List<T> elements = new ArrayList<>();
    try (Reader reader = Files.newBufferedReader(file)) {
      StrictJson.read(
          reader,
          json ->
              Map.of(
                  "version",
                  () -> requireVersion(json, version),
                  list,
                  () -> json.array(() -> elements.add(element.apply(json)))));
    }
    return elements;
  }

  /** Reads a file's format version and rejects any other than {@code supported}. */
  public static void requireVersion(StrictJson json, int supported) {
    int version = json.integer();
    if (version != supported) {
      throw json.wrong("format version " + version + " needs another version of MeshPay");
    }
  }

  private Map<String, Runnable> readers(StrictJson json, List<String> names) {
    Map<String, Runnable> readers = new LinkedHashMap<>();
    for (String name : names) {
      readers.put(name, () -> values.put(name, json.text()));
    }
    return readers;
  }

  /** Returns whether the object has an optional field. */
  public boolean has(String name) {
    return values.containsKey(name);
  }

  /** Returns one of the fields that were named when the object was read. */
  public String text(String name) {
    return Objects.requireNonNull(values.get(name), name);
  }

  /** Returns an optional field, or an empty string if the object lacks it. */
  public String textOrEmpty(String name) {
    return values.getOrDefault(name, "");
  }

  /** Returns the token that the field {@code token} names. */
  public Token token(Committee committee) {
    Token token = committee.tokenBySymbol(text("token"));
    if (token == null) {
      throw new IllegalArgumentException("the committee has no token " + text("token"));
    }
    return token;
  }
}
