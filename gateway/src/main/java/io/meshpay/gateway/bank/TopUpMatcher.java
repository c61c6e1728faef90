package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.list.CreditLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines which top-ups in bank statements must still be credited. For each {@link
 * PaymentGroup}, the number of credits due is the number of payments minus the reversals and the
 * existing credits. Groups from earlier imports are examined too, because a new file can resolve an
 * earlier ambiguity.
 */
final class TopUpMatcher {
  private static final int PAGE_CREDITS = 200;
  private static final String RECOVERED =
      "a restore recovered an equal credit; re-import all bank files received since the backup";

  /** A payment for which the ledger has no credit. */
  private record UncreditedPayment(PaymentGroup group, String id, BankLine line) {}

  private final BankHistory history;
  private final ReversalMatcher reversals;
  private final CreditIndex index;
  private final Reconciliation result;
  private final Map<PaymentGroup, List<UncreditedPayment>> open = new HashMap<>();

  /** How many recovered credits the files identify, by address and amount. */
  private final Map<String, Integer> identified = new HashMap<>();

  private final Map<PaymentGroup, Integer> recovered = new HashMap<>();

  TopUpMatcher(
      BankHistory history, ReversalMatcher reversals, CreditIndex index, Reconciliation result) {
    this.history = history;
    this.reversals = reversals;
    this.index = index;
    this.result = result;
  }

  void match(PrimaryLedger ledger) throws LedgerException {
    List<PaymentGroup> groups = history.groups(Kind.TOP_UP);
    groups.forEach(each -> open.put(each, findOpen(each)));
    findRecovered(groups, ledger);
    if (index.hasRecovered()) {
      findLostTopUps(groups);
    }
    groups.forEach(this::settle);
    for (BankLine each : reversals.unpaired()) {
      String holder = each.subject().isEmpty() ? "the payer" : each.subject();
      history
          .entry(each)
          .waitFor(
              WaitReason.REVERSAL,
              "the bank has reversed a payment that the files do not identify. If it was credited, the money is still with "
                  + holder);
    }
  }

  private List<UncreditedPayment> open(PaymentGroup group) {
    return open.getOrDefault(group, List.of());
  }

  private int credited(PaymentGroup group) {
    return group.payments().size() - open(group).size();
  }

  private List<UncreditedPayment> findOpen(PaymentGroup group) {
    List<UncreditedPayment> found = new ArrayList<>();
    for (int number = 1; number <= group.payments().size(); number++) {
      if (!index.has(group.id(number))) {
        found.add(new UncreditedPayment(group, group.id(number), group.payments().get(number - 1)));
      }
    }
    // Credits booked under other keys take the highest numbers, so the group's own keys always
    // start at 1.
    for (BankLine line : group.lines()) {
      if (!found.isEmpty() && index.claim(line)) {
        found.removeLast();
      }
    }
    return found;
  }

  /** After a restore, only booking a key shows whether the mesh has paid it already. */
  private void findRecovered(List<PaymentGroup> groups, PrimaryLedger ledger)
      throws LedgerException {
    List<UncreditedPayment> all = groups.stream().flatMap(each -> open(each).stream()).toList();
    List<Credit> credits = all.stream().map(each -> index.credit(each.id(), each.line())).toList();
    // A recovered credit matches once in a preview, so the payments of its address share a page.
    Map<Object, List<Credit>> pages =
        IntStream.range(0, credits.size())
            .boxed()
            .collect(
                Collectors.groupingBy(
                    i ->
                        index.hasRecovered(credits.get(i).account())
                            ? credits.get(i).account()
                            : (Object) (i / PAGE_CREDITS),
                    Collectors.mapping(credits::get, Collectors.toList())));
    Set<String> paid = new HashSet<>();
    for (List<Credit> page : pages.values()) {
      for (CreditBooking each : ledger.preview(page)) {
        if (!each.isNew()) {
          paid.add(each.credit().requestId());
        }
      }
    }
    for (UncreditedPayment each : all) {
      if (paid.contains(CreditIndex.BANK + each.id())) {
        open(each.group()).remove(each);
        recovered.merge(each.group(), 1, Integer::sum);
        identified.merge(payee(each.line()), 1, Integer::sum);
        credit(each);
      }
    }
  }

