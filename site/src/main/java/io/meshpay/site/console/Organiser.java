package io.meshpay.site.console;

import java.util.regex.Pattern;

/**
 * An organiser's login to the console.
 *
 * @param name identifies the organiser in the action log
 * @param codeHash SHA-256 of the login code, in hexadecimal
 * @param isReadOnly whether it can only query
 */
public record Organiser(String name, String codeHash, boolean isReadOnly) {
  private static final Pattern NAME = Pattern.compile("(?!\\s)\\P{C}{1,64}");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

  private static final int ID_DIGITS = 32;

  public Organiser {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid organiser name: expected 1 to 64 printable characters");
    }
    if (!HASH.matcher(codeHash).matches()) {
      throw new IllegalArgumentException(
          "invalid login hash: expected 64 lower-case hexadecimal digits");
    }
  }

  /** Identifies the login. A new code under the same name has another id. */
  String id() {
    return codeHash.substring(0, ID_DIGITS);
  }
}
