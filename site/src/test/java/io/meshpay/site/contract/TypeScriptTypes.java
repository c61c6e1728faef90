package io.meshpay.site.contract;

import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.SiteJson;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the TypeScript types of the JSON that {@link SiteJson} gives the operations: a namespace
 * for each interface of this package, and a table of operations for each API.
 */
final class TypeScriptTypes {
  private static final String HEADER =
      """
      // The JSON of the site API (docs/reference/site-api.md). TypeScriptTypesTest generates this file
      // from io.meshpay.site.contract; do not edit it.

      /** A whole number in decimal digits. */
      export type Decimal = string;
      """;

  /** The declarations, by namespace and name. */
  private final Map<String, Map<String, String>> namespaces = new TreeMap<>();

  private TypeScriptTypes() {}

  static String of(List<Operation> operations) {
    TypeScriptTypes types = new TypeScriptTypes();
    Map<String, Map<String, String>> apis = new TreeMap<>();
    for (Operation each : operations) {
      String row =
          "'%s': { request: %s; reply: %s; isQuery: %s };"
              .formatted(
                  each.name(),
                  types.declare(each.request()),
                  types.declare(each.reply()),
                  each.isQuery());
      apis.computeIfAbsent(each.api(), _ -> new TreeMap<>()).put(each.name(), row);
    }
    StringBuilder text = new StringBuilder(HEADER);
    apis.forEach((api, rows) ->
        text.append(
            block(
                "interface "
                    + api.substring(0, 1).toUpperCase(Locale.ROOT)
                    + api.substring(1)
                    + "Operations",
                rows)));
    types.namespaces.forEach(
        (name, members) -> text.append(block("declare namespace " + name, members)));
    return text.toString();
  }

  private static String block(String heading, Map<String, String> lines) {
    return "\nexport " + heading + " {\n" + String.join("\n", lines.values()).indent(2) + "}\n";
  }

  /** Declares a record or an enum with all that it refers to, and returns its qualified name. */
  private String declare(Class<?> type) {
    if (type.getEnclosingClass() == null || !(type.isRecord() || type.isEnum())) {
      throw new IllegalArgumentException(
          type + " has no TypeScript type; declare a record or an enum in the request's interface");
    }
    String namespace = type.getEnclosingClass().getSimpleName();
    String name = type.getSimpleName();
    Map<String, String> members = namespaces.computeIfAbsent(namespace, _ -> new TreeMap<>());
    if (members.putIfAbsent(name, "") == null) {
      members.put(name, type.isEnum() ? union(type) : fields(type));
    }
    return namespace + "." + name;
  }

  private static String union(Class<?> type) {
    return Stream.of(type.getEnumConstants())
        .map(each -> SiteJson.write(each).replace('"', '\''))
        .collect(Collectors.joining(" | ", "type " + type.getSimpleName() + " = ", ";"));
  }

  private String fields(Class<?> record) {
    List<String> unwrapped = new ArrayList<>();
    StringBuilder fields = new StringBuilder();
    for (JsonField each : JsonField.allOf(record)) {
      String type = each.isDecimal() ? "Decimal" : typeOf(each.component().getGenericType());
      if (each.isUnwrapped()) {
        unwrapped.add(each.mayBeAbsent() ? "Partial<" + type + ">" : type);
      } else if (each.mayBeNull()) {
        fields.append("\n  %s: %s | null;".formatted(each.name(), type));
      } else {
        fields.append("\n  %s%s: %s;".formatted(each.name(), each.mayBeAbsent() ? "?" : "", type));
      }
    }
    return "interface %s%s {%s}"
        .formatted(
            record.getSimpleName(),
            unwrapped.isEmpty() ? "" : " extends " + String.join(", ", unwrapped),
            fields.isEmpty() ? "" : fields + "\n");
  }

  private String typeOf(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      String element = typeOf(arguments[arguments.length - 1]);
      return generic.getRawType() == Map.class ? "Record<string, " + element + ">" : element + "[]";
    }
    Class<?> plain = (Class<?>) type;
    return switch (plain.getSimpleName()) {
      case "String", "PublicKey", "UUID" -> "string";
      case "boolean", "Boolean" -> "boolean";
      case "int", "Integer", "long", "Long" -> "number";
      case "Object", "JsonNode", "ObjectNode" -> "unknown";
      default -> declare(plain);
    };
  }
}
