package io.meshpay.web.desk;

import io.meshpay.command.CommandFailure;
import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.desk.GatewayClient.Rejected;
import io.meshpay.web.desk.GatewayClient.Withdrawal;
import io.meshpay.web.desk.JournalEntry.State;
import io.meshpay.web.desk.Operation.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code meshpay web cashier replay}: repeats the journal's completed operations at a gateway whose
 * ledger was restored. The node never does this by itself, because it cannot tell a restored ledger
 * from another gateway's, where every top-up would be credited again.
 */
@Command(
    name = "replay",
    description =
        "After \"gateway restore\": repeat the desk's top-ups, and list the cash-outs that the ledger has lost. Use it only with the ledger that booked them.")
final class CashierReplayCommand extends DeskSubcommand {
  @Override
  protected int run(WebConfig config, Committee committee, Output output)
      throws CommandFailure, IOException, OperatorException, GatewayException {
    int topUps = 0;
    List<String> problems = new ArrayList<>();
    try (GatewayClient gateway = gateway(config)) {
      for (JournalEntry entry : DeskJournal.read(config.directory(), committee)) {
        if (entry.is(Kind.TOP_UP, State.DONE)) {
          topUps++;
          repeatTopUp(gateway, entry.operation(), problems);
        } else if (entry.is(Kind.CASH_OUT, State.DONE)) {
          checkCashOut(gateway, entry.operation(), problems);
        }
      }
    }
    ObjectNode json = Output.object().put("topUps", topUps);
    problems.forEach(json.putArray("problems")::add);
    Stream<String> summary =
        Stream.of(
            "Top-ups repeated: " + topUps + ". Only those that were never paid are credited.");
    output.result(json, Stream.concat(summary, problems.stream()).toArray(String[]::new));
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.REFUSED;
  }

  private static void repeatTopUp(GatewayClient gateway, Operation topUp, List<String> problems)
      throws GatewayException {
    if (gateway.credit(
            topUp.ledgerId(), topUp.address(), topUp.token(), topUp.amount(), topUp.ledgerName())
        instanceof Rejected rejected) {
      problems.add("The gateway refused the top-up " + topUp.ledgerId() + ": " + rejected.reason());
    }
  }

  private static void checkCashOut(GatewayClient gateway, Operation cashOut, List<String> problems)
      throws GatewayException {
    Withdrawal found =
        gateway.withdrawalsOf(cashOut.address()).stream()
            .filter(each -> each.sequenceNumber() == cashOut.sequenceNumber())
            .findFirst()
            .orElse(null);
    if (found == null) {
      problems.add(
          "The ledger lacks a withdrawal that was paid in cash. Run: meshpay gateway restore --payer "
              + cashOut.address());
    } else if (!found.status().equals("paid")) {
      problems.add(
          "Withdrawal %d was paid in cash but is %s. Run: meshpay gateway withdrawals --paid %d --reference '%s'"
              .formatted(
                  found.number(), found.status(), found.number(), cashOut.ledgerReference()));
    } else if (!found.reference().equals(cashOut.ledgerReference())) {
      problems.add(
          "Withdrawal %d may have been paid twice: %s handed out %s %s for it, but the ledger has a payout with the reference '%s'. Ask who recorded that payout whether money left for it, and reclaim it from %s if so."
              .formatted(
                  found.number(),
                  cashOut.cashier(),
                  found.amount(),
                  found.token(),
                  found.reference(),
                  cashOut.address()));
    }
  }
}
