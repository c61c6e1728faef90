package io.meshpay.client.command;

import io.meshpay.client.session.UnfreezeResult;
import io.meshpay.client.session.Wording;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Describes what unfreezing an account will pay, or has paid. */
final class UnfreezeReport {
  private UnfreezeReport() {}

  /** Explains a plan to the owner, and adds it to the JSON of a result. */
  static List<String> explain(
      Committee committee, UnfreezeResult.Planned plan, FollowUpCommands next, ObjectNode json) {
    List<String> lines = new ArrayList<>();
    for (WithdrawalOrder order : plan.cancelled()) {
      ResultFormatter.putOrder(json.withArrayProperty("cancelled").addObject(), committee, order);
      lines.add(
          "Unfreezing cancels the withdrawal of %s. Its amount stays in the account."
              .formatted(Wording.payment(committee, order)));
    }
    if (plan.orders().isEmpty()) {
      json.put("frozen", true).putArray("payments");
      json.putArray("totals");
      return lines;
    }
    lines.add(
        ("Copies of this wallet signed different payments with sequence number %d."
                + " Any of them may have been certified, so unfreezing pays ALL of them:")
            .formatted(plan.orders().getFirst().sequenceNumber()));
    ArrayNode payments = json.putArray("payments");
    for (TransferOrder order : plan.payments()) {
      ResultFormatter.putOrder(payments.addObject(), committee, order);
      lines.add(
          "  "
              + Wording.payment(committee, order)
              + ", signed "
              + Wording.time(order.timestampMicros())
              + (plan.orders().stream().filter(each -> ThawOrder.areDuplicates(each, order)).count()
                          > 1
                      && plan.payments().size() < plan.orders().size()
                  ? " (signed more than once, paid once)"
                  : ""));
    }
    ArrayNode totals = json.putArray("totals");
    List<String> sums = new ArrayList<>();
    plan.totals()
        .forEach((token, units) -> {
          ResultFormatter.putAmount(totals.addObject(), committee, token, units);
          sums.add(Wording.amount(committee, token, units));
        });
    lines.add(
        "Total: "
            + String.join(" and ", sums)
            + ". This cannot be undone; ask the payee to refund a payment that you did not intend.");
    json.put("frozen", plan.isFrozen());
    if (!plan.isFrozen()) {
      lines.add(
          "One of these payments may still complete alone. To pay only that one, first try: "
              + next.resume());
    }
    return lines;
  }

  /**
   * Prints a finished unfreeze.
   *
   * @param pending the order that was pending before; null for none
   */
  static void show(
      Output output,
      Committee committee,
      UnfreezeResult.Unfrozen unfrozen,
      @Nullable PendingOrder pending,
      FollowUpCommands next) {
    ObjectNode json = Output.object().put("status", "unfrozen");
    ArrayNode payments = json.putArray("payments");
    List<String> lines = new ArrayList<>();
    for (TransferOrder order : unfrozen.orders()) {
      Certificate receipt = unfrozen.receipt(order);
      if (receipt == null) {
        ResultFormatter.putOrder(payments.addObject(), committee, order);
      } else {
        ResultFormatter.putCertificate(payments.addObject(), committee, receipt);
      }
      lines.add(
          "Paid "
              + Wording.payment(committee, order)
              + (receipt == null ? " (no receipt was issued)." : "."));
    }
    if (pending != null && !unfrozen.thaw().order().lists(pending.order())) {
      ResultFormatter.putOrder(json.putObject("notPaid"), committee, pending.order());
      lines.add(
          "NOT paid: "
              + Wording.payment(committee, pending.order())
              + ". Repeat it if you still want to make it.");
    }
    lines.add(
        "The account is unfrozen. Use only one copy of the wallet from now on. For the receipts, run: "
            + next.history());
    output.result(json, lines);
  }
}
