package io.meshpay.gateway.bank;

import io.meshpay.protocol.text.SavedText;
import java.util.Locale;

/**
 * What some banks need beside the debtor's name and IBAN. Each part is empty if it is unknown. The
 * constructor transliterates the address, and throws {@link IllegalArgumentException} if no bank
 * would accept a part.
 *
 * @param street with the building's number
 * @param country the ISO 3166 code of the address
 */
public record DebtorDetails(
    String bic, String street, String postcode, String town, String country) {
  public static final DebtorDetails NONE = new DebtorDetails("", "", "", "", "");

  /** The lengths are those of PostalAddress24 in pain.001.001.09. */
  public DebtorDetails {
    bic = SavedText.withoutGaps(bic).toUpperCase(Locale.ROOT);
    if (!bic.matches("([A-Z0-9]{4}[A-Z]{2}[A-Z0-9]{2}([A-Z0-9]{3})?)?")) {
      throw new IllegalArgumentException(bic + " is not a valid BIC, such as BYLADEM1001");
    }
    street = latin("street", street, 70);
    postcode = latin("postcode", postcode, 16);
    town = latin("town", town, 35);
    if (town.isEmpty() && !(street + postcode).isEmpty()) {
      throw new IllegalArgumentException("an address needs its town");
    }
    if (!country.matches(town.isEmpty() ? "([A-Z]{2})?" : "[A-Z]{2}")) {
      throw new IllegalArgumentException("an address needs the two-letter code of its country");
    }
  }

  private static String latin(String part, String text, int charactersMax) {
    String remedy = "write the %s in at most %d Latin characters".formatted(part, charactersMax);
    String latin;
    try {
      latin = SepaText.name(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(remedy, e);
    }
    if (latin.length() > charactersMax) {
      throw new IllegalArgumentException(remedy);
    }
    return latin;
  }
}
