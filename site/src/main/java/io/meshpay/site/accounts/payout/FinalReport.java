package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.sales.MoneySummary;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.CheckResult;
import io.meshpay.site.contract.PayoutRequest.Heading;
import io.meshpay.site.contract.PayoutRequest.ReportCheck;
import io.meshpay.site.contract.PayoutRequest.ReportRow;
import io.meshpay.site.contract.PayoutRequest.ReportSection;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import io.meshpay.site.contract.PayoutRequest.TextFile;
import io.meshpay.site.contract.SalesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What came in, what went out, the fees, and what nobody has claimed. The first less the second
 * equals the other two, unless there are {@link #problems}.
 *
 * @param stallDepositsUnits the cup deposits that settling will move from the stalls to the fees
 * @param unreadable why some stalls have no statement
 * @param evidence the results of the {@link ReportChecks}
 */
record FinalReport(
    Token token,
    MoneySummary money,
    AccountBalances balances,
    BankBalance bank,
    List<StallFigures> stalls,
    long stallDepositsUnits,
    List<String> unreadable,
    List<ReportCheck> evidence) {

  List<ReportSection> sections() {
    CashFlow flow = money.flow();
    long writtenOffUnits = balances.of(Posting.WRITTEN_OFF);
    return List.of(
        section(
            "in",
            "Came in",
            new ReportRow("cash", "Top-ups in cash", flow.units(Item.CASH_IN)),
            new ReportRow("vouchers", "Vouchers, sold or not", flow.units(Item.VOUCHERS_IN)),
            new ReportRow("bank", "Top-ups by bank", flow.units(Item.BANK_IN)),
            new ReportRow("aid", "Aid, which you fund yourself", flow.units(Item.AID_IN)),
            new ReportRow("other", "Other top-ups", flow.units(Item.OTHER_IN, Item.RECOVERED_IN)),
            unlessZero("terminal", "Top-ups by bank card", flow.units(Item.TERMINAL_IN)),
            unlessZero("crew", "Crew cards, which you fund", flow.crewInUnits())),
        section(
            "out",
            "Went out",
            new ReportRow(
                "visitorsCash", "To visitors in cash", flow.units(Item.VISITORS_CASH_OUT)),
            new ReportRow(
                "visitorsBank", "To visitors by bank", flow.units(Item.VISITORS_BANK_OUT)),
            new ReportRow("stallsCash", "To stalls in cash", flow.units(Item.STALLS_CASH_OUT)),
            new ReportRow("stallsBank", "To stalls by bank", flow.units(Item.STALLS_BANK_OUT)),
            new ReportRow("returned", "Returned to the gateway", flow.units(Item.RETURNED)),
            unlessZero("visitorsTerminal", "To visitors' bank cards", flow.terminalRefundUnits()),
            unlessZero("crewLeftovers", "Taken back from crew cards", flow.crewOutUnits())),
        section(
            "fees",
            "Fees",
            new ReportRow("fees", "Fees from stalls", money.feesUnits() - money.cupDepositsUnits()),
            flow.units(Item.CUPS_COLLECTED, Item.CUPS_ADVANCED) == 0
                ? null
                : new ReportRow("deposits", "Cup deposits kept", money.cupDepositsUnits()),
            unlessZero("donations", "Donations", flow.donatedUnits()),
            unlessZero("unclaimed", "Unclaimed money kept", writtenOffUnits)),
        section(
            "unclaimed",
            "Unclaimed",
            new ReportRow("visitors", "In visitors' wallets and on cards", money.visitorsUnits()),
            new ReportRow("unsoldVouchers", "On unused vouchers", money.vouchersUnits()),
            new ReportRow("stalls", "In stalls' accounts", money.stallsUnits()),
            new ReportRow(
                "unpaidWithdrawals", "Withdrawn but not yet paid", money.withdrawalsUnits()),
            unlessZero("booked", "Booked as income", -writtenOffUnits)));
  }

  private static ReportSection section(String id, String label, @Nullable ReportRow... rows) {
    return ReportSection.of(
        id, label, Stream.of(rows).filter(Objects::nonNull).toArray(ReportRow[]::new));
  }

  /** An event that uses no later feature has the rows of version 1.0.0. */
  private static @Nullable ReportRow unlessZero(String id, String label, long units) {
    return units == 0 ? null : new ReportRow(id, label, units);
  }

  /** The second section's total is the fees, plus what is unclaimed, plus the first one's total. */
  private List<ReportSection> closing() {
    long safeUnits = balances.of(Channel.SAFE.account());
    long drawerUnits = balances.of("assets:cash") - safeUnits;
    long bankUnits = balances.of(Channel.BANK.account());
    long terminalUnits = balances.of(Channel.TERMINAL.account());
    long overpaidUnits = balances.of(Posting.OVERPAYMENTS);
    long otherUnits =
        balances.of("assets") - safeUnits - drawerUnits - bankUnits - terminalUnits - overpaidUnits;
    Stream<ReportRow> counted =
        Stream.of(
            new ReportRow("drawers", "Cash in the drawers", -balances.of(Posting.CASH_DIFFERENCES)),
            new ReportRow(
                "terminal", "The card terminal", -balances.of(Posting.TERMINAL_DIFFERENCES)));
    Stream<ReportRow> charges =
        Stream.of(
            new ReportRow("bankCharges", "Bank charges", -balances.of(Posting.BANK_CHARGES)),
            new ReportRow(
                "terminalCharges", "Card terminal charges", -balances.of(Posting.TERMINAL_CHARGES)),
            new ReportRow("writtenOff", "Written off", -balances.of(Posting.WRITE_OFFS)));
    return List.of(
        ReportSection.of(
            "differences",
            "Counted, less expected",
            Stream.concat(counted, charges.filter(each -> each.units() != 0))
                .toArray(ReportRow[]::new)),
        ReportSection.of(
            "holdings",
            "You should hold",
            new ReportRow("other", "For vouchers, aid and others", otherUnits),
            new ReportRow("overpaid", "Overpayments to reclaim", overpaidUnits),
            new ReportRow("terminal", "At the terminal's provider", terminalUnits),
            new ReportRow("drawers", "In open drawers", drawerUnits),
            new ReportRow("safe", "In the safe", safeUnits),
            new ReportRow("bank", "In the bank account", bankUnits)));
  }

  /** Returns what deserves attention although the figures add up. */
  private List<String> notes() {
    List<String> notes = new ArrayList<>(reasons(/* areWarnings= */ true));
    if (bank.status() == BankBalance.Status.UNKNOWN && bank.ledgerUnits() != 0) {
      notes.add(bank.text(token));
    }
    long lateUnits = balances.of(Posting.WRITTEN_OFF) - Math.max(0, money.visitorsUnits());
    if (lateUnits > 0) {
      notes.add(
          "%s %s was claimed after you booked it as income; book the unclaimed money again"
              .formatted(token.format(lateUnits), token.symbol()));
    }
    if (stallDepositsUnits != 0) {
      String note =
          stallDepositsUnits > 0
              ? "the stalls' accounts include %s %s of your cup deposits; settle the stalls to count them as kept"
              : "you owe the stalls another %s %s for returned cups; settle the stalls to deduct that from the deposits kept";
      notes.add(note.formatted(token.format(Math.abs(stallDepositsUnits)), token.symbol()));
    }
    for (StallFigures each : stalls) {
      long units = each.unsettledDepositsUnits();
      if (units != 0) {
        String note =
            units > 0
                ? "%s owes you %s %s in deposits that it was paid before its tills reported them; collect them in cash"
                : "%s has taken back %s %s in deposits beyond its return limit; raise that and settle again if they are real";
        notes.add(note.formatted(each.name(), token.format(Math.abs(units)), token.symbol()));
      }
    }
    return notes;
  }

  private List<String> reasons(boolean areWarnings) {
    return money.reasons().stream()
        .filter(each -> each.code().isWarning() == areWarnings)
        .map(each -> each.text(token))
        .toList();
  }

  private List<String> meshProblems() {
    List<String> problems = new ArrayList<>(unreadable);
    problems.addAll(reasons(/* areWarnings= */ false));
    boolean isMoving =
        money.status() == MoneySummary.Status.CHECKING
            || money.owedUnits() != money.flow().fundsUnits()
            || money.stallsUnits() != stalls.stream().mapToLong(StallFigures::balanceUnits).sum();
    if (problems.isEmpty() && isMoving) {
      problems.add("payments were in flight, so the figures may not add up; ask again in a minute");
    }
    return problems;
  }

  private List<ReportCheck> checks() {
    List<String> problems = meshProblems();
    CheckResult result =
        money.status() == MoneySummary.Status.UNBALANCED
            ? CheckResult.DIFFERS
            : problems.isEmpty() ? CheckResult.AGREES : CheckResult.NOT_CHECKED;
    String text =
        problems.isEmpty()
            ? "a quorum has signed the balances that the ledger expects"
            : String.join("; ", problems);
    ReportCheck mesh = new ReportCheck("mesh", "Authorities", result, text, !problems.isEmpty());
    return Stream.concat(Stream.of(mesh), evidence.stream()).toList();
  }

  private List<String> problems() {
    return Stream.concat(
            meshProblems().stream(),
            evidence.stream().filter(ReportCheck::problem).map(ReportCheck::text))
        .toList();
  }

  private SalesRequest.MoneyStatus status() {
    if (money.status() != MoneySummary.Status.BALANCED
        || evidence.stream().noneMatch(ReportCheck::problem)) {
      return SalesRequest.MoneyStatus.valueOf(money.status().name());
    }
    return evidence.stream().anyMatch(each -> each.result() == CheckResult.DIFFERS)
        ? SalesRequest.MoneyStatus.UNBALANCED
        : SalesRequest.MoneyStatus.UNKNOWN;
  }

  PayoutRequest.EventReport describe(Heading heading) {
    String csv =
        FinalReportTable.of(token, sections(), stalls, closing(), problems(), notes()).csv();
    return new PayoutRequest.EventReport(
        heading,
        status(),
        sections(),
        stalls,
        stallDepositsUnits,
        closing(),
        BankOperations.describe(bank, token),
        problems(),
        notes(),
        checks(),
        new TextFile("final-report.csv", "text/csv", csv));
  }
}
