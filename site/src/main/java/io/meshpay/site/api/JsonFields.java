package io.meshpay.site.api;

import io.meshpay.protocol.json.StrictJson;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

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
    Map<String, Runnable> readers = new LinkedHashMap<>();
    for (String name : names) {
      readers.put(name, () -> fields.values.put(name, json.text()));
    }
    json.object(readers);
    return fields;
  }

  /** Reads a file's format version and rejects any other than {@code supported}. */
  public static void requireVersion(StrictJson json, int supported) {
    int version = json.integer();
    if (version != supported) {
      throw json.wrong("format version " + version + " needs another version of MeshPay");
    }
  }

  /** Returns one of the fields that were named when the object was read. */
  public String text(String name) {
    return Objects.requireNonNull(values.get(name), name);
  }
}
