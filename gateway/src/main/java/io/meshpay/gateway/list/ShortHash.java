package io.meshpay.gateway.list;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A short hexadecimal hash of a text, for ids and file names. It is not resistant to deliberate
 * collisions.
 */
public final class ShortHash {
  private ShortHash() {}

  /**
   * Hashes a text.
   *
   * @param digits the number of hexadecimal digits, at most 32; use more for larger sets of texts
   */
  public static String of(String text, int digits) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
        .toString()
        .replace("-", "")
        .substring(0, digits);
  }
}
