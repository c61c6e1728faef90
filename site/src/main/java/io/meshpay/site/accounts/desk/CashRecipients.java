package io.meshpay.site.accounts.desk;

import io.meshpay.protocol.value.Digest;
import io.meshpay.site.api.LoginCodes;
import java.util.HexFormat;

/** The recipients of the withdrawals that the desk pays. */
public final class CashRecipients {
  /** Starts the external recipient of a withdrawal that the desk pays. */
  private static final String CASH_PREFIX = "cash:";

  /** The recipient of a card's cash-outs. No known secret has this hash. */
  public static final String CARD_RECIPIENT = CASH_PREFIX + "f".repeat(32);

  private static final int PICKUP_HASH_BYTES = 16;
  private static final int CORRECTION_ZEROS = 12;

  private CashRecipients() {}

  /**
   * Returns the recipient of a withdrawal with which a visitor confirms the correction of a top-up.
   * It has the form of a pickup's recipient, so wallets put it on the mesh as it is and bank orders
   * leave it out. No secret collects it, and wallets recognize it by its zeros ({@code
   * correction.ts}).
   */
  static String correctionRecipient(String topUpKey) {
    return CASH_PREFIX
        + "0".repeat(CORRECTION_ZEROS)
        + LoginCodes.hash(topUpKey).substring(0, 2 * PICKUP_HASH_BYTES - CORRECTION_ZEROS);
  }

  /**
   * Returns the recipient of the withdrawal that a hexadecimal secret collects, as in {@code
   * cash-pickup.ts}.
   */
  public static String cashRecipient(String secret) {
    return CASH_PREFIX
        + HexFormat.of()
            .formatHex(
                Digest.newSha256().digest(HexFormat.of().parseHex(secret)), 0, PICKUP_HASH_BYTES);
  }
}
