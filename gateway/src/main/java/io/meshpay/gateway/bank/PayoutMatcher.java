package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BankEntryResult;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Matches the payouts and returned payouts in imported bank statements to their withdrawals, and
 * records them in the ledger. Matching only reads.
 */
final class PayoutMatcher {
  private static final int PAGE_ROWS = 1_000;

  private final PrimaryLedger ledger;
  private final Committee committee;
  private final BankHistory history;
  private final Map<String, String> debtors;
  private final Reconciliation result;

  private record Match(BookedWithdrawal withdrawal, BankLine line, BankEntry entry) {}

  /** The certain entries of each withdrawal that the current files concern, oldest first. */
  private final Map<Long, List<Match>> matches = new LinkedHashMap<>();

  /**
   * @param debtors the account that each bank order debits
   */
  PayoutMatcher(
      PrimaryLedger ledger,
      Committee committee,
      BankHistory history,
      Map<String, String> debtors,
      Reconciliation result) {
    this.ledger = ledger;
    this.committee = committee;
    this.history = history;
    this.debtors = debtors;
    this.result = result;
  }

  /** Finds what is certain about the withdrawals in the current files, and lets the rest wait. */
  void match() throws LedgerException {
    // A withdrawal's earlier lines are included, because a new file can settle a doubt about them.
    Set<String> hashes =
        history.groups(Kind.PAYOUT).stream()
            .filter(each -> !history.current(each).isEmpty())
            .map(each -> each.first().subject())
            .collect(Collectors.toSet());
    List<PaymentGroup> groups =
        history.groups(Kind.PAYOUT).stream()
            .sorted(
                Comparator.comparing(PaymentGroup::day)
                    .thenComparing(each -> each.first().isCredit()))
            .toList();
    Map<String, List<BookedWithdrawal>> byHash = groups.isEmpty() ? Map.of() : byHash();
    Predicate<BankEntry> isBooked = ledger.payouts().bookedEntries();
    for (PaymentGroup group : groups) {
      List<BookedWithdrawal> found = byHash.getOrDefault(group.first().subject(), List.of());
      Map<Long, Integer> counts = new HashMap<>();
      for (BankLine line : group.payments()) {
        long number = numberOf(line, group);
        String key = group.id(counts.merge(number, 1, Integer::sum));
        BankEntry entry =
            new BankEntry(line.isCredit(), number, key, references(line, group), group.day());
        WaitReason doubt =
            found.size() != 1
                ? WaitReason.UNKNOWN_PAYOUT
                : isBooked.test(entry) ? null : doubt(found.getFirst(), group, line);
        if (doubt == null && hashes.contains(line.subject())) {
          matches
              .computeIfAbsent(found.getFirst().id(), _ -> new ArrayList<>())
              .add(new Match(found.getFirst(), line, entry));
        } else if (!isBooked.test(entry)) {
          history.entry(line).waitFor(doubt == null ? WaitReason.INTERRUPTED : doubt, "");
          if (doubt == WaitReason.UNDONE || doubt == WaitReason.OTHER_AMOUNT) {
            reportContradiction(line);
          }
        }
      }
    }
  }

  /** Returns the ids of the withdrawals that have entries to {@link #book}. */
  Set<Long> matched() {
    return matches.keySet();
  }

  /**
   * Books all matched entries of a withdrawal. Call it in a transaction, so that no bank order
   * follows from a return without the debit after it.
   *
   * @return whether any was new
   */
  boolean book(long withdrawalId, Reconciliation booked) throws LedgerException {
    boolean hasNew = false;
    String lastDebit = null;
    for (Match each : matches.getOrDefault(withdrawalId, List.of())) {
      hasNew |= book(each.withdrawal(), each.line(), each.entry(), booked);
      lastDebit = each.line().isCredit() ? lastDebit : history.describe(each.line());
    }
    if (lastDebit != null) {
      reportOverpayment(withdrawalId, lastDebit, booked);
    }
    return hasNew;
  }

