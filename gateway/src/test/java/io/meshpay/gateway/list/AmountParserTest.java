package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Token;
import java.text.NumberFormat;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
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
        "3,- €|300",
        "2.–|200",
        "1.234,--|123400",
        "5 Euro|500",
        "١٢٫٥٠|1250",
        "１，２３４．５０|123450",
        "12,34,567.50|123456750",
        "\u200f١٬٢٣٤٫٥|123450",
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
        "1.234,567",
        "3-",
        "3,-5",
        "€.50",
        "EUR.50",
        "1,0000",
        "1,23,45",
        "1,23,456,789",
        "12.34.567",
        "S/5",
        "0.500"
      })
  void rejectsInvalidOrAmbiguousAmount(String text) {
    assertThrows(IllegalArgumentException.class, () -> AmountParser.parse(text, EUR));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "PLN|2|12,00 zł|1200",
        "SEK|2|25,00 kr|2500",
        "DKK|2|25,00 kr.|2500",
        "CZK|2|50 Kč|5000",
        "UAH|2|50,00 ₴|5000",
        "TRY|2|₺7,50|750",
        "BRL|2|R$ 1.234,50|123450",
        "CHF|2|Fr. 2.–|200",
        "USD|2|$3|300",
        "USD|2|US$3|300",
        "CAD|2|$3|300",
        "CAD|2|CA$3|300",
        "AUD|2|A$3|300",
        "NZD|2|$3|300",
        "NZD|2|NZ$3|300",
        "MXN|2|$3|300",
        "MXN|2|MX$3|300",
        "GBP|2|£3|300",
        "PEN|2|S/ 3.50|350",
        "PEN|2|S/.3.50|350",
        "PAB|2|B/. 3|300",
        "INR|2|₹3|300",
        "INR|2|Rs 500/-|50000",
        "KES|2|Kshs 1,200.50/=|120050",
        "SEK|2|30:-|3000",
        "UAH|2|12,50 грн.|1250",
        "RUB|2|3 руб.|300",
        "RSD|2|3 дин|300",
        "CNY|2|3元|300",
        "KRW|0|3,000원|3000",
        "VND|0|20.000đ|20000",
        "XOF|0|500 FCFA|500",
        "ILS|2|3 ש״ח|300",
        "EGP|2|L.E. 3|300",
        "JPY|0|￥1,200|1200",
        "JPY|0|300円|300",
        "IQD|3|1,250,000|1250000000",
        "IQD|3|250000 د.ع.|250000000",
        "KWD|3|0.250|250",
        "KWD|3|1.250|1250",
        "KWD|3|1.2500|1250",
        "KWD|3|١٫٢٥|1250"
      })
  @Tag("slow")
  void parsesTheSignsAndDecimalsOfOtherCurrencies(
      String code, int decimals, String text, long units) {
    assertEquals(units, AmountParser.parse(text, new Token(1, code, decimals)));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 6})
  void thousandsAreNeverReadAsDecimals(int decimals) {
    for (String text : List.of("250,000", "IQD 1.500", "٢٥٠٫٠٠٠")) {
      String message =
          assertThrows(
                  IllegalArgumentException.class,
                  () -> AmountParser.parse(text, new Token(1, "IQD", decimals)))
              .getMessage();
      assertTrue(String.valueOf(message).contains("is ambiguous"), message);
    }
  }

  @Test
  @Tag("slow")
  void parsesWhatEveryLocaleWritesInItsOwnCurrency() {
    List<String> countries = List.of(Locale.getISOCountries());
    List<String> wrong = new ArrayList<>();
    for (Locale locale : Locale.getAvailableLocales()) {
      Currency currency =
          countries.contains(locale.getCountry()) ? Currency.getInstance(locale) : null;
      if (currency == null || currency.getDefaultFractionDigits() < 0) {
        continue;
      }
      Token token = new Token(1, currency.getCurrencyCode(), currency.getDefaultFractionDigits());
      long units = token.parseAmount("1234567");
      String text = NumberFormat.getCurrencyInstance(locale).format(1_234_567);
      try {
        assertEquals(units, AmountParser.parse(text, token), text);
      } catch (IllegalArgumentException e) {
        wrong.add(locale + ": " + e.getMessage());
      }
    }
    assertEquals(List.of(), wrong);
  }

  @Test
  void anExponentMayHideRounding() {
    String message =
        assertThrows(IllegalArgumentException.class, () -> AmountParser.parse("1.25E+03", EUR))
            .getMessage();
    assertTrue(String.valueOf(message).contains("scientific notation"), message);
  }

  @Test
  void aTrailingKIsNotTheKwachasSign() {
    Token kwacha = new Token(1, "ZMW", 2);
    assertEquals(5_000, AmountParser.parse("K50", kwacha));
    assertThrows(IllegalArgumentException.class, () -> AmountParser.parse("50k", kwacha));
  }

  @Test
  void zeroMayBeADashBesideTheUnit() {
    assertEquals(
        List.of("0", "0,00 €", "- €", "€ –", "0,-"),
        Stream.of("0", "0,00 €", "- €", "€ –", "0,-", "-", "- $", "-5 €", "0,50", "10")
            .filter(text -> AmountParser.isZero(text, EUR))
            .toList());
  }

  @Test
  void separatorGroupsThousandsForTokenWithoutDecimals() {
    assertEquals(1_234, AmountParser.parse("1,234", new Token(1, "BEANS", 0)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"$20", "20 USD", "20 cents", "20k", "EUR 20 CHF", "ca 20", "£ 20", "20 грн"})
  void aUnitOtherThanTheTokensIsRefused(String text) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> AmountParser.parse(text, EUR))
            .getMessage();
    assertTrue(String.valueOf(message).contains("has the unit"), message);
  }
}
