package io.meshpay.site.accounts.key;

import io.meshpay.gateway.site.SiteJson;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The numbers of consecutive crew cards. Its text has the form {@code 1-40}. */
public record CrewRange(int first, int last) {
  public static final int NUMBER_MAX = 9_999;
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})-([0-9]{1,9})");

  public CrewRange {
    SiteJson.requireRange("first", first, 1, NUMBER_MAX);
    SiteJson.requireRange("last", last, first, NUMBER_MAX);
  }

  public static CrewRange parse(String text) {
    Matcher ends = TEXT.matcher(text);
    if (!ends.matches()) {
      throw new IllegalArgumentException("expected the first and the last number, such as 1-50");
    }
    return new CrewRange(Integer.parseInt(ends.group(1)), Integer.parseInt(ends.group(2)));
  }

  public Stream<CardCode> cards(CustodialKeys keys) {
    return IntStream.rangeClosed(first, last).mapToObj(number -> CardCode.crew(keys, number));
  }

  /** Returns the longest ranges within this one whose numbers all pass a test. */
  public List<CrewRange> filter(IntPredicate isKept) {
    List<CrewRange> runs = new ArrayList<>();
    for (int number : IntStream.rangeClosed(first, last).filter(isKept).toArray()) {
      boolean isAdjacent = !runs.isEmpty() && runs.getLast().last == number - 1;
      runs.add(new CrewRange(isAdjacent ? runs.removeLast().first : number, number));
    }
    return runs;
  }

  public String text() {
    return first + "-" + last;
  }
}
