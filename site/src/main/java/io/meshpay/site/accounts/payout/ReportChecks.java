package io.meshpay.site.accounts.payout;

import static io.meshpay.site.contract.PayoutRequest.CheckResult.AGREES;
import static io.meshpay.site.contract.PayoutRequest.CheckResult.DIFFERS;
import static io.meshpay.site.contract.PayoutRequest.CheckResult.NOT_CHECKED;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.bank.BankBookings;
import io.meshpay.gateway.bank.StatementEntry;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payout;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.till.TillReports;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import io.meshpay.site.contract.CashierRequest.TerminalTotals;
import io.meshpay.site.contract.DeskNodeRequest.AllShifts;
import io.meshpay.site.contract.DeskNodeRequest.CashierShifts;
import io.meshpay.site.contract.PayoutRequest.CheckResult;
import io.meshpay.site.contract.PayoutRequest.ReportCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Compares the ledger with the evidence outside it, other than the mesh. Postings that sum to zero
 * prove the arithmetic, and these checks the facts.
 *
 * <p>A check that differs is always a problem. One without evidence is a problem if only that
 * evidence can show what a restore has lost.
 *
 * @param overruled the entries that name a payout or a wallet, but are booked as not ours
 * @param lostPayouts the payouts that the action log has and a restored ledger lacks
 */
