package io.meshpay.site.accounts.aid;

import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.site.accounts.key.CardCode;
import io.meshpay.site.accounts.key.CustodialKeys;
import java.math.BigInteger;

/**
 * The first card of an aid recipient. It follows from the recipient's identity and the site secret,
 * so no table records who has which card, and no restore can lose that.
 *
 * @param pseudonym a keyed hash of the identity. The order id of a credit is a hash of its key, so
 *     a key with a name in it would let anyone who guesses the name find the payment.
 */
public record AidCard(String pseudonym, CardCode code) {

  private static final long FIRST_SERIAL = 900_000_000_000L;
  private static final BigInteger SERIALS = BigInteger.valueOf(100_000_000_000L);

  /**
   * Returns the card of a recipient.
   *
   * @param id empty if only the name identifies the recipient
   */
  public static AidCard of(CustodialKeys keys, String id, String name) {
    String pseudonym = keys.aidRecipient(RecipientIdentity.of(id, name));
    return new AidCard(pseudonym, CardCode.of(keys, serialOf(pseudonym)));
  }

  static String serialOf(String pseudonym) {
    return Long.toString(FIRST_SERIAL + new BigInteger(pseudonym, 16).mod(SERIALS).longValue());
  }

  /** Returns the idempotency key of this recipient's credit for a period. */
  String creditKey(String period) {
    return "aid:" + period + ":" + pseudonym;
  }
}
