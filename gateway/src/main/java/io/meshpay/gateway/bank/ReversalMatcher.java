package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pairs bank reversals, recalls and returns with the incoming payments that they undo. The pairing
 * covers all files ever imported, so the import order does not matter.
 */
final class ReversalMatcher {
  /**
   * How many days back a reversal without identifying data may apply to payments of the same
   * amount.
   */
  private static final int AMBIGUITY_WINDOW_DAYS = 14;

  private static final int SAME_END_TO_END_REFERENCE = 8;
  private static final int SAME_BANK_REFERENCE = 4;
  private static final int SAME_ADDRESS = 2;
  private static final int SAME_PAYER = 1;

  private final Map<PaymentGroup, List<BankLine>> certain = new HashMap<>();
  private final Map<PaymentGroup, List<BankLine>> possible = new HashMap<>();
  private final List<BankLine> unpaired = new ArrayList<>();

  /** The incoming lines, by each value that can be evidence. */
  private final Map<String, List<Incoming>> byClue = new HashMap<>();

  /** The order in which the groups were read decides a tie. */
  private final Map<PaymentGroup, Integer> positions = new HashMap<>();

  private record Incoming(PaymentGroup group, BankLine line) {}

  ReversalMatcher(BankHistory history) {
    List<PaymentGroup> incoming =
        Stream.of(Kind.TOP_UP, Kind.UNASSIGNED)
            .flatMap(kind -> history.groups(kind).stream())
            .toList();
    List<PaymentGroup> reversals = history.groups(Kind.REVERSAL);
    for (PaymentGroup group : reversals.isEmpty() ? List.<PaymentGroup>of() : incoming) {
      positions.put(group, positions.size());
      for (BankLine line : group.lines()) {
        Incoming indexed = new Incoming(group, line);
        clues(line)
            .forEach(clue -> byClue.computeIfAbsent(clue, _ -> new ArrayList<>()).add(indexed));
      }
    }
    reversals.stream()
        .filter(each -> !history.hasEarlierDuplicate(each))
        .sorted(Comparator.comparing(PaymentGroup::day))
        .forEach(group -> group.payments().forEach(each -> pair(group, each, incoming, history)));
  }

  /** The reversals that take back payments of a group. */
  List<BankLine> of(PaymentGroup group) {
    return certain.getOrDefault(group, List.of());
  }

  /** The unpaired reversals that may take back payments of a group. */
  List<BankLine> possiblyOf(PaymentGroup group) {
    return possible.getOrDefault(group, List.of());
  }

  /** The reversals whose original is unknown or ambiguous. */
  List<BankLine> unpaired() {
    return unpaired;
  }

  private void pair(
      PaymentGroup group, BankLine payment, List<PaymentGroup> incoming, BankHistory history) {
    // Other formats may say more about the same reversal, and messages refer to the current file.
    List<BankLine> views =
        group.lines().stream()
            .filter(each ->
                each.equals(payment)
                    || (!BankLineComparison.areDistinct(each, payment)
                        && (group.payments().size() == 1
                            || BankLineComparison.shareReference(each, payment))))
            .toList();
    BankLine reversal = views.stream().filter(history::isCurrent).findFirst().orElse(payment);
    // Only these lines can be evidence, and a group may have thousands.
    Map<PaymentGroup, List<BankLine>> related =
        views.stream()
            .flatMap(ReversalMatcher::clues)
            .distinct()
            .flatMap(clue -> byClue.getOrDefault(clue, List.of()).stream())
            .collect(
                Collectors.groupingBy(
                    Incoming::group, Collectors.mapping(Incoming::line, Collectors.toList())));
    Function<PaymentGroup, List<BankLine>> lines = each -> related.getOrDefault(each, List.of());
    Predicate<PaymentGroup> fits =
        each ->
            of(each).size() < each.payments().size()
                && views.stream().allMatch(view -> isCandidate(each, lines.apply(each), view));
    int best =
        related.keySet().stream()
            .filter(fits)
            .mapToInt(each -> evidence(lines.apply(each), views))
            .max()
            .orElse(0);
    List<PaymentGroup> likely =
        (best == 0
                ? incoming.stream()
                : related.keySet().stream()
                    .sorted(Comparator.comparing(each -> positions.getOrDefault(each, 0))))
            .filter(fits)
            .filter(each -> evidence(lines.apply(each), views) == best)
            .filter(each ->
                best > 0
                    || ChronoUnit.DAYS.between(each.day(), group.day()) <= AMBIGUITY_WINDOW_DAYS)
            .toList();
    // A line without an address may be another format's view of a line with one.
    List<PaymentGroup> topUps =
        likely.stream().filter(each -> each.first().kind() == Kind.TOP_UP).toList();
    if (best > 0 && topUps.stream().map(each -> each.first().subject()).distinct().count() <= 1) {
      PaymentGroup latest =
          (topUps.isEmpty() ? likely : topUps)
              .stream().max(Comparator.comparing(PaymentGroup::day)).orElseThrow();
      certain.computeIfAbsent(latest, _ -> new ArrayList<>()).add(reversal);
    } else {
      unpaired.add(reversal);
      likely.forEach(each -> possible.computeIfAbsent(each, _ -> new ArrayList<>()).add(reversal));
    }
  }

  /** Returns the values that {@link #evidence} compares. */
  private static Stream<String> clues(BankLine line) {
    BankLine.References references = line.references();
    return Stream.of(
            references.endToEndId(),
            references.transactionId(),
            references.uetr(),
            references.entry(),
            references.transaction(),
            line.subject(),
            line.partyAccount())
        .filter(each -> !each.isEmpty())
        .map(each -> each.toUpperCase(Locale.ROOT));
  }

  private static boolean isCandidate(
      PaymentGroup group, List<BankLine> related, BankLine reversal) {
    BankLine credit = group.first();
    if (!credit.currency().equals(reversal.currency())
        || !BankLineComparison.mayShareAccount(credit, reversal)
        || BankLineComparison.differ(credit.subject(), reversal.subject())
        || (reversal.day() != null && group.day().isAfter(reversal.day()))) {
      return false;
    }
    // A bank may deduct a fee from a recall. Then only a reference links the two.
    return credit.amount().compareTo(reversal.amount()) == 0
        || related.stream()
            .anyMatch(each -> BankLineComparison.shareEndToEndReference(each, reversal));
  }

  private static int evidence(List<BankLine> related, List<BankLine> views) {
    return related.stream()
        .flatMapToInt(credit -> views.stream().mapToInt(each -> evidence(credit, each)))
        .max()
        .orElse(0);
  }

  private static int evidence(BankLine credit, BankLine reversal) {
    // Bank references may start again every day.
    boolean isSameDay = credit.day() != null && credit.day().equals(reversal.day());
    int evidence =
        (BankLineComparison.shareEndToEndReference(credit, reversal)
                ? SAME_END_TO_END_REFERENCE
                : 0)
            + (isSameDay && BankLineComparison.shareBankReference(credit, reversal)
                ? SAME_BANK_REFERENCE
                : 0)
            + (BankLineComparison.agree(credit.subject(), reversal.subject()) ? SAME_ADDRESS : 0)
            + (BankLineComparison.agree(credit.partyAccount(), reversal.partyAccount())
                ? SAME_PAYER
                : 0);
    // On equal evidence, the payment with the same amount wins.
    return evidence > 0 && credit.amount().compareTo(reversal.amount()) == 0
        ? 2 * evidence + 1
        : 2 * evidence;
  }
}
