package io.meshpay.gateway.list;

import java.math.BigDecimal;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which spellings of an id or a name mean the same recipient. A spreadsheet drops the
 * leading zeros of a number, and may add or drop separators and decimals.
 */
public final class RecipientIdentity {
  /**
   * The marks that writers may leave out: accents, and the points of Arabic and Hebrew. Other marks
   * distinguish names, as Indic vowel signs do, and so do those of Cyrillic letters other than ё.
   */
  private static final Pattern ACCENTS =
      Pattern.compile(
          "(?<![\\p{IsCyrillic}&&[^еЕ]])[\\x{300}-\\x{36F}]"
              + "|[\\x{64B}-\\x{65F}\\x{670}]|[\\x{591}-\\x{5C7}&&\\p{M}]");

  /** A CSV export may have a decimal comma, and a number format may add a unit. */
  private static final Pattern HAS_LEGACY_ID =
      Pattern.compile("(0|[1-9][0-9]*)[.,]([0-9]{2}[1-9]( .+)?)");

  private static final int ZEROS_MAX = 15;

  private RecipientIdentity() {}

  /**
   * Returns what determines a recipient's card, so changing this rule would give everyone another.
   */
  public static String of(String id, String name) {
    if (id.isEmpty()) {
      return "name " + fold(name);
    }
    String number = AmountParser.withAsciiDigits(id).replaceFirst("(?<=\\d)[.,]00?$", "");
    boolean isNumber = fold(number).matches("\\d+|\\d{1,3}( \\d{3})+");
    return "id " + (isNumber ? fold(number).replaceAll(" |^0+(?=\\d)", "") : fold(id));
  }

  /**
   * Returns keys of which two spellings of a credit's id share one. There are several because 1,010
   * can be 1010 or 1.01, and because of {@link #legacyId}.
   */
  static List<String> keys(String id) {
    String unsigned = id.replaceFirst("^\\+(?=[0-9])", "");
    return Stream.concat(
            Stream.ofNullable(legacyId(id)), Stream.of(unsigned, withoutPadding(unsigned)))
        .map(each -> of(each, ""))
        .distinct()
        .toList();
  }

  /** Returns what the spellings of a name in a credit list have in common. It may be a number. */
  public static String ofCreditName(String name) {
    return ListColumn.fold(withoutPadding(name).replaceFirst("^\\+?0*(?=[0-9]+$)", ""));
  }

  /** Returns text without its case, accents, punctuation between words and invisible characters. */
  public static String fold(String text) {
    return ACCENTS
        .matcher(Normalizer.normalize(AmountParser.withAsciiDigits(text), Normalizer.Form.NFKD))
        .replaceAll("")
        .replaceAll("[\\p{Cf}'’]", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("[\\h\\s\\p{Cc},_.:-]+", " ")
        .strip();
  }

  /** Returns what a spreadsheet may have made this id from. */
  static Stream<String> spellings(String id) {
    String number = withoutPadding(id);
    return Stream.concat(
        walletIds(id),
        number.matches("[0-9]+\\.[0-9]+")
            ? Stream.of(number, number + "0", number + "00")
            : Stream.of());
  }

  /**
   * Returns the ids under which this recipient's wallet may exist. Other decimals are left out,
   * because 3.1 and 3.10 can be two members of one household.
   */
  public static Stream<String> walletIds(String id) {
    return Stream.concat(Stream.ofNullable(legacyId(id)), integerSpellings(id));
  }

  private static Stream<String> integerSpellings(String id) {
    return keys(id).stream()
        .filter(key -> key.matches("id [0-9]{1,15}"))
        .map(key -> key.substring("id ".length()))
        .flatMap(digits ->
            Stream.concat(
                IntStream.range(0, ZEROS_MAX).mapToObj(zeros -> "0".repeat(zeros) + digits),
                Stream.of(digits + ".0", "+" + digits)));
  }

  /** Removes the zeros around a decimal number, which a workbook does not keep. 2,000 is not 2. */
  private static String withoutPadding(String text) {
    return text.matches("(?![1-9][0-9]{0,2}[.,]000$)[0-9]{1,15}[.,][0-9]{1,15}")
        ? new BigDecimal(text.replace(',', '.')).stripTrailingZeros().toPlainString()
        : text;
  }

  /**
   * Returns the form in which release 1.0.0 stored an id that a workbook held as a number with
   * three decimals, {@code 0001.101} for {@code 1.101}, or null for other ids. Idempotency keys,
   * wallet files and aid cards that exist under that form stay in use, so that nobody is paid
   * twice.
   */
  public static @Nullable String legacyId(String id) {
    Matcher number = HAS_LEGACY_ID.matcher(id);
    return number.matches() ? "000" + number.group(1) + "." + number.group(2) : null;
  }
}
