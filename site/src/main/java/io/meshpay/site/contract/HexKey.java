package io.meshpay.site.contract;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.regex.Pattern;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.util.StdConverter;

/** Marks a field that has the form of an idempotency key. Parsing a request refuses any other. */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonDeserialize(converter = HexKey.Check.class)
@interface HexKey {
  /** {@code SiteJson} puts the field's name before its message. */
  final class Check extends StdConverter<String, String> {
    private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");

    @Override
    public String convert(String text) {
      if (!KEY.matcher(text).matches()) {
        throw new IllegalArgumentException("must be 32 lower-case hexadecimal digits");
      }
      return text;
    }
  }
}
