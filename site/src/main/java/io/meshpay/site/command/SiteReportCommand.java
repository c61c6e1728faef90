package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.Table;
import io.meshpay.command.export.ExportOptions;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.accounts.payout.FinalReportTable;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.EventReport;
import io.meshpay.site.contract.PayoutRequest.ReportRow;
import io.meshpay.site.contract.PayoutRequest.ReportSection;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site report}: prints the final report. */
@Command(
    name = "report",
    description = {
      "Print the final report: what came in and went out, the fees, and what is unclaimed.",
      "Run it on the gateway's machine, at any time. It exits with 1 if the report names a problem."
    })
final class SiteReportCommand extends JsonCommand {
  @Mixin GatewayConsole gateway;

  @Mixin ExportOptions export;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    requireWritable("--csv", export.csv);
    requireWritable("--xlsx", export.xlsx);
    EventReport report = gateway.call(new PayoutRequest.FinalReport(), EventReport.class);
    export.write(
        FinalReportTable.of(
            GatewayConsole.token(report.heading()),
            report.sections(),
            report.stalls(),
            report.closing(),
            report.problems(),
            report.notes()));
    boolean isClean = report.problems().isEmpty();
    ObjectNode json = SiteJson.toTree(report).without("file");
    output.printableResult(json.put("status", isClean ? "ok" : "problems"), lines(report));
    return isClean ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static List<String> lines(EventReport report) {
    Token token = GatewayConsole.token(report.heading());
    Instant time = Instant.ofEpochMilli(report.heading().atMillis());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s: final report in %s, as of %s"
            .formatted(
                report.heading().event(), token.symbol(), time.truncatedTo(ChronoUnit.SECONDS)));
    addSections(lines, report.sections(), token);
    Table stalls =
        new Table(
            "%-32s %12s %10s %10s %10s %12s %10s",
            "stall", "sales", "refunds", "deposits", "fees", "payouts", "balance");
    for (StallFigures each : report.stalls()) {
      stalls.row(
          each.name(),
          token.format(each.salesUnits()),
          token.format(each.refundsUnits()),
          token.format(each.depositsUnits()),
          token.format(each.feeUnits()),
          token.format(each.payoutUnits()),
          token.format(each.balanceUnits()));
    }
    lines.add("");
    lines.addAll(stalls.lines());
    addSections(lines, report.closing(), token);
    lines.add("");
    for (PayoutRequest.ReportCheck each : report.checks()) {
      if (!each.problem()) {
        boolean agrees = each.result() == PayoutRequest.CheckResult.AGREES;
        lines.add((agrees ? "Checked: " : "Not checked: ") + each.text());
      }
    }
    report.notes().forEach(each -> lines.add("Note: " + each));
    report.problems().forEach(each -> lines.add("Problem: " + each));
    if (report.problems().isEmpty()) {
      lines.add("What came in less what went out equals the fees plus what is unclaimed.");
    }
    return lines;
  }

  private static void addSections(List<String> lines, List<ReportSection> sections, Token token) {
    for (ReportSection section : sections) {
      Table table = new Table("%-32s %12s", section.label(), token.format(section.units()));
      for (ReportRow row : section.rows()) {
        table.row("  " + row.label(), token.format(row.units()));
      }
      lines.add("");
      lines.addAll(table.lines());
    }
  }
}
