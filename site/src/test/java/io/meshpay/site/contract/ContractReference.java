package io.meshpay.site.contract;

import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the manual's reference of the operations, and of the JSON objects that they refer to. */
final class ContractReference {
  private final ContractComments comments;

  /** The sections of the operations, by the interface that declares them. */
  private final Map<Class<?>, String> routes = new LinkedHashMap<>();

  /** The sections of the objects, by the names that they also have in TypeScript. */
  private final Map<String, String> objects = new TreeMap<>();

  ContractReference(List<Operation> operations, ContractComments comments) {
    this.comments = comments;
    for (Operation each :
        operations.stream().sorted(Comparator.comparing(Operation::path)).toList()) {
      routes.merge(each.request().getEnclosingClass(), route(each), ContractReference::paragraphs);
    }
  }

  String routes() {
    return routes.entrySet().stream()
        .map(
            each -> paragraphs(heading(each.getKey()), comments.of(each.getKey()), each.getValue()))
        .collect(Collectors.joining("\n\n"));
  }

  String objects() {
    return String.join("\n\n", objects.values());
  }

  private static String heading(Class<?> group) {
    return "## " + group.getSimpleName().replace("Request", "") + " operations";
  }

  private String route(Operation operation) {
    return paragraphs(
        "### " + operation.path(),
        comments.of(operation.request()),
        table(operation.request()),
        "Reply: %s.%s%s%s"
            .formatted(
                typeOf(operation.reply()),
                operation.isQuery() ? " *Query.*" : "",
                operation.isSlow() ? " *Slow.*" : "",
                operation.isInternal() ? " *Internal.*" : ""));
  }

  private String table(Class<?> record) {
    String rows = JsonField.allOf(record).stream().map(this::row).collect(Collectors.joining("\n"));
    return rows.isEmpty() ? "" : "| field | type | note |\n| --- | --- | --- |\n" + rows;
  }

  private String row(JsonField field) {
    return "| %s | %s%s%s | %s |"
        .formatted(
            field.isUnwrapped() ? "all fields of" : "`" + field.name() + "`",
            typeOf(field),
            field.mayBeNull() ? " or null" : "",
            field.mayBeAbsent() ? ", optional" : "",
            comments.of(field).replace("|", "\\|"));
  }

  private String typeOf(JsonField field) {
    if (field.component().isAnnotationPresent(HexKey.class)) {
      return "key";
    }
    return field.isDecimal() ? "decimal" : typeOf(field.component().getGenericType());
  }

  private String typeOf(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return (generic.getRawType() == Map.class ? "map of " : "array of ")
          + typeOf(arguments[arguments.length - 1]);
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isEnum()) {
      return Stream.of(plain.getEnumConstants())
          .map(each -> SiteJson.write(each).replace('"', '`'))
          .collect(Collectors.joining(", ", "one of ", ""));
    }
    return switch (plain.getSimpleName()) {
      case "String" -> "string";
      case "PublicKey" -> "address";
      case "UUID" -> "UUID";
      case "boolean", "Boolean" -> "boolean";
      case "int", "Integer", "long", "Long" -> "number";
      case "Object", "JsonNode", "ObjectNode" -> "any";
      default -> plain == Request.Done.class ? "an empty object" : link(plain);
    };
  }

  /** Describes a record with all that it refers to, and returns a link to it. */
  private String link(Class<?> record) {
    String name = record.getEnclosingClass().getSimpleName() + "." + record.getSimpleName();
    if (objects.putIfAbsent(name, "") == null) {
      objects.put(name, paragraphs("## " + name, comments.of(record), table(record)));
    }
    return "[%s](site-json.md#%s)"
        .formatted(record.getSimpleName(), name.replace(".", "").toLowerCase(Locale.ROOT));
  }

  private static String paragraphs(String... texts) {
    return Stream.of(texts).filter(each -> !each.isEmpty()).collect(Collectors.joining("\n\n"));
  }
}
