package io.meshpay.protocol.committee;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

/**
 * A currency or voucher in which accounts hold balances. Amounts are integers in the token's
 * smallest unit and are displayed with {@code decimals} decimal places.
 *
 * @param id 1..2^31-1
 * @param symbol 1..12 characters of {@code A-Z 0-9}
 * @param decimals 0..18
 */
public record Token(int id, String symbol, int decimals) {
  /** The maximum number of decimal places. */
  public static final int DECIMALS_MAX = 18;

  private static final Pattern SYMBOL = Pattern.compile("[A-Z0-9]{1,12}");
  private static final Pattern AMOUNT = Pattern.compile("(0|[1-9][0-9]*)(?:\\.([0-9]+))?");
  private static final BigInteger AMOUNT_MAX = BigInteger.valueOf(Long.MAX_VALUE);

  /** Parsing a number takes quadratic time. */
  private static final int AMOUNT_CHARS_MAX = 100;

  /** Validates the id, symbol and number of decimals. */
  public Token {
    if (id < 1) {
      throw new InvalidCommitteeException(
          "token " + symbol + ": id " + id + " is outside the range 1..2^31-1");
    }
    if (!SYMBOL.matcher(symbol).matches()) {
      throw new InvalidCommitteeException(
          "token " + id + ": symbol \"" + symbol + "\" is not 1..12 characters of A-Z and 0-9");
    }
    if (decimals < 0 || decimals > DECIMALS_MAX) {
      throw new InvalidCommitteeException(
          "token " + symbol + ": decimals " + decimals + " is outside the range 0..18");
    }
  }

  /**
   * Parses a decimal amount with at most {@link #decimals} digits after the point. Signs and
   * exponents are rejected, and nothing is rounded.
   *
   * @return the amount in smallest units, 1..2^63-1
   * @throws IllegalArgumentException if the text is invalid; the message is suitable for the user
   */
  public long parseAmount(String text) {
    if (text.length() > AMOUNT_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the amount is too long; expected a number such as " + format(1234));
    }
    var matcher = AMOUNT.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not an amount; expected a number such as " + format(1234));
    }
    String fraction = matcher.group(2);
    if (fraction != null && fraction.length() > decimals) {
      throw new IllegalArgumentException(
          "\"" + text + "\" has more decimals than " + symbol + ", which has " + decimals);
    }
    BigInteger amount = new BigDecimal(text).movePointRight(decimals).toBigIntegerExact();
    if (amount.signum() == 0) {
      throw new IllegalArgumentException("the amount must be above 0");
    }
    if (amount.compareTo(AMOUNT_MAX) > 0) {
      throw new IllegalArgumentException(
          "\"" + text + "\" exceeds the largest amount, " + format(Long.MAX_VALUE));
    }
    return amount.longValueExact();
  }

  /** Formats an amount with all its decimals and without the symbol, for example {@code 12.50}. */
  public String format(long smallestUnits) {
    return format(BigInteger.valueOf(smallestUnits));
  }

  /** Formats an amount with all its decimals and without the symbol, for example {@code -0.05}. */
  public String format(BigInteger smallestUnits) {
    return new BigDecimal(smallestUnits, decimals).toPlainString();
  }
}
