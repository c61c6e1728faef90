package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries that may be the same payment as another, without comparing all pairs of one
 * amount. Thousands of ticket sales have a few origins, and most pairs of origins rule a repeat
 * out.
 */
final class RepeatIndex {
  /** The day of some entries, and the reports that list them. */
  private record Origin(@Nullable LocalDate day, Set<String> reports, Set<Format> formats) {
    static Origin of(StatementEntry entry) {
      return new Origin(
          entry.line().day(),
          entry.lines.stream().map(BankLine::report).collect(Collectors.toSet()),
          entry.lines.stream().map(BankLine::format).collect(Collectors.toSet()));
    }

    /** No report lists a payment twice, and only another format can move it to another day. */
    boolean mayRepeat(Origin other) {
      long days =
          day == null || other.day == null
              ? 0
              : Math.abs(day.toEpochDay() - other.day.toEpochDay());
      return days <= PaymentGroup.SHIFT_DAYS_MAX
          && (days == 0 || Collections.disjoint(formats, other.formats))
          && Collections.disjoint(reports, other.reports);
    }
  }

  private final Map<String, Map<Origin, LineIndex>> byAmount = new HashMap<>();
  private final Function<BankLine, StatementEntry> entryOf;

  RepeatIndex(List<StatementEntry> entries, Function<BankLine, StatementEntry> entryOf) {
    this.entryOf = entryOf;
    for (StatementEntry each : entries) {
      byAmount
          .computeIfAbsent(BankHistory.amountOf(each.line()), _ -> new LinkedHashMap<>())
          .computeIfAbsent(Origin.of(each), _ -> new LineIndex(new ArrayList<>()))
          .add(each.line());
    }
  }

  Stream<StatementEntry> of(StatementEntry entry) {
    Origin own = Origin.of(entry);
    return byAmount.getOrDefault(BankHistory.amountOf(entry.line()), Map.of()).entrySet().stream()
        .filter(each -> own.mayRepeat(each.getKey()))
        .flatMap(each ->
            each.getValue().candidates(entry.line(), BankLineComparison.UNLESS_CERTAINLY_DISTINCT))
        .map(entryOf)
        .filter(entry::mayRepeat);
  }
}
