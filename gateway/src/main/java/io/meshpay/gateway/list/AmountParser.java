package io.meshpay.gateway.list;

import io.meshpay.protocol.committee.Token;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses monetary amounts in the number formats that people and spreadsheets use in different
 * locales.
 */
public final class AmountParser {
  /**
   * A number with the text before and after it. A period before a whole number is not part of a
   * unit, because "Fr.50" may mean half a franc.
   */
  private static final Pattern NUMBER =
      Pattern.compile(
          "((?:[\\p{L}\\p{M}\\p{Sc}\\s/]|(?<=[\\p{L}\\p{M}/])\\.(?![0-9]++(?![.,][0-9])))*+)"
              + "([0-9][0-9.,'\\s]*+)([\\p{L}\\p{Sc}][\\p{L}\\p{M}\\p{N}\\p{Sc}\\s./]*+)?");

  /**
   * The dash for "no cents" in "3,-" and "2.–", Sweden's "3:-", and "3/-" or "3/=" in India and
   * East Africa.
   */
  private static final Pattern NO_CENTS =
      Pattern.compile("(?:(?<=[0-9][.,])\\p{Pd}{1,2}(?![0-9])|(?<=[0-9])(?::-|/[-=])$)");

  /** Zero, which an accounting format displays as a dash beside the unit. */
  private static final Pattern ZERO =
      Pattern.compile("([^0-9\\p{Pd}]*+)(0(?:[.,]0*+)?|\\p{Pd})([^0-9\\p{Pd}]*+)");

  /** Groups of three digits, or the lakhs and crores of South Asia: 12,34,567. */
  private static final Pattern GROUPED =
      Pattern.compile(
          "(?:[0-9]{1,3}|[0-9]{1,2}(?:,[0-9]{2})+(?=,[0-9]{3}(?![0-9,])))"
              + "([.,' ])[0-9]{3}(?:\\1[0-9]{3})*(?:([.,])([0-9]*))?");

  private static final Pattern PLAIN = Pattern.compile("([0-9]+)(?:([.,])([0-9]*))?");
  private static final Pattern AMBIGUOUS = Pattern.compile("[1-9][0-9]{0,2}[.,][0-9]{3}");
  private static final Pattern EXPONENT = Pattern.compile("[0-9][0-9.,]*+[Ee][+-]?[0-9]+");
  private static final Pattern DIGIT = Pattern.compile("\\p{Nd}");

  private AmountParser() {}

  /**
   * Parses an amount with a decimal point or comma and optional thousands separators.
   *
   * @return the amount in the token's smallest unit
   * @throws IllegalArgumentException if the amount is invalid or ambiguous
   */
  public static long parse(String text, Token token) {
    requireNoExponent(text);
    Matcher number = NUMBER.matcher(plain(text));
    if (!number.matches()) {
      throw new IllegalArgumentException("\"" + text + "\" is not a valid amount");
    }
    requireOwnUnit(number.group(1), '"' + text + '"', token);
    requireOwnUnit(Objects.requireNonNullElse(number.group(3), ""), '"' + text + '"', token);
    if (Objects.requireNonNullElse(number.group(3), "").strip().equalsIgnoreCase("k")) {
      throw new IllegalArgumentException("\"" + text + "\" may mean thousands; write it in full");
    }
    requireUnambiguous(text, token);
    String digits = number.group(2).strip();
    Matcher plain = PLAIN.matcher(digits);
    Matcher grouped = GROUPED.matcher(digits);
    boolean isGrouped = grouped.matches();
    if (plain.matches()) {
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

  /** Returns whether the text is an amount of zero, which {@link #parse} refuses. */
  public static boolean isZero(String text, Token token) {
    Matcher zero = ZERO.matcher(plain(text));
    if (!zero.matches()) {
      return false;
    }
    String unit = (zero.group(1) + zero.group(3)).strip();
    return unit.isEmpty() ? zero.group(2).startsWith("0") : CurrencySigns.denotes(unit, token);
  }

  /** Refuses a number such as "250,000", whose separator may mean thousands or decimals. */
  static void requireUnambiguous(String text, Token token) {
    requireNoExponent(text);
    Matcher number = NUMBER.matcher(plain(text));
    String digits = number.matches() ? number.group(2).strip() : "";
    // 1.250 is the usual form of an amount with three decimals, but Iraqi amounts are thousands.
    boolean hasDecimalPoint =
        token.decimals() == 3 && digits.contains(".") && !token.symbol().equals("IQD");
    if (token.decimals() > 0 && !hasDecimalPoint && AMBIGUOUS.matcher(digits).matches()) {
      throw new IllegalArgumentException(
          "the amount \"%s\" is ambiguous: write %s, or %s"
              .formatted(
                  text,
                  whole(digits),
                  token.decimals() < 3
                      ? "use no more than " + token.decimals() + " decimals"
                      : digits + "0 if you mean decimals"));
    }
  }

  /** A spreadsheet exports the digits that it displays, so 1.25E+03 may have been 1250.75. */
  private static void requireNoExponent(String text) {
    if (EXPONENT.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "the amount \"%s\" is in scientific notation, which may have rounded it; format its column as a number, and save the file again"
              .formatted(text));
    }
  }

  /**
   * Checks that a unit is absent or is the token's own.
   *
   * @param subject what has the unit, for the message
   * @throws IllegalArgumentException if it is any other text
   */
  static void requireOwnUnit(String unit, String subject, Token token) {
    if (!unit.isBlank() && !CurrencySigns.denotes(unit, token)) {
      throw new IllegalArgumentException(
          "%s has the unit \"%s\", but the currency is %s; write the amount in %<s"
              .formatted(subject, unit.strip(), token.symbol()));
    }
  }

  /** A keyboard or a spreadsheet may write one number in the digits of any script. */
  static String withAsciiDigits(String text) {
    return DIGIT
        .matcher(text)
        .replaceAll(digit -> Integer.toString(Character.digit(digit.group().codePointAt(0), 10)));
  }

  /** Normalizes the digits, direction marks, separators and percent signs of other scripts. */
  public static String withAsciiSymbols(String text) {
    return withAsciiDigits(text)
        .replaceAll("ש[\"״]ח", "₪")
        .replaceAll("[\u200b\u200e\u200f\u061c]", "")
        .replaceAll("[\u00a0\u202f]", " ")
        .replaceAll("[\u2019\u066c]", "'")
        .replaceAll("[\u066b\uff0e]", ".")
        .replaceAll("[\u060c\uff0c]", ",")
        .replaceAll("[\u066a\uff05]", "%");
  }

  private static String plain(String text) {
    return NO_CENTS.matcher(withAsciiSymbols(text)).replaceFirst("");
  }

  private static String whole(String digits) {
    return digits.replaceAll("[^0-9]", "");
  }

  private static long parse(String whole, @Nullable String fraction, Token token) {
    String digits = whole.replaceFirst("^0+(?=.)", "");
    String decimals = Objects.requireNonNullElse(fraction, "");
    if (token.decimals() == 3 && decimals.matches("[0-9]{3}0")) {
      decimals = decimals.substring(0, 3); // The zero only shows that these are decimals.
    }
    return token.parseAmount(decimals.isEmpty() ? digits : digits + "." + decimals);
  }
}
