package io.meshpay.client.session;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.iban4j.CountryCode;
import org.iban4j.IbanUtil;
import org.jspecify.annotations.Nullable;

/**
 * Finds a mistyped IBAN in the free text that names a withdrawal's recipient. An IBAN is a country
 * code, two check digits and an account number whose length depends on the country (ISO 13616).
 * Text that does not look like one is accepted, as gateways also pay to other recipients.
 */
final class IbanCheck {
  private static final Pattern START =
      Pattern.compile("(?<![\\p{L}\\p{N}])(?:IBAN)?([A-Z]{2})[\\h.-]*(?:[0-9][0-9A-Z]|O[0-9])");

  private static final Pattern SEPARATOR = Pattern.compile("[\\h.-]");

  /** Text with fewer digits, such as "DE12 cash desk", is not treated as an IBAN. */
  private static final int DIGITS_MIN = 10;

  /**
   * Matches ordinary words: no country's IBAN starts with more letters than a four-letter bank
   * code.
   */
  private static final Pattern WORD = Pattern.compile("[A-Z]{2}[0-9]{1,2}[A-Z]{5}.*");

  /** A hash or a UUID, such as that of a cash withdrawal, can start like an IBAN: "de02…". */
  private static final Pattern HEX_ID =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}])((\\p{XDigit}{8}){4,}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8})"
              + "(?![\\p{L}\\p{N}])");

  /** Releases up to 1.2.0 knew no IBANs of these countries, and accept "SN 2024-0012-3456". */
  private static final Set<String> UNCHECKED_COUNTRIES = Set.of("DJ", "LY", "SD", "SN");

  private IbanCheck() {}

  /** Returns the first invalid IBAN in the text, without separators, or null if there is none. */
  static @Nullable String findInvalid(String recipient) {
    String text = HEX_ID.matcher(recipient).replaceAll(",").toUpperCase(Locale.ROOT);
    Matcher start = START.matcher(text);
    for (int from = 0; start.find(from); ) {
      from = start.end(1);
      CountryCode country = CountryCode.getByCode(start.group(1));
      if (country == null
          || !IbanUtil.isSupportedCountry(country)
          || UNCHECKED_COUNTRIES.contains(country.name())) {
        continue;
      }
      int length = IbanUtil.getIbanLength(country);
      StringBuilder iban = new StringBuilder();
      int end = start.start(1);
      // Stops only between groups, so that a surplus digit makes the IBAN too long.
      for (; end < text.length(); end++) {
        char each = text.charAt(end);
        if (Character.isLetterOrDigit(each)) {
          iban.append(each);
        } else if (iban.length() >= length || !SEPARATOR.matcher(String.valueOf(each)).matches()) {
          break;
        }
      }
      if (IbanUtil.isValid(iban.toString())) {
        from = end;
      } else if (iban.chars().filter(Character::isDigit).count() >= DIGITS_MIN
          && !WORD.matcher(iban).matches()) {
        return iban.toString();
      }
    }
    return null;
  }
}
