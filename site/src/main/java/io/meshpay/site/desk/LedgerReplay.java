package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.site.desk.GatewayClient.Rejected;
import io.meshpay.site.desk.GatewayClient.Withdrawal;
import io.meshpay.site.desk.JournalEntry.State;
import io.meshpay.site.desk.Operation.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Repeats the journal's completed operations at a gateway whose ledger was restored. The node never
 * does this by itself, because it cannot tell a restored ledger from another gateway's, where every
 * top-up would be credited again.
 *
 * @param topUps the top-ups that were repeated
 * @param cashOuts the payouts that the ledger had lost, and now has again
 * @param problems what the operator must settle by hand
 */
record LedgerReplay(int topUps, int cashOuts, List<String> problems) {
  static LedgerReplay run(GatewayClient gateway, Collection<JournalEntry> journal)
      throws GatewayException {
    int topUps = 0;
    int cashOuts = 0;
    List<String> problems = new ArrayList<>();
    for (JournalEntry entry : journal) {
      Operation operation = entry.operation();
      if (entry.is(Kind.TOP_UP, State.DONE)) {
        topUps++;
        if (operation.book(gateway) instanceof Rejected rejected) {
          problems.add(
              "The gateway refused the top-up " + operation.ledgerId() + ": " + rejected.reason());
        }
      } else if (entry.isPayout()) {
        Withdrawal found = find(gateway, operation);
        // The cash has left the drawer, so a hold or a bank order must not prevent its record.
        if (found != null
            && !found.status().equals("paid")
            && !(gateway.markPaid(found, operation.ledgerReference()) instanceof Rejected)) {
          cashOuts++;
          if (found.status().equals("ordered")) {
            problems.add(paidTwice(found, operation, "a bank order contains it"));
          }
        } else if (found == null || !found.reference().equals(operation.ledgerReference())) {
          problems.add(explain(found, operation));
        }
      }
    }
    return new LedgerReplay(topUps, cashOuts, problems);
  }

  private static @Nullable Withdrawal find(GatewayClient gateway, Operation cashOut)
      throws GatewayException {
    return gateway.withdrawalsOf(cashOut.address()).stream()
        .filter(each -> each.sequenceNumber() == cashOut.sequenceNumber())
        .findFirst()
        .orElse(null);
  }

  private static String explain(@Nullable Withdrawal found, Operation cashOut) {
    if (found == null) {
      return "The ledger lacks a withdrawal that was paid in cash. Stop the gateway, and run this with its --config: meshpay gateway restore --payer "
          + cashOut.address();
    }
    return found.status().equals("paid")
        ? paidTwice(
            found,
            cashOut,
            "the ledger has a payout with the reference '" + found.reference() + "'")
        : "Withdrawal %d was paid in cash but is %s. See \"meshpay gateway withdrawals\" with the gateway's --config, and then repeat the replay."
            .formatted(found.number(), found.status());
  }

  private static String paidTwice(Withdrawal found, Operation cashOut, String reason) {
    return "Withdrawal %d may have been paid twice: %s handed out %s %s for it, but %s. Find out whether money left for that too, and reclaim it from %s if so."
        .formatted(
            found.number(),
            cashOut.cashier(),
            found.amount(),
            found.token(),
            reason,
            cashOut.address());
  }

  ObjectNode toJson() {
    ObjectNode json = Output.object().put("topUps", topUps).put("cashOuts", cashOuts);
    problems.forEach(json.putArray("problems")::add);
    return json;
  }
}
