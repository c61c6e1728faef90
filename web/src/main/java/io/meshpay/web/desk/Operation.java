package io.meshpay.web.desk;

import io.meshpay.protocol.committee.Token;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Something a cashier does at the desk. Two requests are the same if their operations are equal.
 *
 * @param key the idempotency key, which the page generates
 * @param address the visitor's address; empty when closing a shift
 * @param amount in smallest units; 0 when closing a shift
 * @param sequenceNumber identifies the withdrawal of a cash-out; otherwise 0
 */
record Operation(
    Kind kind,
    String key,
    String cashier,
    String address,
    Token token,
    long amount,
    long sequenceNumber) {
  /** Starts the id of every credit that a desk books. */
  static final String LEDGER_ID_PREFIX = "desk:";

  /** Precedes the cashier's name in the ledger. */
  static final String LEDGER_NAME_PREFIX = "cashier ";

  private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern REFERENCE =
      Pattern.compile(LEDGER_ID_PREFIX + KEY.pattern() + " " + LEDGER_NAME_PREFIX + "(.+)");

  /** The journal stores these names. */
  enum Kind {
    TOP_UP,
    CASH_OUT,
    CLOSE_SHIFT
  }

  Operation {
    if (!KEY.matcher(key).matches()) {
      throw new IllegalArgumentException("invalid key: expected 32 lower-case hexadecimal digits");
    }
  }

  /** The id of a top-up's credit. */
  String ledgerId() {
    return LEDGER_ID_PREFIX + key;
  }

  /** The name of a top-up's credit. */
  String ledgerName() {
    return LEDGER_NAME_PREFIX + cashier;
  }

  /** The reference of a cash-out's payout. */
  String ledgerReference() {
    return ledgerId() + " " + ledgerName();
  }

  /** Returns the cashier that a {@link #ledgerReference} names; empty for any other reference. */
  static String cashierOf(String reference) {
    Matcher match = REFERENCE.matcher(reference);
    return match.matches() ? match.group(1) : "";
  }
}
