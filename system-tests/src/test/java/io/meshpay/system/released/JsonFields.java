package io.meshpay.system.released;

import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** Extracts the field names and types of a JSON document as compatibility {@link Facts}. */
public final class JsonFields {
  /** Fields with enumerated values, which programs compare. */
  private static final Set<String> WORDS =
      Set.of("answer", "change", "code", "direction", "kind", "state", "status");

  private JsonFields() {}

  /**
   * Adds a document's fields to the facts.
   *
   * @param subject the command or route that produced the document
   */
  public static void add(String subject, JsonNode document, Facts facts) {
    for (Map.Entry<String, JsonNode> field : document.properties()) {
      JsonNode value = field.getValue();
      String name = subject + " ." + field.getKey();
      facts.add(name, type(value));
      if (WORDS.contains(field.getKey()) && value.isString()) {
        facts.add(name, value.asString());
      }
      add(name, value, facts);
    }
    if (document.isArray()) {
      for (JsonNode element : document) {
        facts.add(subject + "[]", type(element));
        add(subject + "[]", element, facts);
      }
    }
  }

  private static String type(JsonNode value) {
    return switch (value.getNodeType()) {
      case ARRAY -> "array";
      case BOOLEAN -> "boolean";
      case NULL -> "null";
      case NUMBER -> "number";
      case OBJECT -> "object";
      case STRING -> "string";
      case BINARY, MISSING, POJO -> throw new IllegalArgumentException("not read from a text");
    };
  }
}
