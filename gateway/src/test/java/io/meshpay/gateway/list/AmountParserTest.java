package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Token;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AmountParserTest {
  private static final Token EUR = new Token(1, "EUR", 2);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "12|1200",
        "12.5|1250",
        "12,50|1250",
        "12,50 €|1250",
        "EUR 12.50|1250",
        "012.50|1250",
        "1,234.50|123450",
        "1.234,50|123450",
        "1 234,50|123450",
        "1'234.50|123450",
        "1\u00a0234,50\u00a0€|123450",
        "1\u202f234,50|123450",
        "1\u2019234.50|123450",
        "1.234.567|123456700",
        "12.|1200",
      })
  void parsesAllLocaleFormats(String text, long units) {
    assertEquals(units, AmountParser.parse(text, EUR));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "twelve",
        "-5",
        "0",
        "1,234",
        "12.500",
        "1,2,3",
        "1.23.45",
        "1e3",
        "1.234,567"
      })
  void rejectsInvalidOrAmbiguousAmount(String text) {
    assertThrows(IllegalArgumentException.class, () -> AmountParser.parse(text, EUR));
  }

  @Test
  void separatorGroupsThousandsForTokenWithoutDecimals() {
    assertEquals(1_234, AmountParser.parse("1,234", new Token(1, "BEANS", 0)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$20", "20 USD", "20 cents", "20k", "EUR 20 CHF", "ca 20", "£ 20"})
  void aUnitOtherThanTheTokensIsRefused(String text) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> AmountParser.parse(text, EUR))
            .getMessage();
    assertTrue(String.valueOf(message).contains("has the unit"), message);
  }
}
