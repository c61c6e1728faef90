package io.meshpay.site.command;

import static io.meshpay.site.command.GatewayConsole.amount;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.JsonCommand;
import io.meshpay.command.Output;
import io.meshpay.command.Table;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site settle}: has the gateway settle the stalls, and writes the bank file. */
@Command(
    name = "settle",
    description = {
      "Pay each stall its sales less refunds and its fee, and write the file for the bank.",
      "Run it on the gateway's machine, as often as you like: it pays nothing twice. The bank file"
          + " also pays visitors' withdrawals. Record cash payouts in the console."
    },
    footer = {"", "docs/event/money.md describes periods, fees and bank files."})
final class SiteSettleCommand extends JsonCommand {
  @Mixin GatewayConsole gateway;

  @Option(names = "--stall", paramLabel = "ID", description = "Settle only this stall.")
  private @Nullable String stall;

  @Option(names = "--dry-run", description = "Show what would be paid, and change nothing.")
  private boolean isDryRun;

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Where to write the bank file (default: ORDER.xml in the current directory).")
  private @Nullable Path out;

  @Option(
      names = "--order",
      paramLabel = "ORDER",
      description = "Settle nothing, and write the file of this earlier bank order again.")
  private @Nullable String order;

  private final ObjectNode json = Output.object();
  private final List<String> lines = new ArrayList<>();
  private boolean isComplete = true;

  @Override
  protected int run(Output output) throws CommandFailure, IOException {
    if (order != null && (isDryRun || stall != null)) {
      throw usageError("--order settles nothing; do not combine it with --dry-run or --stall");
    }
    // The existing file may not have reached the bank yet.
    if (out != null && Files.exists(out)) {
      throw CommandFailure.input("EXISTS", out + " already exists; choose another file name");
    }
    requireWritable("--out", out);
    ObjectNode before = gateway.call("payouts", Output.object());
    Token token = GatewayConsole.token(before);
    if (order != null) {
      writeBankFile(token, Output.object().put("order", order));
    } else if (isDryRun) {
      showStalls(token, preview(before));
      lines.add("This was a dry run, so nothing was paid.");
    } else {
      ObjectNode request = Output.object().put("key", GatewayConsole.newKey());
      showStalls(token, gateway.call("settle", request.put("stall", stall)).path("stalls"));
      writeBankFile(token, Output.object().put("key", GatewayConsole.newKey()));
      showWhatRemains(token, gateway.call("payouts", Output.object()));
    }
    String status = isDryRun ? "dry_run" : order == null ? "settled" : "written";
    json.put("status", isComplete ? status : "incomplete").set("token", before.path("token"));
    output.printableResult(json, lines);
    return isComplete ? ExitCode.DONE : ExitCode.REFUSED;
  }

  /** Returns the open periods in the form that {@code settle} reports. */
  private ArrayNode preview(JsonNode payouts) throws CommandFailure {
    ArrayNode stalls = json.arrayNode();
    for (JsonNode each : payouts.path("stalls")) {
      ObjectNode entry = stalls.addObject();
      entry.set("stall", each.path("stall")).set("name", each.path("name"));
      if (!each.path("balanceUnits").asString().equals("0")) {
        entry.set("settled", each.path("next"));
      }
    }
    payouts.path("unreadable").forEach(stalls::add);
    if (stall != null) {
      stalls.removeIf(each -> !each.path("stall").asString().equals(stall));
      if (stalls.isEmpty()) {
        throw CommandFailure.refused("UNKNOWN_STALL", "this site has no stall with that id");
      }
    }
    return stalls;
  }

  private void showStalls(Token token, JsonNode stalls) {
    json.set("stalls", stalls);
    Table table =
        new Table(
            "%-24s %6s %10s %10s %10s %10s  %s",
            "stall", "period", "sales", "refunds", "fee", "payout", "to");
    List<String> problems = new ArrayList<>();
    for (JsonNode each : stalls) {
      JsonNode period = each.path("settled");
      if (each.has("problem")) {
        isComplete = false;
        problems.add(
            "%s is not settled: %s"
                .formatted(each.path("name").asString(), each.path("problem").asString()));
      } else if (period.isObject()) {
        String payee = period.path("payee").asString();
        table.row(
            each.path("name").asString(),
            period.path("period").asInt(),
            amount(token, period, "salesUnits"),
            amount(token, period, "refundsUnits"),
            amount(token, period, "feeUnits"),
            amount(token, period, "payoutUnits"),
            payee.isEmpty() ? "cash" : payee);
      }
    }
    lines.addAll(table.lines().size() > 1 ? table.lines() : List.of("No stall has a new payout."));
    lines.addAll(problems);
  }

  private void writeBankFile(Token token, ObjectNode request) throws CommandFailure {
    ObjectNode response = gateway.call("bank-file", request);
    if (!response.has("order")) {
      lines.add("No bank file was written, because there is nothing new to pay by bank.");
      return;
    }
    JsonNode written = response.path("order");
    String id = written.path("order").asString();
    Path file = out == null ? Path.of(id + ".xml") : out;
    try {
      DurableFiles.replace(file, response.path("file").path("text").asString());
    } catch (IOException e) {
      throw CommandFailure.input(
          "IO",
          "%s; when a file can be written, repeat the command with --order %s"
              .formatted(FailureText.describe(e), id));
    }
    json.put("bankFile", file.toString()).set("order", written);
    lines.add("Upload %s to your bank, once. It is %s.".formatted(file, describe(token, written)));
  }

  private static String describe(Token token, JsonNode order) {
    return "order %s (payments: %d, total: %s %s)"
        .formatted(
            order.path("order").asString(),
            order.path("payments").asInt(),
            amount(token, order, "units"),
            token.symbol());
  }

  /** An interrupted run may have made an order whose file nobody has. */
  private void showWhatRemains(Token token, JsonNode payouts) {
    ArrayNode openOrders = json.putArray("earlierOrders");
    for (JsonNode each : payouts.path("bankOrders")) {
      if (each.path("openPayments").asInt() > 0 && !each.equals(json.path("order"))) {
        openOrders.add(each);
        lines.add(
            ("The earlier %s is not recorded as paid. If your bank never got it, write its file"
                    + " with --order.")
                .formatted(describe(token, each)));
      }
    }
    for (JsonNode each : payouts.path("stalls")) {
      for (JsonNode period : each.path("periods")) {
        if (period.path("status").asString().equals("payable")
            && period.path("method").asString().equals("cash")) {
          lines.add(
              "%s gets %s in cash. Record that in the console before you hand it out."
                  .formatted(each.path("name").asString(), amount(token, period, "payoutUnits")));
        }
      }
    }
    json.set("held", payouts.path("held"));
    for (JsonNode each : payouts.path("held")) {
      lines.add(
          ("Withdrawal %s of %s is on hold, because it may have been paid before a restore."
                  + " Resolve it under Payouts in the console.")
              .formatted(each.path("withdrawal").asString(), amount(token, each, "units")));
    }
    json.set("manual", payouts.path("manual"));
    for (JsonNode each : payouts.path("manual")) {
      lines.add(
          "Withdrawal %s of %s is left out: %s. See Payouts in the console."
              .formatted(
                  each.path("withdrawal").asString(),
                  amount(token, each, "units"),
                  each.path("reason").asString()));
    }
    if (payouts.path("forBank").path("payments").asInt() > 0) {
      lines.add("More withdrawals are waiting; repeat the command for another bank file.");
    }
  }
}
