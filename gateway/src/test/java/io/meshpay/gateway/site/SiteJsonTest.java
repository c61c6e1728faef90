package io.meshpay.gateway.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SiteJsonTest {
  record Line(String name, int quantity) {
    Line {
      SiteJson.requirePositive("quantity", quantity);
    }
  }

  record Sample(
      @Decimal long units,
      @Decimal @Nullable Long tipUnits,
      boolean isNew,
      List<Line> lines,
      @Nullable UUID orderId) {
    boolean isEmpty() {
      return lines.isEmpty();
    }
  }

  private static final String VALID =
      "{\"units\":\"12\",\"isNew\":true,\"lines\":[{\"name\":\"Tea\",\"quantity\":2}]}";

  @Test
  void aRecordIsWrittenAsItWasRead() {
    Sample sample = SiteJson.readRequest(VALID, Sample.class);
    assertEquals(new Sample(12, null, true, List.of(new Line("Tea", 2)), null), sample);
    assertFalse(sample.isEmpty());
    assertEquals(VALID, SiteJson.write(sample));
    assertEquals(-12, SiteJson.read(VALID.replace("12", "-12"), Sample.class).units());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"12\"|12|units must be a string",
        "12|-12|units must be a string of decimal digits, below 2^63",
        "12|9223372036854775808|units must be a string of decimal digits, below 2^63",
        "units|other|units is required",
        "\"Tea\"|null|lines.name is required",
        "\"Tea\"|7|lines.name must be a string",
        "true|\"true\"|isNew must be true or false",
        ":2|:2.5|lines.quantity must be a whole number",
        ":2|:\"2\"|lines.quantity must be a whole number",
        ":2|:0|quantity must be greater than zero",
        "[{|[null,{|lines is required",
        "true|true,\"orderId\":\"1\"|orderId must be a UUID in lower case",
        "{\"units|[\"units|the request body must be a JSON object"
      })
  void theRefusalNamesTheField(String valid, String invalid, String message) {
    String json = VALID.replace(valid, invalid);
    assertEquals(
        message,
        assertThrows(IllegalArgumentException.class, () -> SiteJson.readRequest(json, Sample.class))
            .getMessage());
  }

  @Test
  void damagedRequestsFailOnlyAsMalformed() {
    SplittableRandom random = Seed.splittable();
    int refused = 0;
    for (int i = 0; i < 2_000 * Seed.ROUNDS; i++) {
      int start = random.nextInt(VALID.length());
      String json =
          new StringBuilder(VALID)
              .replace(start, start + random.nextInt(8), Character.toString(random.nextInt(128)))
              .toString();
      try {
        assertTrue(SiteJson.readRequest(json, Sample.class).units() >= 0, json);
      } catch (IllegalArgumentException _) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }
}
