package io.meshpay.site.accounts.key;

import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.value.PublicKey;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What is printed on a card: a serial of 12 digits, a secret of 30 digits, and two check digits
 * (ISO 7064 MOD 97-10, as in an IBAN). Cards are printed without a gateway, so two blank ones can
 * have the same serial. The serial's first digit says how the secret is formed:
 *
 * <ul>
 *   <li>0, a blank card: a random nonce of 8 digits, and a MAC of serial and nonce of 22 digits (73
 *       bits). The {@code CardRegistry} admits one nonce for each serial.
 *   <li>1 to 8, a blank card of version 1.0.0, and 9, an aid card: a MAC of the serial (100 bits).
 * </ul>
 *
 * <p>Releases up to 1.1.0 can print every serial of 12 digits, and accept no other. A crew card's
 * therefore has 8 digits, from 8000 0001 to 8000 9999, and no nonce. Its code pads the serial with
 * zeros, because released scanners need 44 digits, so only the secret tells it from a blank card's.
 *
 * <p>The account's key follows from the serial and the site secret, and is never printed.
 */
public final class CardCode {
  public static final int SERIAL_DIGITS = 12;

  /** As in {@code crew-card.ts}. */
  private static final Pattern CREW_SERIAL = Pattern.compile("8000[0-9]{4}");

  private static final String CREW_PADDING = "0000";

  private static final int SECRET_DIGITS = 30;
  private static final int NONCE_DIGITS = 8;
  private static final int STUB_DIGITS = 10;

  /** This many digits of a stub code do not depend on the nonce. */
  private static final int STUB_SERIAL_DIGITS = 6;

  private static final Pattern SERIAL = Pattern.compile("[0-9]{12}|" + CREW_SERIAL);
  private static final Pattern CODE = Pattern.compile("[0-9]{44}");
  private static final BigInteger CHECK_MODULUS = BigInteger.valueOf(97);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final CustodialKeys keys;
  private final String serial;

  /** Empty if the card has none, or if it is unknown. */
  private final String nonce;

  private CardCode(CustodialKeys keys, String serial, String nonce) {
    this.keys = keys;
    this.serial = serial;
    this.nonce = nonce;
  }

  /** Returns a blank card. */
  public static CardCode random(CustodialKeys keys) {
    return new CardCode(keys, "0" + randomDigits(SERIAL_DIGITS - 1), randomDigits(NONCE_DIGITS));
  }

  /** Returns the crew card with a number that a {@link CrewRange} allows. */
  public static CardCode crew(CustodialKeys keys, int number) {
    return of(keys, String.format(Locale.ROOT, "8000%04d", number));
  }

  public static boolean isCrew(String serial) {
    return CREW_SERIAL.matcher(serial).matches();
  }

  /** Returns the serials that the first 12 digits of a code can stand for. */
  public static List<String> candidateSerials(String padded) {
    String rest = padded.substring(CREW_PADDING.length());
    return padded.startsWith(CREW_PADDING) && isCrew(rest)
        ? List.of(padded, rest)
        : List.of(padded);
  }

  private static String randomDigits(int count) {
    return RANDOM.ints(count, 0, 10).mapToObj(Integer::toString).collect(Collectors.joining());
  }

  /**
   * Returns the card with this serial, in which spaces are ignored. If it has a nonce, that is
   * unknown.
   *
   * @throws IllegalArgumentException if it is not a serial
   */
  public static CardCode of(CustodialKeys keys, String serial) {
    String digits = serial.replace(" ", "");
    if (!SERIAL.matcher(digits).matches()) {
      throw new IllegalArgumentException(
          "invalid card number: expected 12 digits, or 8 for a crew card");
    }
    return new CardCode(keys, digits, "");
  }

  /** Returns the card with this serial and a nonce, which a card without one ignores. */
  public CardCode withNonce(String known) {
    return hasNonce() ? new CardCode(keys, serial, known) : this;
  }

  public boolean hasNonce() {
    return serial.startsWith("0");
  }

  public String nonce() {
    return nonce;
  }

  /** Verifies scanned digits, or refuses with {@code CARD_MISREAD} or {@code UNKNOWN_CARD}. */
  public static CardCode parse(CustodialKeys keys, String digits) throws SiteRefusal {
    if (!CODE.matcher(digits).matches() || remainder(digits) != 1) {
      throw new SiteRefusal(
          "CARD_MISREAD", "the card's code was not read correctly; scan it again");
    }
    String nonce = digits.substring(SERIAL_DIGITS, SERIAL_DIGITS + NONCE_DIGITS);
    return candidateSerials(digits.substring(0, SERIAL_DIGITS)).stream()
        .map(serial -> of(keys, serial).withNonce(nonce))
        .filter(card -> isSame(card.digits(), digits))
        .findFirst()
        .orElseThrow(() -> new SiteRefusal("UNKNOWN_CARD", "this site has not issued this card"));
  }

  public String serial() {
    return serial;
  }

  /** Returns the first 12 digits of the code. */
  public String paddedSerial() {
    return isCrew(serial) ? CREW_PADDING + serial : serial;
  }

  /** Returns the whole code, with which anyone can pay at a stall. */
  public String digits() {
    if (hasNonce() && nonce.isEmpty()) {
      throw new IllegalStateException("the nonce of " + this + " is unknown");
    }
    String body =
        paddedSerial()
            + nonce
            + keys.digits("card secret", serial + nonce, SECRET_DIGITS - nonce.length());
    int check = 98 - remainder(body + "00");
    return body + (check < 10 ? "0" : "") + check;
  }

  /** Returns the content of the card's QR code or NDEF record. */
  public String link(String siteUrl) {
    return siteUrl.replaceFirst("/+$", "") + "/#card=" + digits();
  }

  /** Returns the code on the tear-off stub, which no till sees. */
  public String stubCode() {
    return keys.digits("card stub", serial, STUB_DIGITS).substring(0, STUB_SERIAL_DIGITS)
        + keys.digits("card stub", serial + nonce, STUB_DIGITS).substring(STUB_SERIAL_DIGITS);
  }

  /**
   * Checks a stub code as far as the nonce is known. A card that was funded by its address can be
   * lost before the gateway has seen it.
   */
  public boolean isStubCode(String given) {
    int known = hasNonce() && nonce.isEmpty() ? STUB_SERIAL_DIGITS : STUB_DIGITS;
    return given.length() == STUB_DIGITS
        && isSame(stubCode().substring(0, known), given.substring(0, known));
  }

  public PublicKey account() {
    return keys.key(CustodialKeys.CARD_PREFIX + serial).publicKey();
  }

  /** Compares secrets in constant time. */
  public static boolean isSame(String expected, String given) {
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
