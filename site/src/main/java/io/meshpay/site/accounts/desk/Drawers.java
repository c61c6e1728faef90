package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Journal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.Posting.Kind;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cashiers' drawers, each of which is an account of the journal for one shift. A closing hands
 * the whole drawer in, so each shift starts empty, and neither a recount nor a late entry changes
 * another shift. Top-ups and refunds by bank card have a second account for each shift, which is
 * closed in the same way.
 */
record Drawers(DeskTables tables, Journal journal) {
  ShiftTotals totals(String cashier, String token, long shift) throws LedgerException {
    Map<Kind, Long> moved = journal.movements(Posting.drawer(cashier, shift), token);
    List<DeskRecord> closings = tables.closings(cashier, shift);
    DeskEntry count =
        closings.isEmpty() || closings.getLast().entry().countedUnits() == null
            ? null
            : closings.getLast().entry();
    Map<Kind, Long> charged = journal.movements(Posting.terminal(cashier, shift), token);
    long terminalTopUps =
        charged.isEmpty() ? 0 : tables.countOnTerminal(cashier, shift, EntryKind.TOP_UP);
    long terminalCorrections =
        charged.isEmpty() ? 0 : tables.countOnTerminal(cashier, shift, EntryKind.CORRECTION);
    long refundUnits = -sum(charged, Kind.PAYOUT, Kind.OVERPAYMENT);
    long terminalRefunds = refundUnits == 0 ? 0 : tables.countTerminalRefunds(cashier, shift);
    // The terminal's own report has neither a declined refund nor its reversal.
    List<DeskRecord> declined = charged.isEmpty() ? List.of() : tables.reversed(cashier, shift);
    for (DeskRecord each : declined) {
      refundUnits -= each.entry().kind() == EntryKind.CASH_OUT ? each.entry().units() : 0;
    }
    Long terminalUnits = terminalUnits(closings);
    return new ShiftTotals(
        shift,
        sum(moved, Kind.FLOAT),
        sum(moved, Kind.FROM_SAFE),
        -sum(moved, Kind.TO_SAFE),
        tables.count(cashier, shift, EntryKind.TOP_UP) - terminalTopUps,
        sum(moved, Kind.TOP_UP),
        tables.count(cashier, shift, EntryKind.CORRECTION) - terminalCorrections,
        -sum(moved, Kind.CORRECTION),
        tables.count(cashier, shift, EntryKind.CASH_OUT) - terminalRefunds,
        -sum(moved, Kind.PAYOUT, Kind.OVERPAYMENT),
        expectedUnits(moved),
        0,
        closings.isEmpty() ? null : closings.getFirst().entry().atMillis(),
        count == null ? null : count.countedUnits(),
        count == null ? null : sum(moved, Kind.DIFFERENCE),
        count == null ? null : Objects.requireNonNullElse(count.organiser(), cashier),
        charged.isEmpty()
            ? null
            : new CashierRequest.TerminalTotals(
                Math.max(0, terminalTopUps - declined.size()),
                expectedUnits(charged),
                terminalUnits,
                terminalUnits == null ? null : sum(charged, Kind.DIFFERENCE),
                refundUnits == 0 ? null : refundUnits));
  }

  /** Returns what a cashier's drawer should hold now. */
  long openUnits(CashierLogin cashier) throws LedgerException {
    String drawer = Posting.drawer(cashier.name(), tables.openShift(cashier.name()));
    return expectedUnits(journal.movements(drawer, cashier.token()));
  }

  /** Returns a cashier's shifts, oldest first. The last one is open, and may be empty. */
  List<ShiftTotals> all(CashierLogin cashier) throws LedgerException {
    List<ShiftTotals> shifts = new ArrayList<>();
    long open = tables.openShift(cashier.name());
    for (long shift = 1; shift <= open; shift++) {
      shifts.add(totals(cashier.name(), cashier.token(), shift));
    }
    return shifts;
  }

  /**
   * Posts the cash that an entry moves between the safe and its drawer, and then empties the drawer
   * if its shift is closed.
   */
  void post(DeskRecord record) throws LedgerException {
    DeskEntry entry = record.entry();
    String safe = Channel.SAFE.account();
    switch (entry.kind()) {
      case FLOAT -> post(record, Kind.FLOAT, record.drawer(), safe, entry.units());
      case FROM_SAFE -> post(record, Kind.FROM_SAFE, record.drawer(), safe, entry.units());
      case TO_SAFE -> post(record, Kind.TO_SAFE, safe, record.drawer(), entry.units());
      default -> {}
    }
    empty(record);
  }

  /** Hands in the drawer and the terminal's takings, if the record's shift is closed. */
  void empty(DeskRecord record) throws LedgerException {
    String cashier = record.entry().cashier();
    List<DeskRecord> closings = tables.closings(cashier, record.shift());
    if (!closings.isEmpty()) {
      handIn(
          record,
          record.drawer(),
          closings.getLast().entry().countedUnits(),
          Channel.SAFE,
          Posting.CASH_DIFFERENCES);
      handIn(
          record,
          Posting.terminal(cashier, record.shift()),
          terminalUnits(closings),
          Channel.TERMINAL,
          Posting.TERMINAL_DIFFERENCES);
    }
  }

  /** A recount of only the cash leaves the terminal's total as it was. */
  private static @Nullable Long terminalUnits(List<DeskRecord> closings) {
    return closings.reversed().stream()
        .map(each -> each.entry().terminalUnits())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** The channel gets what was counted, or else what was expected. The rest is a difference. */
  private void handIn(
      DeskRecord record,
      String account,
      @Nullable Long countedUnits,
      Channel to,
      String differences)
      throws LedgerException {
    Map<Kind, Long> moved = journal.movements(account, record.entry().token());
    long expected = expectedUnits(moved);
    long handedIn = Objects.requireNonNullElse(countedUnits, expected);
    post(record, Kind.HAND_IN, to.account(), account, handedIn + sum(moved, Kind.HAND_IN));
    post(
        record,
        Kind.DIFFERENCE,
        differences,
        account,
        expected - handedIn + sum(moved, Kind.DIFFERENCE));
  }

  private void post(DeskRecord record, Kind kind, String debit, String credit, long units)
      throws LedgerException {
    journal.post(
        new Posting(
            kind, null, debit, credit, record.entry().token(), units, record.entry().atMillis()));
  }

  private static long expectedUnits(Map<Kind, Long> moved) {
    return sum(moved, Kind.values()) - sum(moved, Kind.HAND_IN, Kind.DIFFERENCE);
  }

  private static long sum(Map<Kind, Long> moved, Kind... kinds) {
    return Stream.of(kinds).mapToLong(each -> moved.getOrDefault(each, 0L)).sum();
  }
}
