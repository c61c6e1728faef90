package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.text.SavedText;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and parses the EndToEndId, the reference that identifies a payout in bank files. It
 * consists of the {@linkplain Payout#number number} of the attempt and a hash of what the payer
 * signed. Only the hash identifies the withdrawal, because a rebuilt ledger has different ids and
 * may have different certificates.
 */
public final class PayoutEndToEndId {
  private static final int HASH_DIGITS = 12;

  /** At most 35 characters (Max35Text), from the character set that all banks accept. */
  private static final Pattern NAME =
      Pattern.compile("MP-([0-9]{1,18})-([0-9A-F]{" + HASH_DIGITS + "})");

  private PayoutEndToEndId() {}

  /** Returns the EndToEndId of an attempt to pay a withdrawal. */
  public static String of(WithdrawalRecord withdrawal, long number) {
    return "MP-" + number + "-" + hashes(withdrawal).getFirst();
  }

  /**
   * Returns the EndToEndId that the first attempt to pay a withdrawal has, unless it was on hold.
   */
  public static String of(BookedWithdrawal withdrawal) {
    return of(withdrawal.withdrawal(), withdrawal.id());
  }

  /** The current hash, and the hash of the certificate, which earlier versions put into orders. */
  static List<String> hashes(WithdrawalRecord of) {
    String signed =
        String.join(
            "\n",
            of.account(),
            Long.toString(of.number()),
            of.token(),
            Long.toString(of.amount()),
            of.signedRecipient());
    return List.of(hash(signed), hash(of.certificate()));
  }

  private static String hash(String text) {
    return ShortHash.of(text, HASH_DIGITS).toUpperCase(Locale.ROOT);
  }

  /**
   * Returns the first EndToEndId in a text, ignoring case and white space; empty if there is none.
   */
  static String find(String text) {
    return group(text, 0);
  }

  /** Returns the hash in the first EndToEndId in a text; empty if there is none. */
  static String hashIn(String text) {
    return group(text, 2);
  }

  /** Returns the number in the first EndToEndId in a text; 0 if there is none. */
  static long numberIn(String text) {
    String number = group(text, 1);
    return number.isEmpty() ? 0 : Long.parseLong(number);
  }

  private static String group(String text, int group) {
    Matcher name = NAME.matcher(SavedText.withoutGaps(text).toUpperCase(Locale.ROOT));
    return name.find() ? name.group(group) : "";
  }
}
