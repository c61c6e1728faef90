package io.meshpay.gateway.bank;

import io.meshpay.protocol.text.SavedText;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.iban4j.CountryCode;
import org.iban4j.IbanUtil;
import org.jspecify.annotations.Nullable;

/**
 * The recipient of a bank transfer, identified by IBAN and name.
 *
 * @param iban without spaces, with a valid checksum (ISO 13616)
 * @param name empty if unknown
 * @param town with its country, as in "Basel, CH"; empty if unknown. These two are the mandatory
 *     parts of a structured address (Swiss Payment Standards, Implementation Guidelines for Credit
 *     Transfers)
 */
public record BankRecipient(String iban, String name, String town) {
  /** What separates the town from the rest of a recipient's text. */
  public static final String BEFORE_TOWN = " @ ";

  /** The maximum length of TwnNm in pain.001.001.09. */
  private static final int TOWN_MAX = 35;

  private static final Pattern WITH_TOWN =
      Pattern.compile("(.*)" + BEFORE_TOWN + "([^@\\d]+, [A-Z]{2})");
  private static final Pattern WITH_COUNTRY = Pattern.compile("(.*?)\\s*,\\s*([A-Za-z]{2})");

  /** The maximum length of a name in a SEPA credit transfer (EPC132-08). */
  private static final int NAME_MAX = 70;

  /** The IBAN country codes of the SEPA schemes' geographical scope (EPC409-09). */
  private static final Set<String> SEPA_COUNTRIES =
      Set.of(
          ("AD AL AT BE BG CH CY CZ DE DK EE ES FI FR GB GI GR HR HU IE IS IT LI LT LU LV MC MD ME"
                  + " MK MT NL NO PL PT RO RS SE SI SK SM VA")
              .split(" "));

  /**
   * Its institution id is 30000 to 31999 (SIX, Swiss Implementation Guidelines for the QR-bill).
   */
  private static final Pattern QR_IBAN = Pattern.compile("(CH|LI)\\d\\d3[01]\\d{3}.*");

  private static final Pattern IBAN_PREFIX =
      Pattern.compile("(?<![\\p{L}\\p{N}])[A-Za-z]{2}[0-9]{2}");

  /** "Iban" is also a name, so only the label that stands apart from the name is removed. */
  private static final Pattern IBAN_LABEL =
      Pattern.compile("(?i:\\bIBAN\\s*:|(?<=^|[,;:/(\\[-])\\s*IBAN)\\s*$");

  private static final Pattern SEPARATORS = Pattern.compile("^[\\s,;:/)\\]-]+|[\\s,;:/(\\[-]+$");

  /**
   * Normalizes a town that a user has typed.
   *
   * @param country applies unless the text names one
   * @throws IllegalArgumentException if no bank file can have it
   */
  public static String town(String text, String country) {
    Matcher parts = WITH_COUNTRY.matcher(text.strip());
    String name = parts.matches() ? parts.group(1) : text.strip();
    String code = parts.matches() ? parts.group(2).toUpperCase(Locale.ROOT) : country;
    if (text.isBlank()) {
      return "";
    }
    if (!name.matches("[^@,\\d]+")
        || !SavedText.visible(name).equals(name)
        || !List.of(Locale.getISOCountries()).contains(code)) {
      throw new IllegalArgumentException(
          "write only the town and its country's code, such as \"Basel, CH\"");
    }
    var _ = latinTown(name);
    return name + ", " + code;
  }

  private static String latinTown(String name) {
    String latin = SepaText.name(name);
    if (latin.isEmpty() || latin.length() > TOWN_MAX) {
      throw new IllegalArgumentException(
          "write the town in at most " + TOWN_MAX + " Latin characters");
    }
    return latin;
  }

  /** Returns the town without its country, as a bank file has it. */
  String townName() {
    return latinTown(town.substring(0, town.lastIndexOf(',')));
  }

  String country() {
    return town.substring(town.length() - 2);
  }

