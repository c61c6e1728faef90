package io.meshpay.web.desk;

import io.meshpay.command.CommandFailure;

/** The desk refused an operation, and this request moved no money. */
final class DeskRefusal extends Exception {
  private static final long serialVersionUID = 1;

  /** The desk API sends these names, and the page translates them. */
  enum Code {
    LIMIT_EXCEEDED,
    CREDIT_REJECTED,
    NOT_PAYABLE,
    KEY_REUSED,
    SHIFT_UNRESOLVED,
    JOURNAL_FULL,
    CAP_EXCEEDED,
    SALES_ENDED,
    NOT_CORRECTABLE,
    UNKNOWN_CASHIER,
    EXISTS,
    TOO_MANY,
    EXCEEDS_DRAWER,
    UNKNOWN_SHIFT
  }

  private final Code code;

  DeskRefusal(Code code, String message) {
    super(message);
    this.code = code;
  }

  static DeskRefusal unknownCashier(String name) {
    return new DeskRefusal(
        Code.UNKNOWN_CASHIER,
        "there is no cashier " + name + "; see the console or \"meshpay web cashier list\"");
  }

  CommandFailure toFailure() {
    return CommandFailure.refused(code.name(), String.valueOf(getMessage()));
  }

  Code code() {
    return code;
  }
}
