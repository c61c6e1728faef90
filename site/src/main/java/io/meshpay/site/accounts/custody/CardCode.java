package io.meshpay.site.accounts.custody;

import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.regex.Pattern;

/**
 * What is printed on a card: a serial of 12 digits, a secret of 30 digits (about 100 bits), and two
 * check digits (ISO 7064 MOD 97-10, as in an IBAN). Everything follows from the serial and the site
 * secret, so cards can be printed without a gateway, and no restore can lose one. The account's key
 * is derived separately and is never printed.
 */
public final class CardCode {
  public static final int SERIAL_DIGITS = 12;

  private static final int SECRET_DIGITS = 30;
  private static final int STUB_DIGITS = 10;
  private static final Pattern SERIAL = Pattern.compile("[1-9][0-9]{11}");
  private static final Pattern CODE = Pattern.compile(SERIAL + "[0-9]{32}");
  private static final BigInteger CHECK_MODULUS = BigInteger.valueOf(97);

  // Serials that start with 9 belong to the recipients of aid lists.
  private static final long RANDOM_SERIAL_MIN = 100_000_000_000L;
  private static final long RANDOM_SERIAL_END = 900_000_000_000L;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final CustodialKeys keys;
  private final String serial;

  private CardCode(CustodialKeys keys, String serial) {
    this.keys = keys;
    this.serial = serial;
  }

  /** Returns a blank card. */
  public static CardCode random(CustodialKeys keys) {
    return of(keys, Long.toString(RANDOM.nextLong(RANDOM_SERIAL_MIN, RANDOM_SERIAL_END)));
  }

  /**
   * Returns the card with this serial, in which spaces are ignored.
   *
   * @throws IllegalArgumentException if it is not a serial
   */
  public static CardCode of(CustodialKeys keys, String serial) {
    String digits = serial.replace(" ", "");
    if (!SERIAL.matcher(digits).matches()) {
      throw new IllegalArgumentException(
          "invalid card number: expected 12 digits, of which the first is not 0");
    }
    return new CardCode(keys, digits);
  }

  /** Verifies scanned digits, or refuses with {@code CARD_MISREAD} or {@code UNKNOWN_CARD}. */
  public static CardCode parse(CustodialKeys keys, String digits) throws SiteRefusal {
    if (!CODE.matcher(digits).matches() || remainder(digits) != 1) {
      throw new SiteRefusal(
          "CARD_MISREAD", "the card's code was not read correctly; scan it again");
    }
    CardCode card = new CardCode(keys, digits.substring(0, SERIAL_DIGITS));
    if (!isSame(card.digits(), digits)) {
      throw new SiteRefusal("UNKNOWN_CARD", "this site has not issued this card");
    }
    return card;
  }

  public String serial() {
    return serial;
  }

  /** Returns the whole code, with which anyone can pay at a stall. */
  public String digits() {
    String body = serial + keys.digits("card secret", serial, SECRET_DIGITS);
    int check = 98 - remainder(body + "00");
    return body + (check < 10 ? "0" : "") + check;
  }

  /** Returns the content of the card's QR code or NDEF record. */
  public String link(String siteUrl) {
    return siteUrl.replaceFirst("/+$", "") + "/#card=" + digits();
  }

  /** Returns the code on the tear-off stub, which no till sees. */
  public String stubCode() {
    return keys.digits("card stub", serial, STUB_DIGITS);
  }

  public PublicKey account() {
    return keys.key(CustodialKeys.CARD_PREFIX + serial).publicKey();
  }

  /** Compares secrets in constant time. */
  static boolean isSame(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }

  private static int remainder(String digits) {
    return new BigInteger(digits).mod(CHECK_MODULUS).intValue();
  }

  /** Names the card without its secret. */
  @Override
  public String toString() {
    return "card " + serial;
  }
}
