package io.meshpay.gateway.site;

import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A call of a site operation. The accessors throw {@link IllegalArgumentException} for a field that
 * is missing or malformed.
 *
 * @param caller a till's login code, or the name of the organiser; empty if none was given
 */
public record SiteRequest(String caller, ObjectNode body) {
  private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern UNITS = Pattern.compile("0|[1-9][0-9]{0,17}");

  /** Returns whether the field is present and not null. */
  public boolean has(String field) {
    return body.hasNonNull(field);
  }

  public String text(String field) {
    JsonNode value = body.path(field);
    if (!value.isString()) {
      throw new IllegalArgumentException(field + " must be a string");
    }
    return value.asString();
  }

  /** Returns the idempotency key. */
  public String key() {
    return matching("key", KEY, "32 lower-case hexadecimal digits");
  }

  /** Returns an amount in the token's smallest unit. It may be zero. */
  public long units(String field) {
    return Long.parseLong(matching(field, UNITS, "a decimal string of at most 18 digits"));
  }

  /** Returns a JSON integer from {@code low} to {@code high}. */
  public long number(String field, long low, long high) {
    JsonNode value = body.path(field);
    if (!value.isIntegralNumber()
        || !value.canConvertToLong()
        || value.asLong() < low
        || value.asLong() > high) {
      throw new IllegalArgumentException(field + " must be a number from " + low + " to " + high);
    }
    return value.asLong();
  }

  /** Returns the fields of a nested object. */
  public SiteRequest object(String field) {
    return nested(field, body.path(field));
  }

  /** Returns the objects in an array. */
  public List<SiteRequest> objects(String field, int objectsMax) {
    JsonNode array = body.path(field);
    if (!array.isArray() || array.size() > objectsMax) {
      throw new IllegalArgumentException(
          field + " must be an array of at most " + objectsMax + " objects");
    }
    return array.valueStream().map(each -> nested("each of " + field, each)).toList();
  }

  private SiteRequest nested(String what, JsonNode value) {
    if (!(value instanceof ObjectNode fields)) {
      throw new IllegalArgumentException(what + " must be an object");
    }
    return new SiteRequest(caller, fields);
  }

  private String matching(String field, Pattern pattern, String expected) {
    String text = text(field);
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException(field + " must be " + expected);
    }
    return text;
  }
}
