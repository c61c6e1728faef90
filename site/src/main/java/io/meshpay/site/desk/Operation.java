package io.meshpay.site.desk;

import io.meshpay.protocol.committee.Token;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Something a cashier does at the desk, or an organiser does to a cashier or a drawer. Two requests
 * are the same if their operations are equal.
 *
 * @param key the idempotency key, which the page generates
 * @param address the visitor's account that money enters or leaves; otherwise empty
 * @param amount the cash that moves, or a cashier's limit, in smallest units; otherwise 0
 * @param sequenceNumber identifies the withdrawal of a cash-out or a correction, or the shift of a
 *     count; otherwise 0
 * @param topUp the key of the top-up that a correction reduces; otherwise empty
 * @param organiser who did it in the console; empty for the cashier's own operations
 * @param counted the cash that was counted in the drawer, if it was
 * @param serial the number of the visitor's card; empty if no card is involved
 */
record Operation(
    Kind kind,
    String key,
    String cashier,
    String address,
    Token token,
    long amount,
    long sequenceNumber,
    String topUp,
    String organiser,
    @Nullable Long counted,
    String serial) {
  /** Starts the id of every credit that a desk books. */
  static final String LEDGER_ID_PREFIX = "desk:";

  /** Precedes the cashier's name in the ledger. */
  static final String LEDGER_NAME_PREFIX = "cashier ";

  private static final Pattern KEY = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern SERIAL = Pattern.compile("[0-9]{12}");
  private static final Pattern REFERENCE =
      Pattern.compile(LEDGER_ID_PREFIX + KEY.pattern() + " " + LEDGER_NAME_PREFIX + "(.+)");

  /** The journal stores these names. */
  enum Kind {
    TOP_UP(1),
    CASH_OUT(-1),
    /** A cash-out that takes back a mistaken top-up, or a part of it. */
    CORRECTION(-1),
    FLOAT(1),
    FROM_SAFE(1),
    TO_SAFE(-1),
    CLOSE_SHIFT(0),
    /** An organiser's count, which closes an open shift or replaces the count of a closed one. */
    COUNT(0),
    ADD_CASHIER(0),
    LIMIT_CASHIER(0),
    REVOKE_CASHIER(0),
    CARD_PIN(0),
    CARD_BLOCK(0),
    CARD_UNBLOCK(0),
    CARD_REPLACE(0),
    /** Moves a card's whole balance to the wallet with the operation's address. */
    CARD_MOVE(0);

    /** 1 if the amount enters the drawer, -1 if it leaves, and 0 if no cash moves. */
    final int drawerSign;

    Kind(int drawerSign) {
      this.drawerSign = drawerSign;
    }

    boolean changesCard() {
      return name().startsWith("CARD_");
    }
  }

  Operation {
    if (!KEY.matcher(key).matches() || (kind == Kind.CORRECTION && !KEY.matcher(topUp).matches())) {
      throw new IllegalArgumentException("invalid key: expected 32 lower-case hexadecimal digits");
    }
    if ((kind.changesCard() || !serial.isEmpty()) && !SERIAL.matcher(serial).matches()) {
      throw new IllegalArgumentException("invalid serial: expected 12 digits");
    }
    if (kind == Kind.COUNT && sequenceNumber < 1) {
      throw new IllegalArgumentException("invalid shift: expected a number of at least 1");
    }
  }

  /** Creates a top-up or a cash-out. */
  Operation(
      Kind kind,
      String key,
      String cashier,
      String address,
      Token token,
      long amount,
      long sequenceNumber) {
    this(kind, key, cashier, address, token, amount, sequenceNumber, "", "", null, "");
  }

  /** Returns this operation for the card with a serial, or for a wallet if that is empty. */
  Operation onCard(String serial) {
    return new Operation(
        kind,
        key,
        cashier,
        address,
        token,
        amount,
        sequenceNumber,
        topUp,
        organiser,
        counted,
        serial);
  }

  /** Records a top-up's credit in the ledger, once. */
  GatewayClient.Decision book(GatewayClient gateway) throws GatewayException {
    return gateway.credit(ledgerId(), address, token, amount, ledgerName());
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
