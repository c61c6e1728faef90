package io.meshpay.mesh.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.crypto.tink.subtle.Hkdf;
import java.security.GeneralSecurityException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The default bearer tokens of status ports. They are derived from the mesh key, so that a
 * committee's machines can poll each other without a further secret. A token does not reveal the
 * key, so a monitoring system that holds it can read no account.
 */
public final class StatusTokens {
  private static final byte[] LABEL = "MeshPay status token".getBytes(US_ASCII);
  private static final int BYTES = 32;

  private StatusTokens() {}

  /** Returns the token of each key, the primary's first. Empty if there is no key. */
  public static List<String> accepted(@Nullable MeshKeys keys) {
    return keys == null
        ? List.of()
        : keys.ids().stream()
            .filter(id -> !id.equals(NullKey.ID_TEXT))
            .sorted(Comparator.comparing(id -> !id.equals(keys.primaryId())))
            .map(id -> derive(Objects.requireNonNull(keys.find(HexFormat.fromHexDigits(id)))))
            .toList();
  }

  /** Returns the token that a client sends, or null if there is no key. */
  public static @Nullable String toSend(@Nullable MeshKeys keys) {
    return accepted(keys).stream().findFirst().orElse(null);
  }

  private static String derive(MeshKeys.Key key) {
    try {
      return HexFormat.of()
          .formatHex(Hkdf.computeHkdf("HMACSHA256", key.forSessions(), new byte[0], LABEL, BYTES));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK lacks HMAC-SHA256", e);
    }
  }
}
