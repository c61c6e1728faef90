package io.meshpay.gateway.list;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A payment whose recipient's name a person may have typed again. Two are similar if they have the
 * same amount, and names that differ only in the order of their words, in spelled-out umlauts, and
 * in one added, changed or moved letter. A match only raises a question, and never counts a line as
 * paid.
 */
public record NamedAmount(String name, long units) {
  /** Digits and short words tell people apart, as in "Guest 12" and "Tent B". */
  private static final Pattern LETTER_OF_LONG_WORD =
      Pattern.compile("(?<=(?=[\\p{L}\\p{M}]{4}).{0,3}).");

  /** Returns whether the lists have a similar pair, in time linear in their lengths. */
  public static boolean anySimilar(List<NamedAmount> some, List<NamedAmount> others) {
    if (some.size() > others.size()) {
      return anySimilar(
          /* some= */ others,
          /* others= */ some); // Only the shorter list's variants are kept in memory.
    }
    Set<String> known = some.stream().flatMap(NamedAmount::variants).collect(Collectors.toSet());
    return !known.isEmpty()
        && others.stream().flatMap(NamedAmount::variants).anyMatch(known::contains);
  }

  /** The name itself, and without each letter in turn. Similar names share one of these. */
  private Stream<String> variants() {
    String plain = RecipientIdentity.fold(name).replace("ß", "ss").replaceAll("(?<=[aou])e", "");
    Stream<String> shortened =
        LETTER_OF_LONG_WORD
            .matcher(plain)
            .results()
            .map(letter -> plain.substring(0, letter.start()) + plain.substring(letter.end()));
    return Stream.concat(Stream.of(plain), shortened)
        .map(each -> units + " " + Stream.of(each.split(" ")).sorted().toList());
  }
}
