package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankEntry;
import io.meshpay.gateway.ledger.BankEntryResult;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Matches the payouts and returned payouts in imported bank statements to their withdrawals, and
 * records them in the ledger.
 */
final class PayoutMatcher {
  private static final int PAGE_ROWS = 1_000;

  private record Match(BookedWithdrawal withdrawal, BankEntry entry, String description) {}

  private final WithdrawalRepository withdrawals;
  private final Committee committee;
  private final boolean isDryRun;
  private final Reconciliation result;
  private final List<Match> payments = new ArrayList<>();

  /** The payments that a dry run would have booked, since its previews do not see each other. */
  private final Map<Long, List<Match>> previewed = new HashMap<>();

  PayoutMatcher(
      WithdrawalRepository withdrawals,
      Committee committee,
      boolean isDryRun,
      Reconciliation result) {
    this.withdrawals = withdrawals;
    this.committee = committee;
    this.isDryRun = isDryRun;
    this.result = result;
  }

  void match(BankHistory history) throws LedgerException {
    // A withdrawal's earlier lines are included, because a new file can settle a doubt about them.
    Set<String> hashes =
        history.groups(Kind.PAYOUT).stream()
            .filter(each -> !history.current(each).isEmpty())
            .map(each -> each.first().subject())
            .collect(Collectors.toSet());
    List<PaymentGroup> groups =
        history.groups(Kind.PAYOUT).stream()
            .filter(each -> hashes.contains(each.first().subject()))
            .sorted(
                Comparator.comparing(PaymentGroup::day)
                    .thenComparing(each -> each.first().isCredit()))
            .toList();
    Map<String, List<BookedWithdrawal>> byHash = groups.isEmpty() ? Map.of() : byHash();
    for (PaymentGroup group : groups) {
      List<BookedWithdrawal> found = byHash.getOrDefault(group.first().subject(), List.of());
      boolean isPossibleDuplicate = history.hasEarlierDuplicate(group);
      if (found.size() == 1 && !isPossibleDuplicate && hasAmount(found.getFirst(), group.first())) {
        book(found.getFirst(), group, history);
      } else if (!history.current(group).isEmpty()) {
        reportUnbooked(history.current(group).getFirst(), found, isPossibleDuplicate);
      }
    }
    reportDuplicates();
  }

  private Map<String, List<BookedWithdrawal>> byHash() throws LedgerException {
    Map<String, List<BookedWithdrawal>> byHash = new HashMap<>();
    for (List<BookedWithdrawal> page = withdrawals.after(0, PAGE_ROWS);
        !page.isEmpty();
        page = withdrawals.after(page.getLast().id(), PAGE_ROWS)) {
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

  private void reportUnbooked(
      ImportedBankLine movement, List<BookedWithdrawal> found, boolean isPossibleDuplicate) {
    if (found.isEmpty()) {
      result.note(movement.describe() + ": its withdrawal is not in this ledger.");
    } else if (found.size() > 1) {
      result.problem(
          movement.describe()
              + ": its EndToEndId matches several withdrawals; record it with --paid");
    } else if (isPossibleDuplicate) {
      result.note(
          movement.describe()
              + ": treated as a duplicate of an entry that another format reported with a"
              + " different date.");
    } else {
      WithdrawalRecord withdrawal = found.getFirst().withdrawal();
      Token token = committee.tokenBySymbol(withdrawal.token());
      result.problem(
          "%s: withdrawal %d is for %s %s, so %s"
              .formatted(
                  movement.describe(),
                  found.getFirst().id(),
                  token == null ? "?" : token.format(withdrawal.amount()),
                  withdrawal.token(),
                  movement.line().isCredit()
                      ? "it is not booked as a return; if the bank deducted a fee, pay the recipient manually"
                      : "it is not marked as paid"));
    }
  }

  private void book(BookedWithdrawal withdrawal, PaymentGroup group, BankHistory history)
      throws LedgerException {
    for (int number = 1; number <= group.payments().size(); number++) {
      BankLine line = group.payments().get(number - 1);
      String reference =
          line.reference().substring(0, Math.min(line.reference().length(), Credit.TEXT_MAX));
      BankEntry entry = new BankEntry(line.isCredit(), group.id(number), reference, group.day());
      Match match = new Match(withdrawal, entry, history.describe(line));
      BankEntryResult booked = isDryRun ? preview(match) : withdrawals.book(withdrawal.id(), entry);
      switch (booked.kind()) {
        case PAID -> result.markPaid(withdrawal);
        case OWED_AGAIN -> result.markReturned(withdrawal);
        case CONFIRMED -> checkConfirmed(match, group, booked.earlierReference());
        case NOT_OWED ->
            result.problem(
                "%s: the bank has paid withdrawal %d, which is %s; check it with \"gateway withdrawals\" and recall the payment if it is not owed"
                    .formatted(match.description(), withdrawal.id(), withdrawal.state().text()));
        case KNOWN, RECORDED, PAID_TWICE -> {}
      }
      if (!entry.isReturn()) {
        payments.add(match);
      }
    }
  }

  private BankEntryResult preview(Match match) throws LedgerException {
    BankEntryResult preview = withdrawals.preview(match.withdrawal().id(), match.entry());
    List<Match> open = previewed.computeIfAbsent(match.withdrawal().id(), _ -> new ArrayList<>());
    if (preview.kind() == BankEntryResult.Kind.PAID) {
      open.add(match);
    } else if (match.entry().isReturn() && !open.isEmpty()) {
      open.removeLast();
      return open.isEmpty() ? preview : new BankEntryResult(BankEntryResult.Kind.RECORDED, "");
    }
    return preview;
  }

  /** A withdrawal that was marked as paid under another reference may have been paid twice. */
  private void checkConfirmed(Match match, PaymentGroup group, String earlier) {
    boolean isSame =
        group.lines().stream()
            .map(BankLine::references)
            .anyMatch(
                each ->
                    BankLineComparison.agree(earlier, each.entry())
                        || BankLineComparison.agree(earlier, each.transaction())
                        || BankLineComparison.agree(earlier, each.endToEndId()));
    if (!isSame) {
      result.problem(
          "%s: the bank has paid withdrawal %d, which was already marked as paid %s; if that was another payment, it was paid twice, so recall one"
              .formatted(
                  match.description(),
                  match.withdrawal().id(),
                  earlier.isEmpty() ? "without a reference" : "with reference " + earlier));
    }
  }

  /** Runs last, because a return in the same files may have undone a duplicate. */
  private void reportDuplicates() throws LedgerException {
    Set<Long> reported = new HashSet<>();
    for (Match each : payments.reversed()) {
      long id = each.withdrawal().id();
      BankEntryResult state = withdrawals.preview(id, each.entry());
      List<Match> open = previewed.getOrDefault(id, List.of());
      boolean isDuplicate = state.kind() == BankEntryResult.Kind.PAID_TWICE;
      if ((isDuplicate || open.size() > 1) && reported.add(id)) {
        result.problem(
            "%s: withdrawal %d was paid twice, the other time with reference %s; ask the bank to recall one payment"
                .formatted(
                    each.description(),
                    id,
                    isDuplicate ? state.earlierReference() : open.getFirst().entry().reference()));
      }
    }
  }
}
