package io.meshpay.site.command;

import io.meshpay.protocol.text.Spelling;
import io.meshpay.site.contract.AidRequest.Aid;
import io.meshpay.site.contract.AidRequest.AidHistory;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.time.YearMonth;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Finds the earlier periods that resemble a new one, and have credited recipients of its list. Aid
 * cannot be taken back, and a mistyped period pays everyone again.
 */
final class SimilarPeriods {
  /** A period such as 2027-01-week2, whose word is "week" and whose number is "2". */
  private record Name(YearMonth month, String word, String number) {
    static Name of(String period) {
      String suffix = period.substring("2027-01".length());
      return new Name(
          YearMonth.parse(period.substring(0, "2027-01".length())),
          suffix.replaceAll("[^a-z]", ""),
          suffix.replaceAll("[^0-9]", "").replaceFirst("^0+", ""));
    }
  }

  private final Name name;

  /** How many of the recipients that are due each earlier period has credited. */
  private final NavigableMap<String, Integer> overlaps = new TreeMap<>();

  SimilarPeriods(String period, AidHistory history, List<AidResult> results) {
    name = Name.of(period);
    if (history.periods().stream().noneMatch(each -> each.period().equals(period))) {
      results.stream()
          .filter(each -> each.status() == AidStatus.DUE)
          .flatMap(each -> each.outcome().periods().stream())
          .filter(Aid.PERIOD.asMatchPredicate())
          .forEach(each -> overlaps.merge(each, 1, Integer::sum));
    }
  }

  /** Describes the periods of the same month, and the latest one unless the new one follows it. */
  List<String> notes() {
    return overlaps.keySet().stream()
        .filter(each ->
            Name.of(each).month().equals(name.month())
                || (each.equals(overlaps.lastKey())
                    && !Name.of(each).month().plusMonths(1).equals(name.month())))
        .map(each ->
            "this period is new, and %s has credited %d of its recipients. Check --period."
                .formatted(each, overlaps.get(each)))
        .toList();
  }

  /** Returns the periods that differ from the new one only by a likely typing error. */
  List<String> misspelled() {
    boolean isYearly =
        overlaps.keySet().stream()
            .anyMatch(each -> Name.of(each).month().plusYears(1).equals(name.month()));
    return overlaps.keySet().stream()
        .filter(each -> isOtherWord(Name.of(each)) || (!isYearly && isOtherYear(Name.of(each))))
        .toList();
  }

  /**
   * Words that differ in a number or a single last letter, as parta and partb do, form a series.
   */
  private boolean isOtherWord(Name other) {
    String word = name.word();
    return other.month().equals(name.month())
        && other.number().equals(name.number())
        && !word.isEmpty()
        && !other.word().isEmpty()
        && (word.equals(other.word()) || !withoutLast(word).equals(withoutLast(other.word())))
        && Spelling.nearest(word, List.of(other.word())) != null;
  }

  private static String withoutLast(String word) {
    return word.substring(0, word.length() - 1);
  }

  private boolean isOtherYear(Name other) {
    return name.equals(
        new Name(other.month().withYear(name.month().getYear()), other.word(), other.number()));
  }
}
