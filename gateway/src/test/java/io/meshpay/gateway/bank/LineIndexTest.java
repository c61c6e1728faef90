package io.meshpay.gateway.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.ledger.BankLine;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index must find what a comparison of all pairs finds. */
final class LineIndexTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private String text(int values) {
    int value = random.nextInt(values);
    return random.nextInt(4) == 0 ? "" : (random.nextBoolean() ? "r" : "R") + value;
  }

  private BankLine line(int ordinal, int values) {
    int report = random.nextInt(6);
    return new BankLine(
        "report " + report,
        ordinal,
        BankLine.Format.values()[report % 3],
        BankLine.Kind.UNASSIGNED,
        true,
        "",
        null,
        "USD",
        BigDecimal.ONE,
        random.nextBoolean() ? BigDecimal.ONE : BigDecimal.TEN,
        text(1),
        "",
        text(values),
        new BankLine.References(text(values), text(values), text(values), text(values), text(2)),
        text(values),
        null);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 30})
  void findsEveryMatch(int values) {
    List<BankLine> lines = IntStream.range(0, 400).mapToObj(i -> line(i, values)).toList();
    assertFinds(
        lines,
        BankLineComparison.UNLESS_CERTAINLY_DISTINCT,
        (a, b) -> !BankLineComparison.areCertainlyDistinct(a, b));
    assertFinds(
        lines, BankLineComparison.UNLESS_DISTINCT, (a, b) -> !BankLineComparison.areDistinct(a, b));
    assertFinds(
        lines,
        BankLineComparison.SHARED_REFERENCE,
        (a, b) -> !BankLineComparison.areDistinct(a, b) && BankLineComparison.shareReference(a, b));
  }

  private static void assertFinds(
      List<BankLine> lines, List<LineIndex.Field> fields, BiPredicate<BankLine, BankLine> match) {
    LineIndex index = new LineIndex(lines);
    Set<BankLine> gone = new HashSet<>();
    for (BankLine line : lines.reversed()) {
      Predicate<BankLine> test = each -> match.test(each, line);
      List<BankLine> expected =
          lines.stream().filter(test).filter(each -> !gone.contains(each)).toList();
      assertTrue(index.candidates(line, fields).collect(Collectors.toSet()).containsAll(expected));
      BankLine first = index.first(line, fields, gone::contains, test);
      assertEquals(expected.isEmpty() ? null : expected.getFirst(), first);
      gone.addAll(expected.stream().limit(1).toList());
    }
  }
}
