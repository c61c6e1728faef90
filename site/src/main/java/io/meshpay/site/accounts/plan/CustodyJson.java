package io.meshpay.site.accounts.plan;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The JSON form of this package's records: no field is optional, and a long is a string. */
public final class CustodyJson {
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(new SimpleModule().addSerializer(long.class, ToStringSerializer.instance))
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .build();

  private CustodyJson() {}

  public static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /** Returns why a document was rejected, without Jackson's hints for programmers. */
  static String reason(JacksonException failure) {
    return String.valueOf(
        failure.getCause() instanceof IllegalArgumentException invalid
            ? invalid.getMessage()
            : failure.getOriginalMessage());
  }
}
