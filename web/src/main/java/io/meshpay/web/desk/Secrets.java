package io.meshpay.web.desk;

import io.meshpay.protocol.value.Digest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * Login codes and pickup secrets. With 128 random bits, they need neither a salt nor a slow hash.
 */
final class Secrets {
  /** Starts the external recipient of a withdrawal that the desk pays. */
  static final String CASH_PREFIX = "cash:";

  private static final int SECRET_BYTES = 16;
  private static final int PICKUP_HASH_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Secrets() {}

  static String newLoginCode() {
    byte[] code = new byte[SECRET_BYTES];
    RANDOM.nextBytes(code);
    return HexFormat.of().formatHex(code);
  }

  static String loginHash(String code) {
    return HexFormat.of()
        .formatHex(Digest.newSha256().digest(code.getBytes(StandardCharsets.UTF_8)));
  }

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
