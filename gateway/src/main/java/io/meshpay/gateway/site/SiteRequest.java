package io.meshpay.gateway.site;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.value.PublicKey;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A call of a site operation. The accessors throw {@link IllegalArgumentException} for a field that
 * is missing or malformed.
 *
 * @param caller a till's login code, or the name of the organiser or cashier; empty if none was
 *     given
 */
public record SiteRequest(String caller, ObjectNode body) {
  private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern ORDER_ID =
      Pattern.compile("[0-9a-f]{8}(-?[0-9a-f]{4}){4}[0-9a-f]{8}");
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

  public String textOrEmpty(String field) {
    return has(field) ? text(field) : "";
  }

  public PublicKey address(String field) {
    try {
      return Address.parse(text(field));
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException(field + " must be an address: " + e.getMessage(), e);
    }
  }

  /** Returns the id of an order, which is given with or without hyphens. */
  public UUID orderId(String field) {
    String hex = matching(field, ORDER_ID, "a UUID in lower case").replace("-", "");
    return new UUID(
        HexFormat.fromHexDigitsToLong(hex, 0, 16), HexFormat.fromHexDigitsToLong(hex, 16, 32));
  }

  /** Returns the idempotency key. */
  public String key() {
    return key("key");
  }

  /** Returns another field that has the form of an idempotency key. */
  public String key(String field) {
    return matching(field, KEY, "32 lower-case hexadecimal digits");
  }

  /** Returns an amount in the token's smallest unit. It may be zero. */
  public long units(String field) {
    return Long.parseLong(matching(field, UNITS, "a decimal string of at most 18 digits"));
  }

  /** Like {@link #units}, for an amount that is paid. */
  public long positiveUnits(String field) {
    long units = units(field);
    if (units == 0) {
      throw new IllegalArgumentException(field + " must be greater than zero");
    }
    return units;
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
