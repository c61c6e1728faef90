package io.meshpay.gateway.ledger;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * Who is paid for the withdrawals of a site's stalls. A corrected IBAN thereby also repairs a
 * payout that is not ordered yet, or that the bank has returned.
 */
public record Payees(TransactionRunner transactions) {
  /**
   * A stall's payee.
   *
   * @param channel the safe or the bank
   * @param isSuspended whether it must not be paid by bank at the moment, because it may be
   *     replaced
   */
  public record Payee(String stall, Channel channel, String recipient, boolean isSuspended) {}

  public void set(String account, Payee payee) throws LedgerException {
    transactions.update(
        """
        INSERT INTO payee VALUES (?, ?, ?, ?, ?) ON CONFLICT (account) DO UPDATE
        SET stall = excluded.stall, channel = excluded.channel, recipient = excluded.recipient, is_suspended = excluded.is_suspended""",
        account,
        payee.stall(),
        payee.channel().name(),
        payee.recipient(),
        payee.isSuspended() ? 1 : 0);
  }

  /** Returns the payees by the addresses of their stalls. */
  public Map<String, Payee> all() throws LedgerException {
    return transactions
        .query(
            "SELECT account, stall, channel, recipient, is_suspended FROM payee",
            row ->
                Map.entry(
                    row.getString(1),
                    new Payee(
                        row.getString(2),
                        Channel.valueOf(row.getString(3)),
                        row.getString(4),
                        row.getInt(5) == 1)))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
