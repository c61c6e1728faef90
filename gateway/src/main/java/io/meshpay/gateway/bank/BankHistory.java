package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory index of all bank statement lines ever imported. Groups equal payments, and tracks
 * which lines are in the files of the current import.
 */
final class BankHistory {
  /** A test for two lines, and the fields in which they then match. */
  private record Evidence(BiPredicate<BankLine, BankLine> isSame, List<LineIndex.Field> fields) {}

  /** What makes two lines one payment if nothing tells them apart, the best evidence first. */
  private static final List<Evidence> SAME_PAYMENT =
      List.of(
          new Evidence(
              (a, b) ->
                  a.kind() == b.kind() && BankLineComparison.agree(a.legacyId(), b.legacyId()),
              BankLineComparison.unlessDistinct(false, each -> List.of(each.legacyId()))),
          new Evidence(
              (a, b) -> a.kind() == b.kind() && BankLineComparison.shareReference(a, b),
              BankLineComparison.SHARED_REFERENCE),
          new Evidence(BankLineComparison::shareReference, BankLineComparison.SHARED_REFERENCE),
          new Evidence(
              (a, b) ->
                  a.kind() == b.kind() && !BankLineComparison.differ(a.partyName(), b.partyName()),
              BankLineComparison.unlessDistinct(true, each -> List.of(each.partyName()))));

  /** What the lines of one format have in common if they may describe one entry. */
  private record EntryKey(
      Kind kind,
      Format format,
      boolean isInBatch,
      @Nullable LocalDate day,
      boolean isCredit,
      String currency,
      BigDecimal entryAmount) {
    EntryKey(BankLine line, Kind kind, Format format, boolean isInBatch) {
      this(
          kind,
          format,
          isInBatch,
          line.day(),
          line.isCredit(),
          line.currency(),
          line.entryAmount());
    }
  }

  private final Map<String, StatementEntry> byLine = new LinkedHashMap<>();
  private final Map<String, List<StatementEntry>> byAmountAndDay = new HashMap<>();
  private final RepeatIndex repeats;
  private final Set<String> accounts = new HashSet<>();
  private final boolean hasBookings;
  private final boolean hasBatches;
  private final List<PaymentGroup> groups;
  private final Map<String, List<ImportedBankLine>> current;
  private final Map<String, List<PaymentGroup>> series;
  private final Map<EntryKey, LineIndex> entries = new HashMap<>();

  /**
   * @param lines all lines, the current ones included, in the order in which they were first read
   */
  BankHistory(
      Collection<BankLine> lines, List<ImportedBankLine> movements, List<BankBooking> bookings) {
    groups =
        lines.stream()
            .collect(
                Collectors.groupingBy(PaymentGroup::idOf, LinkedHashMap::new, Collectors.toList()))
            .values()
            .stream()
            .map(PaymentGroup::new)
            .toList();
    current = movements.stream().collect(Collectors.groupingBy(each -> each.line().key()));
    series = groups.stream().collect(Collectors.groupingBy(each -> seriesOf(each.first())));
    Set<BankLine> undecided = new HashSet<>();
    groups(Kind.TOP_UP)
        .forEach(
            group -> group.lines().stream().filter(group::isUndecided).forEach(undecided::add));
    Map<String, List<BankLine>> equalInReport = new LinkedHashMap<>();
    for (BankLine each : lines) {
      accounts.add(each.account());
      entries
          .computeIfAbsent(
              new EntryKey(each, each.kind(), each.format(), each.isInBatch()),
              _ -> new LineIndex(new ArrayList<>()))
          .add(each);
      // A report's ordinary debits may have been stored long after its other lines.
      String key = each.report() + each.day() + (each.kind() == Kind.DEBIT) + amountOf(each);
      equalInReport.computeIfAbsent(key, _ -> new ArrayList<>()).add(each);
    }
    equalInReport.values().forEach(each -> join(each, undecided));
    repeats = new RepeatIndex(entries(), this::entry);
    assignCreditKeys(lines);
    EntryParts parts = new EntryParts();
    for (BankBooking each : bookings) {
      StatementEntry entry =
          Objects.requireNonNullElseGet(
              byLine.get(each.line()), () -> parts.byLine.get(each.line()));
      entry.bookings.add(each);
      if (each.decision().choice() == BankBooking.Choice.SPLIT) {
        parts.add(entry, each);
      }
    }
    hasBatches = lines.stream().anyMatch(BankLine::isInBatch);
    hasBookings = !bookings.isEmpty();
  }

  /**
   * Adds the equal lines of one report to the entries of earlier reports, or begins new entries.
   */
  private void join(List<BankLine> lines, Set<BankLine> undecided) {
    BankLine first = lines.getFirst();
    List<StatementEntry> equal =
        byAmountAndDay.computeIfAbsent(amountOf(first) + first.day(), _ -> new ArrayList<>());
    LineIndex earlier =
        new LineIndex(
            equal.stream()
                .filter(each ->
                    each.line().account().equals(first.account())
                        && !undecided.contains(each.line()))
                .flatMap(each -> each.lines.stream())
                .toList());
    Set<StatementEntry> taken = new HashSet<>();
    for (Evidence evidence : equal.isEmpty() ? List.<Evidence>of() : SAME_PAYMENT) {
      for (BankLine line : lines) {
        if (byLine.containsKey(line.key()) || undecided.contains(line)) {
          continue;
        }
        BankLine same =
            earlier.first(
                line,
                evidence.fields(),
                each -> taken.contains(entry(each)),
                each ->
                    evidence.isSame().test(each, line)
                        && entry(each).lines.stream()
                            .noneMatch(other -> BankLineComparison.areDistinct(line, other)));
        if (same != null) {
          byLine.put(line.key(), entry(same));
          taken.add(entry(same));
        }
      }
    }
    for (BankLine line : lines) {
      if (byLine.putIfAbsent(line.key(), new StatementEntry()) == null) {
        equal.add(entry(line));
      }
      entry(line).lines.add(line);
    }
  }

