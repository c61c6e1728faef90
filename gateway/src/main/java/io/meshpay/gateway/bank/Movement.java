package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;

/**
 * A line of the file that is being read.
 *
 * @param place its position in the file, such as {@code entry 3.2}
 * @param remark why it cannot be credited; may be empty
 */
record Movement(String place, BankLine line, String remark) {
  /** The payment as the treasurer finds it at the bank. */
  String describe() {
    return place + ": " + describe(line);
  }

  static String describe(BankLine line) {
    int decimals = Math.max(line.amount().scale(), 2);
    return "%s %s%s%s%s"
        .formatted(
            line.amount().setScale(decimals).toPlainString(),
            line.currency(),
            line.partyName().isEmpty()
                ? ""
                : (line.isCredit() ? " from " : " to ") + line.partyName(),
            line.day() == null ? "" : " on " + line.day(),
            line.reference().isEmpty() ? "" : ", reference " + line.reference());
  }
}
