package io.meshpay.site.console;

import java.util.regex.Pattern;

/**
 * An organiser's login to the console.
 *
 * @param name identifies the organiser in the action log
 * @param codeHash SHA-256 of the login code, in hexadecimal
 */
public record Organiser(String name, String codeHash) {
  private static final Pattern NAME = Pattern.compile("(?!\\s)\\P{C}{1,64}");
  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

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
}
