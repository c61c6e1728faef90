package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;

/**
 * A bank statement line of the current import, with its position in the file.
 *
 * @param location the position in the file, such as {@code entry 3.2}
 * @param remark why the line cannot be credited; may be empty
 */
record ImportedBankLine(String location, BankLine line, String remark) {
  ImportedBankLine in(String report) {
    return new ImportedBankLine(location, line.with(report, line.ordinal(), line.amount()), remark);
  }

  /** Describes the payment so that the treasurer can find it in the bank's records. */
  String describe() {
    return location + ": " + describe(line);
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
