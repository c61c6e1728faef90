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
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Determines which top-ups in bank statements must still be credited. For each {@link
 * PaymentGroup}, the number of credits due is the number of payments minus the reversals and the
 * existing credits. Groups from earlier imports are examined too, because a new file can resolve an
 * earlier ambiguity.
 */
final class TopUpMatcher {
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
    groups.forEach(this::settle);
    for (BankLine each : reversals.unpaired()) {
      if (history.isCurrent(each)) {
        result.problem(
            ("%s: the bank has reversed a payment that the files do not identify; import"
                    + " the file with the original payment. If it was credited, the money is"
                    + " still with %s")
                .formatted(
                    history.describe(each),
                    each.subject().isEmpty() ? "the payer" : each.subject()));
      }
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
    List<CreditBooking> bookings =
        ledger.preview(all.stream().map(each -> index.credit(each.id(), each.line())).toList());
    for (int i = 0; i < all.size(); i++) {
      UncreditedPayment each = all.get(i);
      if (!bookings.get(i).isNew()) {
        open(each.group()).remove(each);
        recovered.merge(each.group(), 1, Integer::sum);
        identified.merge(payee(each.line()), 1, Integer::sum);
        credit(each);
      }
    }
  }

  private static String payee(BankLine line) {
    return line.subject() + " " + line.amount() + " " + line.currency();
  }

  private void settle(PaymentGroup group) {
    List<BankLine> reversed = reversals.of(group);
    List<UncreditedPayment> uncredited = open(group);
    List<ImportedBankLine> current = history.current(group);
    int due = Math.max(0, uncredited.size() - reversed.size());
    String groupDoubt = due == 0 ? null : doubt(group);
    int fresh = 0;
    for (int i = 0; i < due; i++) {
      UncreditedPayment each = uncredited.get(i);
      String doubt = groupDoubt == null ? doubt(group, each.line(), due - i) : groupDoubt;
      if (doubt == null) {
        credit(each);
        fresh++;
      } else if (!current.isEmpty()) {
        result.problem(
            "%s: %s. If it is new money, credit it with --to %s --amount %s --id %s"
                .formatted(
                    history.describe(each.line()),
                    doubt,
                    each.line().subject(),
                    each.line().amount().toPlainString(),
                    each.id()));
      }
    }
    for (int i = 0; i < reversed.size(); i++) {
      if (!current.isEmpty() || history.isCurrent(reversed.get(i))) {
        reportReversal(group, reversed.get(i), i < uncredited.size());
      }
    }
    List<ImportedBankLine> undecided =
        current.stream().filter(each -> group.isUndecided(each.line())).toList();
    for (ImportedBankLine each : undecided) {
      result.problem(
          ("%s: it may duplicate an equal payment of that day in another file. Read the"
                  + " camt.053 of that day to resolve this; if there is no camt.053 and the"
                  + " payment is new money, credit it with --to %s --amount %s --id %s")
              .formatted(
                  each.describe(),
                  each.line().subject(),
                  each.line().amount().toPlainString(),
                  group.id(firstUnused(group))));
    }
    // Recovered credits are counted when they are booked under their keys.
    int reported = fresh + undecided.size() + recovered.getOrDefault(group, 0);
    int withheld = uncredited.size() - fresh;
    result.countCreditedBefore(
        credited(group) + fresh == 0 ? 0 : Math.max(0, current.size() - reported - withheld));
  }

  private int firstUnused(PaymentGroup group) {
    int number = group.payments().size() + 1;
    while (index.has(group.id(number))) {
      number++;
    }
    return number;
  }

  private void reportReversal(PaymentGroup group, BankLine reversal, boolean isUncredited) {
    BankLine original = group.first();
    String pair =
        "%s: the bank has reversed it (%s)"
            .formatted(history.describe(original), history.describe(reversal));
    if (!isUncredited) {
      result.problem(
          "%s, but it was credited and is still with %s; ask the holder to pay it back"
              .formatted(pair, original.subject()));
    } else if (reversal.amount().compareTo(original.amount()) != 0) {
      result.problem(
          pair + " with a different amount; nothing is credited, so check the difference");
    } else {
      result.note(pair + ", so it is not credited.");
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
      return "a restore recovered an equal credit; re-import all bank files received since the"
          + " backup";
    }
    return null;
  }

  /**
   * Why a payment may not be new money; null if it certainly is.
   *
   * @param left the number of the group's due payments from this one on
   */
  private @Nullable String doubt(PaymentGroup group, BankLine line, int left) {
    List<BankLine> possible = reversals.possiblyOf(group);
    if (left <= possible.size()) {
      return "the bank may have reversed it (%s)".formatted(history.describe(possible.getFirst()));
    }
    if (left <= group.unprovenCount()) {
      return "another file has an equal payment that differs only in the bank's reference; import"
          + " a camt.053 that lists both";
    }
    BankLine manual =
        history
            .sameEntry(line, Kind.UNASSIGNED)
            .filter(each -> index.has(CreditIndex.manualId(each, 1)))
            .findFirst()
            .orElse(null);
    return manual == null
        ? null
        : "it may be the payment that was credited manually as "
            + ImportedBankLine.describe(manual);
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