  /**
   * Extracts the IBAN from free text written by a payer, and uses the remaining text as the name.
   *
   * @return null if the text has no valid IBAN or several, if the remaining text is too long for a
   *     name, or if it has invisible characters, which could hide a second IBAN
   */
  public static @Nullable BankRecipient find(String whole) {
    if (!SavedText.visible(whole).equals(whole)) {
      return null;
    }
    Matcher parts = WITH_TOWN.matcher(whole);
    String text = parts.matches() ? parts.group(1) : whole;
    String town = parts.matches() ? parts.group(2) : "";
    BankRecipient found = null;
    Matcher begin = IBAN_PREFIX.matcher(text);
    while (begin.find()) {
      StringBuilder iban = new StringBuilder();
      int end = parseIban(text, begin.start(), iban);
      if (end > 0) {
        if (found != null) {
          return null;
        }
        String name =
            name(text.substring(0, begin.start()), text.substring(end), iban.substring(0, 2));
        found = new BankRecipient(iban.toString(), name, town);
      }
    }
    return found == null || found.name.length() > NAME_MAX ? null : found;
  }

  /**
   * Returns the recipient in a text as a bank file names them.
   *
   * @throws IllegalArgumentException if no bank file in this currency can pay them
   */
  public static BankRecipient payable(String text, String currency) {
    BankRecipient found = find(text);
    if (found == null) {
      throw new IllegalArgumentException(
          "the recipient must be exactly one valid IBAN with a name of at most 70"
              + " characters, all of them visible");
    }
    if (currency.equals("EUR") && !isInSepa(found.iban)) {
      throw new IllegalArgumentException("the IBAN is outside SEPA");
    }
    if (QR_IBAN.matcher(found.iban).matches()) {
      throw new IllegalArgumentException(
          "a QR-IBAN accepts only QR-bills; use the account's ordinary IBAN");
    }
    if (!found.town.isEmpty()) {
      var _ = town(found.town, "");
    }
    return new BankRecipient(found.iban, SepaText.name(found.name), found.town);
  }

  /** Whether a SEPA credit transfer can reach the account. */
  static boolean isInSepa(String iban) {
    return SEPA_COUNTRIES.contains(iban.substring(0, 2));
  }

  /**
   * Parses the IBAN that starts at {@code begin} and returns its end index, or 0 if no valid IBAN
   * starts there.
   */
  private static int parseIban(String text, int begin, StringBuilder iban) {
    CountryCode country =
        CountryCode.getByCode(text.substring(begin, begin + 2).toUpperCase(Locale.ROOT));
    if (country == null || !IbanUtil.isSupportedCountry(country)) {
      return 0;
    }
    int end = begin;
    for (; end < text.length() && iban.length() < IbanUtil.getIbanLength(country); end++) {
      char each = text.charAt(end);
      if (each <= 'z' && Character.isLetterOrDigit(each)) {
        iban.append(Character.toUpperCase(each));
      } else if (!Character.isWhitespace(each) && !Character.isSpaceChar(each) && each != '-') {
        return 0;
      }
    }
    boolean continues = end < text.length() && Character.isLetterOrDigit(text.charAt(end));
    return !continues && IbanUtil.isValid(iban.toString()) ? end : 0;
  }

  /** Joins the texts before and after an IBAN. Banks verify the name, so it keeps every word. */
  private static String name(String before, String after, String country) {
    String unlabelled = IBAN_LABEL.matcher(before).replaceFirst("");
    if (unlabelled.matches(".*\\p{Ll}.* IBAN\\s*")) {
      unlabelled = unlabelled.substring(0, unlabelled.lastIndexOf("IBAN"));
    }
    // A BIC of the IBAN's country (ISO 9362), which the IBAN makes redundant.
    String bic =
        "(?i)\\b(BIC|SWIFT)\\b[\\s:]*[A-Z0-9]{4}" + country + "[A-Z0-9]{2}([A-Z0-9]{3})?\\b";
    return Stream.of(unlabelled, after)
        .map(each -> each.replaceAll(bic, " "))
        .map(each -> SEPARATORS.matcher(each).replaceAll("").replaceAll("\\s+", " "))
        .filter(each -> !each.isEmpty())
        .collect(Collectors.joining(" "));
  }
}