  private Map<String, List<BookedWithdrawal>> byHash() throws LedgerException {
    Map<String, List<BookedWithdrawal>> byHash = new HashMap<>();
    for (List<BookedWithdrawal> page = ledger.withdrawals().after(0, PAGE_ROWS);
        !page.isEmpty();
        page = ledger.withdrawals().after(page.getLast().id(), PAGE_ROWS)) {
      for (BookedWithdrawal each : page) {
        for (String hash : PayoutEndToEndId.hashes(each.withdrawal())) {
          byHash.computeIfAbsent(hash, _ -> new ArrayList<>()).add(each);
        }
      }
    }
    return byHash;
  }

  /** The recipient knows the EndToEndId, and must not be paid again for sending back a cent. */
  private boolean hasAmount(BookedWithdrawal withdrawal, BankLine line) {
    Token token = committee.tokenBySymbol(withdrawal.withdrawal().token());
    return token != null
        && token.symbol().equals(line.currency())
        && BigDecimal.valueOf(withdrawal.withdrawal().amount(), token.decimals())
                .compareTo(line.amount())
            == 0;
  }

  /**
   * Returns why a line is not certainly the withdrawal's debit or return; null if it is. Chrgs and
   * AmtDtls are optional, and a charge may be deducted or booked apart, so a person confirms every
   * other amount.
   */
  private @Nullable WaitReason doubt(BookedWithdrawal withdrawal, PaymentGroup group, BankLine line)
      throws LedgerException {
    StatementEntry entry = history.entry(line);
    if (!mayPayFrom(line.account(), withdrawal)) {
      return WaitReason.OTHER_ACCOUNT;
    }
    if (history.hasEarlierDuplicate(group)
        || group.isUnproven(line)
        || history
            .twinBookings(line)
            .anyMatch(each -> !each.isUndone() && each.decision().choice().namesTransfer())) {
      return WaitReason.POSSIBLE_REPEAT;
    }
    if (!hasAmount(withdrawal, line)) {
      return WaitReason.OTHER_AMOUNT;
    }
    // Release 1.1.0 stored every credit with a payout's EndToEndId as its return.
    if (line.isCredit() && entry.lines.stream().noneMatch(BankLine::isReversal)) {
      return WaitReason.UNPROVEN_RETURN;
    }
    return entry.wasBooked() ? WaitReason.UNDONE : null;
  }

  /** A later file can supply the reference that the treasurer lacked, and prove a booking wrong. */
  private void reportContradiction(BankLine line) {
    StatementEntry entry = history.entry(line);
    BankBooking booking = entry.booking();
    String named = line.references().endToEndId();
    if (booking != null
        && history.isCurrent(line)
        && entry.line().kind() != Kind.PAYOUT
        && !booking.decision().subject().equals(named)) {
      result.problem(
          "%s: the bank says that it belongs to transfer %s, but it was booked otherwise; undo that booking"
              .formatted(history.describe(line), named));
    }
  }

  /** The recipient's statement has the same EndToEndId, with debits and credits swapped. */
  private boolean mayPayFrom(String account, BookedWithdrawal withdrawal) throws LedgerException {
    List<String> ordered =
        ledger.payouts().of(withdrawal.id()).stream()
            .map(each -> debtors.get(each.bankOrder()))
            .filter(Objects::nonNull)
            .toList();
    BankRecipient recipient = BankRecipient.find(withdrawal.withdrawal().recipient());
    return ordered.isEmpty()
        ? recipient == null || !recipient.iban().equals(account)
        : ordered.contains(account) || !BankLineComparison.isIban(account);
  }

  private boolean book(
      BookedWithdrawal withdrawal, BankLine line, BankEntry entry, Reconciliation booked)
      throws LedgerException {
    String description = history.describe(line);
    BankEntryResult outcome = ledger.payouts().book(withdrawal.id(), entry);
    switch (outcome) {
      case PAID -> booked.markPaid(withdrawal);
      case OWED_AGAIN -> reportReturn(withdrawal, description, booked);
      case ASSUMED ->
          booked.problem(
              "%s: the bank has paid withdrawal %d, which was already marked as paid %s; if that was another payment, it was paid twice, so recall one"
                  .formatted(description, withdrawal.id(), describe(withdrawal.reference())));
      case NOT_OWED ->
          booked.problem(
              "%s: the bank has paid withdrawal %d, which is %s; recall the payment if it is not owed"
                  .formatted(description, withdrawal.id(), withdrawal.state().text()));
      case RECORDED -> {
        if (line.isCredit()) {
          noteManualPayout(withdrawal, description, booked);
        }
      }
      case KNOWN -> {}
    }
    return outcome != BankEntryResult.KNOWN;
  }

