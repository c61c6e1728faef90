package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository.Balances;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.committee.Token;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares the journal's bank account with the imported statements. They agree if closing - opening
 * - other = ledger. The journal has one bank account, so the statements of all accounts are added
 * up.
 *
 * @param statements null unless their balances are known and their entries account for them
 */
public record BankBalance(
    Status status, int waiting, long ledgerUnits, @Nullable Totals statements) {
  /** The result. The console translates these names. */
  public enum Status {
    AGREES,
    DIFFERS,
    WAITING,
    /** Some statements are missing, or an import is unfinished. */
    INCOMPLETE,
    /** No statement with balances has been imported. */
    UNKNOWN
  }

  /**
   * What the statements show.
   *
   * @param otherUnits the entries that are not ours, and top-ups that were credited under another
   *     channel
   */
  public record Totals(LocalDate lastDay, long openingUnits, long closingUnits, long otherUnits) {
    long ownUnits() {
      return closingUnits - openingUnits - otherUnits;
    }

    Totals plus(Totals more) {
      return new Totals(
          Collections.max(List.of(lastDay, more.lastDay)),
          openingUnits + more.openingUnits,
          closingUnits + more.closingUnits,
          otherUnits + more.otherUnits);
    }
  }

  public static BankBalance of(WaitingList list, Journal journal, Token token)
      throws LedgerException {
    long ledgerUnits =
        journal.movements(Channel.BANK.account(), token.symbol()).values().stream()
            .reduce(0L, Long::sum);
    Set<String> outside = new HashSet<>(list.repository.creditsOutsideBank(CreditIndex.MANUAL));
    long outsideUnits =
        list.credits
            .claimed()
            .filter(
                each -> each.token().equals(token.symbol()) && outside.contains(each.requestId()))
            .mapToLong(Credit::amount)
            .sum();
    Totals sum = new Totals(LocalDate.MIN, 0, 0, outsideUnits);
    boolean hasGap = list.unfinished() != null;
    for (List<Balances> reports :
        withoutSuperseded(list.repository.balances(token.symbol()), list.wholes).stream()
            .collect(Collectors.groupingBy(Balances::account))
            .values()) {
      String account = reports.getFirst().account();
      List<StatementEntry> entries =
          list.wholes.stream()
              .filter(each -> each.line().account().equals(account) && each.units(token) != null)
              .toList();
      // An account that was imported by mistake need not be complete.
      if (!list.isOtherAccount(account)
          || entries.stream()
              .flatMap(each -> each.leaves().stream())
              .anyMatch(each -> each.reason() == null && !each.isBookedAs(Choice.NOT_OURS))) {
        Totals totals = totals(list, reports, entries, token);
        if (totals == null) {
          totals = totals(list, withoutCorrected(reports, entries), entries, token);
        }
        hasGap |= totals == null;
        sum = totals == null ? sum : sum.plus(totals);
      }
    }
    boolean isKnown = !hasGap && !sum.lastDay().equals(LocalDate.MIN);
    Status status = hasGap ? Status.INCOMPLETE : Status.UNKNOWN;
    if (isKnown) {
      status = sum.ownUnits() == ledgerUnits ? Status.AGREES : Status.DIFFERS;
    }
    int waiting = list.waiting().size();
    return new BankBalance(
        waiting > 0 ? Status.WAITING : status, waiting, ledgerUnits, isKnown ? sum : null);
  }

  /**
   * Leaves out the intraday reports of days that a statement has closed, which may regroup them.
   */
  private static List<Balances> withoutSuperseded(
      List<Balances> reports, List<StatementEntry> entries) {
    Set<String> intraday =
        entries.stream()
            .flatMap(each -> each.lines.stream())
            .filter(each -> each.format() != BankLine.Format.STATEMENT)
            .map(BankLine::report)
            .collect(Collectors.toSet());
    Map<String, LocalDate> closed =
        reports.stream()
            .filter(each -> !intraday.contains(each.report()))
            .collect(
                Collectors.toMap(
                    Balances::account, Balances::closingDay, (a, b) -> a.isAfter(b) ? a : b));
    return reports.stream()
        .filter(each ->
            !intraday.contains(each.report())
                || each.closingDay().isAfter(closed.getOrDefault(each.account(), LocalDate.MIN)))
        .toList();
  }

  /**
   * Returns null unless an account's entries lead from its first balance to its last. Dates cannot
   * show a gap, because banks skip days without entries, and cannot order the statements of one
   * day.
   */
  private static @Nullable Totals totals(
      WaitingList list, List<Balances> reports, List<StatementEntry> entries, Token token) {
    LocalDate from = Collections.min(reports.stream().map(Balances::openingDay).toList());
    LocalDate to = Collections.max(reports.stream().map(Balances::closingDay).toList());
    Set<String> ids = reports.stream().map(Balances::report).collect(Collectors.toSet());
    Set<StatementEntry> stated =
        entries.stream()
            .filter(each -> each.lines.stream().anyMatch(line -> ids.contains(line.report())))
            .collect(Collectors.toSet());
    long allUnits = 0;
    long repeatedUnits = 0;
    long otherUnits = 0;
    Set<StatementEntry> originals = new HashSet<>(stated);
    for (StatementEntry each : entries) {
      long units = Objects.requireNonNull(each.units(token));
      allUnits += stated.contains(each) ? units : 0;
      if (each.isBookedAs(Choice.RECORDED)
          && list.history.twins(each).anyMatch(originals::contains)
          && originals.remove(each)) {
        repeatedUnits += units;
      }
      long notOursUnits =
          each.leaves().stream()
              .filter(leaf -> leaf.isBookedAs(Choice.NOT_OURS))
              .mapToLong(leaf -> Objects.requireNonNull(leaf.units(token)))
              .sum();
      if (notOursUnits != 0
          && !list.isDetailed(each)
          && (stated.contains(each)
              || list.history
                  .twins(each)
                  .anyMatch(twin -> stated.contains(twin) && list.isDetailed(twin)))) {
        otherUnits += notOursUnits;
      }
    }
    List<Balances> firsts =
        reports.stream().filter(each -> each.openingDay().equals(from)).toList();
    List<Balances> lasts = reports.stream().filter(each -> each.closingDay().equals(to)).toList();
    NavigableMap<Long, Totals> byRank = new TreeMap<>();
    for (Balances first : firsts) {
      for (Balances last : lasts) {
        long opening = first.opening().movePointRight(token.decimals()).longValue();
        long closing = last.closing().movePointRight(token.decimals()).longValue();
        if (closing - opening == allUnits || closing - opening == allUnits - repeatedUnits) {
          byRank.putIfAbsent(
              netClosings(lasts, last.closing()) - netClosings(firsts, first.opening()),
              new Totals(to, opening, closing, otherUnits));
        }
      }
    }
    return byRank.isEmpty() ? null : byRank.lastEntry().getValue();
  }

  /**
   * Leaves out the statements that the bank has corrected: their balances do not lead to the last
   * day, whereas those of another do, which spans them or repeats one of their entries. Those of
   * the first day stay, because there a correction looks like a gap.
   */
  private static List<Balances> withoutCorrected(
      List<Balances> reports, List<StatementEntry> entries) {
    LocalDate from = Collections.min(reports.stream().map(Balances::openingDay).toList());
    LocalDate to = Collections.max(reports.stream().map(Balances::closingDay).toList());
    List<Balances> chain =
        new ArrayList<>(reports.stream().filter(each -> each.closingDay().equals(to)).toList());
    for (int i = 0; i < chain.size(); i++) {
      chain.addAll(
          reports.stream()
              .filter(chain.get(i)::continues)
              .filter(Predicate.not(chain::contains))
              .toList());
    }
    Set<String> correct = chain.stream().map(Balances::report).collect(Collectors.toSet());
    Set<String> repeated =
        entries.stream()
            .map(each -> each.lines.stream().map(BankLine::report).toList())
            .filter(each -> !Collections.disjoint(each, correct))
            .flatMap(List::stream)
            .collect(Collectors.toSet());
    return reports.stream()
        .filter(each ->
            chain.contains(each)
                || each.openingDay().equals(from)
                || (!repeated.contains(each.report())
                    && chain.stream().noneMatch(each::liesInside)))
        .toList();
  }

  /**
   * Returns 1 for a day's last balance and -1 for its first, unless they are equal. An interim
   * balance opens as many statements as it closes.
   */
  private static long netClosings(List<Balances> day, BigDecimal balance) {
    return day.stream().filter(each -> each.closing().compareTo(balance) == 0).count()
        - day.stream().filter(each -> each.opening().compareTo(balance) == 0).count();
  }

  /** Whether the treasurer must act before the ledger can be called balanced. */
  public boolean isProblem() {
    return status != Status.AGREES && status != Status.UNKNOWN;
  }

  /** Explains the result in English. */
  public String text(Token token) {
    String ledger = token.format(ledgerUnits) + " " + token.symbol();
    return switch (status) {
      case AGREES -> "the bank statements agree with the ledger's " + ledger;
      case DIFFERS ->
          "the ledger has %s at the bank, but the statements up to %s show %s; import the earlier and later ones, and check the transfers, deposits and bookings"
              .formatted(
                  ledger,
                  Objects.requireNonNull(statements).lastDay(),
                  token.format(statements.ownUnits()));
      case WAITING -> "bank statement entries that wait for your decision: " + waiting;
      case INCOMPLETE ->
          "the bank balance is unknown, because the imported entries do not lead from the first balance to the last, or an import is unfinished; import the missing statements";
      case UNKNOWN ->
          "the bank balance is unknown; import a camt.053 statement to check the ledger's "
              + ledger;
    };
  }
}
