package io.meshpay.site.command;

import static io.meshpay.site.command.GatewayConsole.amount;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.command.Table;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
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

  @Option(names = "--csv", paramLabel = "FILE", description = "Also write it to a CSV file.")
  private @Nullable Path csv;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    requireWritable("--csv", csv);
    ObjectNode report = gateway.call("final-report", Output.object());
    JsonNode file = report.remove("file");
    if (csv != null) {
      DurableFiles.replace(csv, file.path("text").asString());
    }
    boolean isClean = report.path("problems").isEmpty();
    output.printableResult(report.put("status", isClean ? "ok" : "problems"), lines(report));
    return isClean ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static List<String> lines(JsonNode report) {
    Token token = GatewayConsole.token(report);
    Instant time = Instant.ofEpochMilli(report.path("atMillis").asLong());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s: final report in %s, as of %s"
            .formatted(
                report.path("event").asString(),
                token.symbol(),
                time.truncatedTo(ChronoUnit.SECONDS)));
    for (JsonNode section : report.path("sections")) {
      Table table =
          new Table(
              "%-32s %12s", section.path("label").asString(), amount(token, section, "units"));
      for (JsonNode row : section.path("rows")) {
        table.row("  " + row.path("label").asString(), amount(token, row, "units"));
      }
      lines.add("");
      lines.addAll(table.lines());
    }
    Table stalls =
        new Table(
            "%-32s %12s %10s %10s %12s %10s",
            "stall", "sales", "refunds", "fees", "payouts", "balance");
    for (JsonNode each : report.path("stalls")) {
      stalls.row(
          each.path("name").asString(),
          amount(token, each, "salesUnits"),
          amount(token, each, "refundsUnits"),
          amount(token, each, "feeUnits"),
          amount(token, each, "payoutUnits"),
          amount(token, each, "balanceUnits"));
    }
    lines.add("");
    lines.addAll(stalls.lines());
    lines.add("");
    report.path("notes").forEach(each -> lines.add("Note: " + each.asString()));
    report.path("problems").forEach(each -> lines.add("Problem: " + each.asString()));
    if (report.path("problems").isEmpty()) {
      lines.add("What came in less what went out equals the fees plus what is unclaimed.");
    }
    return lines;
  }
}
