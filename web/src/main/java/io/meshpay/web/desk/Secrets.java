package io.meshpay.web.desk;

import io.meshpay.protocol.value.Digest;
import java.util.HexFormat;

/** Pickup secrets. With 128 random bits, they need neither a salt nor a slow hash. */
final class Secrets {
  /** Starts the external recipient of a withdrawal that the desk pays. */
  static final String CASH_PREFIX = "cash:";

  private static final int PICKUP_HASH_BYTES = 16;

  private Secrets() {}

  /**
   * Returns the recipient of the withdrawal that a hexadecimal secret collects, as in {@code
   * cash-pickup.ts}.
   */
  static String cashRecipient(String secret) {
    return CASH_PREFIX
        + HexFormat.of()
            .formatHex(
                Digest.newSha256().digest(HexFormat.of().parseHex(secret)), 0, PICKUP_HASH_BYTES);
  }
}