  /** A line that an earlier version stored may lack the EndToEndId that a later copy of it has. */
  private static long numberOf(BankLine line, PaymentGroup group) {
    return copies(line, group)
        .mapToLong(each -> PayoutEndToEndId.numberIn(each.references().endToEndId()))
        .filter(each -> each > 0)
        .findFirst()
        .orElse(0);
  }

  private static List<String> references(BankLine line, PaymentGroup group) {
    String shown =
        line.reference().substring(0, Math.min(line.reference().length(), Credit.TEXT_MAX));
    return Stream.concat(
            Stream.of(shown),
            copies(line, group)
                .map(BankLine::references)
                .flatMap(each -> Stream.of(each.entry(), each.transaction(), each.endToEndId())))
        .toList();
  }

  /** Returns a line, and then those of other files that may describe the same payment. */
  private static Stream<BankLine> copies(BankLine line, PaymentGroup group) {
    return Stream.concat(
        Stream.of(line),
        group.lines().stream().filter(each -> !BankLineComparison.areDistinct(each, line)));
  }

  private void reportReturn(BookedWithdrawal withdrawal, String description, Reconciliation booked)
      throws LedgerException {
    booked.markReturned(withdrawal);
    if (Objects.requireNonNull(ledger.withdrawals().find(withdrawal.id())).state()
        == BookedWithdrawal.State.HELD) {
      booked.note(
          "%s: withdrawal %d is on hold, because another transfer may have paid it. Check the bank account, and then record it as paid or release it."
              .formatted(description, withdrawal.id()));
    }
  }

  /** The manual record may refer to the returned transfer, which leaves the recipient unpaid. */
  private void noteManualPayout(
      BookedWithdrawal withdrawal, String description, Reconciliation booked)
      throws LedgerException {
    Payout live = ledger.payouts().live(withdrawal.id());
    if (live != null && live.number() == 0 && live.payer().channel() == Channel.BANK) {
      booked.note(
          "%s: withdrawal %d stays paid, because another transfer was recorded %s. If that was the returned one, mark it as failed."
              .formatted(description, withdrawal.id(), describe(live.payer().reference())));
    }
  }

  /** Runs last, because a return in the same files may have undone an overpayment. */
  private void reportOverpayment(long id, String description, Reconciliation booked)
      throws LedgerException {
    List<Payout> attempts = ledger.payouts().of(id);
    Payout live = attempts.stream().filter(Payout::isLive).findAny().orElse(null);
    if (live == null || attempts.stream().allMatch(each -> each.postedOverpayments() == 0)) {
      return;
    }
    if (live.state() == Payout.State.OPEN) {
      booked.problem(
          "%s: the bank has paid withdrawal %d, although that transfer was replaced by one in order %s. If it has come back, import or book its return. If not, and the bank has not executed that order, cancel that transfer there and replace it here; otherwise recall one payment"
              .formatted(description, id, live.bankOrder()));
    } else if (live.postedPayouts() > 0) {
      List<String> references =
          Stream.concat(
                  Stream.of(live.payer().reference()), ledger.payouts().bankReferences(id).stream())
              .filter(each -> !each.isEmpty())
              .distinct()
              .toList();
      booked.problem(
          "%s: withdrawal %d was paid twice (references: %s); if one has come back, import or book its return, and otherwise ask the bank to recall one payment"
              .formatted(description, id, String.join(", ", references)));
    }
  }

  private static String describe(String reference) {
    return reference.isEmpty() ? "without a reference" : "with reference " + reference;
  }
}
