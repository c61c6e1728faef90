package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.BankOrderRepository;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of every entry of all imported statements: matched for certain, booked by a person, or
 * waiting. It is derived from the stored lines and bookings each time, so that a later file can
 * settle a doubt.
 *
 * <p>That takes seconds for a long history, so it is done outside of any transaction. A transaction
 * that acts on the list begins with {@link #requireCurrent}.
 */
public final class WaitingList {
  /**
   * How many days may lie between the record of a bank deposit and an entry that is linked unasked.
   */
  private static final int DEPOSIT_DAYS_MAX = 14;

  /** See {@link CreditTransfer#newId}. */
  private static final Pattern ORDER_ID = Pattern.compile("MP-[0-9]{12}-[0-9]+");

  /** How often work starts again because somebody else has changed the entries. */
  private static final int ATTEMPTS_MAX = 5;

  /** Rolls back a transaction without giving its request an outcome. */
  static final class StaleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Returns if the work may start again with a new list. */
    void allowRetry(int attempts) throws LedgerException {
      if (attempts >= ATTEMPTS_MAX) {
        throw new LedgerException(
            "another import or booking keeps changing the bank entries; repeat this when it has finished",
            this);
      }
    }
  }

  /** The lines being imported that the ledger lacks. */
  final List<BankLine> unstored = new ArrayList<>();

  final List<BankBooking> bookings;
  final PayoutMatcher payouts;
  BankLineRepository.Stamp stamp;
  private final BankLineRepository.@Nullable UnfinishedImport unfinished;
  final BankLineRepository repository;
  final BankHistory history;
  final CreditIndex credits;
  final List<StatementEntry> wholes;
  private final List<StatementEntry> entries;
  private final Set<String> ownAccounts;
  private final List<Posting> deposits = new ArrayList<>();

  /**
   * @param iban the organiser's account; empty if only the bank orders name it
   * @param current the lines being imported, stored or not
   */
  WaitingList(
      PrimaryLedger ledger,
      Committee committee,
      String iban,
      List<ImportedBankLine> current,
      Reconciliation result)
      throws LedgerException {
    repository = new BankLineRepository(ledger);
    stamp = repository.stamp();
    unfinished = repository.unfinished();
    // This order finds the line of every booking.
    bookings = repository.bookings();
    Map<String, BankLine> known = new LinkedHashMap<>();
    repository.all().forEach(each -> known.put(each.key(), each));
    // The file says more than an earlier version has stored, but a line's kind is part of its keys.
    for (ImportedBankLine each : current) {
      BankLine line = each.line();
      BankLine stored = known.get(line.key());
      if (stored == null ? canBook() || line.kind() != Kind.DEBIT : stored.kind() == line.kind()) {
        known.put(line.key(), line);
        if (stored == null) {
          unstored.add(line);
        }
      }
    }
    history = new BankHistory(known.values(), current, bookings);
    wholes = history.entries();
    entries =
        wholes.stream()
            .flatMap(each -> Stream.concat(Stream.of(each), each.parts.stream()))
            .toList();
    credits = new CreditIndex(ledger, repository, committee);
    Map<String, String> debtors = new BankOrderRepository(ledger).debtorAccounts();
    ownAccounts = new HashSet<>(debtors.values());
    if (!iban.isEmpty()) {
      ownAccounts.add(iban);
    }

    ReversalMatcher reversals = new ReversalMatcher(history);
    new TopUpMatcher(history, reversals, credits, result).match(ledger);
    matchManualCredits(result);
    payouts = new PayoutMatcher(ledger, committee, history, debtors, result);
    payouts.match();
    history.groups(Kind.UNASSIGNED).forEach(each -> matchReversals(each, reversals));
    wholes.forEach(each -> findOrder(each, debtors.keySet()));
    wholes.forEach(this::explain);
    for (Token each : committee.tokens()) {
      linkDeposits(each);
    }
    waiting().forEach(this::addRisk);
    wholes.stream().filter(each -> !each.parts.isEmpty()).forEach(this::explainParts);
  }

  /** The parts wait for the reason that the whole would have. */
  private void explainParts(StatementEntry whole) {
    if (whole.reason == null || whole.isMatched) {
      whole.reason = WaitReason.POSSIBLE_REPEAT;
    }
    addRisk(whole);
    whole.parts.forEach(each -> each.reason = whole.reason);
  }

  private static void findOrder(StatementEntry entry, Set<String> orders) {
    if (!entry.has(Kind.PAYOUT)) {
      String text = entry.text() + " " + entry.any(each -> each.references().endToEndId());
      entry.order =
          ORDER_ID
              .matcher(text)
              .results()
              .map(MatchResult::group)
              .filter(orders::contains)
              .findFirst()
              .orElse("");
    }
  }

  /** Throws a {@link StaleException} if the ledger would now give another list. */
  void requireCurrent() throws LedgerException {
    if (!repository.isCurrent(stamp, credits::dependsOn)) {
      throw new StaleException();
    }
  }

  /** Returns the import whose entries are not in the list yet, or null. */
  public BankLineRepository.@Nullable UnfinishedImport unfinished() {
    return unfinished;
  }

  /** Returns whether an interrupted import may hold the debits of transfers that look open. */
  public boolean mayHideDebits() {
    return unfinished != null
        || entries.stream()
            .anyMatch(each -> each.reason() == WaitReason.INTERRUPTED && each.has(Kind.PAYOUT));
  }

  /** Returns all entries, each followed by its parts if it is split. */
  public List<StatementEntry> entries() {
    return entries;
  }

  public List<StatementEntry> waiting() {
    return entries.stream().filter(each -> each.reason() != null).toList();
  }

  /** Returns the recorded bank deposits that no entry is linked to. */
  public List<Posting> openDeposits() {
    return deposits;
  }

  /** Returns false until the ledger's upgrade is finalized. */
  public boolean canBook() {
    return repository.allowsLevel2();
  }

  /** Like {@link #canBook}, for a split. */
  public boolean canSplit() {
    return repository.allowsLevel3();
  }

  /** Whether an account is known not to be one from which payouts are made. */
  public boolean isOtherAccount(String account) {
    return !ownAccounts.isEmpty()
        && BankLineComparison.isIban(account)
        && !ownAccounts.contains(account);
  }

  private void matchManualCredits(Reconciliation result) {
    for (StatementEntry each : wholes) {
      if (each.has(Kind.UNASSIGNED) && !each.has(Kind.TOP_UP)) {
        each.isMatched =
            !each.wasBooked()
                && (credits.has(each) || each.lines.stream().anyMatch(credits::claim));
        if (each.isMatched || each.isBookedAs(Choice.TOP_UP)) {
          result.countCreditedBefore((int) each.lines.stream().filter(history::isCurrent).count());
        }
      }
    }
  }

  /**
   * Credits without an address are not interchangeable, so reversals cancel all of them or none.
   */
  private void matchReversals(PaymentGroup group, ReversalMatcher reversals) {
    List<BankLine> reversed = reversals.of(group);
    List<StatementEntry> both =
        Stream.concat(group.payments().stream(), reversed.stream()).map(history::entry).toList();
    boolean isCancelled =
        reversed.size() == group.payments().size()
            && reversed.stream()
                .allMatch(each -> each.amount().compareTo(group.first().amount()) == 0)
            && both.stream()
                .noneMatch(each -> each.isMatched || each.wasBooked() || isAutomatic(each));
    boolean mayBeCredited =
        both.stream()
            .flatMap(StatementEntry::family)
            .anyMatch(
                each -> each.isMatched || isAutomatic(each) || each.isBookedAs(Choice.TOP_UP));
    for (StatementEntry each : both) {
      each.reversesNoTopUp = !mayBeCredited;
      each.isMatched |= isCancelled;
      if (each.line().isCredit()
          && !isAutomatic(each)
          && reversed.size() + reversals.possiblyOf(group).size() > 0) {
        each.waitFor(WaitReason.POSSIBLY_REVERSED, "");
      }
    }
  }

  /** Whether a matcher has either booked the entry or given it a reason to wait. */
  private static boolean isAutomatic(StatementEntry entry) {
    return entry.has(Kind.TOP_UP) || entry.has(Kind.PAYOUT);
  }

  private void explain(StatementEntry entry) {
    if (!isAutomatic(entry) && isDetailed(entry)) {
      entry.isMatched = true;
    } else if (entry.reason == null && (entry.wasBooked() || !isAutomatic(entry))) {
      entry.reason = plainReason(entry);
    }
  }

  private static WaitReason plainReason(StatementEntry entry) {
    if (isAutomatic(entry)) {
      return WaitReason.UNDONE;
    }
    if (entry.has(Kind.BATCH)) {
      return WaitReason.BATCH;
    }
    if (!entry.line().isCredit()) {
      return entry.has(Kind.REVERSAL) ? WaitReason.REVERSAL : WaitReason.UNKNOWN_DEBIT;
    }
    if (entry.lines.stream().anyMatch(BankLine::isReversal)) {
      return WaitReason.UNKNOWN_RETURN;
    }
    return entry.namesPayout() || !entry.order.isEmpty()
        ? WaitReason.UNPROVEN_RETURN
        : WaitReason.UNKNOWN_CREDIT;
  }

  /** Whether the entry is a total whose payments another format lists. */
  boolean isDetailed(StatementEntry entry) {
    BankLine line = entry.line();
    return !line.isInBatch()
        && history
            .batchOrParts(line)
            .anyMatch(each -> BankLineComparison.shareReference(each, line));
  }

  private void addRisk(StatementEntry entry) {
    if (Objects.requireNonNull(entry.reason).isRisky
        || entry.reason == WaitReason.INTERRUPTED
        || entry.reason == WaitReason.UNKNOWN_PAYOUT) {
      return;
    }
    if (entry.line().details() == null && canBook()) {
      entry.reason = WaitReason.EARLIER_VERSION;
    } else if (history.isOwnTransfer(entry.line())) {
      entry.reason = WaitReason.OWN_TRANSFER;
    } else if (isOtherAccount(entry.line().account())) {
      entry.reason = WaitReason.OTHER_ACCOUNT;
    } else if (history
        .twins(entry)
        .anyMatch(each -> each.wasBooked() || credits.has(each) || !isDetailed(each))) {
      entry.reason = WaitReason.POSSIBLE_REPEAT;
    }
  }

  /** A link posts nothing, and ends by itself when a second entry fits the same deposit. */
  private void linkDeposits(Token token) throws LedgerException {
    List<Posting> recorded = new ArrayList<>(repository.recordedDeposits());
    recorded.removeIf(each -> !each.token().equals(token.symbol()));
    for (StatementEntry each : entries) {
      BankBooking booking = each.booking();
      Long units = each.units(token);
      if (booking != null && units != null && booking.link().equals(BankBooking.LINKED)) {
        remove(
            recorded,
            booking.decision().choice().source(),
            units + booking.decision().chargeUnits());
      }
    }
    List<Posting> open = new ArrayList<>();
    for (Posting each : recorded) {
      // The opposite movement is how a mistyped record is undone.
      if (!remove(open, each.channel(), -each.units())) {
        open.add(each);
      }
    }
    Map<Long, List<StatementEntry>> byUnits =
        entries.stream()
            .filter(each -> !open.isEmpty() && each.units(token) != null)
            .collect(Collectors.groupingBy(each -> Objects.requireNonNull(each.units(token))));
    Set<String> providers =
        entries.stream()
            .filter(each -> each.isBookedAs(Choice.TERMINAL_DEPOSIT))
            .map(each -> each.any(BankLine::partyAccount))
            .collect(Collectors.toSet());
    for (Posting deposit : List.copyOf(open)) {
      List<StatementEntry> candidates = byUnits.getOrDefault(deposit.units(), List.of());
      List<StatementEntry> fitting =
          candidates.stream().filter(each -> fits(each, deposit, providers)).toList();
      long equal = open.stream().filter(each -> each.units() == deposit.units()).count();
      // An entry that is booked as recorded may be this deposit, and so may a waiting part.
      long taken =
          candidates.stream()
              .filter(each ->
                  each.isBookedAs(Choice.RECORDED) || (each.part() > 0 && each.booking() == null))
              .count();
      if (!fitting.isEmpty() && fitting.size() + taken <= equal) {
        fitting.getFirst().isMatched = open.remove(deposit);
      }
    }
    deposits.addAll(open);
  }

  private static boolean remove(List<Posting> deposits, @Nullable Channel source, long units) {
    return deposits.stream()
        .filter(each -> each.channel() == source && each.units() == units)
        .findFirst()
        .map(deposits::remove)
        .orElse(false);
  }

  /**
   * A visitor may transfer the same amount. But cash comes from no account, and card takings from
   * the one that the treasurer has booked them from before.
   */
  private boolean fits(StatementEntry entry, Posting deposit, Set<String> providers) {
    BankLine line = entry.line();
    String party = entry.any(BankLine::partyAccount);
    long recordedDay = TimeUnit.MILLISECONDS.toDays(deposit.atMillis());
    return (entry.reason() == WaitReason.UNKNOWN_CREDIT
            || entry.reason() == WaitReason.UNKNOWN_DEBIT)
        && !entry.wasBooked()
        && !isOtherAccount(line.account())
        && !history.isOwnTransfer(line)
        && (party.isEmpty()
            ? deposit.channel() == Channel.SAFE
            : deposit.channel() == Channel.TERMINAL && providers.contains(party))
        && (line.day() == null
            || Math.abs(line.day().toEpochDay() - recordedDay) <= DEPOSIT_DAYS_MAX);
  }
}
