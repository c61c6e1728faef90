package io.meshpay.gateway.site;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.value.PublicKey;
import java.lang.reflect.RecordComponent;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.type.LogicalType;

/**
 * The JSON of the requests and replies of site operations, which are records.
 *
 * <ul>
 *   <li>A component is required unless it is {@code @Nullable}. A null is left out, and an unknown
 *       field is ignored.
 *   <li>Nothing is coerced: a string is no number, and a fraction is no integer.
 *   <li>A {@link Decimal} is a string of digits, and a {@link PublicKey} is an address. A {@link
 *       UUID} is read with or without hyphens.
 * </ul>
 */
public final class SiteJson {
  private static final Pattern ORDER_ID =
      Pattern.compile("[0-9a-f]{8}(-?[0-9a-f]{4}){4}[0-9a-f]{8}");
  private static final JsonMapper REQUESTS = mapper(Pattern.compile("0|[1-9][0-9]{0,18}"));
  private static final JsonMapper REPLIES = mapper(Pattern.compile("0|-?[1-9][0-9]{0,18}"));

  private SiteJson() {}

  /** Parses a request, and throws {@link IllegalArgumentException} if it is malformed. */
  public static <T> T readRequest(String json, Class<T> type) {
    return read(REQUESTS, json, type);
  }

  /** Like {@link #readRequest}, for a reply or a stored record, whose amounts may be negative. */
  public static <T> T read(String json, Class<T> type) {
    return read(REPLIES, json, type);
  }

  public static String write(Object value) {
    return REPLIES.writeValueAsString(value);
  }

  public static ObjectNode toTree(Object record) {
    return REPLIES.valueToTree(record);
  }

  public static void requirePositive(String field, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(field + " must be greater than zero");
    }
  }

  /** Checks a number, unless it is absent. */
  public static void requireRange(String field, @Nullable Number value, long low, long high) {
    if (value != null && (value.longValue() < low || value.longValue() > high)) {
      throw new IllegalArgumentException(field + " must be a number from " + low + " to " + high);
    }
  }

  private static <T> T read(JsonMapper mapper, String json, Class<T> type) {
    try {
      T value = mapper.readValue(json, type);
      if (value != null) {
        return value;
      }
    } catch (JacksonException e) {
      String field =
          e.getPath().stream()
              .map(JacksonException.Reference::getPropertyName)
              .filter(Objects::nonNull)
              .collect(Collectors.joining("."));
      if (e instanceof ValueInstantiationException
          && e.getCause() instanceof IllegalArgumentException invalid) {
        throw invalid;
      }
      if (!field.isEmpty()) {
        throw new IllegalArgumentException(field + " " + expectation(e), e);
      }
    }
    throw new IllegalArgumentException("the request body must be a JSON object");
  }

  private static String expectation(JacksonException failure) {
    if (failure instanceof InvalidNullException) {
      return "is required";
    }
    if (failure.getCause() instanceof IllegalArgumentException invalid) {
      return String.valueOf(invalid.getMessage());
    }
    Class<?> type =
        failure instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
    if (type == null) {
      return "is malformed";
    }
    if (type.isEnum()) {
      return "must be one of " + write(type.getEnumConstants());
    }
    return "must be "
        + switch (type.getSimpleName()) {
          case "String" -> "a string";
          case "boolean", "Boolean" -> "true or false";
          case "int", "Integer", "long", "Long" -> "a whole number";
          default -> type.isRecord() ? "an object" : "an array";
        };
  }

  private static JsonMapper mapper(Pattern decimal) {
    return JsonMapper.builder()
        .annotationIntrospector(new Components(decimal))
        .addModule(
            new SimpleModule()
                .addDeserializer(PublicKey.class, new Text<>(SiteJson::address))
                .addDeserializer(UUID.class, new Text<>(SiteJson::orderId))
                .addSerializer(PublicKey.class, new AddressWriter()))
        .changeDefaultPropertyInclusion(
            each -> each.withValueInclusion(JsonInclude.Include.NON_NULL))
        .changeDefaultVisibility(
            each -> each.withIsGetterVisibility(JsonAutoDetect.Visibility.NONE))
        .withCoercionConfig(
            LogicalType.Textual,
            each ->
                Stream.of(
                        CoercionInputShape.Integer,
                        CoercionInputShape.Float,
                        CoercionInputShape.Boolean)
                    .forEach(shape -> each.setCoercion(shape, CoercionAction.Fail)))
        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build();
  }

  private static PublicKey address(String text) {
    try {
      return Address.parse(text);
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException("must be an address: " + e.getMessage(), e);
    }
  }

  private static UUID orderId(String text) {
    if (!ORDER_ID.matcher(text).matches()) {
      throw new IllegalArgumentException("must be a UUID in lower case");
    }
    String hex = text.replace("-", "");
    return new UUID(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }

  /** Reads a value that is a string in JSON. */
  private static final class Text<T> extends ValueDeserializer<T> {
    private final Function<String, T> parser;

    Text(Function<String, T> parser) {
      this.parser = parser;
    }

    @Override
    public T deserialize(JsonParser json, DeserializationContext context) {
      if (!json.hasToken(JsonToken.VALUE_STRING)) {
        throw new IllegalArgumentException("must be a string");
      }
      return parser.apply(json.getString());
    }
  }

  private static final class AddressWriter extends ValueSerializer<PublicKey> {
    @Override
    public void serialize(PublicKey key, JsonGenerator json, SerializationContext context) {
      json.writeString(Address.format(key));
    }
  }

  /** Tells Jackson what {@link Decimal} and {@link Nullable} mean. */
  private static final class Components extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;
    private final Pattern decimal;

    Components(Pattern decimal) {
      this.decimal = decimal;
    }

    @Override
    public Object findSerializer(MapperConfig<?> config, Annotated member) {
      return member.hasAnnotation(Decimal.class)
          ? ToStringSerializer.instance
          : super.findSerializer(config, member);
    }

    @Override
    public Object findDeserializer(MapperConfig<?> config, Annotated member) {
      return member.hasAnnotation(Decimal.class)
          ? new Text<>(this::decimal)
          : super.findDeserializer(config, member);
    }

    private long decimal(String text) {
      if (!decimal.matcher(text).matches() || new BigInteger(text).bitLength() >= Long.SIZE) {
        throw new IllegalArgumentException("must be a string of decimal digits, below 2^63");
      }
      return Long.parseLong(text);
    }

    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
      if (member instanceof AnnotatedParameter parameter
          && parameter.getDeclaringClass().isRecord()) {
        RecordComponent component =
            parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()];
        boolean isOptional = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
        return JsonSetter.Value.forValueNulls(isOptional ? Nulls.SET : Nulls.FAIL, Nulls.FAIL);
      }
      return super.findSetterInfo(config, member);
    }
  }
}
