package io.meshpay.site.desk;

import io.meshpay.command.CommandFailure;
import java.util.Arrays;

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
    UNKNOWN_SHIFT,
    HOLDER_UNPROVEN,
    OTHER_CURRENCY,
    /** Stands for any refusal of a card operation by the gateway that is not listed below. */
    CARD_REFUSED,
    CARD_MISREAD,
    UNKNOWN_CARD,
    CARD_BLOCKED,
    CARD_REPLACED,
    CARD_IN_USE,
    CARD_EMPTY,
    WRONG_PIN,
    PIN_LOCKED,
    WRONG_STUB_CODE,
    STUB_CODE_LOCKED,
    INSUFFICIENT_BALANCE,
    NOT_A_VISITOR,
    NOT_SIGNED,
    RESTORE_UNCONFIRMED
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

  /** Passes on the gateway's refusal of a card operation. */
  static DeskRefusal ofCard(String code, String message) {
    return new DeskRefusal(
        Arrays.stream(Code.values())
            .filter(each -> each.name().equals(code))
            .findAny()
            .orElse(Code.CARD_REFUSED),
        message);
  }

  CommandFailure toFailure() {
    return CommandFailure.refused(code.name(), String.valueOf(getMessage()));
  }

  Code code() {
    return code;
  }
}
