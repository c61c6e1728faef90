package io.meshpay.gateway.bank;

import io.meshpay.gateway.list.PayeeAddress;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.text.SavedText;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;

/** Extracts MeshPay addresses from the remittance text of a bank payment. */
final class RemittanceText {
  /** The fixed length of an address: see {@link Address}. */
  private static final int ADDRESS_CHARACTERS = 61;

  private static final String ADDRESS_PREFIX = Address.PREFIX + "1";

  private RemittanceText() {}

  /**
   * Returns the only address in a text.
   *
   * @throws IllegalArgumentException if the text has no address, an invalid one, or several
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
    int begin = plain.indexOf(ADDRESS_PREFIX);
    if (begin < 0) {
      throw new IllegalArgumentException("it names no address (" + ADDRESS_PREFIX + "...)");
    }
    // The address is invalid; parsing it throws an exception with the reason.
    return PayeeAddress.parse(
        plain.substring(begin, Math.min(plain.length(), begin + ADDRESS_CHARACTERS)));
  }

  /**
   * Returns all valid addresses in a text, which the bank may have wrapped or converted to upper
   * case.
   */
  static Set<String> addresses(String text) {
    String plain = plain(text);
    Set<String> found = new LinkedHashSet<>();
    for (int at = plain.indexOf(ADDRESS_PREFIX);
        at >= 0;
        at = plain.indexOf(ADDRESS_PREFIX, at + 1)) {
      if (at + ADDRESS_CHARACTERS <= plain.length()) {
        try {
          found.add(PayeeAddress.parse(plain.substring(at, at + ADDRESS_CHARACTERS)));
        } catch (IllegalArgumentException other) {
          // A chance match of the prefix, or an invalid address; a valid one may follow.
        }
      }
    }
    return found;
  }

  private static String plain(String text) {
    return SavedText.withoutGaps(text).toLowerCase(Locale.ROOT);
  }
}
