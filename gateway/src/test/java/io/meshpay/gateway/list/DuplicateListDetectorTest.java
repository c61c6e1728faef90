package io.meshpay.gateway.list;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditOrderId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each rule of the comparison on its own. A line is written {@code ID/NAME/ADDRESS/AMOUNT[/TOKEN]},
 * and a credit likewise, with its key as the id. The list's batch is "a".
 */
final class DuplicateListDetectorTest {
  private static List<CreditLine> lines(String text) {
    return Stream.of(text.split("; "))
        .map(each -> (each + "/EUR").split("/"))
        .map(each ->
            new CreditLine(
                "a line", each[0], each[1], each[0], each[2], each[4], Long.parseLong(each[3])))
        .toList();
  }

  private static List<Credit> credits(String text) {
    return lines(text).stream()
        .map(
            each -> new Credit(each.id(), each.address(), each.token(), each.amount(), each.name()))
        .toList();
  }

  private static DuplicateListDetector compare(String paid, String list) {
    DuplicateListDetector detector = new DuplicateListDetector("a", lines(list));
    credits(paid).forEach(detector::add);
    return detector;
  }

  private static String ids(DuplicateListDetector detector) {
    return detector.aligned().stream()
        .map(each -> each.id() + "/" + each.address())
        .collect(Collectors.joining("; "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Lines without an id move, and an id column comes or goes.
          a: X//X/5                      | X//X/6; X #2//X/5            | X #2/X; X/X
          a: X//X/5                      | X//X/6; X #2//X/7; X #3//X/5 | X #2/X; X #3/X; X/X
          a: X//X/5                      | X//X/5; X #2//X/5            | X/X; X #2/X
          a: X//X/5; a: X #2//X/5        | X//X/5                       | X/X
          a: X #2//X/5                   | X//X/5; X #2//X/5            | X/X; X #2/X
          a: Al/Al/X/5                   | Al/Al//6; Al #2/Al//5        | Al #2/; Al/X
          a: Al/Al/X/5                   | 1/AL//5                      | Al/X
          a: Al/Al/X/5                   | 1/Al/Y/5                     | Al/Y
          a: 1/Al/X/5                    | Al/Al//5                     | 1/X
          a: Al #7/Al #7/X/5             | 1/Al #7//5                   | Al #7/X
          a: 1/Al/X/5                    | Al/Al//5; 1/Bo//6            | 1/X; 1/
          a: Al #2/Al/X/5                | 1/Al//5                      | Al #2/X
          # These are other credits.
          b: Al/Al/X/5; desk/Al/X/5      | 1/Al//5                      | 1/
          a: X/Al/X/5                    | 1/Al/Y/5                     | 1/Y
          a: 1/Al/X/5                    | 2/Al//5                      | 2/
          # A spreadsheet respells an id.
          a: 07/Al/X/5                   | 7/Al//6; 007/Al//6           | 07/X; 007/
          a: 07/Al/X/5                   | 7/Bo//5                      | 7/
          a: 07/Al/X/5                   | 7/Al//6; 07/Al//8            | 7/; 07/
          a: 07/Al/X/5; a: 7/Al/Y/6      | 7/Al//8                      | 7/
          a: 07/07/X/5                   | 7/07//6                      | 7/
          a: 07/7/X/5                    | 7/7//6                       | 7/
          """)
  void aLineTakesTheIdUnderWhichItWasPaid(String paid, String list, String idsAndAddresses) {
    assertEquals(idsAndAddresses, ids(compare(paid, list)));
  }

  @Test
  void anIdThatHasMovedToAnotherLineIsRefused() {
    assertThrows(
        IllegalArgumentException.class, compare("a: 1/Al/X/5", "1/Bo//6; 2/Al//5")::aligned);
  }

  @Test
  void aBatchMayHaveTheSeparatorInItsName() {
    DuplicateListDetector detector = new DuplicateListDetector("day: 1", lines("1/Al//5; 2/Bo//6"));
    credits("day: 1: 1/Al/X/5; day: 2/Bo/Y/6").forEach(detector::add);

    assertEquals(List.of("day: 1: 1"), detector.creditedKeys(detector.aligned()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a: Al #2//X/5                 | Al/Al//5 | PAID
          a: Al//X/1; a: Al #3//X/5     | Al/Al//5 | PAID MISSING
          a: Al #3//X/5                 | Al/Al//5 | NEW
          a: X #2//X/5                  | X/Al/X/5 | PAID
          a: T1//X/5                    | T1/Al//5 | PAID
          a: 07//X/5                    | 7/Al//5  | PAID
          a: 07//X/5; a: 7//Y/5         | 7/Al//5  | PAID
          a: 07//X/5                    | 7/7//5   | NEW
          a: Al//X/5                    | 1/Al//5  | NEW
          """)
  void aRecoveredCreditIsFoundUnderTheIdsThatItsLineMayHaveHad(
      String recovered, String list, String kinds) {
    DuplicateListDetector detector = new DuplicateListDetector("a", lines(list));
    detector.addRecovered(
        credits(recovered).stream()
            .collect(Collectors.toMap(each -> CreditOrderId.of(each.requestId()), each -> each)));

    assertEquals(kinds, kinds(detector.difference(detector.aligned(), false, List.of())));
  }

  @Test
  void aRecoveredCreditDoesNotReplaceOneThatTheLedgerHas() {
    DuplicateListDetector detector = compare("a: 1/Al/X/5", "1/Bo//5");
    detector.addRecovered(Map.of(CreditOrderId.of("a: 1"), credits("found//X/5").getFirst()));

    assertEquals("CHANGED", kinds(detector.difference(detector.aligned(), false, List.of())));
  }

  /** A question mark stands for the confirmation that the difference needs. */
  private static String kinds(ListDifference difference) {
    return difference.items().stream()
            .map(each -> each.kind().name())
            .collect(Collectors.joining(" "))
        + (difference.isDoubtful() ? "?" : "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a: 1/Al/X/5                  | 1/Al//5; 2/Bo//6 | false | PAID NEW
          a: 1/Al/X/5                  | 1/Al//6          | false | CHANGED
          a: 1/Al/X/5/USD              | 1/Al//5          | false | CHANGED
          a: 1//X/5                    | 1//Y/5           | false | CHANGED
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 1/Al//5          | false | PAID MISSING
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 1/Al//5; 3/Cy//7 | false | PAID NEW MISSING?
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 1/Al//5; 3/Cy//7 | true  | PAID NEW
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 1/Al//5; 3/Bo//6 | true  | PAID NEW MISSING?
          a: 1/Al/X/5; a: 2/Bo/Y/6/USD | 1/Al//5; 3/Cy//7 | false | PAID NEW
          a: 1/Zoë/X/5                 | 1/Bo//6; 2/Zo?//5 | false | CHANGED NEW?
          a: +7/Bo/Y/6; a: 1/Al/X/5    | 7/Bo//8; 2/Al//5 | true  | CHANGED NEW MISSING?
          a:  #2//X/5                  | ' #2//Y/5'       | false | CHANGED
          # Another file of the batch, unless an id, a recipient or all amounts recur.
          a: 1/Al/X/5                  | 2/Bo//5          | false | NEW
          a: 1//X/5                    | 2//Y/5           | false | NEW
          a: 1//X/5                    | 2/??//5          | false | NEW
          a: 1/Zoë/X/5                 | 2/Zo?/Y/5        | false | NEW
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 3/Cy//5; 4/Di//7 | false | NEW NEW
          a: 1/Al/X/5; a: 2/Bo/Y/6     | 3/Cy//5; 4/Di//6 | false | NEW NEW MISSING MISSING?
          a: 01/Al/X/5                 | 1/Bo//6          | false | NEW MISSING?
          a: p/MAR-01/X/5              | q/46082//5       | false | NEW MISSING?
          a: p/1001/X/5                | q/1002//5        | false | NEW
          a: p/Анна/X/5                | q/Иван//5        | false | NEW
          a: p/Zoë/X/5                 | q/René//5        | false | NEW
          a: p//X/5                    | q/??//5          | false | NEW
          a: p//X/5                    | q//Y/5           | false | NEW
          a: p/Zoë/X/5                 | q/Zo?/Y/5        | false | NEW
          # A name that was typed again, unless an id or an address identifies the line.
          a: Jörg/Jörg/X/5             | Joerg/Joerg//5   | true  | NEW MISSING?
          a: Jörg/Jörg/X/5             | q/Joerg//5       | true  | NEW
          a: Jörg/Jörg/X/5             | Y/Joerg/Y/5      | true  | NEW
          # The same recipient is new money only under another number of the same series.
          a: 1/Al/X/5; b: p/Al/X/5     | 2/Al//5          | false | NEW
          a: p/Al/X/5                  | 2/Al//5          | false | NEW MISSING?
          a: 1/Al/X/5                  | 2/Al//5; q/Bo//6 | false | NEW NEW MISSING?
          a: 1/Al/X/5                  | 2/Al//5; 3/3//6  | false | NEW NEW MISSING?
          a: 1/Al/X/5                  | 2/Al//5; 01/Bo//6 | false | NEW NEW MISSING?
          a: 1/Al/X/5; a: 3/3/Y/6      | 2/Al//5; 4/A-1//6 | false | NEW NEW MISSING MISSING?
          """)
  void aNewLineThatMayBeAPaidOneNeedsAConfirmation(
      String paid, String list, boolean hasOnlyGrown, String kinds) {
    DuplicateListDetector detector = compare(paid, list);

    assertEquals(kinds, kinds(detector.difference(detector.aligned(), hasOnlyGrown, List.of())));
  }

  @Test
  void aDifferenceNamesItsLinesAndUnexplainedCredits() {
    DuplicateListDetector detector = compare("a: Al/Al/X/5; a: 2/Bo/Y/6", "Al/Al//5");

    assertEquals(
        List.of("Al", "Z (found)", "Bo (2)"),
        detector.difference(detector.aligned(), false, credits("found//Z/7")).items().stream()
            .map(ListDifference.Item::recipient)
            .toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Half of the smaller list, or most lines in several batches.
          b: X//X/1; b: P//P/1                       | X//X/1; Y//Y/1; Z//Z/1       | b 1
          b: X//X/1; b: P//P/1; b: Q//Q/1            | X//X/1; Y//Y/1; Z//Z/1       | none
          b: X//X/1; b: P//P/1; b: Q//Q/1            | X//X/1; X #2//X/1; Z//Z/1    | none
          b: X//X/1; b: X #2//X/1; b: Q//Q/1         | X//X/1; Y//Y/1; Z//Z/1       | none
          b: X//X/1; b: P//P/1; b: Q//Q/1; c: Y//Y/1; c: P//P/1; c: Q//Q/1 | X//X/1; Y//Y/1; Z//Z/1 | b 2
          b: X//X/1; b: P//P/1; b: Q//Q/1; c: Y//Y/1; c: P//P/1; c: Q//Q/1 | X//X/1; Y//Y/1; Z//Z/1; W//W/1 | none
          b: Zoë/Zoë/X/1                             | Zo?/Zo?//1                   | b 1
          : X//X/1                                   | X//X/1                       | ' 1'
          a: X//X/1                                  | X//X/1                       | none
          b: X//X/1; b: Y//Y/1; b: Q//Q/1            | X//X/1; Y//Y/1; Z//Z/1; W//W/1 | b 2
          # One line with its id, or one of the strict batch.
          b: 07//X/1; b: P//P/1; b: Q//Q/1           | 7//X/1; Y//Y/1; Z//Z/1       | b 1
          b: 8//X/1; b: P//P/1; b: Q//Q/1            | 7//X/1; Y//Y/1; Z//Z/1       | none
          b: 7/Zoë/X/1; b: P//P/1; b: Q//Q/1         | 7/Zo?//1; Y//Y/1; Z//Z/1     | none
          s: X//X/1; s: P//P/1; s: Q//Q/1            | X//X/1; Y//Y/1; Z//Z/1       | s 1
          """)
  void aCopyOfAnotherBatchIsRecognized(String paid, String list, String batchAndLines) {
    DuplicateListDetector.Resemblance found = compare(paid, list).resemblance(lines(list), "s");

    assertEquals(batchAndLines, found == null ? "none" : found.batch() + " " + found.lines());
  }
}
