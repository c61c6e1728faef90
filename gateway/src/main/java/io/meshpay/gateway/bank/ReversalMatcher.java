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
import java.util.Set;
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

  /** The positions of the incoming groups, by each value that can be evidence. */
  private final Map<String, List<Integer>> byClue = new HashMap<>();

  ReversalMatcher(BankHistory history) {
    List<PaymentGroup> incoming =
        Stream.of(Kind.TOP_UP, Kind.UNASSIGNED)
            .flatMap(kind -> history.groups(kind).stream())
            .toList();
    List<PaymentGroup> reversals = history.groups(Kind.REVERSAL);
    for (int i = 0; i < incoming.size() && !reversals.isEmpty(); i++) {
      for (String clue : clues(incoming.get(i).lines())) {
        byClue.computeIfAbsent(clue, _ -> new ArrayList<>()).add(i);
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
            .filter(
                each ->
                    each.equals(payment)
                        || (!BankLineComparison.areDistinct(each, payment)
                            && (group.payments().size() == 1
                                || BankLineComparison.shareReference(each, payment))))
            .toList();
    BankLine reversal = views.stream().filter(history::isCurrent).findFirst().orElse(payment);
    Stream<PaymentGroup> related =
        clues(views).stream()
            .flatMap(clue -> byClue.getOrDefault(clue, List.of()).stream())
            .distinct()
            .sorted()
            .map(incoming::get);
    List<PaymentGroup> candidates = candidates(related, views);
    if (candidates.stream().allMatch(each -> evidence(each, views) == 0)) {
      candidates = candidates(incoming.stream(), views);
    }
    int best = candidates.stream().mapToInt(each -> evidence(each, views)).max().orElse(0);
    List<PaymentGroup> likely =
        candidates.stream()
            .filter(each -> evidence(each, views) == best)
            .filter(
                each ->
                    best > 0
                        || ChronoUnit.DAYS.between(each.day(), group.day())
                            <= AMBIGUITY_WINDOW_DAYS)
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

  private List<PaymentGroup> candidates(Stream<PaymentGroup> groups, List<BankLine> views) {
    return groups
        .filter(each -> of(each).size() < each.payments().size())
        .filter(each -> views.stream().allMatch(view -> isCandidate(each, view)))
        .toList();
  }

  /** Returns the values that {@link #evidence} compares. */
  private static Set<String> clues(List<BankLine> lines) {
    return lines.stream()
        .flatMap(
            line ->
                Stream.of(
                    line.references().endToEndId(),
                    line.references().transactionId(),
                    line.references().uetr(),
                    line.references().entry(),
                    line.references().transaction(),
                    line.subject(),
                    line.partyAccount()))
        .filter(each -> !each.isEmpty())
        .map(each -> each.toUpperCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  private static boolean isCandidate(PaymentGroup group, BankLine reversal) {
    BankLine credit = group.first();
    if (!credit.currency().equals(reversal.currency())
        || !BankLineComparison.mayShareAccount(credit, reversal)
        || BankLineComparison.differ(credit.subject(), reversal.subject())
        || (reversal.day() != null && group.day().isAfter(reversal.day()))) {
      return false;
    }
    // A bank may deduct a fee from a recall. Then only a reference links the two.
    return credit.amount().compareTo(reversal.amount()) == 0
        || group.lines().stream()
            .anyMatch(each -> BankLineComparison.shareEndToEndReference(each, reversal));
  }

  private static int evidence(PaymentGroup group, List<BankLine> views) {
    return group.lines().stream()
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
