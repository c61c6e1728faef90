package io.meshpay.gateway.bank;

import io.meshpay.gateway.bank.LineIndex.Field;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Format;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.list.ShortHash;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A group of bank statement lines that describe equal payments, used to deduplicate payments across
 * files. Payments are equal if they have the same account, day, direction, amount and {@code
 * subject} (the MeshPay address or withdrawal that they name).
 *
 * <p>References cannot identify a payment, because banks reuse them and vary them between formats.
 * They are used only to count the group's payments: the count is the number of lines found that are
 * all distinct from each other. Apart from {@link #unprovenCount}, it is never too high, whichever
 * files are read in whichever order, and the day's camt.053 makes it exact.
 *
 * <p>The payments of a group are interchangeable and numbered from 1. A payment's idempotency key
 * consists of the group's id and this number, so it depends only on the bank's data and survives a
 * restore of the ledger.
 */
final class PaymentGroup {
  private static final int HASH_DIGITS = 24;

  /** How far weekends and holidays can move a booking day between two formats. */
  static final int SHIFT_DAYS_MAX = 5;

  private final String id;
  private final List<BankLine> lines;
  private final List<BankLine> payments;
  private final NavigableSet<Format> formats = new TreeSet<>();
  private final LineIndex index;
  private @Nullable Set<BankLine> counted;
  private int unprovenCount = -1;

  /**
   * @param lines in the order in which they were first read
   */
  PaymentGroup(List<BankLine> lines) {
    this.lines = lines;
    id = idOf(lines.getFirst());
    payments = distinct(lines, BankLineComparison::areDistinct, BankLineComparison.UNLESS_DISTINCT);
    index = new LineIndex(payments);
    lines.forEach(each -> formats.add(each.format()));
  }

  /** The id of a line's group. It is a part of idempotency keys and must never change. */
  static String idOf(BankLine line) {
    // The text of a reversal may be missing from one format.
    String subject = line.kind() == Kind.REVERSAL ? "" : line.subject();
    String contents =
        String.join(
            "\n",
            line.kind().name(),
            line.isCredit() ? "CRDT" : "DBIT",
            line.account(),
            line.currency(),
            line.amount().toPlainString(),
            subject);
    return Objects.toString(line.day(), "undated") + "/" + ShortHash.of(contents, HASH_DIGITS);
  }

  /** Extends the largest report of each format greedily, and takes the first largest result. */
  private static List<BankLine> distinct(
      List<BankLine> lines, BiPredicate<BankLine, BankLine> areDistinct, List<Field> otherwise) {
    Map<Format, List<BankLine>> seeds = new LinkedHashMap<>();
    lines.stream()
        .collect(Collectors.groupingBy(BankLine::report, LinkedHashMap::new, Collectors.toList()))
        .values()
        .forEach(each -> seeds.merge(each.getFirst().format(), each, PaymentGroup::larger));
    List<BankLine> best = List.of();
    for (List<BankLine> seed : seeds.values()) {
      List<BankLine> found = new ArrayList<>(seed);
      LineIndex index = new LineIndex(found);
      for (BankLine line : lines) {
        if (!line.report().equals(seed.getFirst().report())
            && index.candidates(line, otherwise).allMatch(each -> areDistinct.test(each, line))) {
          index.add(line);
        }
      }
      best = larger(best, found);
    }
    return best;
  }

  private static List<BankLine> larger(List<BankLine> first, List<BankLine> second) {
    return second.size() > first.size() ? second : first;
  }

  /** The id of the payment with this number, counted from 1. */
  String id(int number) {
    return id + "/" + number;
  }

  /** Whether an idempotency key has the id of one of its payments. */
  boolean isIn(String key) {
    return key.contains(id + "/");
  }

  List<BankLine> lines() {
    return lines;
  }

  /** How many of the payments differ from another only in the bank's reference in another file. */
  int unprovenCount() {
    if (unprovenCount < 0) {
      List<BankLine> proven =
          distinct(
              lines,
              BankLineComparison::areCertainlyDistinct,
              BankLineComparison.UNLESS_CERTAINLY_DISTINCT);
      unprovenCount = Math.max(0, payments.size() - proven.size());
    }
    return unprovenCount;
  }

  /** Whether only the bank's reference in another file tells a payment from an earlier one. */
  boolean isUnproven(BankLine payment) {
    return payments.subList(0, payments.indexOf(payment)).stream()
        .anyMatch(each -> !BankLineComparison.areCertainlyDistinct(each, payment));
  }

  /** One line for each payment. */
  List<BankLine> payments() {
    return payments;
  }

  /** A line for the values that all lines share. */
  BankLine first() {
    return lines.getFirst();
  }

  /** The booking day; the epoch if there is none. */
  LocalDate day() {
    return Objects.requireNonNullElse(first().day(), LocalDate.EPOCH);
  }

  /** The most authoritative format that has reported the group. */
  Format format() {
    return formats.last();
  }

  /** Whether a line may be a further payment that the count does not include. */
  boolean isUndecided(BankLine line) {
    if (line.format() == Format.STATEMENT || payments.size() == lines.size()) {
      return false;
    }
    counted = counted == null ? new HashSet<>(payments) : counted;
    List<Field> fields =
        format() == Format.STATEMENT
            ? BankLineComparison.UNLESS_DISTINCT
            : BankLineComparison.SHARED_REFERENCE;
    return !counted.contains(line)
        && index
            .candidates(line, fields)
            .noneMatch(each ->
                !BankLineComparison.areDistinct(each, line)
                    && (BankLineComparison.shareReference(each, line)
                        || (format() == Format.STATEMENT
                            && !BankLineComparison.haveOtherBankReferences(each, line))));
  }

  /**
   * Whether another group with the same amount and subject may hold the same payments, which
   * another format reported with another day or account number.
   */
  boolean mayRepeat(PaymentGroup other) {
    boolean shareFormat = !Collections.disjoint(formats, other.formats);
    if (shareFormat || !BankLineComparison.mayShareAccount(first(), other.first())) {
      return false;
    }
    // The more authoritative format is issued later, so it never has the earlier day by itself.
    long shiftDays =
        first().day() == null || other.first().day() == null
            ? 0
            : ChronoUnit.DAYS.between(day(), other.day())
                * Integer.signum(other.format().compareTo(format()));
    return Math.abs(shiftDays) <= SHIFT_DAYS_MAX
        && payments.stream()
            .anyMatch(a ->
                other
                    .index
                    .candidates(a, BankLineComparison.UNLESS_DISTINCT)
                    .anyMatch(b -> mayBeSame(a, b, shiftDays)));
  }

  private static boolean mayBeSame(BankLine one, BankLine other, long shiftDays) {
    if (BankLineComparison.areDistinct(one, other)) {
      return false;
    }
    return shiftDays == 0
        || BankLineComparison.shareBankReference(one, other)
        || (shiftDays > 0 && !BankLineComparison.haveOtherBankReferences(one, other));
  }
}