  /**
   * Finds the manual top-ups that a restore has recovered. Only their keys identify them, because
   * the treasurer may have chosen another address than the one in the files.
   */
  private void findLostTopUps(List<PaymentGroup> groups) {
    for (StatementEntry each : history.entries()) {
      each.hasLostTopUp = each.creditKeys.stream().anyMatch(index::isRecovered);
      if (each.hasLostTopUp && each.has(Kind.TOP_UP)) {
        each.waitFor(WaitReason.POSSIBLE_REPEAT, RECOVERED);
      }
    }
    // The order of the files decides which of equal payments has which number, so any may claim it.
    for (PaymentGroup group : groups) {
      for (int number = 1; number <= group.lines().size(); number++) {
        String key = CreditIndex.MANUAL + group.id(number);
        if (index.isRecovered(key)) {
          for (BankLine line : group.lines()) {
            history.entry(line).creditKeys.add(key);
            history.entry(line).hasLostTopUp = true;
          }
        }
      }
    }
  }

  private static String payee(BankLine line) {
    return line.subject() + " " + line.amount() + " " + line.currency();
  }

  private void settle(PaymentGroup group) {
    List<UncreditedPayment> uncredited = open(group);
    List<StatementEntry> entries = group.payments().stream().map(history::entry).toList();
    // Equal payments are interchangeable, so the last undecided entries stand for the uncredited.
    List<StatementEntry> undecided = new ArrayList<>();
    int due = uncredited.size();
    for (StatementEntry each : entries) {
      if (!each.wasBooked() && !index.has(each) && each.reason == null) {
        undecided.add(each);
      } else if (each.bookings.stream().noneMatch(booking -> group.isIn(booking.link()))) {
        due--;
      }
    }
    due = Math.clamp(due, 0, undecided.size());
    for (BankLine each : reversals.of(group)) {
      settleReversal(group, each, due-- > 0 ? undecided.removeLast() : null);
    }
    String groupDoubt = due <= 0 ? null : doubt(group);
    boolean isForwarded = due > 0 && history.isForwarded(group);
    int fresh = 0;
    for (int i = 0; i < due; i++) {
      UncreditedPayment each = uncredited.get(i);
      StatementEntry entry = undecided.get(undecided.size() - due + i);
      String doubt = groupDoubt == null ? doubt(group, each.line(), due - i) : groupDoubt;
      String batch = CreditIndex.MANUAL;
      if (due - i <= reversals.possiblyOf(group).size()) {
        entry.waitFor(WaitReason.POSSIBLY_REVERSED, "");
      } else if (doubt != null) {
        entry.waitFor(WaitReason.POSSIBLE_REPEAT, doubt);
      } else if (history.isOwnTransfer(each.line()) || isForwarded) {
        entry.waitFor(WaitReason.OWN_TRANSFER, "");
      } else {
        entry.waitFor(WaitReason.INTERRUPTED, ""); // Until the caller has booked the credit.
        batch = CreditIndex.BANK;
        credit(each);
        fresh++;
      }
      entry.creditKeys.addFirst(batch + each.id());
    }
    // Recovered credits are counted when they are booked under their keys.
    List<ImportedBankLine> current = history.current(group);
    int counted = (int) current.stream().filter(each -> !group.isUndecided(each.line())).count();
    int before = counted - recovered.getOrDefault(group, 0) - uncredited.size();
    result.countCreditedBefore(credited(group) + fresh == 0 ? 0 : Math.max(0, before));
    settleUncounted(group);
  }

