package io.meshpay.gateway.list;

import io.meshpay.protocol.committee.Token;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses monetary amounts in the number formats that people and spreadsheets use in different
 * locales.
 */
public final class AmountParser {
  /** A number with the text before and after it. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "([\\p{L}\\p{Sc}\\s]*+)([0-9][0-9.,'\\s]*+)([\\p{L}\\p{Sc}][\\p{L}\\p{N}\\p{Sc}\\s]*+)?");

  /** Other spellings of a token's symbol, in upper case. */
  private static final Map<String, Set<String>> SIGNS =
      Map.of(
          "EUR", Set.of("€", "EURO", "EUROS"),
          "USD", Set.of("$", "US$"),
          "CAD", Set.of("$", "C$", "CA$"),
          "AUD", Set.of("$", "A$", "AU$"),
          "NZD", Set.of("$", "NZ$"),
          "MXN", Set.of("$", "MX$"),
          "GBP", Set.of("£"),
          "JPY", Set.of("¥", "￥", "円"),
          "INR", Set.of("₹"),
          "CHF", Set.of("FR", "SFR"));

  private static final Pattern GROUPED =
      Pattern.compile("[0-9]{1,3}(?:([.,' ])[0-9]{3})(?:\\1[0-9]{3})*(?:([.,])([0-9]*))?");

  private static final Pattern PLAIN = Pattern.compile("([0-9]+)(?:([.,])([0-9]*))?");

  private AmountParser() {}

  /**
   * Parses an amount with a decimal point or comma and optional thousands separators.
   *
   * @return the amount in the token's smallest unit
   * @throws IllegalArgumentException if the amount is invalid or ambiguous
   */
  public static long parse(String text, Token token) {
    Matcher number = NUMBER.matcher(plain(text));
    if (!number.matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a valid amount");
    }
    requireOwnUnit(number.group(1), '"' + text + '"', token);
    requireOwnUnit(Objects.requireNonNullElse(number.group(3), ""), '"' + text + '"', token);
    String digits = number.group(2).strip();
    Matcher plain = PLAIN.matcher(digits);
    Matcher grouped = GROUPED.matcher(digits);
    boolean isGrouped = grouped.matches();
    if (plain.matches()) {
      boolean isAmbiguous =
          isGrouped && plain.group(3) != null && token.decimals() != 3 && token.decimals() != 0;
      if (isAmbiguous) {
        throw new IllegalArgumentException(
            "the amount \"%s\" is ambiguous: write %s%s%s, or use %s"
                .formatted(
                    text,
                    digits.replaceAll("[.,]", ""),
                    plain.group(2),
                    "0".repeat(token.decimals()),
                    "no more than " + token.decimals() + " decimals"));
      }
      return isGrouped && token.decimals() == 0
          ? token.parseAmount(whole(digits))
          : parse(plain.group(1), plain.group(3), token);
    }
    if (!isGrouped || (grouped.group(2) != null && grouped.group(2).equals(grouped.group(1)))) {
      throw new IllegalArgumentException("\"" + text + "\" is not a valid amount");
    }
    String fraction = grouped.group(3);
    String whole = fraction == null ? digits : digits.substring(0, grouped.start(2));
    return parse(whole(whole), fraction, token);
  }

  /**
   * Checks that a unit is absent or is the token's own.
   *
   * @param subject what has the unit, for the message
   * @throws IllegalArgumentException if it is any other text
   */
  static void requireOwnUnit(String unit, String subject, Token token) {
    String symbol = unit.strip().toUpperCase(Locale.ROOT);
    if (!symbol.isEmpty()
        && !symbol.equals(token.symbol())
        && !SIGNS.getOrDefault(token.symbol(), Set.of()).contains(symbol)) {
      throw new IllegalArgumentException(
          "%s has the unit \"%s\", but the currency is %s; write the amount in %<s"
              .formatted(subject, unit.strip(), token.symbol()));
    }
  }

  /**
   * Normalizes the non-breaking spaces and typographic apostrophes that spreadsheets use as
   * thousands separators.
   */
  private static String plain(String text) {
    return text.replace('\u00a0', ' ').replace('\u202f', ' ').replace('\u2019', '\'');
  }

  private static String whole(String digits) {
    return digits.replaceAll("[^0-9]", "");
  }

  private static long parse(String whole, @Nullable String fraction, Token token) {
    String digits = whole.replaceFirst("^0+(?=.)", "");
    return token.parseAmount(
        fraction == null || fraction.isEmpty() ? digits : digits + "." + fraction);
  }
}
