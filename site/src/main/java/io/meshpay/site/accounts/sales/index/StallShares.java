package io.meshpay.site.accounts.sales.index;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.value.Digest;
import java.time.LocalDate;

/**
 * The cup deposits and tips in a stall's account, summed from the {@link SalesIndex}. What was
 * settled while deposits still belonged to the stall is left out.
 *
 * @param basketUnits the deposits that its baskets have taken, less those that they have set off
 * @param basketDays the number of business days on which it has a basket, up to the end of returns
 * @param paidOutUnits the deposits that it has paid out
 * @param settledUnits the deposits that it has handed over to the site, less the site's advances
 * @param advances the number of those advances
 */
public record StallShares(
    long basketUnits,
    long baskets,
    long basketDays,
    long tipUnits,
    long paidOutUnits,
    long settledUnits,
    long advances) {
  /** One statement sees a concurrent payment in all sums or in none. */
  private static final String SUMS =
      """
      WITH start AS (SELECT COALESCE(MAX(payment_position), 0) AS last_id FROM deposit_start WHERE stall = ?)
      SELECT baskets.*, transfers.* FROM (
        SELECT COALESCE(SUM(deposit_units), 0) AS deposits, COUNT(*) AS baskets,
          COUNT(DISTINCT CASE WHEN business_day <= ? THEN business_day END) AS days, COALESCE(SUM(tip_units), 0) AS tips
        FROM stall_payment WHERE stall = ? AND deposit_units IS NOT NULL AND id > (SELECT last_id FROM start)) AS baskets, (
        SELECT COALESCE(SUM(CASE kind WHEN 'DEPOSIT_RETURN' THEN units END), 0) AS paid_out,
          COALESCE(SUM(CASE kind WHEN 'DEPOSIT_HANDOVER' THEN units WHEN 'DEPOSIT_ADVANCE' THEN -units END), 0) AS settled,
          COUNT(CASE kind WHEN 'DEPOSIT_ADVANCE' THEN 1 END) AS advances
        FROM stall_payment WHERE stall = ? AND kind IN ('DEPOSIT_RETURN', 'DEPOSIT_HANDOVER', 'DEPOSIT_ADVANCE')
          AND id > (SELECT last_id FROM start)) AS transfers\
      """;

  public static StallShares read(TransactionRunner ledger, String stall, LocalDate lastDay)
      throws LedgerException {
    return ledger
        .query(
            SUMS,
            row ->
                new StallShares(
                    row.getLong(1),
                    row.getLong(2),
                    row.getLong(3),
                    row.getLong(4),
                    row.getLong(5),
                    row.getLong(6),
                    row.getLong(7)),
            stall,
            lastDay.toString(),
            stall,
            stall)
        .getFirst();
  }

  /** Returns the deposits that a payment has left in the stall's account, after its refunds. */
  public static long depositUnits(TransactionRunner ledger, String stall, Digest payment)
      throws LedgerException {
    return ledger.number(
        "SELECT COALESCE(SUM(deposit_units), 0) FROM stall_payment WHERE payment_id = ? AND stall = ?",
        payment.toHex(),
        stall);
  }

  /** Returns these sums with another one for the baskets. */
  public StallShares withBaskets(long units, long count) {
    return new StallShares(
        units, count, basketDays, tipUnits, paidOutUnits, settledUnits, advances);
  }

  /** Returns by how much a day's baskets have set off more deposits than they have taken. */
  public static long setOffUnits(TransactionRunner ledger, String stall, LocalDate day)
      throws LedgerException {
    return Math.max(
        0,
        -ledger.number(
            "SELECT COALESCE(SUM(deposit_units), 0) FROM stall_payment WHERE stall = ? AND business_day = ? AND deposit_units IS NOT NULL",
            stall,
            day.toString()));
  }

  /**
   * Returns what the stall owes the site; negative if the site owes the stall. A basket is only a
   * till's word, and arrives after its sale, so the return limit is applied to baskets here.
   */
  public long dueUnits(long returnLimitUnits) {
    // A wrong clock can date every sale after the end of returns.
    long days = Math.max(1, basketDays);
    boolean isOverLimit = basketUnits < 0 && -basketUnits / days >= returnLimitUnits;
    return (isOverLimit ? -returnLimitUnits * days : basketUnits) - paidOutUnits - settledUnits;
  }
}