  /** Lets the lines wait that may be further payments, less those credited with {@code --id}. */
  private void settleUncounted(PaymentGroup group) {
    int unused = firstUnused(group);
    List<StatementEntry> entries =
        group.lines().stream().filter(group::isUndecided).map(history::entry).toList();
    long booked =
        entries.stream()
            .filter(each -> each.bookings.stream().anyMatch(booking -> group.isIn(booking.link())))
            .count();
    long credited = unused - group.payments().size() - 1 - booked;
    for (StatementEntry each : entries) {
      if (each.wasBooked() || credited-- <= 0) {
        each.waitFor(
            WaitReason.POSSIBLE_REPEAT,
            "it may duplicate an equal payment of that day in another file. Read the camt.053 of that day to resolve this");
        each.creditKeys.addFirst(CreditIndex.MANUAL + group.id(unused));
      }
    }
  }

  private int firstUnused(PaymentGroup group) {
    int number = group.payments().size() + 1;
    while (index.has(group.id(number))) {
      number++;
    }
    return number;
  }

  /**
   * @param uncredited the entry that the reversal cancels; null if all are credited or booked
   */
  private void settleReversal(
      PaymentGroup group, BankLine line, @Nullable StatementEntry uncredited) {
    StatementEntry reversal = history.entry(line);
    String pair = "the bank has reversed " + ImportedBankLine.describe(group.first());
    if (uncredited == null) {
      reversal.waitFor(
          WaitReason.REVERSAL,
          credited(group) == 0
              ? pair
              : "%s, but it was credited and is still with %s; ask the holder to pay it back"
                  .formatted(pair, group.first().subject()));
    } else if (line.amount().compareTo(group.first().amount()) != 0 || reversal.booking() != null) {
      reversal.waitFor(WaitReason.REVERSAL, pair + " with a different amount");
      uncredited.waitFor(WaitReason.POSSIBLY_REVERSED, "");
    } else {
      reversal.isMatched = true;
      if (history.isCurrent(line) || !history.current(group).isEmpty()) {
        result.note(history.location(line) + ": " + pair + ", so it is not credited.");
      }
    }
  }

  /** Why the payments of a group may have been credited under other keys; null if they were not. */
  private @Nullable String doubt(PaymentGroup group) {
    List<PaymentGroup> twins = history.possibleDuplicates(group);
    boolean isTwinCredited = twins.stream().anyMatch(each -> credited(each) > 0);
    if (isTwinCredited || history.hasEarlierDuplicate(group)) {
      return ("it may be the payment that another format reports as %s; import the camt.053 of"
              + " both days to resolve this")
          .formatted(ImportedBankLine.describe(twins.getFirst().first()));
    }
    if (group.lines().stream()
        .anyMatch(each -> each.format() == group.format() && index.mayBeLegacy(each))) {
      return "an earlier version of MeshPay credited an equal payment; re-import the camt.053"
          + " that contained that payment";
    }
    if (index.recovered(group.first()) > identified.getOrDefault(payee(group.first()), 0)) {
      return RECOVERED;
    }
    boolean mayBeLost =
        index.hasRecovered()
            && group.lines().stream()
                .map(history::entry)
                .flatMap(each -> Stream.concat(Stream.of(each), history.twins(each)))
                .anyMatch(each -> each.hasLostTopUp || index.hasLostPart(each));
    return mayBeLost ? RECOVERED : null;
  }

  /**
   * Why a payment may not be new money; null if it certainly is.
   *
   * @param left the number of the group's due payments from this one on
   */
  private @Nullable String doubt(PaymentGroup group, BankLine line, int left) {

    if (left <= group.unprovenCount()) {
      return "another file has an equal payment that differs only in the bank's reference; import"
          + " a camt.053 that lists both";
    }
    boolean mayBeManual =
        history.twinBookings(line).findAny().isPresent()
            || history.sameEntry(line, Kind.UNASSIGNED).map(history::entry).anyMatch(index::has);
    return mayBeManual ? "it may be a payment of another file that was credited manually" : null;
  }

  private void credit(UncreditedPayment payment) {
    Credit credit = index.credit(payment.id(), payment.line());
    result.credit(
        new CreditLine(
            history.location(payment.line()),
            payment.id(),
            credit.name(),
            "",
            credit.account(),
            credit.token(),
            credit.amount()));
  }
}
