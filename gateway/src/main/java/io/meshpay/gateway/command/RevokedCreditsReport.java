package io.meshpay.gateway.command;

import io.meshpay.gateway.ledger.BookedCredit;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.OwedCredit;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;

/** Lists which credits in a revoked gateway's ledger were paid, and which are still owed. */
final class RevokedCreditsReport {
  /** The text shows the newest paid credits, because only they can be in doubt. */
  private static final int PAID_SHOWN_MAX = 10;

  private RevokedCreditsReport() {}

  /**
   * Adds every credit to {@code json}, and returns the lines of the text.
   *
   * @param gateway the revoked gateway's address
   */
  static List<String> of(Committee committee, PrimaryLedger ledger, String gateway, ArrayNode json)
      throws LedgerException {
    Set<Long> unassigned =
        ledger.owed(gateway, Integer.MAX_VALUE).stream()
            .filter(each -> each.number() == null)
            .map(OwedCredit::id)
            .collect(Collectors.toSet());
    List<String> paid = new ArrayList<>();
    List<String> owed = new ArrayList<>();
    List<String> undecided = new ArrayList<>();
    for (BookedCredit each : ledger.after(0, Integer.MAX_VALUE)) {
      Credit credit = each.credit();
      Token token = committee.tokenBySymbol(credit.token());
      String amount = token == null ? "?" : token.format(credit.amount());
      boolean isPaid = each.paidMillis() != null;
      boolean isOwed = !isPaid && unassigned.contains(each.id());
      json.addObject()
          .put("id", credit.requestId())
          .put("address", credit.account())
          .put("amount", amount)
          .put("token", credit.token())
          .put("status", isPaid ? "paid" : isOwed ? "owed" : "undecided");
      (isPaid ? paid : isOwed ? owed : undecided)
          .add(
              SavedText.printable(
                  "  %s: %s %s to %s"
                      .formatted(credit.requestId(), amount, credit.token(), credit.account())));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "Credits paid: %,d%s"
            .formatted(
                paid.size(), paid.size() > PAID_SHOWN_MAX ? "; --json lists all. The last:" : ""));
    lines.addAll(paid.subList(Math.max(0, paid.size() - PAID_SHOWN_MAX), paid.size()));
    lines.add("Credits owed: %,d".formatted(owed.size()));
    lines.addAll(owed);
    if (!owed.isEmpty()) {
      lines.add(
          "To pay them, set books.place in the successor's gateway.toml to this ledger, and run"
              + " \"meshpay gateway resume\" with that file as --config.");
    }
    if (!undecided.isEmpty()) {
      lines.add(
          "Credits whose orders may have been paid, or may yet be. Do not credit them again; repeat"
              + " this command when all authorities respond, or check the payee's history:");
      lines.addAll(undecided);
    }
    return lines;
  }
}
