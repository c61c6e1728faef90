package io.meshpay.gateway.bank;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Transliterates names into the Latin character set that all SEPA banks accept (EPC217-08). */
final class SepaText {
  /** The length of a name in a SEPA credit transfer (EPC132-08). */
  private static final int NAME_MAX = 70;

  private static final Pattern OTHER_LETTER = Pattern.compile("[\\p{L}&&[^A-Za-z]]");

  /** Each word is a lowercase letter followed by its replacement: Latin, Greek, then Cyrillic. */
  private static final Map<Character, String> REPLACEMENTS =
      table(
          """
          \u00dfss \u00e6ae \u0153oe \u00f8o \u0142l \u0111d \u00f0d \u00feth \u0131i \u0127h
          \u014bn \u0167t \u0259e \u2019' \u02bc' &+
          \u03b1a \u03b2v \u03b3g \u03b4d \u03b5e \u03b6z \u03b7i \u03b8th \u03b9i \u03bak \u03bbl
          \u03bcm \u03bdn \u03bex \u03bfo \u03c0p \u03c1r \u03c3s \u03c2s \u03c4t \u03c5y \u03c6f
          \u03c7ch \u03c8ps \u03c9o
          \u0430a \u0431b \u0432v \u0433g \u0434d \u0435e \u0436zh \u0437z \u0438i \u0439y \u043ak
          \u043bl \u043cm \u043dn \u043eo \u043fp \u0440r \u0441s \u0442t \u0443u \u0444f \u0445h
          \u0446ts \u0447ch \u0448sh \u0449sht \u044aa \u044by \u044cy \u044de \u044eyu \u044fya
          \u0454ye \u0456i \u0457yi \u0491g \u0452dj \u0458j \u0459lj \u045anj \u045bc \u045fdz
          \u0455dz
          """);

  private SepaText() {}

  private static Map<Character, String> table(String words) {
    return Stream.of(words.strip().split("\\s+", -1))
        .collect(Collectors.toUnmodifiableMap(word -> word.charAt(0), word -> word.substring(1)));
  }

  /**
   * Transliterates a name. Symbols become spaces.
   *
   * @throws IllegalArgumentException if a letter has no replacement or the result is too long
   */
  static String name(String name) {
    // Some letters have a replacement of their own, others only after their accents are removed.
    String composed = replace(Normalizer.normalize(name, Normalizer.Form.NFC));
    String plain =
        replace(Normalizer.normalize(composed, Normalizer.Form.NFKD).replaceAll("\\p{M}", ""));
    if (OTHER_LETTER.matcher(plain).find()) {
      throw new IllegalArgumentException("the name has letters that cannot be transliterated");
    }
    String latin = plain.replaceAll("[^A-Za-z0-9/?:().,'+-]+", " ").strip();
    if (latin.length() > NAME_MAX) {
      throw new IllegalArgumentException(
          "the name has %d characters in Latin letters, and banks accept %d"
              .formatted(latin.length(), NAME_MAX));
    }
    return latin;
  }

  private static String replace(String text) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      String replacement = REPLACEMENTS.get(Character.toLowerCase(each));
      if (replacement == null) {
        out.append(each);
      } else {
        out.append(
            Character.isUpperCase(each) ? replacement.toUpperCase(Locale.ROOT) : replacement);
      }
    }
    return out.toString();
  }
}