  /**
   * The keys are those that release 1.1.0 advised for {@code --id}, but no two entries share one.
   */
  private void assignCreditKeys(Collection<BankLine> lines) {
    Map<String, Integer> occurrences = new HashMap<>();
    Map<String, StatementEntry> owners = new HashMap<>();
    for (BankLine line : lines.stream().filter(BankLine::isCredit).toList()) {
      String prefix = CreditIndex.manualKeyPrefix(line);
      int number = occurrences.merge(line.report() + prefix, 1, Integer::sum);
      while (!owners.computeIfAbsent(prefix + number, _ -> entry(line)).equals(entry(line))) {
        number++;
      }
      entry(line).creditKeys.add(prefix + number);
    }
  }

  static String amountOf(BankLine line) {
    return line.signedAmount() + " " + line.currency();
  }

  StatementEntry entry(BankLine line) {
    return Objects.requireNonNull(byLine.get(line.key()));
  }

  /** Returns all whole entries, in the order in which they were first read. */
  List<StatementEntry> entries() {
    return byLine.values().stream().distinct().toList();
  }

  /** Returns the entries that may be the same money: copies of it, its batch, or its parts. */
  Stream<StatementEntry> twins(StatementEntry entry) {
    return Stream.concat(repeats.of(entry), batchOrParts(entry.line()).map(this::entry));
  }

  /** Returns the bookings of a line's {@link #twins}, and of their parts. */
  Stream<BankBooking> twinBookings(BankLine line) {
    return hasBookings
        ? twins(entry(line)).flatMap(StatementEntry::family).flatMap(each -> each.bookings.stream())
        : Stream.empty();
  }

  /** Whether the other party is an account whose statement has been imported too. */
  boolean isOwnTransfer(BankLine line) {
    return !line.partyAccount().isEmpty() && accounts.contains(line.partyAccount());
  }

  /** Whether a top-up has been passed on to another account, with the same address. */
  boolean isForwarded(PaymentGroup group) {
    return series(group).stream()
        .flatMap(each -> each.lines().stream())
        .anyMatch(each -> BankLineComparison.agree(each.partyAccount(), group.first().account()));
  }

  private static String seriesOf(BankLine line) {
    String subject = line.kind() == Kind.REVERSAL ? "" : line.subject();
    return "%s %s %s %s %s"
        .formatted(line.kind(), line.isCredit(), line.currency(), line.amount(), subject);
  }

  /** Returns the groups of one kind, in the order in which they were first read. */
  List<PaymentGroup> groups(Kind kind) {
    return groups.stream().filter(each -> each.first().kind() == kind).toList();
  }

  /** Returns the group's lines that are in the files of the current import. */
  List<ImportedBankLine> current(PaymentGroup group) {
    return group.lines().stream()
        .flatMap(each -> current.getOrDefault(each.key(), List.of()).stream())
        .toList();
  }

  boolean isCurrent(BankLine line) {
    return current.containsKey(line.key());
  }

  /** Returns the position of a line in its file, for use in messages. */
  String location(BankLine line) {
    List<ImportedBankLine> movements = current.get(line.key());
    return movements == null ? "an earlier file" : movements.getFirst().location();
  }

  String describe(BankLine line) {
    return location(line) + ": " + ImportedBankLine.describe(line);
  }

  /**
   * Returns the other groups that may contain the same payments: see {@link
   * PaymentGroup#mayRepeat}.
   */
  List<PaymentGroup> possibleDuplicates(PaymentGroup group) {
    return series(group).stream().filter(group::mayRepeat).toList();
  }

  /** Whether a group that was read earlier may hold the same payments. */
  boolean hasEarlierDuplicate(PaymentGroup group) {
    List<PaymentGroup> all = series(group);
    return all.subList(0, all.indexOf(group)).stream().anyMatch(group::mayRepeat);
  }

  private List<PaymentGroup> series(PaymentGroup group) {
    return series.getOrDefault(seriesOf(group.first()), List.of());
  }

  /**
   * Returns the lines of other formats that may describe the same entry, with more or fewer
   * details.
   */
  Stream<BankLine> sameEntry(BankLine line, Kind kind) {
    return Stream.concat(sameEntry(line, kind, false), sameEntry(line, kind, true));
  }

  /** Returns the lines of other formats that may be a line's whole batch, or its parts. */
  Stream<BankLine> batchOrParts(BankLine line) {
    return hasBatches
        ? Stream.of(Kind.values()).flatMap(kind -> sameEntry(line, kind, !line.isInBatch()))
        : Stream.empty();
  }

  private Stream<BankLine> sameEntry(BankLine line, Kind kind, boolean isInBatch) {
    return Stream.of(Format.values())
        .filter(format -> format != line.format())
        .flatMap(
            format -> Stream.ofNullable(entries.get(new EntryKey(line, kind, format, isInBatch))))
        .flatMap(each -> each.candidates(line, BankLineComparison.UNLESS_DISTINCT))
        .filter(each -> BankLineComparison.mayShareAccount(each, line))
        .filter(each -> !BankLineComparison.areDistinct(each, line));
  }
}
