package io.meshpay.site.desk;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay web cashier list}: prints the cashiers and their shifts as the gateway has them.
 */
@Command(
    name = "list",
    description = "List the cashiers with their limits and the totals of their shifts.")
final class CashierListCommand extends DeskSubcommand {
  @Override
  protected int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException {

    ObjectNode json = Output.object();
    ArrayNode cashiers = json.putArray("cashiers");
    List<String> lines = new ArrayList<>();
    for (DeskNodeRequest.CashierShifts each :
        ask(config, committee, new DeskNodeRequest.Shifts()).cashiers()) {
      CashierLogin cashier = each.login();
      Token token = Objects.requireNonNull(committee.tokenBySymbol(cashier.token()));
      String limit = token.format(cashier.limitUnits());
      lines.add(
          "%s: %s, limit %s %s in 24 hours"
              .formatted(
                  cashier.name(),
                  cashier.isRevoked() ? "revoked" : "active",
                  limit,
                  token.symbol()));
      ArrayNode shifts =
          cashiers
              .addObject()
              .put("name", cashier.name())
              .put("revoked", cashier.isRevoked())
              .put("limit", limit)
              .put("token", token.symbol())
              .putArray("shifts");
      for (ShiftTotals shift : each.shifts()) {
        Long closedMillis = shift.closedMillis();
        ObjectNode entry = shifts.addObject();
        if (closedMillis == null) {
          describe(shift, token, "open shift", entry, lines);
        } else {
          String closedAt = Instant.ofEpochSecond(closedMillis / 1_000).toString();
          describe(shift, token, "closed " + closedAt, entry.put("closedAt", closedAt), lines);
        }
      }
    }
    if (lines.isEmpty()) {
      lines.add("There are no cashiers. Add one with \"meshpay web cashier add\".");
    }
    output.result(json, lines);
    return ExitCode.DONE;
  }

  private static void describe(
      ShiftTotals shift, Token token, String title, ObjectNode json, List<String> lines) {

    String in = token.format(shift.topUpUnits());
    String out = token.format(shift.cashOutUnits());
    String net = token.format(shift.takenUnits());
    json.put("topUps", shift.topUps())
        .put("cashIn", in)
        .put("cashOuts", shift.cashOuts())
        .put("cashOut", out)
        .put("net", net);
    lines.add(
        "  %s: top-ups %s (%d), cash-outs %s (%d), net %s"
            .formatted(title, in, shift.topUps(), out, shift.cashOuts(), net));
    String corrected = token.format(shift.correctionUnits());
    String expected = token.format(shift.expectedUnits());
    json.put("corrected", corrected).put("expected", expected);
    String drawer = "    corrections %s, expected in the drawer %s".formatted(corrected, expected);
    Long counted = shift.countedUnits();
    if (counted != null) {
      String difference = token.format(counted - shift.expectedUnits());
      json.put("counted", token.format(counted)).put("difference", difference);
      drawer += ", counted %s, difference %s".formatted(token.format(counted), difference);
    }
    lines.add(drawer);
    json.putArray("unresolved"); // Programs for version 1.0 read it.
  }
}
