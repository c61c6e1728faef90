package io.meshpay.site.accounts.payout;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.site.accounts.custody.StallSettings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Everything that happened to a stall's account between two settled withdrawals.
 *
 * @param number counts from 1
 * @param withdrawal the ledger's entry of the withdrawal that ended it; null if the period is open,
 *     or if the ledger has lost the entry
 */
record PayoutPeriod(
    int number,
    long refundUnits,
    long feeUnits,
    long payoutUnits,
    boolean isOpen,
    @Nullable BookedWithdrawal withdrawal) {

  /** A period leaves the account empty, so all that it received has gone one of three ways. */
  long saleUnits() {
    return refundUnits + feeUnits + payoutUnits;
  }

  PayoutPeriod with(BookedWithdrawal booked) {
    return new PayoutPeriod(number, refundUnits, feeUnits, payoutUnits, isOpen, booked);
  }

  boolean isPaid() {
    return withdrawal != null && withdrawal.paidMillis() != null;
  }

  /** Returns who handed out the cash; null unless it was paid from the safe. */
  @Nullable String cashPaidBy() {
    return withdrawal != null && isPaid() ? CashPayouts.payerIn(withdrawal.reference()) : null;
  }

  String status() {
    if (withdrawal == null) {
      return isOpen ? "open" : "pending";
    }
    return withdrawal.isPayable() && !withdrawal.reference().isEmpty()
        ? "ordered"
        : withdrawal.state().text();
  }

  /** A payout goes to the stall's current payee until it is paid or in a bank order. */
  ObjectNode toJson(StallSettings stall) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("period", number)
            .put("salesUnits", Long.toString(saleUnits()))
            .put("refundsUnits", Long.toString(refundUnits))
            .put("feeUnits", Long.toString(feeUnits))
            .put("payoutUnits", Long.toString(payoutUnits))
            .put("status", status());
    String payee = BankFiles.payee(stall);
    if (withdrawal != null) {
      json.put("withdrawal", Long.toString(withdrawal.id()));
      json.put("settledMillis", withdrawal.endedMillis());
      if (isPaid()) {
        json.put("paidMillis", withdrawal.paidMillis());
      } else if (!withdrawal.reference().isEmpty()) {
        json.put("order", withdrawal.reference());
      }
      if (cashPaidBy() != null) {
        json.put("paidBy", cashPaidBy());
        payee = "";
      } else if (isPaid() || json.has("order")) {
        payee = withdrawal.withdrawal().visibleRecipient();
      }
    }
    return json.put("method", payee.isEmpty() ? "cash" : "bank").put("payee", payee);
  }
}
