package io.meshpay.site.accounts.payout;

import io.meshpay.command.export.ExportTable;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.contract.PayoutRequest.ReportSection;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import java.util.List;

/** The final report as a table, with one row for each figure. */
public final class FinalReportTable {
  private final ExportTable table =
      new ExportTable(ExportTable.Dialect.QUOTED, "section,item,amount,currency");
  private final Token token;

  private FinalReportTable(Token token) {
    this.token = token;
  }

  public static ExportTable of(
      Token token,
      List<ReportSection> sections,
      List<StallFigures> stalls,
      List<ReportSection> closing,
      List<String> problems,
      List<String> notes) {
    FinalReportTable report = new FinalReportTable(token);
    sections.forEach(report::addSection);
    stalls.forEach(report::addStall);
    closing.forEach(report::addSection);
    problems.forEach(each -> report.table.row("Problem", each, "", ""));
    notes.forEach(each -> report.table.row("Note", each, "", ""));
    return report.table;
  }

  private void addSection(ReportSection section) {
    section.rows().forEach(row -> add(section.label(), row.label(), row.units()));
    add(section.label(), "Total", section.units());
  }

  private void addStall(StallFigures stall) {
    String section = "Stall " + stall.name();
    add(section, "Sales", stall.salesUnits());
    add(section, "Refunds and deposits paid out", stall.refundsUnits());
    if (stall.depositsUnits() != 0) {
      add(section, "Cup deposits to the site", stall.depositsUnits());
    }
    add(section, "Fees", stall.feeUnits());
    add(section, "Payouts", stall.payoutUnits());
    add(section, "Balance", stall.balanceUnits());
  }

  private void add(String section, String item, long units) {
    table.row(section, item, ExportTable.amount(token, units), token.symbol());
  }
}
