package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.desk.Operation.Kind;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code meshpay web cashier list}: prints the cashiers and their shifts from the node's files. */
@Command(
    name = "list",
    description = "List the cashiers with their limits and the totals of their shifts.")
final class CashierListCommand extends DeskSubcommand {
  @Override
  protected int run(WebConfig config, Committee committee, Output output)
      throws IOException, OperatorException {
    List<JournalEntry> journal = DeskJournal.read(config.directory(), committee);
    ObjectNode json = Output.object();
    ArrayNode cashiers = json.putArray("cashiers");
    List<String> lines = new ArrayList<>();
    for (Cashier cashier : new CashierFile(config.directory(), () -> committee).read()) {
      Token token = cashier.token();
      String limit = token.format(cashier.limit());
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
      for (Shift shift : Shift.all(cashier, journal)) {
        JournalEntry closing = shift.closing();
        if (closing == null) {
          describe(shift, "open shift", shifts.addObject(), lines);
        } else {
          String closedAt = Instant.ofEpochSecond(closing.atMillis() / 1_000).toString();
          describe(
              shift, "closed " + closedAt, shifts.addObject().put("closedAt", closedAt), lines);
        }
      }
    }
    if (lines.isEmpty()) {
      lines.add("There are no cashiers. Add one with \"meshpay web cashier add\".");
    }
    output.result(json, lines);
    return ExitCode.DONE;
  }

  private static void describe(Shift shift, String title, ObjectNode json, List<String> lines) {
    Token token = shift.token();
    String in = token.format(shift.total(Kind.TOP_UP));
    String out = token.format(shift.total(Kind.CASH_OUT));
    String net = token.format(shift.taken());
    json.put("topUps", shift.count(Kind.TOP_UP))
        .put("cashIn", in)
        .put("cashOuts", shift.count(Kind.CASH_OUT))
        .put("cashOut", out)
        .put("net", net);
    lines.add(
        "  %s: top-ups %s (%d), cash-outs %s (%d), net %s"
            .formatted(title, in, shift.count(Kind.TOP_UP), out, shift.count(Kind.CASH_OUT), net));
    String corrected = token.format(shift.total(Kind.CORRECTION));
    String expected = token.format(shift.expected());
    json.put("corrected", corrected).put("expected", expected);
    String drawer = "    corrections %s, expected in the drawer %s".formatted(corrected, expected);
    Long counted = shift.counted();
    if (counted != null) {
      String difference = token.format(shift.difference());
      json.put("counted", token.format(counted)).put("difference", difference);
      drawer += ", counted %s, difference %s".formatted(token.format(counted), difference);
    }
    lines.add(drawer);
    ArrayNode unresolved = json.putArray("unresolved");
    for (JournalEntry entry : shift.unresolved()) {
      Operation operation = entry.operation();
      unresolved.add(entry.toJson());
      lines.add(
          "    outcome unknown: %s of %s for %s, %s"
              .formatted(
                  operation.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                  token.format(operation.amount()),
                  operation.address(),
                  operation.ledgerId()));
    }
  }
}