record ReportChecks(
    Custody site,
    AccountBalances balances,
    BankBalance bank,
    List<StatementEntry> overruled,
    AllShifts shifts,
    CashFlow flow,
    List<SiteAction> lostPayouts) {
  private record Finding(CheckResult result, String text, boolean isProblem) {
    static Finding agrees(String text) {
      return new Finding(AGREES, text, false);
    }

    static Finding differs(String text) {
      return new Finding(DIFFERS, text, true);
    }

    ReportCheck as(String id, String label) {
      return new ReportCheck(id, label, result, text, isProblem);
    }
  }

  List<ReportCheck> run() throws LedgerException {
    List<ReportCheck> checks = new ArrayList<>();
    Instant gapStart = new RecoveryRepository(site.ledger().ledger()).gapStart();
    if (gapStart != null) {
      String text =
          "the payments between the backup of %s and its restore are lost, so any balance may be wrong; see \"The only machine is lost\" in docs/event/restore.md"
              .formatted(gapStart);
      checks.add(new Finding(NOT_CHECKED, text, true).as("gap", "Lost payments"));
    }
    Collections.addAll(
        checks,
        statements().as("statements", "Bank statements"),
        drawers().as("drawers", "Drawers"),
        safe().as("safe", "Safe"),
        terminal().as("terminal", "Card terminal"),
        tills().as("tills", "Tills"),
        actionLog().as("log", "Action log"),
        bounds().as("bounds", "Plausibility"));
    return checks;
  }

  private Finding statements() throws LedgerException {
    String text = bank.text(site.token());
    if (bank.isProblem()) {
      boolean hasGap = bank.status() == BankBalance.Status.INCOMPLETE;
      return new Finding(hasGap ? NOT_CHECKED : DIFFERS, text, true);
    }
    SiteAction imported = actions().last("", ActionKind.IMPORT_STATEMENT);
    BankBalance.Totals totals = bank.statements();
    // An import on the command line leaves statements, but no action.
    if ((imported != null || totals != null)
        && precedesRestore(imported == null ? 0 : imported.id())) {
      return new Finding(
          NOT_CHECKED,
          "a restore may have lost bank statements; in the console, import the newest one and all others since the backup, and repeat the bookings and corrections that you made since then",
          true);
    }
    if (!overruled.isEmpty()) {
      return new Finding(
          NOT_CHECKED,
          "%s, but somebody may be unpaid: you have booked entries that name a payout or a wallet, or are returns, as not yours (%,d in all), such as %s"
              .formatted(text, overruled.size(), overruled.getLast().describe()),
          false);
    }
    return totals == null
        ? new Finding(NOT_CHECKED, text, false)
        : Finding.agrees(text + ", up to " + totals.lastDay());
  }

  private Finding drawers() throws LedgerException {
    List<String> unsure = uncountedSinceLoss();
    if (!unsure.isEmpty()) {
      return new Finding(
          NOT_CHECKED,
          "a restore may have lost top-ups, cash-outs or counts of the desk; under Cash desk in the console, count the drawers of "
              + String.join(", ", unsure),
          true);
    }
    List<String> open = cashiers(ReportChecks::holdsUncountedCash);
    return open.isEmpty()
        ? counted("drawer", Posting.CASH_DIFFERENCES)
        : new Finding(NOT_CHECKED, "count the drawers of " + String.join(", ", open), false);
  }

  /**
   * Only a count shows where money is that a restore has found on the mesh, and no entry explains.
   * It also shows whether the restore has opened a shift again, whose cash is now in the safe.
   */
  private List<String> uncountedSinceLoss() throws LedgerException {
    List<String> names = new ArrayList<>();
    boolean isUnexplained =
        flow.units(Item.RECOVERED_IN, Item.ON_HOLD) != 0
            || balances.of(Channel.DESK.account()) != 0;
    List<String> open = cashiers(ReportChecks::holdsUncountedCash);
    for (CashierShifts each : shifts.cashiers()) {
      String name = each.login().name();
      SiteAction count = actions().last(SiteAction.cashierSubject(name), ActionKind.COUNT_DRAWER);
      if (((isUnexplained && !each.login().isRevoked()) || open.contains(name))
          && precedesRestore(count == null ? 0 : count.id())) {
        names.add(name);
      }
    }
    return names;
  }

  private static boolean holdsUncountedCash(ShiftTotals shift) {
    return shift.countedUnits() == null && shift.expectedUnits() != 0;
  }

  private Finding terminal() {
    List<String> open = cashiers(ReportChecks::lacksTerminalTotal);
    return open.isEmpty()
        ? counted("terminal total", Posting.TERMINAL_DIFFERENCES)
        : new Finding(
            NOT_CHECKED,
            "enter the terminal's own totals for the shifts of " + String.join(", ", open),
            false);
  }

  private static boolean lacksTerminalTotal(ShiftTotals shift) {
    TerminalTotals totals = shift.terminal();
    return totals != null && totals.countedUnits() == null && totals.expectedUnits() != 0;
  }

  private List<String> cashiers(Predicate<ShiftTotals> hasShift) {
    return shifts.cashiers().stream()
        .filter(each -> each.shifts().stream().anyMatch(hasShift))
        .map(CashierShifts::login)
        .map(each -> each.name())
        .toList();
  }

  /** Closing a shift posts its difference, after which the ledger has what was counted. */
  private Finding counted(String noun, String differences) {
    long units = -balances.of(differences);
    return Finding.agrees(
        "no %s is left to count".formatted(noun)
            + (units == 0 ? "" : "; a difference of %s is booked".formatted(amount(units))));
  }

  private Finding safe() throws LedgerException {
    SafeCount count = SafeCount.latest(site);
    if ((count == null || precedesRestore(count.actionId())) && site.state().restores() > 0) {
      return new Finding(
          NOT_CHECKED, "a restore may have lost movements of cash; " + countAdvice(), true);
    }
    if (count != null && count.missingUnits() != 0) {
      return Finding.differs(
          "when it was counted, the safe held %s %s than the ledger expected; %s"
              .formatted(
                  amount(Math.abs(count.missingUnits())),
                  count.missingUnits() > 0 ? "less" : "more",
                  count.isCurrent()
                      ? "record the missing deposit or payout and count again, or write it off"
                      : "count it again"));
    }
    if (count != null && count.isCurrent()) {
      return Finding.agrees("the safe's count agrees with the ledger");
    }
    if (balances.of("assets:cash") < 0) {
      return new Finding(
          NOT_CHECKED,
          "%s more in cash has gone out than came in; check the bank deposits, and %s, with the cash that you have added"
              .formatted(amount(-balances.of("assets:cash")), countAdvice()),
          true);
    }
    return new Finding(NOT_CHECKED, countAdvice(), false);
  }

  private String countAdvice() throws LedgerException {
    return (site.allowsLevel3() ? "" : "finalize the upgrade, and then ")
        + "count the safe under Final report in the console";
  }

  private Finding tills() throws LedgerException {
    if (site.state().restores() > 0 && !site.allowsLevel3()) {
      return new Finding(NOT_CHECKED, "finalize the upgrade, and then open every till", false);
    }
    TillReports reports = new TillReports(site);
    List<String> silent = reports.awaitedSinceRestore();
    if (!silent.isEmpty()) {
      return new Finding(
          NOT_CHECKED,
          "a restore may have lost sales, deposits or tips of these tills; add lost products again and reload each on its own device, or revoke it: "
              + String.join("; ", silent),
          true);
    }
    // No money is missing, and a stall is not paid without these unless an organiser says so.
    List<String> late = reports.awaitedSinceSalesEnd();
    return late.isEmpty()
        ? Finding.agrees("no till has to report its sales again")
        : new Finding(
            NOT_CHECKED,
            "these tills have not reported since sales ended; open each on its own device, or revoke it: "
                + String.join("; ", late),
            false);
  }

  private Finding actionLog() throws LedgerException {
    List<String> lost = new ArrayList<>();
    for (SiteAction each : lostPayouts) {
      lost.add(
          "a restore has lost a payout of %s that %s made by hand after a transfer had failed; import the bank statements since the backup, or mark that transfer as failed again"
              .formatted(amount(each.units()), each.caller()));
    }
    for (String each : site.state().restores() == 0 ? List.<String>of() : lostFailures()) {
      lost.add("a restore has lost that transfer %s failed; mark it again".formatted(each));
    }
    return lost.isEmpty()
        ? Finding.agrees("the ledger has every payout that the action log shows")
        : Finding.differs(String.join("; ", lost));
  }

  /** Returns the transfers whose last mark is a failure, but that count as paid without a debit. */
  private List<String> lostFailures() throws LedgerException {
    List<SiteAction> marks = new ArrayList<>(actions().all("", ActionKind.TRANSFER_FAILED));
    marks.addAll(actions().all("", ActionKind.TRANSFER_PAID));
    marks.sort(Comparator.comparingLong(SiteAction::id));
    Map<String, ActionKind> last = new HashMap<>();
    marks.forEach(each -> last.put(each.details(), each.kind()));
    return BankOperations.bookings(site).transfers().stream()
        .filter(each -> each.state() == Payout.State.DONE && each.attempt().debits() == 0)
        // The name of a transfer by hand does not outlive a restore.
        .filter(each -> each.attempt().number() != 0)
        .map(BankBookings.Transfer::id)
        .filter(each -> last.get(each) == ActionKind.TRANSFER_FAILED)
        .toList();
  }

  /** The safe and the bank account may hold the organiser's own money, and so have other checks. */
  private Finding bounds() {
    List<String> found = new ArrayList<>();
    for (String each : cashiers(one -> one.closedMillis() == null && one.expectedUnits() < 0)) {
      found.add(
          "%s has paid out more than the drawer held; record the float or the cash from the safe"
              .formatted(each));
    }
    // The provider reclaims the refunds that follow its last deposit.
    long excessUnits = -balances.of(Channel.TERMINAL.account()) - flow.terminalRefundUnits();
    if (excessUnits > 0) {
      found.add(
          "the card terminal's provider has paid %s more than the terminal took; check the bank deposits, or write it off"
              .formatted(amount(excessUnits)));
    }
    for (String each :
        List.of(
            Posting.OVERPAYMENTS,
            Channel.VOUCHER.account(),
            Channel.AID.account(),
            Channel.RECOVERED.account(),
            Posting.TOP_UPS_DUE,
            Posting.PAYOUTS_DUE,
            Posting.FEES,
            Posting.DONATIONS)) {
      long units = each.startsWith("assets:") ? balances.of(each) : -balances.of(each);
      if (units < 0) {
        found.add(
            "%s cannot be %s; check its postings in the journal, and undo the wrong booking or write-off"
                .formatted(each, amount(units)));
      }
    }
    return found.isEmpty()
        ? Finding.agrees("no account has an impossible balance")
        : Finding.differs(String.join("; ", found));
  }

  private boolean precedesRestore(long actionId) throws LedgerException {
    SiteAction restore = actions().last("", ActionKind.RESTORE);
    return restore != null && actionId < restore.id();
  }

  private ActionTable actions() {
    return site.actions().table();
  }

  private String amount(long units) {
    return site.token().format(units) + " " + site.token().symbol();
  }
}
