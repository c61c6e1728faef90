package io.meshpay.site.api;

import io.meshpay.protocol.value.Digest;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Login codes. With 128 random bits, they need neither a salt nor a slow hash. */
public final class LoginCodes {
  private static final int CODE_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private LoginCodes() {}

  public static String newCode() {
    byte[] code = new byte[CODE_BYTES];
    RANDOM.nextBytes(code);
    return HexFormat.of().formatHex(code);
  }

  /** Returns the SHA-256 of a code, in hexadecimal. Files hold only this. */
  public static String hash(String code) {
    return HexFormat.of()
        .formatHex(Digest.newSha256().digest(code.getBytes(StandardCharsets.UTF_8)));
  }
}
