package io.meshpay.gateway.list;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An id of a kind that programs generate. Scripts for released versions send one batch a file of
 * new ids again and again, often with the same recipients and amounts, and nobody is there to
 * confirm. This class lists the few cases in which two ids certainly differ; in all others, a
 * person decides.
 *
 * @param series what the ids of one generator have in common; empty if the id is of no known kind
 * @param numbers its numbers without leading zeros, sorted because locales reorder a date
 */
record SerialId(String series, List<String> numbers) {
  private static final String RANDOM = "random";
  private static final String INTEGER = "integer";

  /** Excel shows a longer number rounded, and saves it so in a CSV file. */
  private static final int EXACT_DIGITS_MAX = 11;

  /** Such as a UUID. No number or date has so long a word, apart from an exponent's E. */
  private static final Pattern RANDOM_WORD =
      Pattern.compile("(?i)(?=\\w*\\d)(?=\\w*[a-df-z])\\w{8}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}");

  /** A date with the name of a month, in the languages of a list's column titles. */
  private static final Pattern NAMED_DATE =
      Pattern.compile(
          "(?i)[\\d\\W]*(jan|ene|gen|fe[bv]|ma[giry]|mrz|a[bpv]r|ju[iln]|giu|lug|aug|ago|aou|se[pt]|o[ckt]t|nov|de[cz]|dic)[a-z]*[\\d\\W]*");

  /** Such as {@code order-17}. */
  private static final Pattern PREFIXED = Pattern.compile("(?i)([a-z][a-z_./#-]*)\\d[\\w./-]*");

  static SerialId of(String id) {
    return new SerialId(
        series(id),
        Stream.of(id.split("\\D+")).map(each -> each.replaceFirst("^0+", "")).sorted().toList());
  }

  private static String series(String id) {
    if (NAMED_DATE.matcher(id).matches()) {
      return "";
    }
    Matcher prefixed = PREFIXED.matcher(id);
    if (id.matches("[\\w-]+") && RANDOM_WORD.matcher(id).find()) {
      return RANDOM;
    }
    if (prefixed.matches()) {
      // No language abbreviates a month to one letter.
      return prefixed.group(1).matches("\\w\\W?") ? "letter" : prefixed.group(1) + "#";
    }
    if (id.matches("\\d+")) {
      return INTEGER;
    }
    return id.matches("\\d+([./-]\\d+){2,}|\\d{4,}-\\d+") ? id.replaceAll("\\d", "#") : "";
  }

  /** Returns whether no spreadsheet can have made this id from an earlier one. */
  boolean differsFrom(SerialId earlier) {
    return !series.isEmpty()
        && !numbers.equals(earlier.numbers)
        && (series.equals(RANDOM) ? !earlier.series.isEmpty() : series.equals(earlier.series))
        && !(series.equals(INTEGER) && mayBeRounded(earlier.numbers.getFirst()));
  }

  private boolean mayBeRounded(String earlier) {
    String digits = numbers.getFirst();
    if (digits.length() <= EXACT_DIGITS_MAX || earlier.length() <= EXACT_DIGITS_MAX) {
      return false;
    }
    BigDecimal value = new BigDecimal(digits).stripTrailingZeros();
    return value.subtract(new BigDecimal(earlier)).abs().compareTo(value.ulp()) < 0;
  }
}
