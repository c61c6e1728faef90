package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.bank.BankBalance;
import io.meshpay.gateway.ledger.CashFlow;
import io.meshpay.gateway.ledger.CashFlow.Item;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Posting;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.sales.MoneySummary;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.Heading;
import io.meshpay.site.contract.PayoutRequest.ReportRow;
import io.meshpay.site.contract.PayoutRequest.ReportSection;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import io.meshpay.site.contract.PayoutRequest.TextFile;
import io.meshpay.site.contract.SalesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What came in, what went out, the fees, and what nobody has claimed. The first less the second
 * equals the other two, unless there are {@link #problems}.
 *
 * @param balances those of the journal's accounts
 * @param unreadable why some stalls have no statement
 */
record FinalReport(
    Token token,
    MoneySummary money,
    Map<String, Long> balances,
    BankBalance bank,
    List<StallFigures> stalls,
    List<String> unreadable) {

  List<ReportSection> sections() {
    CashFlow flow = money.flow();
    List<ReportRow> cameIn =
        new ArrayList<>(
            List.of(
                new ReportRow("cash", "Top-ups in cash", flow.units(Item.CASH_IN)),
                new ReportRow("vouchers", "Vouchers, sold or not", flow.units(Item.VOUCHERS_IN)),
                new ReportRow("bank", "Top-ups by bank", flow.units(Item.BANK_IN)),
                new ReportRow("aid", "Aid, which you fund yourself", flow.units(Item.AID_IN)),
                new ReportRow(
                    "other", "Other top-ups", flow.units(Item.OTHER_IN, Item.RECOVERED_IN))));
    // Without a card terminal and cup deposits, the rows stay those of 1.0.0.
    if (flow.units(Item.TERMINAL_IN) != 0) {
      cameIn.add(new ReportRow("terminal", "Top-ups by bank card", flow.units(Item.TERMINAL_IN)));
    }
    List<ReportRow> wentOut =
        new ArrayList<>(
            List.of(
                new ReportRow(
                    "visitorsCash", "To visitors in cash", flow.units(Item.VISITORS_CASH_OUT)),
                new ReportRow(
                    "visitorsBank", "To visitors by bank", flow.units(Item.VISITORS_BANK_OUT)),
                new ReportRow("stallsCash", "To stalls in cash", flow.units(Item.STALLS_CASH_OUT)),
                new ReportRow("stallsBank", "To stalls by bank", flow.units(Item.STALLS_BANK_OUT)),
                new ReportRow("returned", "Returned to the gateway", flow.units(Item.RETURNED))));
    if (flow.terminalRefundUnits() != 0) {
      wentOut.add(
          new ReportRow("visitorsTerminal", "To visitors' bank cards", flow.terminalRefundUnits()));
    }
    List<ReportRow> kept = new ArrayList<>();
    kept.add(
        new ReportRow("fees", "Fees from stalls", money.feesUnits() - money.cupDepositsUnits()));
    if (flow.units(Item.CUPS_COLLECTED, Item.CUPS_ADVANCED) != 0) {
      kept.add(new ReportRow("deposits", "Cup deposits kept", money.cupDepositsUnits()));
    }
    return List.of(
        ReportSection.of("in", "Came in", cameIn.toArray(ReportRow[]::new)),
        ReportSection.of("out", "Went out", wentOut.toArray(ReportRow[]::new)),
        ReportSection.of("fees", "Fees", kept.toArray(ReportRow[]::new)),
        ReportSection.of(
            "unclaimed",
            "Unclaimed",
            new ReportRow("visitors", "In visitors' wallets and on cards", money.visitorsUnits()),
            new ReportRow("unsoldVouchers", "On unused vouchers", money.vouchersUnits()),
            new ReportRow("stalls", "In stalls' accounts", money.stallsUnits()),
            new ReportRow(
                "unpaidWithdrawals", "Withdrawn but not yet paid", money.withdrawalsUnits())));
  }

  /** The second section's total is the fees, plus what is unclaimed, plus the first one's total. */
  private List<ReportSection> closing() {
    long safeUnits = balance(Channel.SAFE.account());
    long drawerUnits = balance("assets:cash") - safeUnits;
    long bankUnits = balance(Channel.BANK.account());
    long terminalUnits = balance(Channel.TERMINAL.account());
    long overpaidUnits = balance(Posting.OVERPAYMENTS);
    long otherUnits =
        balance("assets") - safeUnits - drawerUnits - bankUnits - terminalUnits - overpaidUnits;
    Stream<ReportRow> counted =
        Stream.of(
            new ReportRow("drawers", "Cash in the drawers", -balance(Posting.CASH_DIFFERENCES)),
            new ReportRow("terminal", "The card terminal", -balance(Posting.TERMINAL_DIFFERENCES)));
    Stream<ReportRow> charges =
        Stream.of(
            new ReportRow("bankCharges", "Bank charges", -balance(Posting.BANK_CHARGES)),
            new ReportRow(
                "terminalCharges", "Card terminal charges", -balance(Posting.TERMINAL_CHARGES)));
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

  /** Returns the balance of an account together with its subaccounts. */
  private long balance(String account) {
    return balances.entrySet().stream()
        .filter(each -> (each.getKey() + ":").startsWith(account + ":"))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Returns what deserves attention although the figures add up. */
  private List<String> notes() {
    List<String> notes = new ArrayList<>(reasons(/* areWarnings= */ true));
    if (bank.status() == BankBalance.Status.UNKNOWN && bank.ledgerUnits() != 0) {
      notes.add(bank.text(token));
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

  private List<String> problems() {
    List<String> problems = new ArrayList<>(unreadable);
    problems.addAll(reasons(/* areWarnings= */ false));
    boolean isMoving =
        money.status() == MoneySummary.Status.CHECKING
            || money.owedUnits() != money.flow().fundsUnits()
            || money.stallsUnits() != stalls.stream().mapToLong(StallFigures::balanceUnits).sum();
    if (problems.isEmpty() && isMoving) {
      problems.add("payments were in flight, so the figures may not add up; ask again in a minute");
    }
    if (bank.isProblem()) {
      problems.add(bank.text(token));
    }
    return problems;
  }

  private SalesRequest.MoneyStatus status() {
    if (money.status() != MoneySummary.Status.BALANCED || !bank.isProblem()) {
      return SalesRequest.MoneyStatus.valueOf(money.status().name());
    }
    return bank.status() == BankBalance.Status.INCOMPLETE
        ? SalesRequest.MoneyStatus.UNKNOWN
        : SalesRequest.MoneyStatus.UNBALANCED;
  }

  PayoutRequest.EventReport describe(Heading heading) {
    String csv =
        FinalReportTable.of(token, sections(), stalls, closing(), problems(), notes()).csv();
    return new PayoutRequest.EventReport(
        heading,
        status(),
        sections(),
        stalls,
        closing(),
        BankOperations.describe(bank, token),
        problems(),
        notes(),
        new TextFile("final-report.csv", "text/csv", csv));
  }
}
