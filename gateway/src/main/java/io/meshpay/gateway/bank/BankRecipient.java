package io.meshpay.gateway.bank;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.iban4j.CountryCode;
import org.iban4j.IbanUtil;
import org.jspecify.annotations.Nullable;

/**
 * Somebody whom a bank can pay.
 *
 * @param iban without gaps, with a right checksum (ISO 13616)
 * @param name empty if it isn't known
 */
public record BankRecipient(String iban, String name) {
  /** As many as a credit transfer has room for (EPC132-08). */
  private static final int NAME_MAX = 70;

  /** The IBAN country codes of the SEPA schemes' geographical scope (EPC409-09). */
  private static final Set<String> SEPA_COUNTRIES =
      Set.of(
          ("AD AL AT BE BG CH CY CZ DE DK EE ES FI FR GB GI GR HR HU IE IS IT LI LT LU LV MC MD ME"
                  + " MK MT NL NO PL PT RO RS SE SI SK SM VA")
              .split(" "));

  private static final Pattern IBAN_BEGIN =
      Pattern.compile("(?<![\\p{L}\\p{N}])[A-Za-z]{2}[0-9]{2}");

  /** What people write before an IBAN, and the code of its bank, which it tells itself. */
  private static final Pattern LABELS =
      Pattern.compile(
          "\\bIBAN\\b|\\b(BIC|SWIFT)\\b[\\s:]*[A-Z0-9]{8}([A-Z0-9]{3})?\\b",
          Pattern.CASE_INSENSITIVE);

  private static final Pattern EDGES = Pattern.compile("^[^\\p{L}\\p{N}]+|[\\s,;:/(\\[-]+$");

  /**
   * Finds the IBAN in what a payer has written; what stands beside it is taken for the name.
   *
   * @return null if there is none with a right checksum, or several, or a whole letter beside it
   */
  public static @Nullable BankRecipient find(String text) {
    BankRecipient found = null;
    Matcher begin = IBAN_BEGIN.matcher(text);
    while (begin.find()) {
      StringBuilder iban = new StringBuilder();
      int end = takeIban(text, begin.start(), iban);
      if (end > 0) {
        if (found != null) {
          return null;
        }
        String others = text.substring(0, begin.start()) + " " + text.substring(end);
        found = new BankRecipient(iban.toString(), name(others));
      }
    }
    return found == null || found.name.length() > NAME_MAX ? null : found;
  }

  /** Whether a SEPA credit transfer can reach the account. */
  boolean isInSepa() {
    return SEPA_COUNTRIES.contains(iban.substring(0, 2));
  }

  /** Returns where the IBAN ends that begins here; 0 if none does. */
  private static int takeIban(String text, int begin, StringBuilder iban) {
    CountryCode country =
        CountryCode.getByCode(text.substring(begin, begin + 2).toUpperCase(Locale.ROOT));
    if (country == null || !IbanUtil.isSupportedCountry(country)) {
      return 0;
    }
    int end = begin;
    for (; end < text.length() && iban.length() < IbanUtil.getIbanLength(country); end++) {
      char each = text.charAt(end);
      if (Character.isLetterOrDigit(each)) {
        iban.append(Character.toUpperCase(each));
      } else if (!Character.isWhitespace(each) && !Character.isSpaceChar(each) && each != '-') {
        return 0;
      }
    }
    boolean goesOn = end < text.length() && Character.isLetterOrDigit(text.charAt(end));
    return !goesOn && IbanUtil.isValid(iban.toString()) ? end : 0;
  }

  private static String name(String text) {
    String plain = LABELS.matcher(text).replaceAll(" ").replaceAll("\\s+", " ");
    return EDGES.matcher(plain).replaceAll("");
  }
}
