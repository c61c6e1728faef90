package io.meshpay.gateway.bank;

import io.meshpay.gateway.desk.PayeeAddress;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.text.SavedText;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/** Finds addresses in the remittance text of a payment. */
final class RemittanceText {
  /** As long as each address: see {@link Address}. */
  private static final int ADDRESS_CHARACTERS = 61;

  private static final String ADDRESS_BEGIN = Address.PREFIX + "1";

  private RemittanceText() {}

  /**
   * The only address in a text.
   *
   * @throws IllegalArgumentException if there is none, a wrong one or several
   */
  static String address(String text) {
    Set<String> found = addresses(text);
    if (found.size() == 1) {
      return found.iterator().next();
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException("it names several addresses");
    }
    String plain = plain(text);
    int begin = plain.indexOf(ADDRESS_BEGIN);
    if (begin < 0) {
      throw new IllegalArgumentException("it names no address (" + ADDRESS_BEGIN + "...)");
    }
    // It is a wrong one, and this says why.
    return PayeeAddress.parse(
        plain.substring(begin, Math.min(plain.length(), begin + ADDRESS_CHARACTERS)));
  }

  /** Those in a text that banks have broken into lines, and may have put into capitals. */
  static Set<String> addresses(String text) {
    String plain = plain(text);
    Set<String> found = new LinkedHashSet<>();
    for (int at = plain.indexOf(ADDRESS_BEGIN);
        at >= 0;
        at = plain.indexOf(ADDRESS_BEGIN, at + 1)) {
      if (at + ADDRESS_CHARACTERS <= plain.length()) {
        try {
          found.add(PayeeAddress.parse(plain.substring(at, at + ADDRESS_CHARACTERS)));
        } catch (IllegalArgumentException other) {
          // The same letters by chance, or a wrong one; there may be a right one behind it.
        }
      }
    }
    return found;
  }

  private static String plain(String text) {
    return SavedText.withoutGaps(text).toLowerCase(Locale.ROOT);
  }
}
