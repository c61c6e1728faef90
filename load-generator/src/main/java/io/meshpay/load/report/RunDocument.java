package io.meshpay.load.report;

import static io.meshpay.load.Preconditions.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A load test result in the JSON format that {@code bench --json} writes.
 *
 * @param json the whole document
 */
public record RunDocument(JsonNode json) {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** The numeric fields that every result must have. */
  private static final List<String> REQUIRED_FIELDS =
      List.of(
          "/payments",
          "/paymentsPerSecond",
          "/durationSeconds",
          "/latencyMicros/payment/p50",
          "/latencyMicros/payment/p99",
          "/latencyMicros/payment/p999");

  /**
   * Reads a result file.
   *
   * @throws IllegalArgumentException if it is invalid; the message names the file and the reason
   */
  public static RunDocument read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    try {
      return of(JSON.readTree(bytes));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(file + " is not valid JSON, or is truncated", e);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(file + " is not a bench result: " + e.getMessage(), e);
    }
  }

  /** Parses a result that this process has just written. */
  public static RunDocument parse(String text) {
    return of(JSON.readTree(text));
  }

  private static RunDocument of(JsonNode json) {
    require(json.isObject(), "not an object");
    JsonNode schema = json.path("schema");
    require(schema.isInt(), "it has no numeric field 'schema'");
    require(
        schema.asInt() >= 1 && schema.asInt() <= LoadJson.SCHEMA,
        "its schema is %d, but this version supports up to %d"
            .formatted(schema.asInt(), LoadJson.SCHEMA));
    for (String field : REQUIRED_FIELDS) {
      require(json.at(field).isNumber(), "it has no number at " + field);
    }
    return new RunDocument(json);
  }

  @Override
  public String toString() {
    return JSON.writeValueAsString(json);
  }
}
