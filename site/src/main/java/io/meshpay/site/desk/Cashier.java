package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Token;
import java.util.regex.Pattern;

/**
 * A cashier's login.
 *
 * @param name identifies the cashier in the ledger and the journal, across new logins
 * @param token the only currency that this cashier handles
 * @param limit the most that the cashier may top up in any 24 hours, in smallest units
 * @param codeHash SHA-256 of the login code, in hexadecimal; empty once the login is revoked
 */
record Cashier(String name, Token token, long limit, String codeHash) {
  static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._-]{0,31}");

  Cashier {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid cashier name: expected 1 to 32 letters, digits, dots, hyphens or underscores, starting with a letter or digit");
    }
  }

  boolean isRevoked() {
    return codeHash.isEmpty();
  }

  Cashier withLogin(String hash) {
    return new Cashier(name, token, limit, hash);
  }
}
