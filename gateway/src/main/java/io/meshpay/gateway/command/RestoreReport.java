package io.meshpay.gateway.command;

import io.meshpay.client.command.Output;
import io.meshpay.gateway.credit.LedgerRebuild;
import io.meshpay.gateway.credit.WithdrawalRebuild;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.RecoveryRepository.Unmatched;
import io.meshpay.gateway.replication.LogWriter;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Collects and prints the results of a ledger restore and the steps left for the operator. */
final class RestoreReport {
  private static final String IN_CONSOLE = "under Payouts in the console";

  private final Committee committee;
  private final boolean isSite;
  private final ObjectNode json = Output.object().put("status", "restored");
  private final List<String> lines = new ArrayList<>();

  /**
   * @param isSite whether the reader is an organiser, who works in the console
   */
  RestoreReport(Committee committee, boolean isSite) {
    this.committee = committee;
    this.isSite = isSite;
  }

  void replaced(@Nullable Path kept) {
    if (kept != null) {
      json.put("replacedLedger", kept.toString());
      lines.add("The replaced ledger is kept as " + kept + ".");
    }
  }

  void logIsBehind() {
    lines.add(
        "The authorities have payments that the ledger's log lacks, so a desk machine has worked without it. Its other changes are lost.");
  }

  void sharedCreditIds() {
    lines.add(
        "So that no repeat is paid twice, \"gateway credit\" and POST /credits now share their ids. If you"
            + " need separate ids, run \"meshpay gateway credit-ids --set separate\" afterwards.");
  }

  void payments(LedgerRebuild.Result result) {
    json.put("recoveredPayments", result.adopted());
    json.put("unavailablePayments", result.unavailable());
    lines.add("Recovered %s from the mesh.".formatted(count(result.adopted(), "payment")));
    if (result.unavailable() > 0) {
      lines.add(
          "%s could not be fetched. Repeating their requests credits them twice."
              .formatted(count(result.unavailable(), "payment")));
    }
  }

  void held(int withdrawals) {
    json.put("heldWithdrawals", withdrawals);
    if (withdrawals > 0) {
      lines.add(
          "Put %s on hold. Check each against the bank, then mark it as paid or release it %s."
              .formatted(
                  count(withdrawals, "unpaid withdrawal"),
                  isSite ? IN_CONSOLE : "with \"meshpay gateway withdrawals\""));
    }
  }

  void withdrawals(WithdrawalRebuild.Result result) {
    json.put("recoveredWithdrawals", result.adopted());
    if (result.adopted() > 0) {
      lines.add(
          "Recovered %s from the mesh, on hold. They have new numbers, so identify them by recipient and amount. Check each against the bank before you release it%s."
              .formatted(count(result.adopted(), "withdrawal"), isSite ? " " + IN_CONSOLE : ""));
      if (isSite) {
        lines.add("Donations and crew cards' leftovers among them are booked, and have no hold.");
      }
    }
    ArrayNode missing = json.putArray("missingWithdrawals");
    for (Map.Entry<Token, BigInteger> each : result.missing().entrySet()) {
      String symbol = each.getKey().symbol();
      String amount = each.getKey().format(each.getValue());
      missing.addObject().put("token", symbol).put("amount", amount);
      lines.add(
          ("The gateway has received %s %s that is missing from the ledger, probably as"
                  + " withdrawals. If you know the payers, %s.")
              .formatted(
                  amount,
                  symbol,
                  isSite
                      ? "docs/event/restore.md#withdrawals-missing-after-a-restore shows how to search their accounts"
                      : "run this command again with --payer ADDRESS"));
    }
  }

  void recoveredStalls(List<String> recovered) {
    ArrayNode ids = json.putArray("recoveredStalls");
    recovered.forEach(ids::add);
    if (!recovered.isEmpty()) {
      lines.add(
          "Found %s that the backup lacks. Enter the name, fee and payee of each in the console, and add its tills again."
              .formatted(count(recovered.size(), "stall")));
    }
    lines.add(
        "Cards, refunds and stall payouts are suspended. Repeat any missing block, PIN or"
            + " replacement of a card at the desk. In the console, check the tills, refund limits"
            + " and payees, repeat any revocation that is missing, and confirm the restore.");
  }

  void tookOver(List<String> gateways) {
    lines.add(
        "This ledger replaces that of %s. Pay no more withdrawals from the old one."
            .formatted(String.join(", ", gateways)));
  }

  void unmatched(List<Unmatched> credits) {
    ArrayNode entries = json.putArray("unmatched");
    for (Unmatched each : credits) {
      Credit credit = each.credit();
      Token token = Objects.requireNonNull(committee.tokenBySymbol(credit.token()));
      entries
          .addObject()
          .put("address", credit.account())
          .put("amount", token.format(credit.amount()))
          .put("token", credit.token())
          .put("matchedBy", each.isIdentified() ? "id" : "amount");
    }
    // A site's credits come from the desk, whose journal "site restore" replays.
    if (!isSite) {
      lines.add(
          "Now repeat all bank statement imports, list imports and POST requests made"
              + " since the backup. Only what was not paid is credited.");
    }
    lines.addAll(matchingByAmount(credits));
  }

  /**
   * Returns a warning if new credits may be matched to recovered payments by amount; otherwise an
   * empty list.
   */
  static List<String> matchingByAmount(List<Unmatched> credits) {
    long open = credits.stream().filter(each -> !each.isIdentified()).count();
    return open == 0
        ? List.of()
        : List.of(
            "Recovered payments without a request id: %,d. For each, the next credit of the same address and amount counts as already paid. When you have repeated all old requests, run \"meshpay gateway restore --finish\"."
                .formatted(open));
  }

  /** Reports a ledger that has come from the site's log, and so has lost nothing. */
  static void showFromLog(Output output) {
    ObjectNode json = Output.object().put("status", "restored").put("source", "log");
    List.of("recoveredPayments", "unavailablePayments", "heldWithdrawals", "recoveredWithdrawals")
        .forEach(each -> json.put(each, 0));
    List.of("missingWithdrawals", "recoveredStalls", "unmatched").forEach(json::putArray);
    output.result(json, LogWriter.TAKEN_OVER);
  }

  void show(Output output) {
    output.result(json, lines);
  }

  private static String count(int number, String noun) {
    return CreditSummary.count(number, noun);
  }
}
