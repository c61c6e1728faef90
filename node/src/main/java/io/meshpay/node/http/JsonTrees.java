package io.meshpay.node.http;

import java.util.Collection;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates the Jackson trees of status pages and reports. */
public final class JsonTrees {
  private JsonTrees() {}

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  public static ArrayNode array() {
    return JsonNodeFactory.instance.arrayNode();
  }

  public static ArrayNode array(Collection<? extends JsonNode> elements) {
    return array().addAll(elements);
  }

  public static ArrayNode strings(Collection<String> elements) {
    ArrayNode array = array();
    elements.forEach(array::add);
    return array;
  }

  /** Parses an object, and throws a {@code JacksonException} for any other text. */
  public static ObjectNode parse(String text) {
    return JsonMapper.shared().readValue(text, ObjectNode.class);
  }
}
