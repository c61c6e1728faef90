package io.meshpay.site.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.JsonCommand;
import io.meshpay.client.command.Output;
import io.meshpay.command.Table;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.BankFile;
import io.meshpay.site.contract.PayoutRequest.BankOrderSummary;
import io.meshpay.site.contract.PayoutRequest.HeldWithdrawal;
import io.meshpay.site.contract.PayoutRequest.ManualPayment;
import io.meshpay.site.contract.PayoutRequest.PayoutMethod;
import io.meshpay.site.contract.PayoutRequest.PayoutOverview;
import io.meshpay.site.contract.PayoutRequest.PayoutStatus;
import io.meshpay.site.contract.PayoutRequest.Period;
import io.meshpay.site.contract.PayoutRequest.Settlements;
import io.meshpay.site.contract.PayoutRequest.StallFigures;
import io.meshpay.site.contract.PayoutRequest.StallResult;
import io.meshpay.site.contract.PayoutRequest.WrittenOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay site settle}: has the gateway settle the stalls, and writes the bank file. */
@Command(
    name = "settle",
    description = {
      "Pay each stall its sales less refunds, deposits and its fee, and write the file for the bank.",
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
      names = "--without-reports",
      description =
          "Also settle stalls whose tills have not reported all their sales. Their unreported deposits stay with the wrong party.")
  private boolean isWithoutReports;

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
    PayoutOverview before = payouts();
    Token token = GatewayConsole.token(before.heading());
    if (order != null) {
      writeBankFile(token, new BankFile(null, order, null, null, null, null));
    } else if (isDryRun) {
      showStalls(token, preview(before));
      before.stalls().stream()
          .filter(each -> stall == null || each.stall().equals(stall))
          .flatMap(each -> Stream.ofNullable(each.awaitedTills()).flatMap(List::stream))
          .forEach(each -> lines.add(each + " has not reported all its sales yet."));
      lines.add("This was a dry run, so nothing was paid.");
    } else {
      showStalls(
          token,
          gateway
              .call(
                  new PayoutRequest.Settle(
                      GatewayConsole.newKey(), stall, isWithoutReports ? true : null),
                  Settlements.class)
              .stalls());
      BankOrderSummary written =
          writeBankFile(token, new BankFile(GatewayConsole.newKey(), null, null, null, null, null));
      showWhatRemains(token, payouts(), written);
    }
    String status = isDryRun ? "dry_run" : order == null ? "settled" : "written";
    json.put("status", isComplete ? status : "incomplete")
        .set("token", SiteJson.toTree(before.heading().token()));
    output.printableResult(json, lines);
    return isComplete ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private PayoutOverview payouts() throws CommandFailure {
    return gateway.call(new PayoutRequest.Payouts(), PayoutOverview.class);
  }

  private void put(String field, List<? extends Record> records) {
    json.putArray(field).addAll(records.stream().map(SiteJson::toTree).toList());
  }

  /** Returns the open periods in the form that {@code settle} reports. */
  private List<StallResult> preview(PayoutOverview payouts) throws CommandFailure {
    List<StallResult> stalls = new ArrayList<>();
    for (StallFigures each : payouts.stalls()) {
      stalls.add(
          new StallResult(
              each.stall(),
              each.name(),
              each.balanceUnits() + each.next().payoutUnits() == 0 ? null : each.next(),
              null,
              null));
    }
    stalls.addAll(payouts.unreadable());
    if (stall != null) {
      stalls.removeIf(each -> !each.stall().equals(stall));
      if (stalls.isEmpty()) {
        throw CommandFailure.refused("UNKNOWN_STALL", "this site has no stall with that id");
      }
    }
    return stalls;
  }

  private void showStalls(Token token, List<StallResult> stalls) {
    put("stalls", stalls);
    Table table =
        new Table(
            "%-24s %6s %10s %10s %10s %10s %10s  %s",
            "stall", "period", "sales", "refunds", "deposits", "fee", "payout", "to");
    List<String> problems = new ArrayList<>();
    for (StallResult each : stalls) {
      Period period = each.settled();
      if (each.problem() != null) {
        isComplete = false;
        problems.add("%s is not settled: %s".formatted(each.name(), each.problem()));
      } else if (period != null) {
        String payee = period.payee();
        table.row(
            each.name(),
            period.period(),
            token.format(period.salesUnits()),
            token.format(period.refundsUnits()),
            token.format(period.depositsUnits()),
            token.format(period.feeUnits()),
            token.format(period.payoutUnits()),
            payee.isEmpty() ? "cash" : payee);
      }
    }
    lines.addAll(table.lines().size() > 1 ? table.lines() : List.of("No stall has a new payout."));
    lines.addAll(problems);
    if (stalls.stream().anyMatch(each -> "TILLS_AWAITED".equals(each.problemCode()))) {
      lines.add("If such a till is lost or was not used, add --without-reports.");
    }
  }

  /** Returns the order, or null if there was nothing to pay. */
  private @Nullable BankOrderSummary writeBankFile(Token token, BankFile request)
      throws CommandFailure {
    WrittenOrder response = gateway.call(request, WrittenOrder.class);
    BankOrderSummary written = response.order();
    if (written == null || response.file() == null) {
      lines.add("No bank file was written, because there is nothing new to pay by bank.");
      return null;
    }
    String id = written.order();
    Path file = out == null ? Path.of(id + ".xml") : out;
    try {
      DurableFiles.replace(file, response.file().text());
    } catch (IOException e) {
      throw CommandFailure.input(
          "IO",
          "%s; when a file can be written, repeat the command with --order %s"
              .formatted(FailureText.describe(e), id));
    }
    json.put("bankFile", file.toString()).set("order", SiteJson.toTree(written));
    lines.add("Upload %s to your bank, once. It is %s.".formatted(file, describe(token, written)));
    return written;
  }

  private static String describe(Token token, BankOrderSummary order) {
    return "order %s (payments: %d, total: %s %s)"
        .formatted(order.order(), order.payments(), token.format(order.units()), token.symbol());
  }

  /** An interrupted run may have made an order whose file nobody has. */
  private void showWhatRemains(
      Token token, PayoutOverview payouts, @Nullable BankOrderSummary written) {
    ArrayNode openOrders = json.putArray("earlierOrders");
    for (BankOrderSummary each : payouts.bankOrders()) {
      if (each.openPayments() > 0 && !each.equals(written)) {
        openOrders.add(SiteJson.toTree(each));
        lines.add(
            ("The earlier %s is not recorded as paid. If your bank never got it, write its file"
                    + " with --order.")
                .formatted(describe(token, each)));
      }
    }
    for (StallFigures each : payouts.stalls()) {
      for (Period period : each.periods()) {
        if (period.status() == PayoutStatus.PAYABLE && period.method() == PayoutMethod.CASH) {
          lines.add(
              "%s gets %s in cash. Record that in the console before you hand it out."
                  .formatted(each.name(), token.format(period.payoutUnits())));
        }
      }
    }
    put("held", payouts.held());
    for (HeldWithdrawal each : payouts.held()) {
      lines.add(
          ("Withdrawal %s of %s is on hold, because it may have been paid before a restore."
                  + " Resolve it under Payouts in the console.")
              .formatted(each.withdrawal(), token.format(each.units())));
    }
    put("manual", payouts.manual());
    for (ManualPayment each : payouts.manual()) {
      lines.add(
          "Withdrawal %s of %s is left out: %s. See Payouts in the console."
              .formatted(each.withdrawal(), token.format(each.units()), each.reason()));
    }
    if (payouts.forBank().payments() > 0) {
      lines.add("More withdrawals are waiting; repeat the command for another bank file.");
    }
  }
}
