package io.meshpay.site.accounts.plan;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;

/**
 * The colours of product buttons. They are names rather than values, so that the till can keep its
 * text legible in both colour schemes. The pages list them in {@code price-list.ts}.
 */
public final class ProductColours {
  /** Each colour's name, and then its other spellings. */
  private static final List<List<String>> SPELLINGS =
      List.of(
          List.of("yellow", "gelb"),
          List.of("red", "rot"),
          List.of("blue", "blau"),
          List.of("purple", "violet", "lila", "violett"),
          List.of("orange"),
          List.of("teal", "turquoise", "türkis", "tuerkis"),
          List.of("pink", "rosa"),
          List.of("brown", "braun"),
          List.of("green", "grün", "gruen"),
          List.of("grey", "gray", "grau"));

  private ProductColours() {}

  /**
   * Returns the name of a colour that was typed in English or German. Empty text stays empty.
   *
   * @throws IllegalArgumentException if there is no such colour
   */
  public static String parse(String text) {
    String typed = Normalizer.normalize(text, Normalizer.Form.NFC).strip().toLowerCase(Locale.ROOT);
    if (typed.isEmpty()) {
      return "";
    }
    for (List<String> spellings : SPELLINGS) {
      if (spellings.contains(typed)) {
        return spellings.getFirst();
      }
    }
    throw new IllegalArgumentException(
        "choose one of the colours "
            + String.join(", ", SPELLINGS.stream().map(List::getFirst).toList()));
  }
}
