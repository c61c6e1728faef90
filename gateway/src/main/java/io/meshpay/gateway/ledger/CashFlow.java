package io.meshpay.gateway.ledger;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** All money of one token that has entered and left the ledger, by how it did so. */
public final class CashFlow {
  /**
   * The sums. Each credit is in one {@code _IN}, and each payout that was made in one {@code _OUT}.
   */
  public enum Item {
    CASH_IN,
    BANK_IN,
    VOUCHERS_IN,

    /** Aid from lists. No money came in for it; the organiser funds it. */
    AID_IN,
    /** Credits that a restore found on the mesh, and whose origin is not known yet. */
    RECOVERED_IN,
    OTHER_IN,
    /** Cash from a cashier's drawer. */
    DESK_OUT,
    /** Cash from the safe, paid to stalls. */
    SAFE_OUT,
    BANK_OUT,
    /** Payments to a gateway's account. */
    RETURNED,
    /** Settled withdrawals that are not paid yet. */
    UNPAID,
    /** The part of {@link #UNPAID} that is on hold. */
    ON_HOLD,
    /** Settled withdrawals whose receipt the authorities may not have yet. */
    UNACKNOWLEDGED,
    /** Credits that no gateway has begun to pay. */
    WAITING,
    /** Credits that a gateway is paying, and that the mesh may or may not show yet. */
    IN_FLIGHT
  }

  /**
   * The channels are named by the prefixes of idempotency keys and payout references. One statement
   * sees a concurrent booking in all sums or in none.
   */
  private static final String SUMS =
      """
      SELECT item, SUM(amount) FROM (
        SELECT token, amount, CASE
          WHEN request_id LIKE 'desk:%' AND request_id NOT LIKE 'desk: %' THEN 'CASH_IN'
          WHEN request_id LIKE 'bank: %' THEN 'BANK_IN'
          WHEN request_id LIKE 'voucher:%' THEN 'VOUCHERS_IN'
          WHEN request_id LIKE 'aid:%' AND request_id NOT LIKE 'aid: %' THEN 'AID_IN'
          WHEN request_id LIKE 'recovered: %' THEN 'RECOVERED_IN'
          ELSE 'OTHER_IN' END AS item FROM credit
        UNION ALL SELECT token, amount, 'WAITING' FROM credit
          WHERE NOT EXISTS (SELECT 1 FROM deposit WHERE credit_id = id)
        UNION ALL SELECT token, amount, 'IN_FLIGHT' FROM credit
          WHERE id IN (SELECT credit_id FROM deposit WHERE receipt IS NULL)
        UNION ALL SELECT token, amount, 'RETURNED' FROM refund
        UNION ALL SELECT token, amount, CASE
          WHEN paid_millis IS NULL THEN 'UNPAID'
          WHEN reference LIKE 'safe:%' THEN 'SAFE_OUT'
          WHEN reference LIKE 'desk:%' OR recipient LIKE 'cash:%' THEN 'DESK_OUT'
          ELSE 'BANK_OUT' END FROM withdrawal WHERE outcome = 'settled'
        UNION ALL SELECT token, amount, 'ON_HOLD' FROM withdrawal
          WHERE outcome = 'settled' AND paid_millis IS NULL AND hold <> 'NONE'
        UNION ALL SELECT token, amount, 'UNACKNOWLEDGED' FROM withdrawal
          WHERE outcome = 'settled' AND told_millis IS NULL) AS items
      WHERE token = ? GROUP BY item""";

  private final Map<Item, Long> sums = new EnumMap<>(Item.class);

  private CashFlow() {}

  /** Reads the sums of a token, which is given by its symbol. */
  public static CashFlow read(PrimaryLedger ledger, String token) throws LedgerException {
    CashFlow flow = new CashFlow();
    ledger
        .transactions()
        .query(SUMS, row -> Map.entry(Item.valueOf(row.getString(1)), row.getLong(2)), token)
        .forEach(each -> flow.sums.put(each.getKey(), each.getValue()));
    return flow;
  }

  /** Returns the face value of each funded voucher, by address. */
  public static Map<String, Long> vouchers(PrimaryLedger ledger, String token)
      throws LedgerException {
    Map<String, Long> vouchers = new HashMap<>();
    ledger
        .transactions()
        .query(
            """
            SELECT account, amount FROM credit WHERE token = ? AND request_id LIKE 'voucher:%'
              AND EXISTS (SELECT 1 FROM deposit WHERE credit_id = id AND receipt IS NOT NULL)""",
            row -> Map.entry(row.getString(1), row.getLong(2)), token)
        .forEach(each -> vouchers.merge(each.getKey(), each.getValue(), Long::sum));
    return vouchers;
  }

  /** Returns the sum of the credits to an account that are booked but not yet paid. */
  public static long unpaidCreditUnits(PrimaryLedger ledger, String account, String token)
      throws LedgerException {
    return ledger
        .transactions()
        .query(
            """
            SELECT COALESCE(SUM(amount), 0) FROM credit LEFT JOIN deposit ON credit_id = id
            WHERE account = ? AND token = ? AND receipt IS NULL""",
            row -> row.getLong(1),
            account,
            token)
        .getFirst();
  }

  /** Returns the total of some items. */
  public long units(Item... items) {
    long units = 0;
    for (Item item : items) {
      units = Math.addExact(units, sums.getOrDefault(item, 0L));
    }
    return units;
  }

  /** Returns all credits. */
  public long inUnits() {
    return units(
        Item.CASH_IN,
        Item.BANK_IN,
        Item.VOUCHERS_IN,
        Item.AID_IN,
        Item.RECOVERED_IN,
        Item.OTHER_IN);
  }

  /** Returns all payouts that were made, and what was returned to a gateway. */
  public long outUnits() {
    return units(Item.DESK_OUT, Item.SAFE_OUT, Item.BANK_OUT, Item.RETURNED);
  }

  /** Returns the organiser's funds: the money that they should have. */
  public long fundsUnits() {
    return inUnits() - outUnits();
  }

  /** Returns the credits that are known to be paid on the mesh. */
  public long issuedUnits() {
    return inUnits() - units(Item.WAITING, Item.IN_FLIGHT);
  }

  /** Returns the money that has left the mesh, whether or not it is paid out yet. */
  public long redeemedUnits() {
    return outUnits() + units(Item.UNPAID);
  }
}
