package io.meshpay.site.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.gateway.list.ListDifference;
import io.meshpay.gateway.list.RecipientList;
import io.meshpay.site.contract.AidRequest;
import io.meshpay.site.contract.AidRequest.AidCredit;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares lists for period 5. A line is written {@code ID/NAME[/AMOUNT]}, and a credit {@code
 * PERIOD/ID/NAME}.
 */
final class AidComparisonTest {
  private static final String PERIOD = "5";

  /** Answers as the gateway does, with the id as the card. */
  private static AidResult preview(String line, List<AidCredit> credits) {
    String[] fields = (line + "/1").split("/");
    long units = Long.parseLong(fields[2]);
    List<AidCredit> own = credits.stream().filter(each -> each.serial().equals(fields[0])).toList();
    List<String> periods = own.stream().map(AidCredit::period).toList();
    AidStatus booked = units == 1 ? AidStatus.ALREADY_CREDITED : AidStatus.OTHER_AMOUNT;
    return new AidResult(
        new RecipientList.Recipient(line, fields[0], fields[1], units),
        new AidRequest.AidOutcome(
            periods.contains(PERIOD) ? booked : AidStatus.DUE,
            fields[0],
            "",
            1,
            own.isEmpty() ? null : own.getLast().name(),
            periods,
            false,
            false,
            false));
  }

  /** A question mark stands for the confirmation that the difference needs. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The period itself.
          5/a/Al               | a/Al b/Bo   | false | NEW PAID
          5/a/Al 5/b/Bo        | a/Al/2 b/Cy | false | CHANGED CHANGED
          5/a/Al 5/b/Bo        | a/Al        | false | PAID MISSING
          5/a/Al               | b/Bo        | false | NEW MISSING?
          4/b/Bo 5/a/Al        | b/Bo        | false | NEW MISSING?
          4/b/Bo 5/a/Al        | a/Al b/Bo   | false | NEW PAID
          # An additional list of the period.
          5/a/Jörg             | /Joerg      | true  | NEW MISSING?
          5/a/Jörg             | b/Joerg     | true  | NEW MISSING
          5/a/Al               | /Bo         | true  | NEW MISSING
          5/a/Al               | b/AL        | true  | NEW MISSING?
          5/a/Zoë              | b/Zo?       | true  | NEW MISSING?
          5/a/Al 5/b/Bo        | a/Al c/Cy   | true  | NEW PAID MISSING
          5/a/Al 5/b/Bo        | a/Al /Cy    | true  | NEW PAID MISSING?
          # Version 1.3.0 has read these lists as Windows-1252.
          5/a/Àííà             | /Анна       | true  | NEW MISSING?
          5/a/Œwiœ             | /Świś       | true  | NEW MISSING?
          5/a/ŽR“c             | /山田       | true  | NEW MISSING?
          5/a/ŽR“c             | 山1/山田    | true  | NEW MISSING?
          4/a/ŽR“c             | /山田       | false | NEW MISSING?
          5/a/Анна             | /Иван       | true  | NEW MISSING
          5/a/Zoë              | b/René      | true  | NEW MISSING
          # Earlier periods: the latest one, and the latest regular one.
          4/a/Al               | a/Al b/Bo   | false | NEW
          4/a/Al 4/b/Bo        | a/Al        | false | MISSING
          4/a/Al 4/b/Bo        | a/Al c/Cy   | false | NEW MISSING?
          4/a/Al               | b/Bo        | false | NEW
          4/a/Al               | b/Al        | false | NEW MISSING?
          4/b/Bo 5/a/Al        | a/Al c/Bo   | false | NEW PAID
          4/a/Al 4/b/Bo 5/a/Al | a/Al c/Cy   | false | NEW PAID
          4/a/Al 4/b/Bo 5/a/Al | a/Al c/Bo   | false | NEW PAID MISSING?
          3/a/Al 4/b/Bo        | a/Al c/Cy   | false | NEW
          3/a/Al 3/b/Bo 4/a/Al | a/Al c/Cy   | false | NEW
          4/a/Al 4/b/Bo 4-x/a/Al 4-x/c/Cy 4-y/a/Al 4-y/d/Di | a/Al e/Ed | false | NEW MISSING MISSING?
          """)
  void aNewLineThatMayBeAPaidOneNeedsAConfirmation(
      String paid, String list, boolean isAdditional, String kinds) throws Exception {
    List<AidCredit> credits =
        Stream.of(paid.split(" "))
            .map(each -> each.split("/"))
            .map(each -> new AidCredit(each[0], each[1], each[2], 1))
            .toList();
    AidRequest.AidHistory history =
        new AidRequest.AidHistory(
            new AidRequest.AidCurrency("EUR", 2),
            credits.stream()
                .map(each -> new AidRequest.AidPeriod(each.period(), 1, 1, 0))
                .distinct()
                .toList(),
            0);

    ListDifference difference =
        new AidComparison(
                period ->
                    new AidRequest.AidCreditList(
                        credits.stream().filter(each -> each.period().equals(period)).toList(),
                        List.of()),
                PERIOD,
                Stream.of(list.split(" ")).map(each -> preview(each, credits)).toList())
            .difference(history, isAdditional);

    assertEquals(
        kinds,
        difference.items().stream().map(each -> each.kind().name()).collect(Collectors.joining(" "))
            + (difference.isDoubtful() ? "?" : ""));
  }
}
